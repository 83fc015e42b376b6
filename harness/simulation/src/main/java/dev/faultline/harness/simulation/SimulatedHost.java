package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.BrokenPromiseException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a node on it, through all the node's lives. What is to happen on it waits while it
 * is paused, and is forgotten when it crashes.
 */
final class SimulatedHost {

  private static final String CAME_BACK = "it began anew";
  private static final String WENT_ON = "it went on after a pause";

  private static final long LONGEST_REPAIR_NANOS = Duration.ofSeconds(2).toNanos();

  final String name;
  private final SimulatedCluster cluster;
  private WorldSettings world;
  final SimulatedDisk disk;
  final SimulatedClock clock;

  /** What hangs up on each caller: a list, for they are few, and most of them go soon. */
  private final List<Runnable> hangUps = new ArrayList<>();

  private NodeCondition condition = NodeCondition.DOWN;
  private boolean unplugged;
  private boolean heldBack;

  /** Whether the node is down until its disk is mended. */
  private boolean awaitsRepair;

  private @Nullable NodeLife life;
  private int lives;

  /** How often the machine was given an empty disk, and with it another member of the cluster. */
  private int erasures;

  SimulatedHost(String name, SimulatedCluster cluster, WorldSettings world) {
    this.name = name;
    this.cluster = cluster;
    this.world = world;
    this.disk = new SimulatedDisk(name, cluster.random);
    this.clock = new SimulatedClock(world, cluster.random);
  }

  /** Makes the world as bad as {@code settings} say. */
  void become(WorldSettings settings) {
    world = settings;
    disk.tellChanges(
        settings.share(WorldFault.BLACKOUT) > 0
            ? kind -> cluster.blackouts.changed(kind, settings)
            : null);
  }

  NodeCondition condition() {
    return condition;
  }

  /** Tells whether there is a node that does something and can be reached. */
  boolean isUp() {
    return condition == NodeCondition.RUNNING && !heldBack && !unplugged;
  }

  boolean isUnplugged() {
    return unplugged;
  }

  void unplug(boolean out) {
    unplugged = out;
  }

  /** Returns the node's present life; null if it has none. */
  @Nullable SimulatedNode node() {
    return life == null ? null : life.running();
  }

  /** Tells whether there is a node that says that it leads. */
  boolean leads() {
    SimulatedNode node = node();
    return node != null && node.status().claimsLeadership();
  }

  void start() {
    if (life != null) {
      return;
    }
    NodeLife begun = new NodeLife(this, cluster);
    life = begun;
    lives++;
    condition = NodeCondition.RUNNING;
    boolean repaired = awaitsRepair;
    awaitsRepair = false;
    begun.perform(() -> {
      begun.runs(cluster.simulate(begun));
      begun.tell(() -> new NodeEvent.Began(begun.worldNanos(), name, lives, repaired));
      if (disk.isDamaged()) {
        throw new BrokenPromiseException(
            ClusterPromise.DAMAGE_NOTICED,
            name + " started although a bit on its disk was corrupted",
            About.NOTHING.withNodes(name));
      }
    });
    disk.reachPlatter();
    cluster.ambush.reached(this, CAME_BACK);
  }

  /** The node has stopped because of its disk, as it should; it is mended after a while. */
  private void awaitRepair() {
    crash(NodeCondition.DOWN);
    disk.mend();
    awaitsRepair = true;
    cluster.scheduler.after(
        cluster.random.nextLong(LONGEST_REPAIR_NANOS),
        () -> {
          if (awaitsRepair && !disk.planned().refuses()) { // Else whoever heals it starts the node.
            start();
          }
        });
  }

  /** Ends the node's life at this very moment, and forgets what had not reached the disk. */
  void crash(NodeCondition after) {
    boolean lived = life != null;
    life = null;
    condition = after;
    awaitsRepair = false;
    Supplier<List<MachineEvent.LeftFile>> files = disk.crash(cluster.random, world);
    if (lived) {
      cluster.tell(
          () -> new MachineEvent.LostPower(cluster.scheduler.nowNanos(), name, files.get()));
    }
    List<Runnable> callers = List.copyOf(hangUps);
    hangUps.clear();
    callers.forEach(Runnable::run);
  }

  /** Ends the node's life for good: the next one joins the cluster with an empty disk. */
  void erase() {
    crash(NodeCondition.DOWN);
    disk.erase();
    erasures++;
  }

  int erasures() {
    return erasures;
  }

  /** Ends the node's life as if by itself. */
  void fail(Throwable cause) {
    cluster.tell(() -> new NodeEvent.Failed(cluster.scheduler.nowNanos(), name, cause));
    crash(NodeCondition.EXITED);
    cluster.died(name, cause);
  }

  void pause() {
    if (condition == NodeCondition.RUNNING) {
      condition = NodeCondition.PAUSED;
    }
  }

  void resume() {
    if (condition == NodeCondition.PAUSED) {
      condition = NodeCondition.RUNNING;
      goOn();
      cluster.ambush.reached(this, WENT_ON);
    }
  }

  /** Lets the node stand still as in a pause, but one that no plan has asked for. */
  void holdBack(boolean back) {
    if (back != heldBack) {
      struck(back ? "stands still" : "goes on");
    }
    heldBack = back;
    goOn();
  }

  /** Tells stories what the world does to the node. */
  void struck(String what) {
    cluster.tell(() -> new MachineEvent.Struck(cluster.scheduler.nowNanos(), name, what));
  }

  boolean standsStill() {
    return condition == NodeCondition.PAUSED || heldBack;
  }

  private void goOn() {
    if (life != null) {
      life.goOn();
    }
  }

  /** Tells whether {@code some} life is the node's present one. */
  boolean lives(NodeLife some) {
    return life == some;
  }

  /** The node has thrown {@code end}, which ends it. */
  void endedBy(Throwable end) {
    if (disk.isToBlameFor(end)) {
      awaitRepair();
    } else {
      fail(end);
    }
  }

  /** The power fails for a moment: the node begins anew, with what was durable. */
  void flicker() {
    crash(NodeCondition.DOWN);
    start();
  }

  WorldSettings world() {
    return world;
  }

  /** Something that the node does. */
  interface Act {
    void perform() throws IOException;

    /** Says what it is, for people. */
    default String what() {
      return "its startup, a client request or a background task";
    }
  }

  /** Lets the node do something as soon as it runs; nothing if it is down. */
  void let(Act act) {
    if (life != null) {
      life.perform(act);
    }
  }

  /** Lets out what the node has just done; never, if it crashes while its disk still works. */
  void emit(Runnable effect) {
    if (life != null) {
      life.emit(effect);
    }
  }

  /** Has {@code hangUp} run when the node's present life ends. */
  void whenGone(Runnable hangUp) {
    hangUps.add(hangUp);
  }

  void forget(Runnable hangUp) {
    hangUps.remove(hangUp);
  }
}
