package dev.faultline.harness.simulation;

import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.loop.WatchedLoop;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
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
  public List<String> coveragePoints() {
    return SimulatedCluster.coveragePointsOf(system);
  }

  @Override
  public List<String> variants() {
    return system.variants();
  }

  @Override
  public VirtualCluster create(List<String> nodes, Surroundings surroundings) {
    VirtualScheduler scheduler = surroundings.scheduler();
    return new SimulatedCluster(
        system,
        options,
        nodes,
        scheduler,
        Branch.along(
            scheduler, surroundings.seed().fork("machines").random(), surroundings.branches()),
        surroundings.settings(),
        surroundings.events(),
        surroundings.watch());
  }

  @Override
  public void runUntil(
      VirtualScheduler scheduler,
      Supplier<Optional<VirtualCluster>> cluster,
      BooleanSupplier isOver) {
    new WatchedLoop(
            scheduler,
            MAX_EVENT_TIME,
            trace -> cluster.get().flatMap(live -> live.failHungNode(trace)))
        .runUntil(isOver);
  }
}
