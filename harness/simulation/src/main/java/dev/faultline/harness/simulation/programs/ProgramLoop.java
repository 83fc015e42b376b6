package dev.faultline.harness.simulation.programs;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.Simulator;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the event loop of a {@link ProgramCluster} on a separate thread, under a watchdog. A thread
 * cannot be stopped from outside, so a run whose loop hangs is abandoned with an error.
 */
public class ProgramLoop implements Runnable {

  /** The name of the threads that run the loop. */
  protected static final String THREAD_NAME = "simulation";

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final VirtualScheduler scheduler;
  private final BooleanSupplier isDone;
  private final CompletableFuture<Boolean> completion = new CompletableFuture<>();
  private volatile @Nullable Thread loopThread;
  private volatile long completedTasks;

  /** Creates a loop that runs the tasks of {@code scheduler} until {@code isDone} returns true. */
  public ProgramLoop(VirtualScheduler scheduler, BooleanSupplier isDone) {
    this.scheduler = scheduler;
    this.isDone = isDone;
  }

  /**
   * Runs the loop and blocks until it ends. An exception from a task is rethrown.
   *
   * @throws EnvironmentException if a task hangs, or there is no space left for files
   * @throws IllegalStateException if the scheduler runs out of tasks first
   */
  public final void runToEnd() throws EnvironmentException {
    continueOnNewThread();
    HangDetector detector = new HangDetector();
    while (true) {
      try {
        Uninterruptibles.getUninterruptibly(
            completion, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        ScratchFolder.checkFreeSpace();
        return;
      } catch (TimeoutException unused) {
        throwIfHung(detector);
        ScratchFolder.checkFreeSpace();
      } catch (ExecutionException e) {
        Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
        throw new IllegalStateException(e);
      }
    }
  }

  /** Returns a daemon thread that runs this loop and has not been started. */
  protected Thread newThread() {
    return Thread.ofPlatform().daemon().name(THREAD_NAME).unstarted(this);
  }

  /** Describes the code that the loop is executing, for the message about a hang. */
  protected String describeRunning() {
    return "the harness";
  }

  /** Returns the frame of a stack trace at which the user should look for the cause of a hang. */
  protected String describeLocation(StackTraceElement[] trace) {
    for (StackTraceElement frame : trace) {
      if (frame.getModuleName() == null) {
        return frame.toString();
      }
    }
    return "native code";
  }

  /** Makes {@code next} the loop's thread. The present one exits when its task returns. */
  protected final void handOverTo(Thread next) {
    loopThread = next;
  }

  /** Hands the loop over to a new thread. */
  protected final void continueOnNewThread() {
    Thread next = newThread();
    handOverTo(next);
    next.start();
  }

  @Override
  @SuppressWarnings("CatchThrowable") // It is rethrown on the waiting thread.
  public final void run() {
    Thread self = Thread.currentThread();
    try {
      for (long done = completedTasks; !isDone.getAsBoolean(); completedTasks = ++done) {
        if (!scheduler.runNext()) {
          throw new IllegalStateException(
              "the simulated run is deadlocked: it is waiting, but no events are scheduled");
        }
        if (!self.equals(loopThread)) {
          return;
        }
      }
      completion.complete(true);
    } catch (Throwable e) {
      completion.completeExceptionally(e);
    }
  }

  private void throwIfHung(HangDetector detector) throws EnvironmentException {
    Thread thread = Objects.requireNonNull(loopThread);
    VirtualScheduler.Task moved = scheduler.movedTask();
    VirtualScheduler.Task task =
        moved == null ? new VirtualScheduler.Task(thread, completedTasks) : moved;
    HangDetector.State state =
        detector.check(
            task,
            ManagementFactory.getThreadMXBean().getThreadCpuTime(task.runner().threadId()),
            LockSupport.getBlocker(thread) instanceof DelegateThread delegate
                ? delegate.cpuTimeNanos()
                : 0);
    if (state != HangDetector.State.PROGRESSING) {
      throw new Simulator.HangException(
          "the simulation hangs: "
              + describeRunning()
              + (state == HangDetector.State.BUSY
                  ? " is busy without yielding in "
                  : " is blocked in ")
              + describeLocation(task.runner().getStackTrace()),
          "The simulator switches threads only when they wait, yield or sleep. Use --cluster"
              + " process for this system.");
    }
  }
}
