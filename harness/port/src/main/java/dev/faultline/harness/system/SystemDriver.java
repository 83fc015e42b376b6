package dev.faultline.harness.system;

import dev.faultline.workloads.client.ClientFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * How a system is spoken to, and nothing of how it is started: the smallest class that a user needs
 * for a system whose protocol is not known here. It is named in a system file as {@code client}, is
 * public, and has a public constructor without parameters, or one that takes the options of that
 * file as a map. Implementations are immutable and safe for several threads.
 */
public interface SystemDriver {

  /**
   * Returns this driver as it is with the {@code options} that its system's file has, and whose
   * values the user may have chosen; one that knows none returns itself. Only a driver without a
   * constructor that takes them is asked.
   */
  default SystemDriver with(Map<String, String> options) {
    return this;
  }

  /**
   * Returns clients of the nodes at {@code endpoints}, each of whose calls is over after {@code
   * timeout}.
   */
  ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout);

  /**
   * Returns clients of the nodes that {@code endpoints} lead to, which need not be sockets; this is
   * what a run asks for. Unless a system knows other endpoints, each has to be an {@linkplain
   * ClientEndpoint.Address address}.
   *
   * @throws IllegalArgumentException if a node has no endpoint that this system knows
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
  default Optional<Keyspace> below(String prefix) {
    return Optional.empty();
  }

  /**
   * Returns this driver with clients and questions that go over TLS, and show the certificate of
   * {@code context}; empty if it does not know how.
   */
  default Optional<? extends SystemDriver> withTls(SSLContext context) {
    return Optional.empty();
  }

  /**
   * Tells whether nodes say at least whether they lead. Where they do not, faults cannot be aimed
   * at a leader, a cluster is taken to be up when every node is healthy, and to have recovered when
   * every node answers a write; or one, and the others a read, if not all took writes before.
   */
  default boolean tellsStatus() {
    return false;
  }

  /**
   * Asks one of the nodes for its version, which may block; empty if nodes do not tell it.
   *
   * @param endpoints where each node serves clients
   */
  default Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    return Optional.empty();
  }

  /**
   * Returns what asks nodes how they stand. Called only where {@link #tellsStatus} is true.
   *
   * @param endpoints where each node serves clients
   */
  default SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    throw new UnsupportedOperationException("this system's nodes do not tell how they stand");
  }

  /** Returns what to look at first if nodes do not get ready, in a sentence; usually nothing. */
  default String adviceOnStart() {
    return "";
  }

  /** Returns faults that only this system has; usually none. */
  default List<? extends FaultProvider> faults() {
    return List.of();
  }

  /** Tells whether nodes can be replaced while the others serve. */
  default boolean changesMembers() {
    return false;
  }

  /**
   * Returns what changes the members of a cluster that runs. Called only where {@link
   * #changesMembers} is true.
   *
   * @param endpoints where each node serves clients
   * @param nodes what each node is told of itself and the others
   */
  default Membership membership(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    throw new UnsupportedOperationException("this system's members stay the same");
  }
}
