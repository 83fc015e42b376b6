package dev.faultline.harness.run.load;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.nemesis.FaultLog;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class FillerWritesTest {

  private static final Duration LATENCY = Duration.ofMillis(50);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final Set<String> keys = new HashSet<>();
  private final Set<String> contacted = new HashSet<>();

  @Test
  void clientsThatDoNotPipelineWriteDifferentKeys() {
    assertThat(killUntil(1_000, /* pipelines= */ false)).endsWith("it lasted for 1,000 writes");
    assertThat(keys).hasSize(32).allMatch(key -> key.startsWith(FillerWrites.KEY));
    assertThat(contacted).containsOnly("n1", "n2");
  }

  @Test
  void aClientThatPipelinesWritesOneKey() {
    assertThat(killUntil(5_000, /* pipelines= */ true)).endsWith("it lasted for 5,000 writes");
    assertThat(keys).containsOnly(FillerWrites.KEY);
  }

  /** Kills n3 for at most three seconds, and returns the description of that fault. */
  private String killUntil(int writes, boolean pipelines) {
    HealthyCluster cluster = new HealthyCluster();
    Fault kill = new Fault(StandardFault.KILL, Target.ONE, List.of("n3"));
    FaultStep step =
        new FaultStep("f1", new Trigger.At(Duration.ZERO), Duration.ofSeconds(3), kill)
            .withEnd(new EndCondition.Writes(writes));
    PlanRunner nemesis =
        new PlanRunner(scheduler, cluster, new FaultPlan(List.of(step)), new SilentLog());
    new FillerWrites(scheduler, new Store(pipelines), nemesis, cluster.nodes(), Optional::empty)
        .start();
    var _ = nemesis.begin();
    scheduler.runFor(Duration.ofSeconds(10));
    return nemesis.records().getFirst().detail();
  }

  /** Unless its clients pipeline, a write fails while another write of the key is in progress. */
  private final class Store implements ClientFactory {
    private final boolean pipelines;
    private final Set<String> locked = new HashSet<>();

    Store(boolean pipelines) {
      this.pipelines = pipelines;
    }

    @Override
    public Set<Class<? extends Operation>> supports() {
      return Set.of(Operation.Write.class);
    }

    @Override
    public CompletionStage<Client> open(String node) {
      contacted.add(node);
      return completedFuture(
          new Client() {
            @Override
            public CompletionStage<Outcome> invoke(Operation operation) {
              return write((Operation.Write) operation);
            }

            @Override
            public boolean pipelinesWrites() {
              return pipelines;
            }

            @Override
            public CompletionStage<Void> close() {
              return completedFuture(null);
            }
          });
    }

    private CompletionStage<Outcome> write(Operation.Write write) {
      keys.add(write.key());
      if (!locked.add(write.key()) && !pipelines) {
        return completedFuture(new Outcome.Fail(new OperationError("conflict", "", true)));
      }
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      scheduler.after(
          LATENCY.toNanos(),
          () -> {
            locked.remove(write.key());
            outcome.complete(new Outcome.Ok(write.value(), null));
          });
      return outcome;
    }

    @Override
    public void close() {}
  }

  private static final class SilentLog implements FaultLog {
    @Override
    public void started(FaultRecord fault) {}

    @Override
    public void stopped(FaultRecord fault) {}

    @Override
    public void nodeExited(String node) {}

    @Override
    public void reportProblem(String what) {}
  }
}
