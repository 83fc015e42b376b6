package dev.faultline.harness.loop;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a virtual-time loop on a separate thread under a watchdog. A thread that is stuck in a task
 * cannot be killed, so it is abandoned and the loop continues on a new one.
 *
 * <p>A task counts as stuck when it has used too much CPU time, or was blocked at every poll for
 * about as long. A wall-clock timeout alone would blame tasks for an overloaded machine.
 *
 * @param taskTimeout the CPU time that a task may use, and roughly how long it may block
 * @param stuckTaskHandler given a stuck task's stack trace, returns the action to run in place of
 *     the rest of the task, or empty to keep waiting
 */
public record WatchdogLoop(
    VirtualScheduler scheduler,
    Duration taskTimeout,
    Function<StackTraceElement[], Optional<Runnable>> stuckTaskHandler) {

  /** The number of watchdog polls per {@code taskTimeout}. */
  private static final int POLLS_PER_TIMEOUT = 10;

  /**
   * Runs tasks until {@code isFinished} returns true, and blocks until then. An exception thrown by
   * a task is rethrown here.
   *
   * @throws IllegalStateException if the loop runs out of tasks first
   */
  public void runUntil(BooleanSupplier isFinished) {
    Runner runner = new Runner(isFinished, () -> {});
    runner.start();
    while (runner.isAlive()) {
      Uninterruptibles.joinUninterruptibly(
          runner, taskTimeout.toNanos() / POLLS_PER_TIMEOUT, TimeUnit.NANOSECONDS);
      if (runner.isAlive() && runner.isStuck()) {
        Optional<Runnable> replacement = stuckTaskHandler.apply(runner.getStackTrace());
        if (replacement.isPresent()) {
          scheduler.abandonThread(runner);
          runner = new Runner(isFinished, replacement.get());
          runner.start();
        }
      }
    }
    runner.rethrowTaskFailure();
  }

  /** The thread that runs tasks until it finishes or is abandoned. */
  private final class Runner extends Thread {

    private static final ThreadMXBean THREAD_BEAN = ManagementFactory.getThreadMXBean();

    private final BooleanSupplier isFinished;
    private final Runnable firstTask;
    private final AtomicLong completedTasks = new AtomicLong();
    private @Nullable Throwable failure;

    // Accessed only by the watchdog thread.
    private long lastTaskCount = -1;
    private long cpuNanosAtLastProgress;
    private int consecutiveBlockedPolls;

    Runner(BooleanSupplier isFinished, Runnable firstTask) {
      super("simulation");
      this.isFinished = isFinished;
      this.firstTask = firstTask;
      setDaemon(true);
    }

    @Override
    @SuppressWarnings("CatchThrowable") // Rethrown on the waiting thread.
    public void run() {
      try {
        firstTask.run();
        for (long tasks = 1; !isFinished.getAsBoolean(); tasks++) {
          if (!scheduler.runNext()) {
            throw new IllegalStateException(
                "the simulated run is deadlocked: it is waiting, but no events are scheduled");
          }
          completedTasks.lazySet(tasks);
        }
      } catch (Throwable e) {
        failure = e;
      }
    }

    /** Returns whether this thread has been in the same task for too long. */
    boolean isStuck() {
      long cpuNanos = THREAD_BEAN.getThreadCpuTime(threadId());
      long taskCount = completedTasks.get();
      if (taskCount != lastTaskCount) {
        lastTaskCount = taskCount;
        cpuNanosAtLastProgress = cpuNanos;
        consecutiveBlockedPolls = 0;
      }
      consecutiveBlockedPolls = getState() == State.RUNNABLE ? 0 : consecutiveBlockedPolls + 1;
      return cpuNanos - cpuNanosAtLastProgress >= taskTimeout.toNanos()
          || consecutiveBlockedPolls > POLLS_PER_TIMEOUT;
    }

    void rethrowTaskFailure() {
      if (failure != null) {
        Throwables.throwIfUnchecked(failure);
        throw new IllegalStateException(failure);
      }
    }
  }
}
