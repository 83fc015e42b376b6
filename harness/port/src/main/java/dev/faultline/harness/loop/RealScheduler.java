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
 * The loop in real time: one platform thread, which is not a virtual one because those are not
 * time-sliced, and two busy ones would stall every timer on a small machine.
 *
 * <p>What was posted runs before any timer that is due, however late the loop is. So after a pause
 * of the whole process, an answer that had arrived in time is still taken before its deadline.
 *
 * <p>The loop watches itself. A heartbeat every ten milliseconds and every other timer tells how
 * late the loop was; see {@link #lateness()}. A task that throws does not end the loop: what it
 * threw goes to the handler given at the start.
 */
public final class RealScheduler implements Scheduler, AutoCloseable {

  private static final long HEARTBEAT_NANOS = Duration.ofMillis(10).toNanos();
  private static final long LATEST_NANOS = Duration.ofHours(1).toNanos();

  private final long originNanos = System.nanoTime();
  private final Queue<Runnable> posted = new ConcurrentLinkedQueue<>();
  private final TimerHeap timers = new TimerHeap();

  /** By how much timers ran late, in nanoseconds; written by the loop, read by any thread. */
  private volatile Histogram lateness = nothingLate();

  private final AtomicBoolean closed = new AtomicBoolean();
  private final Consumer<Throwable> defects;
  private final Thread thread;
  private volatile boolean asleep;

  private RealScheduler(String name, Consumer<Throwable> defects) {
    this.defects = defects;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::loop);
  }

  /**
   * Starts a loop; its time begins now.
   *
   * @param name the name of its thread
   * @param defects is called on the loop with everything that a task throws
   */
  public static RealScheduler start(String name, Consumer<Throwable> defects) {
    RealScheduler scheduler = new RealScheduler(name, defects);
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
   * @throws IllegalStateException if the loop does not run this call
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
    if (asleep) {
      LockSupport.unpark(thread);
    }
  }

  /** Tells whether the calling thread is the loop. */
  public boolean isLoopThread() {
    return Thread.currentThread() == thread;
  }

  /** Begins to look anew at how late the loop is. Safe from any thread. */
  public void forgetLateness() {
    lateness = nothingLate();
  }

  private static Histogram nothingLate() {
    return new AtomicHistogram(LATEST_NANOS, 2);
  }

  /** Returns how late the loop has been so far, or since that was forgotten. */
  public LoopLateness lateness() {
    Histogram soFar = lateness.copy();
    return new LoopLateness(
        soFar.getTotalCount(), soFar.getValueAtPercentile(99), soFar.getMaxValue());
  }

  /**
   * Ends the loop after the task that it is running; tasks that wait are dropped. Waits for the
   * thread to end unless that is the caller. Idempotent.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      post(() -> {});
    }
    if (!isLoopThread()) {
      Uninterruptibles.joinUninterruptibly(thread);
    }
  }

  private void loop() {
    beat();
    while (!closed.get()) {
      // The order of these three lines is the promise that posts come before timers: what had been
      // posted by this time is run before any timer that was due by this time.
      long now = nowNanos();
      boolean worked = runPosted();
      worked |= runTimersDue(now);
      if (!worked) {
        sleepUntilNextTimer();
      }
    }
  }

  /** Runs what was posted until now; what that posts waits until the timers were looked at. */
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

  private boolean runTimersDue(long timeNanos) {
    boolean any = false;
    for (TimerHeap.Entry due;
        !closed.get() && (due = timers.pollDue(timeNanos)) != null;
        any = true) {
      lateness.recordValue(Math.clamp(nowNanos() - due.dueNanos, 0, LATEST_NANOS));
      run(due.task);
    }
    return any;
  }

  private void sleepUntilNextTimer() {
    TimerHeap.Entry first = timers.first();
    long nanos = first == null ? HEARTBEAT_NANOS : first.dueNanos - nowNanos();
    asleep = true;
    if (nanos > 0 && posted.isEmpty()) {
      LockSupport.parkNanos(this, nanos);
    }
    asleep = false;
  }

  // The run must go on after any error of a task: there are faults to heal.
  @SuppressWarnings("CatchThrowable")
  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable thrown) {
      defects.accept(thrown);
    }
  }

  private void beat() {
    timers.add(nowNanos() + HEARTBEAT_NANOS, this::beat);
  }

  /**
   * The lateness with which a loop ran its timers. A large figure means that the harness was
   * starved, and that what clients saw at the time may be the harness's doing.
   *
   * @param timers how many timers ran
   * @param p99Nanos 99 % of them were this late at most
   * @param maxNanos the latest was this late
   */
  public record LoopLateness(long timers, long p99Nanos, long maxNanos) {}
}
