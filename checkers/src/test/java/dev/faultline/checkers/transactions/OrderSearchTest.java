package dev.faultline.checkers.transactions;

import static dev.faultline.checkers.transactions.models.ConsistencyModel.CAUSAL;
import static dev.faultline.checkers.transactions.models.ConsistencyModel.CAUSAL_CERONE;
import static dev.faultline.checkers.transactions.models.ConsistencyModel.MONOTONIC_ATOMIC_VIEW;
import static dev.faultline.checkers.transactions.models.ConsistencyModel.READ_ATOMIC;
import static dev.faultline.checkers.transactions.models.ConsistencyModel.READ_COMMITTED;
import static dev.faultline.checkers.transactions.models.ConsistencyModel.SERIALIZABLE;
import static dev.faultline.checkers.transactions.models.ConsistencyModel.SNAPSHOT_ISOLATION;
import static dev.faultline.checkers.transactions.models.ConsistencyModel.STRONG_SESSION_READ_ATOMIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.transactions.SimulatedDatabase.Isolation;
import dev.faultline.checkers.transactions.SimulatedDatabase.Txn;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.search.Level;
import dev.faultline.checkers.transactions.search.OrderSearch;
import dev.faultline.checkers.transactions.search.Outcome;
import dev.faultline.checkers.transactions.search.Refutation;
import dev.faultline.checkers.transactions.search.Schedule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the violations that only a search for an order finds, and how it explains them. */
class OrderSearchTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 1_500) / 25;

  private static final String[] TORN = {
    "0 ok [w a 1] [w b 1]",
    "3 ok [w c 1] [w a 3]",
    "1 ok [w a 2] [w b 2]",
    "2 ok [r a 1] [r b 2] [r c 1]"
  };

  @Test
  void aTornPairIsExplainedForBothOrdersWithoutTheBystander() {
    CheckResult result = TransactionScript.registers(SERIALIZABLE, TORN);
    Sentences.check(Anomaly.FRACTURED_READ, result);
    assertThat(result.violations().getFirst().lines().stream().skip(3))
        .containsExactly(
            "if T1 commits before T2:",
            "  T2 must precede T3, because T3 saw T2's write of 2 to b",
            "  but T3 must precede T2, because T3 read a=1 and missed T2's write of 2 to a",
            "if T2 commits before T1:",
            "  T1 must precede T3, because T3 saw T1's write of 1 to a",
            "  but T3 must precede T1, because T3 read b=2 and missed T1's write of 1 to b");
    assertThat(Diagram.of(result))
        .singleElement()
        .satisfies(diagram -> {
          assertThat(diagram.illustrates(result.violations().getFirst())).isTrue();
          assertThat(diagram.svg()).contains("if T1 commits before T2", "if T2 commits before T1");
        });
  }

  @Test
  void eachWeakLevelForbidsItsOwnAnomalyAndAllowsTheNext() {
    String[] vanishes = {"0 ok [append a 1] [append b 1]", "1 ok [r a [1]] [r b []]"};
    String[] fractured = {"0 ok [append a 1] [append b 1]", "1 ok [r b []] [r a [1]]"};
    String[] effectFirst = {
      "0 ok [append a 1]", "1 ok [r a [1]] [append b 1]", "2 ok [r b [1]] [r a []]"
    };
    String[] longFork = {
      "0 ok [append a 1]", "1 ok [append b 1]", "2 ok [r a [1]] [r b []]", "3 ok [r a []] [r b [1]]"
    };
    assertValid(READ_COMMITTED, vanishes);
    Sentences.check(Anomaly.OTV, TransactionScript.lists(MONOTONIC_ATOMIC_VIEW, vanishes));
    assertValid(MONOTONIC_ATOMIC_VIEW, fractured);
    Sentences.check(Anomaly.FRACTURED_READ, TransactionScript.lists(READ_ATOMIC, fractured));
    assertValid(READ_ATOMIC, effectFirst);
    Sentences.check(
        Anomaly.CAUSALITY_VIOLATION, TransactionScript.lists(CAUSAL_CERONE, effectFirst));
    assertValid(CAUSAL, longFork);
  }

  @Test
  void theSessionVariantsAlsoSeeTheirSession() {
    String[] forgets = {"0 ok [append a 1]", "0 ok [r a []]"};
    String[] goesBack = {"0 ok [append a 1]", "1 ok [r a [1]]", "1 ok [r a []]"};
    assertValid(CAUSAL_CERONE, forgets);
    Sentences.check(
        Anomaly.FRACTURED_READ_PROCESS,
        TransactionScript.lists(STRONG_SESSION_READ_ATOMIC, forgets));
    assertValid(STRONG_SESSION_READ_ATOMIC, goesBack);
    Sentences.check(Anomaly.CAUSALITY_VIOLATION_PROCESS, TransactionScript.lists(CAUSAL, goesBack));
    Sentences.check(
        Anomaly.OTV_PROCESS,
        TransactionScript.registers(
            ConsistencyModel.STRONG_SESSION_MONOTONIC_ATOMIC_VIEW,
            "0 ok [w a 1]",
            "0 ok [w a 2] [w b 2]",
            "1 ok [r b 2] [r a 1]"));
  }

  /** Write skew is allowed, but not between two transactions that also wrote one list. */
  @Test
  void appendsThatNoOneReadHaveAnOrderToo() {
    String one = "0 ok [r x []] [append y 1] [append z 1]";
    Sentences.check(
        Anomaly.G_SINGLE_ITEM,
        TransactionScript.lists(
            SNAPSHOT_ISOLATION, one, "1 ok [r y []] [append x 1] [append z 2]"));
    assertValid(SNAPSHOT_ISOLATION, one, "1 ok [r y []] [append x 1]");
    assertValid(SNAPSHOT_ISOLATION, one, "1 ok [append x 1] [append z 2]");
  }

  @Test
  void theAppendsOfOneTransactionKeepTheirOrder() {
    Sentences.check(
        Anomaly.INCOMPATIBLE_ORDER,
        TransactionScript.lists(
            READ_COMMITTED,
            "0 ok [append x 1] [append x 2]",
            "1 ok [append x 3]",
            "2 ok [r x [2 1 3]]"));
  }

  @Test
  void aRetryExplainsAReadUnlessAbortedReadsAreAllowed() {
    String[] retried = {"0 fail [append x 1] [append x 2]", "0 ok [append x 1]", "1 ok [r x [1]]"};
    assertValid(ConsistencyModel.STRICT_SERIALIZABLE, retried);
    assertThat(TransactionScript.lists(ConsistencyModel.READ_UNCOMMITTED, retried).verdict())
        .isInstanceOf(Verdict.Unknown.class);
    assertThat(
            TransactionScript.lists(
                    SERIALIZABLE, "0 fail [append x 1]", "0 fail [append x 1]", "1 ok [r x [1]]")
                .summary())
        .contains("G1a");
  }

  @Test
  void aFailedTransactionDoesNotLinkTheRevisionsOfItsRetries() {
    assertThat(
            TransactionScript.registers(
                    SERIALIZABLE,
                    "0 fail [w x 1] [w y 1]",
                    "0 ok [w x 1] @5",
                    "0 info [w y 1]",
                    "1 ok [r x 1] @5")
                .verdict())
        .isEqualTo(Verdict.valid());
  }

  private static void assertValid(ConsistencyModel model, String... lines) {
    assertThat(TransactionScript.lists(model, lines).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void theReplayRejectsOrdersThatDoNotExplainTheHistory() {
    Transactions transactions =
        Txns.registers("0 ok r x null; w y 1", "1 ok r y null; w x 1")
            .then("2 ok w x 2")
            .transactions();
    int[] serial = {0, 1, 2};
    int[] concurrent = {0, 0, 2};
    assertThat(replays(transactions, Level.STRONG_SNAPSHOT_ISOLATION, serial, concurrent)).isTrue();
    assertThat(replays(transactions, Level.CAUSAL, serial, serial)).isTrue();
    assertThat(replays(transactions, Level.SERIALIZABLE, serial, serial)).isFalse();
    assertThat(replays(transactions, Level.SERIALIZABLE, serial, concurrent)).isFalse();
    assertThat(replays(transactions, Level.SNAPSHOT_ISOLATION, serial, new int[3]))
        .as("two concurrent writers of x")
        .isFalse();
    assertThat(replays(transactions, Level.STRONG_READ_COMMITTED, new int[] {0, 2, 1}, serial))
        .isFalse();
    assertThat(replays(transactions, Level.READ_COMMITTED, new int[] {0, 1}, new int[] {0, 1}))
        .as("an acknowledged transaction is missing")
        .isFalse();
  }

  /** If the search finds no order, the replay must not accept any. */
  @ParameterizedTest
  @EnumSource(Workload.class)
  void theReplayAcceptsNoOrderOfARefutedHistory(Workload workload) {
    int refuted = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      Random random = new Random(seed);
      Transactions transactions =
          transactions(workload, new ReplicatedDatabase(random, workload, 2, 0.4).run(5));
      List<Integer> order =
          new ArrayList<>(
              IntStream.range(0, 5).filter(t -> !transactions.get(t).isFailed()).boxed().toList());
      for (Level level : Level.values()) {
        boolean isRefuted = !check(transactions, level).violations().isEmpty();
        refuted += isRefuted ? 1 : 0;
        for (int attempt = 0;
            isRefuted && transactions.problems.totalCount() == 0 && attempt < 50;
            attempt++) {
          Collections.shuffle(order, random);
          int[] snapshots =
              IntStream.range(0, order.size())
                  .map(place ->
                      level.reads() == Level.Reads.SNAPSHOT ? random.nextInt(place + 1) : place)
                  .toArray();
          assertThat(
                  replays(
                      transactions, level, order.stream().mapToInt(t -> t).toArray(), snapshots))
              .as(level + " seed " + seed)
              .isFalse();
        }
      }
    }
    assertThat(refuted).isPositive();
  }

  private static boolean replays(
      Transactions transactions, Level level, int[] commits, int[] snapshots) {
    return Replay.firstUnexplained(
            transactions,
            transactions.scans,
            level,
            new Schedule(commits, snapshots),
            Deadline.never())
        == null;
  }

  /**
   * For histories that are too long for the oracle, an order must pass the replay, and a refutation
   * the case analysis. If either fails, the verdict is UNKNOWN.
   */
  @Test
  void longerHistoriesAreDecidedWithCheckedEvidence() {
    int orders = 0;
    int refutations = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      Transactions transactions = shuffled(seed, 30, 0.2);
      for (Level level : List.of(Level.CAUSAL, Level.SNAPSHOT_ISOLATION, Level.SERIALIZABLE)) {
        TransactionAnalysis analysis = check(transactions, level);
        if (transactions.problems.totalCount() == 0) {
          assertThat(analysis.verdict())
              .as(level + " seed " + seed)
              .isNotInstanceOf(Verdict.Unknown.class);
        }
        Refutation refutation = analysis.refutation();
        if (refutation != null) {
          assertThat(refutation.cases()).as(level + " seed " + seed).isNotEmpty();
          refutations++;
        }
        orders += analysis.witness() == null ? 0 : 1;
      }
    }
    assertThat(orders).isGreaterThan(HISTORIES / 4);
    assertThat(refutations).isPositive();
  }

  /**
   * Each key has two writers and a reader of each, and the readers also observe random other
   * writers. No choice is forced at first, so the solver must guess, learn and backjump.
   */
  @Test
  void tangledWriteOrdersAreDecidedAsByTryingEveryAssignment() {
    int keys = 10;
    int refuted = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      Random random = new Random(seed);
      int[] observed = new int[2 * keys];
      List<String> txns = new ArrayList<>();
      for (int writer = 0; writer < 2 * keys; writer++) {
        txns.add("%d ok w k%d %d; w flag%d 1".formatted(writer, writer / 2, writer + 1, writer));
        StringBuilder reader =
            new StringBuilder("%d ok r k%d %d".formatted(100 + writer, writer / 2, writer + 1));
        for (int other = 0; other < 2 * keys; other++) {
          if (other / 2 != writer / 2 && random.nextInt(4) == 0) {
            observed[writer] |= 1 << other;
            reader.append("; r flag%d 1".formatted(other));
          }
        }
        txns.add(reader.toString());
      }
      boolean isPossible =
          IntStream.range(0, 1 << keys).anyMatch(bits -> isAcyclic(observed, bits));
      Transactions transactions = Txns.registers(txns.toArray(String[]::new)).transactions();
      for (Level level : List.of(Level.SNAPSHOT_ISOLATION, Level.SERIALIZABLE)) {
        assertThat(check(transactions, level).verdict())
            .as(level + " seed " + seed)
            .isEqualTo(isPossible ? Verdict.valid() : Verdict.invalid());
      }
      refuted += isPossible ? 0 : 1;
    }
    assertThat(refuted).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
  }

  /**
   * Returns whether the keys can be overwritten one after another, if {@code bits} selects the
   * first writer of each. The reader of a first writer must not observe an overwrite that is still
   * to come.
   */
  private static boolean isAcyclic(int[] observed, int bits) {
    int keys = observed.length / 2;
    int overwrites = 0;
    for (int key = 0; key < keys; key++) {
      overwrites |= 1 << (2 * key + 1 - (bits >> key & 1));
    }
    for (int step = 0; step < keys * keys; step++) {
      int first = 2 * (step % keys) + (bits >> (step % keys) & 1);
      if ((observed[first] & overwrites) == 0) {
        overwrites &= ~(1 << (first ^ 1));
      }
    }
    return overwrites == 0;
  }

  @Test
  @Tag("nightly")
  void aSearchThatExceedsItsBudgetSaysHowFarItGot() {
    Transactions transactions = shuffled(1, 1_000, 0);
    var history =
        CommittedTransactions.of(
            transactions,
            Objects.requireNonNull(
                new TransactionAnalysis(
                        transactions, TransactionOptions.of(SERIALIZABLE), Deadline.never())
                    .dependencies.order()));
    long[] clock = {0};
    Outcome late =
        OrderSearch.decide(
            history, Level.SERIALIZABLE, new Deadline(5, () -> clock[0]++), Long.MAX_VALUE);
    Outcome large = OrderSearch.decide(history, Level.SERIALIZABLE, Deadline.never(), 10_000);
    String progress =
        ": it had placed \\d+ of [\\d,]+ writes, after .* decisions? and .* conflicts?; .*";
    assertThat(((Outcome.Undecided) late).reason()).matches(".* timed out" + progress);
    assertThat(((Outcome.Undecided) large).reason()).matches(".* memory limit" + progress);
  }

  /** Returns a history of registers whose order of events says nothing about the commit order. */
  private static Transactions shuffled(int seed, int count, double lag) {
    Random random = new Random(seed);
    List<Txn> all = new ArrayList<>(new ReplicatedDatabase(random, Workload.WR, 4, lag).run(count));
    Collections.shuffle(all, random);
    for (int i = 0; i < count; i++) {
      all.get(i).invocation = 2 * i;
      all.get(i).completion = 2 * i + 1;
    }
    return transactions(Workload.WR, all);
  }

  private static Transactions transactions(Workload workload, List<Txn> all) {
    return new SimulatedDatabase(new Random(0), Isolation.STRICT, workload).transactions(all);
  }

  private static TransactionAnalysis check(Transactions transactions, Level level) {
    return TransactionAnalysis.complete(
        transactions, TransactionOptions.of(level.model()), Deadline.never(), Long.MAX_VALUE);
  }
}
