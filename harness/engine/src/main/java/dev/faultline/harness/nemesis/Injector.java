package dev.faultline.harness.nemesis;

import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultStep;
import java.util.List;
import java.util.function.Consumer;

/**
 * The mechanism by which one {@link Step} applies and removes its action. The step decides when
 * each method is called. No method may block. Confined to the event loop.
 */
abstract class Injector {
  /** The detail of a fault that is removed early because all faults are being healed. */
  static final String CUT_SHORT = "cut short by the end of the main phase";

  final Step step;
  final FaultStep definition;
  final StepContext context;

  Injector(Step step) {
    this.step = step;
    this.definition = step.definition();
    this.context = step.context();
  }

  /** Finds the targets, and passes them to {@link Step#start} or skips the step. */
  void findTargets() {
    new TargetLookup(step).startLookup();
  }

  /** Must end the step, because the main phase has ended before the targets were found. */
  void abortTargeting() {
    step.skip(List.of(), "the main phase ended while its targets were looked up");
  }

  /** Called just before the start of the fault is logged. */
  void beforeStart() {}

  /**
   * Applies the action. Must call {@link Step#notifyStarted} once it is in place, {@link
   * Step#recordEffect} once its effect is known, and {@link Step#stop} when it is to end.
   */
  abstract void inject(ActiveFault fault);

  /** Must stop the active step as soon as that is safe, because the main phase has ended. */
  void abort() {
    step.stop();
  }

  /** Removes the action, and calls {@code onRemoved} once. The recorded effect is then final. */
  abstract void remove(ActiveFault fault, Consumer<ReconcileResult> onRemoved);

  /** Waits until the targets work again, and passes any remaining problems to {@code onDone}. */
  void awaitRecovery(ActiveFault fault, Consumer<List<String>> onDone) {
    onDone.accept(List.of());
  }

  /** Called when the step has ended, whether or not it started. */
  void onEnd() {}

  /** Returns how many more writes the fault waits for before it ends. */
  long missingWrites() {
    return 0;
  }

  /**
   * Returns whether the step waits for one particular call or restart, instead of taking effect
   * when it is due.
   */
  boolean isOneShot() {
    return false;
  }

  /** Returns a fault that keeps {@code node} down on behalf of this step. */
  final ActiveFault killOf(String node) {
    return new Fault(StandardFault.KILL, Target.ONE, List.of(node))
        .resolve(definition.id(), context.access.roles, null);
  }
}
