package dev.faultline.harness.loop;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** A priority queue of timers, ordered by due time and then by creation order. Not thread-safe. */
final class TimerHeap {

  final class Entry implements Scheduler.Timer, Comparable<Entry> {

    final long dueNanos;
    final Runnable task;

    /** Whether a thread other than the loop's may run the task. */
    final boolean isForAnyThread;

    private final long sequence = nextSequence++;

    private Entry(long dueNanos, Runnable task, boolean isForAnyThread) {
      this.dueNanos = dueNanos;
      this.task = task;
      this.isForAnyThread = isForAnyThread;
    }

    /**
     * Removes the timer eagerly. The queue stays small, because most timers are timeouts that get
     * cancelled.
     */
    @Override
    public void cancel() {
      entries.remove(this);
    }

    @Override
    public int compareTo(Entry other) {
      return dueNanos == other.dueNanos
          ? Long.compare(sequence, other.sequence)
          : Long.compare(dueNanos, other.dueNanos);
    }
  }

  private final PriorityQueue<Entry> entries = new PriorityQueue<>();
  private long nextSequence;

  Entry add(long dueNanos, Runnable task) {
    return add(dueNanos, task, /* isForAnyThread= */ false);
  }

  Entry add(long dueNanos, Runnable task, boolean isForAnyThread) {
    Entry entry = new Entry(dueNanos, task, isForAnyThread);
    entries.add(entry);
    return entry;
  }

  @Nullable Entry first() {
    return entries.peek();
  }

  /**
   * Removes and returns the first timer if it is due at {@code nowNanos}; otherwise returns null.
   */
  @Nullable Entry pollDue(long nowNanos) {
    Entry first = entries.peek();
    return first == null || first.dueNanos > nowNanos ? null : entries.poll();
  }

  int size() {
    return entries.size();
  }
}
