package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.harness.system.SimulatedJournal;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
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
  private final Queue<SimulatedHost.Task> pendingTasks = new ArrayDeque<>();

  private boolean isRunningTask;

  /**
   * The task in progress, valid while the cluster's loop {@linkplain SimulatedCluster#executingNode
   * is executing this node}.
   */
  private SimulatedHost.@Nullable Task currentTask;

  /** Whether the node loses power as soon as its current task finishes. */
  private boolean powerLossPending;

  /** The time until which the node is blocked on its disk. */
  private long busyUntilNanos;

  /**
   * Whether power failed during a blocking sync. The node's code continues to the end of its task,
   * unaware of the crash.
   */
  private boolean lostPowerInSync;

  /**
   * The invariant violation that the node has caused, if any. It stops the node even if the node
   * catches the exception.
   */
  private @Nullable InvariantViolationException violation;

  NodeIncarnation(SimulatedHost host, SimulatedCluster cluster) {
    this.host = host;
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
  }

  /** Returns the node, or null until it has started. */
  @Nullable SimulatedNode runningNode() {
    return node;
  }

  /** Sets the node once it has started. */
  void setNode(SimulatedNode started) {
    node = started;
  }

  /**
   * Queues a task for the node. It runs after all earlier tasks, once the node is neither paused
   * nor blocked.
   */
  void enqueue(SimulatedHost.Task task) {
    pendingTasks.add(task);
    runPendingTasks();
  }

  /** Runs the queued tasks, including those that they add for the same instant. */
  void runPendingTasks() {
    while (!isRunningTask && !pendingTasks.isEmpty() && !host.isPaused() && host.isCurrent(this)) {
      if (scheduler.nowNanos() < busyUntilNanos) {
        scheduler.at(busyUntilNanos, this::runPendingTasks);
        return;
      }
      isRunningTask = true;
      runTask(pendingTasks.remove());
      isRunningTask = false;
    }
  }

  /** Runs a task. An exception crashes the node, as it would crash its process. */
  @SuppressWarnings("CatchThrowable")
  private void runTask(SimulatedHost.Task task) {
    Throwable thrown = null;
    currentTask = task;
    cluster.executingNode.lazySet(this);
    try {
      task.run();
    } catch (Throwable e) {
      thrown = e;
    }
    scheduler.nowNanos(); // Throws if the simulation has abandoned this thread.
    cluster.executingNode.lazySet(null);
    thrown = violation == null ? thrown : violation;
    if (thrown instanceof CrashAfterWrite.PowerFailure failure && host.isCurrent(this)) {
      cluster.crashAfterWrite.cutPower(host, failure);
    } else if (thrown != null && host.isCurrent(this)) {
      host.onNodeException(thrown);
    }
    if (lostPowerInSync) {
      host.disk.crash(
          () -> 0, host.faultRates()); // Discards everything written after the power failed.
      host.start();
    } else if (powerLossPending && host.isCurrent(this)) {
      host.powerCycle(); // Messages in flight reach the next incarnation.
    }
  }

  /**
   * Fails the node because its current task never returns. {@code trace} shows where it is stuck.
   */
  void failAsHung(StackTraceElement[] trace) {
    cluster.executingNode.set(null);
    InvariantViolationException hang =
        new InvariantViolationException(
            ClusterInvariant.ALWAYS_DONE,
            "%s never returns from handling %s, in %s"
                .formatted(
                    host.name,
                    Objects.requireNonNull(currentTask).description(),
                    StackText.of(trace)),
            About.NOTHING.withNodes(host.name));
    hang.setStackTrace(trace);
    host.fail(hang);
  }

  /**
   * Runs an externally visible {@code effect} once the disk has finished, unless the node has
   * crashed by then.
   */
  void runAfterDiskIdle(Runnable effect) {
    if (scheduler.nowNanos() >= busyUntilNanos) {
      effect.run();
    } else {
      scheduler.at(
          busyUntilNanos,
          () -> {
            if (host.isCurrent(this)) {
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
    return host.memberGeneration() > 0;
  }

  @Override
  public long nowNanos() {
    return host.clock.monotonicAt(Math.max(scheduler.nowNanos(), busyUntilNanos));
  }

  @Override
  public long wallNanos() {
    return host.clock.wallAt(Math.max(scheduler.nowNanos(), busyUntilNanos));
  }

  @Override
  public long trueTimeNanos() {
    return scheduler.nowNanos();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public long draw() {
    return cluster.electionEntropy.next(scheduler.nowNanos(), random, host.faultRates());
  }

  @Override
  public void at(long timeNanos, Runnable task) {
    if (isRunningTask && timeNanos <= nowNanos()) {
      pendingTasks.add(task::run);
      return;
    }
    scheduler.at(
        host.clock.whenMonotonicReaches(timeNanos),
        () -> {
          if (host.clock.monotonicAt(scheduler.nowNanos()) < timeNanos) {
            at(timeNanos, task); // A fault has slowed the clock in the meantime.
          } else {
            enqueue(task::run);
          }
        });
  }

  @Override
  public void send(String peer, Object message, int sizeBytes) {
    report(() -> new NodeEvent.Sent(trueTimeNanos(), node(), peer, message, sizeBytes));
    if (host.isCurrent(this) && !host.isUnplugged()) {
      runAfterDiskIdle(() ->
          cluster.network.send(
              host.name,
              peer,
              message.getClass(),
              sizeBytes,
              cluster.deliveryTask(host, peer, message)));
      powerLossPending |= host.faultRates().occurs(SimulatorFault.POWER_LOSS, random);
      if (host.faultRates().occurs(SimulatorFault.CLOCK_JUMP, random)) {
        host.clock.jumpMonotonicForward(random);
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
  public void hold(SafetyInvariant invariant, Object subject, Object fact) {
    if (lostPowerInSync) {
      return;
    }
    try {
      int factCount = cluster.invariants.assertAgreement(invariant, subject, fact);
      powerLossPending |=
          host.faultRates().rate(SimulatorFault.POWER_LOSS) > 0
              && factCount > 0
              && random.nextInt(POWER_LOSS_ONE_IN * factCount) == 0;
    } catch (InvariantViolationException e) {
      violation = e;
      throw e;
    }
  }

  @Override
  public void report(Supplier<? extends NodeEvent> event) {
    cluster.report(event);
  }

  @Override
  public <T> T shared(Class<T> type, Supplier<T> factory) {
    return cluster.invariants.shared(type, factory);
  }

  @Override
  public void reached(String point) {
    cluster.onCoveragePoint(host, point);
  }

  @Override
  public void awaitDurable() {
    if (!host.isCurrent(this)) {
      return;
    }
    if (host.faultRates().occurs(SimulatorFault.POWER_LOSS, random)) {
      lostPowerInSync = true;
      host.crashOutsidePlan();
      return;
    }
    host.disk.completeSyncs();
    busyUntilNanos = Math.max(scheduler.nowNanos(), busyUntilNanos) + host.syncNanos();
  }

  @Override
  public void onceDurable(Runnable task) {
    scheduler.after(
        host.syncNanos(),
        () -> {
          if (host.isCurrent(this)) {
            host.disk.completeSyncs(); // The disk keeps working while the process is paused.
            enqueue(task::run);
          }
        });
  }
}
