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
 * Lets virtual time pass on a thread of its own, and goes on without that thread if a task keeps it
 * for ever, which no thread can be stopped from.
 *
 * <p>A task is given up when it has used many seconds of processor time, or was seen asleep at
 * every look for as long. The clock on the wall alone would blame tasks for a busy machine.
 *
 * @param patience how much processor time a task may take, and about how long it may sleep
 * @param remedy given the stack trace of a task that takes more: returns what to do instead of the
 *     task's rest, or nothing to wait on
 */
public record WatchedLoop(
    VirtualScheduler scheduler,
    Duration patience,
    Function<StackTraceElement[], Optional<Runnable>> remedy) {

  /** How often it looks while a task may take its time. */
  private static final int LOOKS = 10;

  /**
   * Runs tasks until {@code over}, and waits for that. What a task throws comes out of here.
   *
   * @throws IllegalStateException if no task is left before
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

  /** Runs the tasks, until it is done or given up. */
  private final class Runner extends Thread {

    private static final ThreadMXBean TIMES = ManagementFactory.getThreadMXBean();

    private final BooleanSupplier over;
    private final Runnable first;
    private final AtomicLong done = new AtomicLong();
    private @Nullable Throwable failure;

    // Of the thread that watches.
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
    @SuppressWarnings("CatchThrowable") // It is thrown again where somebody waits.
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

    /** Tells whether it has been at one task for too long. */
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
