package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Threads;
import java.lang.management.ThreadInfo;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The platform threads of one simulated process. It keeps them in lists, because hashing a thread
 * would assign it an identity hash code, and so change those that the program sees later.
 */
final class ProcessThreads implements Threads.ThreadTable {

  private final ThreadGroup mainGroup = new ThreadGroup(systemGroup(), "main");
  private final List<Thread> live = new ArrayList<>();

  /** The highest number of live threads since the last reset. */
  private int peak;

  /** The total number of threads that the process has started. */
  private long started;

  private static ThreadGroup systemGroup() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    while (group.getParent() != null) {
      group = group.getParent();
    }
    return group;
  }

  /** Returns the group of the process's main thread. */
  ThreadGroup mainGroup() {
    return mainGroup;
  }

  void add(Thread thread) {
    live.add(thread);
    started++;
    peak = Math.max(peak, live.size());
  }

  @SuppressWarnings("ReferenceEquality") // A program's subclass may override equals.
  void remove(Thread thread) {
    live.removeIf(other -> other == thread);
  }

  @Override
  public List<Thread> live() {
    return List.copyOf(live);
  }

  @Override
  public int peak() {
    return peak;
  }

  @Override
  public void resetPeak() {
    peak = live.size();
  }

  @Override
  public long started() {
    return started;
  }

  @Override
  public Object[] describe(
      long @Nullable [] ids, boolean monitors, boolean synchronizers, int maxDepth) {
    List<ThreadSnapshot> all = snapshots();
    long[] wanted = ids != null ? ids : live.stream().mapToLong(Thread::threadId).toArray();
    ThreadInfo[] infos = new ThreadInfo[wanted.length];
    for (ThreadSnapshot thread : all) {
      for (int i = 0; i < wanted.length; i++) {
        if (wanted[i] == thread.thread().threadId()) {
          infos[i] = thread.toInfo(all, monitors, synchronizers, maxDepth);
        }
      }
    }
    return infos;
  }

  @Override
  public Thread[] deadlocked(boolean synchronizers) {
    List<ThreadSnapshot> all = snapshots();
    return all.stream()
        .filter(thread -> isInDeadlockCycle(thread, all, synchronizers))
        .map(ThreadSnapshot::thread)
        .toArray(Thread[]::new);
  }

  @SuppressWarnings("ReferenceEquality") // Each thread has one snapshot.
  private static boolean isInDeadlockCycle(
      ThreadSnapshot first, List<ThreadSnapshot> all, boolean includesSynchronizers) {
    ThreadSnapshot next = first;
    for (int steps = 0; steps < all.size() && next != null; steps++) {
      boolean isAcquiring = next.isBlocked() || (includesSynchronizers && next.isParkedOnLock());
      next = isAcquiring ? next.lockOwner(all) : null;
      if (next == first) {
        return true;
      }
    }
    return false;
  }

  private List<ThreadSnapshot> snapshots() {
    return live.stream().map(ThreadSnapshot::of).toList();
  }
}
