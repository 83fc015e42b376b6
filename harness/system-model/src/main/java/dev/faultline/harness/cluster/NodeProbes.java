package dev.faultline.harness.cluster;

import com.google.common.collect.Maps;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queries a cluster's nodes for their status, health, metrics, clocks and version, using the
 * system's own probes. Thread-safe and non-blocking.
 */
public final class NodeProbes implements AutoCloseable {

  /** The timeout of a probe. */
  public static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final int STATUS_OK = 200;
  private static final String CLOCK_PATH = "/clock";

  /** A node that answers within this time is not paused, even if its process seems to be. */
  private static final Duration PAUSE_PROBE_TIMEOUT = Duration.ofMillis(250);

  /** The timeout for setting a clock, which also allows for a node that was just resumed. */
  private static final Duration SET_CLOCK_TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_SET_CLOCK_ATTEMPTS = 20;

  private final SystemDescription system;
  private final Map<String, InetSocketAddress> clientAddresses;
  private final Map<String, InetSocketAddress> metrics;
  private final SystemUnderTest.@Nullable StatusProbe statusProbe;

  /** The client for the nodes' metrics and clock endpoints. Created on first use. */
  private @Nullable HttpClient http;

  /**
   * Creates probes for the nodes of {@code system}.
   *
   * @param clientAddresses each node's client address
   * @param metrics each node's metrics address, if it serves metrics
   */
  public NodeProbes(
      SystemDescription system,
      Map<String, InetSocketAddress> clientAddresses,
      Map<String, InetSocketAddress> metrics) {
    this(
        system,
        clientAddresses,
        metrics,
        RoleStatusProbe.of(system, clientAddresses, RoleStatusProbe::open));
  }

  /** Creates probes that use {@code statusProbe} instead of the system's own status probe. */
  public NodeProbes(
      SystemDescription system,
      Map<String, InetSocketAddress> clientAddresses,
      Map<String, InetSocketAddress> metrics,
      SystemUnderTest.@Nullable StatusProbe statusProbe) {
    this.system = system;
    this.clientAddresses = new LinkedHashMap<>(clientAddresses);
    this.metrics = new LinkedHashMap<>(metrics);
    this.statusProbe = statusProbe;
  }

  /** See {@link dev.faultline.nemeses.Cluster#status}. */
  public CompletionStage<NodeStatus> status(String node) {
    return status(node, TIMEOUT);
  }

  /**
   * Queries the status of {@code node}. Completes exceptionally if there is no response within
   * {@code timeout}.
   */
  public CompletionStage<NodeStatus> status(String node, Duration timeout) {
    return statusProbe == null
        ? CompletableFuture.failedFuture(
            new UnsupportedOperationException(
                "the nodes of " + system.name() + " do not tell how they stand"))
        : statusProbe.status(node, timeout);
  }

  /**
   * Confirms an observed {@code condition}: if the system has a status probe, {@code node} counts
   * as paused only if it also fails to respond. Connecting is not a sufficient test, because the
   * kernel accepts connections for a paused process.
   */
  public CompletionStage<NodeCondition> confirmCondition(String node, NodeCondition condition) {
    return condition == NodeCondition.PAUSED && statusProbe != null
        ? status(node, PAUSE_PROBE_TIMEOUT)
            .handle((status, _) -> status == null ? NodeCondition.PAUSED : NodeCondition.RUNNING)
        : CompletableFuture.completedFuture(condition);
  }

  /** See {@link ManagedCluster#checkHealth}. */
  public CompletionStage<Void> checkHealth(String node) {
    InetSocketAddress client = clientAddresses.get(node);
    return client == null
        ? CompletableFuture.failedFuture(new IllegalArgumentException("no node " + node))
        : system
            .roleOf(node)
            .probes()
            .checkHealth(client, Optional.ofNullable(metrics.get(node)), TIMEOUT);
  }

  /** See {@link ManagedCluster#metrics}. */
  public CompletionStage<String> metrics(String node, Duration timeout) {
    return sendToMetricsPort(node, "/metrics", HttpRequest.newBuilder().timeout(timeout));
  }

  /** See {@link dev.faultline.nemeses.Cluster#readClock}. */
  public CompletionStage<ClockReading> readClock(String node) {
    long sentNanos = System.nanoTime();
    return sendToMetricsPort(node, CLOCK_PATH, HttpRequest.newBuilder().timeout(TIMEOUT))
        .thenApply(body -> {
          long halfRoundTripNanos = (System.nanoTime() - sentNanos) / 2;
          return new ClockReading(
              sentNanos + halfRoundTripNanos,
              halfRoundTripNanos,
              Long.parseLong(body.strip()),
              Duration.ZERO);
        });
  }

  /** See {@link dev.faultline.nemeses.Cluster#setClock}. */
  public CompletionStage<Void> setClock(String node, ClockState state) {
    return setClock(node, state.rate(), MAX_SET_CLOCK_ATTEMPTS);
  }

  /**
   * Sets the clock rate, retrying while the node refuses connections because it is starting. A
   * starting node already has the normal rate.
   */
  private CompletionStage<Void> setClock(String node, double rate, int attemptsLeft) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder().timeout(SET_CLOCK_TIMEOUT).POST(BodyPublishers.noBody());
    return sendToMetricsPort(node, CLOCK_PATH + "?rate=" + rate, request)
        .<Void>thenApply(_ -> null)
        .exceptionallyCompose(error -> {
          boolean isStarting = error.getCause() instanceof ConnectException;
          if (isStarting && rate == 1) {
            return CompletableFuture.completedFuture(null);
          }
          // The executor is not a constant, because it would retain the pool of the first simulated
          // run.
          return isStarting && attemptsLeft > 1
              ? CompletableFuture.supplyAsync(
                      () -> setClock(node, rate, attemptsLeft - 1),
                      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS))
                  .thenCompose(retry -> retry)
              : CompletableFuture.failedFuture(error);
        });
  }

  private CompletionStage<String> sendToMetricsPort(
      String node, String path, HttpRequest.Builder request) {
    InetSocketAddress address = metrics.get(node);
    if (address == null) {
      return CompletableFuture.failedFuture(new IOException(node + " serves no metrics"));
    }
    URI uri = URI.create("http://" + NodeAddresses.text(address) + path);
    return http()
        .sendAsync(request.uri(uri).build(), BodyHandlers.ofString())
        .thenApply(response -> {
          if (response.statusCode() != STATUS_OK) {
            throw new CompletionException(
                new IOException(uri + " answers with status " + response.statusCode()));
          }
          return response.body();
        });
  }

  private synchronized HttpClient http() {
    if (http == null) {
      http = HttpClient.newHttpClient();
    }
    return http;
  }

  /** See {@link ManagedCluster#version}. */
  public CompletionStage<Optional<String>> version() {
    if (statusProbe == null) {
      return BlockingProbe.ask(() -> system.version(clientAddresses));
    }
    return reportedVersions(statusProbe, clientAddresses.keySet())
        .thenCompose(reported ->
            reported.isEmpty()
                ? BlockingProbe.ask(() -> system.version(clientAddresses))
                : CompletableFuture.completedFuture(reported));
  }

  /** See {@link dev.faultline.nemeses.Cluster#version(String)}. */
  public CompletionStage<Optional<String>> version(String node) {
    CompletionStage<Optional<String>> reported =
        statusProbe == null
            ? CompletableFuture.completedFuture(Optional.empty())
            : statusProbe.version(node, TIMEOUT);
    // The version in a system file is that of the whole cluster before any upgrade.
    boolean isDeclared = system.info().version().isPresent();
    return reported.thenCompose(version ->
        version.isPresent() || isDeclared
            ? CompletableFuture.completedFuture(version)
            : BlockingProbe.ask(
                () -> system.version(Maps.filterKeys(clientAddresses, node::equals))));
  }

  /** Returns the distinct versions that {@code nodes} report, separated by commas, if any do. */
  public static CompletionStage<Optional<String>> reportedVersions(
      SystemUnderTest.StatusProbe statusProbe, Collection<String> nodes) {
    CompletableFuture<TreeSet<String>> versions =
        CompletableFuture.completedFuture(new TreeSet<>());
    for (String node : nodes) {
      versions =
          versions.thenCombine(
              statusProbe.version(node, TIMEOUT).exceptionally(_ -> Optional.empty()),
              (known, version) -> {
                version.ifPresent(known::add);
                return known;
              });
    }
    return versions.thenApply(
        known -> known.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", known)));
  }

  @Override
  public synchronized void close() {
    if (http != null) {
      http.shutdownNow();
    }
    if (statusProbe != null) {
      statusProbe.close();
    }
  }
}
