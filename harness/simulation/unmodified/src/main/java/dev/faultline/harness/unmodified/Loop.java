package dev.faultline.harness.unmodified;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.UnmodifiedServers;
import dev.faultline.harness.simulation.programs.DelegateThread;
import dev.faultline.harness.unmodified.hooks.Hooks;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Runs the simulation's event loop on platform threads, one at a time. Several are needed because a
 * simulated thread that blocks with a native frame on its stack, for example in a class
 * initializer, pins its carrier thread.
 *
 * <p>A thread cannot be stopped from outside. If the loop hangs, the run is abandoned with an error
 * that names the responsible thread.
 */
final class Loop implements Runnable {

  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  private static final String NAME = "simulation";
  private static final ThreadMXBean TIMES = ManagementFactory.getThreadMXBean();

  private final VirtualScheduler scheduler;
  private final BooleanSupplier isOver;
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private volatile Runner runner = new Runner(this);
  private volatile long tasks;

  private Loop(VirtualScheduler scheduler, BooleanSupplier isOver) {
    this.scheduler = scheduler;
    this.isOver = isOver;
  }

  /**
   * Returns whether a thread outside the event loop holds a monitor and is not waiting, so that it
   * will soon release it.
   */
  static boolean isMonitorHeldOutside() {
    for (ThreadInfo thread : TIMES.dumpAllThreads(true, false)) {
      boolean waits =
          thread.getThreadState() == Thread.State.WAITING
              || thread.getThreadState() == Thread.State.TIMED_WAITING;
      if (!waits && !thread.getThreadName().equals(NAME) && thread.getLockedMonitors().length > 0) {
        return true;
      }
    }
    return false;
  }

  /** A carrier thread that runs the event loop. */
  private static final class Runner extends Hooks.Carrier {

    final Loop loop;

    /** Whether another carrier has taken over the loop. */
    boolean hasLeft;

    Runner(Loop loop) {
      super(loop, NAME);
      this.loop = loop;
    }
  }

  /**
   * Runs tasks until {@code isOver} returns true, and blocks until then. An exception from a task
   * is rethrown.
   *
   * @throws EnvironmentException if a task hangs, or there is no space left for files
   * @throws IllegalStateException if the scheduler runs out of tasks first
   */
  static void runUntil(VirtualScheduler scheduler, BooleanSupplier isOver)
      throws EnvironmentException {
    Loop loop = new Loop(scheduler, isOver);
    loop.runner.start();
    HangDetector standstill = new HangDetector();
    while (true) {
      try {
        Uninterruptibles.getUninterruptibly(loop.end, LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        ScratchFolder.check();
        return;
      } catch (TimeoutException unused) {
        loop.check(standstill);
        ScratchFolder.check();
      } catch (ExecutionException e) {
        Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
        throw new IllegalStateException(e);
      }
    }
  }

  /**
   * Hands the loop over to {@code next}, which is about to be released. This must be a task's last
   * action.
   */
  static void leaveTo(Hooks.Carrier next) {
    Runner self = (Runner) Thread.currentThread();
    self.hasLeft = true;
    self.loop.runner = (Runner) next;
  }

  /** Continues the loop on a new carrier thread, because {@code waiting} is about to block. */
  static void goOnWithoutMe(Hooks.Carrier waiting) {
    Loop loop = ((Runner) waiting).loop;
    loop.runner = new Runner(loop);
    loop.runner.start();
  }

  /**
   * Returns the innermost frame of a stack trace that belongs to neither the JDK nor the simulator.
   */
  static String place(StackTraceElement[] trace) {
    for (StackTraceElement frame : trace) {
      if (frame.getModuleName() == null
          && !frame.getClassName().startsWith(Loop.class.getPackageName())) {
        return frame.toString();
      }
    }
    return trace.length == 0 ? "native code" : trace[0].toString();
  }

  @Override
  @SuppressWarnings("CatchThrowable") // It is rethrown on the waiting thread.
  public void run() {
    Runner self = (Runner) Objects.requireNonNull(Thread.currentThread());
    try {
      for (long done = tasks; !self.hasLeft; ) {
        if (isOver.getAsBoolean()) {
          end.complete(true);
          return;
        }
        if (!scheduler.runNext()) {
          throw new IllegalStateException(
              "the simulated run is deadlocked: it is waiting, but no events are scheduled");
        }
        if (!self.hasLeft) {
          tasks = ++done;
        }
      }
    } catch (Throwable e) {
      end.completeExceptionally(e);
    }
  }

  /**
   * Abandons the run if its loop is not making progress.
   *
   * @throws EnvironmentException if the loop hangs; the message says where
   */
  private void check(HangDetector standstill) throws EnvironmentException {
    Runner now = runner;
    HangDetector.State state =
        standstill.look(
            new HangDetector.Task(now, tasks),
            TIMES.getThreadCpuTime(now.threadId()),
            LockSupport.getBlocker(now) instanceof DelegateThread delegate
                ? delegate.usedNanos()
                : 0);
    if (state != HangDetector.State.GETS_ON) {
      throw new UnmodifiedServers.StandstillException(
          "the simulation hangs: "
              + JavaWorld.nameOfRunning()
              + (state == HangDetector.State.IS_BUSY
                  ? " is busy without yielding in "
                  : " is blocked in ")
              + place(now.getStackTrace()),
          "The simulator switches threads only when they wait, yield or sleep. Use --cluster"
              + " process for this system.");
    }
  }
}
