package dev.faultline.harness.process;

import dev.faultline.harness.ledger.ProcessTable;
import dev.faultline.harness.system.machine.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies all processes that descend from a command, including daemons that have left its
 * process tree and session.
 *
 * <p>The marker is a random number stored as the soft limit {@code RLIMIT_LOCKS}, which Linux has
 * not enforced since 2.4.25 (see getrlimit(2)). A limit is inherited across fork, exec, setsid and
 * setuid, anyone can read it in {@code /proc}, and it is still there after Faultline has been
 * killed. An environment variable would not work: Redis, PostgreSQL and nginx overwrite their
 * environment to set the process title. Unlike a process id, the number is never reused.
 *
 * <p>Marking requires Linux and {@code prlimit} from util-linux. Elsewhere nothing is marked.
 */
record ProcessMarker(long value) {

  /** Far above any limit that someone would configure, or that a truncated ledger line holds. */
  private static final long MIN_VALUE = 1L << 62;

  private static final Program PRLIMIT = new Program("prlimit", "part of util-linux");
  private static final Pattern LOCK_LIMIT_LINE = Pattern.compile("Max file locks +(\\w+) +(\\w+)");

  static ProcessMarker random() {
    return new ProcessMarker(new SecureRandom().nextLong(MIN_VALUE, Long.MAX_VALUE));
  }

  /** Reads the {@link #value} from a ledger; empty if {@code field} is not a whole marker. */
  static Optional<ProcessMarker> parse(String field) {
    try {
      return Optional.of(new ProcessMarker(Long.parseLong(field)))
          .filter(marker -> marker.value >= MIN_VALUE);
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  /**
   * Returns a command that sets the marker and then executes {@code command}, with the same pid.
   */
  List<String> mark(List<String> command) {
    Optional<Path> prlimit = PRLIMIT.onPath();
    boolean maySet =
        readLockLimit("self").filter(current -> current.group(2).equals("unlimited")).isPresent();
    // A missing program is left for the caller to report.
    if (prlimit.isEmpty() || !maySet || new Program(command.getFirst(), "").onPath().isEmpty()) {
      return command;
    }
    List<String> argv =
        new ArrayList<>(List.of(prlimit.get().toString(), "--locks=" + value + ":", "--"));
    argv.addAll(command);
    return argv;
  }

  /** Returns the running processes that carry the marker. */
  List<ProcessHandle> processes() {
    String expected = Long.toString(value);
    return ProcessHandle.allProcesses()
        .filter(process ->
            readLockLimit(Long.toString(process.pid()))
                .filter(limit -> limit.group(1).equals(expected))
                .isPresent())
        .filter(process -> !ProcessTable.hasExited(process.pid()))
        .toList();
  }

  /**
   * Kills the marked processes, and those that they start meanwhile.
   *
   * @return the processes that were killed
   * @throws IOException if one is still running after {@code timeoutSeconds}
   */
  List<ProcessHandle> killAll(long timeoutSeconds) throws IOException {
    List<ProcessHandle> killed = new ArrayList<>();
    for (List<ProcessHandle> found = processes(); !found.isEmpty(); found = processes()) {
      found.forEach(ProcessHandle::destroyForcibly);
      if (!ProcessTree.allExitWithin(found, timeoutSeconds)) {
        throw new IOException("processes " + processes() + " are still running after SIGKILL");
      }
      killed.addAll(found);
    }
    return killed;
  }

  /**
   * Returns a match with the soft limit in group 1 and the hard limit in group 2.
   *
   * @param process a pid, or {@code self}
   */
  private static Optional<Matcher> readLockLimit(String process) {
    try {
      String limits =
          Files.readString(Path.of("/proc", process, "limits"), StandardCharsets.ISO_8859_1);
      return Optional.of(LOCK_LIMIT_LINE.matcher(limits)).filter(Matcher::find);
    } catch (IOException _) {
      return Optional.empty(); // The process has exited, or this is not Linux.
    }
  }
}
