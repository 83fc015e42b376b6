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

  private static final long MIN_STALL_NANOS = Duration.ofMillis(1).toNanos();

  /** The upper bound of a stall, which is below the client timeouts of a second or more. */
  private static final long MAX_STALL_NANOS = Duration.ofMillis(500).toNanos();

  /** The lower bound of the mean interval between stalls. */
  private static final long MIN_MEAN_INTERVAL_NANOS = Duration.ofMillis(30).toNanos();

  private static final long MAX_MEAN_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  /** Once a stall is due, it begins at a random step within roughly this much time. */
  private static final long START_WINDOW_NANOS = Duration.ofMillis(20).toNanos();

  private final RandomGenerator random;
  private final long maxStallNanos;
  private final long meanIntervalNanos;
  private boolean isEnabled;
  private long lastStallStartNanos;
  private long nextStallDueNanos;

  /** The number of steps that servers have executed since the last stall began. */
  private long steps;

  /** The step count at which the next stall begins, or 0 if none is due yet. */
  private long stallAtStep;

  /** The step budget of the running thread. */
  private int stepBudget;

  ThreadStalls(RandomGenerator random) {
    this.random = random;
    this.maxStallNanos = logUniform(10 * MIN_STALL_NANOS, MAX_STALL_NANOS);
    this.meanIntervalNanos = logUniform(MIN_MEAN_INTERVAL_NANOS, MAX_MEAN_INTERVAL_NANOS);
  }

  /** Returns a random number from a log-uniform distribution between the bounds. */
  private long logUniform(long min, long max) {
    return (long) (min * Math.pow((double) max / min, random.nextDouble()));
  }

  /** Enables or disables stalls. */
  void setEnabled(boolean enabled) {
    isEnabled = enabled;
  }

  /**
   * Begins a time slice, and returns its step budget: {@code maxSteps}, or less if a stall is due
   * sooner.
   */
  int beginSlice(int maxSteps, long nowNanos) {
    if (!isEnabled) {
      return maxSteps;
    }
    if (stallAtStep == 0 && nowNanos >= nextStallDueNanos) {
      double share =
          (double) START_WINDOW_NANOS
              / Math.max(START_WINDOW_NANOS, nowNanos - lastStallStartNanos);
      stallAtStep = steps + 1 + random.nextLong(1 + (long) (steps * share));
    }
    stepBudget = stallAtStep == 0 ? maxSteps : (int) Math.min(maxSteps, stallAtStep - steps);
    return stepBudget;
  }

  /**
   * Ends a time slice in which {@code unusedSteps} steps of the budget from {@link #beginSlice}
   * were not used.
   */
  void endSlice(int unusedSteps) {
    steps += stepBudget - Math.clamp(unusedSteps, 0, stepBudget);
    stepBudget = 0;
    if (stallAtStep > 0) {
      // The thread could not yield at the step at which the stall was due.
      steps = Math.min(steps, stallAtStep - 1);
    }
  }

  /**
   * Returns the duration of the stall for a thread that has used up its step budget, or 0 if it
   * should merely yield to other runnable threads.
   */
  long takeStallNanos(long nowNanos) {
    if (stallAtStep == 0 || steps + stepBudget < stallAtStep) {
      return 0;
    }
    stepBudget = 0;
    steps = 0;
    stallAtStep = 0;
    lastStallStartNanos = nowNanos;
    nextStallDueNanos = nowNanos + random.nextLong(2 * meanIntervalNanos);
    return logUniform(MIN_STALL_NANOS, maxStallNanos);
  }
}
