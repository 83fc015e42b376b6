package dev.faultline.harness.nemesis;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.CallFault;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.CallInjector.Hit;
import dev.faultline.nemeses.fault.ActiveFault;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Injects a {@linkplain CallFault call fault}. The fault is armed for the step's duration, and is
 * effective if it hits a call in that time. The first fault of a kind waits twice as long, because
 * a run in which a planned kind never hit proves nothing.
 *
 * <p>A lost reply or a failed call ends the step at once, and a slow call when its delay is over.
 * After a crash, the caller stays down for the rest of the duration.
 */
final class CallFaultInjector extends Injector {
  private final CallFault callFault;
  private boolean isDurationExtended;
  private boolean hasHit;
  private CallInjector.@Nullable Trap armedTrap;

  /** The kill of the caller, once a crash has hit. */
  private @Nullable ActiveFault kill;

  CallFaultInjector(Step step, CallFault callFault) {
    super(step);
    this.callFault = callFault;
  }

  @Override
  void findTargets() {
    // The record of a call fault describes the call, and not how its targets were chosen.
    new TargetLookup(step, (fault, leaderDetail) -> step.start(fault, "")).startLookup();
  }

  @Override
  void inject(ActiveFault fault) {
    armedTrap =
        context
            .access
            .cluster
            .callInjector()
            .orElseThrow()
            .arm(callFault, fault.links().keySet(), () -> context.access.loop.post(this::onHit));
    step.setTimer(definition.duration(), this::onDurationElapsed);
    step.notifyStarted();
  }

  private void onDurationElapsed() {
    if (step.isActive() && !hasHit && !isDurationExtended && !step.isKindConfirmed()) {
      isDurationExtended = true;
      step.setTimer(definition.duration(), this::onDurationElapsed);
    } else {
      step.stop();
    }
  }

  private void onHit() {
    if (!step.isActive()) {
      return;
    }
    hasHit = true;
    Hit hit = Objects.requireNonNull(armedTrap).hit().orElseThrow();
    if (callFault.effect() == CallFault.Effect.CRASH) {
      killCaller(hit);
    } else {
      recordAsEffective(hit);
      step.setTimer(callFault.delay(), step::stop);
    }
  }

  private void killCaller(Hit hit) {
    kill = killOf(hit.link().from());
    context.reconciler.add(
        kill,
        result -> {
          step.reportInjectionErrors(result);
          if (result.errors().isEmpty()) {
            recordAsEffective(hit);
          } else {
            step.recordEffect(Effect.INEFFECTIVE, result.errors().getFirst());
          }
        });
  }

  private void recordAsEffective(Hit hit) {
    String caller = hit.link().from();
    String callee = hit.link().to();
    String description =
        switch (callFault.effect()) {
          case LOSE_REPLY -> "reply from %s to %s lost".formatted(callee, caller);
          case FAIL -> "call from %s to %s failed".formatted(caller, callee);
          case DELAY ->
              "call from %s to %s delayed by %s"
                  .formatted(caller, callee, Times.duration(callFault.delay().toNanos()));
          case CRASH -> "%s killed just before a call to %s".formatted(caller, callee);
        };
    step.setOutcome(
        kill == null ? List.of(caller, callee) : List.of(caller),
        Effect.EFFECTIVE,
        description + (hit.request().isEmpty() ? "" : " (request: " + hit.request() + ")"));
    context.log.applied(definition.id());
  }

  @Override
  void remove(ActiveFault fault, Consumer<ReconcileResult> onRemoved) {
    CallInjector.Trap armed = Objects.requireNonNull(armedTrap);
    armed.disarm();
    if (!hasHit) {
      // The notification of a hit may still be on its way.
      Optional<Hit> lateHit = armed.hit();
      if (lateHit.isPresent() && callFault.effect() != CallFault.Effect.CRASH) {
        recordAsEffective(lateHit.get());
      } else {
        step.recordEffect(
            Effect.SKIPPED, "no connection reached call " + callFault.callNumber() + " in time");
      }
    }
    if (kill == null) {
      onRemoved.accept(ReconcileResult.OK);
    } else {
      context.reconciler.remove(kill, onRemoved);
    }
  }

  @Override
  void awaitRecovery(ActiveFault fault, Consumer<List<String>> onDone) {
    List<String> restarted = kill == null ? List.of() : kill.targets();
    new HealCheck(context, List.of(), restarted, List.of(), ClusterAccess.HEAL_TIMEOUT, onDone)
        .poll();
  }

  @Override
  boolean isOneShot() {
    return true;
  }
}
