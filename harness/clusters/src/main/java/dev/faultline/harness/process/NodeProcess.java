package dev.faultline.harness.process;

import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.ClusterNode;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.machine.FakeTime;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The process of one node and its descendants, across all restarts of the node. It is owned by a
 * single thread, and its methods block briefly.
 *
 * <p>The child's standard input stays open but unused, so that end of file tells the child that the
 * harness has died.
 */
final class NodeProcess implements ClusterNode {

  private static final long KILL_TIMEOUT_SECONDS = 10;
  private static final long GRACE_SECONDS = 3;

  /**
   * The grace period for a node that records an ahead-of-time (AOT) cache, which it writes on exit.
   */
  private static final long GRACE_SECONDS_WHEN_RECORDING = 60;

  /**
   * How to start the process.
   *
   * @param clock the adjustable wall clock that {@code launch} uses; null if it uses the machine's
   *     clock
   */
  record StartConfig(Launch launch, @Nullable FakeTime clock) {}

  /** Prepares starts that differ from the first. */
  interface StartConfigFactory {
    /** Returns the start of a node that joins {@code members} with an empty disk. */
    StartConfig forJoin(List<String> members) throws IOException;

    /** Switches to the new or the original version, and returns its start with existing data. */
    default StartConfig install(boolean upgraded) throws IOException {
      throw new UnsupportedOperationException("this node has only one version");
    }
  }

  private final String name;
  private final int clientPort;
  private StartConfig start;
  private ClockState clockState = ClockState.NORMAL;
  private final StartConfigFactory startConfigs;
  private final Path log;
  private final RunLedger ledger;
  private final IntConsumer onUnexpectedExit;
  private final NodeDisk disk;
  private final ProcessMarker marker = ProcessMarker.random();
  private volatile AllowedExit allowedExit = AllowedExit.NONE;
  private volatile @Nullable Incarnation incarnation;

  /**
   * Creates the controller for the process of node {@code name}, without starting it.
   *
   * @param startConfigs prepares the starts after a replacement or an upgrade
   * @param disk holds the node's data
   * @param onUnexpectedExit called with the exit code, on any thread, when the process exits
   *     unexpectedly, without {@link #kill}
   */
  NodeProcess(
      String name,
      int clientPort,
      StartConfig start,
      StartConfigFactory startConfigs,
      NodeDisk disk,
      Path log,
      RunLedger ledger,
      IntConsumer onUnexpectedExit) {
    this.name = name;
    this.clientPort = clientPort;
    this.start = start;
    this.startConfigs = startConfigs;
    this.disk = disk;
    this.log = log;
    this.ledger = ledger;
    this.onUnexpectedExit = onUnexpectedExit;
  }

  /**
   * One incarnation of the process. Whether an exit was requested is tracked per incarnation,
   * because the notification may arrive after the next one has started.
   */
  private final class Incarnation {

    private final NodeProgram program;
    private final BooleanSupplier diskCausedExit;
    private volatile boolean exitRequested;

    /** Whether a crash is reported although the exit was requested. */
    private volatile boolean mustExitOrderly;

    /** The exits of this incarnation that are not reported as unexpected. */
    private volatile AllowedExit expectedExit = allowedExit;

    /**
     * The processes that were sent SIGTERM. They are remembered because children cannot be found
     * through a parent that has exited.
     */
    private List<ProcessHandle> terminating = List.of();

    Incarnation(NodeProgram program, BooleanSupplier diskCausedExit) {
      this.program = program;
      this.diskCausedExit = diskCausedExit;
    }

    void sendSigterm() {
      requestExit();
      terminating = program.tree().terminate();
    }

    void startExitWatcher() {
      Thread.ofPlatform()
          .daemon()
          .name("exit-of-" + name)
          .start(this::awaitExitAndReportIfUnexpected);
    }

    private void awaitExitAndReportIfUnexpected() {
      try {
        int exitCode = program.awaitExit();
        boolean isAsRequested =
            exitRequested && (!mustExitOrderly || AllowedExit.ORDERLY.includes(exitCode, log));
        if (!isAsRequested
            && !expectedExit.includes(exitCode, log)
            && !diskCausedExit.getAsBoolean()) {
          onUnexpectedExit.accept(exitCode);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    /**
     * Returns whether an exit was requested, is expected, or is explained by an injected disk
     * error.
     */
    boolean isExitExpected() {
      return exitRequested || expectedExit != AllowedExit.NONE || diskCausedExit.getAsBoolean();
    }

    /**
     * Marks the coming exit as requested. If the process has already exited, its exit remains
     * unexpected.
     */
    void requestExit() {
      if (program.isRunning()) {
        exitRequested = true;
      }
    }
  }

  /**
   * Starts the process unless it is running. The calling thread must outlive the child, which
   * receives the parent-death signal when that thread exits.
   */
  @Override
  public void start() throws IOException {
    if (isRunning()) {
      return;
    }
    BooleanSupplier diskCausedExit = disk.beginIncarnation();
    Launch launch = start.launch();
    Files.createDirectories(log.getParent());
    new ProgramOutput(log.toAbsolutePath().resolveSibling("")).rotate();
    if (incarnation == null) {
      ProcessSweeper.register(ledger, marker, name);
    }
    ProcessBuilder builder =
        new ProcessBuilder(marker.mark(launch.words()))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(launch.environment());
    Process started = builder.start();
    Incarnation next =
        new Incarnation(new NodeProgram(started, marker, clientPort), diskCausedExit);
    incarnation = next;
    try {
      ProcessSweeper.register(ledger, started.toHandle(), name);
    } catch (IOException e) {
      kill();
      throw e;
    }
    next.startExitWatcher();
  }

  /** Kills all of the node's processes with SIGKILL and waits until they have exited. */
  @Override
  public void kill() throws IOException {
    Incarnation current = incarnation;
    if (current == null) {
      return;
    }
    current.requestExit();
    Set<ProcessHandle> killed = current.program.tree().kill();
    current.terminating.forEach(ProcessHandle::destroyForcibly);
    if (!ProcessTree.exitsWithin(current.program.launcher().onExit(), KILL_TIMEOUT_SECONDS)) {
      throw new IOException(
          name
              + " (process "
              + current.program.launcher().pid()
              + ") is still running after SIGKILL");
    }
    if (!ProcessTree.allExitWithin(killed, KILL_TIMEOUT_SECONDS)
        || !ProcessTree.allExitWithin(current.terminating, KILL_TIMEOUT_SECONDS)) {
      throw new IOException("a child process of " + name + " is still running after SIGKILL");
    }
    marker.killAll(KILL_TIMEOUT_SECONDS); // Daemons outlive a root that has already exited.
    if (current.program.isRunning()) { // Also settles its state before the next start.
      throw new IOException("a daemon of " + name + " is still running after SIGKILL");
    }
    disk.onNodeKilled();
  }

  /**
   * Sets which exits are expected. When that is narrowed, an exit that has already happened stays
   * excused, even if it has not been reported yet.
   */
  @Override
  public void setAllowedExit(AllowedExit exits) {
    Incarnation current = incarnation;
    if (current != null
        && (exits.compareTo(current.expectedExit) > 0 || current.program.isRunning())) {
      current.expectedExit = exits;
    }
    allowedExit = exits;
  }

  @Override
  public void erase() throws IOException {
    kill();
    disk.erase();
  }

  @Override
  public void join(List<String> members) throws IOException {
    if (!isRunning()) {
      resetClock(start);
      setStartConfig(startConfigs.forJoin(members));
      start();
    }
  }

  @Override
  public void install(boolean upgraded) throws IOException {
    resetClock(start);
    setStartConfig(startConfigs.install(upgraded));
  }

  private void setStartConfig(StartConfig next) throws IOException {
    start = next;
    if (next.clock() != null) {
      next.clock().set(clockState); // A clock fault may be active.
    }
  }

  @Override
  public void terminate() throws IOException {
    Incarnation current = incarnation;
    if (current != null) {
      current.mustExitOrderly = true;
      current.sendSigterm();
    }
  }

  @Override
  public void backUp(Corruption corruption) throws IOException {
    disk.backUp(corruption);
  }

  @Override
  public Optional<Damage> corrupt(Corruption corruption) throws IOException {
    return disk.corrupt(corruption);
  }

  /** Returns how many seconds a process may take to shut down gracefully. */
  static long graceSeconds() {
    return System.getenv().getOrDefault("FAULTLINE_NODE_FLAGS", "").contains("AOTCacheOutput")
        ? GRACE_SECONDS_WHEN_RECORDING
        : GRACE_SECONDS;
  }

  /**
   * Terminates all of the node's processes with SIGTERM, and with SIGKILL if they outlast the grace
   * period.
   */
  @Override
  public void shutDown() throws IOException {
    resetClock(start);
    Incarnation current = incarnation;
    if (current == null) {
      return;
    }
    current.sendSigterm();
    try {
      resume(); // A stopped process does not handle SIGTERM.
    } catch (IOException _) {
      // It has just exited.
    }
    if (!ProcessTree.exitsWithin(current.program.launcher().onExit(), graceSeconds())
        || !ProcessTree.allExitWithin(current.terminating, graceSeconds())) {
      kill();
    }
  }

  /** Stops the node's processes with SIGSTOP and waits until all of their threads are stopped. */
  @Override
  public void pause() throws IOException {
    Incarnation current = incarnation;
    if (current == null || !current.program.isRunning()) {
      throw new IOException(name + " is not running");
    }
    current.program.tree().pause();
  }

  @Override
  public void resume() throws IOException {
    Incarnation current = incarnation;
    if (current != null && current.program.isRunning()) {
      current.program.tree().resume();
    }
  }

  Optional<Long> pid() {
    Incarnation current = incarnation;
    return current == null ? Optional.empty() : current.program.pid();
  }

  private boolean isRunning() {
    Incarnation current = incarnation;
    return current != null && current.program.isRunning();
  }

  @Override
  public Map<String, String> handles() {
    return pid().map(id -> Map.of("pid", id.toString())).orElse(Map.of());
  }

  @Override
  public NodeCondition condition() throws IOException {
    Incarnation current = incarnation;
    if (current == null) {
      return NodeCondition.DOWN;
    }
    if (!current.program.isRunning()) {
      return current.isExitExpected() ? NodeCondition.DOWN : NodeCondition.EXITED;
    }
    return current.program.tree().isStopped() ? NodeCondition.PAUSED : NodeCondition.RUNNING;
  }

  @Override
  public void setDisk(DiskState state) throws IOException {
    disk.setState(state, this::isRunning);
  }

  @Override
  public DiskState probeDisk() throws IOException {
    return disk.probe(isRunning());
  }

  @Override
  public void setClock(ClockState state) throws IOException {
    Objects.requireNonNull(start.clock(), "the node has no adjustable clock").set(state);
    clockState = state;
  }

  private static void resetClock(StartConfig start) throws IOException {
    if (start.clock() != null) {
      start.clock().set(ClockState.NORMAL);
    }
  }

  @Override
  public ClockReading readClock() throws IOException {
    return Objects.requireNonNull(start.clock(), "the node has no adjustable clock").read();
  }
}
