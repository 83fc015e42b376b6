package dev.faultline.harness.simulation;

import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.Narrator;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The simulator for a system that is written for simulation. Its nodes run on the event loop. */
public record InProcessSimulator(SimulatedSystem system, SystemOptions options)
    implements Simulator {

  /**
   * The CPU time after which a node's handling of one event counts as a hang. It normally takes
   * microseconds.
   */
  private static final Duration MAX_EVENT_TIME = Duration.ofSeconds(10);

  @Override
  public Platform platform() {
    return Platform.IN_PROCESS_SIMULATOR;
  }

  @Override
  public boolean needsPatchedJvm() {
    return false;
  }

  @Override
  public Instant epoch() {
    return Instant.EPOCH;
  }

  @Override
  public Optional<Narrator> newNarrator() {
    return system.newNarrator();
  }

  @Override
  public List<String> coveragePoints() {
    return SimulatedCluster.coveragePointsOf(system);
  }

  @Override
  public List<String> variants() {
    return system.variants();
  }

  @Override
  public VirtualCluster create(List<String> nodes, SimulationContext context) {
    VirtualScheduler scheduler = context.scheduler();
    return new SimulatedCluster(
        system,
        options,
        nodes,
        scheduler,
        Branch.reseedingRandom(
            scheduler, context.seed().fork("machines").random(), context.branches()),
        context.faultRates(),
        context.events(),
        context.watch());
  }

  @Override
  public SimulationLoop newLoop(
      VirtualScheduler scheduler, Supplier<Optional<VirtualCluster>> cluster) {
    return new SimulationLoop(
        scheduler,
        MAX_EVENT_TIME,
        trace -> cluster.get().flatMap(live -> live.failHungNode(trace)));
  }
}
