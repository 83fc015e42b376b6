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

  private final TargetLookup targets;
  private State state = State.WAITING;
  private boolean overtime;

  /** Whether the overtime expired before the fault had been applied. */
  private boolean isLate;

  private @Nullable ActiveFault active;
  private @Nullable Evidence evidence;
  private @Nullable ConditionWait wait;

  StepRun(FaultStep step, StepContext context) {
    super(step, context);
    this.targets = new TargetLookup(step, context, this::inject, this::skip);
  }

  @Override
  void begin() {
    if (state != State.WAITING) {
      return;
    }
    state = State.LOOKING_UP;
    targets.find();
  }

  private void inject(ActiveFault fault, String found) {
    state = State.ACTIVE;
    active = fault;
    record = new FaultRecord(step.id(), step.fault(), fault.targets(), Effect.PENDING, found);
    if (step.fault().kind() instanceof CustomFault custom
        && context.access.customFaults.isMaintenance(custom)) {
      perform(custom, fault.targets().getFirst());
      return;
    }
    context.log.started(record);
    fault.targets().forEach(context.nodes.lastObserved::remove);
    setTimer(step.duration(), this::timeIsUp);
    context.reconciler.add(
        fault,
        settled -> {
          reportInjectionErrors(settled); // Report even failures that arrive late.
          if (state != State.ACTIVE) {
            return;
          }
          if (!settled.errors().isEmpty() && isMembershipChange()) {
            remove("the cluster did not agree");
            return;
          }
          if (overtime && !settled.errors().isEmpty()) {
            remove(""); // Applying the fault used up its duration and then failed.
            return;
          }
          if (settled.errors().isEmpty()) {
            context.log.placed(step.id());
          }
          note(
              record.effect(),
              settled.skewNanos() == 0
                  ? ""
                  : "its links changed within " + NumberText.duration(settled.skewNanos()));
          if (isLate) {
            beginOvertime();
          }
          poll(fault);
          step.until().ifPresent(condition -> await(condition, fault));
          context.triggers.observed(new Trigger.FaultStarted(step.id()));
        });
  }

  private void perform(CustomFault operation, String node) {
    state = State.PERFORMING;
    context.log.isMaintenance(step.id());
    context.log.started(record);
    context.log.placed(step.id());
    context.access.call(
        () -> context.access.customFaults.perform(operation, node),
        step.duration(),
        (unused, error) -> {
          if (error == null) {
            performed(Effect.EFFECTIVE, "it finished");
          } else if (StageFailure.cause(error) instanceof Maintenance.RejectedException) {
            performed(Effect.SKIPPED, StageFailure.words(error));
          } else if (Defects.isProgrammingError(error)) {
            performed(Effect.INEFFECTIVE, "it threw " + StageFailure.cause(error));
          } else {
            performed(Effect.EFFECTIVE, "it did not finish: " + StageFailure.words(error));
          }
        });
    context.triggers.observed(new Trigger.FaultStarted(step.id()));
  }

  private void performed(Effect effect, String outcome) {
    if (state == State.PERFORMING) {
      conclude(effect, outcome);
      reportStoppedAndHealed();
      end();
    }
  }

  /** Polls until {@code condition} holds, and then ends the fault as if its time were up. */
  private void await(EndCondition condition, ActiveFault fault) {
    wait =
        new ConditionWait(
            condition,
            fault.targets(),
            context,
            () -> {
              if (state == State.ACTIVE && !overtime) {
                cancelTimer();
                timeIsUp();
              }
            });
    wait.poll();
  }

  long missingWrites() {
    return wait == null ? 0 : wait.missingWrites();
  }

  List<String> activeTargets() {
    return state == State.ACTIVE ? record.targets() : List.of();
  }

  private void poll(ActiveFault fault) {
    Evidence collecting =
        new Evidence(
            fault,
            step.duration(),
            context,
            seen -> {
              conclude(seen.effect(), seen.detail());
              if (overtime) {
                remove("");
              }
            });
    evidence = collecting;
    collecting.poll();
  }

  private void timeIsUp() {
    if (state == State.ACTIVE && needsConfirmation(evidence)) {
      beginOvertime();
    } else {
      remove("");
    }
  }

  private void beginOvertime() {
    overtime = true;
    setTimer(step.duration(), this::overtimeIsUp);
  }

  /**
   * Ends the fault, unless it is still being applied. The pending actions have timeouts, and the
   * removal would have to wait for them anyway.
   */
  private void overtimeIsUp() {
    if (evidence == null && !isMembershipChange()) {
      isLate = true;
    } else {
      remove("");
    }
  }

  private boolean needsConfirmation(@Nullable Evidence collected) {
    return collected == null
        || collected.isContradicted()
        || (collected.hasSeenNothing() && !context.effectiveKinds.contains(step.fault().kind()));
  }

  private void remove(String why) {
    ActiveFault fault = active;
    if (state != State.ACTIVE || fault == null) {
      return;
    }
    state = State.HEALING;
    Evidence collected = evidence;
    if (collected == null) {
      conclude(
          why.isEmpty() && !isMembershipChange() ? Effect.INEFFECTIVE : Effect.SKIPPED,
          "it was not in place before its time was up");
    } else if (collected.effect() == Effect.PENDING) {
      collected.stop();
      if (collected.isSeenByProbes()) {
        conclude(collected.effect(), collected.detail());
      } else { // The schedule of later faults depends on probes only, in simulation too.
        note(collected.effect(), collected.detail());
      }
    }
    note(record.effect(), why);
    if (wait != null) {
      note(record.effect(), wait.stop());
    }
    context.log.removing(step.id());
    context.reconciler.remove(
        fault,
        settled -> {
          settled.defects().forEach(context.log::removalFailed);
          onRemoved(fault, settled.errors());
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
            brokenNodes(fault),
            fault.disconnected(),
            ClusterAccess.HEAL_TIMEOUT,
            this::checked)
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

  private static List<String> brokenNodes(ActiveFault fault) {
    if (fault.mayCrashTargets()) {
      return fault.targets();
    }
    return fault.halted().isEmpty() ? fault.withDiskFaults() : fault.halted();
  }

  private void checked(List<String> problems) {
    if (state == State.HEALING) {
      endAfterHealCheck(problems);
    }
  }

  @Override
  void abort() {
    switch (state) {
      case WAITING -> abortBeforeStart();
      case LOOKING_UP -> abortLookup(targets);
      case ACTIVE -> remove("cut short by the end of the main phase");
      case PERFORMING -> performed(Effect.EFFECTIVE, "the main phase ended before it finished");
      case HEALING, ENDED -> {}
    }
  }

  @Override
  void onEnd() {
    state = State.ENDED;
  }

  private void conclude(Effect effect, String detail) {
    if (effect == Effect.EFFECTIVE) {
      context.effectiveKinds.add(step.fault().kind());
    }
    note(effect, detail);
  }
}
