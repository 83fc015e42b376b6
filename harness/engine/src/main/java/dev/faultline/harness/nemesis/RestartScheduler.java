package dev.faultline.harness.nemesis;

import com.google.common.collect.Comparators;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders the steps of upgrades and corruptions. Confined to the event loop.
 *
 * <p>Nodes are upgraded one at a time, as an operator would do it. A step that is due waits until
 * the previous node serves again, or until that has taken too long.
 */
public final class RestartScheduler {
  /** Other faults may keep a restarted node from serving, so the wait for it is limited. */
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(15);

  /** The maximum age of the copy that a corruption restores. */
  private static final Duration MAX_BACKUP_AGE = Duration.ofSeconds(5);

  private final StepContext context;
  private final NodeStates nodes;
  private final RestartSettings settings;
  private final PlanSuspender suspender;

  /** The steps that are due and wait for their turn, oldest first. */
  private final List<RestartInjector> queue = new ArrayList<>();

  private final List<RestartInjector> running = new ArrayList<>();

  private final List<CompletableFuture<Boolean>> awaitingIdle = new ArrayList<>();

  private int rollbackRefusals;

  /** The number of writes that had been acknowledged when the upgrade was complete; 0 before. */
  private long writesBeforeNewVersion;

  private long readsWithValueCount;
  private long valuesReadBeforeNewVersion;
  private boolean newVersionDidNotServe;
  private long lastUpgradeNanos;
  private boolean hasRolledBack;
  private boolean isFirstRollback = true;
  private boolean isRollingBack;
  private @Nullable RestartInjector awaitingReads;
  private LongPredicate hasServedSince = _ -> true;
  private LongPredicate isUndecided = _ -> false;

  /** Null if the run has no such check, or it has begun. */
  private @Nullable Supplier<CompletionStage<Boolean>> fullRollbackCheck;

  RestartScheduler(StepContext context, RestartSettings settings, PlanSuspender suspender) {
    this.suspender = suspender;
    this.context = context;
    this.nodes = context.nodes;
    this.settings = settings;
  }

  /** Records the version with which each node begins, if the run has an upgrade. */
  void begin() {
    settings
        .upgradable()
        .forEach(node -> {
          context.log.version(node, false, Optional.empty());
          queryAndLogVersion(node, () -> {});
        });
  }

  /** Creates the injector of {@code step}, and schedules the backup that it may need. */
  RestartInjector createInjector(Step step) {
    FaultStep definition = step.definition();
    FileCorruption corruption = null;
    if (definition.fault().variant() instanceof CorruptionShape shape) {
      corruption =
          new FileCorruption(
              shape, settings.corruptible(), settings.seed().fork(definition.id()).random());
      if (shape == CorruptionShape.RESTORE) {
        scheduleBackup(definition, corruption);
      }
    }
    return new RestartInjector(step, this, corruption);
  }

  private void scheduleBackup(FaultStep step, FileCorruption corruption) {
    Duration due = step.trigger() instanceof Trigger.At(Duration at) ? at : Duration.ZERO;
    String node = step.fault().nodes().getFirst();
    context.schedule(
        due.minus(Comparators.min(due.dividedBy(2), MAX_BACKUP_AGE)),
        () ->
            context.access.call(
                () -> context.access.cluster.backUp(node, corruption),
                ClusterAccess.LONG_ACTION_TIMEOUT,
                (_, error) -> {
                  if (error != null) {
                    context.log.reportProblem(
                        step.id() + ": the backup failed: " + StageFailure.message(error));
                  }
                }));
  }

  void enqueue(RestartInjector restart) {
    queue.add(restart);
    startNext();
  }

  /** Starts the steps that need neither a busy node nor a second upgrade at the same time. */
  private void startNext() {
    boolean isUpgrading = running.stream().anyMatch(RestartInjector::changesVersion);
    for (RestartInjector restart : List.copyOf(queue)) {
      boolean isBusy = running.stream().anyMatch(other -> other.node().equals(restart.node()));
      if (!isBusy && !(isUpgrading && restart.changesVersion())) {
        queue.remove(restart);
        running.add(restart);
        if (restart.isRollback()) {
          awaitService(restart, context.access.loop.nowNanos() + READY_TIMEOUT.toNanos());
        } else {
          checkDataAndExecute(restart);
        }
      }
      isUpgrading |= restart.changesVersion(); // The steps of an upgrade keep their order.
    }
  }

  /**
   * Holds a full rollback until the new version has accepted a write and returned a value, as far
   * as the run had done so before. Otherwise the old version would serve again at the end, and hide
   * that the new one does not work.
   */
  private void awaitService(RestartInjector rollback, long deadlineNanos) {
    if (rollback.step.ended()) {
      return;
    }
    boolean lacksWrite =
        writesBeforeNewVersion > 0 && context.acknowledgedWrites == writesBeforeNewVersion;
    boolean lacksRead =
        valuesReadBeforeNewVersion > 0 && readsWithValueCount == valuesReadBeforeNewVersion;
    boolean lacksKind = !hasRolledBack && !hasServedSince.test(lastUpgradeNanos);
    boolean lacksService = lacksWrite || lacksRead || lacksKind;
    if ((lacksService || (!hasRolledBack && isUndecided.test(lastUpgradeNanos)))
        && !nodes.hasCrashed()
        && !newVersionDidNotServe) {
      if (context.access.loop.nowNanos() < deadlineNanos) {
        context.access.loop.after(
            ClusterAccess.POLL_INTERVAL.toNanos(), () -> awaitService(rollback, deadlineNanos));
        return;
      }
      newVersionDidNotServe = lacksService;
    }
    hasRolledBack = true;
    suspender.passGate(
        isFirstRollback, READY_TIMEOUT, () -> checkAndRollBack(rollback, deadlineNanos));
  }

  private void checkAndRollBack(RestartInjector rollback, long deadlineNanos) {
    Supplier<CompletionStage<Boolean>> check = fullRollbackCheck;
    if (check == null || !nodes.areAllUpgraded() || nodes.hasCrashed() || newVersionDidNotServe) {
      isFirstRollback = false;
      checkDataAndExecute(rollback);
      return;
    }
    fullRollbackCheck = null;
    var _ =
        check
            .get()
            .whenComplete((hasServed, failure) -> {
              newVersionDidNotServe = !Boolean.TRUE.equals(hasServed);
              awaitService(rollback, deadlineNanos);
            });
  }

  /** Another version may find what this one has lost, so a change of version waits for reads. */
  private void checkDataAndExecute(RestartInjector restart) {
    if (!restart.changesVersion() || nodes.hasCrashed() || newVersionDidNotServe || hasRefusal()) {
      restart.execute();
      return;
    }
    // A full rollback has had its own check.
    boolean changesDirection = restart.isRollback() != isRollingBack && !nodes.areAllUpgraded();
    isRollingBack = restart.isRollback();
    awaitingReads = restart;
    suspender.checkData(
        changesDirection,
        READY_TIMEOUT,
        () -> {
          awaitingReads = null;
          restart.execute();
        });
  }

  /** Returns whether a node is down because it has refused its rollback. */
  public boolean hasRefusal() {
    return settings.upgradable().stream().anyMatch(nodes::hasRefusedRollback);
  }

  /** Returns whether the rollback is called off, so that the new version has to recover. */
  boolean newVersionDidNotServe() {
    return newVersionDidNotServe;
  }

  /**
   * Adds conditions for the first rollback, which both get the time of the last upgrade.
   *
   * @param hasServedSince must become true, or the rollback is called off
   * @param isUndecided only delays the rollback while it is true
   */
  public void holdRollback(LongPredicate hasServedSince, LongPredicate isUndecided) {
    this.hasServedSince = hasServedSince;
    this.isUndecided = isUndecided;
  }

  void checkBeforeFullRollback(Supplier<CompletionStage<Boolean>> check) {
    fullRollbackCheck = check;
  }

  boolean isRollbackOrWaiting(Step step) {
    return step.injector() instanceof RestartInjector restart
        && (restart.isRollback() || restart == awaitingReads || queue.contains(restart));
  }

  /** Counts a read that has returned a value. */
  public void valueRead() {
    readsWithValueCount++;
  }

  boolean isIdle() {
    return queue.isEmpty() && running.isEmpty();
  }

  void onStepEnded(RestartInjector restart) {
    queue.remove(restart);
    running.remove(restart);
    if (restart.changesVersion() && !restart.isRollback()) {
      lastUpgradeNanos = context.access.loop.nowNanos();
    }
    if (nodes.wereAllUpgraded()
        && restart.changesVersion()
        && !restart.isRollback()
        && writesBeforeNewVersion == 0) {
      writesBeforeNewVersion = context.acknowledgedWrites;
      valuesReadBeforeNewVersion = readsWithValueCount;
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
  public CompletionStage<?> whenIdle() {
    CompletableFuture<Boolean> idle = new CompletableFuture<>();
    if (isIdle()) {
      idle.complete(true);
    } else {
      awaitingIdle.add(idle);
    }
    return idle;
  }

  /** Calls {@code onDone} once {@code node} serves again, has exited, or has had enough time. */
  void awaitReady(String node, Runnable onDone) {
    pollReady(node, context.access.loop.nowNanos() + READY_TIMEOUT.toNanos(), onDone);
  }

  private void pollReady(String node, long deadlineNanos, Runnable onDone) {
    if (nodes.exited.contains(node)
        || nodes.hasRefusedRollback(node)
        || context.access.loop.nowNanos() >= deadlineNanos) {
      onDone.run();
      return;
    }
    context.access.call(
        () -> isReady(node),
        ClusterAccess.QUERY_TIMEOUT.multipliedBy(2),
        (isReady, _) -> {
          if (Boolean.TRUE.equals(isReady)) {
            queryAndLogVersion(node, onDone);
          } else {
            context.access.loop.after(
                ClusterAccess.POLL_INTERVAL.toNanos(),
                () -> pollReady(node, deadlineNanos, onDone));
          }
        });
  }

  private CompletionStage<Boolean> isReady(String node) {
    CompletionStage<Boolean> hasLeader =
        context.access.supportsStatusQueries(node)
            ? context.access.cluster.status(node).thenApply(status -> status.leader() != null)
            : CompletableFuture.completedFuture(true);
    return hasLeader.thenCombine(
        context.access.cluster.checkHealth(node), (leaderKnown, _) -> leaderKnown);
  }

  private void queryAndLogVersion(String node, Runnable onDone) {
    boolean isUpgraded = nodes.isUpgraded(node);
    context.access.call(
        () -> context.access.cluster.version(node),
        ClusterAccess.QUERY_TIMEOUT.multipliedBy(2),
        (version, _) -> {
          if (version != null && version.isPresent() && isUpgraded == nodes.isUpgraded(node)) {
            context.log.version(node, isUpgraded, version);
          }
          onDone.run();
        });
  }

  /**
   * Handles an exit that the cluster has reported.
   *
   * @param isOrderly false for a segmentation fault or the like
   * @return whether it is a refusal. If not, the node has crashed, and the upgrade is called off
   */
  public boolean handleExit(String node, boolean isOrderly) {
    boolean hadRefused = nodes.hasRefusedRollback(node);
    boolean isRefusal = nodes.exitReported(node, isOrderly);
    if (!hadRefused && nodes.hasRefusedRollback(node)) {
      Fault forward = new Fault(StandardFault.UPGRADE, UpgradeShape.FORWARD, List.of(node));
      rollbackRefusals++;
      FaultStep upgrade =
          new FaultStep(
              "refusal-" + rollbackRefusals,
              new Trigger.At(Duration.ZERO),
              ClusterAccess.POLL_INTERVAL,
              forward);
      new Step(upgrade, context, this::createInjector).begin();
    }
    return isRefusal;
  }
}
