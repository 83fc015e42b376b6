package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.DiskSettings;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.NodeWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A simulation outside any run, with a fixed seed and no faults. Its results are the same for all
 * runs.
 */
public record IsolatedSimulation(
    SimulationContext context, LoopbackNetwork network, SimulatedClock clock) {
  private static final Seed SEED = new Seed(0);

  /**
   * Creates a simulation without machines.
   *
   * @param inputs see {@link SimulationContext#inputDirectories}
   * @param onNondeterminism receives each reason why another run may differ
   * @param onHostFile receives each file of the host that a program used
   */
  public static IsolatedSimulation create(
      Path logDirectory,
      List<Path> inputs,
      Consumer<String> onNondeterminism,
      Consumer<Path> onHostFile) {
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
            logDirectory,
            inputs,
            DiskSettings.standard(/* tracksWrites= */ false),
            Optional.empty());
    SimulatedNetwork links =
        new SimulatedNetwork(scheduler, context.randomStream("network"), noFaults);
    LoopbackNetwork network = new LoopbackNetwork(scheduler, links, scheduler::nowNanos);
    SimulatedClock clock = new SimulatedClock(noFaults, context.randomStream("clock"));
    return new IsolatedSimulation(context, network, clock);
  }

  /**
   * Starts a machine, and kills it once {@code isDone}, when nothing can run, or after a virtual
   * {@code timeout}.
   */
  public void run(NodeMachine machine, Duration timeout, BooleanSupplier isDone)
      throws IOException {
    VirtualScheduler scheduler = context.scheduler();
    machine.start();
    try {
      boolean isRunnable = true;
      while (isRunnable && !isDone.getAsBoolean() && scheduler.nowNanos() < timeout.toNanos()) {
        isRunnable = scheduler.runNext();
      }
    } finally {
      machine.kill();
    }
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
