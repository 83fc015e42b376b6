package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.CustomFault;
import java.util.function.Consumer;

/** Performs a maintenance operation. It ends by itself, and the step's duration is its timeout. */
final class MaintenanceInjector extends Injector {
  private final CustomFault operation;

  MaintenanceInjector(Step step, CustomFault operation) {
    super(step);
    this.operation = operation;
  }

  @Override
  void beforeStart() {
    context.log.markMaintenance(definition.id());
  }

  @Override
  void inject(ActiveFault fault) {
    String node = fault.targets().getFirst();
    context.log.applied(definition.id());
    context.access.call(
        () -> context.access.customFaults.perform(operation, node),
        definition.duration(),
        (_, error) -> {
          if (error == null) {
            finish(Effect.EFFECTIVE, "it finished");
          } else if (StageFailure.cause(error) instanceof Maintenance.RejectedException) {
            finish(Effect.SKIPPED, StageFailure.message(error));
          } else if (Defects.isProgrammingError(error)) {
            finish(Effect.INEFFECTIVE, "it threw " + StageFailure.cause(error));
          } else {
            finish(Effect.EFFECTIVE, "it did not finish: " + StageFailure.message(error));
          }
        });
    step.notifyStarted();
  }

  @Override
  void abort() {
    finish(Effect.EFFECTIVE, "the main phase ended before it finished");
  }

  private void finish(Effect effect, String outcome) {
    if (step.isActive()) {
      step.recordEffect(effect, outcome);
      step.stop();
    }
  }

  @Override
  void remove(ActiveFault fault, Consumer<ReconcileResult> onRemoved) {
    onRemoved.accept(ReconcileResult.OK); // An operation leaves nothing to undo.
  }
}
