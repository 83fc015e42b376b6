package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.FailpointHit;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction;
import java.util.List;
import java.util.function.Consumer;

/**
 * Injects a failpoint. Its target is the first node that makes the call, so it stays armed until
 * then, or until the main phase ends. Its duration, and its window in the history, begin with that
 * call.
 *
 * <p>A node whose disk has returned an error is restarted at the end, even if it has not exited.
 * Many programs rightly refuse writes from then on, and leave the restart to an operator.
 */
final class FailpointInjector extends Injector {
  final Failpoint failpoint;
  private final CrashChecks checks;
  private List<String> candidates = List.of();
  private boolean isArmed;

  /** The functions on the stack of the thread that made the call, innermost first. */
  private List<String> stack = List.of();

  FailpointInjector(Step step, Failpoint failpoint, CrashChecks checks) {
    super(step);
    this.checks = checks;
    this.failpoint = failpoint;
  }

  @Override
  void findTargets() {
    candidates = resolveTargets(step.selectedFault()).targets();
    if (failpoint.check().isPresent()) {
      checks.add(this);
    } else {
      arm();
    }
  }

  /** Returns the check of a failpoint that has one. */
  CrashCheck check() {
    return failpoint.check().orElseThrow();
  }

  void arm() {
    isArmed = true;
    var _ =
        context.access.cluster.arm(definition.id(), failpoint, candidates).thenAccept(this::onHit);
  }

  boolean isArmed() {
    return isArmed;
  }

  /** Disarms the failpoint unless it has begun to act, and returns whether it is now disarmed. */
  boolean withdraw() {
    isArmed = isArmed && !context.access.cluster.withdraw(definition.id());
    return !isArmed;
  }

  private void onHit(FailpointHit hit) {
    stack = hit.stack();
    step.start(resolveTargets(Fault.of(failpoint.at(hit.site()), List.of(hit.node()))), "");
  }

  private ActiveFault resolveTargets(Fault fault) {
    return fault.resolve(definition.id(), context.access.roles, null);
  }

  @Override
  void abortTargeting() {
    checks.remove(this);
    context.access.cluster.disarm(definition.id());
    step.endWithoutTarget(
        failpoint.isOptional() ? Effect.SKIPPED : Effect.INEFFECTIVE, describeMiss());
  }

  /** Names every condition for acting, because a call that misses one is still in sites.txt. */
  private String describeMiss() {
    return "no node made the call"
        + (failpoint.call() == 1 ? "" : " " + failpoint.call() + " times")
        + (failpoint.timing() == Failpoint.Timing.INSIDE
            ? " with a write that crosses a block boundary"
            : "")
        + failpoint
            .state()
            .map(state -> " while it had unsynced changes that " + state.label() + " would lose")
            .orElse("");
  }

  @Override
  void inject(ActiveFault fault) {
    context.log.applied(definition.id());
    step.recordEffect(Effect.EFFECTIVE, "in " + String.join(", called by ", stack));
    FaultAction action = definition.fault().action();
    if (action.restartsTargets()) {
      context.reconciler.add(
          action.killsTargets()
              ? killOf(fault.targets().getFirst())
              : fault.withMayCrashTargets(true),
          this::reportErrors);
    }
    context.schedule(definition.duration(), step::stop);
    if (failpoint.check().isPresent()) {
      checks.begin(this, fault.targets().getFirst());
    }
    step.notifyStarted();
  }

  @Override
  void remove(ActiveFault fault, Consumer<ReconcileResult> onRemoved) {
    context.access.cluster.disarm(definition.id());
    if (definition.fault().action().restartsTargets()) {
      ActiveFault kill = killOf(fault.targets().getFirst());
      context.reconciler.add(kill, this::reportErrors);
      context.reconciler.remove(kill, onRemoved);
    } else {
      onRemoved.accept(ReconcileResult.OK);
    }
  }

  @Override
  void onEnd() {
    if (failpoint.check().isPresent() && !step.record().targets().isEmpty()) {
      checks.check(this, step.record().targets().getFirst());
    }
  }

  private void reportErrors(ReconcileResult result) {
    result.errors().forEach(step::reportProblem);
  }

  @Override
  boolean isOneShot() {
    return true;
  }
}
