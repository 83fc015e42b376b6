package dev.faultline.harness.run.load;

import dev.faultline.checkers.service.FollowUp;
import dev.faultline.checkers.service.ServiceRule;
import dev.faultline.checkers.service.ServiceView;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Continues a test's workload with a long timeout while requests may be hanging, as a run does. */
final class HangFollowUp {
  private static final long SECOND = 1_000_000_000;

  private HangFollowUp() {}

  /**
   * Returns whether hangs are reported. {@code tick} advances the workload, and returns the time.
   */
  static boolean confirms(
      ServiceView view, int clients, long nowNanos, List<String> blocking, LongSupplier tick) {
    blocking.forEach(view::declareBlocking);
    int suspects = view.hangs().suspects(Duration.ofSeconds(8));
    if (suspects < 2) {
      return false;
    }
    long quietNanos = Math.min(nowNanos * 3 / 2, nowNanos / suspects * Math.max(8, 2L * clients));
    view.setFollowUp(new FollowUp(nowNanos, 60 * SECOND, SECOND, 8 * SECOND, blocking));
    for (long now = nowNanos; view.hangs().isUndecided(now, quietNanos); ) {
      now = tick.getAsLong();
    }
    return ServiceRule.judgeFollowUp(view).isPresent();
  }
}
