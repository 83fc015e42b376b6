package dev.faultline.harness.ssh;

import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterNode;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Controls the node on one host, across all its restarts. */
final class HostNode implements ClusterNode {

  /** How long it may take to notice that a host has stopped responding. */
  private static final long DISCONNECT_DETECTION_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long COPY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Uploads the initial files of a node that starts with an empty disk; returns its command. */
  interface Setup {
    /** Prepares to join {@code members}, which is empty at the cluster's first start. */
    Launch prepare(List<String> members) throws IOException;
  }

  private final String name;
  private final int clientPort;
  private final SshHost host;
  private final Setup setup;

  /** The node's data directory on the host. */
  private final String dataDirectory;

  /** Null if the run has no disk faults. */
  private final @Nullable HostDisk disk;

  /** The local copies of the node's log and assertions. The remote files have the same names. */
  private final List<Path> localCopies;

  private final Map<Path, HostFiles.RemoteTail> tails = new ConcurrentHashMap<>();
  private final ClusterEvents events;
  private final boolean clockMayBeSet;
  private Launch launch;
  private volatile Incarnation incarnation = new Incarnation(() -> false);
  private volatile AllowedExit allowedExit = AllowedExit.NONE;
  private volatile long exitLastAllowedNanos = System.nanoTime() - DISCONNECT_DETECTION_NANOS;

  /** One incarnation of the node, from a start to the next exit. */
  private static final class Incarnation {

    /** Whether its exit was requested or has already been reported. */
    private boolean isExitHandled;

    private final BooleanSupplier diskCausedExit;

    Incarnation(BooleanSupplier diskCausedExit) {
      this.diskCausedExit = diskCausedExit;
    }

    /** Marks the exit as handled, and returns false if it already was. */
    synchronized boolean markExitHandled() {
      boolean wasHandled = isExitHandled;
      isExitHandled = true;
      return !wasHandled;
    }

    synchronized boolean isExitHandled() {
      return isExitHandled;
    }
  }

  /**
   * Uploads the initial files of {@code node}, without starting it.
   *
   * @param disk null if the run has no disk faults
   * @param output the local files for its log and assertions
   * @param clockMayBeSet whether faults may set the host's clock
   */
  HostNode(
      NodeAddresses node,
      SshHost host,
      Setup setup,
      @Nullable HostDisk disk,
      ProgramOutput output,
      ClusterEvents events,
      boolean clockMayBeSet)
      throws IOException {
    this.name = node.node();
    this.clientPort = node.client().getPort();
    this.dataDirectory = node.dataDirectory();
    this.disk = disk;
    this.host = host;
    this.setup = setup;
    this.localCopies =
        List.of(
            output.directory().resolve("node.log"),
            output.assertions(),
            output.fallbackAssertions());
    this.events = events;
    this.clockMayBeSet = clockMayBeSet;
    this.launch = setup.prepare(List.of());
    Files.createDirectories(output.directory());
  }

  @Override
  public void start() throws IOException {
    List<String> argv = new ArrayList<>(List.of("start_node", "env", "--"));
    launch
        .with(ProgramOutput.nodeEnvironment(host.directory()))
        .environment()
        .forEach((key, value) -> argv.add(key + "=" + value));
    if (launch.words().getFirst().contains("=")) {
      // env would take the program for a variable, and execute its first argument instead.
      argv.addAll(List.of("sh", "-c", "exec \"$@\"", "sh"));
    }
    argv.addAll(launch.words());
    host.awaitConnection();
    ensureRemoteFilesTailed();
    rotateAssertions();
    Incarnation last = incarnation;
    Incarnation next = new Incarnation(disk == null ? () -> false : disk.onNodeStart());
    String previousExit = host.call(argv.toArray(String[]::new));
    // If the node was already running, its current incarnation continues.
    if (!previousExit.equals("running")) {
      incarnation = next;
      reportExit(last, previousExit);
    }
  }

  private void ensureRemoteFilesTailed() throws IOException {
    for (Path localCopy : localCopies) {
      HostFiles.RemoteTail current = tails.get(localCopy);
      if (current == null || !current.isActive()) {
        tails.put(localCopy, host.files().follow(remoteFileName(localCopy), localCopy));
      }
    }
  }

  /**
   * Finishes copying the assertions of the previous incarnation, and begins new files, so that the
   * next incarnation cannot truncate what has not been copied yet.
   */
  private void rotateAssertions() throws IOException {
    for (Path localCopy : localCopies.subList(1, localCopies.size())) {
      long size = Long.parseLong(host.call("file_size", remoteFileName(localCopy)));
      if (size > 0 && !List.of("running", "paused").contains(host.call("node_state"))) {
        awaitCopied(localCopy, size);
        Objects.requireNonNull(tails.remove(localCopy)).stop();
        ProgramOutput.rotate(localCopy);
        host.call("renew_file", remoteFileName(localCopy));
        ensureRemoteFilesTailed();
      }
    }
  }

  private static String remoteFileName(Path localCopy) {
    return String.valueOf(localCopy.getFileName());
  }

  /** Reports an unexpected exit once, unless a disk fault caused it. */
  private void reportExit(Incarnation exitedIncarnation, String exitCodeOrEmpty) {
    if (!exitCodeOrEmpty.isEmpty()
        && !allowedExit.includes(Integer.parseInt(exitCodeOrEmpty), localCopies.getFirst())
        && exitedIncarnation.markExitHandled()
        && !exitedIncarnation.diskCausedExit.getAsBoolean()) {
      events.exited(new NodeExit(name, Integer.parseInt(exitCodeOrEmpty)));
    }
  }

  /** Sends a heartbeat. The reply is handled asynchronously because that may query the disk. */
  void heartbeat() {
    Incarnation current = incarnation;
    var _ =
        host.request("heartbeat", Integer.toString(clientPort))
            .thenAcceptAsync(code -> reportExit(current, code));
  }

  /** Returns whether a custom fault may be rebooting the host. */
  boolean mayBeRebooting() {
    return allowedExit != AllowedExit.NONE
        || System.nanoTime() - exitLastAllowedNanos < DISCONNECT_DETECTION_NANOS;
  }

  /**
   * Returns whether the host is disconnected and may be rebooting, in which case the node is down.
   */
  private boolean isDown() {
    return !host.isConnected() && mayBeRebooting();
  }

  @Override
  public void kill() throws IOException {
    Incarnation current = incarnation;
    if (!isDown()) {
      reportExit(current, host.call("kill_node"));
      if (disk != null) {
        disk.onNodeExit();
      }
    }
    current.markExitHandled();
  }

  @Override
  public void pause() throws IOException {
    host.call("pause_node");
  }

  @Override
  public void resume() throws IOException {
    host.call("signal_node", "CONT");
  }

  @Override
  public NodeCondition condition() throws IOException {
    if (isDown()) {
      return NodeCondition.DOWN;
    }
    String state = host.call("node_state");
    return switch (state) {
      case "running" -> NodeCondition.RUNNING;
      case "paused" -> NodeCondition.PAUSED;
      default ->
          incarnation.isExitHandled()
                  || allowedExit != AllowedExit.NONE
                  || incarnation.diskCausedExit.getAsBoolean()
              ? NodeCondition.DOWN
              : NodeCondition.EXITED;
    };
  }

  @Override
  public void setDisk(DiskState state) throws IOException {
    Objects.requireNonNull(disk, "the run has no disk faults").setState(state);
  }

  @Override
  public DiskState probeDisk() throws IOException {
    return Objects.requireNonNull(disk, "the run has no disk faults").probe();
  }

  @Override
  public boolean mayChangeHostClock() {
    return clockMayBeSet;
  }

  /** Sets the host's wall clock, which affects every process on the host. */
  @Override
  public void setClock(ClockState state) throws IOException {
    if (state.offset().isZero()) {
      host.call("restore_clock");
    } else if (state.period().isZero()) {
      host.call("skew_clock", Long.toString(state.offset().toNanos()));
    } else {
      host.call(
          "skew_clock",
          Long.toString(state.offset().toNanos()),
          BigDecimal.valueOf(state.period().toNanos() / 2, 9).toPlainString());
    }
  }

  @Override
  public ClockReading readClock() throws IOException {
    long requestedNanos = System.nanoTime();
    Duration ahead = Duration.ofNanos(Long.parseLong(host.call("clock_offset")));
    long halfRoundTripNanos = (System.nanoTime() - requestedNanos) / 2;
    return new ClockReading(
        requestedNanos + halfRoundTripNanos,
        halfRoundTripNanos,
        requestedNanos + halfRoundTripNanos,
        ahead);
  }

  @Override
  public Map<String, String> handles() {
    return Map.of("host", host.address());
  }

  /**
   * Sets whether an exit is expected. An exit during a custom fault stays expected, even if it is
   * noticed only afterwards.
   */
  @Override
  public void setAllowedExit(AllowedExit exits) throws IOException {
    if (exits.compareTo(allowedExit) < 0 && condition() == NodeCondition.DOWN) {
      incarnation.markExitHandled();
    }
    if (allowedExit != AllowedExit.NONE) {
      exitLastAllowedNanos = System.nanoTime();
    }
    allowedExit = exits;
  }

  @Override
  public void erase() throws IOException {
    Incarnation current = incarnation;
    reportExit(current, host.call("erase_data", dataDirectory));
    if (disk != null) {
      disk.erase();
    }
    current.markExitHandled();
  }

  @Override
  public void join(List<String> members) throws IOException {
    NodeCondition condition = condition();
    if (condition != NodeCondition.RUNNING && condition != NodeCondition.PAUSED) {
      launch = setup.prepare(members);
      start();
    }
  }

  @Override
  public void shutDown() throws IOException {
    incarnation.markExitHandled();
    host.call("stop_node");
    for (Map.Entry<Path, HostFiles.RemoteTail> each : tails.entrySet()) {
      awaitCopied(
          each.getKey(), Long.parseLong(host.call("file_size", remoteFileName(each.getKey()))));
      each.getValue().stop();
    }
  }

  private static void awaitCopied(Path localCopy, long remoteSizeBytes) throws IOException {
    long deadlineNanos = System.nanoTime() + COPY_TIMEOUT_NANOS;
    while (Files.size(localCopy) < remoteSizeBytes && System.nanoTime() - deadlineNanos < 0) {
      LockSupport.parkNanos(POLL_INTERVAL_NANOS);
    }
  }
}
