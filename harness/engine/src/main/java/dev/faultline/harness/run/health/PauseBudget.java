package dev.faultline.harness.run.health;

import java.time.Duration;

/**
 * Limits the time for which waits for progress pause a fault plan. Short waits share an allowance.
 * Once that is used up, only a long wait begins a pause.
 */
final class PauseBudget {
  private static final Duration SHORT_WAIT_ALLOWANCE = Duration.ofSeconds(20);

  private final Duration interval;
  private final Duration longWait;
  private final Duration limit;
  private long pausedNanos;
  private boolean isPaused;

  /**
   * Creates a budget.
   *
   * @param interval the time between calls of {@link #tryPause}
   * @param longWait the length from which a wait is long
   */
  PauseBudget(Duration interval, Duration longWait, Duration recoveryTimeout) {
    this.interval = interval;
    this.longWait = longWait;
    this.limit = SHORT_WAIT_ALLOWANCE.plus(longWait).plus(recoveryTimeout);
  }

  /** Returns the maximum length of all pauses together. */
  Duration limit() {
    return limit;
  }

  /**
   * Returns whether the plan is to be paused for the next interval.
   *
   * @param waitedNanos the length of the current wait; 0 if there is none
   */
  boolean tryPause(long waitedNanos) {
    boolean mayBegin =
        pausedNanos <= SHORT_WAIT_ALLOWANCE.toNanos() || waitedNanos >= longWait.toNanos();
    isPaused = waitedNanos > 0 && (isPaused || mayBegin) && pausedNanos < limit.toNanos();
    pausedNanos += isPaused ? interval.toNanos() : 0;
    return isPaused;
  }
}
