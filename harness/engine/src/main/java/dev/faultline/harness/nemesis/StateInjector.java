package dev.faultline.harness.nemesis;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Symptom;
import dev.faultline.nemeses.plan.EndCondition;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Injects a fault that holds links or nodes in some state, and verifies it with probes.
 *
 * <p>A fault is removed when its duration has elapsed since it started. If by then it has not been
 * fully applied, or probes contradict it, it stays until it is confirmed, for at most the same
 * duration again. That second period does not expire while the fault is still being applied,
 * because an overloaded machine must not make a fault ineffective. The first fault of a kind is
 * extended likewise if other faults masked it, because a run in which a planned kind was never
 * observed proves nothing.
 */
final class StateInjector extends Injector {
  private long injectedNanos;
  private boolean isDurationExtended;

  /** Whether the extension expired before the fault had been applied. */
  private boolean expiredBeforeApplied;

  /** Why the fault ends before its time; empty if it does not. */
  private String stopReason = "";

  private @Nullable EffectVerifier verifier;
  private @Nullable ConditionWait conditionWait;

  StateInjector(Step step) {
    super(step);
  }

  @Override
  void inject(ActiveFault fault) {
    injectedNanos = context.access.loop.nowNanos();
    fault.targets().forEach(context.nodes.lastObserved::remove);
    step.setTimer(
        definition.duration(),
        context.clock.delayedByPauses(() -> {
          if (!isDurationExtended) { // The end condition may have been met during a pause.
            onDurationElapsed();
          }
        }));
    context.reconciler.add(
        fault,
        result -> {
          step.reportInjectionErrors(result); // Report even failures that arrive late.
          if (!step.isActive()) {
            return;
          }
          if (!result.errors().isEmpty() && isMembershipChange()) {
            stopEarly("the cluster did not agree");
            return;
          }
          if (isDurationExtended && !result.errors().isEmpty()) {
            step.stop(); // Applying the fault used up its duration and then failed.
            return;
          }
          if (result.errors().isEmpty()) {
            context.log.applied(definition.id());
          }
          step.addDetail(
              result.skewNanos() == 0
                  ? ""
                  : "its links changed within " + Times.duration(result.skewNanos()));
          if (expiredBeforeApplied) {
            extendDuration();
          }
          startEffectVerifier(fault);
          definition.until().ifPresent(condition -> await(condition, fault));
          step.notifyStarted();
        });
  }

  /** Polls until {@code condition} holds, and then ends the fault as if its time were up. */
  private void await(EndCondition condition, ActiveFault fault) {
    conditionWait =
        new ConditionWait(
            condition,
            fault.targets(),
            context,
            () -> {
              if (condition instanceof EndCondition.StepStarted
                  || condition instanceof EndCondition.Observed) {
                step.stop(); // Waiting for probes would miss the moment.
              } else if (step.isActive() && !isDurationExtended) {
                step.cancelTimer();
                onDurationElapsed();
              }
            });
    conditionWait.poll();
  }

  @Override
  long missingWrites() {
    return conditionWait == null ? 0 : conditionWait.writesStillNeeded();
  }

  private void startEffectVerifier(ActiveFault fault) {
    EffectVerifier newVerifier =
        new EffectVerifier(
            fault,
            definition.duration(),
            context,
            confirmed -> {
              step.recordEffect(confirmed.effect(), confirmed.describeEffect());
              if (isDurationExtended) {
                step.stop();
              }
            });
    verifier = newVerifier;
    newVerifier.poll();
  }

  private void onDurationElapsed() {
    if (step.isActive() && needsConfirmation(verifier)) {
      extendDuration();
    } else {
      step.stop();
    }
  }

  private void extendDuration() {
    isDurationExtended = true;
    step.setTimer(definition.duration(), this::onExtensionElapsed);
  }

  /**
   * Ends the fault, unless it is still being applied. The pending actions have timeouts, and the
   * removal would have to wait for them anyway.
   */
  private void onExtensionElapsed() {
    if (verifier == null && !isMembershipChange()) {
      expiredBeforeApplied = true;
    } else {
      step.stop();
    }
  }

  private boolean needsConfirmation(@Nullable EffectVerifier currentVerifier) {
    return currentVerifier == null
        || currentVerifier.isContradicted()
        || (currentVerifier.awaitsFirstConfirmation() && !step.isKindConfirmed());
  }

  @Override
  void abort() {
    stopEarly(CUT_SHORT);
  }

  /** Ends the active fault. The history records the reason. */
  void stopEarly(String reason) {
    stopReason = reason;
    step.stop();
  }

  @Override
  void remove(ActiveFault fault, Consumer<ReconcileResult> onRemoved) {
    EffectVerifier currentVerifier = verifier;
    if (currentVerifier == null) {
      step.recordEffect(
          stopReason.isEmpty() && !isMembershipChange() ? Effect.INEFFECTIVE : Effect.SKIPPED,
          "its duration elapsed before it was applied");
    } else if (currentVerifier.effect() == Effect.PENDING) {
      currentVerifier.stop();
      if (currentVerifier.isConfirmedByProbes()) {
        step.recordEffect(currentVerifier.effect(), currentVerifier.describeEffect());
      } else { // The schedule of later faults depends on probes only, in simulation too.
        step.recordUnconfirmedEffect(currentVerifier.effect(), currentVerifier.describeEffect());
      }
    }
    step.addDetail(stopReason);
    if (conditionWait != null) {
      step.addDetail(conditionWait.stop());
    }
    context.reconciler.remove(
        fault,
        result -> {
          if (step.record().effect() != Effect.EFFECTIVE && wasInExpectedCondition(fault)) {
            step.setOutcome(
                fault.targets(), Effect.EFFECTIVE, "confirmed when its nodes were restored");
          } else if (isMembershipChange() && step.record().effect() == Effect.SKIPPED) {
            recordLateRemovals(fault);
          }
          onRemoved.accept(result);
        });
  }

  /** A removal cannot be withdrawn, so it may take effect after the fault's duration. */
  private void recordLateRemovals(ActiveFault fault) {
    List<String> removed =
        fault.targets().stream()
            .filter(node ->
                context.nodes.lastAbsentNanos.getOrDefault(node, Long.MIN_VALUE) > injectedNanos)
            .toList();
    if (!removed.isEmpty()) {
      step.recordUnconfirmedEffect(
          Effect.EFFECTIVE, String.join(", ", removed) + " left the cluster nonetheless");
    }
  }

  @Override
  void awaitRecovery(ActiveFault fault, Consumer<List<String>> onDone) {
    new HealCheck(
            context,
            fault.observedLinks(context.access.cluster.nodes()),
            nodesThatMustRecover(fault),
            fault.disconnectedNodes(),
            ClusterAccess.HEAL_TIMEOUT,
            onDone)
        .poll();
  }

  /**
   * Returns whether this is a membership change. That needs a majority of the members, which other
   * faults may prevent.
   */
  private boolean isMembershipChange() {
    return definition.fault().action().condition() == NodeCondition.ABSENT;
  }

  /**
   * Returns whether every target was still in the state that this fault imposes when it was
   * restored. If so, the fault was effective, however briefly.
   */
  private boolean wasInExpectedCondition(ActiveFault fault) {
    return definition.fault().action().symptom()
            instanceof Symptom.Condition(NodeCondition condition)
        && fault.targets().stream()
            .allMatch(node -> context.nodes.lastObserved.get(node) == condition);
  }

  private static List<String> nodesThatMustRecover(ActiveFault fault) {
    if (fault.mayCrashTargets()) {
      return fault.targets();
    }
    return fault.halted().isEmpty() ? fault.diskFaultNodes() : fault.halted();
  }
}
