package dev.faultline.harness.cluster;

import com.google.common.collect.Maps;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.model.SystemDescription;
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
import java.util.concurrent.TimeoutException;

/**
 * A cluster as a run uses it, with client endpoints and lifecycle methods in addition to fault
 * injection. Thread-safe.
 */
public interface ManagedCluster extends Cluster, AutoCloseable {

  /** Returns the endpoint of each node, for clients in the harness. */
  Map<String, ClientEndpoint> clientEndpoints();

  /** Returns the endpoints of the nodes that the workload talks to. */
  default Map<String, ClientEndpoint> workloadEndpoints() {
    return Maps.filterKeys(clientEndpoints(), roles().clientNodes()::contains);
  }

  /**
   * Returns clients of this cluster, which runs {@code system}. Each of their calls completes
   * within {@code timeout}.
   */
  default ClientFactory clients(SystemDescription system, Duration timeout) {
    return system.clientsOf(clientEndpoints(), timeout);
  }

  /**
   * Fetches the metrics of {@code node} in Prometheus' text format. Completes exceptionally if it
   * serves none, or does not begin to respond within {@code timeout}.
   */
  CompletionStage<String> metrics(String node, Duration timeout);

  /**
   * Checks that {@code node} is ready to serve, before a run begins. Completes exceptionally if it
   * is unhealthy. Always succeeds if the system has no health check.
   */
  @Override
  CompletionStage<Void> checkHealth(String node);

  /**
   * Queries the nodes for their software version. Different versions are separated by commas, and
   * unresponsive nodes are skipped. Empty if no node reports a version.
   */
  CompletionStage<Optional<String>> version();

  /**
   * Returns the current view of {@code node} for a custom fault. Completes exceptionally if custom
   * faults cannot reach it.
   */
  default CompletionStage<FaultedNode> faultTarget(String node) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(node + " cannot be reached from outside the cluster"));
  }

  /**
   * Sets whether {@code fault} allows {@code node} to exit on its own. An exit is reported as
   * unexpected unless at least one fault allows it.
   */
  default CompletionStage<Void> setExitAllowed(String node, String fault, boolean allowed) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("no fault may end " + node));
  }

  /**
   * Runs a command in an environment from which it can reach the nodes. Fails with a {@link
   * java.util.concurrent.TimeoutException} if it had to be killed after {@code timeout}.
   */
  default CompletionStage<ExternalCommand.Result> run(
      List<String> arguments, Path directory, Duration timeout) {
    return runBlocking(() -> {
      try {
        return new ExternalCommand(arguments, timeout).directory(directory).run();
      } catch (ExternalCommand.TimedOutException e) {
        throw new TimeoutException(e.output());
      }
    });
  }

  /** Runs a task that may block, in an environment from which it can reach the nodes. */
  default <T> CompletionStage<T> runBlocking(Callable<T> task) {
    return BlockingProbe.ask(task);
  }

  /** Performs a maintenance operation on {@code node}, and fails as the operation does. */
  default CompletionStage<?> maintain(Maintenance operation, FaultedNode node) {
    return runBlocking(() -> {
      operation.begin(node);
      return true;
    });
  }

  /**
   * Returns the files to which the cluster's programs append assertions, by program name. The files
   * need not exist.
   */
  default Map<String, Path> assertions() {
    return Map.of();
  }

  /** Returns the locations of test commands in the cluster's nodes and supporting services. */
  default List<CommandRunner> commandRunners() {
    return List.of();
  }

  /** Starts every node. Completes when all are running, which may be before they are ready. */
  CompletionStage<Void> startAll();

  /**
   * Stops every node and removes all of the cluster's resources. The nodes' logs are complete
   * afterwards. Idempotent; blocks.
   *
   * @throws IOException if a resource could not be removed; all others were still attempted
   */
  @Override
  void close() throws IOException;
}
