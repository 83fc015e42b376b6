package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetSpentException;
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

  private static final int NARROW = 4;

  /** Each retry is eight times as wide as the one before. */
  private static final int WIDENING_BITS = 3;

  private static final int FIRST_JOINS = 4;

  /** How many events the first retry goes back; each further one goes back four times as far. */
  private static final int FIRST_REWIND = 64;

  private static final int FURTHER_BITS = 2;

  private static final int MAX_BITS = 20;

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

  private Search(Operations operations, Limits limits, @Nullable PlacementTrail trail) {
    timeline = new Timeline(operations);
    layout = new ConfigurationLayout(timeline, trail != null);
    meter = new BudgetMeter(limits, timeline.bytes());
    meter.watch(operations.space()::bytes);
    if (trail != null) {
      meter.watch(trail::bytes);
    }
    proof = new FrontierWalk(timeline, layout, FrontierWalk.Policy.DROP, meter, trail);
  }

  public static SearchResult run(Operations operations, Limits limits) {
    try {
      return new Search(operations.withFewerStates(), limits, null).run();
    } catch (BudgetSpentException unused) {
      // The budget ran out during setup.
      return new SearchResult.GaveUp(false, 0, 0, operations.bytes());
    }
  }

  /**
   * Returns a linearization of {@code operations}, omitting the indeterminate operations that it
   * does not need. Returns empty if none exists or the search exceeds the limits.
   *
   * @throws BudgetSpentException if the limits are exceeded during setup
   */
  public static Optional<int[]> order(Operations operations, Limits limits) {
    PlacementTrail trail = new PlacementTrail();
    Search search = new Search(operations.withFewerStates(), limits, trail);
    return search.run() instanceof SearchResult.Linearizable
        ? Optional.of(trail.order(search.proof.anyTrail()))
        : Optional.empty();
  }

  private SearchResult run() {
    try {
      return proveOrRefute();
    } catch (BudgetSpentException unused) {
      return new SearchResult.GaveUp(
          meter.outOfMemory(),
          timeline.completionsBefore(Math.max(furthest, proof.position())),
          meter.states(),
          meter.peakBytes());
    }
  }

  private SearchResult proveOrRefute() {
    proof.setWidth(NARROW);
    while (true) {
      boolean wide = proof.position() < wideUntil;
      FrontierWalk.Ending ending = proof.advance(wide ? wideUntil : timeline.size());
      if (ending == FrontierWalk.Ending.ARRIVED && proof.position() < timeline.size()) {
        proof.setWidth(NARROW);
        continue;
      }
      if (ending == FrontierWalk.Ending.ARRIVED) {
        return new SearchResult.Linearizable(meter.states(), meter.peakBytes());
      }
      int dead = proof.position();
      if (proof.isExact()) {
        return blocked(Math.max(furthest, dead));
      }
      retries = dead > furthest + FIRST_REWIND ? 1 : retries + 1;
      furthest = Math.max(furthest, dead);
      if (retries > 1 && refutes(retries - 2, furthest + 1)) {
        return blocked(furthest);
      }
      // Each retry backtracks further and uses a larger width.
      proof.rewind(dead - grown(FIRST_REWIND, FURTHER_BITS, retries - 1));
      proof.setWidth(grown(NARROW, WIDENING_BITS, retries));
      wideUntil = Math.min(furthest + FIRST_REWIND, timeline.size());
    }
  }

  /**
   * Runs the refutation pass, and returns whether it proves that the history before position {@code
   * target} is not linearizable.
   */
  private boolean refutes(int times, int target) {
    boolean first = refutation == null;
    if (refutation == null) {
      refutation = new FrontierWalk(timeline, layout, FrontierWalk.Policy.JOIN, meter, null);
    }
    refutation.setWidth(grown(FIRST_JOINS, WIDENING_BITS, times));
    if (!first && (times > 0 || overflowed)) {
      int from = Math.min(refutation.position(), target - 1);
      refutation.rewind(from - grown(FIRST_REWIND, FURTHER_BITS, times));
    }
    FrontierWalk.Ending ending = refutation.advance(target);
    overflowed = ending == FrontierWalk.Ending.OVERFLOWED;
    return ending == FrontierWalk.Ending.DEAD;
  }

  private static int grown(int first, int bits, int times) {
    return first << Math.min(bits * times, MAX_BITS);
  }

  private SearchResult blocked(int position) {
    return new SearchResult.Blocked(
        timeline.operations.completion(timeline.operationAt(position)),
        meter.states(),
        meter.peakBytes());
  }
}
