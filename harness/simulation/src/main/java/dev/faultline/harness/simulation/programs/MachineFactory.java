package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import java.io.IOException;

/** Creates the machines of a {@link ProgramCluster}'s nodes. */
public interface MachineFactory {

  /** Creates the machine for a node without starting its program. */
  NodeMachine machine(NodeMachine.Setup setup) throws EnvironmentException, IOException;

  /** Returns whether a random power failure may hit several machines at once. */
  default boolean sharesPowerFailures(SimulatorFaultRates rates) {
    return true;
  }
}
