package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Jdk;
import dev.faultline.harness.unmodified.hooks.Threads;
import java.lang.management.ThreadInfo;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stack and the locks of a simulated platform thread. They are those of its virtual thread,
 * which only the JDK's internal class for thread dumps can report.
 *
 * @param lock the object that the thread is blocked, waiting or parked on; null if there is none
 * @param isParked whether {@code lock} is the blocker of {@link LockSupport#park(Object)}
 * @param monitors the monitors that the thread owns, innermost first
 */
@SuppressWarnings("ReferenceEquality") // Locks and threads are identified by identity.
record ThreadSnapshot(
    Thread thread,
    Thread.State state,
    List<StackTraceElement> stack,
    @Nullable Object lock,
    boolean isParked,
    List<OwnedMonitor> monitors) {

  /** A monitor, and the index of the stack frame that entered it. */
  record OwnedMonitor(Object object, int depth) {}

  private static final String JDK_SNAPSHOT = "jdk.internal.vm.ThreadSnapshot";

  // Thread state flags; see GetThreadState in the JVM TI specification, and HotSpot's jmm.h.
  private static final int RUNNABLE = 0x4;
  private static final int WAITING_INDEFINITELY = 0x10;
  private static final int WAITING_WITH_TIMEOUT = 0x20;
  private static final int BLOCKED_ON_MONITOR_ENTER = 0x400;
  private static final int IN_NATIVE = 0x400000;

  /** The value of a time that is not measured, because contention monitoring is disabled. */
  private static final long NOT_MEASURED = -1;

  static ThreadSnapshot of(Thread thread) {
    Thread virtual = Objects.requireNonNull(Jdk.backing(thread));
    Thread.State state = thread.getState();
    try {
      Class<?> type = Class.forName(JDK_SNAPSHOT);
      Object dump = accessibleMethod(type, "of", Thread.class).invoke(null, virtual);
      List<StackTraceElement> stack =
          List.of((StackTraceElement[]) accessibleMethod(type, "stackTrace").invoke(dump));
      int first = 0; // The frames of this inspection are not the program's.
      for (int depth = 0; depth < stack.size(); depth++) {
        if (stack.get(depth).getClassName().equals(Threads.class.getName())) {
          first = depth + 1;
        }
      }
      Method ownedAt = accessibleMethod(type, "ownedMonitorsAt", int.class);
      List<OwnedMonitor> monitors = new ArrayList<>();
      for (int depth = first; depth < stack.size(); depth++) {
        for (Object monitor : ((Stream<?>) ownedAt.invoke(dump, depth)).toList()) {
          if (monitor != null) { // Otherwise the JIT compiler has eliminated it.
            monitors.add(new OwnedMonitor(monitor, depth - first));
          }
        }
      }
      Object parkedOn = state == Thread.State.RUNNABLE ? null : LockSupport.getBlocker(virtual);
      Object lock =
          switch ((Thread.State) accessibleMethod(type, "threadState").invoke(dump)) {
            case BLOCKED -> accessibleMethod(type, "blockedOn").invoke(dump);
            case WAITING, TIMED_WAITING -> accessibleMethod(type, "waitingOn").invoke(dump);
            case NEW, RUNNABLE, TERMINATED -> null;
          };
      monitors.removeIf(monitor -> monitor.object == lock); // Object.wait has released it.
      return new ThreadSnapshot(
          thread,
          state,
          stack.subList(first, stack.size()),
          lock != null ? lock : parkedOn,
          lock == null && parkedOn != null,
          monitors);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK dumps threads in another way", e);
    }
  }

  private static Method accessibleMethod(Class<?> type, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Jdk.openPackage(type.getModule(), type.getPackageName());
    Method method = type.getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  boolean isBlocked() {
    return state == Thread.State.BLOCKED;
  }

  boolean isParkedOnLock() {
    return isParked && lock instanceof AbstractOwnableSynchronizer;
  }

  /** Returns the thread among {@code all} that owns {@link #lock}, or null if none does. */
  @Nullable ThreadSnapshot lockOwner(List<ThreadSnapshot> all) {
    return all.stream().filter(other -> other.ownsLockAwaitedBy(this)).findFirst().orElse(null);
  }

  private boolean ownsLockAwaitedBy(ThreadSnapshot waiter) {
    if (!waiter.isParked) {
      return monitors.stream().anyMatch(monitor -> monitor.object == waiter.lock);
    }
    // The JDK's locks record the virtual thread as their owner, and a program's the platform one.
    Thread owner =
        waiter.lock instanceof AbstractOwnableSynchronizer ownable ? Jdk.owner(ownable) : null;
    return owner != null && (owner == thread || owner == Jdk.backing(thread));
  }

  /**
   * Converts this snapshot as ThreadMXBean would. A JVM finds a thread's synchronizers by searching
   * the heap; here, only those are known that another thread is waiting for.
   *
   * @param maxDepth the maximum number of stack frames, or -1 for all
   */
  ThreadInfo toInfo(
      List<ThreadSnapshot> all, boolean withMonitors, boolean withSynchronizers, int maxDepth) {
    int depth = maxDepth < 0 ? stack.size() : Math.min(maxDepth, stack.size());
    List<OwnedMonitor> shown =
        monitors.stream().filter(monitor -> withMonitors && monitor.depth < depth).toList();
    List<Object> synchronizers = new ArrayList<>();
    for (ThreadSnapshot waiter : all) {
      boolean isNew = synchronizers.stream().noneMatch(known -> known == waiter.lock);
      if (withSynchronizers && isNew && waiter.isParked && ownsLockAwaitedBy(waiter)) {
        synchronizers.add(Objects.requireNonNull(waiter.lock));
      }
    }
    ThreadSnapshot owner = lockOwner(all);
    try {
      Jdk.openPackage(ThreadInfo.class.getModule(), ThreadInfo.class.getPackageName());
      Constructor<ThreadInfo> constructor =
          ThreadInfo.class.getDeclaredConstructor(
              Thread.class,
              int.class,
              Object.class,
              Thread.class,
              long.class,
              long.class,
              long.class,
              long.class,
              StackTraceElement[].class,
              Object[].class,
              int[].class,
              Object[].class);
      constructor.setAccessible(true);
      return constructor.newInstance(
          thread,
          jvmtiStateFlags(),
          lock,
          owner == null ? null : owner.thread,
          0L,
          NOT_MEASURED,
          0L,
          NOT_MEASURED,
          stack.subList(0, depth).toArray(StackTraceElement[]::new),
          shown.stream().map(OwnedMonitor::object).toArray(),
          shown.stream().mapToInt(OwnedMonitor::depth).toArray(),
          synchronizers.toArray());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK describes threads in another way", e);
    }
  }

  private int jvmtiStateFlags() {
    return switch (state) {
      case BLOCKED -> BLOCKED_ON_MONITOR_ENTER;
      case WAITING -> WAITING_INDEFINITELY;
      case TIMED_WAITING -> WAITING_WITH_TIMEOUT;
      case NEW, RUNNABLE, TERMINATED ->
          JavaThreadScheduler.current().isInSystemCall(thread) ? RUNNABLE | IN_NATIVE : RUNNABLE;
    };
  }
}
