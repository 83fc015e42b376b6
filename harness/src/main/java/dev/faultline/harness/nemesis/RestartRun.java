package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a step that stops one node, changes its version or damages its data, and
 * starts it again. The step's duration is the time for which the node stays down after the change.
 *
 * <p>The change itself proves the step's effect, so no probes are needed.
 */
final class RestartRun extends Step {
  /** How long a node may take to shut down before it is killed. */
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private enum State {
    WAITING,
    /** The step is due, and waits for its turn. */
    QUEUED,
    STOPPING,
    CHANGING,
    DOWN,
    STARTING,
    ENDED
  }

  private final RestartScheduler restarts;
  private final String node;
  private final ActiveFault fault;

  /** Null if the step belongs to an upgrade. */
  private final @Nullable FileCorruption corruption;

  private State state = State.WAITING;
  private boolean aborted;

  RestartRun(
      FaultStep step,
      StepContext context,
      RestartScheduler restarts,
      @Nullable FileCorruption corruption) {
    super(step, context);
    this.restarts = restarts;
    this.fault = step.fault().resolve(step.id(), context.access.roles, null);
    this.node = fault.targets().getFirst();
    this.corruption = corruption;
  }

  String node() {
    return node;
  }

  boolean isUpgrade() {
    return corruption == null;
  }

  boolean isRollback() {
    return isUpgrade() && !isForward();
  }

  private boolean isForward() {
    return step.fault().variant() == UpgradeShape.FORWARD;
  }

  @Override
  void begin() {
    if (state != State.WAITING) {
      return;
    }
    state = State.QUEUED;
    restarts.enqueue(this);
  }

  /** Stops the node, unless it has exited or the upgrade has been called off. */
  void execute() {
    context.access.call(
        () -> context.access.cluster.condition(node),
        ClusterAccess.QUERY_TIMEOUT,
        (condition, unused) -> {
          if (state != State.QUEUED) {
            return;
          }
          Optional<String> blocker =
              isUpgrade()
                  ? context.nodes.versionChangeBlocker(node, isForward())
                  : Optional.empty();
          if (condition == NodeCondition.EXITED && !context.nodes.hasRefusedRollback(node)) {
            context.nodes.recordExit(node);
            skip(fault.targets(), node + " has exited");
          } else if (blocker.isPresent()) {
            skip(fault.targets(), blocker.get());
          } else if (isRollback() && restarts.newVersionDidNotServe()) {
            endUnapplied(
                fault.targets(),
                Effect.INEFFECTIVE,
                "called off, because the new version did not serve both writes and reads");
          } else {
            stopNode(isUpgrade() && condition == NodeCondition.RUNNING);
          }
        });
  }

  private void stopNode(boolean gracefully) {
    state = State.STOPPING;
    record = new FaultRecord(step.id(), step.fault(), fault.targets(), Effect.PENDING, "");
    context.log.started(record);
    if (!gracefully || context.reconciler.faults().condition(node) != NodeCondition.RUNNING) {
      kill();
      return;
    }
    long deadlineNanos = context.access.loop.nowNanos() + SHUTDOWN_TIMEOUT.toNanos();
    context.reconciler.add(
        fault.mayCrashTargets(true),
        result ->
            context.access.call(
                () -> context.access.cluster.terminate(node),
                ClusterAccess.ACTION_TIMEOUT,
                (unused, unused2) -> awaitShutdown(deadlineNanos)));
  }

  private void awaitShutdown(long deadlineNanos) {
    context.access.call(
        () -> context.access.cluster.condition(node),
        ClusterAccess.QUERY_TIMEOUT,
        (condition, unused) -> {
          if (condition == NodeCondition.DOWN || condition == NodeCondition.EXITED) {
            kill();
          } else if (context.access.loop.nowNanos() >= deadlineNanos) {
            updateRecord(
                Effect.PENDING,
                "killed, because it did not shut down within "
                    + SHUTDOWN_TIMEOUT.toSeconds()
                    + " s");
            kill();
          } else if (state == State.STOPPING) {
            context.access.loop.after(POLL_INTERVAL.toNanos(), () -> awaitShutdown(deadlineNanos));
          }
        });
  }

  private void kill() {
    if (state != State.STOPPING) {
      return;
    }
    context.reconciler.add(
        fault,
        result -> {
          reportInjectionErrors(result);
          if (state == State.STOPPING && result.errors().isEmpty()) {
            applyChange();
          } else if (state == State.STOPPING) {
            updateRecord(Effect.INEFFECTIVE, node + " could not be stopped");
            startNode();
          }
        });
  }

  private void applyChange() {
    state = State.CHANGING;
    FileCorruption fileCorruption = corruption;
    if (fileCorruption == null) {
      context.access.call(
          () -> context.access.cluster.install(node, isForward()),
          ClusterAccess.LONG_ACTION_TIMEOUT,
          (unused, error) -> {
            if (error == null) {
              context.nodes.recordInstall(node, isForward());
              updateRecord(Effect.EFFECTIVE, "");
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
            updateRecord(Effect.EFFECTIVE, damage.get().description());
          } else if (error == null) {
            boolean restores = step.fault().variant() == CorruptionShape.RESTORE;
            updateRecord(
                Effect.SKIPPED, restores ? "no data file had changed" : "no data file was found");
          }
          onChangeApplied(error);
        });
  }

  private void onChangeApplied(@Nullable Throwable error) {
    state = State.DOWN;
    if (error != null) {
      // The node's data may be in any state now, so the system is not to blame for what follows.
      String failure =
          node + ": " + step.fault().name() + " failed: " + StageFailure.message(error);
      updateRecord(Effect.INEFFECTIVE, failure);
      context.log.killFailed(failure);
    }
    context.triggers.onEvent(new Trigger.FaultStarted(step.id()));
    if (aborted) {
      startNode();
    } else {
      context.access.loop.after(step.duration().toNanos(), this::startNode);
    }
  }

  private void startNode() {
    if (state != State.STOPPING && state != State.DOWN) {
      return;
    }
    state = State.STARTING;
    context.log.removing(step.id());
    context.reconciler.remove(
        fault,
        result -> {
          reportRemovalErrors(result);
          reportStoppedAndHealed();
          if (isUpgrade()) {
            restarts.awaitReady(node, this::end);
          } else {
            end();
          }
        });
  }

  @Override
  void abort() {
    aborted = true;
    switch (state) {
      case WAITING, QUEUED -> abortBeforeStart();
      case STOPPING -> {
        updateRecord(Effect.SKIPPED, "cut short by the end of the main phase");
        // A node that is shutting down still looks healthy, and would not be restarted.
        context.reconciler.add(fault, result -> {});
        startNode();
      }
      case DOWN -> startNode();
      case CHANGING, STARTING, ENDED -> {}
    }
  }

  @Override
  void onEnd() {
    state = State.ENDED;
    restarts.onStepEnded(this);
  }
}
