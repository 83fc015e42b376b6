package dev.faultline.checkers.transactions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Deadline.OutOfTimeException;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import dev.faultline.checkers.transactions.search.CommittedHistory;
import dev.faultline.checkers.transactions.search.Level;
import dev.faultline.checkers.transactions.search.OrderSearch;
import dev.faultline.checkers.transactions.search.Outcome;
import dev.faultline.checkers.transactions.search.Refutation;
import dev.faultline.checkers.transactions.search.Schedule;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Completes a fast pass that found no violation, by searching for an order for each requested
 * model.
 *
 * <p>A model that is a {@link Level} is decided exactly. Any other model holds if a stronger level
 * holds, and is violated if a weaker level is. Between the two it stays undecided.
 */
final class OrderCheck {

  /** An order that was found and replayed. */
  record Witness(Level level, Schedule schedule) {}

  /**
   * The models that are not levels, but whose defining anomalies the fast pass finds if the order
   * of all writes is known.
   */
  private static final Set<ConsistencyModel> DECIDED_BY_KNOWN_ORDER =
      EnumSet.of(ConsistencyModel.CURSOR_STABILITY, ConsistencyModel.CONSISTENT_VIEW);

  private final TransactionAnalysis analysis;
  private final Deadline deadline;
  private final long memoryBytes;
  private final Map<Level, Outcome> outcomes = new EnumMap<>(Level.class);
  private @Nullable CommittedHistory history;

  private @Nullable Witness witness;
  private @Nullable Refutation refutation;
  private @Nullable String undecidedReason;

  /** Present if an order fits only the limited scans; see {@link ScanWindow}. */
  Optional<Set<Json>> keysMissedByScans = Optional.empty();

  OrderCheck(TransactionAnalysis analysis, Deadline deadline, long memoryBytes) {
    this.analysis = analysis;
    this.deadline = deadline;
    this.memoryBytes = memoryBytes;
  }

  /** Returns the order for the strongest level that was shown to hold, if any. */
  @Nullable Witness witness() {
    return witness;
  }

  /** Returns the proof of a forbidden anomaly, if one was found. */
  @Nullable Refutation refutation() {
    return refutation;
  }

  /** Returns why a requested model could not be decided, or null if all were. */
  @Nullable String undecidedReason() {
    return undecidedReason;
  }

  void run(TransactionOptions options) {
    for (ConsistencyModel model : options.models().stream().sorted().toList()) {
      Optional<Level> level = Level.of(model);
      if (model == ConsistencyModel.REPEATABLE_READ
          && !(analysis.transactions.scans.omitted().isEmpty()
              && analysis.transactions.limitedScans.isEmpty())) {
        var _ = holds(Level.MONOTONIC_ATOMIC_VIEW) && holdsIfPhantomsAllowed(Level.SERIALIZABLE);
      } else if (level.isPresent()) {
        var _ = holds(level.get());
      } else if (ModelLattice.implies(model, ConsistencyModel.READ_COMMITTED)) {
        decideByAdjacentLevels(model);
      }
    }
    Set<Anomaly> forbiddenAnomalies = ModelLattice.withSpecialCases(options.anomalies());
    forbiddenAnomalies.removeIf(anomaly -> !anomaly.isFound());
    // Only anti-dependencies depend on write orders that the fast pass cannot see. Any anomaly can
    // depend on the source of an ambiguous read.
    if ((forbiddenAnomalies.contains(Anomaly.G_SINGLE_ITEM)
            || (!forbiddenAnomalies.isEmpty()
                && analysis.hasAmbiguousReads()
                && !isExcludedByWeakLevel(forbiddenAnomalies)))
        && !holdsAtStrongerLevel(
            level -> ModelLattice.prohibited(level.model()).containsAll(forbiddenAnomalies))
        && !(isSearchable(Level.READ_COMMITTED) && history().isWriteOrderKnown())) {
      recordFirstUndecidedReason(
          "no forbidden anomaly was found, but the order of some writes is unknown, and the history"
              + " satisfies no model that excludes these anomalies");
    }
  }

  /**
   * Returns whether the history satisfies the first level below snapshot isolation that prohibits
   * all these anomalies.
   */
  private boolean isExcludedByWeakLevel(Set<Anomaly> forbiddenAnomalies) {
    return Stream.of(Level.values())
        .filter(Level::isWeak)
        .filter(level -> ModelLattice.prohibited(level.model()).containsAll(forbiddenAnomalies))
        .findFirst()
        .filter(this::isSearchable)
        .filter(this::holds)
        .isPresent();
  }

  /**
   * Decides a model that has no dedicated search, by trying a stronger level and then a weaker one.
   */
  private void decideByAdjacentLevels(ConsistencyModel model) {
    if (holdsAtStrongerLevel(level -> ModelLattice.implies(level.model(), model))) {
      return;
    }
    Level weakerLevel =
        Stream.of(Level.CAUSAL, Level.READ_ATOMIC)
            .filter(level -> ModelLattice.implies(model, level.model()))
            .findFirst()
            .orElse(Level.READ_COMMITTED);
    if (holds(weakerLevel)
        && !(DECIDED_BY_KNOWN_ORDER.contains(model) && history().isWriteOrderKnown())) {
      recordFirstUndecidedReason(
          "the history is %s but not %s, and this checker cannot decide %s, which lies between them"
              .formatted(
                  weakerLevel.model().word(),
                  weakestFromSnapshotIsolationUp(
                          level -> ModelLattice.implies(level.model(), model))
                      .orElseThrow()
                      .model()
                      .word(),
                  model.word()));
    }
  }

  private static Optional<Level> weakestFromSnapshotIsolationUp(Predicate<Level> suffices) {
    return Stream.of(Level.values()).filter(level -> !level.isWeak()).filter(suffices).findFirst();
  }

  /** Returns whether the weakest level from snapshot isolation upwards that suffices holds. */
  private boolean holdsAtStrongerLevel(Predicate<Level> suffices) {
    return weakestFromSnapshotIsolationUp(suffices)
        .filter(this::isSearchable)
        .filter(this::holds)
        .isPresent();
  }

  /** Returns whether the fast pass found nothing that {@code level} forbids. */
  private boolean isSearchable(Level level) {
    return !analysis.counts.containsKey(Anomaly.PREDICATE_READ_MISS)
        && Collections.disjoint(analysis.counts.keySet(), ModelLattice.prohibited(level.model()));
  }

  /** Decides {@code level}, and records the evidence. Does nothing once a violation is known. */
  private boolean holds(Level level) {
    return refutation == null
        && recordOutcome(
            level, outcomes.computeIfAbsent(level, _ -> searchAndVerifyByReplay(history(), level)));
  }

  private boolean holdsIfPhantomsAllowed(Level level) {
    return recordOutcome(level, searchAndVerifyByReplay(history().allowingPhantoms(), level));
  }

  /**
   * Stores the witness, refutation or reason in {@code outcome}, and returns whether {@code level}
   * holds.
   */
  private boolean recordOutcome(Level level, Outcome outcome) {
    switch (outcome) {
      case Schedule schedule -> {
        if (witness == null || witness.level().compareTo(level) <= 0) {
          witness = new Witness(level, schedule);
        }
        return true;
      }
      case Refutation found -> refutation = analysis.forbids(found.anomaly()) ? found : null;
      case Outcome.Undecided(String reason) -> recordFirstUndecidedReason(reason);
    }
    return false;
  }

  private void recordFirstUndecidedReason(String reason) {
    undecidedReason = undecidedReason == null ? reason : undecidedReason;
  }

  private Outcome searchAndVerifyByReplay(CommittedHistory committed, Level level) {
    Transactions transactions = analysis.transactions;
    // Where reads may be stale, the empty initial state explains every row that a scan lacks.
    boolean mayBeStale =
        level.reads() == Level.Reads.COMMITTED || committed.scans().allowsPhantoms();
    if (transactions.limitedScans.isEmpty()
        || (mayBeStale && transactions.versions.preloadedKeyCount() == 0)) {
      return search(committed, level);
    }
    // The other rows can be verified only against snapshots.
    Level strong =
        weakestFromSnapshotIsolationUp(each -> ModelLattice.implies(each.model(), level.model()))
            .filter(this::isSearchable)
            .orElse(level);
    Outcome outcome = search(committed, strong);
    Set<Json> missed = Set.of();
    if (outcome instanceof Schedule schedule && !strong.isWeak()) {
      try {
        missed = ScanWindow.missedKeys(transactions, schedule, deadline);
      } catch (OutOfTimeException _) {
        return new Outcome.Undecided("the replay of the scans timed out; give the check more time");
      }
      if (missed.isEmpty()) {
        return schedule;
      }
    } else if (strong != level) {
      outcome = search(committed, level);
    }
    if (!(outcome instanceof Schedule)) {
      return outcome;
    }
    keysMissedByScans = Optional.of(missed);
    return new Outcome.Undecided("the scans must be checked against more keys");
  }

  private Outcome search(CommittedHistory committed, Level level) {
    Outcome outcome = OrderSearch.decide(committed, level, deadline, memoryBytes);
    if (!(outcome instanceof Schedule schedule)) {
      return outcome;
    }
    String prefix = "a " + level.model().word() + " order was found, but ";
    try {
      Transaction unexplained =
          Replay.firstUnexplained(
              analysis.transactions, committed.scans(), level, schedule, deadline);
      return unexplained == null
          ? schedule
          : new Outcome.Undecided(
              "%sit does not explain transaction #%d; this is a bug in Faultline, please report it"
                  .formatted(prefix, unexplained.invocation()));
    } catch (OutOfTimeException _) {
      return new Outcome.Undecided(prefix + "its replay timed out; give the check more time");
    }
  }

  private CommittedHistory history() {
    if (history == null) {
      history =
          CommittedTransactions.of(
              analysis.transactions, Objects.requireNonNull(analysis.dependencies.order()));
    }
    return history;
  }
}
