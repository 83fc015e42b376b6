package dev.faultline.checkers.stats;

import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The planned and achieved request rates of a run, up to the start of healing. Each client waits
 * for a response before its next request, so slow nodes or a slow machine lower the rate.
 *
 * @param planned the target rate from the scenario, in operations per second
 * @param achieved the achieved rate of invocations, in operations per second
 * @param succeeded the number of operations in this period that succeeded or failed a comparison
 * @param isTooLow whether so few of the planned operations succeeded that the run would have missed
 *     most bugs
 */
public record RequestRate(long planned, long achieved, long succeeded, boolean isTooLow) {

  /**
   * The fraction of the planned rate that counts as reaching it. Operations are scheduled at
   * random, so a small shortfall is normal.
   */
  private static final double ON_TARGET_FRACTION = 0.9;

  /**
   * The minimum fraction of the planned operations that must succeed.
   *
   * <p>To calibrate it, six known client-visible bugs were each enabled in 20 simulated runs of 30
   * s, at decreasing rates. At 400, 40, 16, 8 and 4 operations per second, the bug was found in
   * 102, 98, 90, 61 and 51 of the 120 runs. The three timing-dependent bugs were found in 42, 37,
   * 18 and 9 of 60 runs at 400, 16, 8 and 4 operations per second. So 1% of the planned rate finds
   * little besides stale reads. The threshold is not higher because a slow system still deserves a
   * verdict.
   */
  private static final double MIN_SUCCESS_FRACTION = 0.01;

  /**
   * Returns the rates of a run, or empty if its history does not record the planned rate and the
   * phases.
   */
  public static Optional<RequestRate> of(History history) {
    FaultWindows nemesis = FaultWindows.of(history);
    Optional<Phase> main = nemesis.phase(Phase.MAIN);
    Optional<Phase> heal = nemesis.phase(Phase.HEAL);
    if (main.isEmpty()
        || heal.isEmpty()
        || heal.get().timeNanos() <= main.get().timeNanos()
        || !(main.get().value().members().get("rate") instanceof Json.Int(long planned))) {
      return Optional.empty();
    }
    long invocations = 0;
    long succeeded = 0;
    for (int i = main.get().event(); i < heal.get().event(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        invocations += history.type(i) == EventType.INVOKE ? 1 : 0;
        succeeded += isInformative(history, i) ? 1 : 0;
      }
    }
    double seconds =
        (heal.get().timeNanos() - main.get().timeNanos()) / (double) TimeUnit.SECONDS.toNanos(1);
    return Optional.of(
        new RequestRate(
            planned,
            Math.round(invocations / seconds),
            succeeded,
            succeeded < MIN_SUCCESS_FRACTION * planned * seconds));
  }

  /**
   * Returns whether the event is an informative response. A failed comparison reveals as much as a
   * successful one.
   */
  private static boolean isInformative(History history, int event) {
    OperationError error = history.error(event);
    return history.type(event) == EventType.OK
        || (error != null && error.code().equals(OperationError.COMPARE_FAILED));
  }

  /** Returns whether the achieved rate is clearly below the planned rate. */
  public boolean isBelowTarget() {
    return achieved < ON_TARGET_FRACTION * planned;
  }
}
