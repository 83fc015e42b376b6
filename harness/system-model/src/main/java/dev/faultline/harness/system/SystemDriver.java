package dev.faultline.harness.system;

import dev.faultline.nemeses.NodeState;
import dev.faultline.workloads.client.ClientFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;

/**
 * The client side of a system: how to communicate with its nodes, but not how to start them. This
 * is the minimum that a user implements for a protocol that Faultline does not support.
 *
 * <p>A system file names the class under {@code client}. The class must be public and have a public
 * constructor that takes either no arguments or the system file's options as a map. Implementations
 * must be immutable and thread-safe.
 */
public interface SystemDriver {

  /**
   * Returns a driver configured with the {@code options} of its system file, whose values the user
   * may have overridden. A driver without options returns itself. Called only if the driver has no
   * constructor that takes the options.
   */
  default SystemDriver with(Map<String, String> options) {
    return this;
  }

  /**
   * Returns clients for the nodes at {@code endpoints}. Each of their calls must complete within
   * {@code timeout}.
   */
  ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout);

  /**
   * Returns clients for {@code endpoints}, which need not be sockets. This is the method that a run
   * calls. The default implementation requires each endpoint to be an {@linkplain
   * ClientEndpoint.Address address}.
   *
   * @throws IllegalArgumentException if this system does not support a node's kind of endpoint
   */
  default ClientFactory clientsOf(Map<String, ClientEndpoint> endpoints, Duration timeout) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    endpoints.forEach((node, endpoint) -> {
      if (!(endpoint instanceof ClientEndpoint.Address(InetSocketAddress address))) {
        throw new IllegalArgumentException(
            "clients of this system need a socket address, and " + node + " has none");
      }
      addresses.put(node, address);
    });
    return clients(addresses, timeout);
  }

  /**
   * Returns a keyspace that confines clients to the keys starting with {@code prefix}, or empty if
   * this driver cannot. {@code --cluster existing} requires one. {@code prefix} consists of
   * letters, digits, dots, dashes, underscores and slashes. This method must not contact the
   * system.
   */
  default Optional<Keyspace> withKeyPrefix(String prefix) {
    return Optional.empty();
  }

  /**
   * Returns a driver whose clients and probes use TLS and present the certificate of {@code
   * context}; empty if TLS is not supported.
   */
  default Optional<? extends SystemDriver> withTls(SSLContext context) {
    return Optional.empty();
  }

  /**
   * Returns whether nodes report their status, or at least whether they are the leader.
   *
   * <p>If they do not, faults cannot target the leader, and the cluster counts as ready when every
   * node is healthy. It counts as recovered when every node accepts a write or, if not all nodes
   * accepted writes before, when one accepts a write and the others serve a read.
   */
  default boolean reportsStatus() {
    return nodeStateFields().contains(NodeState.Field.ROLE);
  }

  /**
   * Returns the values that {@link #readNodeState} reports; none by default. Each enables checks
   * throughout a run, which {@code docs/explanation/replicas.md} lists.
   */
  default Set<NodeState.Field> nodeStateFields() {
    return Set.of();
  }

  /** Returns the nodes that hold no data, as {@code witnesses} does. Ignored with a system file. */
  default List<String> witnesses() {
    return List.of();
  }

  /**
   * Returns what selects the shard of a request, as {@code sharded-by} does. Ignored with a system
   * file.
   */
  default List<String> shardedBy() {
    return List.of();
  }

  /**
   * Asks {@code node} for its own state. May block. Called several times a second, unless {@link
   * #nodeStateFields} is empty or {@link #statusProbe} is overridden to supply the state.
   */
  default NodeState readNodeState(InetSocketAddress node) throws Exception {
    throw new UnsupportedOperationException(
        "a driver with nodeStateFields must override readNodeState");
  }

  /**
   * Queries one of the nodes for its version; empty if nodes do not report it. May block.
   *
   * @param endpoints the client address of each node
   */
  default Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    return Optional.empty();
  }

  /**
   * Returns a probe that queries the status of nodes. Called only if {@link #reportsStatus} is
   * true, or there are {@link #nodeStateFields}.
   *
   * @param endpoints the client address of each node
   */
  default SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    if (nodeStateFields().isEmpty()) {
      throw new UnsupportedOperationException("this driver does not report node status");
    }
    return Leaders.ofStates(this, endpoints, this::readNodeState);
  }

  /**
   * Returns a one-sentence troubleshooting hint for when nodes do not become ready; empty by
   * default.
   */
  default String adviceOnStart() {
    return "";
  }

  /** Returns the custom faults of this system; none by default. */
  default List<? extends FaultProvider> faults() {
    return List.of();
  }

  /**
   * Returns whether the system supports membership changes: replacing nodes while the others keep
   * serving.
   */
  default boolean changesMembers() {
    return false;
  }

  /**
   * Returns a client that changes the membership of a running cluster. Called only if {@link
   * #changesMembers} is true.
   *
   * @param endpoints the client address of each node
   * @param nodes the addresses with which each node is configured
   */
  default Membership membership(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    throw new UnsupportedOperationException("this system's members stay the same");
  }
}
