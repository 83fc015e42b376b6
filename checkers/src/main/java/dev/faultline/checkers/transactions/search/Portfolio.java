package dev.faultline.checkers.transactions.search;

import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the search for a level in turn with searches for stronger levels.
 *
 * <p>An order for a stronger level is also one for the weaker. Most databases provide more than the
 * level that is checked, and the extra constraints leave far less to search. A history is therefore
 * never much harder under a weaker level. Slices are counted in steps, so the result is
 * deterministic.
 */
final class Portfolio implements Solver {
  private static final long MIN_SLICE_STEPS = 100_000;
  private static final long SLICE_STEPS_PER_TRANSACTION = 100;

  /** The number of stronger searches, which together get as much memory as the exact one. */
  private static final int MAX_STRONGER = 8;

  private final CommittedHistory history;
  private final Level level;
  private final Deadline deadline;
  private final long memoryBytes;
  private final ResumableSolver requestedLevelSolver;

  Portfolio(CommittedHistory history, Level level, Deadline deadline, long memoryBytes) {
    this.history = history;
    this.level = level;
    this.deadline = deadline;
    this.memoryBytes = memoryBytes;
    requestedLevelSolver =
        level.isWeak()
            ? new SourceSearch(history, level, deadline, memoryBytes)
            : new PolygraphSolver(history, level, deadline, memoryBytes);
  }

  @Override
  public @Nullable Schedule solve() {
    long slice = MIN_SLICE_STEPS + SLICE_STEPS_PER_TRANSACTION * history.transactionCount;
    if (requestedLevelSolver.advance(slice)) {
      return requestedLevelSolver.solve();
    }
    List<Supplier<ResumableSolver>> waiting = stronger();
    List<ResumableSolver> running = new ArrayList<>();
    do {
      if (!waiting.isEmpty()) {
        running.add(waiting.removeFirst().get());
      }
      for (ResumableSolver solver : List.copyOf(running)) {
        try {
          if (solver.advance(slice)) {
            Schedule schedule = solver.solve();
            if (schedule != null) {
              return level.isWeak() ? schedule.withoutSnapshots() : schedule;
            }
            running.remove(solver);
          }
        } catch (PolygraphSolver.OutOfMemoryBudgetException _) {
          running.remove(solver);
        }
      }
    } while (!requestedLevelSolver.advance(slice));
    return requestedLevelSolver.solve();
  }

  /** Returns the stronger searches, the most constrained first. */
  private List<Supplier<ResumableSolver>> stronger() {
    List<Supplier<ResumableSolver>> solvers = new ArrayList<>();
    long share = memoryBytes / MAX_STRONGER;
    for (Level other : List.of(Level.values()).reversed()) {
      if (other != level && !other.isWeak() && ModelLattice.implies(other.model(), level.model())) {
        solvers.add(() -> new PolygraphSolver(history, other, deadline, share));
        if (other.hasRealTimeOrder() && !level.hasRealTimeOrder() && !level.hasSessionOrder()) {
          // Writers commit in real-time order even where readers get old snapshots.
          solvers.add(
              () -> new PolygraphSolver(history.withUntimedReaders(), other, deadline, share));
        }
      }
    }
    return solvers;
  }

  @Override
  public BitSet core() {
    return requestedLevelSolver.core();
  }

  @Override
  public String progress() {
    return requestedLevelSolver.progress();
  }
}
