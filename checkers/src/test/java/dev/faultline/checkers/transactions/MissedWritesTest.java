package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Many writes that nobody read, and many reads of what was before them. */
class MissedWritesTest {

  /** Each read comes before each write: more pairs than fit into memory. */
  @ParameterizedTest
  @EnumSource(Workload.class)
  void manyReadsBeforeManyUnreadWritesAreNoBurden(Workload workload) {
    int each = 40_000;
    Transactions transactions = new Transactions(workload);
    int key = transactions.versions.key(Json.of("x"));
    for (int i = 0; i < each; i++) {
      transactions.begin(Txns.transaction(i, i, 2 * each + i, EventType.OK));
      transactions.addRead(key, Json.NULL);
    }
    for (int i = 0; i < each; i++) {
      transactions.begin(Txns.transaction(each + i, each + i, 3 * each + i, EventType.OK));
      transactions.addWrite(key, Json.of(i));
    }
    TransactionAnalysis analysis = analyse(transactions);
    assertThat(analysis.verdict().word()).isEqualTo("VALID");
    assertThat(analysis.graph.edges()).isEqualTo((long) each * each);
  }

  /** However many unread writes there are, a cycle through one of them is the same. */
  @ParameterizedTest
  @CsvSource({"APPEND, 1", "APPEND, 15", "APPEND, 16", "APPEND, 100", "WR, 1", "WR, 100"})
  void findsTheStaleReadAmongManyWrites(Workload workload, int writes) {
    Transactions transactions = new Transactions(workload);
    int key = transactions.versions.key(Json.of("x"));
    for (int i = 0; i < writes; i++) {
      transactions.begin(Txns.transaction(i, i, writes + i, EventType.OK));
      transactions.addWrite(key, Json.of(i));
    }
    transactions.begin(Txns.transaction(writes, 2 * writes, 2 * writes + 1, EventType.OK));
    transactions.addRead(key, Json.NULL);
    TransactionAnalysis analysis = analyse(transactions);
    assertThat(analysis.counts).containsOnlyKeys(Anomaly.G_SINGLE_ITEM_REALTIME);
    assertThat(analysis.cycles(Anomaly.G_SINGLE_ITEM_REALTIME))
        .singleElement()
        .satisfies(cycle -> {
          assertThat(cycle.length()).isEqualTo(2);
          assertThat(CycleProof.isOf(cycle.anomaly(), cycle)).isTrue();
        });
  }

  /** One that reads the state before and writes is no cycle with itself. */
  @ParameterizedTest
  @CsvSource({"APPEND, 1, 0", "APPEND, 40, 1", "WR, 40, 1"})
  void readingAndWritingIsACycleOnlyWithOthers(Workload workload, int writes, int lost) {
    Transactions transactions = new Transactions(workload);
    int key = transactions.versions.key(Json.of("x"));
    for (int i = 0; i < writes; i++) {
      transactions.begin(Txns.transaction(i, i, writes + i, EventType.OK));
      if (i < 2) {
        transactions.addRead(key, Json.NULL);
      }
      transactions.addWrite(key, Json.of(i));
    }
    TransactionAnalysis analysis = analyse(transactions);
    assertThat(analysis.cyclicComponentCount()).isEqualTo(lost);
    assertThat(analysis.counts.containsKey(Anomaly.G2_ITEM)).isEqualTo(lost == 1);
    assertThat(analysis.counts.getOrDefault(Anomaly.LOST_UPDATE, 0)).isEqualTo(lost);
  }

  private static TransactionAnalysis analyse(Transactions transactions) {
    return new TransactionAnalysis(
        transactions,
        TransactionOptions.of(ConsistencyModel.STRICT_SERIALIZABLE),
        new Deadline(Long.MAX_VALUE / 2));
  }
}
