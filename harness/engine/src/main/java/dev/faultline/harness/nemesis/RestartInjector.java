package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stops one node, changes its version or damages its data, and starts it again. The step's duration
 * is the time for which the node stays down after the change.
 *
 * <p>The change itself proves the step's effect, so no probes are needed.
 */
final class RestartInjector extends Injector {
  /** How long a node may take to shut down before it is killed. */
  private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final RestartScheduler restarts;
  private final String node;
  private final ActiveFault fault;

  /** Null if the step belongs to an upgrade. */
  private final @Nullable FileCorruption corruption;

  private boolean shutsDownGracefully;
  private boolean hasChangeBegun;
  private boolean isChangingFiles;
  private boolean isAborted;

  RestartInjector(Step step, RestartScheduler restarts, @Nullable FileCorruption corruption) {
    super(step);
    this.restarts = restarts;
    this.fault = definition.fault().resolve(definition.id(), context.access.roles, null);
    this.node = fault.targets().getFirst();
    this.corruption = corruption;
  }

  String node() {
    return node;
  }

  boolean changesVersion() {
    return corruption == null;
  }

  boolean isRollback() {
    return changesVersion() && !installsNewVersion();
  }

  private boolean installsNewVersion() {
    return definition.fault().variant() == UpgradeShape.FORWARD;
  }

  /** The plan names the target, but the step has to wait for its turn. */
  @Override
  void findTargets() {
    restarts.enqueue(this);
  }

  @Override
  void abortTargeting() {
    step.discard();
  }

  /** Stops the node, unless it has exited or the upgrade has been called off. */
  void execute() {
    context.access.call(
        () -> context.access.cluster.condition(node),
        ClusterAccess.QUERY_TIMEOUT,
        (condition, _) -> {
          if (step.ended()) {
            return;
          }
          Optional<String> blocker =
              changesVersion()
                  ? context.nodes.versionChangeBlocker(node, installsNewVersion())
                  : Optional.empty();
          if (condition == NodeCondition.EXITED && !context.nodes.hasRefusedRollback(node)) {
            context.nodes.recordExit(node);
            step.skip(fault.targets(), node + " has exited");
          } else if (blocker.isPresent()) {
            step.skip(fault.targets(), blocker.get());
          } else if (isRollback() && restarts.newVersionDidNotServe()) {
            step.endUnapplied(
                fault.targets(),
                Effect.INEFFECTIVE,
                "called off, because the new version did not serve every kind of operation");
          } else {
            shutsDownGracefully = changesVersion() && condition == NodeCondition.RUNNING;
            step.start(fault, "");
          }
        });
  }

  @Override
  void inject(ActiveFault active) {
    if (!shutsDownGracefully
        || context.reconciler.faults().expectedCondition(node) != NodeCondition.RUNNING) {
      killThenApplyChange();
      return;
    }
    long deadlineNanos = context.access.loop.nowNanos() + gracePeriod().toNanos();
    context.reconciler.add(
        fault.withMayCrashTargets(true),
        result ->
            context.access.call(
                () -> context.access.cluster.terminate(node),
                ClusterAccess.ACTION_TIMEOUT,
                (_, _) -> awaitShutdownThenKill(deadlineNanos)));
  }

  private Duration gracePeriod() {
    return context.access.cluster.stopGracePeriod(node).orElse(DEFAULT_GRACE_PERIOD);
  }

  private void awaitShutdownThenKill(long deadlineNanos) {
    context.access.call(
        () -> context.access.cluster.condition(node),
        ClusterAccess.QUERY_TIMEOUT,
        (condition, _) -> {
          if (condition == NodeCondition.DOWN || condition == NodeCondition.EXITED) {
            killThenApplyChange();
          } else if (context.access.loop.nowNanos() >= deadlineNanos) {
            step.recordEffect(
                Effect.PENDING,
                "killed, because it did not shut down within " + gracePeriod().toSeconds() + " s");
            killThenApplyChange();
          } else if (step.isActive()) {
            context.access.loop.after(
                POLL_INTERVAL.toNanos(), () -> awaitShutdownThenKill(deadlineNanos));
          }
        });
  }

  private void killThenApplyChange() {
    if (!step.isActive()) {
      return;
    }
    context.reconciler.add(
        fault,
        result -> {
          step.reportInjectionErrors(result);
          if (step.isActive() && result.errors().isEmpty()) {
            installVersionOrCorruptData();
          } else if (step.isActive()) {
            step.recordEffect(Effect.INEFFECTIVE, node + " could not be stopped");
            step.stop();
          }
        });
  }

  private void installVersionOrCorruptData() {
    hasChangeBegun = true;
    isChangingFiles = true;
    FileCorruption fileCorruption = corruption;
    if (fileCorruption == null) {
      context.access.call(
          () -> context.access.cluster.install(node, installsNewVersion()),
          ClusterAccess.LONG_ACTION_TIMEOUT,
          (_, error) -> {
            if (error == null) {
              context.nodes.recordInstalledVersion(node, installsNewVersion());
              step.recordEffect(Effect.EFFECTIVE, "");
            }
            onChangeApplied(error);
          });
      return;
    }
    context.access.call(
        () -> context.access.cluster.corrupt(node, fileCorruption),
        ClusterAccess.LONG_ACTION_TIMEOUT,
        (damage, error) -> {
          if (damage != null && damage.isPresent()) {
            context.nodes.recordDamage(node, damage.get());
            step.recordEffect(Effect.EFFECTIVE, damage.get().description());
          } else if (error == null) {
            boolean restores = definition.fault().variant() == CorruptionShape.RESTORE;
            step.recordEffect(
                Effect.SKIPPED, restores ? "no data file had changed" : "no data file was found");
          }
          onChangeApplied(error);
        });
  }

  private void onChangeApplied(@Nullable Throwable error) {
    isChangingFiles = false;
    if (error != null) {
      // The node's data may be in any state now, so the system is not to blame for what follows.
      String failure =
          node + ": " + definition.fault().name() + " failed: " + StageFailure.message(error);
      step.recordEffect(Effect.INEFFECTIVE, failure);
      context.log.killFailed(failure);
    }
    step.notifyStarted();
    if (isAborted) {
      step.stop();
    } else {
      context.access.loop.after(definition.duration().toNanos(), step::stop);
    }
  }

  @Override
  void abort() {
    isAborted = true;
    if (!hasChangeBegun) {
      step.recordEffect(Effect.SKIPPED, CUT_SHORT);
      // A node that is shutting down still looks healthy, and would not be restarted.
      context.reconciler.add(fault, result -> {});
    }
    if (!isChangingFiles) { // Otherwise the node would start while its files are being changed.
      step.stop();
    }
  }

  @Override
  void remove(ActiveFault active, Consumer<ReconcileResult> onRemoved) {
    context.reconciler.remove(active, onRemoved);
  }

  @Override
  void awaitRecovery(ActiveFault active, Consumer<List<String>> onDone) {
    if (changesVersion()) {
      restarts.awaitReady(node, () -> onDone.accept(List.of()));
    } else {
      onDone.accept(List.of());
    }
  }

  @Override
  void onEnd() {
    restarts.onStepEnded(this);
  }

  @Override
  boolean isOneShot() {
    return true;
  }
}
