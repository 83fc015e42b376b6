package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.KILL;

import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.plan.FaultSequence;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adds one or two of a system's maintenance operations to some runs. They are most likely in runs
 * with crashes or snapshots, since the plan then makes those coincide with them.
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
    List<FaultSpec> faults = run.faults();
    boolean mayCoincide =
        run.hasOneNode()
            || faults.contains(KILL.any())
            || faults.contains(SearchSpace.POWER_CUT)
            || run.hasEndCondition();
    if (run.draws(mayCoincide ? "maintenance-with-crashes" : "maintenance")) {
      random
          .ints(2, 0, operations.size())
          .distinct()
          .forEach(index -> run.addFault(operations.get(index)));
    }
  }
}
