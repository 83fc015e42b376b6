package dev.faultline.harness.explain;

import dev.faultline.results.explain.Explanation;
import java.util.List;

/**
 * The fault that a {@link CauseSearch} has singled out.
 *
 * @param comparison how many replays had the damage with it and without it
 * @param damage the damage of the replay in which it was the last fault
 * @param exceptions those that were logged in that replay, but not in the one without it
 */
record DecisiveFault(
    TimedFault fault,
    Explanation.Cause comparison,
    Damage damage,
    List<LoggedException> exceptions) {
  /** Returns whether there were enough replays to rule out a coincidence. */
  boolean isConfirmed() {
    return comparison.matters();
  }

  String describe() {
    return "%s: %s. %s replays have the damage with it, %s without it."
        .formatted(
            isConfirmed() ? "cause" : Diagnosis.GUESS,
            fault.description(),
            comparison.withFault().formatCounts(),
            comparison.withoutFault().formatCounts());
  }
}
