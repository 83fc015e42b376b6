package dev.faultline.harness.nemesis;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of one step of a fault plan, which is the same for every kind of fault.
 *
 * <ol>
 *   <li>The step's trigger fires, and calls {@link #begin}.
 *   <li>Its {@link Injector} finds the targets, and calls {@link #start} or {@link #skip}.
 *   <li>The injector applies the action, records its effect, and calls {@link #stop} in the end.
 *   <li>The injector removes the action, and waits until the targets have recovered.
 * </ol>
 *
 * <p>This class keeps the state, logs each transition, and triggers the steps that wait for this
 * one. Confined to the event loop.
 */
final class Step {
  private enum State {
    WAITING,
    TARGETING,
    ACTIVE,
    HEALING,
    ENDED
  }

  private final FaultStep definition;
  private final StepContext context;
  private final Injector injector;
  private State state = State.WAITING;
  private FaultRecord record;
  private Fault selectedFault;
  private @Nullable ActiveFault fault;
  private Scheduler.@Nullable Timer timer;

  Step(FaultStep definition, StepContext context, Function<Step, Injector> injectorFactory) {
    this.definition = definition;
    this.context = context;
    this.selectedFault = definition.fault();
    this.record =
        new FaultRecord(
            definition.id(), definition.fault(), List.of(), Effect.SKIPPED, "not begun");
    this.injector = injectorFactory.apply(this);
  }

  FaultStep definition() {
    return definition;
  }

  StepContext context() {
    return context;
  }

  Injector injector() {
    return injector;
  }

  FaultRecord record() {
    return record;
  }

  boolean isActive() {
    return state == State.ACTIVE;
  }

  boolean isHealing() {
    return state == State.HEALING;
  }

  boolean isInProgress() {
    return state != State.WAITING && state != State.ENDED;
  }

  boolean ended() {
    return state == State.ENDED;
  }

  /** Begins to look for the targets, unless the step has already begun or ended. */
  void begin() {
    begin(null);
  }

  private void begin(@Nullable ProtocolObservation cause) {
    if (state != State.WAITING || context.clock.deferIfSuspended(() -> begin(cause))) {
      return;
    }
    state = State.TARGETING;
    if (selectedFault.selectors().isEmpty()) {
      injector.findTargets();
      return;
    }
    new SelectorLookup(
            this,
            cause,
            selected -> {
              selectedFault = selected;
              injector.findTargets();
            })
        .start();
  }

  /** Begins {@code delay} after a protocol event, or ends the step if none occurs in time. */
  void beginAfter(Trigger.Observed trigger, Duration delay) {
    Runnable cancelWait =
        context.protocol.await(
            trigger.event(),
            node -> true,
            cause -> {
              context.log.triggered(
                  definition.id(),
                  (delay.isZero() ? "just" : Times.duration(delay.toNanos()))
                      + " after "
                      + cause.describe());
              setTimer(delay, () -> begin(cause));
            });
    setTimer(
        trigger.within(),
        () -> {
          cancelWait.run();
          endWithoutTarget(
              Effect.SKIPPED, "the event '" + trigger.event().label() + "' did not occur");
        });
  }

  /** Returns the fault, with nodes in place of its selectors once the step is due. */
  Fault selectedFault() {
    return selectedFault;
  }

  /**
   * Opens the fault's window in the history and injects it, unless the step has been aborted.
   *
   * @param detail how the targets were chosen; may be empty
   */
  void start(ActiveFault resolved, String detail) {
    if (state == State.TARGETING) {
      state = State.ACTIVE;
      context.faultsChanged();
      fault = resolved;
      resolved.targets().stream()
          .findFirst()
          .ifPresent(node -> context.firstTargets.put(definition.id(), node));
      record =
          new FaultRecord(
              definition.id(), resolved.fault(), resolved.targets(), Effect.PENDING, detail);
      injector.beforeStart();
      context.log.started(record);
      injector.inject(resolved);
    }
  }

  /** Triggers the steps that wait for this fault to start. */
  void notifyStarted() {
    context.triggers.onEvent(new Trigger.FaultStarted(definition.id()));
  }

  /** Removes the fault if it is active, and ends the step once its targets have recovered. */
  void stop() {
    if (state != State.ACTIVE) {
      return;
    }
    state = State.HEALING;
    context.faultsChanged();
    ActiveFault active = Objects.requireNonNull(fault);
    context.log.removing(definition.id());
    injector.remove(
        active,
        result -> {
          result.errors().forEach(this::reportProblem);
          result.harnessErrors().forEach(context.log::removalFailed);
          logStopAndFireTriggers();
          injector.awaitRecovery(active, this::onRecoveryChecked);
        });
  }

  private void onRecoveryChecked(List<String> problems) {
    problems.forEach(problem -> reportProblem("after the fault " + problem));
    if (problems.isEmpty()) {
      context.log.healed(definition.id());
    }
    end();
  }

  /** Ends the step because all faults are being healed. The caller restores the links and nodes. */
  void abort() {
    switch (state) {
      case WAITING -> discard();
      case TARGETING -> injector.abortTargeting();
      case ACTIVE -> injector.abort();
      case HEALING, ENDED -> {}
    }
  }

  /** Ends a step that was due but cannot be applied. The history records the reason. */
  void skip(List<String> targets, String reason) {
    endUnapplied(targets, Effect.SKIPPED, reason);
  }

  /** Like {@link #skip}, but records {@code effect}. An ineffective step forbids VALID. */
  void endUnapplied(List<String> targets, Effect effect, String reason) {
    setOutcome(targets, effect, reason);
    context.log.started(record);
    logStopAndFireTriggers();
    end();
  }

  /** Ends a step that waited in vain for a target. The history gets only its stop event. */
  void endWithoutTarget(Effect effect, String reason) {
    record = record.with(effect, reason);
    context.log.stopped(record);
    end();
  }

  /** Ends a step that has not started, and leaves no trace of it in the history. */
  void discard() {
    record = record.with(Effect.SKIPPED, "the main phase ended before it began");
    end();
  }

  private void logStopAndFireTriggers() {
    context.log.stopped(record);
    context.triggers.onEvent(new Trigger.FaultStopped(definition.id()));
  }

  private void end() {
    cancelTimer();
    state = State.ENDED;
    injector.onEnd();
    context.onStepEnd.run();
  }

  /** Replaces the step's timer, which is cancelled when the step ends. */
  void setTimer(Duration delay, Runnable task) {
    cancelTimer();
    timer = context.access.loop.after(delay.toNanos(), task);
  }

  void cancelTimer() {
    if (timer != null) {
      timer.cancel();
    }
  }

  /** Replaces the targets, the effect and the detail that have been recorded so far. */
  void setOutcome(List<String> targets, Effect effect, String detail) {
    record = new FaultRecord(definition.id(), record.fault(), targets, effect, "");
    recordEffect(effect, detail);
  }

  /** Records an observed effect, and appends {@code detail} unless it is empty. */
  void recordEffect(Effect effect, String detail) {
    if (effect == Effect.EFFECTIVE) {
      context.effectiveKinds.add(definition.fault().kind());
    }
    recordUnconfirmedEffect(effect, detail);
  }

  /** Like {@link #recordEffect}, but does not change {@link #isKindConfirmed} for any step. */
  void recordUnconfirmedEffect(Effect effect, String detail) {
    boolean hasBoth = !record.detail().isEmpty() && !detail.isEmpty();
    record = record.with(effect, record.detail() + (hasBoth ? "; " : "") + detail);
  }

  void addDetail(String detail) {
    recordUnconfirmedEffect(record.effect(), detail);
  }

  /** Returns whether any fault of this step's kind has been observed to take effect. */
  boolean isKindConfirmed() {
    return context.effectiveKinds.contains(definition.fault().kind());
  }

  void reportProblem(String problem) {
    context.log.reportProblem(definition.id() + ": " + problem);
  }

  void reportInjectionErrors(ReconcileResult result) {
    result.errors().forEach(this::reportProblem);
    result.harnessErrors().forEach(context.log::injectionFailed);
  }
}
