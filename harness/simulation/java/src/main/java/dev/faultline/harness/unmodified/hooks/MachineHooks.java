package dev.faultline.harness.unmodified.hooks;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Hooks that give simulated processes a deterministic view of their JVM and machine. */
public final class MachineHooks {

  private static final int NANOS_PER_MILLI = 1_000_000;

  /** The memory size that every simulated process sees. */
  private static final long MEMORY_BYTES = 1L << 30;

  private static final long USED_BYTES = MEMORY_BYTES / 4;

  /** The file descriptor limit that every simulated process sees. */
  private static final long MAX_FILES = 1 << 16;

  private static final long OPEN_FILES = 64;
  private static final long FIRST_PID = 1_000;

  /**
   * The number of waits for direct memory, with exponential backoff. It is the same as in the JDK.
   */
  private static final int MAX_WAITS_FOR_MEMORY = 9;

  private MachineHooks() {}

  /** Replaces the real process ID with a deterministic one. */
  public static long pid(long real) {
    return Hooks.runtimeIfSimulated() == null ? real : FIRST_PID + Statics.process;
  }

  /** Replaces RuntimeMXBean.getName, from which programs also parse the process ID. */
  public static String jvmName(String real) {
    return Hooks.runtimeIfSimulated() == null ? real : pid(0) + "@localhost";
  }

  /**
   * Replaces RuntimeMXBean.getInputArguments, so that a simulated process does not see this JVM's
   * options.
   */
  public static List<String> jvmArguments(List<String> real) {
    return Hooks.runtimeIfSimulated() == null ? real : List.of();
  }

  /**
   * Replaces the result of the management bean getter {@code method} with a deterministic value.
   * This covers memory, times, threads, garbage collection and machine statistics. All other
   * getters return 0.
   */
  public static long jvmStatistic(long real, String method) {
    Hooks.SimulationRuntime simulation = Hooks.runtimeIfSimulated();
    if (simulation == null) {
      return real;
    }
    long uptime = simulation.nanoTime() / NANOS_PER_MILLI;
    return switch (method) {
      case "getMax", "getCommitted", "getTotalMemorySize", "getCommittedVirtualMemorySize" ->
          MEMORY_BYTES;
      case "getUsed" -> USED_BYTES;
      case "getFreeMemorySize" -> MEMORY_BYTES - USED_BYTES;
      case "getMaxFileDescriptorCount" -> MAX_FILES;
      case "getOpenFileDescriptorCount" -> OPEN_FILES;
      case "getUptime" -> uptime;
      case "getStartTime" -> simulation.currentTimeMillis() - uptime;
      case "getProcessCpuTime",
          "getCurrentThreadCpuTime",
          "getCurrentThreadUserTime",
          "getThreadCpuTime",
          "getThreadUserTime" ->
          simulation.nanoTime(); // Advances, so that a loop that waits on it terminates.
      case "getAvailableProcessors" -> real; // A JVM option fixes this value.
      default -> Threads.count(method);
    };
  }

  /** Replaces the machine's CPU load with 0. */
  public static double cpuLoad(double real) {
    return Hooks.runtimeIfSimulated() == null ? real : 0;
  }

  /**
   * Reserves direct memory, or returns false to let the JDK handle the request. It waits for the
   * garbage collector in real time, because a simulated sleep returns immediately and would leave
   * the collector no time to work.
   */
  public static boolean reserveMemory(long size, long capacity) {
    if (Hooks.runtimeIfSimulated() == null) {
      return false;
    }
    boolean isReserved = Jdk.tryReserveMemory(size, capacity);
    if (!isReserved) {
      System.gc();
    }
    for (int i = 0; i < MAX_WAITS_FOR_MEMORY && !isReserved; i++) {
      Jdk.park(/* absolute= */ false, (long) NANOS_PER_MILLI << i);
      isReserved = Jdk.tryReserveMemory(size, capacity);
    }
    return isReserved;
  }

  public static long freeMemory(Runtime runtime) {
    return Hooks.runtimeIfSimulated() == null ? runtime.freeMemory() : MEMORY_BYTES - USED_BYTES;
  }

  public static long totalMemory(Runtime runtime) {
    return Hooks.runtimeIfSimulated() == null ? runtime.totalMemory() : MEMORY_BYTES;
  }

  public static long maxMemory(Runtime runtime) {
    return Hooks.runtimeIfSimulated() == null ? runtime.maxMemory() : MEMORY_BYTES;
  }

  /**
   * Replaces InetAddress.getLocalHost with the loopback address, which all simulated processes
   * share. They never see the real host name.
   */
  public static @Nullable InetAddress localHost() {
    return Hooks.runtimeIfSimulated() == null ? null : InetAddress.getLoopbackAddress();
  }

  /** Hides all network interfaces except loopback from simulated processes. */
  public static NetworkInterface @Nullable [] interfaces(NetworkInterface @Nullable [] all)
      throws SocketException {
    if (all != null && Hooks.runtimeIfSimulated() != null) {
      for (NetworkInterface candidate : all) {
        if (candidate.isLoopback()) {
          return new NetworkInterface[] {candidate};
        }
      }
    }
    return all;
  }
}
