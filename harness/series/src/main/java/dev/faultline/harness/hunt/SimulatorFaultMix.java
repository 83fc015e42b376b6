package dev.faultline.harness.hunt;

import dev.faultline.harness.simulation.SimulatorFault;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Enables optional simulator faults, other than the thread stalls of Linux programs.
 *
 * @param runsOnlyPrograms whether all systems that get the runs are unmodified programs
 */
record SimulatorFaultMix(boolean runsOnlyPrograms) implements Modifier {
  private static final List<SimulatorFault> JAVA_SERVER_FAULTS =
      List.of(
          SimulatorFault.THREAD_STALLS,
          SimulatorFault.CRASH_AFTER_WRITE,
          SimulatorFault.STATIC_FIELD_RACES);

  private static final List<SimulatorFault> IN_PROCESS_FAULTS =
      List.of(
          SimulatorFault.IDLE_CLIENTS,
          SimulatorFault.CRASH_AFTER_WRITE,
          SimulatorFault.CONCURRENT_RECONFIGURATION,
          SimulatorFault.LEADER_CHURN);

  @Override
  public void apply(RunDraft run) {
    SearchSpace space = run.space();
    if (!space.isLinuxProgram()) {
      RandomGenerator random = run.random("asked for");
      String part = space.isInProcess() ? "in-process-faults" : "java-faults";
      for (SimulatorFault fault : space.isInProcess() ? IN_PROCESS_FAULTS : JAVA_SERVER_FAULTS) {
        if (run.weights().draws(part, random) && suits(fault, run)) {
          run.enable(fault);
          run.addPart(part);
        }
      }
    }
    // Some runs lack these, because peers that notice a failure at once fail over more often.
    if (runsOnlyPrograms
        && !space.faultsDisabled()
        && run.draws(SimulatorFault.HALF_OPEN_CONNECTIONS.label())) {
      run.enable(SimulatorFault.HALF_OPEN_CONNECTIONS);
    }
  }

  private static boolean suits(SimulatorFault fault, RunDraft run) {
    return (fault != SimulatorFault.CONCURRENT_RECONFIGURATION
            || run.space().allowsMembershipChanges())
        && (fault != SimulatorFault.CRASH_AFTER_WRITE || !run.space().faultsDisabled())
        && (fault == SimulatorFault.IDLE_CLIENTS || !run.isLong);
  }
}
