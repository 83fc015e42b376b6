package dev.faultline.workloads.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation.Transaction;
import dev.faultline.workloads.generator.GeneratorSimulation;
import dev.faultline.workloads.generator.GeneratorSimulation.Performed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LongForkWorkloadTest {

  private static final int GROUP = 3;

  private static List<Performed> perform() {
    return new GeneratorSimulation(
            6, new SplittableRandom(3), GeneratorSimulation.answeringAfter(1_000_000))
        .run(
            new LongForkWorkload.LongForkGenerator(GROUP, false, 0, new TreeMap<>())
                .stagger(1_000)
                .limit(600));
  }

  @Test
  void everyKeyIsWrittenOnceAndReadByItsWriterNext() {
    Set<String> written = new HashSet<>();
    Map<Integer, String> last = new HashMap<>();
    for (Performed each : perform()) {
      Transaction transaction = (Transaction) each.operation();
      int thread = each.invocation().thread();
      String own = last.remove(thread);
      if (own != null) {
        assertThat(transaction.keys()).contains(own);
      }
      if (!transaction.isReadOnly()) {
        assertThat(transaction.operations()).hasSize(1);
        assertThat(written.add(transaction.keys().getFirst())).isTrue();
        last.put(thread, transaction.keys().getFirst());
      }
    }
    assertThat(written).hasSizeBetween(150, 300);
  }

  @Test
  void readsCoverWholeGroups() {
    for (Performed each : perform()) {
      Transaction transaction = (Transaction) each.operation();
      if (transaction.isReadOnly()) {
        List<Long> keys =
            transaction.operations().stream()
                .map(MicroOperation::key)
                .map(key -> Long.parseLong(key.substring(1)))
                .toList();
        long first = keys.getFirst();
        assertThat(first % GROUP).isZero();
        assertThat(keys).containsExactly(first, first + 1, first + 2);
      }
    }
  }

  @Test
  void theNameIdentifiesTheVariant() {
    assertThat(LongForkWorkload.FACTORIES)
        .extracting(factory -> factory.constructor().apply(LongForkWorkloadTest::standard).name())
        .containsExactly("long-fork", "long-fork-serializable-reads");
  }

  private static <T> T standard(dev.faultline.workloads.Option<T> option) {
    return option.reader().apply(option.standard());
  }
}
