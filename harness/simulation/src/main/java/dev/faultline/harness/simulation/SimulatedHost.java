package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
import dev.faultline.checkers.faults.BackgroundFault;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine that runs one node across restarts. Its pending tasks are delayed while it is
 * paused, and discarded when it crashes.
 */
final class SimulatedHost implements VirtualCluster.Node {

  private static final String RESTARTED_COVERAGE_POINT = "it began anew";
  private static final String RESUMED_COVERAGE_POINT = "it went on after a pause";

  private static final long MAX_REPAIR_NANOS = Duration.ofSeconds(2).toNanos();

  final String name;
  private final SimulatedCluster cluster;
  private SimulatorFaultRates faultRates;
  final SimulatedDisk disk;
  final SimulatedClock clock;

  /**
   * Callbacks that reset the connections of pending calls. A list suffices, since they are few and
   * mostly short-lived.
   */
  private final List<Runnable> crashListeners = new ArrayList<>();

  private NodeCondition condition = NodeCondition.DOWN;

  /** Whether all traffic to and from this machine is dropped, including that of clients. */
  private boolean unplugged;

  /** Whether the simulator has paused the node, independently of the fault plan. */
  private boolean suspended;

  /** Whether the node is down until its disk has been repaired. */
  private boolean awaitsRepair;

  private @Nullable NodeIncarnation incarnation;
  private int incarnationCount;

  /**
   * How often the disk has been wiped. After each wipe, the node is a new member of the cluster.
   */
  private int memberGeneration;

  SimulatedHost(String name, SimulatedCluster cluster, SimulatorFaultRates faultRates) {
    this.name = name;
    this.cluster = cluster;
    this.faultRates = faultRates;
    this.disk = new SimulatedDisk(name, cluster.random);
    this.clock = new SimulatedClock(faultRates, cluster.random);
  }

  /** Applies the background fault rates in {@code rates}. */
  void setFaultRates(SimulatorFaultRates rates) {
    faultRates = rates;
    disk.setChangeListener(
        rates.rate(SimulatorFault.CRASH_AFTER_WRITE) > 0
            ? kind -> cluster.crashAfterWrite.onFileChange(kind, rates)
            : null);
  }

  @Override
  public NodeCondition condition() {
    return condition;
  }

  /** Returns whether the node is running, not paused, and connected to the network. */
  boolean isUp() {
    return condition == NodeCondition.RUNNING && !suspended && !unplugged;
  }

  @Override
  public boolean isUnplugged() {
    return unplugged;
  }

  @Override
  public void unplug(boolean isUnplugged) {
    unplugged = isUnplugged;
  }

  @Override
  public void kill() {
    crash(NodeCondition.DOWN);
  }

  @Override
  public SimulatedClock clock() {
    return clock;
  }

  @Override
  public void setDisk(DiskState state) {
    disk.setState(state);
  }

  @Override
  public DiskState disk() {
    return disk.plannedState();
  }

  /** Returns the node's current incarnation, or null if it is down. */
  @Nullable SimulatedNode node() {
    return incarnation == null ? null : incarnation.runningNode();
  }

  /** Returns whether the node is alive and claims to be leader. */
  boolean claimsLeadership() {
    SimulatedNode node = node();
    return node != null && node.status().claimsLeadership();
  }

  @Override
  public void start() {
    if (incarnation != null) {
      return;
    }
    NodeIncarnation started = new NodeIncarnation(this, cluster);
    incarnation = started;
    incarnationCount++;
    condition = NodeCondition.RUNNING;
    boolean repaired = awaitsRepair;
    awaitsRepair = false;
    started.enqueue(() -> {
      started.setNode(cluster.startNode(started));
      started.report(
          () -> new NodeEvent.Started(started.trueTimeNanos(), name, incarnationCount, repaired));
      if (disk.isDamaged()) {
        throw new InvariantViolationException(
            ClusterInvariant.DAMAGE_NOTICED,
            name + " started although a bit on its disk was corrupted",
            About.NOTHING.withNodes(name));
      }
    });
    disk.completeSyncs();
    cluster.targetedFaults.onCoveragePoint(this, RESTARTED_COVERAGE_POINT);
  }

  /**
   * Handles a node that has correctly stopped after a disk fault: repairs the disk, and restarts
   * the node after a random delay.
   */
  private void repairDiskAndRestartLater() {
    crashOutsidePlan();
    disk.repair();
    awaitsRepair = true;
    cluster.scheduler.after(
        cluster.random.nextLong(MAX_REPAIR_NANOS),
        () -> {
          // Otherwise healing the planned fault restarts it.
          if (awaitsRepair && !disk.plannedState().returnsErrors()) {
            start();
          }
        });
  }

  /** Crashes the node immediately, as in a power failure, and discards its unsynced writes. */
  void crash(NodeCondition newCondition) {
    boolean wasRunning = incarnation != null;
    incarnation = null;
    condition = newCondition;
    awaitsRepair = false;
    Supplier<List<MachineEvent.SurvivingFile>> files = disk.crash(cluster.random, faultRates);
    if (wasRunning) {
      cluster.report(
          () -> new MachineEvent.LostPower(cluster.scheduler.nowNanos(), name, files.get()));
    }
    List<Runnable> listeners = List.copyOf(crashListeners);
    crashListeners.clear();
    listeners.forEach(Runnable::run);
  }

  /**
   * Crashes the node and wipes its disk. The next incarnation joins the cluster as a new member.
   */
  void resetAsNewMember() {
    crash(NodeCondition.DOWN);
    disk.erase();
    memberGeneration++;
  }

  /** Wipes the disk of this crashed node, which then starts as if for the first time. */
  void wipeDisk() {
    disk.erase();
  }

  int memberGeneration() {
    return memberGeneration;
  }

  /** Crashes the node, and reports it as having exited unexpectedly with {@code cause}. */
  void fail(Throwable cause) {
    cluster.report(() -> new NodeEvent.Failed(cluster.scheduler.nowNanos(), name, cause));
    crash(NodeCondition.EXITED);
    cluster.onUnexpectedExit(name, cause);
  }

  @Override
  public void pause() {
    if (condition == NodeCondition.RUNNING) {
      condition = NodeCondition.PAUSED;
    }
  }

  @Override
  public void resume() {
    if (condition == NodeCondition.PAUSED) {
      condition = NodeCondition.RUNNING;
      runPendingTasks();
      cluster.targetedFaults.onCoveragePoint(this, RESUMED_COVERAGE_POINT);
    }
  }

  /** Pauses or resumes the node, independently of pauses in the fault plan. */
  void setSuspended(boolean suspend) {
    if (suspend != suspended) {
      traceFault(suspend ? "was paused" : "resumed");
    }
    suspended = suspend;
    runPendingTasks();
  }

  /** Emits a trace event for a fault that the simulator injects into this node. */
  void traceFault(String description) {
    cluster.report(
        () -> new MachineEvent.FaultChanged(cluster.scheduler.nowNanos(), name, description));
  }

  boolean isSuspended() {
    return suspended;
  }

  boolean isPaused() {
    return condition == NodeCondition.PAUSED || suspended;
  }

  private void runPendingTasks() {
    if (incarnation != null) {
      incarnation.runPendingTasks();
    }
  }

  /** Returns whether {@code candidate} is the node's current incarnation. */
  boolean isCurrent(NodeIncarnation candidate) {
    return incarnation == candidate;
  }

  /** Handles an exception that has terminated the node. */
  void onNodeException(Throwable cause) {
    if (disk.explainsFailure(cause)) {
      repairDiskAndRestartLater();
    } else {
      fail(cause);
    }
  }

  /** Simulates a brief power failure: the node restarts immediately with its durable data. */
  void powerCycle() {
    crashOutsidePlan();
    start();
  }

  /** Does what a planned kill does, and records it. */
  void crashOutsidePlan() {
    cluster.record(BackgroundFault.KILL, this, /* isEnd= */ false);
    crash(NodeCondition.DOWN);
  }

  /** Returns a random latency for one fsync. May also inject an error into later operations. */
  long syncNanos() {
    if (faultRates.occurs(SimulatorFault.DISK_ERRORS, cluster.random)) {
      cluster.record(BackgroundFault.IO_ERROR, this, /* isEnd= */ false);
      disk.injectError();
    }
    return disk.syncNanos(faultRates);
  }

  SimulatorFaultRates faultRates() {
    return faultRates;
  }

  /** A task that the node executes. */
  interface Task {
    void run() throws IOException;

    /** Describes the task for error messages. */
    default String description() {
      return "its startup, a client request or a background task";
    }
  }

  /** Queues a task for the node. The task is dropped if the node is down. */
  void enqueue(Task task) {
    if (incarnation != null) {
      incarnation.enqueue(task);
    }
  }

  /**
   * Runs an externally visible effect of the node once its disk has finished. The effect is dropped
   * if the node crashes first.
   */
  void runAfterDiskIdle(Runnable effect) {
    if (incarnation != null) {
      incarnation.runAfterDiskIdle(effect);
    }
  }

  /** Registers {@code listener} to run when the node's current incarnation crashes. */
  void addCrashListener(Runnable listener) {
    crashListeners.add(listener);
  }

  void removeCrashListener(Runnable listener) {
    crashListeners.remove(listener);
  }
}
