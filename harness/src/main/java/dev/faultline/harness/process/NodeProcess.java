package dev.faultline.harness.process;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.ClusterNode;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.machine.FakeTime;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The process of one node, with all that it starts, through all its lives. Its methods block for a
 * moment; one thread owns it.
 *
 * <p>The child's standard input stays open and unused: when it ends, the child knows that its
 * harness is gone.
 */
final class NodeProcess implements ClusterNode {

  private static final long GONE_WITHIN_SECONDS = 10;
  private static final long GRACE_SECONDS = 3;

  /** A node that records an ahead-of-time cache writes it while it ends. */
  private static final long GRACE_SECONDS_WHEN_RECORDING = 60;

  /**
   * How the process is started.
   *
   * @param clock the wall clock that {@code launch} goes by; null if that is the machine's
   */
  record Start(Launch launch, @Nullable FakeTime clock) {}

  /** Prepares a start with an empty disk. */
  interface Joining {
    Start with(List<String> members) throws IOException;
  }

  private final String name;
  private Start start;
  private ClockState clockState = ClockState.RIGHT;
  private final Joining joining;
  private final Path log;
  private final RunLedger ledger;
  private final IntConsumer onUnaskedExit;
  private final NodeDisk disk;
  private final ProcessMarker marker = ProcessMarker.random();
  private volatile boolean mayEnd;
  private volatile @Nullable Life life;

  /**
   * Describes the process of node {@code name}.
   *
   * @param joining prepares a start that joins a cluster which runs already
   * @param disk where it keeps its data
   * @param onUnaskedExit told the exit code when the process ends without {@link #kill}; called on
   *     any thread
   */
  NodeProcess(
      String name,
      Start start,
      Joining joining,
      NodeDisk disk,
      Path log,
      RunLedger ledger,
      IntConsumer onUnaskedExit) {
    this.name = name;
    this.start = start;
    this.joining = joining;
    this.disk = disk;
    this.log = log;
    this.ledger = ledger;
    this.onUnaskedExit = onUnaskedExit;
  }

  /**
   * One life of the process. Whether its end was asked for is a matter of this life alone: the news
   * of an end may come when the next life has begun.
   */
  private final class Life {

    private final Process process;
    private final BooleanSupplier diskIsToBlame;
    private volatile boolean endAskedFor;

    /** Who was asked to end: once a parent is gone its children are not known as such. */
    private List<ProcessHandle> askedToEnd = List.of();

    Life(Process process, BooleanSupplier diskIsToBlame) {
      this.process = process;
      this.diskIsToBlame = diskIsToBlame;
    }

    ProcessTree tree() {
      return new ProcessTree(process.toHandle(), marker);
    }

    void watch() {
      var unused = process.onExit().thenAccept(this::ended);
    }

    private void ended(Process ended) {
      if (!isEndExcused()) {
        if (ended.exitValue() == 0) {
          explainDaemon();
        }
        onUnaskedExit.accept(ended.exitValue());
      }
    }

    /** Adds a hint to the node's log, whose last lines are shown with the exit. */
    private void explainDaemon() {
      if (!marker.processes().isEmpty()) {
        try {
          Files.writeString(
              log,
              "faultline: the program exited and left a daemon. Run the server in the foreground.\n",
              StandardOpenOption.APPEND);
        } catch (IOException unused) {
          // The exit is reported without the hint.
        }
      }
    }

    /** An end that was asked for is no news, nor is one that the disk is to blame for. */
    boolean isEndExcused() {
      return endAskedFor || mayEnd || diskIsToBlame.getAsBoolean();
    }

    /** A process that has ended by itself before it was asked has ended unasked. */
    void askForEnd() {
      if (process.isAlive()) {
        endAskedFor = true;
      }
    }
  }

  /**
   * Starts the process unless it runs. The calling thread must outlive the child: it is its parent.
   */
  @Override
  public void start() throws IOException {
    if (pid().isPresent()) {
      return;
    }
    BooleanSupplier diskIsToBlame = disk.nodeBegins();
    Launch launch = start.launch();
    Files.createDirectories(log.getParent());
    if (life == null) {
      ProcessSweeper.note(ledger, marker, name);
    }
    ProcessBuilder builder =
        new ProcessBuilder(marker.mark(launch.words()))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(launch.environment());
    Process started = builder.start();
    Life next = new Life(started, diskIsToBlame);
    life = next;
    try {
      ProcessSweeper.note(ledger, started.toHandle(), name);
    } catch (IOException e) {
      kill();
      throw e;
    }
    next.watch();
  }

  /** Ends all of the node's processes with SIGKILL and waits until they are gone. */
  @Override
  public void kill() throws IOException {
    Life current = life;
    if (current == null) {
      return;
    }
    current.askForEnd();
    Set<ProcessHandle> hit = current.tree().kill();
    current.askedToEnd.forEach(ProcessHandle::destroyForcibly);
    if (!ProcessTree.exitsWithin(current.process.onExit(), GONE_WITHIN_SECONDS)) {
      throw new IOException(
          name + " (process " + current.process.pid() + ") is still running after SIGKILL");
    }
    if (!ProcessTree.haveEnded(hit, GONE_WITHIN_SECONDS)
        || !ProcessTree.haveEnded(current.askedToEnd, GONE_WITHIN_SECONDS)) {
      throw new IOException("a child process of " + name + " is still running after SIGKILL");
    }
    marker.killAll(GONE_WITHIN_SECONDS); // Daemons outlive a root that has already exited.
    disk.nodeIsGone();
  }

  /** Also makes up for an end that has not been told yet. */
  @Override
  public void mayEnd(boolean may) {
    Life current = life;
    if (!may && current != null && !current.process.isAlive()) {
      current.endAskedFor = true;
    }
    mayEnd = may;
  }

  @Override
  public void erase() throws IOException {
    kill();
    FileTree.empty(disk.place());
  }

  @Override
  public void join(List<String> members) throws IOException {
    if (pid().isEmpty()) {
      endClock(start);
      start = joining.with(members);
      if (start.clock() != null) {
        start.clock().set(clockState); // Another fault may hold it.
      }
      start();
    }
  }

  /** Returns how long a process may take to end in order. */
  static long graceSeconds() {
    return System.getenv().getOrDefault(RaftSystem.NODE_FLAGS, "").contains("AOTCacheOutput")
        ? GRACE_SECONDS_WHEN_RECORDING
        : GRACE_SECONDS;
  }

  /** Ends all of the node's processes with SIGTERM, or if they do not obey with SIGKILL. */
  @Override
  public void end() throws IOException {
    endClock(start);
    Life current = life;
    if (current == null) {
      return;
    }
    current.askForEnd();
    current.askedToEnd = current.tree().terminate();
    try {
      resume(); // A stopped process does not see SIGTERM.
    } catch (IOException unused) {
      // It has ended in this very moment.
    }
    if (!ProcessTree.exitsWithin(current.process.onExit(), graceSeconds())
        || !ProcessTree.haveEnded(current.askedToEnd, graceSeconds())) {
      kill();
    }
  }

  /** Stops the node's processes with SIGSTOP and waits until all of their threads are stopped. */
  @Override
  public void pause() throws IOException {
    Life current = life;
    if (current == null || !current.process.isAlive()) {
      throw new IOException(name + " is not running");
    }
    current.tree().stop();
  }

  @Override
  public void resume() throws IOException {
    Life current = life;
    if (current != null && current.process.isAlive()) {
      current.tree().resume();
    }
  }

  Optional<Long> pid() {
    Life current = life;
    return current != null && current.process.isAlive()
        ? Optional.of(current.process.pid())
        : Optional.empty();
  }

  @Override
  public Map<String, String> handles() {
    return pid().map(id -> Map.of("pid", id.toString())).orElse(Map.of());
  }

  @Override
  public NodeCondition condition() throws IOException {
    Life current = life;
    if (current == null) {
      return NodeCondition.DOWN;
    }
    if (!current.process.isAlive()) {
      return current.isEndExcused() ? NodeCondition.DOWN : NodeCondition.EXITED;
    }
    return current.tree().isStopped() ? NodeCondition.PAUSED : NodeCondition.RUNNING;
  }

  @Override
  public void setDisk(DiskState state) throws IOException {
    disk.become(state, () -> pid().isPresent());
  }

  @Override
  public DiskState tryDisk() throws IOException {
    return disk.tryOut(pid().isPresent());
  }

  @Override
  public void setClock(ClockState state) throws IOException {
    Objects.requireNonNull(start.clock(), "the node has no adjustable clock").set(state);
    clockState = state;
  }

  private static void endClock(Start start) throws IOException {
    if (start.clock() != null) {
      start.clock().set(ClockState.RIGHT);
    }
  }

  @Override
  public ClockReading readClock() throws IOException {
    return Objects.requireNonNull(start.clock(), "the node has no adjustable clock").read();
  }
}
