package dev.faultline.harness.loop;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the event loop of a simulation on a separate thread, under a watchdog that makes every run
 * end.
 *
 * <p>The watchdog stops the loop between two tasks if virtual time hardly advances, or if a run
 * that was interrupted does not end by itself. A thread that is stuck within a task cannot be
 * stopped, so it is abandoned.
 */
public class SimulationLoop implements Runnable {

  /** The name of the threads that run the loop. */
  protected static final String THREAD_NAME = "simulation";

  private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** How many checks an interrupted run has to end by itself, and then its last task to return. */
  private static final int CHECKS_BEFORE_STOP = 2;

  private final VirtualScheduler scheduler;
  private final Duration taskTimeout;
  private final Function<StackTraceElement[], Optional<Runnable>> hungTaskHandler;
  private CompletableFuture<Boolean> completion = new CompletableFuture<>();
  private BooleanSupplier isOver = () -> true;
  private volatile @Nullable Thread loopThread;
  private volatile long completedTasks;

  /** Why the watchdog is stopping the loop, or null. */
  private volatile @Nullable String stopReason;

  /** What the next thread does in place of the rest of a hung task, or null. */
  private @Nullable Runnable firstTask;

  private boolean hasAbandonedTask;

  /**
   * Creates a loop for the tasks of {@code scheduler}.
   *
   * @param taskTimeout the CPU time that a task may use; it may block for twice as long
   * @param hungTaskHandler given the stack trace of a task that has exceeded that, returns the
   *     action that replaces the rest of the task, or empty if the run cannot continue
   */
  public SimulationLoop(
      VirtualScheduler scheduler,
      Duration taskTimeout,
      Function<StackTraceElement[], Optional<Runnable>> hungTaskHandler) {
    this.scheduler = scheduler;
    this.taskTimeout = taskTimeout;
    this.hungTaskHandler = hungTaskHandler;
  }

  /**
   * Runs tasks until {@code isDone} returns true, and blocks until then. An exception from a task
   * is rethrown.
   *
   * @param isInterrupted whether the run is expected to end at once; called on this thread
   * @throws StuckRunException if the watchdog has ended the run, or it waits although no task is
   *     scheduled
   */
  public final void runUntil(BooleanSupplier isDone, BooleanSupplier isInterrupted)
      throws EnvironmentException {
    stopReason = null;
    completion = new CompletableFuture<>();
    isOver = () -> stopReason != null || isDone.getAsBoolean();
    beforeRunning(isOver);
    continueOnNewThread();
    Duration interval = taskTimeout.dividedBy(10);
    interval = interval.compareTo(MAX_CHECK_INTERVAL) < 0 ? interval : MAX_CHECK_INTERVAL;
    HangDetector detector = new HangDetector(taskTimeout, interval);
    int interruptedChecks = 0;
    int stoppingChecks = 0;
    while (!awaitCompletion(interval)) {
      checkEnvironment();
      if (stopReason != null) {
        if (++stoppingChecks >= CHECKS_BEFORE_STOP) {
          throw abandon(Objects.requireNonNull(stopReason));
        }
      } else if (isInterrupted.getAsBoolean() && ++interruptedChecks >= CHECKS_BEFORE_STOP) {
        stop("interrupted");
      } else if (detector.isCrawling(scheduler.nowNanos(), loadPerProcessor())) {
        stop("the simulation is stuck: virtual time hardly advances");
      } else {
        handleHungTask(detector);
      }
    }
    checkEnvironment();
    if (!isDone.getAsBoolean()) {
      throw new StuckRunException(
          Objects.requireNonNullElse(
              stopReason, "the simulation is stuck: it waits, but no event is scheduled"));
    }
  }

  /** Returns whether a task may still be executing, so that no other can run. */
  public final boolean hasAbandonedTask() {
    return hasAbandonedTask;
  }

  /** Called before the loop runs, with the condition that ends it. */
  protected void beforeRunning(BooleanSupplier isOver) {}

  /** Throws if the run cannot continue on this machine. Called once per second, and at the end. */
  protected void checkEnvironment() throws EnvironmentException {}

  /** Returns a daemon thread that runs this loop and has not been started. */
  protected Thread newThread() {
    return Thread.ofPlatform().daemon().name(THREAD_NAME).unstarted(this);
  }

  /** Describes the code that the loop is executing, for the message about a hang. */
  protected String describeRunning() {
    return "the harness";
  }

  /** Returns the stack of the code that {@code runner} is executing. */
  protected StackTraceElement[] stackOf(Thread runner) {
    return runner.getStackTrace();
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
      Runnable first = firstTask;
      firstTask = null;
      if (first != null) {
        first.run();
      }
      for (long done = completedTasks;
          !isOver.getAsBoolean() && scheduler.runNext();
          completedTasks = ++done) {
        if (!self.equals(loopThread)) {
          return;
        }
      }
      completion.complete(true);
    } catch (Throwable e) {
      if (!scheduler.isAbandoned(self)) {
        completion.completeExceptionally(e);
      }
    }
  }

  private boolean awaitCompletion(Duration timeout) {
    try {
      return Uninterruptibles.getUninterruptibly(completion, timeout);
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
      throw new IllegalStateException(e);
    }
  }

  private void stop(String reason) {
    stopReason = reason;
    scheduler.post(() -> {}); // A task that runs threads returns only when another task is due.
  }

  private StuckRunException abandon(String reason) {
    hasAbandonedTask = true;
    StuckRunException stuck = new StuckRunException(reason);
    Thread runner = currentTask().runner();
    stuck.addStack("running: " + describeRunning(), List.of(stackOf(runner)));
    scheduler.abandonThread(runner);
    return stuck;
  }

  private VirtualScheduler.Task currentTask() {
    VirtualScheduler.Task moved = scheduler.movedTask();
    return moved == null
        ? new VirtualScheduler.Task(Objects.requireNonNull(loopThread), completedTasks)
        : moved;
  }

  private void handleHungTask(HangDetector detector) throws StuckRunException {
    VirtualScheduler.Task task = currentTask();
    HangDetector.State state =
        detector.check(
            task,
            ManagementFactory.getThreadMXBean().getThreadCpuTime(task.runner().threadId()),
            LockSupport.getBlocker(Objects.requireNonNull(loopThread))
                    instanceof DelegateThread delegate
                ? delegate.cpuTimeNanos()
                : 0);
    if (state == HangDetector.State.PROGRESSING) {
      return;
    }
    StackTraceElement[] trace = stackOf(task.runner());
    Runnable replacement =
        hungTaskHandler
            .apply(trace)
            .orElseThrow(() ->
                abandon(
                    "the simulation is stuck: "
                        + describeRunning()
                        + (state == HangDetector.State.BUSY
                            ? " is busy without yielding in "
                            : " is blocked in ")
                        + describeLocation(trace)));
    scheduler.abandonThread(task.runner());
    firstTask = replacement;
    continueOnNewThread();
  }

  private static double loadPerProcessor() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()
        / Runtime.getRuntime().availableProcessors();
  }
}
