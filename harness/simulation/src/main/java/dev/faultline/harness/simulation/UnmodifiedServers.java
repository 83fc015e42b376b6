package dev.faultline.harness.simulation;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.programs.NodePrograms;
import java.util.Optional;

/** The former entry point of the host check, until its last caller uses {@link NodePrograms}. */
public interface UnmodifiedServers {

  static Optional<UnmodifiedServers> find() {
    return Optional.of(() -> NodePrograms.require("").checkMachine());
  }

  void checkForLinuxPrograms() throws EnvironmentException;
}
