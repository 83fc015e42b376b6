package dev.faultline.examples.microraft;

import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.workloads.client.ClientFactory;
import java.time.Duration;
import java.util.Map;

/** A key-value store replicated by MicroRaft. It runs only in simulation. */
public final class MicroRaftSystem implements SimulatedSystem {

  @Override
  public String name() {
    return "microraft";
  }

  @Override
  public String description() {
    return "a key-value store replicated by MicroRaft 0.9, only simulated";
  }

  @Override
  public SimulatedNode simulate(SimulatedMachine machine, SystemOptions options) {
    return new MicroRaftNode(machine, options);
  }

  @Override
  public ClientFactory simulatedClients(
      Map<String, SimulatedConnection> connections, Duration timeout) {
    return new MicroRaftClients(connections, timeout);
  }
}
