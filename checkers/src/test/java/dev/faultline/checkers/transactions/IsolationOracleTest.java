package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.transactions.BruteForceIsolation.Level;
import dev.faultline.checkers.transactions.BruteForceIsolation.Order;
import dev.faultline.checkers.transactions.SimulatedDatabase.Isolation;
import dev.faultline.checkers.transactions.SimulatedDatabase.Op;
import dev.faultline.checkers.transactions.SimulatedDatabase.Txn;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares verdicts with a search through every order. From read committed upwards, VALID must mean
 * that there is an order and INVALID that there is none. Read uncommitted is complete only where
 * the place of every version is known.
 *
 * <p>A normal build compares a few hundred histories, on all processors. {@code
 * -Dfaultline.oracle.histories} sets the number for each workload.
 */
class IsolationOracleTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 400);

  /** How many parts the histories are cut into, for processors to share. */
  private static final int PARTS = 64;

  /** What else is held needs fewer histories. */
  private static final int FEW = Math.max(100, HISTORIES / 50);

  private static final int MAX_TRANSACTIONS = 4;
  private static final int MAX_REPLICATED = 6;

  /**
   * The rarest anomaly, two writers of two registers in one another's midst, is in one of these.
   */
  private static final int HISTORIES_TO_DIRTY_WRITE = 2500;

  private static final long FIRST_SEED = 20_251_123L;

  private static final Verdict NOTHING_TESTED =
      Verdict.unknown("no transaction depends on another, so nothing was tested");

  record Promise(Level level, Order order) {}

  static final Map<ConsistencyModel, Promise> MODELS = new EnumMap<>(ConsistencyModel.class);

  static {
    promise(
        Level.READ_UNCOMMITTED,
        ConsistencyModel.READ_UNCOMMITTED,
        ConsistencyModel.STRONG_SESSION_READ_UNCOMMITTED,
        ConsistencyModel.STRONG_READ_UNCOMMITTED);
    promise(
        Level.READ_COMMITTED,
        ConsistencyModel.READ_COMMITTED,
        ConsistencyModel.STRONG_SESSION_READ_COMMITTED,
        ConsistencyModel.STRONG_READ_COMMITTED);
    promise(
        Level.SNAPSHOT_ISOLATION,
        ConsistencyModel.SNAPSHOT_ISOLATION,
        ConsistencyModel.STRONG_SESSION_SNAPSHOT_ISOLATION,
        ConsistencyModel.STRONG_SNAPSHOT_ISOLATION);
    promise(
        Level.SERIALIZABLE,
        ConsistencyModel.SERIALIZABLE,
        ConsistencyModel.STRONG_SESSION_SERIALIZABLE,
        ConsistencyModel.STRICT_SERIALIZABLE);
    promise(
        Level.MONOTONIC_ATOMIC_VIEW,
        ConsistencyModel.MONOTONIC_ATOMIC_VIEW,
        ConsistencyModel.STRONG_SESSION_MONOTONIC_ATOMIC_VIEW);
    promise(
        Level.READ_ATOMIC,
        ConsistencyModel.READ_ATOMIC,
        ConsistencyModel.STRONG_SESSION_READ_ATOMIC);
    promise(Level.CAUSAL, ConsistencyModel.CAUSAL_CERONE, ConsistencyModel.STRONG_SESSION_CAUSAL);
    // Without predicates there is no phantom, which alone it allows.
    MODELS.put(ConsistencyModel.REPEATABLE_READ, new Promise(Level.SERIALIZABLE, Order.NONE));
  }

  /** Registers the variants of {@code level}, without order, with sessions and with real time. */
  private static void promise(Level level, ConsistencyModel... variants) {
    List<Order> orders = List.of(Order.NONE, Order.SESSION, Order.REAL_TIME);
    for (int i = 0; i < variants.length; i++) {
      MODELS.put(variants[i], new Promise(level, orders.get(i)));
    }
  }

  /** How often the checker and the oracle agreed on one model. */
  private static final class Tally {
    int valid;
    int invalid;

    /** Histories with ambiguous values, and misses of read uncommitted. */
    int unknowable;

    void add(Tally other) {
      valid += other.valid;
      invalid += other.invalid;
      unknowable += other.unknowable;
    }

    @Override
    public String toString() {
      return valid + " valid, " + invalid + " invalid, " + unknowable + " unknowable";
    }
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource(Workload.class)
  void verdictsAreThoseOfTryingEveryOrder(Workload workload, TestReporter reporter) {
    Map<ConsistencyModel, Tally> tallies = new EnumMap<>(ConsistencyModel.class);
    IntStream.range(0, PARTS)
        .parallel()
        .mapToObj(part -> tallies(workload, part))
        .toList()
        .forEach(some ->
            some.forEach(
                (model, tally) -> tallies.computeIfAbsent(model, _ -> new Tally()).add(tally)));
    reporter.publishEntry(workload.word() + " histories", String.valueOf(HISTORIES));
    tallies.forEach((model, tally) -> {
      reporter.publishEntry(workload.word() + " " + model.word(), tally.toString());
      // Both kinds must be there, or nothing was tested.
      assertThat(tally.valid).as(model.word()).isGreaterThan(HISTORIES / 4);
      assertThat(tally.invalid)
          .as(model.word())
          .isGreaterThanOrEqualTo(HISTORIES / HISTORIES_TO_DIRTY_WRITE);
    });
  }

  /** Judges every {@code PARTS}th history by every model. */
  private static Map<ConsistencyModel, Tally> tallies(Workload workload, int part) {
    Map<ConsistencyModel, Tally> tallies = new EnumMap<>(ConsistencyModel.class);
    Isolation[] isolations = Isolation.values();
    for (int i = part; i < HISTORIES; i += PARTS) {
      long seed = FIRST_SEED + i;
      Isolation isolation = isolations[i % isolations.length];
      SimulatedDatabase database = new SimulatedDatabase(new Random(seed), isolation, workload);
      Random random = new Random(~seed);
      List<Txn> all =
          i % 3 == 0
              ? new ReplicatedDatabase(random, workload, 2 + random.nextInt(2), 0.4)
                  .run(3 + random.nextInt(MAX_REPLICATED - 2))
              : database.run(MAX_TRANSACTIONS);
      Oracle oracle = new Oracle(database, workload, all);
      MODELS.forEach((model, promise) ->
          compare(
              new Trial(database, workload, all, model, promise),
              () -> oracle.isPossible(promise.level(), promise.order()),
              tallies.computeIfAbsent(model, _ -> new Tally()),
              workload + " " + isolation + " seed " + seed + " " + model.word()));
    }
    return tallies;
  }

  /** Tries every order of one history, unless a stronger model is known to hold. */
  private static final class Oracle {
    private final SimulatedDatabase database;
    private final Workload workload;
    private final List<Txn> all;
    private final Map<Promise, Boolean> known = new HashMap<>();

    Oracle(SimulatedDatabase database, Workload workload, List<Txn> all) {
      this.database = database;
      this.workload = workload;
      this.all = all;
    }

    boolean isPossible(Level level, Order order) {
      // Strict serializability, which is cheap to try, implies every other model.
      if (tried(Level.SERIALIZABLE, Order.REAL_TIME)) {
        return true;
      }
      return switch (order) {
        case REAL_TIME -> tried(level, order);
        case NONE -> isPossible(level, Order.SESSION) || tried(level, order);
        case SESSION -> tried(level, order);
      };
    }

    private boolean tried(Level level, Order order) {
      return known.computeIfAbsent(
          new Promise(level, order),
          _ -> new BruteForceIsolation(database, workload, all, level, order).isPossible());
    }
  }

  /** One history to be judged by one model. */
  private record Trial(
      SimulatedDatabase database,
      Workload workload,
      List<Txn> all,
      ConsistencyModel model,
      Promise promise) {

    /** Returns whether two transactions that may have committed wrote the same value. */
    boolean isAmbiguous() {
      List<List<Integer>> writes =
          all.stream()
              .filter(txn -> txn.outcome != EventType.FAIL)
              .flatMap(txn -> txn.ops.stream())
              .filter(op -> op.write)
              .map(op -> List.of(op.key, op.value))
              .toList();
      return Set.copyOf(writes).size() < writes.size();
    }

    /**
     * Returns whether a failed transaction installed a value that another also wrote. The revision
     * of a read then reveals which write it saw, which the oracle cannot take into account.
     */
    boolean hasRevisionOfFailedRetry() {
      return workload == Workload.WR
          && database.tellsRevisions()
          && all.stream()
              .filter(txn -> txn.outcome == EventType.FAIL)
              .flatMap(txn -> txn.ops.stream())
              .anyMatch(op -> op.write && op.revision > 0 && !ToldRevisions.isWrittenOnce(all, op));
    }

    /** Returns whether the fast pass must find every violation of read uncommitted. */
    boolean isOrderKnown() {
      if (!isEveryValueWrittenOnce() || all.stream().anyMatch(this::mayBeAborted)) {
        return false;
      }
      if (workload == Workload.WR) {
        ToldRevisions revisions = new ToldRevisions(database, all);
        return isEveryWriterPlacedByTime()
            || all.stream()
                .allMatch(txn -> txn.outcome == EventType.FAIL || revisions.isPlaced(txn));
      }
      // Lists that branch say more than this level asks for, and nothing of which branch is true.
      return unseen().isEmpty() && agreeButForAborted();
    }

    /** Tells whether {@code txn} was seen, and nothing tells whether it was aborted later. */
    private boolean mayBeAborted(Txn txn) {
      return txn.outcome == EventType.INFO
          && txn.ops.stream().anyMatch(op -> op.write && reads().anyMatch(read -> read.sees(op)));
    }

    /** Tells whether of any two who wrote one key, one came after the other, as must be kept. */
    private boolean isEveryWriterPlacedByTime() {
      return all.stream()
          .filter(txn -> txn.outcome != EventType.FAIL)
          .allMatch(one ->
              all.stream()
                  .filter(other -> other != one && other.outcome != EventType.FAIL)
                  .allMatch(other ->
                      one.ops.stream()
                              .noneMatch(op ->
                                  op.write && other.ops.stream().anyMatch(o -> o.writes(op.key)))
                          || promise.order().places(one, other)
                          || promise.order().places(other, one)));
    }

    private boolean isEveryValueWrittenOnce() {
      return all.stream()
          .flatMap(txn -> txn.ops.stream())
          .allMatch(op -> !op.write || ToldRevisions.isWrittenOnce(all, op));
    }

    private List<Op> unseen() {
      return all.stream()
          .filter(txn -> txn.outcome == EventType.OK)
          .flatMap(txn -> txn.ops.stream())
          .filter(op -> op.write && reads().noneMatch(read -> read.sees(op)))
          .toList();
    }

    private boolean agreeButForAborted() {
      return reads()
          .allMatch(one ->
              reads()
                  .allMatch(other -> {
                    List<Integer> shorter = withoutAborted(one);
                    List<Integer> longer = withoutAborted(other);
                    return one.key != other.key
                        || shorter.size() > longer.size()
                        || longer.subList(0, shorter.size()).equals(shorter);
                  }));
    }

    private List<Integer> withoutAborted(Op read) {
      return read.seen.stream()
          .filter(value ->
              all.stream()
                  .filter(txn -> txn.outcome == EventType.FAIL)
                  .flatMap(txn -> txn.ops.stream())
                  .noneMatch(op -> op.isWriteOf(read.key, value)))
          .toList();
    }

    private Stream<Op> reads() {
      return all.stream()
          .filter(txn -> txn.outcome == EventType.OK)
          .flatMap(txn -> txn.ops.stream())
          .filter(op -> !op.write);
    }
  }

  private static void compare(Trial trial, BooleanSupplier oracle, Tally tally, String what) {
    Transactions transactions = trial.database().transactions(trial.all());
    Verdict verdict = verdict(transactions, TransactionOptions.of(trial.model()));
    Level level = trial.promise().level();
    if (trial.hasRevisionOfFailedRetry()) {
      tally.unknowable++;
    } else if (trial.isAmbiguous()
        && level.compareTo(Level.READ_COMMITTED) > 0
        && level.compareTo(Level.CAUSAL) <= 0) {
      tally.unknowable++; // Visibility is defined only if each read identifies its write.
    } else if (verdict instanceof Verdict.Invalid) {
      assertThat(oracle.getAsBoolean()).as("false alarm: " + what).isFalse();
      tally.invalid++;
    } else if (level == Level.READ_UNCOMMITTED && !oracle.getAsBoolean()) {
      assertThat(trial.isOrderKnown()).as("missed: " + what).isFalse();
      tally.unknowable++;
    } else if (trial.isAmbiguous() && transactions.hasRevisions()) {
      tally.unknowable++; // The checker ignores the revision of a value that was written twice.
    } else if (transactions.problems.totalCount() > 0) {
      assertThat(trial.isAmbiguous() || level == Level.READ_UNCOMMITTED).as(what).isTrue();
      tally.unknowable++;
    } else {
      assertThat(oracle.getAsBoolean()).as("missed: " + what).isTrue();
      assertThat(verdict).as(what).isIn(Verdict.valid(), NOTHING_TESTED);
      tally.valid++;
    }
  }

  /** Several models at once are refuted if, and only if, one of them is. */
  @ParameterizedTest
  @EnumSource(Workload.class)
  void modelsTogetherAreRefutedIfOneOfThemIs(Workload workload) {
    List<ConsistencyModel> models = List.copyOf(MODELS.keySet());
    Isolation[] isolations = Isolation.values();
    int refuted = 0;
    for (int i = 0; i < FEW; i++) {
      Random random = new Random(FIRST_SEED + i);
      SimulatedDatabase database =
          new SimulatedDatabase(random, isolations[i % isolations.length], workload);
      List<Txn> all = database.run(MAX_TRANSACTIONS);
      Set<ConsistencyModel> chosen =
          IntStream.range(0, 3)
              .mapToObj(_ -> models.get(random.nextInt(models.size())))
              .collect(Collectors.toSet());
      boolean isRefuted =
          chosen.stream()
              .anyMatch(model ->
                  verdict(database.transactions(all), TransactionOptions.of(model))
                      instanceof Verdict.Invalid);
      TransactionOptions options = new TransactionOptions(chosen, Set.of(), false, false, false, 1);
      assertThat(verdict(database.transactions(all), options) instanceof Verdict.Invalid)
          .as(chosen + " seed " + (FIRST_SEED + i))
          .isEqualTo(isRefuted);
      refuted += isRefuted ? 1 : 0;
    }
    assertThat(refuted).isBetween(FEW / 25, FEW * 4 / 5);
  }

  /**
   * What one may vouch for of a database that does everything at once, whatever one vouches for.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void assumptionsThatHoldRaiseNoAlarm(int assumptions) {
    TransactionOptions options =
        new TransactionOptions(
            Set.of(ConsistencyModel.STRICT_SERIALIZABLE),
            Set.of(),
            (assumptions & 1) != 0,
            (assumptions & 2) != 0,
            (assumptions & 4) != 0,
            1);
    for (int i = 0; i < FEW; i++) {
      SimulatedDatabase database =
          new SimulatedDatabase(new Random(FIRST_SEED + i), Isolation.STRICT, Workload.WR);
      List<Txn> all = database.runFaithfully(12);
      assertThat(verdict(database.transactions(all), options))
          .as("seed " + (FIRST_SEED + i))
          .isNotInstanceOf(Verdict.Invalid.class);
    }
  }

  private static Verdict verdict(Transactions transactions, TransactionOptions options) {
    TransactionAnalysis analysis =
        TransactionAnalysis.complete(transactions, options, Deadline.never(), Long.MAX_VALUE);
    if (analysis.refutation() != null) {
      assertThat(new TransactionReport(analysis, options).result("", 0, false).violations())
          .isNotEmpty();
    }
    return analysis.verdict();
  }
}
