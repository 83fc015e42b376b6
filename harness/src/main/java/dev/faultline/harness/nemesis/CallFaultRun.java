package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.nemeses.CallFault;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.CallInjector.Hit;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.text.NumberText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The execution of a step with a {@linkplain CallFault call fault}. The fault is armed for the
 * step's duration, and is effective if it hits a call in that time. The first fault of a kind waits
 * twice as long, because a run in which a planned kind never hit proves nothing.
 *
 * <p>A lost reply or a failed call ends the step at once, and a slow call when its delay is over.
 * After a crash, the caller stays down for the rest of the duration.
 */
final class CallFaultRun extends Step {

  private enum State {
    WAITING,
    LOOKING_UP,
    ARMED,
    HIT,
    HEALING,
    ENDED
  }

  private final CallFault call;
  private final TargetLookup targets;
  private State state = State.WAITING;
  private boolean isExtended;
  private CallInjector.@Nullable Trap trap;

  /** The kill of the caller, once a crash has hit. */
  private @Nullable ActiveFault kill;

  CallFaultRun(FaultStep step, CallFault call, StepContext context) {
    super(step, context);
    this.call = call;
    this.targets = new TargetLookup(step, context, (fault, unused) -> arm(fault), this::skip);
  }

  @Override
  void begin() {
    if (state == State.WAITING) {
      state = State.LOOKING_UP;
      targets.find();
    }
  }

  private void arm(ActiveFault fault) {
    state = State.ARMED;
    record = new FaultRecord(step.id(), step.fault(), fault.targets(), Effect.PENDING, "");
    context.log.started(record);
    trap =
        context
            .access
            .cluster
            .callInjector()
            .orElseThrow()
            .arm(call, fault.links().keySet(), () -> context.access.loop.post(this::onHit));
    setTimer(step.duration(), this::onDurationElapsed);
    context.triggers.onEvent(new Trigger.FaultStarted(step.id()));
  }

  private void onDurationElapsed() {
    if (state == State.ARMED
        && !isExtended
        && !context.effectiveKinds.contains(step.fault().kind())) {
      isExtended = true;
      setTimer(step.duration(), this::onDurationElapsed);
    } else {
      remove();
    }
  }

  private void onHit() {
    if (state != State.ARMED) {
      return;
    }
    state = State.HIT;
    Hit hit = Objects.requireNonNull(trap).hit().orElseThrow();
    if (call.effect() == CallFault.Effect.CRASH) {
      killCaller(hit);
    } else {
      confirm(hit);
      setTimer(call.delay(), this::remove);
    }
  }

  private void killCaller(Hit hit) {
    List<String> caller = List.of(hit.link().from());
    kill =
        new ActiveFault(
            step.id(), new Fault(StandardFault.KILL, Target.ONE, caller), caller, Map.of(), false);
    context.reconciler.add(
        kill,
        result -> {
          reportInjectionErrors(result);
          if (result.errors().isEmpty()) {
            confirm(hit);
          } else {
            record = record.with(Effect.INEFFECTIVE, result.errors().getFirst());
          }
        });
  }

  private void confirm(Hit hit) {
    String caller = hit.link().from();
    String callee = hit.link().to();
    String description =
        switch (call.effect()) {
          case LOSE_REPLY -> "reply from %s to %s lost".formatted(callee, caller);
          case FAIL -> "call from %s to %s failed".formatted(caller, callee);
          case DELAY ->
              "call from %s to %s delayed by %s"
                  .formatted(caller, callee, NumberText.duration(call.delay().toNanos()));
          case CRASH -> "%s killed just before a call to %s".formatted(caller, callee);
        };
    record =
        new FaultRecord(
            step.id(),
            step.fault(),
            kill == null ? List.of(caller, callee) : List.of(caller),
            Effect.EFFECTIVE,
            description + (hit.request().isEmpty() ? "" : " (request: " + hit.request() + ")"));
    context.effectiveKinds.add(step.fault().kind());
    context.log.applied(step.id());
  }

  private void remove() {
    CallInjector.Trap armed = trap;
    if (armed == null || (state != State.ARMED && state != State.HIT)) {
      return;
    }
    armed.disarm();
    if (state == State.ARMED) { // The notification of a hit may still be on its way.
      Optional<Hit> lateHit = armed.hit();
      if (lateHit.isPresent() && call.effect() != CallFault.Effect.CRASH) {
        confirm(lateHit.get());
      } else {
        record =
            record.with(
                Effect.SKIPPED, "no connection reached call " + call.exchange() + " in time");
      }
    }
    state = State.HEALING;
    context.log.removing(step.id());
    ActiveFault killed = kill;
    if (killed == null) {
      reportStopped();
      endAfterHealCheck(List.of());
      return;
    }
    context.reconciler.remove(
        killed,
        result -> {
          reportRemovalErrors(result);
          reportStopped();
          new HealCheck(
                  context,
                  List.of(),
                  killed.targets(),
                  List.of(),
                  ClusterAccess.HEAL_TIMEOUT,
                  this::endAfterHealCheck)
              .poll();
        });
  }

  @Override
  void abort() {
    switch (state) {
      case WAITING -> abortBeforeStart();
      case LOOKING_UP -> abortLookup(targets);
      case ARMED, HIT -> remove();
      case HEALING, ENDED -> {}
    }
  }

  @Override
  void onEnd() {
    state = State.ENDED;
  }
}
