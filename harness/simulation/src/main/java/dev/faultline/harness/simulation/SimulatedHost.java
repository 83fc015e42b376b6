package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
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

  private static final String CAME_BACK = "it began anew";
  private static final String WENT_ON = "it went on after a pause";

  private static final long LONGEST_REPAIR_NANOS = Duration.ofSeconds(2).toNanos();

  final String name;
  private final SimulatedCluster cluster;
  private SimulatorFaultRates world;
  final SimulatedDisk disk;
  final SimulatedClock clock;

  /**
   * Callbacks that reset the connections of pending calls. A list suffices, since they are few and
   * mostly short-lived.
   */
  private final List<Runnable> hangUps = new ArrayList<>();

  private NodeCondition condition = NodeCondition.DOWN;
  private boolean unplugged;
  private boolean heldBack;

  /** Whether the node is down until its disk has been repaired. */
  private boolean awaitsRepair;

  private @Nullable NodeIncarnation life;
  private int lives;

  /**
   * How often the disk has been wiped. After each wipe, the node is a new member of the cluster.
   */
  private int erasures;

  SimulatedHost(String name, SimulatedCluster cluster, SimulatorFaultRates world) {
    this.name = name;
    this.cluster = cluster;
    this.world = world;
    this.disk = new SimulatedDisk(name, cluster.random);
    this.clock = new SimulatedClock(world, cluster.random);
  }

  /** Applies the background fault rates in {@code settings}. */
  void setFaultRates(SimulatorFaultRates settings) {
    world = settings;
    disk.setChangeListener(
        settings.rate(SimulatorFault.CRASH_AFTER_WRITE) > 0
            ? kind -> cluster.crashAfterWrite.changed(kind, settings)
            : null);
  }

  @Override
  public NodeCondition condition() {
    return condition;
  }

  /** Returns whether the node is running, not paused, and connected to the network. */
  boolean isUp() {
    return condition == NodeCondition.RUNNING && !heldBack && !unplugged;
  }

  @Override
  public boolean isUnplugged() {
    return unplugged;
  }

  @Override
  public void unplug(boolean out) {
    unplugged = out;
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
    return disk.planned();
  }

  /** Returns the node's current incarnation, or null if it is down. */
  @Nullable SimulatedNode node() {
    return life == null ? null : life.running();
  }

  /** Returns whether the node is alive and claims to be leader. */
  boolean leads() {
    SimulatedNode node = node();
    return node != null && node.status().claimsLeadership();
  }

  @Override
  public void start() {
    if (life != null) {
      return;
    }
    NodeIncarnation begun = new NodeIncarnation(this, cluster);
    life = begun;
    lives++;
    condition = NodeCondition.RUNNING;
    boolean repaired = awaitsRepair;
    awaitsRepair = false;
    begun.perform(() -> {
      begun.runs(cluster.simulate(begun));
      begun.report(() -> new NodeEvent.Began(begun.worldNanos(), name, lives, repaired));
      if (disk.isDamaged()) {
        throw new InvariantViolationException(
            ClusterInvariant.DAMAGE_NOTICED,
            name + " started although a bit on its disk was corrupted",
            About.NOTHING.withNodes(name));
      }
    });
    disk.reachPlatter();
    cluster.targetedFaults.reached(this, CAME_BACK);
  }

  /**
   * Handles a node that has correctly stopped after a disk fault: repairs the disk, and restarts
   * the node after a random delay.
   */
  private void awaitRepair() {
    crash(NodeCondition.DOWN);
    disk.repair();
    awaitsRepair = true;
    cluster.scheduler.after(
        cluster.random.nextLong(LONGEST_REPAIR_NANOS),
        () -> {
          // Otherwise healing the planned fault restarts it.
          if (awaitsRepair && !disk.planned().refuses()) {
            start();
          }
        });
  }

  /** Crashes the node immediately, as in a power failure, and discards its unsynced writes. */
  void crash(NodeCondition after) {
    boolean lived = life != null;
    life = null;
    condition = after;
    awaitsRepair = false;
    Supplier<List<MachineEvent.LeftFile>> files = disk.crash(cluster.random, world);
    if (lived) {
      cluster.report(
          () -> new MachineEvent.LostPower(cluster.scheduler.nowNanos(), name, files.get()));
    }
    List<Runnable> callers = List.copyOf(hangUps);
    hangUps.clear();
    callers.forEach(Runnable::run);
  }

  /**
   * Crashes the node and wipes its disk. The next incarnation joins the cluster as a new member.
   */
  void erase() {
    crash(NodeCondition.DOWN);
    disk.erase();
    erasures++;
  }

  /** Wipes the disk of this crashed node, which then starts as if for the first time. */
  void wipe() {
    disk.erase();
  }

  int erasures() {
    return erasures;
  }

  /** Crashes the node, and reports it as having exited unexpectedly with {@code cause}. */
  void fail(Throwable cause) {
    cluster.report(() -> new NodeEvent.Failed(cluster.scheduler.nowNanos(), name, cause));
    crash(NodeCondition.EXITED);
    cluster.died(name, cause);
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
      goOn();
      cluster.targetedFaults.reached(this, WENT_ON);
    }
  }

  /** Pauses or resumes the node, independently of pauses in the fault plan. */
  void holdBack(boolean back) {
    if (back != heldBack) {
      struck(back ? "stands still" : "goes on");
    }
    heldBack = back;
    goOn();
  }

  /** Emits a trace event for a fault that the simulator injects into this node. */
  void struck(String what) {
    cluster.report(() -> new MachineEvent.Struck(cluster.scheduler.nowNanos(), name, what));
  }

  boolean standsStill() {
    return condition == NodeCondition.PAUSED || heldBack;
  }

  private void goOn() {
    if (life != null) {
      life.goOn();
    }
  }

  /** Returns whether {@code some} is the node's current incarnation. */
  boolean lives(NodeIncarnation some) {
    return life == some;
  }

  /** Handles an exception that has terminated the node. */
  void endedBy(Throwable end) {
    if (disk.isToBlameFor(end)) {
      awaitRepair();
    } else {
      fail(end);
    }
  }

  /** Simulates a brief power failure: the node restarts immediately with its durable data. */
  void powerCycle() {
    crash(NodeCondition.DOWN);
    start();
  }

  SimulatorFaultRates world() {
    return world;
  }

  /** A task that the node executes. */
  interface Act {
    void perform() throws IOException;

    /** Describes the task for error messages. */
    default String what() {
      return "its startup, a client request or a background task";
    }
  }

  /** Queues a task for the node. The task is dropped if the node is down. */
  void let(Act act) {
    if (life != null) {
      life.perform(act);
    }
  }

  /**
   * Runs an externally visible effect of the node once its disk has finished. The effect is dropped
   * if the node crashes first.
   */
  void emit(Runnable effect) {
    if (life != null) {
      life.emit(effect);
    }
  }

  /** Registers {@code hangUp} to run when the node's current incarnation crashes. */
  void whenGone(Runnable hangUp) {
    hangUps.add(hangUp);
  }

  void forget(Runnable hangUp) {
    hangUps.remove(hangUp);
  }
}
