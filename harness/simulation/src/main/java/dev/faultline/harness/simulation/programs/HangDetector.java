package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.loop.VirtualScheduler.Task;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Detects a hung task on the event loop from the CPU time that it uses. Wall-clock time would be
 * unreliable: on a loaded machine everything is slow, but every runnable thread still gets some CPU
 * time.
 */
final class HangDetector {

  /**
   * The CPU time limit of one task. A time slice normally takes microseconds, unless it loads
   * classes.
   */
  private static final Duration MAX_CPU_TIME = Duration.ofSeconds(30);

  /**
   * The number of consecutive checks without CPU use after which a task counts as blocked. There is
   * one check per second.
   */
  static final int MAX_IDLE_CHECKS = 60;

  /**
   * CPU use below this counts as no progress: a thread that only wakes periodically to poll uses
   * that little.
   */
  private static final long MIN_PROGRESS_NANOS = Duration.ofMillis(10).toNanos();

  /** The result of checking a task. */
  enum State {
    PROGRESSING,
    /** The task has exceeded its CPU time limit, and keeps all other tasks from running. */
    BUSY,
    /** The task is blocked and has stopped using CPU time. */
    BLOCKED
  }

  private @Nullable Task task;

  /** The CPU time of the task's thread when the task was first seen. */
  private long startCpuNanos;

  private long lastCpuNanos;
  private int idleChecks;

  /**
   * Checks whether the currently running task is making progress.
   *
   * @param threadCpuNanos the CPU time of the task's thread
   * @param delegateCpuNanos the CPU time of the {@link DelegateThread} that the thread is waiting
   *     for, or 0 if there is none
   */
  State check(Task current, long threadCpuNanos, long delegateCpuNanos) {
    long totalCpuNanos = threadCpuNanos + delegateCpuNanos;
    boolean isNew = !current.equals(task);
    if (isNew) {
      task = current;
      startCpuNanos = threadCpuNanos;
    }
    // The sum can decrease when the delegate changes.
    if (isNew || Math.abs(totalCpuNanos - lastCpuNanos) >= MIN_PROGRESS_NANOS) {
      lastCpuNanos = totalCpuNanos;
      idleChecks = 0;
      return threadCpuNanos - startCpuNanos >= MAX_CPU_TIME.toNanos()
          ? State.BUSY
          : State.PROGRESSING;
    }
    return ++idleChecks >= MAX_IDLE_CHECKS ? State.BLOCKED : State.PROGRESSING;
  }
}
