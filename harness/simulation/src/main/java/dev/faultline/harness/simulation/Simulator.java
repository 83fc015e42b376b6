package dev.faultline.harness.simulation;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.Narrator;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs clusters of one system in virtual time. There are three simulators: {@link
 * InProcessSimulator}, one for unmodified Java servers, and one for unmodified Linux programs. The
 * choice is made once, when a run is prepared. Instances are immutable.
 */
public interface Simulator {

  /** Returns this simulator's entry in the capability table. */
  Platform platform();

  /**
   * Returns whether the nodes are unmodified programs. These write logs and data to real files, and
   * their runs must not overlap within a JVM.
   */
  default boolean runsPrograms() {
    return platform() != Platform.IN_PROCESS_SIMULATOR;
  }

  /** Returns whether runs require a JVM with patched JDK classes, and this JVM is not one. */
  boolean needsPatchedJvm();

  /** Returns the wall-clock time at which every run starts. */
  Instant epoch();

  /** Returns a narrator for one run, if the system has its own. */
  default Optional<Narrator> newNarrator() {
    return Optional.empty();
  }

  /** Returns the coverage points that the nodes can reach, each as a short description. */
  default List<String> coveragePoints() {
    return List.of();
  }

  /** Returns alternative node arguments, of which a hunt picks one for each run. */
  default List<String> variants() {
    return List.of();
  }

  /**
   * Creates a cluster without starting its nodes.
   *
   * @throws EnvironmentException if the system's nodes cannot be simulated
   */
  VirtualCluster create(List<String> nodes, SimulationContext context)
      throws EnvironmentException, IOException;

  /**
   * Creates the event loop of a run.
   *
   * @param cluster supplies the run's cluster, once it exists; called from any thread
   */
  SimulationLoop newLoop(VirtualScheduler scheduler, Supplier<Optional<VirtualCluster>> cluster);
}
