package dev.faultline.checkers.transactions.search;

import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Deadline.OutOfTimeException;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ModelLattice;
import dev.faultline.checkers.transactions.search.PolygraphSolver.OutOfMemoryBudgetException;
import dev.faultline.checkers.transactions.search.Refutation.Case;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order that satisfies a level. If there is none, it finds a minimal set of
 * transactions that has none, and the weakest level that this set violates.
 */
public final class OrderSearch {

  /** The largest set for which cases are listed. Their graph has quadratically many edges. */
  private static final int MAX_EXPLAINED = 500;

  private static final String REPORT_BUG = "; this is a bug in Faultline, please report it";

  private final Deadline deadline;
  private final long memoryBytes;

  /** The smallest history, and the weakest level, for which it is proven that no order exists. */
  private CommittedHistory history;

  private Level level;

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
      solver = solver(history, level);
      Schedule schedule = solver.solve();
      return schedule != null ? schedule : explain(solver.core());
    } catch (OutOfTimeException unused) {
      return stopped("timed out", solver, "more time");
    } catch (OutOfMemoryBudgetException unused) {
      return stopped("reached the memory limit", solver, "more memory");
    }
  }

  private Outcome stopped(String why, @Nullable Solver solver, String remedy) {
    return new Outcome.Undecided(
        "no anomaly was found, but the search for a %s order %s: %s; give the check %s"
            .formatted(
                level.model().word(),
                why,
                solver == null ? "it had not yet sorted the transactions" : solver.progress(),
                remedy));
  }

  private Solver solver(CommittedHistory part, Level wanted) {
    return wanted.isWeak()
        ? new VisibilitySaturation(part, wanted, deadline)
        : new PolygraphSolver(part, wanted, deadline, memoryBytes);
  }

  private Outcome explain(BitSet core) {
    history = history.restrictTo(core);
    boolean isMinimal = false;
    List<Case> cases = List.of();
    try {
      if (!shrinkIfRefuted(history, level)) {
        return contradiction();
      }
      do {
        minimize();
      } while (weaken());
      isMinimal = true;
      if (history.size <= MAX_EXPLAINED) {
        CaseAnalysis analysis = new CaseAnalysis(history, level, deadline);
        cases = analysis.cases();
        if (analysis.foundOrder()) {
          return contradiction();
        }
      }
    } catch (OutOfTimeException | OutOfMemoryBudgetException unused) {
      // The verdict stands. Only its explanation is less concise.
    }
    return new Refutation(
        anomaly(cases), IntStream.of(history.origin).boxed().toList(), isMinimal, cases);
  }

  private Outcome contradiction() {
    return new Outcome.Undecided(
        "the proof that no "
            + level.model().word()
            + " order exists failed its check"
            + REPORT_BUG);
  }

  /** If {@code part} has no order that satisfies {@code wanted}, continues with its core. */
  private boolean shrinkIfRefuted(CommittedHistory part, Level wanted) {
    Solver solver = solver(part, wanted);
    if (solver.solve() != null) {
      return false;
    }
    history = part.restrictTo(solver.core());
    level = wanted;
    return true;
  }

  /** Drops ever smaller runs of transactions, until no single one can be dropped. */
  private void minimize() {
    for (int run = Integer.highestOneBit(history.size); run > 0; run /= 2) {
      // From the end, so that dropping a run does not renumber those that are still to be tried.
      for (int end = history.size; end > 0; end = Math.min(end - run, history.size)) {
        BitSet rest = new BitSet();
        rest.set(0, history.size);
        rest.clear(Math.max(0, end - run), end);
        boolean unused = shrinkIfRefuted(history.restrictTo(rest), level);
      }
    }
  }

  /** Switches to the first weaker level that the transactions violate too, if there is one. */
  private boolean weaken() {
    for (Level weaker : Level.values()) {
      if (weaker != level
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
      case COMMITTED -> variant(Anomaly.G1C, Anomaly.G1C_PROCESS, Anomaly.G1C_REALTIME);
      case MONOTONIC -> inSession ? Anomaly.OTV_PROCESS : Anomaly.OTV;
      case ATOMIC -> inSession ? Anomaly.FRACTURED_READ_PROCESS : Anomaly.FRACTURED_READ;
      case CAUSAL -> inSession ? Anomaly.CAUSALITY_VIOLATION_PROCESS : Anomaly.CAUSALITY_VIOLATION;
      case SNAPSHOT ->
          !cases.isEmpty() && cases.stream().allMatch(each -> each.cycle().antiDependencies() <= 1)
              ? variant(
                  Anomaly.G_SINGLE_ITEM,
                  Anomaly.G_SINGLE_ITEM_PROCESS,
                  Anomaly.G_SINGLE_ITEM_REALTIME)
              : variant(
                  Anomaly.G_NONADJACENT_ITEM,
                  Anomaly.G_NONADJACENT_ITEM_PROCESS,
                  Anomaly.G_NONADJACENT_ITEM_REALTIME);
      case SERIAL -> variant(Anomaly.G2_ITEM, Anomaly.G2_ITEM_PROCESS, Anomaly.G2_ITEM_REALTIME);
    };
  }

  private Anomaly variant(Anomaly plain, Anomaly inSession, Anomaly inRealTime) {
    return level.hasRealTimeOrder() ? inRealTime : level.hasSessionOrder() ? inSession : plain;
  }
}
