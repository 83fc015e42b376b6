package dev.faultline.harness.ledger;

import com.google.common.collect.Iterables;
import dev.faultline.harness.ExternalCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Queries the operating system for the state and start time of any process. */
public final class ProcessTable {

  public static final boolean IS_MAC_OS =
      System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("mac");

  /**
   * Tolerance for comparing wall-clock start times, which shift slightly when the clock is
   * adjusted.
   */
  private static final long START_TOLERANCE_MILLIS = 2_000;

  /** Separates the tick count from the boot id in a start time. */
  private static final String BOOT_ID_SEPARATOR = "@";

  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /**
   * Indexes of the state, thread count and start time in {@code /proc/PID/stat}, counted from the
   * field after the command name. See proc(5).
   */
  private static final int STATE_FIELD = 0;

  private static final int THREADS_FIELD = 17;
  private static final int START_TICKS_FIELD = 19;

  private ProcessTable() {}

  /**
   * Returns whether the process identified by the first two {@code fields}, its pid and start time,
   * is still running. A process that only reuses the pid does not match.
   */
  public static boolean isAlive(List<String> fields) {
    if (fields.size() < 2) {
      return false;
    }
    try {
      long pid = Long.parseLong(fields.get(0));
      String startTime = fields.get(1);
      if (startTime.contains(BOOT_ID_SEPARATOR)) {
        return startTime(pid).equals(Optional.of(startTime));
      }
      OptionalLong actualStart = startEpochMillis(pid);
      return actualStart.isPresent()
          && Math.abs(actualStart.getAsLong() - Long.parseLong(startTime))
              <= START_TOLERANCE_MILLIS;
    } catch (NumberFormatException _) {
      return false; // The line was truncated when the harness was killed.
    }
  }

  /** Returns whether process {@code pid} has exited. A zombie counts as exited. */
  public static boolean hasExited(long pid) {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty() || isZombie(pid);
  }

  /**
   * Returns whether the process with these {@code fields}, as for {@link #isAlive}, was killed but
   * still holds its files, because one of its threads is blocked in the kernel.
   */
  static boolean isStuck(List<String> fields) {
    return fields.size() >= 2
        && stat(Path.of("/proc", fields.get(0)))
            .filter(stat -> "Z".equals(stat[STATE_FIELD]) && !"1".equals(stat[THREADS_FIELD]))
            .filter(stat -> fields.get(1).startsWith(stat[START_TICKS_FIELD] + BOOT_ID_SEPARATOR))
            .isPresent();
  }

  private static boolean isZombie(long pid) {
    return stat(procDirectory(pid)).filter(fields -> "Z".equals(fields[STATE_FIELD])).isPresent();
  }

  /** Returns whether all threads of process {@code pid} are stopped by a signal. */
  public static boolean isStopped(long pid) throws IOException {
    if (IS_MAC_OS) {
      List<String> ps = List.of("ps", "-o", "state=", "-p", Long.toString(pid));
      String state =
          new ExternalCommand(ps, Duration.ofSeconds(30)).separateErrors().run().output();
      return state.strip().startsWith("T");
    }
    try (var threads = Files.newDirectoryStream(procDirectory(pid).resolve("task"))) {
      return Iterables.all(threads, ProcessTable::isThreadStopped);
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  /**
   * Returns whether the thread is stopped. A thread that has exited since it was listed counts as
   * stopped.
   */
  private static boolean isThreadStopped(Path thread) {
    return stat(thread).filter(fields -> !"T".equals(fields[STATE_FIELD])).isEmpty();
  }

  /**
   * Returns the start time of process {@code pid} as a token that distinguishes it from other
   * processes with the same pid, or empty if there is no such process.
   *
   * <p>On Linux the token consists of the clock ticks since boot and the boot id. A wall-clock
   * start time changes when the clock is set, which would make a live harness appear dead.
   */
  public static Optional<String> startTime(long pid) {
    Optional<String> boot = bootId();
    return boot.isPresent()
        ? stat(procDirectory(pid))
            .filter(fields -> fields.length > START_TICKS_FIELD && !"Z".equals(fields[STATE_FIELD]))
            .map(fields -> fields[START_TICKS_FIELD] + BOOT_ID_SEPARATOR + boot.get())
        : startEpochMillis(pid).stream().mapToObj(Long::toString).findFirst();
  }

  public static Optional<String> bootId() {
    try {
      return Optional.of(Files.readString(BOOT_ID).strip());
    } catch (IOException _) {
      return Optional.empty(); // Not Linux.
    }
  }

  /**
   * Returns the fields of the proc(5) {@code stat} file that follow the command name, which may
   * contain spaces. Returns empty if the file cannot be read.
   */
  private static Optional<String[]> stat(Path process) {
    try {
      String stat = Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
      return Optional.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Path procDirectory(long pid) {
    return Path.of("/proc", Long.toString(pid));
  }

  private static OptionalLong startEpochMillis(long pid) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .flatMap(handle -> handle.info().startInstant())
        .map(startTime -> OptionalLong.of(startTime.toEpochMilli()))
        .orElse(OptionalLong.empty());
  }
}
