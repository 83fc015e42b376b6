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
 * @param patience the CPU time that a task may use, and roughly how long it may block
 * @param remedy given a stuck task's stack trace, returns the action to run in place of the rest of
 *     the task, or empty to keep waiting
 */
public record WatchedLoop(
    VirtualScheduler scheduler,
    Duration patience,
    Function<StackTraceElement[], Optional<Runnable>> remedy) {

  /** The number of watchdog polls per {@code patience} interval. */
  private static final int LOOKS = 10;

  /**
   * Runs tasks until {@code over} returns true, and blocks until then. An exception thrown by a
   * task is rethrown here.
   *
   * @throws IllegalStateException if the loop runs out of tasks first
   */
  public void runUntil(BooleanSupplier over) {
    Runner runner = new Runner(over, () -> {});
    runner.start();
    while (runner.isAlive()) {
      Uninterruptibles.joinUninterruptibly(
          runner, patience.toNanos() / LOOKS, TimeUnit.NANOSECONDS);
      if (runner.isAlive() && runner.isStuck()) {
        Optional<Runnable> instead = remedy.apply(runner.getStackTrace());
        if (instead.isPresent()) {
          scheduler.goOnWithout(runner);
          runner = new Runner(over, instead.get());
          runner.start();
        }
      }
    }
    runner.rethrow();
  }

  /** The thread that runs tasks until it finishes or is abandoned. */
  private final class Runner extends Thread {

    private static final ThreadMXBean TIMES = ManagementFactory.getThreadMXBean();

    private final BooleanSupplier over;
    private final Runnable first;
    private final AtomicLong done = new AtomicLong();
    private @Nullable Throwable failure;

    // Accessed only by the watchdog thread.
    private long seen = -1;
    private long seenAtNanos;
    private int asleep;

    Runner(BooleanSupplier over, Runnable first) {
      super("simulation");
      this.over = over;
      this.first = first;
      setDaemon(true);
    }

    @Override
    @SuppressWarnings("CatchThrowable") // Rethrown on the waiting thread.
    public void run() {
      try {
        first.run();
        for (long tasks = 1; !over.getAsBoolean(); tasks++) {
          if (!scheduler.runNext()) {
            throw new IllegalStateException(
                "the simulated run is deadlocked: it is waiting, but no events are scheduled");
          }
          done.lazySet(tasks);
        }
      } catch (Throwable e) {
        failure = e;
      }
    }

    /** Returns whether this thread has been in the same task for too long. */
    boolean isStuck() {
      long usedNanos = TIMES.getThreadCpuTime(threadId());
      long now = done.get();
      if (now != seen) {
        seen = now;
        seenAtNanos = usedNanos;
        asleep = 0;
      }
      asleep = getState() == State.RUNNABLE ? 0 : asleep + 1;
      return usedNanos - seenAtNanos >= patience.toNanos() || asleep > LOOKS;
    }

    void rethrow() {
      if (failure != null) {
        Throwables.throwIfUnchecked(failure);
        throw new IllegalStateException(failure);
      }
    }
  }
}
