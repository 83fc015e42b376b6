package dev.faultline.harness.run;

import dev.faultline.harness.ledger.ProcessTable;
import dev.faultline.harness.system.machine.Program;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Cleans up after a run as soon as its JVM is killed.
 *
 * <p>A shell waits for the end of a pipe that only this JVM holds open, and then starts a JVM that
 * sweeps the ledgers. It has a session of its own, so a signal to the process group spares it. If
 * it cannot start or is killed too, the next run cleans up.
 */
final class CleanupWatchdog implements AutoCloseable {

  /**
   * A thread that awaits an answer from one of this JVM's own FUSE mounts cannot be killed, and
   * keeps the pipe open until the mount is aborted. The JVM is a zombie meanwhile.
   */
  private static final String SCRIPT =
      """
      if command -v timeout; then
        until timeout 3 cat || grep -qs '^State:.Z' /proc/$PPID/status; do :; done
      else
        read -r line
      fi
      exec "$@"
      """;

  private static final long POLL_INTERVAL_MILLIS = 50;
  private static final int MAX_POLLS = 1_200;

  private final Optional<Process> shell = start();

  private static Optional<Process> start() {
    List<String> command = new ArrayList<>();
    new Program("setsid", "part of util-linux")
        .onPath()
        .map(Path::toString)
        .ifPresent(command::add);
    command.addAll(List.of("sh", "-c", SCRIPT, "faultline-watchdog"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(CleanupWatchdog.class.getName(), "" + ProcessHandle.current().pid()));
    try {
      return Optional.of(
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(Redirect.DISCARD)
              .start());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Sweeps the ledgers once the process with the id in {@code args} has finished exiting. */
  public static void main(String[] args) throws InterruptedException {
    for (int i = 0; i < MAX_POLLS && !ProcessTable.hasExited(Long.parseLong(args[0])); i++) {
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
    try {
      var _ = RunFiles.sweeper().sweep();
    } catch (IOException _) {
      // The ledger remains, so the next run tries again and reports the error.
    }
    System.exit(0); // The client of a container engine or a database may have left threads.
  }

  @Override
  public void close() {
    shell.ifPresent(process -> process.destroyForcibly().onExit().join());
  }
}
