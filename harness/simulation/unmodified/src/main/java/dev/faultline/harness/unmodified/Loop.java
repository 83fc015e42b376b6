package dev.faultline.harness.unmodified;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.UnmodifiedServers;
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
 * Lets virtual time pass on platform threads that take turns: a simulated thread that waits inside
 * of native code, as that of a class's initializer, keeps the platform thread that it is on.
 *
 * <p>No thread can be stopped from outside. A run whose loop stands still is given up, with the
 * name of what keeps it.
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

  /** Tells whether a thread that is not of the loop has a monitor, and is about to leave it. */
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

  /** A platform thread of the loop. */
  private static final class Runner extends Hooks.Carrier {

    final Loop loop;

    /** Whether another one has taken the loop over. */
    boolean hasLeft;

    Runner(Loop loop) {
      super(loop, NAME);
      this.loop = loop;
    }
  }

  /**
   * Runs tasks until {@code isOver}, and waits for that. What a task throws comes out of here.
   *
   * @throws EnvironmentException if a task does not end, or there is no room for files
   * @throws IllegalStateException if no task is left before
   */
  static void runUntil(VirtualScheduler scheduler, BooleanSupplier isOver)
      throws EnvironmentException {
    Loop loop = new Loop(scheduler, isOver);
    loop.runner.start();
    Standstill standstill = new Standstill();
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
   * Leaves the loop to the thread that is about to be released; the last thing that a task does.
   */
  static void leaveTo(Hooks.Carrier next) {
    Runner self = (Runner) Thread.currentThread();
    self.hasLeft = true;
    self.loop.runner = (Runner) next;
  }

  /** Goes on with the loop on another thread, because {@code waiting} is about to wait. */
  static void goOnWithoutMe(Hooks.Carrier waiting) {
    Loop loop = ((Runner) waiting).loop;
    loop.runner = new Runner(loop);
    loop.runner.start();
  }

  /** Returns the innermost method of a stack trace that is not the JDK's, or ours. */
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
  @SuppressWarnings("CatchThrowable") // It is thrown again where somebody waits.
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
   * Gives the run up if its loop does not get on.
   *
   * @throws EnvironmentException that says what keeps it
   */
  private void check(Standstill standstill) throws EnvironmentException {
    Runner now = runner;
    Standstill.State state =
        standstill.look(
            new Standstill.Task(now, tasks),
            TIMES.getThreadCpuTime(now.threadId()),
            LockSupport.getBlocker(now) instanceof Deputy deputy ? deputy.usedNanos() : 0);
    if (state != Standstill.State.GETS_ON) {
      throw new UnmodifiedServers.StandstillException(
          "the simulation hangs: "
              + JavaWorld.nameOfRunning()
              + (state == Standstill.State.IS_BUSY
                  ? " is busy without yielding in "
                  : " is blocked in ")
              + place(now.getStackTrace()),
          "The simulator switches threads only when they wait, yield or sleep. Use --cluster"
              + " process for this system.");
    }
  }
}
