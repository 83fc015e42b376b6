package dev.faultline.harness.scenario;

import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.nemeses.plan.SequencePlan;
import java.util.List;

/** Plans the fault sequences of a scenario. This needs neither its system nor a cluster. */
public record ScenarioSequences(Scenario scenario) {
  /** Generates the steps from the scenario's seed; see {@link SequencePlan#generate}. */
  public SequencePlan.Generated generate(List<CustomFault> maintenance) {
    FaultSettings faults = scenario.faults();
    return SequencePlan.generate(
        faults.sequences(),
        maintenance,
        new SequencePlan.Settings(
            scenario.cluster().nodes(),
            scenario.cluster().options().electionTimeout(),
            scenario.load().duration(),
            !scenario.simulatorFaults().disabled().contains(SimulatorFault.POWER_LOSS),
            faults
                .until()
                .filter(EndCondition.Writes.class::isInstance)
                .map(EndCondition.Writes.class::cast),
            faults.duration()),
        scenario.seed().fork("sequences").random());
  }

  /** Returns the sequences at the end of the requested list for which the run is too short. */
  public List<FaultSequence> omitted() {
    if (scenario.faults().sequences().isEmpty() || scenario.faults().plan().isPresent()) {
      return List.of();
    }
    try {
      return generate(List.of()).omitted();
    } catch (PlanException _) {
      return List.of(); // Setting up the run refuses this scenario, and says why.
    }
  }
}
