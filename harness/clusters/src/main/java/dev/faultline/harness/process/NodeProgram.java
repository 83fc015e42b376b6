package dev.faultline.harness.process;

import dev.faultline.harness.ledger.ProcessTable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether one start of a node's program is still running. Thread-safe.
 *
 * <p>A program that exits with code 0 and leaves processes behind has daemonized, and counts as
 * running until the last of them exits. The exception is a program whose client port closes with
 * it: that was the server itself, and what it left behind are helpers.
 */
final class NodeProgram {

  /** A daemon is not our child, so its exit code cannot be observed. */
  static final int UNKNOWN_EXIT_CODE = -1;

  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private enum State {
    FOREGROUND,
    DAEMON,
    EXITED
  }

  private final Process process;
  private final ProcessMarker marker;
  private final int clientPort;
  private volatile boolean hasOpenedClientPort;
  private State state = State.FOREGROUND;
  private List<ProcessHandle> daemons = List.of();
  private int exitCode = UNKNOWN_EXIT_CODE;

  NodeProgram(Process process, ProcessMarker marker, int clientPort) {
    this.process = process;
    this.marker = marker;
    this.clientPort = clientPort;
  }

  /** Returns the process that was started, which may have exited. */
  Process launcher() {
    return process;
  }

  ProcessTree tree() {
    return new ProcessTree(process.toHandle(), marker);
  }

  /** Returns whether the program runs. Once it returns false, it always does. */
  synchronized boolean isRunning() {
    if (state == State.FOREGROUND && !process.isAlive()) {
      boolean detached =
          process.exitValue() == 0
              && (!hasOpenedClientPort || ListeningPorts.contains(clientPort))
              && hasRunningDaemon();
      state = detached ? State.DAEMON : State.EXITED;
      exitCode = detached ? UNKNOWN_EXIT_CODE : process.exitValue();
    } else if (state == State.DAEMON && !hasRunningDaemon()) {
      state = State.EXITED;
    }
    return state != State.EXITED;
  }

  /** Returns the pid of the program, or of the oldest daemon; empty if it has exited. */
  synchronized Optional<Long> pid() {
    if (!isRunning()) {
      return Optional.empty();
    }
    return state == State.FOREGROUND
        ? Optional.of(process.pid())
        : ProcessTree.roots(marker.processes()).stream().findFirst().map(ProcessHandle::pid);
  }

  private boolean hasRunningDaemon() {
    if (daemons.stream()
        .anyMatch(daemon -> daemon.isAlive() && !ProcessTable.hasExited(daemon.pid()))) {
      return true;
    }
    daemons = marker.processes();
    if (daemons.isEmpty()) {
      daemons = marker.processes(); // A scan misses a process that forks and exits meanwhile.
    }
    return !daemons.isEmpty();
  }

  /** Blocks until the program has exited, and returns its exit code. */
  int awaitExit() throws InterruptedException {
    while (!hasOpenedClientPort && !process.waitFor(POLL_INTERVAL_NANOS, TimeUnit.NANOSECONDS)) {
      hasOpenedClientPort = ListeningPorts.contains(clientPort);
    }
    process.waitFor();
    while (isRunning()) {
      TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL_NANOS);
    }
    synchronized (this) {
      return exitCode;
    }
  }
}
