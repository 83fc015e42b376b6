package dev.faultline.harness.simulation.sites;

import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint.Timing;
import org.jspecify.annotations.Nullable;

/**
 * A situation in which a failpoint could have acted at a call site.
 *
 * @param state what a power loss could have left; null stands for any successful call
 * @param streak the most calls in a row, up to {@link #MAX_STREAK}, at which the same change could
 *     be lost. A change that stays unsynced has probably been acknowledged.
 * @param isOrdinary whether it occurred outside the recovery from a crash
 * @param precedingFault the id of the last failpoint that had acted on the running node when it
 *     first occurred; null if none had
 */
public record SiteReach(
    Timing timing,
    @Nullable CrashState state,
    int streak,
    boolean isOrdinary,
    @Nullable String precedingFault) {

  /** By the third call, the request that made the first has been answered. */
  static final int MAX_STREAK = 3;

  boolean isSameSituation(SiteReach other) {
    return timing == other.timing && state == other.state;
  }

  SiteReach merge(SiteReach other) {
    return new SiteReach(
        timing,
        state,
        Math.max(streak, other.streak),
        isOrdinary || other.isOrdinary,
        precedingFault);
  }
}
