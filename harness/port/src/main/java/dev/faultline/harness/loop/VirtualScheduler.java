package dev.faultline.harness.loop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The loop in virtual time: it runs on the caller's thread, and time passes only by jumping to the
 * next task. The same tasks run in the same order every time, provided that only tasks post.
 *
 * <p>Not safe for use by several threads, but for {@link #post}. What a task throws comes out of
 * the call that ran it.
 */
public final class VirtualScheduler implements Scheduler {

  private final TimerHeap tasks = new TimerHeap();
  private final Scheduler anyThread = new AnyThread();

  /** What other threads have posted. */
  private final ConcurrentLinkedQueue<Runnable> posted = new ConcurrentLinkedQueue<>();

  /** The thread that lets time pass. */
  private volatile @Nullable Thread runner;

  /** Threads that never came back from a task. What they want from now on is refused. */
  private volatile List<Thread> lost = List.of();

  private long nowNanos;
  private long events;

  /** Makes a loop at time 0 with nothing to do. */
  public VirtualScheduler() {}

  @Override
  public long nowNanos() {
    refuseLost();
    return nowNanos;
  }

  @Override
  public Timer at(long timeNanos, Runnable task) {
    refuseLost();
    takePosted(); // Those were scheduled before.
    return tasks.add(Math.max(timeNanos, nowNanos), task);
  }

  @Override
  public void post(Runnable task) {
    if (Thread.currentThread() == runner) {
      var unused = at(nowNanos, task);
    } else {
      refuseLost();
      posted.add(task);
    }
  }

  /**
   * Leaves the loop to another thread, because {@code thread} never comes back from a task. If it
   * does after all, it is thrown out at the next thing that it asks for here.
   */
  void goOnWithout(Thread thread) {
    List<Thread> all = new ArrayList<>(lost);
    all.add(thread);
    lost = List.copyOf(all);
  }

  private void refuseLost() {
    if (!lost.isEmpty() && lost.contains(Thread.currentThread())) {
      throw new IllegalStateException("the event loop is now run by another thread");
    }
  }

  /**
   * Returns this loop for tasks that any thread can run, not only the one that lets time pass: they
   * need nothing of their thread. See {@link #runNextForAnyThread}.
   */
  public Scheduler forAnyThread() {
    return anyThread;
  }

  private final class AnyThread implements Scheduler {

    @Override
    public long nowNanos() {
      return VirtualScheduler.this.nowNanos();
    }

    @Override
    public Timer at(long timeNanos, Runnable task) {
      refuseLost();
      takePosted();
      return tasks.add(Math.max(timeNanos, nowNanos), task, /* isForAnyThread= */ true);
    }

    @Override
    public void post(Runnable task) {
      VirtualScheduler.this.post(task);
    }
  }

  /**
   * Runs the next task if any thread can: for a task that does so on a thread of its own, while the
   * one that lets time pass waits for it. So it need not wait for that one between two tasks.
   */
  public boolean runNextForAnyThread() {
    takePosted();
    TimerHeap.Entry next = tasks.first();
    return next != null && next.isForAnyThread && runNext();
  }

  /**
   * Lets time pass within the running task, for one that takes some. It gets no further than the
   * next task, which is late already.
   */
  public void pass(long nanos) {
    takePosted();
    TimerHeap.Entry next = tasks.first();
    long passedNanos = nowNanos + nanos;
    nowNanos =
        next == null ? passedNanos : Math.max(nowNanos, Math.min(passedNanos, next.dueNanos));
  }

  /** Tells whether another task is to run now. */
  public boolean isTaskDue() {
    takePosted();
    TimerHeap.Entry next = tasks.first();
    return next != null && next.dueNanos <= nowNanos;
  }

  /** Returns how many tasks have been run. */
  public long events() {
    return events;
  }

  /** Runs the next task, wherever in time it is; false if there is none. */
  public boolean runNext() {
    return runNextBefore(Long.MAX_VALUE);
  }

  /** Runs tasks until none is left. A task that goes on for ever makes this do so too. */
  public void runUntilIdle() {
    while (runNext()) {
      // Each call is a task.
    }
  }

  /** Runs everything that is due within {@code duration} from now, and advances time by that. */
  public void runFor(Duration duration) {
    long endNanos = nowNanos + duration.toNanos();
    while (runNextBefore(endNanos)) {
      // Each call is a task.
    }
    nowNanos = Math.max(nowNanos, endNanos); // The last task may have taken some time.
  }

  private boolean runNextBefore(long lastNanos) {
    refuseLost();
    if (runner != Thread.currentThread()) {
      runner = Thread.currentThread();
    }
    takePosted();
    TimerHeap.Entry due = tasks.pollDue(lastNanos);
    if (due == null) {
      return false;
    }
    nowNanos = due.dueNanos;
    events++;
    due.task.run();
    return true;
  }

  private void takePosted() {
    for (Runnable task; (task = posted.poll()) != null; ) {
      tasks.add(nowNanos, task);
    }
  }
}
