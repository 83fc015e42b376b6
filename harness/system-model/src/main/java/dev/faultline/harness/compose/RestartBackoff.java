package dev.faultline.harness.compose;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides whether and when one container is restarted, as Docker's restart manager does.
 * Thread-safe.
 */
public final class RestartBackoff {
  private static final Duration FIRST_DELAY = Duration.ofMillis(100);

  /**
   * Docker goes up to a minute. Such a wait would use up the time in which the system must recover.
   */
  private static final Duration MAX_DELAY = Duration.ofMillis(3_200);

  /** A container that ran for this long gets the first delay again. */
  private static final Duration RESET_UPTIME = Duration.ofSeconds(10);

  private final RestartPolicy policy;
  private final LongSupplier clockNanos;
  private Duration delay = FIRST_DELAY;
  private long startNanos;
  private int attempts;
  private boolean isRestarting;

  public RestartBackoff(RestartPolicy policy, LongSupplier clockNanos) {
    this.policy = policy;
    this.clockNanos = clockNanos;
  }

  /**
   * Records a start. One that the policy did not ask for resets the attempts, like {@code docker
   * start}.
   */
  public synchronized void started() {
    if (!isRestarting) {
      attempts = 0;
    }
    isRestarting = false;
    startNanos = clockNanos.getAsLong();
  }

  /**
   * Records an exit that Faultline did not cause. Returns the time until the restart, if there is
   * one.
   */
  public synchronized Optional<Duration> exited(int code) {
    if (!policy.restarts(code, attempts)) {
      return Optional.empty();
    }
    delay =
        attempts == 0 || clockNanos.getAsLong() - startNanos >= RESET_UPTIME.toNanos()
            ? FIRST_DELAY
            : Comparators.min(delay.multipliedBy(2), MAX_DELAY);
    attempts++;
    isRestarting = true;
    return Optional.of(policy.delay().orElse(delay));
  }
}
