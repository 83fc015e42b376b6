package dev.faultline.harness.linux.task;

import java.time.Duration;

/**
 * Delays a Go process that reads the clock millions of times while almost no virtual time passes.
 *
 * <p>{@link PollingBackoff} misses a goroutine that loops in this way, because the goroutine moves
 * between threads, and the garbage collector's calls end each series of polls.
 */
final class ClockLoopBackoff {

  /** How many calls in quick succession are not delayed. Each stands for 1,024 reads. */
  private static final int MAX_UNDELAYED_CALLS = 2_000;

  /** The longest time between two calls of a series, before and after the delays have begun. */
  private static final long MAX_GAP_NANOS = 100_000;

  private static final long MAX_DELAYED_GAP_NANOS = Duration.ofMillis(10).toNanos();

  private int callsInSeries;
  private long delayNanos;
  private long lastCallNanos;

  /** Notes a clock_gettime(2) that has stopped. Returns how long its thread must sleep, or 0. */
  long delayAfterCall(long nowNanos) {
    if (nowNanos - lastCallNanos > (delayNanos > 0 ? MAX_DELAYED_GAP_NANOS : MAX_GAP_NANOS)) {
      callsInSeries = 0;
      delayNanos = 0;
    }
    lastCallNanos = nowNanos;
    if (callsInSeries < MAX_UNDELAYED_CALLS) {
      callsInSeries++;
    } else {
      delayNanos = PollingBackoff.nextDelay(delayNanos);
    }
    return delayNanos;
  }

  boolean isDelaying(long nowNanos) {
    return delayNanos > 0 && nowNanos - lastCallNanos <= MAX_DELAYED_GAP_NANOS;
  }
}
