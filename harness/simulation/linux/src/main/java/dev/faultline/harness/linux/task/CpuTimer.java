package dev.faultline.harness.linux.task;

/**
 * An ITIMER_VIRTUAL or ITIMER_PROF timer of a process. It counts the virtual time in which the
 * process makes calls, polls or spins, and stands still while it is blocked. See setitimer(2).
 */
final class CpuTimer {

  private final Runnable onExpiry;
  private final long intervalNanos;
  private long remainingNanos;

  /** Creates a timer, which is disarmed if {@code initialNanos} is 0. */
  CpuTimer(long initialNanos, long intervalNanos, Runnable onExpiry) {
    this.remainingNanos = initialNanos;
    this.intervalNanos = intervalNanos;
    this.onExpiry = onExpiry;
  }

  long intervalNanos() {
    return intervalNanos;
  }

  /** Returns the time until the next expiration, or 0 if the timer is disarmed. */
  long remainingNanos() {
    return remainingNanos;
  }

  void advance(long nanos) {
    if (remainingNanos > nanos) {
      remainingNanos -= nanos;
    } else if (remainingNanos > 0) {
      remainingNanos = intervalNanos;
      onExpiry.run();
    }
  }
}
