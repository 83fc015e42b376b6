package dev.faultline.harness.existing;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.DirectLinks;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeProbes;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.client.ProgramDriver;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A cluster that someone else operates. Its nodes are neither started nor stopped, and every client
 * comes from a {@link Keyspace} that confines it to the run's own data.
 */
public final class ExistingCluster implements ManagedCluster {

  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  private final ClusterLayout layout;
  private final Map<String, InetSocketAddress> endpoints;
  private final Keyspace keyspace;
  private final RunLedger ledger;
  private final NodeProbes probes;
  private boolean isClosed;

  private ExistingCluster(
      ClusterLayout layout,
      Map<String, InetSocketAddress> endpoints,
      Keyspace keyspace,
      RunLedger ledger) {
    this.layout = layout;
    this.endpoints = endpoints;
    this.keyspace = keyspace;
    this.ledger = ledger;
    this.probes = new NodeProbes(layout.system(), endpoints, Map.of());
  }

  /**
   * Checks, without contacting the cluster, that the system file's statements or requests can be
   * confined to the run's own data.
   *
   * @throws UserError naming the first one that cannot
   */
  public static void validate(SystemDescription system) {
    var _ = keyspaceOf(system, KeySweeper.newPrefix("check"));
  }

  /**
   * Returns the cluster whose nodes serve clients at {@code endpoints}.
   *
   * @param source identifies the system, so that a later run can clean up after a crash
   * @throws EnvironmentException if the system's clients cannot be confined to a key prefix
   */
  public static ManagedCluster of(
      ClusterLayout layout,
      KeySweeper.SystemSource source,
      List<InetSocketAddress> endpoints,
      RunLedger ledger)
      throws IOException, EnvironmentException {
    String prefix = KeySweeper.newPrefix(ledger.id());
    Keyspace keyspace =
        keyspaceOf(layout.system(), prefix)
            .orElseThrow(() ->
                new EnvironmentException(
                    "cannot test %s with --cluster existing: its clients could overwrite data that is already there"
                        .formatted(layout.system().name()),
                    "An SQL system needs 'tables'. An HTTP system needs 'remove' and must have no"
                        + " custom operations. A Java driver needs remove(prefix, node) or"
                        + " withKeyPrefix(prefix). See docs/how-to/existing-cluster.md."));
    Map<String, InetSocketAddress> endpointsByNode = new LinkedHashMap<>();
    layout
        .nodes()
        .forEach(node -> endpointsByNode.put(node, endpoints.get(endpointsByNode.size())));
    KeySweeper.register(ledger, prefix, endpoints, source);
    return new ExistingCluster(layout, endpointsByNode, keyspace, ledger);
  }

  /** Returns the keys under {@code prefix}; empty if the clients cannot be confined to them. */
  static Optional<Keyspace> keyspaceOf(SystemDescription system, String prefix) {
    return system.driver() instanceof ProgramDriver driver
        ? Optional.of(ProgramKeyspace.of(driver, prefix))
        : system.driver().withKeyPrefix(prefix);
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    return new LinkedHashMap<>(Maps.transformValues(endpoints, ClientEndpoint.Address::new));
  }

  @Override
  public ClientFactory clients(SystemDescription system, Duration timeout) {
    if (keyspace instanceof ProgramKeyspace keys) { // Only the given system has running processes.
      return keyspaceOf(system, keys.prefix()).orElseThrow().clients(endpoints, timeout);
    }
    return keyspace.clients(endpoints, timeout);
  }

  @Override
  public CompletionStage<String> metrics(String node, Duration timeout) {
    return probes.metrics(node, timeout);
  }

  @Override
  public CompletionStage<Void> checkHealth(String node) {
    return probes.checkHealth(node);
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return probes.version();
  }

  @Override
  public List<String> nodes() {
    return layout.nodes();
  }

  @Override
  public Set<Capability> capabilities() {
    return new CapabilityTable(Platform.EXISTING, layout.links(), layout.system(), false)
        .capabilities();
  }

  /** Returns the node as a custom fault sees it, with only its name and address. */
  @Override
  public CompletionStage<FaultedNode> faultTarget(String node) {
    InetSocketAddress endpoint = address(node);
    NodeAddresses addresses =
        new NodeAddresses(
            node,
            endpoint,
            endpoint,
            endpoint,
            endpoint,
            endpoints,
            Optional.empty(),
            "",
            endpoints);
    return CompletableFuture.completedFuture(
        new FaultedNode(addresses, Map.of(), true, Optional.empty()));
  }

  private InetSocketAddress address(String node) {
    InetSocketAddress address = endpoints.get(node);
    if (address == null) {
      throw new IllegalArgumentException("unknown node '" + node + "'");
    }
    return address;
  }

  /** Does nothing, because the cluster's operator is responsible for restarting nodes. */
  @Override
  public CompletionStage<Void> setExitAllowed(String node, String fault, boolean allowed) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> startAll() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> start(String node) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> kill(String node) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> pause(String node) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("cannot pause a node of an existing cluster"));
  }

  @Override
  public CompletionStage<Void> resume(String node) {
    return CompletableFuture.completedFuture(null);
  }

  /** Reports a node as running if it accepts TCP connections, and as down otherwise. */
  @Override
  public CompletionStage<NodeCondition> condition(String node) {
    return BlockingProbe.ask(() -> {
      try (Socket socket = new Socket()) {
        socket.connect(address(node), CONNECT_TIMEOUT_MILLIS);
        return NodeCondition.RUNNING;
      } catch (IOException _) {
        return NodeCondition.DOWN;
      }
    });
  }

  @Override
  public CompletionStage<NodeStatus> status(String node) {
    return probes.status(node);
  }

  @Override
  public CompletionStage<Long> shapeLinks(Map<Link, LinkState> states) {
    return new DirectLinks(layout.system(), endpoints).shape(states);
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(
            "cannot probe the link " + link + " of an existing cluster"));
  }

  /** Removes the run's data. If that fails, the ledger is kept so that the next run retries. */
  @Override
  public synchronized void close() throws IOException {
    if (!isClosed) {
      isClosed = true;
      probes.close();
      try {
        keyspace.remove(endpoints);
      } catch (IOException e) {
        ledger.retain();
        Throwable[] reasons = e.getSuppressed();
        throw new IOException(
            e.getMessage() + "; the next run will try again", reasons.length == 0 ? e : reasons[0]);
      }
    }
  }
}
