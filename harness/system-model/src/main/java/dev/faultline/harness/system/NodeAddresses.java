package dev.faultline.harness.system;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The addresses and paths of a node, from the node's own point of view.
 *
 * <p>A listen address may differ from the advertised address. A container listens on all
 * interfaces, because it may be started while disconnected from its network, when it cannot bind
 * its advertised address.
 *
 * @param node the node's name
 * @param client the listen address for clients
 * @param peer the listen address for peers
 * @param metrics the listen address for {@code /health} and {@code /metrics}
 * @param advertisedClient the address that its clients connect to
 * @param peers the address at which this node reaches each node, including itself: the node's own
 *     address, a link proxy, or an address that only this node's SOCKS5 proxy can resolve
 * @param socks the SOCKS5 proxy through which to connect to peers, if any
 * @param dataDirectory the node's private directory, preserved across restarts
 * @param clients the client address of each node, including itself. Only those of other roles may
 *     be proxies
 * @param tls the node's TLS files, if it must use TLS
 * @param morePorts the additional peer ports, by port name and then by node name
 * @param joins the members of the running cluster that this node joins, including itself; empty if
 *     all nodes start together
 */
public record NodeAddresses(
    String node,
    InetSocketAddress client,
    InetSocketAddress peer,
    InetSocketAddress metrics,
    InetSocketAddress advertisedClient,
    Map<String, InetSocketAddress> peers,
    Optional<InetSocketAddress> socks,
    String dataDirectory,
    Map<String, InetSocketAddress> clients,
    Optional<TlsFiles> tls,
    Map<String, Map<String, Integer>> morePorts,
    List<String> joins) {

  public NodeAddresses {
    joins = List.copyOf(joins);
  }

  /** Creates the addresses of a node that starts together with all others. */
  public NodeAddresses(
      String node,
      InetSocketAddress client,
      InetSocketAddress peer,
      InetSocketAddress metrics,
      InetSocketAddress advertisedClient,
      Map<String, InetSocketAddress> peers,
      Optional<InetSocketAddress> socks,
      String dataDirectory,
      Map<String, InetSocketAddress> clients,
      Optional<TlsFiles> tls,
      Map<String, Map<String, Integer>> morePorts) {
    this(
        node,
        client,
        peer,
        metrics,
        advertisedClient,
        peers,
        socks,
        dataDirectory,
        clients,
        tls,
        morePorts,
        List.of());
  }

  /** Creates the addresses of a node that has a single peer port. */
  public NodeAddresses(
      String node,
      InetSocketAddress client,
      InetSocketAddress peer,
      InetSocketAddress metrics,
      InetSocketAddress advertisedClient,
      Map<String, InetSocketAddress> peers,
      Optional<InetSocketAddress> socks,
      String dataDirectory,
      Map<String, InetSocketAddress> clients,
      Optional<TlsFiles> tls) {
    this(
        node,
        client,
        peer,
        metrics,
        advertisedClient,
        peers,
        socks,
        dataDirectory,
        clients,
        tls,
        Map.of());
  }

  /** Creates the addresses of a node that does not use TLS. */
  public NodeAddresses(
      String node,
      InetSocketAddress client,
      InetSocketAddress peer,
      InetSocketAddress metrics,
      InetSocketAddress advertisedClient,
      Map<String, InetSocketAddress> peers,
      Optional<InetSocketAddress> socks,
      String dataDirectory,
      Map<String, InetSocketAddress> clients) {
    this(
        node,
        client,
        peer,
        metrics,
        advertisedClient,
        peers,
        socks,
        dataDirectory,
        clients,
        Optional.empty());
  }

  /** Creates the addresses of a node that is not given its peers' client addresses. */
  public NodeAddresses(
      String node,
      InetSocketAddress client,
      InetSocketAddress peer,
      InetSocketAddress metrics,
      InetSocketAddress advertisedClient,
      Map<String, InetSocketAddress> peers,
      Optional<InetSocketAddress> socks,
      String dataDirectory) {
    this(
        node,
        client,
        peer,
        metrics,
        advertisedClient,
        peers,
        socks,
        dataDirectory,
        Map.of(node, advertisedClient));
  }

  /** Returns a copy for a node that uses TLS with {@code files}. */
  public NodeAddresses withTls(TlsFiles files) {
    return with(peers, Optional.of(files), morePorts, joins);
  }

  /** Returns a copy with additional peer ports. */
  public NodeAddresses withMorePorts(Map<String, Map<String, Integer>> ports) {
    return with(peers, tls, ports, joins);
  }

  /**
   * Returns a copy for a node that joins a running cluster; {@code members} includes the node
   * itself.
   */
  public NodeAddresses joining(List<String> members) {
    return with(peers, tls, morePorts, members);
  }

  /** Returns a copy whose peers are only {@code role}, the nodes of this node's role. */
  public NodeAddresses among(List<String> role) {
    Map<String, InetSocketAddress> ofRole = new LinkedHashMap<>(peers);
    ofRole.keySet().retainAll(role);
    return with(ofRole, tls, morePorts, joins);
  }

  private NodeAddresses with(
      Map<String, InetSocketAddress> peers,
      Optional<TlsFiles> tlsFiles,
      Map<String, Map<String, Integer>> extraPorts,
      List<String> membersToJoin) {
    return new NodeAddresses(
        node,
        client,
        peer,
        metrics,
        advertisedClient,
        peers,
        socks,
        dataDirectory,
        clients,
        tlsFiles,
        extraPorts,
        membersToJoin);
  }

  /**
   * Returns a copy with the client and metrics addresses as seen from outside the node.
   *
   * @param clientAddresses the client address of each node
   * @param metricsAddress this node's metrics address, if it serves metrics
   */
  public NodeAddresses seenAt(
      Map<String, InetSocketAddress> clientAddresses, Optional<InetSocketAddress> metricsAddress) {
    InetSocketAddress address = clientAddresses.getOrDefault(node, client);
    return new NodeAddresses(
        node,
        address,
        peer,
        metricsAddress.orElse(metrics),
        address,
        peers,
        socks,
        dataDirectory,
        clientAddresses,
        tls,
        morePorts,
        joins);
  }

  /** Returns the entries of {@code peers} that are cluster members when this node starts. */
  public Map<String, InetSocketAddress> members() {
    Map<String, InetSocketAddress> members = new LinkedHashMap<>(peers);
    if (!joins.isEmpty()) {
      members.keySet().retainAll(joins);
    }
    return members;
  }

  /** Formats {@code address} as {@code host:port}. */
  public static String text(InetSocketAddress address) {
    return (address.isUnresolved()
            ? address.getHostString()
            : address.getAddress().getHostAddress())
        + ":"
        + address.getPort();
  }

  /** Returns the peer address that this node advertises to its peers. */
  public InetSocketAddress advertised() {
    InetSocketAddress address = peers.get(node);
    if (address == null) {
      throw new IllegalStateException(node + " is not a node of its cluster");
    }
    return address;
  }
}
