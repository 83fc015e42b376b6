package dev.faultline.harness.unmodified.hooks;

import dev.faultline.harness.unmodified.hooks.Hooks.SimulationRuntime;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a thread from blocking on a monitor where it could not yield to other threads.
 *
 * <p>When the JVM itself calls a program's class loader, the thread is pinned to its carrier. If it
 * blocked on a monitor there, the monitor's owner would never run again. For example:
 *
 * <ol>
 *   <li>Thread A reads a jar inside {@code synchronized (jar)}, and is preempted.
 *   <li>Thread B uses a class for the first time, and its loader needs the same jar.
 * </ol>
 *
 * <p>A thread that is loading a class therefore checks a monitor before entering it, and sleeps
 * until it is free.
 */
public final class MonitorHooks {

  /** The mask of the lock state, which is in the lowest bits of an object's mark word. */
  private static final long LOCK_MASK = 3;

  private static final long UNLOCKED = 1;

  /**
   * The lock state of an inflated monitor. The remaining bits are the address of the JVM's
   * ObjectMonitor.
   */
  private static final long INFLATED = 2;

  /** Special values of a monitor's owner field: unowned and, below, being deflated by the JVM. */
  private static final long NO_OWNER = 0;

  private static final long DEFLATER_MARKER = 2;

  private static final long WORD_BYTES = 8;

  /** The number of words of an ObjectMonitor that are searched for the owner field. */
  private static final int MAX_WORDS = 32;

  private static final long FIRST_SLEEP_NANOS = 1_000;
  private static final long MAX_SLEEP_NANOS = 1_000_000;

  /** A sentinel lock map that marks loaders that are not parallel capable. */
  private static final ConcurrentHashMap<String, Object> NOT_PARALLEL_CAPABLE =
      new ConcurrentHashMap<>();

  /** The offset of the owner field in an ObjectMonitor, or 0 until it has been found. */
  private static long ownerOffset;

  private MonitorHooks() {}

  /** Locates the owner field in the JVM's monitor structure. Called once. */
  @SuppressWarnings("WaitNotInLoop") // The wait forces the JVM to inflate the monitor.
  static void locateOwnerField() {
    Object monitor = new Object();
    long[] wordsWhileLocked = new long[MAX_WORDS];
    long address;
    synchronized (monitor) {
      try {
        monitor.wait(1);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return;
      }
      long markWord = Jdk.header(monitor, 0);
      if ((markWord & LOCK_MASK) != INFLATED) {
        return;
      }
      address = markWord ^ INFLATED;
      for (int i = 0; i < MAX_WORDS; i++) {
        wordsWhileLocked[i] = Jdk.getLong(address + i * WORD_BYTES);
      }
    }
    long self = Thread.currentThread().threadId();
    for (int i = 1; i < MAX_WORDS && ownerOffset == 0; i++) {
      if (wordsWhileLocked[i] == self && Jdk.getLong(address + i * WORD_BYTES) == NO_OWNER) {
        ownerOffset = i * WORD_BYTES;
      }
    }
  }

  /** Returns whether another thread holds the monitor. */
  private static boolean isHeldByOtherThread(Object monitor) {
    long markWord = Jdk.header(monitor, 0);
    long state = markWord & LOCK_MASK;
    if (state == UNLOCKED) {
      return false;
    }
    if (state == INFLATED) {
      long owner = ownerOffset == 0 ? NO_OWNER : Jdk.getLong((markWord ^ INFLATED) + ownerOffset);
      if (owner == NO_OWNER || owner == DEFLATER_MARKER) {
        return false;
      }
    }
    return !Thread.holdsLock(monitor);
  }

  /**
   * Returns whether another simulated thread holds the monitor. Spins while a thread outside the
   * simulation may hold it, since that one makes progress independently.
   */
  private static boolean isHeldByOtherThread(Object monitor, SimulationRuntime runtime) {
    while (isHeldByOtherThread(monitor)) {
      if (!runtime.isMonitorHeldOutside()) {
        return isHeldByOtherThread(monitor);
      }
      Thread.onSpinWait();
    }
    return false;
  }

  /**
   * Returns {@code monitor}, which the caller is about to enter. A thread that is loading a class
   * first sleeps until it is free.
   */
  public static @Nullable Object awaitFree(@Nullable Object monitor) {
    if (Statics.noPreemptionDepth > 0 && monitor != null) {
      SimulationRuntime runtime = Hooks.runtimeIfSimulated();
      if (runtime != null && isHeldByOtherThread(monitor, runtime)) {
        sleepUntilFree(monitor, runtime);
      }
    }
    return monitor;
  }

  private static void sleepUntilFree(Object monitor, SimulationRuntime runtime) {
    boolean wasInterrupted = false;
    long nanos = FIRST_SLEEP_NANOS;
    do {
      LockSupport.parkNanos(monitor, nanos);
      wasInterrupted |= Thread.interrupted();
      nanos = Math.min(2 * nanos, MAX_SLEEP_NANOS);
    } while (isHeldByOtherThread(monitor, runtime));
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    // Restores a permit that was meant for another park.
    LockSupport.unpark(Thread.currentThread());
  }

  /**
   * Called when a class loader is created. The JVM itself locks a loader that is not parallel
   * capable, and can neither check nor sleep first. This method therefore makes the loader appear
   * parallel capable to the JVM.
   */
  public static void onLoaderCreated(ClassLoader loader) {
    if (Hooks.isSimulated() && Jdk.locks(loader) == null) {
      Jdk.setLocks(loader, NOT_PARALLEL_CAPABLE);
    }
  }

  /**
   * Returns the class loading lock of a loader that is not parallel capable, which is the loader
   * itself. Returns null for other loaders.
   */
  @SuppressWarnings("ReferenceEquality") // Other empty maps would be equal to it.
  public static @Nullable Object lockOfLoader(ClassLoader loader) {
    return Jdk.locks(loader) == NOT_PARALLEL_CAPABLE ? loader : null;
  }

  /**
   * Waits until the lock under which {@code loader} loads the named class is free. Called before
   * the JDK takes that lock, which covers calls by the JVM to loaders that override no methods.
   */
  public static void beforeLoadClass(ClassLoader loader, String name) {
    SimulationRuntime runtime = Hooks.runtimeIfSimulated();
    if (runtime != null) {
      Object lock = Jdk.loadingLock(loader, name);
      if (isHeldByOtherThread(lock, runtime)) {
        sleepUntilFree(lock, runtime);
      }
    }
  }

  // Concurrent maps hold a lock while they compute a value, so preemption is disabled during these
  // calls.

  public static @Nullable Object computeIfAbsent(
      Map<Object, Object> map, Object key, Function<Object, Object> mapping) {
    disablePreemptionIfConcurrent(map);
    try {
      return map.computeIfAbsent(key, mapping);
    } finally {
      enablePreemptionIfConcurrent(map);
    }
  }

  public static @Nullable Object computeIfPresent(
      Map<Object, Object> map, Object key, BiFunction<Object, Object, Object> remapping) {
    disablePreemptionIfConcurrent(map);
    try {
      return map.computeIfPresent(key, remapping);
    } finally {
      enablePreemptionIfConcurrent(map);
    }
  }

  public static @Nullable Object compute(
      Map<Object, Object> map, Object key, BiFunction<Object, Object, Object> remapping) {
    disablePreemptionIfConcurrent(map);
    try {
      return map.compute(key, remapping);
    } finally {
      enablePreemptionIfConcurrent(map);
    }
  }

  public static @Nullable Object merge(
      Map<Object, Object> map,
      Object key,
      Object value,
      BiFunction<Object, Object, Object> remapping) {
    disablePreemptionIfConcurrent(map);
    try {
      return map.merge(key, value, remapping);
    } finally {
      enablePreemptionIfConcurrent(map);
    }
  }

  private static void disablePreemptionIfConcurrent(Map<?, ?> map) {
    if (map instanceof ConcurrentMap) {
      Statics.disablePreemption();
    }
  }

  private static void enablePreemptionIfConcurrent(Map<?, ?> map) {
    if (map instanceof ConcurrentMap) {
      Statics.enablePreemption();
    }
  }
}
