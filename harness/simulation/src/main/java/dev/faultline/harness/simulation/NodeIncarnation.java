package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.InvariantViolationException;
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

/**
 * One incarnation of a node, from its start to its crash. It is also the node's interface to its
 * simulated machine.
 */
final class NodeIncarnation implements SimulatedMachine {

  /**
   * The nth fact recorded for an invariant triggers a power loss with a probability of one in n
   * times this value.
   */
  private static final int POWER_LOSS_ONE_IN = 3;

  private final SimulatedHost host;
  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private @Nullable SimulatedNode node;

  /** The node's pending tasks, in order. A crash discards them. */
  private final Queue<SimulatedHost.Act> next = new ArrayDeque<>();

  private boolean performing;

  /**
   * The task in progress, valid while the cluster's loop {@linkplain SimulatedCluster#acting is
   * executing this node}.
   */
  private SimulatedHost.@Nullable Act doing;

  /** Whether the node loses power as soon as its current task finishes. */
  private boolean losesPower;

  /** The time until which the node is blocked on its disk. */
  private long busyUntilNanos;

  /**
   * Whether power failed during a blocking sync. The node's code continues to the end of its task,
   * unaware of the crash.
   */
  private boolean cutOff;

  /**
   * The invariant violation that the node has caused, if any. It stops the node even if the node
   * catches the exception.
   */
  private @Nullable InvariantViolationException broken;

  NodeIncarnation(SimulatedHost host, SimulatedCluster cluster) {
    this.host = host;
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
  }

  /** Returns the node, or null until it has started. */
  @Nullable SimulatedNode running() {
    return node;
  }

  /** Sets the node once it has started. */
  void runs(SimulatedNode begun) {
    node = begun;
  }

  /**
   * Queues a task for the node. It runs after all earlier tasks, once the node is neither paused
   * nor blocked.
   */
  void perform(SimulatedHost.Act act) {
    next.add(act);
    goOn();
  }

  /** Runs the queued tasks, including those that they add for the same instant. */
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

  /** Runs a task. An exception crashes the node, as it would crash its process. */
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
    scheduler.nowNanos(); // Throws if the simulation has abandoned this thread.
    cluster.acting.lazySet(null);
    end = broken == null ? end : broken;
    if (end instanceof CrashAfterWrite.PowerFailure failure && host.lives(this)) {
      cluster.crashAfterWrite.strike(host, failure);
    } else if (end != null && host.lives(this)) {
      host.endedBy(end);
    }
    if (cutOff) {
      host.disk.crash(() -> 0, host.world()); // Discards everything written after the power failed.
      host.start();
    } else if (losesPower && host.lives(this)) {
      host.powerCycle(); // Messages in flight reach the next incarnation.
    }
  }

  /**
   * Fails the node because its current task never returns. {@code trace} shows where it is stuck.
   */
  void endLoop(StackTraceElement[] trace) {
    cluster.acting.set(null);
    InvariantViolationException endless =
        new InvariantViolationException(
            ClusterInvariant.ALWAYS_DONE,
            "%s never returns from handling %s, in %s"
                .formatted(host.name, Objects.requireNonNull(doing).what(), StackText.of(trace)),
            About.NOTHING.withNodes(host.name));
    endless.setStackTrace(trace);
    host.fail(endless);
  }

  /**
   * Runs an externally visible {@code effect} once the disk has finished, unless the node has
   * crashed by then.
   */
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
    return cluster.electionEntropy.next(scheduler.nowNanos(), random, host.world());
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
            at(timeNanos, task); // A fault has slowed the clock in the meantime.
          } else {
            perform(task::run);
          }
        });
  }

  @Override
  public void send(String peer, Object message, int sizeBytes) {
    report(() -> new NodeEvent.Sent(worldNanos(), node(), peer, message, sizeBytes));
    if (host.lives(this) && !host.isUnplugged()) {
      emit(() ->
          cluster.network.send(
              host.name,
              peer,
              message.getClass(),
              sizeBytes,
              cluster.delivery(host, peer, message)));
      losesPower |= host.world().occurs(SimulatorFault.POWER_LOSS, random);
      if (host.world().occurs(SimulatorFault.CLOCK_JUMP, random)) {
        host.clock.jump(random);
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

  /**
   * Checks and records a fact for an invariant, and may inject a power loss. A crash is most
   * revealing just after a node has committed itself to something, and rare facts trigger one more
   * often.
   */
  @Override
  public void hold(Promise invariant, Object about, Object fact) {
    if (cutOff) {
      return;
    }
    try {
      int known = cluster.invariants.hold(invariant, about, fact);
      losesPower |=
          host.world().rate(SimulatorFault.POWER_LOSS) > 0
              && known > 0
              && random.nextInt(POWER_LOSS_ONE_IN * known) == 0;
    } catch (InvariantViolationException e) {
      broken = e;
      throw e;
    }
  }

  @Override
  @SuppressWarnings("deprecation")
  public void tell(Supplier<? extends NodeEvent> event) {
    cluster.report(event);
  }

  @Override
  public <T> T shared(Class<T> type, Supplier<T> first) {
    return cluster.invariants.shared(type, first);
  }

  @Override
  public void reached(String point) {
    cluster.reached(host, point);
  }

  @Override
  public void awaitDurable() {
    if (!host.lives(this)) {
      return;
    }
    if (host.world().occurs(SimulatorFault.POWER_LOSS, random)) {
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
            host.disk.reachPlatter(); // The disk keeps working while the process is paused.
            perform(task::run);
          }
        });
  }
}
