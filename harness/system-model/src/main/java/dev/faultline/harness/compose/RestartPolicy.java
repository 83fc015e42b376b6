package dev.faultline.harness.compose;

import java.time.Duration;
import java.util.Optional;

/**
 * When a container that exits on its own is restarted.
 *
 * @param maxAttempts the maximum number of such restarts since Faultline last started the
 *     container; 0 for no limit
 * @param delay the time between the exit and the restart; empty for {@linkplain RestartBackoff
 *     backoff}
 */
public record RestartPolicy(Condition condition, int maxAttempts, Optional<Duration> delay) {

  static final RestartPolicy NEVER = new RestartPolicy(Condition.NONE, 0, Optional.empty());

  /** The exits that cause a restart. */
  public enum Condition {
    NONE,
    ON_FAILURE,
    ANY
  }

  /** Returns whether an exit causes a restart, after {@code attempts} earlier restarts. */
  public boolean restarts(int exitCode, int attempts) {
    return (condition == Condition.ANY || (condition == Condition.ON_FAILURE && exitCode != 0))
        && (maxAttempts == 0 || attempts < maxAttempts);
  }
}
