package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The simulator for unmodified Linux programs. {@link NodePrograms} runs the nodes.
 *
 * @param images provides the images of the nodes that run in containers
 * @param clients runs the system's clients and probes
 * @param javaNodes the nodes that run as Java programs on the threads of {@code clients} instead
 * @param selectionNote a message that explains to the user why this simulator was chosen
 */
public record LinuxSimulator(
    SystemDescription system,
    SystemOptions options,
    ImageResolver images,
    ClientHost.Provider clients,
    List<String> javaNodes,
    String selectionNote)
    implements Simulator {

  @Override
  public Platform platform() {
    return Platform.LINUX_SIMULATOR;
  }

  @Override
  public boolean needsPatchedJvm() {
    return clients.needsPatchedJvm();
  }

  @Override
  public Instant epoch() {
    return ProgramCluster.EPOCH;
  }

  @Override
  public VirtualCluster create(List<String> nodes, SimulationContext context)
      throws EnvironmentException, IOException {
    ClientHost host = clients.create(system, context);
    ProgramCluster cluster =
        new ProgramCluster(
            system, options, images, platform(), context, host, openScratchFolder(context.seed()));
    cluster.prepare(
        nodes,
        javaNodes,
        setup ->
            javaNodes.contains(setup.node())
                ? host.javaMachine(setup)
                : cluster.linuxMachines().machine(setup),
        selectionNote);
    return cluster;
  }

  @Override
  public SimulationLoop newLoop(
      VirtualScheduler scheduler, Supplier<Optional<VirtualCluster>> cluster) {
    return clients.newLoop(scheduler);
  }

  private ScratchFolder openScratchFolder(Seed seed) throws EnvironmentException, IOException {
    boolean hasImages =
        system.exampleLayout().nodes().stream()
            .anyMatch(node -> system.simulatedImageOf(node, options).isPresent());
    return hasImages
        ? ScratchFolder.open(NodePrograms.require().containerScratchParent(), seed)
        : ScratchFolder.open(seed);
  }
}
