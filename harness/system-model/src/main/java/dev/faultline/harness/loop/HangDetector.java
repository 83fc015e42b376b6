package dev.faultline.harness.loop;

import dev.faultline.harness.loop.VirtualScheduler.Task;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Detects a run whose virtual time hardly advances, and a hung task on the event loop. It
 * recognizes the latter from the CPU time that it uses. Wall-clock time would be unreliable: on a
 * loaded machine everything is slow, but every runnable thread still gets some CPU time.
 */
final class HangDetector {

  /** How much real time a virtual second may take, on a machine that is not overloaded. */
  private static final int MAX_SLOWDOWN = 60;

  /** How far a run may fall behind that pace. Starting a few JVMs takes almost no virtual time. */
  static final Duration MAX_LAG = Duration.ofMinutes(2);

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

  private final Duration taskTimeout;
  private final Duration interval;

  private @Nullable Task task;

  /** The CPU time of the task's thread when the task was first seen. */
  private long startCpuNanos;

  private long lastCpuNanos;
  private int idleChecks;
  private long lastVirtualNanos;
  private double lagNanos;

  /**
   * Creates a detector whose methods are each called once per {@code interval}.
   *
   * @param taskTimeout the CPU time limit of one task; it may block for twice as long
   */
  HangDetector(Duration taskTimeout, Duration interval) {
    this.taskTimeout = taskTimeout;
    this.interval = interval;
  }

  /** Returns whether the run has fallen too far behind. Preparations at time 0 do not count. */
  boolean isCrawling(long virtualNanos, double loadPerProcessor) {
    double spentNanos = virtualNanos == 0 ? 0 : interval.toNanos() / Math.max(1, loadPerProcessor);
    lagNanos =
        Math.max(
            0, lagNanos + spentNanos - (double) MAX_SLOWDOWN * (virtualNanos - lastVirtualNanos));
    lastVirtualNanos = virtualNanos;
    return lagNanos >= MAX_LAG.toNanos();
  }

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
      return threadCpuNanos - startCpuNanos >= taskTimeout.toNanos()
          ? State.BUSY
          : State.PROGRESSING;
    }
    return ++idleChecks >= 2 * taskTimeout.dividedBy(interval) ? State.BLOCKED : State.PROGRESSING;
  }
}
