package dev.faultline.harness.cluster;

import dev.faultline.harness.commands.CommandPlace;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.Cluster;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A cluster, as a run sees it. Safe for use by several threads. */
public interface ManagedCluster extends Cluster, AutoCloseable {

  /** Returns what leads to each node, for clients in the harness. */
  Map<String, ClientEndpoint> clientEndpoints();

  /**
   * Returns clients of {@code system}, of which this is a cluster; each of their calls is over
   * after {@code timeout}.
   */
  default ClientFactory clients(SystemUnderTest system, Duration timeout) {
    return system.clientsOf(clientEndpoints(), timeout);
  }

  /**
   * Asks {@code node} for the metrics that it serves, in Prometheus' text format; exceptionally if
   * it serves none, or does not begin to answer within {@code timeout}.
   */
  CompletionStage<String> metrics(String node, Duration timeout);

  /**
   * Looks whether {@code node} is fit to serve, which is asked before a run begins; completes
   * exceptionally with what is wrong. Where the system has no health check of its own, nothing is.
   */
  CompletionStage<Void> checkHealth(String node);

  /**
   * Asks the nodes which version of their system they run; several are divided by commas, and nodes
   * that do not answer are left out. Empty if no node tells.
   */
  CompletionStage<Optional<String>> version();

  /**
   * Returns {@code node} as a user's own fault finds it now; exceptionally if none can reach it.
   */
  default CompletionStage<FaultedNode> faulted(String node) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(node + " cannot be reached from outside the cluster"));
  }

  /**
   * Says whether {@code node} may end by itself from now on, because of {@code fault}, which is
   * told of else. It may as long as any fault has it so.
   */
  default CompletionStage<Void> mayEnd(String node, String fault, boolean may) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("no fault may end " + node));
  }

  /** Carries out what may block, where it finds the nodes. */
  default <T> CompletionStage<T> carryOut(Callable<T> task) {
    return BlockingProbe.ask(task);
  }

  /**
   * Returns the files to which its programs append assertions, by the name of each program. None
   * need be there.
   */
  default Map<String, Path> assertions() {
    return Map.of();
  }

  /** Returns where its nodes, or what runs beside them, have test commands. */
  default List<CommandPlace> commandPlaces() {
    return List.of();
  }

  /** Starts every node. Completes when all of them run, which is before they are ready. */
  CompletionStage<Void> startAll();

  /**
   * Ends every node and takes away everything that was made for the cluster; the nodes' logs are
   * complete then. Idempotent; blocks.
   *
   * @throws IOException if something is left; everything was tried
   */
  @Override
  void close() throws IOException;
}
