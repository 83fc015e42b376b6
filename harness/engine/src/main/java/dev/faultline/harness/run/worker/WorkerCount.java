package dev.faultline.harness.run.worker;

import com.sun.management.OperatingSystemMXBean;
import dev.faultline.harness.UserError;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Determines how many simulations of unmodified programs this machine can execute at once. */
public final class WorkerCount {
  /** The environment variable that replaces the number of cores. */
  public static final String VARIABLE = "FAULTLINE_WORKERS";

  /** The allowance for a worker's compiled code, and for its nodes and their files. */
  private static final long OFF_HEAP_BYTES = 768L << 20;

  private static final long COORDINATOR_BYTES = 512L << 20;

  private WorkerCount() {}

  /**
   * Returns {@value #VARIABLE}, or else the number of cores that the cgroup and CPU affinity allow.
   *
   * @throws UserError if the variable is not a positive number
   */
  public static int byDefault() {
    String text = System.getenv().getOrDefault(VARIABLE, "");
    if (text.isEmpty()) {
      return Runtime.getRuntime().availableProcessors();
    }
    if (!text.matches("[1-9]\\d{0,3}")) {
      throw new UserError(VARIABLE, "'" + text + "' is not a number of workers; write 1 to 9999");
    }
    return Integer.parseInt(text);
  }

  /** Returns how many workers fit into the memory that is available now; at least one. */
  static int fittingInMemory() {
    // In a cgroup with a memory limit, the JVM reports that limit as the total.
    long limitBytes =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    return fitting(Math.min(limitBytes, availableBytes()), Runtime.getRuntime().maxMemory());
  }

  static int fitting(long memoryBytes, long heapBytes) {
    return Math.clamp(
        (memoryBytes - COORDINATOR_BYTES) / (heapBytes + OFF_HEAP_BYTES), 1, Integer.MAX_VALUE);
  }

  /** Unlike the JVM's figure for free memory, MemAvailable includes reclaimable caches. */
  private static long availableBytes() {
    try (Stream<String> lines = Files.lines(Path.of("/proc/meminfo"))) {
      return lines
          .filter(line -> line.startsWith("MemAvailable:"))
          .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElse(Long.MAX_VALUE);
    } catch (IOException _) {
      return Long.MAX_VALUE; // This is not Linux.
    }
  }
}
