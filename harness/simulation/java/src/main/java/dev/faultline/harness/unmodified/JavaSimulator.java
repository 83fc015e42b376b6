package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.simulation.programs.MachineFactory;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.programs.ProgramCluster;
import dev.faultline.harness.simulation.programs.ScratchFolder;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The simulator for unmodified Java servers. The nodes run in this JVM, and share its thread
 * scheduler with the clients.
 */
record JavaSimulator(SystemDescription system, SystemOptions options) implements Simulator {

  @Override
  public Platform platform() {
    return Platform.JAVA_SIMULATOR;
  }

  @Override
  public boolean needsPatchedJvm() {
    return JavaClientHost.PROVIDER.needsPatchedJvm();
  }

  @Override
  public Instant epoch() {
    return ProgramCluster.EPOCH;
  }

  @Override
  public VirtualCluster create(List<String> nodes, SimulationContext context)
      throws EnvironmentException, IOException {
    JavaClientHost host = JavaClientHost.create(system, context);
    ProgramCluster cluster =
        new ProgramCluster(
            system,
            options,
            ImageResolver.NONE,
            platform(),
            context,
            host,
            ScratchFolder.open(context.seed()));
    cluster.prepare(
        nodes,
        system.layoutOf(nodes).nodes(),
        new Machines(host),
        "nodes run as Java programs inside Faultline's JVM");
    return cluster;
  }

  private record Machines(JavaClientHost host) implements MachineFactory {

    @Override
    public NodeMachine machine(NodeMachine.Setup setup) throws EnvironmentException, IOException {
      return host.javaMachine(setup);
    }

    @Override
    public boolean sharesPowerFailures(SimulatorFaultRates settings) {
      return settings.rate(SimulatorFault.CRASH_AFTER_WRITE) > 0;
    }
  }

  @Override
  public SimulationLoop newLoop(
      VirtualScheduler scheduler, Supplier<Optional<VirtualCluster>> cluster) {
    return new CarrierLoop(scheduler);
  }
}
