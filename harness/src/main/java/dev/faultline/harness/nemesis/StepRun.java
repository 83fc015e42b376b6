package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Symptom;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.text.NumberText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one step of a fault plan: waiting, resolving its targets, active, healing
 * and ended.
 *
 * <p>A fault is removed when its duration has elapsed since it started. If by then it has not been
 * fully applied, or probes contradict it, it stays until it is confirmed, for at most the same
 * duration again. That second period does not expire while the fault is still being applied,
 * because an overloaded machine must not make a fault ineffective. The first fault of a kind is
 * extended likewise if other faults masked it, because a run in which a planned kind was never
 * observed proves nothing.
 */
final class StepRun extends Step {

  private enum State {
    WAITING,
    LOOKING_UP,
    ACTIVE,
    /** A maintenance operation is in progress. It ends by itself, and leaves nothing to heal. */
    PERFORMING,
    HEALING,
    ENDED
  }

  private final TargetLookup targetLookup;
  private State state = State.WAITING;
  private boolean isExtended;

  /** Whether the overtime expired before the fault had been applied. */
  private boolean expiredBeforeApplied;

  private @Nullable ActiveFault active;
  private @Nullable EffectVerifier verifier;
  private @Nullable ConditionWait conditionWait;

  StepRun(FaultStep step, StepContext context) {
    super(step, context);
    this.targetLookup = new TargetLookup(step, context, this::inject, this::skip);
  }

  @Override
  void begin() {
    if (state != State.WAITING) {
      return;
    }
    state = State.LOOKING_UP;
    targetLookup.find();
  }

  private void inject(ActiveFault fault, String leaderDetail) {
    state = State.ACTIVE;
    active = fault;
    record =
        new FaultRecord(step.id(), step.fault(), fault.targets(), Effect.PENDING, leaderDetail);
    if (step.fault().kind() instanceof CustomFault custom
        && context.access.customFaults.isMaintenance(custom)) {
      runMaintenance(custom, fault.targets().getFirst());
      return;
    }
    context.log.started(record);
    fault.targets().forEach(context.nodes.lastObserved::remove);
    setTimer(step.duration(), this::onDurationElapsed);
    context.reconciler.add(
        fault,
        result -> {
          reportInjectionErrors(result); // Report even failures that arrive late.
          if (state != State.ACTIVE) {
            return;
          }
          if (!result.errors().isEmpty() && isMembershipChange()) {
            remove("the cluster did not agree");
            return;
          }
          if (isExtended && !result.errors().isEmpty()) {
            remove(""); // Applying the fault used up its duration and then failed.
            return;
          }
          if (result.errors().isEmpty()) {
            context.log.applied(step.id());
          }
          updateRecord(
              record.effect(),
              result.skewNanos() == 0
                  ? ""
                  : "its links changed within " + NumberText.duration(result.skewNanos()));
          if (expiredBeforeApplied) {
            extendDuration();
          }
          verifyEffect(fault);
          step.until().ifPresent(condition -> await(condition, fault));
          context.triggers.onEvent(new Trigger.FaultStarted(step.id()));
        });
  }

  private void runMaintenance(CustomFault operation, String node) {
    state = State.PERFORMING;
    context.log.markMaintenance(step.id());
    context.log.started(record);
    context.log.applied(step.id());
    context.access.call(
        () -> context.access.customFaults.perform(operation, node),
        step.duration(),
        (unused, error) -> {
          if (error == null) {
            onMaintenanceDone(Effect.EFFECTIVE, "it finished");
          } else if (StageFailure.cause(error) instanceof Maintenance.RejectedException) {
            onMaintenanceDone(Effect.SKIPPED, StageFailure.message(error));
          } else if (Defects.isProgrammingError(error)) {
            onMaintenanceDone(Effect.INEFFECTIVE, "it threw " + StageFailure.cause(error));
          } else {
            onMaintenanceDone(
                Effect.EFFECTIVE, "it did not finish: " + StageFailure.message(error));
          }
        });
    context.triggers.onEvent(new Trigger.FaultStarted(step.id()));
  }

  private void onMaintenanceDone(Effect effect, String outcome) {
    if (state == State.PERFORMING) {
      recordEffect(effect, outcome);
      reportStoppedAndHealed();
      end();
    }
  }

  /** Polls until {@code condition} holds, and then ends the fault as if its time were up. */
  private void await(EndCondition condition, ActiveFault fault) {
    conditionWait =
        new ConditionWait(
            condition,
            fault.targets(),
            context,
            () -> {
              if (state == State.ACTIVE && !isExtended) {
                cancelTimer();
                onDurationElapsed();
              }
            });
    conditionWait.poll();
  }

  long missingWrites() {
    return conditionWait == null ? 0 : conditionWait.missingWrites();
  }

  List<String> activeTargets() {
    return state == State.ACTIVE ? record.targets() : List.of();
  }

  private void verifyEffect(ActiveFault fault) {
    EffectVerifier newVerifier =
        new EffectVerifier(
            fault,
            step.duration(),
            context,
            confirmed -> {
              recordEffect(confirmed.effect(), confirmed.detail());
              if (isExtended) {
                remove("");
              }
            });
    verifier = newVerifier;
    newVerifier.poll();
  }

  private void onDurationElapsed() {
    if (state == State.ACTIVE && needsConfirmation(verifier)) {
      extendDuration();
    } else {
      remove("");
    }
  }

  private void extendDuration() {
    isExtended = true;
    setTimer(step.duration(), this::onExtensionElapsed);
  }

  /**
   * Ends the fault, unless it is still being applied. The pending actions have timeouts, and the
   * removal would have to wait for them anyway.
   */
  private void onExtensionElapsed() {
    if (verifier == null && !isMembershipChange()) {
      expiredBeforeApplied = true;
    } else {
      remove("");
    }
  }

  private boolean needsConfirmation(@Nullable EffectVerifier currentVerifier) {
    return currentVerifier == null
        || currentVerifier.isContradicted()
        || (currentVerifier.awaitsFirstConfirmation()
            && !context.effectiveKinds.contains(step.fault().kind()));
  }

  private void remove(String reason) {
    ActiveFault fault = active;
    if (state != State.ACTIVE || fault == null) {
      return;
    }
    state = State.HEALING;
    EffectVerifier currentVerifier = verifier;
    if (currentVerifier == null) {
      recordEffect(
          reason.isEmpty() && !isMembershipChange() ? Effect.INEFFECTIVE : Effect.SKIPPED,
          "it was not in place before its time was up");
    } else if (currentVerifier.effect() == Effect.PENDING) {
      currentVerifier.stop();
      if (currentVerifier.isConfirmedByProbes()) {
        recordEffect(currentVerifier.effect(), currentVerifier.detail());
      } else { // The schedule of later faults depends on probes only, in simulation too.
        updateRecord(currentVerifier.effect(), currentVerifier.detail());
      }
    }
    updateRecord(record.effect(), reason);
    if (conditionWait != null) {
      updateRecord(record.effect(), conditionWait.stop());
    }
    context.log.removing(step.id());
    context.reconciler.remove(
        fault,
        result -> {
          result.harnessErrors().forEach(context.log::removalFailed);
          onRemoved(fault, result.errors());
        });
  }

  /**
   * Returns whether this is a membership change. That needs a majority of the members, which other
   * faults may prevent.
   */
  private boolean isMembershipChange() {
    return step.fault().kind() == StandardFault.MEMBER;
  }

  private void onRemoved(ActiveFault fault, List<String> errors) {
    if (state != State.HEALING) {
      return;
    }
    errors.forEach(this::reportProblem);
    if (record.effect() != Effect.EFFECTIVE && wasInExpectedCondition(fault)) {
      record = record.with(Effect.EFFECTIVE, "seen when its nodes were brought back");
      context.effectiveKinds.add(step.fault().kind());
    }
    reportStopped();
    new HealCheck(
            context,
            fault.observedLinks(context.access.cluster.nodes()),
            affectedNodes(fault),
            fault.disconnected(),
            ClusterAccess.HEAL_TIMEOUT,
            this::onHealChecked)
        .poll();
  }

  /**
   * Returns whether every target was still in the state that this fault imposes when it was
   * restored. If so, the fault was effective, however briefly.
   */
  private boolean wasInExpectedCondition(ActiveFault fault) {
    return step.fault().action().symptom() instanceof Symptom.Condition(NodeCondition condition)
        && fault.targets().stream()
            .allMatch(node -> context.nodes.lastObserved.get(node) == condition);
  }

  private static List<String> affectedNodes(ActiveFault fault) {
    if (fault.mayCrashTargets()) {
      return fault.targets();
    }
    return fault.halted().isEmpty() ? fault.diskFaultNodes() : fault.halted();
  }

  private void onHealChecked(List<String> problems) {
    if (state == State.HEALING) {
      endAfterHealCheck(problems);
    }
  }

  @Override
  void abort() {
    switch (state) {
      case WAITING -> abortBeforeStart();
      case LOOKING_UP -> abortLookup(targetLookup);
      case ACTIVE -> remove("cut short by the end of the main phase");
      case PERFORMING ->
          onMaintenanceDone(Effect.EFFECTIVE, "the main phase ended before it finished");
      case HEALING, ENDED -> {}
    }
  }

  @Override
  void onEnd() {
    state = State.ENDED;
  }

  private void recordEffect(Effect effect, String detail) {
    if (effect == Effect.EFFECTIVE) {
      context.effectiveKinds.add(step.fault().kind());
    }
    updateRecord(effect, detail);
  }
}
