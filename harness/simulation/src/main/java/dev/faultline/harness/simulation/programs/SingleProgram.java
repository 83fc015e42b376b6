package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One Linux program in a dedicated simulation, with a fixed seed and no faults.
 *
 * @param inputs see {@link SimulationContext#inputDirectories}
 * @param data its working directory, to which it may write
 * @param log the file that receives its output
 */
public record SingleProgram(String node, Launch launch, List<Path> inputs, Path data, Path log) {

  private static final Seed SEED = new Seed(0);

  /**
   * Returns the program's exit code; empty if it blocks forever or exceeds a virtual {@code
   * timeout}.
   *
   * @param onNondeterminism receives each reason why another run may differ
   * @param onHostFile receives each file of the host that the program used
   */
  public OptionalInt run(
      Duration timeout, Consumer<String> onNondeterminism, Consumer<Path> onHostFile)
      throws EnvironmentException, IOException {
    VirtualScheduler scheduler = new VirtualScheduler();
    SimulatorFaultRates noFaults = SimulatorFaultRates.CALM;
    SimulationContext context =
        new SimulationContext(
            scheduler,
            SEED,
            List.of(),
            noFaults,
            new Events(onNondeterminism, onHostFile),
            NodeWatch.NONE,
            log.resolveSibling(""),
            inputs,
            false,
            Optional.empty());
    SimulatedNetwork links =
        new SimulatedNetwork(scheduler, context.randomStream("network"), noFaults);
    LoopbackNetwork network = new LoopbackNetwork(scheduler, links, scheduler::nowNanos);
    SimulatedClock clock = new SimulatedClock(noFaults, context.randomStream("clock"));
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    try (NodePrograms.Machines machines = NodePrograms.require().begin(context, network)) {
      NodeMachine machine =
          machines.initializationMachine(
              new NodeMachine.Setup(
                  node, launch, data, data, log, clock, exit::complete, () -> {}));
      machine.start();
      try {
        boolean isRunnable = true;
        while (isRunnable && !exit.isDone() && scheduler.nowNanos() < timeout.toNanos()) {
          isRunnable = scheduler.runNext();
        }
      } finally {
        machine.kill();
      }
    }

    return exit.isDone() ? OptionalInt.of(exit.join()) : OptionalInt.empty();
  }

  /**
   * Passes warnings and host files on. The other events come from clusters, not from a single
   * machine.
   */
  private record Events(Consumer<String> onNondeterminism, Consumer<Path> onHostFile)
      implements ClusterEvents {
    @Override
    public void mayNotReproduce(String reason) {
      onNondeterminism.accept(reason);
    }

    @Override
    public void usedHostFile(Path file) {
      onHostFile.accept(file);
    }

    @Override
    public void exited(NodeExit exit) {}

    @Override
    public void lost(String reason) {}
  }
}
