package dev.faultline.workloads.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.Option;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.transaction.TransactionWorkload.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TransactionWorkloadTest {

  private static List<Operation.Transaction> draw(Generator workload, int count) {
    Generator generator = workload;
    Context context = Contexts.idle(4, new SplittableRandom(5));
    List<Operation.Transaction> drawn = new ArrayList<>();
    while (drawn.size() < count) {
      Step.Emit emit = (Step.Emit) generator.next(context);
      drawn.add((Operation.Transaction) emit.invocation().operation());
      generator = emit.rest();
    }
    return drawn;
  }

  private static Generator appends(int keys, int writesPerKey, boolean stale) {
    return TransactionWorkload.Transactions.of(Kind.APPEND, keys, writesPerKey, 4, stale);
  }

  @Test
  void writesAreUniqueAndKeysLeaveTheWindowWhenFull() {
    List<Operation.Transaction> drawn = draw(appends(3, 8, false), 1000);
    Set<MicroOperation> writes = new HashSet<>();
    Set<String> keys = new HashSet<>();
    for (Operation.Transaction each : drawn) {
      assertThat(each.operations()).hasSizeBetween(1, 4);
      keys.addAll(each.keys());
      for (MicroOperation operation : each.operations()) {
        if (operation instanceof MicroOperation.Append append) {
          assertThat(writes.add(append)).as("%s again", append).isTrue();
          assertThat(append.element()).isBetween(1L, 8L);
        }
      }
    }
    assertThat(keys).hasSizeGreaterThan(writes.size() / 8);
    assertThat(keys).hasSizeLessThanOrEqualTo(writes.size() / 8 + 3);
  }

  @Test
  void keysThatLeftTheWindowAreReadAgain() {
    List<Operation.Transaction> drawn = draw(appends(3, 8, false), 1000);
    List<MicroOperation> last =
        drawn.subList(900, 1000).stream().flatMap(each -> each.operations().stream()).toList();
    assertThat(last).anyMatch(one -> one.isRead() && Integer.parseInt(one.key().substring(1)) < 80);
  }

  @Test
  void aRowIsNotDeletedTwiceOrWhileItIsBeingWritten() {
    Generator generator =
        new RangeTransactions(
            TransactionWorkload.Transactions.of(Kind.WR, 2, 200, 4, false),
            EnumSet.of(RangeTransactions.ExtraStep.DELETE, RangeTransactions.ExtraStep.SCAN),
            List.of());
    Context context = Contexts.idle(4, new SplittableRandom(5));
    List<String> deleted = new ArrayList<>();
    Set<String> written = new HashSet<>();
    Set<String> scanned = new HashSet<>();
    for (int i = 0; i < 500; i++) { // No transaction completes.
      Step.Emit emit = (Step.Emit) generator.next(context);
      generator = emit.rest();
      for (RangeTransaction.Step step :
          ((RangeTransaction) emit.invocation().operation()).steps()) {
        if (step instanceof RangeTransaction.Scan scan) {
          assertThat(scan.keys()).isSorted().allMatch(key -> key.compareTo(scan.to()) < 0);
          scanned.addAll(scan.keys());
        } else if (step instanceof RangeTransaction.Delete(String key)) {
          deleted.add(key);
        } else if (step instanceof RangeTransaction.Item(MicroOperation.Write write)) {
          written.add(write.key());
        }
      }
    }
    assertThat(deleted).isNotEmpty().doesNotHaveDuplicates().doesNotContainAnyElementsOf(written);
    assertThat(scanned).containsAnyElementsOf(deleted).containsAnyElementsOf(written);
  }

  @Test
  void aStepNotTakenUsesUpNothing() {
    Generator generator = TransactionWorkload.Transactions.of(Kind.WR, 2, 4, 4, false);
    Step first = generator.next(Contexts.idle(2, new SplittableRandom(1)));
    Step second = generator.next(Contexts.idle(2, new SplittableRandom(1)));
    assertThat(((Step.Emit) second).invocation()).isEqualTo(((Step.Emit) first).invocation());
  }

  @Test
  void theNameShowsWhetherReadsMayBeStale() {
    for (WorkloadFactory factory : TransactionWorkload.FACTORIES) {
      assertThat(factory.constructor().apply(TransactionWorkloadTest::standard).name())
          .isEqualTo(factory.name())
          .isNotEqualTo("register");
    }
    assertThat(draw(appends(2, 4, true), 5)).allMatch(Operation.Transaction::serializableReads);
  }

  private static <T> T standard(Option<T> option) {
    return option.reader().apply(option.standard());
  }
}
