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

  private static final int REWIND_GROWTH_BITS = 2;

  private static final int MAX_GROWTH_BITS = 20;

  private final Timeline timeline;
  private final BudgetMeter meter;
  private final ConfigurationLayout layout;
  private final FrontierWalk proof;
  private @Nullable FrontierWalk refutation;

  private boolean overflowed;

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
    meter = new BudgetMeter(limits, timeline.bytes());
    meter.trackMemory(operations.space()::bytes);
    if (trail != null) {
      meter.trackMemory(trail::bytes);
    }
    proof = new FrontierWalk(timeline, layout, FrontierWalk.Policy.DROP, meter, trail);
  }

  public static SearchResult run(Operations operations, Limits limits) {
    try {
      return new Search(operations.specialized(), limits, null).run();
    } catch (BudgetExceededException unused) {
      // The budget ran out during setup.
      return new SearchResult.BudgetExceeded(false, 0, 0, operations.bytes());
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
        ? Optional.of(trail.order(search.proof.anyTrail()))
        : Optional.empty();
  }

  private SearchResult run() {
    try {
      return proveOrRefute();
    } catch (BudgetExceededException unused) {
      return new SearchResult.BudgetExceeded(
          meter.outOfMemory(),
          timeline.completionsBefore(Math.max(furthest, proof.position())),
          meter.states(),
          meter.peakBytes());
    }
  }

  private SearchResult proveOrRefute() {
    proof.setWidth(INITIAL_WIDTH);
    while (true) {
      boolean wide = proof.position() < wideUntil;
      FrontierWalk.Outcome outcome = proof.advance(wide ? wideUntil : timeline.size());
      if (outcome == FrontierWalk.Outcome.REACHED_TARGET && proof.position() < timeline.size()) {
        proof.setWidth(INITIAL_WIDTH);
        continue;
      }
      if (outcome == FrontierWalk.Outcome.REACHED_TARGET) {
        return new SearchResult.Linearizable(meter.states(), meter.peakBytes());
      }
      int failurePosition = proof.position();
      if (proof.isExact()) {
        return violationAt(Math.max(furthest, failurePosition));
      }
      retries = failurePosition > furthest + INITIAL_REWIND ? 1 : retries + 1;
      furthest = Math.max(furthest, failurePosition);
      if (retries > 1 && refutes(retries - 2, furthest + 1)) {
        return violationAt(furthest);
      }
      // Each retry backtracks further and uses a larger width.
      proof.rewind(failurePosition - scaled(INITIAL_REWIND, REWIND_GROWTH_BITS, retries - 1));
      proof.setWidth(scaled(INITIAL_WIDTH, WIDENING_BITS, retries));
      wideUntil = Math.min(furthest + INITIAL_REWIND, timeline.size());
    }
  }

  /**
   * Runs the refutation pass, and returns whether it proves that the history before position {@code
   * target} is not linearizable.
   */
  private boolean refutes(int attempt, int target) {
    boolean first = refutation == null;
    if (refutation == null) {
      refutation = new FrontierWalk(timeline, layout, FrontierWalk.Policy.JOIN, meter, null);
    }
    refutation.setWidth(scaled(INITIAL_JOIN_WIDTH, WIDENING_BITS, attempt));
    if (!first && (attempt > 0 || overflowed)) {
      int from = Math.min(refutation.position(), target - 1);
      refutation.rewind(from - scaled(INITIAL_REWIND, REWIND_GROWTH_BITS, attempt));
    }
    FrontierWalk.Outcome outcome = refutation.advance(target);
    overflowed = outcome == FrontierWalk.Outcome.OVERFLOWED;
    return outcome == FrontierWalk.Outcome.EMPTY_FRONTIER;
  }

  private static int scaled(int first, int bits, int attempt) {
    return first << Math.min(bits * attempt, MAX_GROWTH_BITS);
  }

  private SearchResult violationAt(int position) {
    return new SearchResult.NotLinearizable(
        timeline.operations.completion(timeline.operationAt(position)),
        meter.states(),
        meter.peakBytes());
  }
}
