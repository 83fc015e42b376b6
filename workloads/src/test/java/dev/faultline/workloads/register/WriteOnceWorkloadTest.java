package dev.faultline.workloads.register;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.Option;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorSimulation;
import dev.faultline.workloads.generator.WithoutOperations;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteOnceWorkloadTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whileWritesAreSkippedClientsReadTheLastKeysThatWereWritten(long seed) {
    Generator all =
        WriteOnceWorkload.FACTORY
            .constructor()
            .apply(WriteOnceWorkloadTest::defaultValue)
            .mainPhase(List.of("n1"), 2);
    Generator tenWrites =
        new WithoutOperations(
            all, each -> each instanceof Operation.Write write && write.key().length() > 2);

    List<Operation> operations =
        new GeneratorSimulation(2, new Random(seed), GeneratorSimulation.answeringAfter(1))
            .run(tenWrites.limit(100)).stream().map(each -> each.invocation().operation()).toList();

    assertThat(operations.subList(80, 100))
        .allMatch(Operation::isReadOnly)
        .map(Operation::key)
        .contains("k6", "k7", "k8", "k9")
        .allMatch(key -> key.length() == 2);
  }

  private static <T> T defaultValue(Option<T> option) {
    return option.reader().apply(option.standard());
  }
}
