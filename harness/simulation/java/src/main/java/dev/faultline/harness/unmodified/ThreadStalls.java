package dev.faultline.harness.unmodified;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Injects thread stalls: decides when a server thread is suspended at an access to shared state,
 * and for how long.
 *
 * <p>The two halves of a check-then-act race are a few steps apart, whereas requests are
 * milliseconds apart. Another request can therefore interleave only if the thread stalls for that
 * long. The frequency of stalls is based on time rather than on steps, because a large server
 * executes thousands of steps per request and would otherwise be stalled constantly.
 */
final class ThreadStalls {

  private static final long SHORTEST_NANOS = Duration.ofMillis(1).toNanos();

  /** The upper bound of a stall, which is below the client timeouts of a second or more. */
  private static final long LONGEST_NANOS = Duration.ofMillis(500).toNanos();

  /** The lower bound of the mean interval between stalls. */
  private static final long OFTEN_NANOS = Duration.ofMillis(30).toNanos();

  private static final long SELDOM_NANOS = Duration.ofMillis(500).toNanos();

  /** Once a stall is due, it begins at a random step within roughly this much time. */
  private static final long SOON_NANOS = Duration.ofMillis(20).toNanos();

  private final RandomGenerator random;
  private final long longestNanos;
  private final long betweenNanos;
  private boolean areThere;
  private long startedNanos;
  private long nextNanos;

  /** The number of steps that servers have executed since the last stall began. */
  private long steps;

  /** The step count at which the next stall begins, or 0 if none is due yet. */
  private long due;

  /** The step budget of the running thread. */
  private int given;

  ThreadStalls(RandomGenerator random) {
    this.random = random;
    this.longestNanos = between(10 * SHORTEST_NANOS, LONGEST_NANOS);
    this.betweenNanos = between(OFTEN_NANOS, SELDOM_NANOS);
  }

  /** Returns a random number from a log-uniform distribution between the bounds. */
  private long between(long least, long most) {
    return (long) (least * Math.pow((double) most / least, random.nextDouble()));
  }

  /** Enables or disables stalls. */
  void setEnabled(boolean present) {
    areThere = present;
  }

  /**
   * Begins a time slice, and returns its step budget: {@code most}, or less if a stall is due
   * sooner.
   */
  int begin(int most, long nowNanos) {
    if (!areThere) {
      return most;
    }
    if (due == 0 && nowNanos >= nextNanos) {
      double share = (double) SOON_NANOS / Math.max(SOON_NANOS, nowNanos - startedNanos);
      due = steps + 1 + random.nextLong(1 + (long) (steps * share));
    }
    given = due == 0 ? most : (int) Math.min(most, due - steps);
    return given;
  }

  /**
   * Ends a time slice in which {@code left} steps of the budget from {@link #begin} were not used.
   */
  void end(int left) {
    steps += given - Math.clamp(left, 0, given);
    given = 0;
    if (due > 0) {
      // The thread could not yield at the step at which the stall was due.
      steps = Math.min(steps, due - 1);
    }
  }

  /**
   * Returns the duration of the stall for a thread that has used up its step budget, or 0 if it
   * should merely yield to other runnable threads.
   */
  long nanos(long nowNanos) {
    if (due == 0 || steps + given < due) {
      return 0;
    }
    given = 0;
    steps = 0;
    due = 0;
    startedNanos = nowNanos;
    nextNanos = nowNanos + random.nextLong(2 * betweenNanos);
    return between(SHORTEST_NANOS, longestNanos);
  }
}
