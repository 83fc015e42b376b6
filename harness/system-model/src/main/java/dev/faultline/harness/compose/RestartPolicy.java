package dev.faultline.harness.compose;

import java.time.Duration;

/**
 * When a container that exits on its own is restarted.
 *
 * @param maxAttempts the maximum number of such restarts in a run; 0 for no limit
 * @param delay the time between the exit and the restart
 */
public record RestartPolicy(Condition condition, int maxAttempts, Duration delay) {

  static final Duration DEFAULT_DELAY = Duration.ofSeconds(1);
  static final RestartPolicy NEVER = new RestartPolicy(Condition.NONE, 0, DEFAULT_DELAY);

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
