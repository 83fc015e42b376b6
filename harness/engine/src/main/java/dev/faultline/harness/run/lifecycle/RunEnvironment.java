package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.history.History;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.loop.BlockingTasks;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StuckRunException;
import dev.faultline.harness.run.health.LogTail;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.results.RunSummary.HarnessHealth;
import dev.faultline.results.compare.RunMetric;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Supplies a run with time, threads and the cluster. A run obtains all of these through this
 * interface, so that it can also execute in virtual time.
 */
public interface RunEnvironment extends AutoCloseable {

  Scheduler scheduler();

  /**
   * Blocks until {@code stage} completes and returns its result. This is the only place where a run
   * blocks.
   *
   * @throws EnvironmentException if the stage failed with one; an {@link IOException} is rethrown
   *     likewise
   */
  <T> T await(CompletionStage<T> stage) throws EnvironmentException, IOException;

  /**
   * Like {@link #await}, but returns empty if the run is abandoned, which only a simulation can be.
   *
   * @throws StuckRunException if the run cannot end, or does not end soon after an interruption;
   *     the cluster has then been stopped
   */
  default <T> Optional<T> awaitUnlessAbandoned(
      CompletionStage<T> stage, Interruptions interruptions)
      throws EnvironmentException, IOException {
    return Optional.of(await(stage));
  }

  /**
   * Returns the executor for blocking tasks. By default they run inline, since nothing blocks in
   * virtual time.
   */
  default BlockingTasks blocking() {
    return new BlockingTasks(scheduler(), Runnable::run);
  }

  /** Returns the wall clock, which lets users correlate a history with logs. */
  InstantSource wallClock();

  /** Records a remark that helps to find out what the harness was doing if it is killed. */
  default void recordInLedger(String message) {}

  /**
   * Creates a cluster without starting its nodes. Called once for each attempt to start the
   * cluster. Blocks.
   *
   * @param events notified of events that the harness did not cause, such as node exits
   * @throws EnvironmentException if the machine lacks a prerequisite
   */
  ManagedCluster createCluster(ClusterEvents events) throws EnvironmentException, IOException;

  /** Returns the locations of test commands for the running {@code cluster}. */
  default List<CommandRunner> commandRunners(ManagedCluster cluster) {
    return cluster.commandRunners();
  }

  /**
   * Creates the launcher of the system's client program, which the caller must close. May block.
   */
  default ClientLauncher clientLauncher() throws EnvironmentException, IOException {
    throw new UnsupportedOperationException("this environment cannot run programs");
  }

  /** Returns the files to which programs append assertions; see {@link ManagedCluster}. */
  default Map<String, Path> assertions(ManagedCluster cluster) {
    return cluster.assertions();
  }

  /**
   * Returns whether a node's exit during startup is evidence of a bug in the system, in which case
   * the run continues in order to report it. Otherwise the exit only means that the cluster failed
   * to start.
   */
  default boolean isEvidenceOfBug(NodeExit startupExit) {
    return false;
  }

  /** Returns the parent of the nodes' log directories; empty if the run keeps no logs. */
  Optional<Path> logDirectory();

  /** Returns the log of {@code node} in the most recently created cluster. */
  LogTail log(String node);

  /** Returns the file with that log. It does not exist if the node is not a program. */
  Path logFile(String node);

  /**
   * Returns the load average per processor; 0 in virtual time, where tasks do not compete for
   * processors.
   */
  default double loadPerProcessor() {
    return 0;
  }

  /** Returns troubleshooting advice for a cluster that does not become ready. */
  String startupAdvice();

  /** Called when the cluster is ready, just before the clients start. */
  void beforeClientsStart() throws IOException;

  /**
   * Returns until when simulator faults that the history does not store may have caused an outage;
   * {@link Long#MIN_VALUE} if there were none.
   */
  default long backgroundFaultsUntilNanos() {
    return Long.MIN_VALUE;
  }

  /** Stops the background faults of simulated programs for the rest of the run. Idempotent. */
  default void stopBackgroundFaults() {}

  /**
   * Returns until when the simulator has dropped or delayed messages of in-process nodes; {@link
   * Long#MIN_VALUE} if it never has.
   */
  default long messageFaultsUntilNanos() {
    return Long.MIN_VALUE;
  }

  /** Called just before all faults are healed. */
  default void beforeHealing() {}

  /** Called after the final reads, just before the clients and the cluster are shut down. */
  default void beforeShutdown() {}

  /** Returns the harness's own scheduling delays and GC pauses since the clients started. */
  default HarnessHealth health() {
    return new HarnessHealth(0, 0, 0);
  }

  /**
   * Returns the performance metrics of the run that recorded {@code history}; empty unless time is
   * virtual.
   */
  default Map<RunMetric, Double> performanceMetrics(History history) {
    return Map.of();
  }

  @Override
  default void close() throws IOException {}

  /** Returns the call sites that simulated programs have reached, the rarest first. */
  default List<SiteCount> callSites() {
    return List.of();
  }

  /**
   * Returns the random stalls of simulated threads, with their times on the clock of {@code
   * history}.
   */
  default List<ThreadStall> threadStalls(History history) {
    return List.of();
  }
}
