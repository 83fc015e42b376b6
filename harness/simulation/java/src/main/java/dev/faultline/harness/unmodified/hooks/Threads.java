package dev.faultline.harness.unmodified.hooks;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Hooks through which a simulated process inspects its threads. The JVM does not list them, because
 * they run as virtual threads, and it would list the threads of Faultline instead.
 */
public final class Threads {

  /** The platform threads of one process. Threads of other processes are invisible to it. */
  public interface ThreadTable {

    /** Returns the live threads, in the order in which they started. */
    List<Thread> live();

    /** Returns the highest number of threads that were alive at once. */
    int peak();

    /** Sets the peak to the current number of threads. */
    void resetPeak();

    /** Returns the number of threads that have been started. */
    long started();

    /**
     * Returns a {@code ThreadInfo[]}, a type that java.base cannot name. It has null for an ID that
     * no live thread has.
     *
     * @param ids the IDs of the threads, or null for all live threads
     * @param maxDepth the maximum number of stack frames, or -1 for all
     */
    Object[] describe(long @Nullable [] ids, boolean monitors, boolean synchronizers, int maxDepth);

    /** Returns the threads in cycles of monitors and, if requested, of ownable synchronizers. */
    Thread[] deadlocked(boolean synchronizers);
  }

  /** Set while the simulator itself, on a simulated thread, inspects the JVM's real threads. */
  public static boolean showsRealThreads;

  private Threads() {}

  /** Returns whether ThreadMXBean must report the threads of the current simulated process. */
  public static boolean showsSimulatedThreads() {
    return Hooks.isSimulated() && !showsRealThreads;
  }

  private static ThreadTable currentProcessThreads() {
    return Objects.requireNonNull(Hooks.process()).threads();
  }

  /**
   * Returns the group of the platform thread that {@code thread} backs, if it is the current
   * thread, or else null. New threads inherit that group.
   */
  public static @Nullable ThreadGroup groupOfBacked(Thread thread) {
    if (!thread.isVirtual() || !thread.equals(Thread.currentThread())) {
      return null;
    }
    Thread platform = Hooks.currentThread();
    return platform.isVirtual() ? null : platform.getThreadGroup();
  }

  /** Replaces Thread.getAllStackTraces on simulated threads. */
  public static Map<Thread, StackTraceElement[]> allStackTraces() {
    Map<Thread, StackTraceElement[]> traces = new LinkedHashMap<>();
    for (Thread thread : currentProcessThreads().live()) {
      traces.put(thread, Hooks.getStackTrace(thread));
    }
    return traces;
  }

  /** Returns the value of a count of ThreadMXBean, or 0 if {@code getter} is not one. */
  static long count(String getter) {
    return switch (getter) {
      case "getThreadCount" -> currentProcessThreads().live().size();
      case "getPeakThreadCount" -> currentProcessThreads().peak();
      case "getTotalStartedThreadCount" -> currentProcessThreads().started();
      case "getDaemonThreadCount" -> {
        int daemons = 0;
        for (Thread thread : currentProcessThreads().live()) {
          daemons += thread.isDaemon() ? 1 : 0;
        }
        yield daemons;
      }
      default -> 0;
    };
  }

  // On simulated threads, these replace the native methods of sun.management.ThreadImpl that have
  // the same names.

  public static Thread[] getThreads() {
    return currentProcessThreads().live().toArray(new Thread[0]);
  }

  public static void getThreadInfo1(long[] ids, int maxDepth, Object[] result) {
    System.arraycopy(
        currentProcessThreads().describe(ids, false, false, maxDepth), 0, result, 0, ids.length);
  }

  public static Object[] dumpThreads0(
      long @Nullable [] ids, boolean monitors, boolean synchronizers, int maxDepth) {
    return currentProcessThreads().describe(ids, monitors, synchronizers, maxDepth);
  }

  public static Thread[] findMonitorDeadlockedThreads0() {
    return currentProcessThreads().deadlocked(false);
  }

  public static Thread[] findDeadlockedThreads0() {
    return currentProcessThreads().deadlocked(true);
  }

  public static void resetPeakThreadCount0() {
    currentProcessThreads().resetPeak();
  }
}
