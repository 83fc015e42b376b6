package dev.faultline.harness.hunt;

import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.plan.FaultSequence;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adds one or two of a system's maintenance operations to some runs, and all to a {@link
 * CrashSurvey}. The plan makes them coincide with any crashes and snapshots.
 */
record MaintenanceMix(List<FaultSpec> operations) implements Modifier {

  @Override
  public void apply(RunDraft run) {
    RandomGenerator random = run.random("maintenance");
    if (run.hasSequence(FaultSequence.FAILED_MAINTENANCE)) {
      random
          .ints(0, operations.size())
          .distinct()
          .limit(Math.min(2, operations.size()))
          .forEach(index -> run.addFault(operations.get(index)));
      return;
    }
    if (run.isCalm) {
      operations.forEach(run::addFault);
    } else if (run.draws("maintenance")) {
      random
          .ints(2, 0, operations.size())
          .distinct()
          .forEach(index -> run.addFault(operations.get(index)));
    }
  }
}
