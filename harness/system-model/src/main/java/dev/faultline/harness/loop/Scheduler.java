package dev.faultline.harness.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A single-threaded event loop that runs tasks sequentially, at a given time or as soon as
 * possible.
 *
 * <p>{@link #at} and {@link #nowNanos} must be called from the scheduler's own tasks; {@link #post}
 * may be called from any thread. Tasks due at the same time run in the order in which they were
 * scheduled.
 */
public interface Scheduler {

  /** Returns nanoseconds since the run began, from a monotonic clock. */
  long nowNanos();

  /**
   * Schedules {@code task} for {@code timeNanos}, or as soon as possible if that time has passed.
   */
  Timer at(long timeNanos, Runnable task);

  /** Runs {@code task} {@code delayNanos} from now. */
  default Timer after(long delayNanos, Runnable task) {
    return at(nowNanos() + delayNanos, task);
  }

  /** Returns a future that a task completes after {@code delay}. */
  default CompletableFuture<Boolean> delay(Duration delay) {
    CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
    after(delay.toNanos(), () -> elapsed.complete(true));
    return elapsed;
  }

  /** Runs {@code task} as soon as possible. Safe from any thread. */
  void post(Runnable task);

  /** A handle to a scheduled task. */
  interface Timer {

    /** Cancels the task if it has not run yet. Idempotent. */
    void cancel();
  }
}
