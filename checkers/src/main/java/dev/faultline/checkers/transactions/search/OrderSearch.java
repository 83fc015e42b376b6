package dev.faultline.checkers.transactions.search;

import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Deadline.OutOfTimeException;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ModelLattice;
import dev.faultline.checkers.transactions.search.PolygraphSolver.OutOfMemoryBudgetException;
import dev.faultline.checkers.transactions.search.Refutation.Case;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order that satisfies a level. If there is none, it finds a minimal set of
 * transactions that has none, and the weakest level that this set violates.
 */
public final class OrderSearch {

  /** The largest set for which cases are listed. Their graph has quadratically many edges. */
  private static final int MAX_EXPLAINED_SIZE = 500;

  /** The most combinations of sources of ambiguous reads for which cases are listed. */
  private static final int MAX_COMBINATIONS = 64;

  /** The size above which a short proof matters more than finding the weakest violated level. */
  private static final int MAX_READABLE_SIZE = 32;

  private static final String REPORT_BUG_SUFFIX = "; this is a bug in Faultline, please report it";

  private final Deadline deadline;
  private final long memoryBytes;

  /** The smallest history, and the weakest level, for which it is proven that no order exists. */
  private CommittedHistory history;

  private Level level;

  private int sourceCombinationsTried;
  private boolean proofFailedCheck;

  /** Whether the proof omits sources of ambiguous reads that real-time order rules out. */
  private boolean omittedDistantSources;

  private OrderSearch(CommittedHistory history, Level level, Deadline deadline, long memoryBytes) {
    this.history = history;
    this.level = level;
    this.deadline = deadline;
    this.memoryBytes = memoryBytes;
  }

  /**
   * Decides whether {@code history} satisfies {@code level}.
   *
   * @param history must be free of the anomalies that the level forbids within one transaction
   * @param memoryBytes the limit on what the search learns, in addition to memory that is linear in
   *     the size of the history
   */
  public static Outcome decide(
      CommittedHistory history, Level level, Deadline deadline, long memoryBytes) {
    return new OrderSearch(history, level, deadline, memoryBytes).decide();
  }

  private Outcome decide() {
    Solver solver = null;
    try {
      solver = newSolver(history, level);
      Schedule schedule = solver.solve();
      return schedule != null ? schedule : minimizeAndBuildRefutation(solver.core());
    } catch (OutOfTimeException _) {
      return undecidedOutcome("timed out", solver, "more time");
    } catch (OutOfMemoryBudgetException _) {
      return undecidedOutcome("reached the memory limit", solver, "more memory");
    }
  }

  private Outcome undecidedOutcome(String reason, @Nullable Solver solver, String neededResource) {
    return new Outcome.Undecided(
        "no anomaly was found, but the search for a %s order %s: %s; give the check %s"
            .formatted(
                level.model().word(),
                reason,
                solver == null ? "it had not yet sorted the transactions" : solver.progress(),
                neededResource));
  }

  private Solver newSolver(CommittedHistory subhistory, Level targetLevel) {
    return targetLevel.isWeak() && subhistory.ambiguousReads.isEmpty()
        ? new VisibilitySaturation(subhistory, targetLevel, deadline, memoryBytes)
        : new Portfolio(subhistory, targetLevel, deadline, memoryBytes);
  }

  private Outcome minimizeAndBuildRefutation(BitSet unorderableTransactions) {
    history = history.restrictTo(unorderableTransactions);
    boolean isMinimal = false;
    List<Case> cases = List.of();
    try {
      if (!shrinkIfRefuted(history, level)) {
        return failedProofOutcome();
      }
      if (history.transactionCount > MAX_READABLE_SIZE) {
        omitDistantSources();
      }
      do {
        minimize();
      } while (weaken()
          || (!omittedDistantSources
              && history.mayHavePhantoms()
              && shrinkIfRefuted(history.allowingPhantoms(), level)));
      dropRedundantAmbiguousReads();
      omitDistantSources();
      isMinimal = true;
      if (history.transactionCount <= MAX_EXPLAINED_SIZE) {
        cases = cases(history.ambiguousReads, List.of());
      }
      if (proofFailedCheck) {
        return failedProofOutcome();
      }
    } catch (RuntimeException _) {
      // Usually a limit was reached. The verdict stands, and only its explanation is less concise.
    }
    return new Refutation(
        history.mayHavePhantoms() ? anomaly(cases).overPredicates() : anomaly(cases),
        IntStream.of(history.originalId).sorted().boxed().toList(),
        isMinimal,
        omittedDistantSources,
        cases);
  }

  /**
   * Keeps the proof short for a key that was often deleted, which would need a case for each
   * delete.
   */
  private void omitDistantSources() {
    if (!readsLatestInRealTime(level)) {
      return;
    }
    List<AmbiguousRead> nearby =
        history.ambiguousReads.stream()
            .map(
                read -> history.scans.mayBeStale(read.operation()) ? read : withNearbySources(read))
            .toList();
    if (!nearby.equals(history.ambiguousReads)) {
      omittedDistantSources = true;
      history = history.withAmbiguousReads(nearby);
      minimize();
      dropRedundantAmbiguousReads();
    }
  }

  /**
   * Removes the sources that began after the reader completed, and those that were overwritten
   * before it began. The last of the latter remains if no other does.
   */
  private AmbiguousRead withNearbySources(AmbiguousRead read) {
    int overwrittenAt = Integer.MIN_VALUE;
    for (int t = 0; t < history.transactionCount; t++) {
      if (history.completion[t] < history.invocation[read.reader()]
          && history.writeOf(t, read.key()) != CommittedHistory.NONE) {
        overwrittenAt = Math.max(overwrittenAt, history.invocation[t]);
      }
    }
    int[] sources = history.sourcesOf(read);
    int fallback = sources[0];
    List<Integer> nearby = new ArrayList<>();
    for (int write : sources) {
      int t = history.writer[write];
      if ((history.isInitial(write) ? -1 : history.completion[t]) < overwrittenAt) {
        fallback = write;
      } else if (history.isInitial(write)
          || history.invocation[t] < history.completion[read.reader()]) {
        nearby.add(write);
      }
    }
    if (Math.max(1, nearby.size()) == sources.length) {
      return read;
    }
    return nearby.isEmpty()
        ? read.withSource(fallback)
        : new AmbiguousRead(read.reader(), read.key(), read.operation(), nearby);
  }

  private static boolean readsLatestInRealTime(Level level) {
    return !level.isWeak() && level.hasRealTimeOrder();
  }

  private void dropRedundantAmbiguousReads() {
    for (int i = history.ambiguousReads.size() - 1; i >= 0; i--) {
      List<AmbiguousRead> rest = new ArrayList<>(history.ambiguousReads);
      rest.remove(i);
      CommittedHistory part = history.withAmbiguousReads(rest);
      history = newSolver(part, level).solve() == null ? part : history;
    }
  }

  /**
   * Splits on the sources of {@code reads} until {@link CaseAnalysis} can refute the history.
   * Returns an empty list if the cases are too many.
   */
  private List<Case> cases(List<AmbiguousRead> reads, List<Refutation.Source> assumed) {
    CommittedHistory resolved = history.withResolvedReads(reads);
    AmbiguousRead ambiguous =
        reads.stream().filter(read -> history.sourcesOf(read).length > 1).findFirst().orElse(null);
    if (ambiguous == null || newSolver(resolved, level).solve() == null) {
      CaseAnalysis analysis = new CaseAnalysis(resolved, level, deadline);
      List<Case> cases =
          ++sourceCombinationsTried > MAX_COMBINATIONS ? List.of() : analysis.cases();
      proofFailedCheck |= analysis.foundOrder();
      return cases.stream().map(each -> withSources(each, assumed)).toList();
    }
    Map<List<?>, Case> distinct = new LinkedHashMap<>();
    for (int write : history.sourcesOf(ambiguous)) {
      List<Refutation.Source> more = new ArrayList<>(assumed);
      more.add(new Refutation.Source(ambiguous.operation(), history.writeOperation[write]));
      List<Case> cases =
          cases(
              reads.stream()
                  .map(read -> read.equals(ambiguous) ? ambiguous.withSource(write) : read)
                  .toList(),
              more);
      if (cases.isEmpty()) {
        return cases;
      }
      cases.forEach(
          each -> distinct.putIfAbsent(List.of(each.sources(), each.assumptions()), each));
    }
    return List.copyOf(distinct.values());
  }

  /** Adds to a case those of {@code assumed} on which its cycle depends. */
  private static Case withSources(Case each, List<Refutation.Source> assumed) {
    List<Refutation.Source> used =
        assumed.stream()
            .filter(source ->
                each.steps().stream()
                    .anyMatch(step ->
                        step.fromOperation() == source.read()
                            || step.toOperation() == source.read()))
            .toList();
    return new Case(used, each.assumptions(), each.cycle(), each.steps());
  }

  private Outcome failedProofOutcome() {
    return new Outcome.Undecided(
        "the proof that no "
            + level.model().word()
            + " order exists failed its check"
            + REPORT_BUG_SUFFIX);
  }

  /** If {@code part} has no order that satisfies {@code targetLevel}, continues with its core. */
  private boolean shrinkIfRefuted(CommittedHistory part, Level targetLevel) {
    Solver solver = newSolver(part, targetLevel);
    if (solver.solve() != null) {
      return false;
    }
    history = part.restrictTo(solver.core());
    level = targetLevel;
    return true;
  }

  /** Drops ever smaller runs of transactions, until no single one can be dropped. */
  private void minimize() {
    for (int run = Integer.highestOneBit(history.transactionCount); run > 0; run /= 2) {
      // From the end, so that dropping a run does not renumber those that are still to be tried.
      for (int end = history.transactionCount;
          end > 0;
          end = Math.min(end - run, history.transactionCount)) {
        BitSet rest = new BitSet();
        rest.set(0, history.transactionCount);
        rest.clear(Math.max(0, end - run), end);
        var _ = shrinkIfRefuted(history.restrictTo(rest), level);
      }
    }
  }

  /** Switches to the first weaker level that the transactions violate too, if there is one. */
  private boolean weaken() {
    for (Level weaker : Level.values()) {
      if (weaker != level
          && (!omittedDistantSources || readsLatestInRealTime(weaker))
          && ModelLattice.implies(level.model(), weaker.model())
          && shrinkIfRefuted(history, weaker)) {
        return true;
      }
    }
    return false;
  }

  /** Returns an anomaly that is forbidden only by models under which every case is impossible. */
  private Anomaly anomaly(List<Case> cases) {
    boolean inSession = level.hasSessionOrder();
    return switch (level.reads()) {
      case COMMITTED ->
          selectVariantForLevelOrder(Anomaly.G1C, Anomaly.G1C_PROCESS, Anomaly.G1C_REALTIME);
      case MONOTONIC -> inSession ? Anomaly.OTV_PROCESS : Anomaly.OTV;
      case ATOMIC -> inSession ? Anomaly.FRACTURED_READ_PROCESS : Anomaly.FRACTURED_READ;
      case CAUSAL -> inSession ? Anomaly.CAUSALITY_VIOLATION_PROCESS : Anomaly.CAUSALITY_VIOLATION;
      case SNAPSHOT ->
          !cases.isEmpty() && cases.stream().allMatch(each -> each.cycle().antiDependencies() <= 1)
              ? selectVariantForLevelOrder(
                  Anomaly.G_SINGLE_ITEM,
                  Anomaly.G_SINGLE_ITEM_PROCESS,
                  Anomaly.G_SINGLE_ITEM_REALTIME)
              : selectVariantForLevelOrder(
                  Anomaly.G_NONADJACENT_ITEM,
                  Anomaly.G_NONADJACENT_ITEM_PROCESS,
                  Anomaly.G_NONADJACENT_ITEM_REALTIME);
      case SERIAL ->
          selectVariantForLevelOrder(
              Anomaly.G2_ITEM, Anomaly.G2_ITEM_PROCESS, Anomaly.G2_ITEM_REALTIME);
    };
  }

  private Anomaly selectVariantForLevelOrder(
      Anomaly dataOnlyVariant, Anomaly processVariant, Anomaly realTimeVariant) {
    return level.hasRealTimeOrder()
        ? realTimeVariant
        : level.hasSessionOrder() ? processVariant : dataOnlyVariant;
  }
}
