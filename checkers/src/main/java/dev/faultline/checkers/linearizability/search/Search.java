package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization of one key's operations, using an under-approximating and an
 * over-approximating pass. The parent package's documentation describes the algorithm and its
 * sources.
 *
 * <p>The proof pass drops configurations when there are too many: if it reaches the end, a
 * linearization exists. If its frontier becomes empty, the refutation pass runs up to the same
 * point and joins configurations instead: if its frontier also becomes empty, no linearization
 * exists. Otherwise both passes backtrack with a larger width, until one is conclusive or the
 * budget is exhausted.
 */
public final class Search {

  private static final int INITIAL_WIDTH = 4;

  /** Each retry is eight times as wide as the one before. */
  private static final int WIDENING_BITS = 3;

  private static final int INITIAL_JOIN_WIDTH = 4;

  /** How many events the first retry goes back; each further one goes back four times as far. */
  private static final int INITIAL_REWIND = 64;

  private static final int REWIND_DOUBLINGS_PER_RETRY = 2;

  private static final int MAX_DOUBLINGS = 20;

  private final Timeline timeline;
  private final BudgetMeter meter;
  private final ConfigurationLayout layout;
  private final FrontierWalk proofPass;
  private @Nullable FrontierWalk refutationPass;

  private boolean refutationOverflowed;

  /**
   * The furthest position at which the proof pass failed. The history before it is linearizable.
   */
  private int furthest;

  /** The number of times that the proof pass has backtracked near that position. */
  private int retries;

  /** The position up to which the proof pass keeps the width of its last retry. */
  private int wideUntil;

  private Search(Operations operations, Limits limits, @Nullable LinearizationTrail trail) {
    timeline = new Timeline(operations);
    layout = new ConfigurationLayout(timeline, trail != null);
    meter = new BudgetMeter(limits, timeline.memoryBytes());
    meter.trackMemory(operations.space()::memoryBytes);
    if (trail != null) {
      meter.trackMemory(trail::memoryBytes);
    }
    proofPass = new FrontierWalk(timeline, layout, FrontierWalk.Policy.DROP, meter, trail);
  }

  public static SearchResult run(Operations operations, Limits limits) {
    try {
      return new Search(operations.specialized(), limits, null).run();
    } catch (BudgetExceededException _) {
      // The budget ran out during setup.
      return new SearchResult.BudgetExceeded(false, 0, 0, operations.totalMemoryBytes());
    }
  }

  /**
   * Returns a linearization of {@code operations}, omitting the indeterminate operations that it
   * does not need. Returns empty if none exists or the search exceeds the limits.
   *
   * @throws BudgetExceededException if the limits are exceeded during setup
   */
  public static Optional<int[]> order(Operations operations, Limits limits) {
    LinearizationTrail trail = new LinearizationTrail();
    Search search = new Search(operations.specialized(), limits, trail);
    return search.run() instanceof SearchResult.Linearizable
        ? Optional.of(trail.order(search.proofPass.anyTrail()))
        : Optional.empty();
  }

  private SearchResult run() {
    try {
      return proveOrRefute();
    } catch (BudgetExceededException _) {
      return new SearchResult.BudgetExceeded(
          meter.outOfMemory(),
          timeline.completionsBefore(Math.max(furthest, proofPass.position())),
          meter.visitedConfigurationCount(),
          meter.peakBytes());
    }
  }

  private SearchResult proveOrRefute() {
    proofPass.setWidth(INITIAL_WIDTH);
    while (true) {
      boolean wide = proofPass.position() < wideUntil;
      FrontierWalk.Outcome outcome = proofPass.advance(wide ? wideUntil : timeline.eventCount());
      if (outcome == FrontierWalk.Outcome.REACHED_TARGET
          && proofPass.position() < timeline.eventCount()) {
        proofPass.setWidth(INITIAL_WIDTH);
        continue;
      }
      if (outcome == FrontierWalk.Outcome.REACHED_TARGET) {
        return new SearchResult.Linearizable(meter.visitedConfigurationCount(), meter.peakBytes());
      }
      int failurePosition = proofPass.position();
      if (proofPass.isExact()) {
        return violationAt(Math.max(furthest, failurePosition));
      }
      retries = failurePosition > furthest + INITIAL_REWIND ? 1 : retries + 1;
      furthest = Math.max(furthest, failurePosition);
      if (retries > 1 && refutes(retries - 2, furthest + 1)) {
        return violationAt(furthest);
      }
      // Each retry backtracks further and uses a larger width.
      proofPass.rewind(
          failurePosition
              - growExponentially(INITIAL_REWIND, REWIND_DOUBLINGS_PER_RETRY, retries - 1));
      proofPass.setWidth(growExponentially(INITIAL_WIDTH, WIDENING_BITS, retries));
      wideUntil = Math.min(furthest + INITIAL_REWIND, timeline.eventCount());
    }
  }

  /**
   * Runs the refutation pass, and returns whether it proves that the history before position {@code
   * target} is not linearizable.
   */
  private boolean refutes(int attempt, int target) {
    boolean first = refutationPass == null;
    if (refutationPass == null) {
      refutationPass = new FrontierWalk(timeline, layout, FrontierWalk.Policy.JOIN, meter, null);
    }
    refutationPass.setWidth(growExponentially(INITIAL_JOIN_WIDTH, WIDENING_BITS, attempt));
    if (!first && (attempt > 0 || refutationOverflowed)) {
      int from = Math.min(refutationPass.position(), target - 1);
      refutationPass.rewind(
          from - growExponentially(INITIAL_REWIND, REWIND_DOUBLINGS_PER_RETRY, attempt));
    }
    FrontierWalk.Outcome outcome = refutationPass.advance(target);
    refutationOverflowed = outcome == FrontierWalk.Outcome.OVERFLOWED;
    return outcome == FrontierWalk.Outcome.EMPTY_FRONTIER;
  }

  private static int growExponentially(int initial, int doublingsPerAttempt, int attempt) {
    return initial << Math.min(doublingsPerAttempt * attempt, MAX_DOUBLINGS);
  }

  private SearchResult violationAt(int position) {
    return new SearchResult.NotLinearizable(
        timeline.operations.completion(timeline.operationAt(position)),
        meter.visitedConfigurationCount(),
        meter.peakBytes());
  }
}
