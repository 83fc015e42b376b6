package dev.faultline.harness.process;

import com.sun.jna.Library;
import com.sun.jna.Native;
import dev.faultline.harness.ledger.ProcessTable;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A process and its descendants, which are signalled together. A node's program may be a script
 * that starts the server and waits for it, and stopping the script would not stop the server.
 *
 * <p>With a {@link ProcessMarker}, the tree also includes daemons that have detached from the root,
 * and it outlives the root.
 */
public record ProcessTree(ProcessHandle root, @Nullable ProcessMarker marker) {

  private static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  ProcessTree(ProcessHandle root) {
    this(root, null);
  }

  void pause() throws IOException {
    Set<ProcessHandle> all = sendStop();
    long deadlineNanos = System.nanoTime() + STOP_TIMEOUT_NANOS;
    for (ProcessHandle process : all) {
      while (!ProcessTable.isStopped(process.pid())) {
        if (hasExited(process)) {
          break;
        }
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IOException("process " + process.pid() + " did not stop after SIGSTOP");
        }
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
      }
    }
  }

  /**
   * Sends SIGSTOP to all processes, parents first, and returns them. It repeats until it finds no
   * new process, which terminates because stopped processes cannot fork.
   */
  private Set<ProcessHandle> sendStop() throws IOException {
    Set<ProcessHandle> all = new LinkedHashSet<>();
    send(Signal.STOP, root); // Finding the others takes a few milliseconds.
    List<ProcessHandle> found = members();
    while (!all.containsAll(found)) {
      for (ProcessHandle process : found) {
        if (all.add(process)) {
          send(Signal.STOP, process);
        }
      }
      found = members();
    }
    return all;
  }

  private static void send(Signal signal, ProcessHandle process) throws IOException {
    try {
      if (process.isAlive()) { // Compares the start time, in case the pid has been reused.
        signal.send(process.pid());
      }
    } catch (IOException e) {
      if (!ProcessTable.hasExited(process.pid())) {
        throw e;
      }
    }
  }

  private static boolean hasExited(ProcessHandle process) {
    return !process.isAlive() || ProcessTable.hasExited(process.pid());
  }

  /** Returns the live processes of the tree, starting with the root if it is one. */
  private List<ProcessHandle> members() {
    Set<ProcessHandle> all = new LinkedHashSet<>();
    addWithDescendants(root, all);
    if (marker != null) {
      List<ProcessHandle> marked = marker.processes();
      // The descendants of a daemon may have lost the marker, since su and sudo reset limits.
      roots(marked).stream()
          .filter(daemon -> !all.contains(daemon))
          .forEach(daemon -> addWithDescendants(daemon, all));
      all.addAll(marked);
    }
    return List.copyOf(all);
  }

  private static void addWithDescendants(ProcessHandle process, Set<ProcessHandle> collected) {
    // The JDK finds descendants by pid alone, and the pid of an exited process may have been
    // reused.
    if (process.isAlive()) {
      collected.add(process);
      process.descendants().forEach(collected::add);
    }
  }

  /** Returns those of {@code processes} whose parent is not among them, the oldest first. */
  static List<ProcessHandle> roots(List<ProcessHandle> processes) {
    return processes.stream()
        .filter(process -> process.parent().filter(processes::contains).isEmpty())
        .sorted(Comparator.comparing(process -> process.info().startInstant().orElse(Instant.MAX)))
        .toList();
  }

  void resume() throws IOException {
    for (ProcessHandle process : members()) {
      send(Signal.CONTINUE, process);
    }
  }

  /** Returns whether the tree has live processes, and every thread of each is stopped. */
  boolean isStopped() throws IOException {
    if (!hasExited(root) && !ProcessTable.isStopped(root.pid())) {
      return false;
    }
    boolean anyStopped = false;
    for (ProcessHandle process : members()) {
      if (ProcessTable.isStopped(process.pid())) {
        anyStopped = true;
      } else if (!hasExited(process)) {
        return false;
      }
    }
    return anyStopped;
  }

  /** Sends SIGTERM to all processes, and returns them. */
  List<ProcessHandle> terminate() {
    List<ProcessHandle> all = members().reversed();
    all.forEach(ProcessHandle::destroy);
    return all;
  }

  /** Sends SIGKILL to all processes and returns them, without waiting for them to exit. */
  Set<ProcessHandle> kill() {
    Set<ProcessHandle> all = new LinkedHashSet<>();
    try {
      all.addAll(sendStop()); // Stop them first, so that none can fork.
    } catch (IOException _) {
      all.addAll(members());
    }
    all.forEach(ProcessHandle::destroyForcibly);
    return all;
  }

  /** Waits up to {@code seconds} for {@code exit} to complete, and returns whether it did. */
  public static boolean exitsWithin(CompletableFuture<?> exit, long seconds) {
    return exit.thenApply(_ -> true).completeOnTimeout(false, seconds, TimeUnit.SECONDS).join();
  }

  /**
   * Waits up to {@code seconds} for all {@code processes} to exit, and returns whether they did.
   */
  static boolean allExitWithin(Iterable<ProcessHandle> processes, long seconds) {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    for (ProcessHandle process : processes) {
      while (!ProcessTable.hasExited(process.pid())) {
        if (System.nanoTime() - deadlineNanos > 0) {
          return false;
        }
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
      }
    }
    return true;
  }

  /**
   * Verifies that signals work on this machine: starts a child, checks that it can be stopped and
   * resumed, and kills it.
   *
   * @throws IOException if stopping or resuming had no effect
   */
  public static void selfTest() throws IOException {
    Process child = new ProcessBuilder("cat").start();
    try {
      ProcessTree tree = new ProcessTree(child.toHandle());
      tree.pause();
      tree.resume();
      long deadlineNanos = System.nanoTime() + STOP_TIMEOUT_NANOS;
      while (tree.isStopped()) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IOException("a stopped process did not resume after SIGCONT");
        }
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
      }
    } finally {
      child.destroyForcibly();
    }
  }

  enum Signal {
    CONTINUE(18, 19),
    STOP(19, 17);

    interface LibC extends Library {
      LibC INSTANCE = Native.load("c", LibC.class);

      int kill(int pid, int signal);
    }

    private final int number;

    Signal(int linuxNumber, int macOsNumber) {
      this.number = ProcessTable.IS_MAC_OS ? macOsNumber : linuxNumber;
    }

    void send(long pid) throws IOException {
      if (LibC.INSTANCE.kill(Math.toIntExact(pid), number) != 0) {
        throw new IOException(
            "cannot send SIG"
                + (this == STOP ? "STOP" : "CONT")
                + " to process "
                + pid
                + "; it has exited or belongs to another user");
      }
    }
  }
}
