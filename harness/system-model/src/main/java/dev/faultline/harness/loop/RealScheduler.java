package dev.faultline.harness.loop;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * A real-time event loop on one platform thread. It does not use a virtual thread because those are
 * not time-sliced: on a small machine, two busy ones would stall every timer.
 *
 * <p>Posted tasks run before any due timer, however late the loop is. After a pause of the whole
 * process, a response that arrived in time is therefore still handled before its timeout.
 *
 * <p>The loop measures how late each timer fires, including a heartbeat every ten milliseconds; see
 * {@link #lateness()}. An exception in a task does not stop the loop, and is passed to the handler
 * given at startup.
 */
public final class RealScheduler implements Scheduler, AutoCloseable {

  /** How long {@link #close} waits for a task, which may be stuck. */
  private static final Duration MAX_CLOSE_TIME = Duration.ofSeconds(2);

  private static final long HEARTBEAT_NANOS = Duration.ofMillis(10).toNanos();
  private static final long MAX_LATENESS_NANOS = Duration.ofHours(1).toNanos();

  private final long originNanos = System.nanoTime();
  private final Queue<Runnable> posted = new ConcurrentLinkedQueue<>();
  private final TimerHeap timers = new TimerHeap();

  /** How late timers fired, in nanoseconds. Written by the loop, read by any thread. */
  private volatile Histogram lateness = newHistogram();

  private final AtomicBoolean closed = new AtomicBoolean();
  private final Consumer<Throwable> errorHandler;
  private final Thread thread;
  private volatile boolean parked;

  private RealScheduler(String name, Consumer<Throwable> errorHandler) {
    this.errorHandler = errorHandler;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::loop);
  }

  /**
   * Starts a loop whose clock begins at zero now.
   *
   * @param name the name of its thread
   * @param errorHandler called on the loop with every exception that a task throws
   */
  public static RealScheduler start(String name, Consumer<Throwable> errorHandler) {
    RealScheduler scheduler = new RealScheduler(name, errorHandler);
    scheduler.thread.start();
    return scheduler;
  }

  /** Returns nanoseconds since this loop was started. Safe from any thread. */
  @Override
  public long nowNanos() {
    return System.nanoTime() - originNanos;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if not called on the loop's thread
   */
  @Override
  public Timer at(long timeNanos, Runnable task) {
    if (!isLoopThread()) {
      throw new IllegalStateException(
          "timers can be set only from a task of the event loop; post a task first");
    }
    return timers.add(timeNanos, task);
  }

  @Override
  public void post(Runnable task) {
    posted.add(task);
    if (parked) {
      LockSupport.unpark(thread);
    }
  }

  /** Returns whether the calling thread is the loop's thread. */
  public boolean isLoopThread() {
    return Thread.currentThread() == thread;
  }

  /** Resets the lateness statistics. Safe from any thread. */
  public void resetLateness() {
    lateness = newHistogram();
  }

  private static Histogram newHistogram() {
    return new AtomicHistogram(MAX_LATENESS_NANOS, 2);
  }

  /** Returns the lateness statistics since the start or the last reset. */
  public LoopLateness lateness() {
    Histogram snapshot = lateness.copy();
    return new LoopLateness(
        snapshot.getTotalCount(), snapshot.getValueAtPercentile(99), snapshot.getMaxValue());
  }

  /**
   * Stops the loop after its current task, and discards pending tasks. Waits for the loop's thread
   * to exit, unless called on that thread. Idempotent.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      post(() -> {});
    }
    if (!isLoopThread()) {
      Uninterruptibles.joinUninterruptibly(thread, MAX_CLOSE_TIME);
    }
  }

  private void loop() {
    scheduleHeartbeat();
    while (!closed.get()) {
      // The order of these three lines guarantees that posts precede timers: every task posted
      // before "now" runs before any timer that was due by then.
      long now = nowNanos();
      boolean worked = runPosted();
      worked |= runTimersDue(now);
      if (!worked) {
        sleepUntilNextTimer();
      }
    }
  }

  /**
   * Runs the tasks posted so far, and returns whether there were any. Tasks that they post wait
   * until the timers have been checked.
   */
  private boolean runPosted() {
    List<Runnable> tasks = new ArrayList<>();
    for (Runnable task; (task = posted.poll()) != null; ) {
      tasks.add(task);
    }
    for (Runnable task : tasks) {
      if (!closed.get()) {
        run(task);
      }
    }
    return !tasks.isEmpty();
  }

  /** Runs the timers that are due at {@code timeNanos}, and returns whether there were any. */
  private boolean runTimersDue(long timeNanos) {
    boolean any = false;
    for (TimerHeap.Entry due;
        !closed.get() && (due = timers.pollDue(timeNanos)) != null;
        any = true) {
      lateness.recordValue(Math.clamp(nowNanos() - due.dueNanos, 0, MAX_LATENESS_NANOS));
      run(due.task);
    }
    return any;
  }

  private void sleepUntilNextTimer() {
    TimerHeap.Entry first = timers.first();
    long nanos = first == null ? HEARTBEAT_NANOS : first.dueNanos - nowNanos();
    parked = true;
    if (nanos > 0 && posted.isEmpty()) {
      LockSupport.parkNanos(this, nanos);
    }
    parked = false;
  }

  // The run must continue after any error in a task, because active faults still have to be healed.
  @SuppressWarnings("CatchThrowable")
  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable thrown) {
      errorHandler.accept(thrown);
    }
  }

  private void scheduleHeartbeat() {
    timers.add(nowNanos() + HEARTBEAT_NANOS, this::scheduleHeartbeat);
  }

  /**
   * Statistics of how late a loop fired its timers. Large values mean that the harness was starved
   * of CPU, and may itself have caused what clients observed.
   *
   * @param timers the number of timers that fired
   * @param p99Nanos the 99th percentile of their lateness
   * @param maxNanos their maximum lateness
   */
  public record LoopLateness(long timers, long p99Nanos, long maxNanos) {}
}
