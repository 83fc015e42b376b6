package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.BrokenPromiseException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.Promise;
import dev.faultline.harness.system.SimulatedJournal;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.raft.log.LogDirectory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A life of a node, from its start to a crash, with its machine as the node sees it. */
final class NodeLife implements SimulatedMachine {

  /** After how many promises of a kind the power flickers once, at first. */
  private static final int FLICKER_AFTER = 3;

  private final SimulatedHost host;
  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private @Nullable SimulatedNode node;

  /** What the node has to do, in order. A crash forgets it with the life. */
  private final Queue<SimulatedHost.Act> next = new ArrayDeque<>();

  private boolean performing;

  /** What the node is at, if the cluster's loop {@linkplain SimulatedCluster#acting is in it}. */
  private SimulatedHost.@Nullable Act doing;

  /** Whether the power flickers as soon as the node has done what it is at. */
  private boolean flickers;

  /** Until when the node waits for its disk, and does nothing else. */
  private long busyUntilNanos;

  /** Whether the power failed while the node waited, which cannot know that it is gone. */
  private boolean cutOff;

  /** The promise that the node has broken, which ends it even if it catches the exception. */
  private @Nullable BrokenPromiseException broken;

  NodeLife(SimulatedHost host, SimulatedCluster cluster) {
    this.host = host;
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
  }

  /** Returns the node; null until it has begun. */
  @Nullable SimulatedNode running() {
    return node;
  }

  /** Takes the node that has begun. */
  void runs(SimulatedNode begun) {
    node = begun;
  }

  /** Has the node do something, after all that it is at; later, if it stands still or waits. */
  void perform(SimulatedHost.Act act) {
    next.add(act);
    goOn();
  }

  /** Does what there is to do, and what follows from it at the same time. */
  void goOn() {
    while (!performing && !next.isEmpty() && !host.standsStill() && host.lives(this)) {
      if (scheduler.nowNanos() < busyUntilNanos) {
        scheduler.at(busyUntilNanos, this::goOn);
        return;
      }
      performing = true;
      complete(next.remove());
      performing = false;
    }
  }

  /** What a node throws ends it, as it would end its process. */
  @SuppressWarnings("CatchThrowable")
  private void complete(SimulatedHost.Act act) {
    Throwable end = null;
    doing = act;
    cluster.acting.lazySet(this);
    try {
      act.perform();
    } catch (Throwable e) {
      end = e;
    }
    scheduler.nowNanos(); // Throws if the world has gone on without this thread.
    cluster.acting.lazySet(null);
    end = broken == null ? end : broken;
    if (end instanceof Blackouts.PowerFailure failure && host.lives(this)) {
      cluster.blackouts.strike(host, failure);
    } else if (end != null && host.lives(this)) {
      host.endedBy(end);
    }
    if (cutOff) {
      host.disk.crash(() -> 0, host.world()); // Nothing stays of what it wrote when it was gone.
      host.start();
    } else if (flickers && host.lives(this)) {
      host.flicker(); // What is on its way to the node meets the next life.
    }
  }

  /** Ends the node, which never comes back from what it is at: {@code trace} is where it is. */
  void endLoop(StackTraceElement[] trace) {
    cluster.acting.set(null);
    BrokenPromiseException endless =
        new BrokenPromiseException(
            ClusterPromise.ALWAYS_DONE,
            "%s never returns from handling %s, in %s"
                .formatted(host.name, Objects.requireNonNull(doing).what(), StackText.of(trace)),
            About.NOTHING.withNodes(host.name));
    endless.setStackTrace(trace);
    host.fail(endless);
  }

  /** Lets {@code effect} out once the disk is done, if the node still lives by then. */
  void emit(Runnable effect) {
    if (scheduler.nowNanos() >= busyUntilNanos) {
      effect.run();
    } else {
      scheduler.at(
          busyUntilNanos,
          () -> {
            if (host.lives(this)) {
              effect.run();
            }
          });
    }
  }

  @Override
  public String node() {
    return host.name;
  }

  @Override
  public List<String> nodes() {
    return cluster.nodes();
  }

  @Override
  public boolean joins() {
    return host.erasures() > 0;
  }

  @Override
  public long nowNanos() {
    return host.clock.at(Math.max(scheduler.nowNanos(), busyUntilNanos));
  }

  @Override
  public long wallNanos() {
    return host.clock.wallAt(Math.max(scheduler.nowNanos(), busyUntilNanos));
  }

  @Override
  public long worldNanos() {
    return scheduler.nowNanos();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public long draw() {
    return cluster.draws.next(scheduler.nowNanos(), random, host.world());
  }

  @Override
  public void at(long timeNanos, Runnable task) {
    if (performing && timeNanos <= nowNanos()) {
      next.add(task::run);
      return;
    }
    scheduler.at(
        host.clock.whenItShows(timeNanos),
        () -> {
          if (host.clock.at(scheduler.nowNanos()) < timeNanos) {
            at(timeNanos, task); // A fault has slowed the clock down meanwhile.
          } else {
            perform(task::run);
          }
        });
  }

  @Override
  public void send(String peer, Object message, int sizeBytes) {
    tell(() -> new NodeEvent.Sent(worldNanos(), node(), peer, message, sizeBytes));
    if (host.lives(this) && !host.isUnplugged()) {
      emit(() ->
          cluster.network.send(
              host.name,
              peer,
              message.getClass(),
              sizeBytes,
              cluster.delivery(host, peer, message)));
      flickers |= host.world().brings(WorldFault.FLICKER, random);
      if (host.world().brings(WorldFault.LEAP, random)) {
        host.clock.leap(random);
      }
    }
  }

  @Override
  public LogDirectory disk() {
    return host.disk.directory();
  }

  @Override
  public SimulatedJournal journal() {
    return host.disk.journal();
  }

  /** A crash hurts most right after a promise; the rarer the promise, the likelier is a crash. */
  @Override
  public void hold(Promise promise, Object about, Object fact) {
    if (cutOff) {
      return;
    }
    try {
      int known = cluster.promises.hold(promise, about, fact);
      flickers |=
          host.world().share(WorldFault.FLICKER) > 0
              && known > 0
              && random.nextInt(FLICKER_AFTER * known) == 0;
    } catch (BrokenPromiseException e) {
      broken = e;
      throw e;
    }
  }

  @Override
  public void tell(Supplier<? extends NodeEvent> event) {
    cluster.tell(event);
  }

  @Override
  public <T> T shared(Class<T> type, Supplier<T> first) {
    return cluster.promises.shared(type, first);
  }

  @Override
  public void reached(String moment) {
    cluster.reached(host, moment);
  }

  @Override
  public void awaitDurable() {
    if (!host.lives(this)) {
      return;
    }
    if (host.world().brings(WorldFault.FLICKER, random)) {
      cutOff = true;
      host.crash(NodeCondition.DOWN);
      return;
    }
    host.disk.reachPlatter();
    busyUntilNanos =
        Math.max(scheduler.nowNanos(), busyUntilNanos) + host.disk.syncNanos(host.world());
  }

  @Override
  public void onceDurable(Runnable task) {
    scheduler.after(
        host.disk.syncNanos(host.world()),
        () -> {
          if (host.lives(this)) {
            host.disk.reachPlatter(); // The disk works while the process is paused.
            perform(task::run);
          }
        });
  }
}
