package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.FailpointHit;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a failpoint. Its trigger arms it, and it stays armed until a node makes the
 * call or the main phase ends. Its duration, and its window in the history, begin with that call.
 *
 * <p>A node whose disk has returned an error is restarted at the end, even if it has not exited.
 * Many programs rightly refuse writes from then on, and leave the restart to an operator.
 */
final class FailpointRun extends Step {

  private enum State {
    WAITING,
    ARMED,
    ACTIVE,
    HEALING,
    ENDED
  }

  private final Failpoint failpoint;
  private State state = State.WAITING;

  /** The fault that keeps the node down, or null if the node needs no restart. */
  private @Nullable ActiveFault kill;

  FailpointRun(FaultStep step, Failpoint failpoint, StepContext context) {
    super(step, context);
    this.failpoint = failpoint;
  }

  @Override
  void begin() {
    if (state == State.WAITING) {
      state = State.ARMED;
      List<String> targets = step.fault().resolve(step.id(), context.access.roles, null).targets();
      var unused =
          context.access.cluster.arm(step.id(), failpoint, targets).thenAccept(this::onHit);
    }
  }

  private void onHit(FailpointHit hit) {
    if (state != State.ARMED) {
      return;
    }
    state = State.ACTIVE;
    List<String> node = List.of(hit.node());
    Fault fault = Fault.of(failpoint.at(hit.site()), node);
    String stack = "in " + String.join(", called by ", hit.stack());
    context.log.started(new FaultRecord(step.id(), fault, node, Effect.PENDING, ""));
    context.log.applied(step.id());
    record = new FaultRecord(step.id(), fault, node, Effect.EFFECTIVE, stack);
    if (failpoint.needsRestart()) {
      kill =
          new Fault(StandardFault.KILL, Target.ONE, node)
              .resolve(step.id(), context.access.roles, null);
      context.reconciler.add(
          failpoint.action() == Failpoint.Action.ERROR
              ? fault.resolve(step.id(), context.access.roles, null).mayCrashTargets(true)
              : kill,
          this::reportErrors);
    }
    context.schedule(step.duration(), this::heal);
    context.triggers.onEvent(new Trigger.FaultStarted(step.id()));
  }

  private void heal() {
    if (state != State.ACTIVE) {
      return;
    }
    state = State.HEALING;
    context.log.removing(step.id());
    context.access.cluster.disarm(step.id());
    ActiveFault activeKill = kill;
    if (activeKill == null) {
      onHealed(ReconcileResult.OK);
    } else {
      context.reconciler.add(activeKill, this::reportErrors);
      context.reconciler.remove(activeKill, this::onHealed);
    }
  }

  private void onHealed(ReconcileResult result) {
    reportRemovalErrors(result);
    reportStoppedAndHealed();
    end();
  }

  @Override
  void abort() {
    switch (state) {
      case WAITING -> abortBeforeStart();
      case ARMED -> {
        context.access.cluster.disarm(step.id());
        record =
            record.with(
                failpoint.isOptional() ? Effect.SKIPPED : Effect.INEFFECTIVE,
                "no node made the call");
        context.log.stopped(record);
        end();
      }
      case ACTIVE -> heal();
      case HEALING, ENDED -> {}
    }
  }

  @Override
  void onEnd() {
    state = State.ENDED;
  }

  private void reportErrors(ReconcileResult result) {
    result.errors().forEach(this::reportProblem);
  }
}
