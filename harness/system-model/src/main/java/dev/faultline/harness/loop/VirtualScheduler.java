package dev.faultline.harness.loop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop in virtual time. It runs on the caller's thread, and time advances only by jumping
 * to the next task. The order of tasks is deterministic, provided that only tasks post new tasks.
 *
 * <p>Not thread-safe, except for {@link #post}. An exception thrown by a task propagates from the
 * call that ran it.
 */
public final class VirtualScheduler implements Scheduler {

  /** Identifies a task by the thread that runs it and its sequence number. */
  public record Task(Thread runner, long number) {}

  /** The most tasks in a batch that cannot check for the end of the run. */
  private static final int MAX_BATCHED_TASKS = 256;

  private final TimerHeap tasks = new TimerHeap();
  private final Scheduler anyThreadView = new AnyThreadView();

  /** Tasks posted by other threads. */
  private final ConcurrentLinkedQueue<Runnable> posted = new ConcurrentLinkedQueue<>();

  /** The thread that is running the loop. */
  private volatile @Nullable Thread loopThread;

  /** Threads that were abandoned while stuck in a task. Their further calls are rejected. */
  private volatile List<Thread> abandonedThreads = List.of();

  /** Returns whether the loop has ended; null if ordinary tasks must stay on the loop's thread. */
  private @Nullable BooleanSupplier isLoopDone;

  private volatile @Nullable Task movedTask;
  private long nowNanos;
  private long executedTaskCount;

  /** Creates an empty scheduler at time 0. */
  public VirtualScheduler() {}

  @Override
  public long nowNanos() {
    rejectAbandonedThread();
    return nowNanos;
  }

  @Override
  public Timer at(long timeNanos, Runnable task) {
    rejectAbandonedThread();
    schedulePostedTasks(); // Posted tasks were scheduled earlier.
    return tasks.add(Math.max(timeNanos, nowNanos), task);
  }

  @Override
  public void post(Runnable task) {
    if (Thread.currentThread() == loopThread) {
      var _ = at(nowNanos, task);
    } else {
      rejectAbandonedThread();
      posted.add(task);
    }
  }

  /**
   * Abandons {@code thread}, which is stuck in a task, so that another thread can run the loop. If
   * the stuck thread does continue, its next call to this scheduler throws.
   */
  public void abandonThread(Thread thread) {
    List<Thread> all = new ArrayList<>(abandonedThreads);
    all.add(thread);
    abandonedThreads = List.copyOf(all);
  }

  /** Returns whether {@link #abandonThread} was called for {@code thread}. */
  public boolean isAbandoned(Thread thread) {
    return abandonedThreads.contains(thread);
  }

  private void rejectAbandonedThread() {
    if (!abandonedThreads.isEmpty() && isAbandoned(Thread.currentThread())) {
      throw new IllegalStateException("the event loop is now run by another thread");
    }
  }

  /**
   * Returns a view of this scheduler for tasks that do not depend on their thread, so that a thread
   * other than the loop's may run them. See {@link #runBatch}.
   */
  public Scheduler forAnyThread() {
    return anyThreadView;
  }

  private final class AnyThreadView implements Scheduler {

    @Override
    public long nowNanos() {
      return VirtualScheduler.this.nowNanos();
    }

    @Override
    public Timer at(long timeNanos, Runnable task) {
      rejectAbandonedThread();
      schedulePostedTasks();
      return tasks.add(Math.max(timeNanos, nowNanos), task, /* isForAnyThread= */ true);
    }

    @Override
    public void post(Runnable task) {
      VirtualScheduler.this.post(task);
    }
  }

  /**
   * Lets {@link #runBatch} run all tasks, and not only those {@linkplain #forAnyThread for any
   * thread}, until {@code isDone} returns true.
   */
  public void allowAnyThreadUntil(BooleanSupplier isDone) {
    isLoopDone = isDone;
  }

  /**
   * Runs the next tasks while they may run on any thread and {@code mayContinue} returns true. This
   * is for a task that executes on its own thread while the loop's thread waits for it, and avoids
   * thread handoffs between tasks.
   */
  public void runBatch(BooleanSupplier mayContinue) {
    for (long count = 0; mayContinue.getAsBoolean(); count++) {
      schedulePostedTasks();
      TimerHeap.Entry next = tasks.first();
      if (next == null || endsBatch(next, count)) {
        return;
      }
      movedTask = next.isForAnyThread ? null : new Task(Thread.currentThread(), executedTaskCount);
      try {
        runNext();
      } finally {
        movedTask = null;
      }
    }
  }

  private boolean endsBatch(TimerHeap.Entry next, long count) {
    return isLoopDone == null
        ? !next.isForAnyThread || count >= MAX_BATCHED_TASKS
        : isLoopDone.getAsBoolean();
  }

  /**
   * Returns the ordinary task that {@link #runBatch} is running in place of the loop's thread, or
   * null if there is none. May be called from any thread.
   */
  public @Nullable Task movedTask() {
    return movedTask;
  }

  /**
   * Advances time within the current task, to model work that takes time. Time does not advance
   * beyond the due time of the next task.
   */
  public void advance(long nanos) {
    schedulePostedTasks();
    TimerHeap.Entry next = tasks.first();
    long targetNanos = nowNanos + nanos;
    nowNanos =
        next == null ? targetNanos : Math.max(nowNanos, Math.min(targetNanos, next.dueNanos));
  }

  /** Returns whether another task is due now. */
  public boolean isTaskDue() {
    schedulePostedTasks();
    TimerHeap.Entry next = tasks.first();
    return next != null && next.dueNanos <= nowNanos;
  }

  /** Returns how many tasks have been run. */
  public long executedTaskCount() {
    return executedTaskCount;
  }

  /** Advances time to the next task and runs it; returns false if there is none. */
  public boolean runNext() {
    return runNextDueBy(Long.MAX_VALUE);
  }

  /** Runs tasks until none is left. Never returns if a task keeps rescheduling itself. */
  public void runUntilIdle() {
    while (runNext()) {
      // Each call runs one task.
    }
  }

  /** Runs everything that is due within {@code duration} from now, and advances time by that. */
  public void runFor(Duration duration) {
    long endNanos = nowNanos + duration.toNanos();
    while (runNextDueBy(endNanos)) {
      // Each call runs one task.
    }
    nowNanos = Math.max(nowNanos, endNanos); // The last task may have advanced time.
  }

  private boolean runNextDueBy(long deadlineNanos) {
    rejectAbandonedThread();
    if (loopThread != Thread.currentThread()) {
      loopThread = Thread.currentThread();
    }
    schedulePostedTasks();
    TimerHeap.Entry due = tasks.pollDue(deadlineNanos);
    if (due == null) {
      return false;
    }
    nowNanos = due.dueNanos;
    executedTaskCount++;
    due.task.run();
    return true;
  }

  private void schedulePostedTasks() {
    for (Runnable task; (task = posted.poll()) != null; ) {
      tasks.add(nowNanos, task);
    }
  }
}
