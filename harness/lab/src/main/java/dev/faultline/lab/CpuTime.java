package dev.faultline.lab;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Reads the CPU time of child processes, which {@link ProcessHandle} omits once they have exited.
 */
final class CpuTime {

  /** The clock tick in which Linux reports CPU time. */
  private static final Duration TICK = Duration.ofMillis(10);

  /** The index of {@code cutime} in {@code /proc/PID/stat}, counted from after the command name. */
  private static final int CUTIME = 13;

  private CpuTime() {}

  /** Returns the CPU time of {@code root} and all its descendants, running or exited. */
  static Duration ofTree(ProcessHandle root) {
    return Stream.concat(Stream.of(root), root.descendants())
        .map(process ->
            process.info().totalCpuDuration().orElse(Duration.ZERO).plus(ofExitedChildren(process)))
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** Returns the CPU time of the exited children of {@code process}; zero if it is unknown. */
  static Duration ofExitedChildren(ProcessHandle process) {
    try {
      Path file = Path.of("/proc", Long.toString(process.pid()), "stat");
      String stat = Files.readString(file, StandardCharsets.ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return TICK.multipliedBy(Long.parseLong(fields[CUTIME]) + Long.parseLong(fields[CUTIME + 1]));
    } catch (IOException _) {
      return Duration.ZERO; // The process has exited, or this is not Linux.
    }
  }
}
