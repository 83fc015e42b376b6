package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The execution of one step of a fault plan. Each subclass is a state machine; this class keeps the
 * step's record and timer, and reports to the runner. Confined to the event loop.
 */
abstract sealed class Step permits StepRun, CallFaultRun, RestartRun, FailpointRun {
  final FaultStep step;
  final StepContext context;
  FaultRecord record;
  private Scheduler.@Nullable Timer timer;
  private boolean ended;

  Step(FaultStep step, StepContext context) {
    this.step = step;
    this.context = context;
    this.record = new FaultRecord(step.id(), step.fault(), List.of(), Effect.SKIPPED, "not begun");
  }

  /** Begins the step, unless it has already begun or ended. */
  abstract void begin();

  /** Ends the step because all faults are being healed. The caller restores the links and nodes. */
  abstract void abort();

  /** Enters the final state. Called before the runner learns that the step has ended. */
  abstract void onEnd();

  final FaultRecord record() {
    return record;
  }

  final boolean ended() {
    return ended;
  }

  /** Replaces the step's timer, which is cancelled when the step ends. */
  final void setTimer(Duration delay, Runnable task) {
    cancelTimer();
    timer = context.access.loop.after(delay.toNanos(), task);
  }

  final void cancelTimer() {
    if (timer != null) {
      timer.cancel();
    }
  }

  /** Sets the record's effect, and appends {@code detail} unless it is empty. */
  final void updateRecord(Effect effect, String detail) {
    boolean hasBoth = !record.detail().isEmpty() && !detail.isEmpty();
    record = record.with(effect, record.detail() + (hasBoth ? "; " : "") + detail);
  }

  final void reportProblem(String problem) {
    context.log.reportProblem(step.id() + ": " + problem);
  }

  final void reportInjectionErrors(ReconcileResult result) {
    result.errors().forEach(this::reportProblem);
    result.harnessErrors().forEach(context.log::injectionFailed);
  }

  final void reportRemovalErrors(ReconcileResult result) {
    result.errors().forEach(this::reportProblem);
    result.harnessErrors().forEach(context.log::removalFailed);
  }

  /** Records that the fault has stopped, and triggers the steps that wait for that. */
  final void reportStopped() {
    context.log.stopped(record);
    context.triggers.onEvent(new Trigger.FaultStopped(step.id()));
  }

  /** Like {@link #reportStopped}, for a fault whose healing needs no check. */
  final void reportStoppedAndHealed() {
    context.log.stopped(record);
    context.log.healed(step.id());
    context.triggers.onEvent(new Trigger.FaultStopped(step.id()));
  }

  /** Ends the step with the problems that a {@link HealCheck} has found. */
  final void endAfterHealCheck(List<String> problems) {
    problems.forEach(problem -> reportProblem("after the fault " + problem));
    if (problems.isEmpty()) {
      context.log.healed(step.id());
    }
    end();
  }

  /** Ends a step that was due but cannot be applied. The history records the reason. */
  final void skip(List<String> targets, String reason) {
    endUnapplied(targets, Effect.SKIPPED, reason);
  }

  /** Like {@link #skip}, but records {@code effect}. An ineffective step forbids VALID. */
  final void endUnapplied(List<String> targets, Effect effect, String reason) {
    record = new FaultRecord(step.id(), step.fault(), targets, effect, reason);
    context.log.started(record);
    reportStopped();
    end();
  }

  /** Ends a step that is aborted before it begins. It leaves no trace in the history. */
  final void abortBeforeStart() {
    record = record.with(Effect.SKIPPED, "the main phase ended before it began");
    end();
  }

  final void abortLookup(TargetLookup lookup) {
    lookup.cancel();
    skip(List.of(), "the main phase ended while its targets were looked up");
  }

  final void end() {
    cancelTimer();
    ended = true;
    onEnd();
    context.onStepEnd.run();
  }
}
