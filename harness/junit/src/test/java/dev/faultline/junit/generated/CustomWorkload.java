package dev.faultline.junit.generated;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.WorkloadProvider;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorDecorator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.register.RegisterWorkload;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The register workload with operations that Faultline does not know, like an application's. */
public final class CustomWorkload implements Workload, WorkloadProvider {
  /** The name of the variant that writes the same few values again and again. */
  static final String FEW_VALUES = "custom-few-values";

  private final String name;
  private final Workload register;

  public CustomWorkload() {
    this("custom", RegisterWorkload.Values.UNIQUE);
  }

  private CustomWorkload(String name, RegisterWorkload.Values values) {
    this.name = name;
    this.register = new RegisterWorkload(2, 60, values, 0, 2);
  }

  record Custom(Operation inner) implements Operation.Other {
    @Override
    public String f() {
      return inner.f();
    }

    @Override
    public @Nullable String key() {
      return inner.key();
    }

    @Override
    public Json value() {
      return inner.value();
    }

    @Override
    public boolean isReadOnly() {
      return inner.isReadOnly();
    }
  }

  private record Wrapper(Generator inner) implements GeneratorDecorator {
    @Override
    public Generator withInner(Generator next) {
      return new Wrapper(next);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return new Step.Emit(
          GeneratorDecorator.withOperation(new Custom(invocation.operation()), invocation),
          withInner(rest));
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return Set.of(Custom.class);
  }

  @Override
  public String model() {
    return register.model();
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    return new Wrapper(register.mainPhase(nodes, concurrency));
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> keys) {
    return register.finalPhase(nodes, keys);
  }

  @Override
  public List<WorkloadFactory> workloads() {
    return Stream.of(this, new CustomWorkload(FEW_VALUES, RegisterWorkload.Values.SMALL))
        .map(each -> new WorkloadFactory(each.name, "registers", List.of(), _ -> each))
        .toList();
  }
}
