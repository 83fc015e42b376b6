package dev.faultline.harness.nemesis;

import com.google.common.collect.Comparators;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The state that the steps of upgrades and corruptions share: which node has which version, and
 * whose data is damaged. Confined to the event loop.
 *
 * <p>Nodes are upgraded one at a time, as an operator would do it. A step that is due waits until
 * the previous node serves again, or until that has taken too long.
 *
 * <p>Two kinds of exit are not crashes. A node may refuse to run on damaged data, and then stays
 * down. It may also refuse a rollback once every node has had the new version, as etcd does. It is
 * then upgraded again, and no other node is rolled back.
 */
public final class Restarts {
  /** Other faults may keep a restarted node from serving, so the wait for it is limited. */
  private static final Duration READY_WITHIN = Duration.ofSeconds(15);

  /** The maximum age of the copy that a corruption restores. */
  private static final Duration MAX_BACKUP_AGE = Duration.ofSeconds(5);

  private final PlanRunner runner;
  private final RestartSettings settings;

  /** The steps that are due and wait for their turn, oldest first. */
  private final List<RestartRun> queue = new ArrayList<>();

  private final List<RestartRun> running = new ArrayList<>();

  private final Set<String> upgraded = new LinkedHashSet<>();
  private final Set<String> damaged = new LinkedHashSet<>();

  /** The nodes that have refused a rollback, and have not been started since. */
  private final Set<String> refusing = new LinkedHashSet<>();

  private final List<CompletableFuture<Boolean>> awaitingIdle = new ArrayList<>();
  private boolean wereAllUpgraded;
  private Optional<String> refuser = Optional.empty();
  private Optional<String> crashed = Optional.empty();
  private int refusals;

  /** The number of writes that had been acknowledged when the upgrade was complete; 0 before. */
  private long writesBeforeNewVersion;

  private boolean newVersionTookNoWrite;

  Restarts(PlanRunner runner, RestartSettings settings) {
    this.runner = runner;
    this.settings = settings;
  }

  /** Records the version with which each node begins, if the run has an upgrade. */
  void begin() {
    settings
        .upgradable()
        .forEach(node -> {
          runner.log.version(node, false, Optional.empty());
          queryVersion(node, () -> {});
        });
  }

  /** Creates the execution of {@code step}, and schedules the backup that it may need. */
  RestartRun create(FaultStep step) {
    FileCorruption corruption = null;
    if (step.fault().variant() instanceof CorruptionShape shape) {
      corruption =
          new FileCorruption(
              shape, settings.corruptible(), settings.seed().fork(step.id()).random());
      if (shape == CorruptionShape.RESTORE) {
        scheduleBackup(step, corruption);
      }
    }
    return new RestartRun(step, runner, corruption);
  }

  private void scheduleBackup(FaultStep step, FileCorruption corruption) {
    Duration due = step.trigger() instanceof Trigger.At(Duration at) ? at : Duration.ZERO;
    String node = step.fault().nodes().getFirst();
    runner.schedule(
        due.minus(Comparators.min(due.dividedBy(2), MAX_BACKUP_AGE)),
        () ->
            runner.call(
                () -> runner.cluster.backUp(node, corruption),
                PlanRunner.APPLIED_WITHIN,
                (unused, error) -> {
                  if (error != null) {
                    runner.log.trouble(
                        step.id() + ": the backup failed: " + StageFailure.words(error));
                  }
                }));
  }

  void enqueue(RestartRun run) {
    queue.add(run);
    startNext();
  }

  /** Starts the steps that need neither a busy node nor a second upgrade at the same time. */
  private void startNext() {
    boolean isUpgrading = running.stream().anyMatch(RestartRun::isUpgrade);
    for (RestartRun run : List.copyOf(queue)) {
      boolean isBusy = running.stream().anyMatch(other -> other.node().equals(run.node()));
      if (!isBusy && !(isUpgrading && run.isUpgrade())) {
        queue.remove(run);
        running.add(run);
        if (run.isRollback()) {
          awaitWrite(run, runner.loop.nowNanos() + READY_WITHIN.toNanos());
        } else {
          run.takeTurn();
        }
      }
      isUpgrading |= run.isUpgrade(); // The steps of an upgrade keep their order.
    }
  }

  /**
   * Holds a full rollback until the new version has accepted a write. Otherwise the old version
   * would serve again at the end, and hide that the new one does not work.
   */
  private void awaitWrite(RestartRun rollback, long deadlineNanos) {
    if (rollback.ended()) {
      return;
    }
    boolean lacksWrite =
        writesBeforeNewVersion > 0 && runner.acknowledgedWrites == writesBeforeNewVersion;
    if (lacksWrite && crashed.isEmpty() && !newVersionTookNoWrite) {
      if (runner.loop.nowNanos() < deadlineNanos) {
        runner.loop.after(
            PlanRunner.LOOK_EVERY.toNanos(), () -> awaitWrite(rollback, deadlineNanos));
        return;
      }
      newVersionTookNoWrite = true;
    }
    rollback.takeTurn();
  }

  /** Returns whether the rollback is called off, so that the new version has to recover. */
  boolean newVersionTookNoWrite() {
    return newVersionTookNoWrite;
  }

  private boolean isIdle() {
    return queue.isEmpty() && running.isEmpty();
  }

  void ended(RestartRun run) {
    queue.remove(run);
    running.remove(run);
    if (wereAllUpgraded && run.isUpgrade() && !run.isRollback() && writesBeforeNewVersion == 0) {
      writesBeforeNewVersion = runner.acknowledgedWrites;
    }
    startNext();
    if (isIdle()) {
      List<CompletableFuture<Boolean>> waiters = List.copyOf(awaitingIdle);
      awaitingIdle.clear();
      waiters.forEach(waiter -> waiter.complete(true));
    }
  }

  /**
   * Returns a stage that completes once no step is in progress or waiting for its turn. The main
   * phase waits for it, so that every node is upgraded even if nodes are slow to start.
   */
  public CompletionStage<?> idle() {
    CompletableFuture<Boolean> idle = new CompletableFuture<>();
    if (isIdle()) {
      idle.complete(true);
    } else {
      awaitingIdle.add(idle);
    }
    return idle;
  }

  /** Returns why {@code node} must keep its version; empty if it may change. */
  Optional<String> obstacle(String node, boolean isForward) {
    if (upgraded.contains(node) == isForward) {
      return Optional.of(node + " already has that version");
    }
    return crashed
        .filter(unused -> !refusing.contains(node))
        .map(other -> other + " has crashed")
        .or(() ->
            refuser.filter(unused -> !isForward).map(other -> other + " refused its rollback"));
  }

  void installed(String node, boolean isUpgraded) {
    var unused = isUpgraded ? upgraded.add(node) : upgraded.remove(node);
    wereAllUpgraded |= upgraded.containsAll(settings.upgradable());
    runner.log.version(node, isUpgraded, Optional.empty());
  }

  void damaged(String node, Damage damage) {
    damaged.add(node);
    runner.log.corrupted(node, damage);
  }

  /** Returns a live view of the nodes whose data has been damaged. */
  public Set<String> damaged() {
    return Collections.unmodifiableSet(damaged);
  }

  /** Calls {@code then} once {@code node} serves again, has exited, or has had enough time. */
  void awaitReady(String node, Runnable then) {
    pollReady(node, runner.loop.nowNanos() + READY_WITHIN.toNanos(), then);
  }

  private void pollReady(String node, long deadlineNanos, Runnable then) {
    if (runner.exited.contains(node)
        || refusing.contains(node)
        || runner.loop.nowNanos() >= deadlineNanos) {
      then.run();
      return;
    }
    runner.call(
        () -> isReady(node),
        PlanRunner.ANSWERED_WITHIN.multipliedBy(2),
        (isReady, unused) -> {
          if (Boolean.TRUE.equals(isReady)) {
            queryVersion(node, then);
          } else {
            runner.loop.after(
                PlanRunner.LOOK_EVERY.toNanos(), () -> pollReady(node, deadlineNanos, then));
          }
        });
  }

  private CompletionStage<Boolean> isReady(String node) {
    CompletionStage<Boolean> hasLeader =
        runner.reportsStatus(node)
            ? runner.cluster.status(node).thenApply(status -> status.leader() != null)
            : CompletableFuture.completedFuture(true);
    return hasLeader.thenCombine(runner.cluster.checkHealth(node), (has, unused) -> has);
  }

  private void queryVersion(String node, Runnable then) {
    boolean isUpgraded = upgraded.contains(node);
    runner.call(
        () -> runner.cluster.version(node),
        PlanRunner.ANSWERED_WITHIN.multipliedBy(2),
        (version, unused) -> {
          if (version != null && version.isPresent() && isUpgraded == upgraded.contains(node)) {
            runner.log.version(node, isUpgraded, version);
          }
          then.run();
        });
  }

  /** Returns whether an exit of {@code node} would be a refusal rather than a crash. */
  boolean mayRefuse(String node) {
    return damaged.contains(node)
        || refusing.contains(node)
        || (wereAllUpgraded && settings.upgradable().contains(node) && !upgraded.contains(node));
  }

  /** Returns whether {@code node} is to be started again although it has exited. */
  boolean mayRestart(String node) {
    return refusing.contains(node) && upgraded.contains(node);
  }

  boolean hasRefusedRollback(String node) {
    return refusing.contains(node);
  }

  void restarted(String node) {
    if (upgraded.contains(node)) {
      refusing.remove(node);
    }
  }

  /**
   * Handles an exit that the cluster has reported.
   *
   * @return whether it is a refusal. If not, the node has crashed, and the upgrade is called off
   */
  public boolean exited(String node) {
    if (damaged.contains(node)) {
      runner.exited.add(node);
      return true;
    }
    if (!mayRefuse(node)) {
      if (!settings.upgradable().isEmpty()) {
        runner.exited.add(node);
        crashed = crashed.or(() -> Optional.of(node));
      }
      return false;
    }
    refuser = refuser.or(() -> Optional.of(node));
    if (refusing.add(node)) {
      Fault forward = new Fault(StandardFault.UPGRADE, UpgradeShape.FORWARD, List.of(node));
      refusals++;
      create(
              new FaultStep(
                  "refusal-" + refusals,
                  new Trigger.At(Duration.ZERO),
                  PlanRunner.LOOK_EVERY,
                  forward))
          .strike();
    }
    return true;
  }
}
