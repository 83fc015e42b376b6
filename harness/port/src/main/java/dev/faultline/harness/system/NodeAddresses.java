package dev.faultline.harness.system;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The addresses of a node, as the node itself sees them.
 *
 * <p>Where it listens need not be where it is reached: a container listens on every address that it
 * has, for it may be started while its network is taken away, and then cannot bind the address at
 * which others will reach it.
 *
 * @param node its name
 * @param client where it listens for clients
 * @param peer where it listens for its peers
 * @param metrics where it listens for those who want {@code /health} and {@code /metrics}
 * @param advertisedClient where its clients are to dial it
 * @param peers where each node of the cluster, itself included, is to be dialled: itself, a link
 *     proxy, or an address that only its SOCKS5 proxy knows
 * @param socks the SOCKS5 proxy through which peers are to be dialled, if there is one
 * @param dataDirectory the directory that is its own, kept from start to start
 * @param clients where clients of each node of the cluster, itself included, are to dial it; no
 *     proxy stands there
 * @param tls the files that it is to speak TLS with, if it is to
 * @param morePorts the ports that nodes listen at for peers beside the first: the number of each,
 *     by its name and the node's
 * @param joins the members of the running cluster that it is to join, itself included; empty if all
 *     nodes start together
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

  /** Makes the addresses of a node that starts together with all others. */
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

  /** Makes the addresses of a node that has one port for its peers. */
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

  /** Makes the addresses of a node that speaks no TLS. */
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

  /** Makes the addresses of a node that is told nothing of where its peers serve clients. */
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

  /** Returns the same addresses for a node that speaks TLS with {@code files}. */
  public NodeAddresses withTls(TlsFiles files) {
    return with(Optional.of(files), morePorts, joins);
  }

  /** Returns the same addresses with ports beside the first for peers. */
  public NodeAddresses withMorePorts(Map<String, Map<String, Integer>> ports) {
    return with(tls, ports, joins);
  }

  /** Returns the same addresses for a node that joins {@code members}, of which it is one. */
  public NodeAddresses joining(List<String> members) {
    return with(tls, morePorts, members);
  }

  private NodeAddresses with(
      Optional<TlsFiles> files, Map<String, Map<String, Integer>> ports, List<String> members) {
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
        files,
        ports,
        members);
  }

  /**
   * Returns the same addresses as somebody else sees them.
   *
   * @param clientsOf where each node serves clients
   * @param metricsOf where this node serves metrics, if it does
   */
  public NodeAddresses seenAt(
      Map<String, InetSocketAddress> clientsOf, Optional<InetSocketAddress> metricsOf) {
    InetSocketAddress own = clientsOf.getOrDefault(node, client);
    return new NodeAddresses(
        node,
        own,
        peer,
        metricsOf.orElse(metrics),
        own,
        peers,
        socks,
        dataDirectory,
        clientsOf,
        tls,
        morePorts,
        joins);
  }

  /** Returns those of {@code peers} that are members of its cluster when it starts. */
  public Map<String, InetSocketAddress> members() {
    Map<String, InetSocketAddress> members = new LinkedHashMap<>(peers);
    if (!joins.isEmpty()) {
      members.keySet().retainAll(joins);
    }
    return members;
  }

  /** Returns {@code address} as a host and a port with a colon between. */
  public static String text(InetSocketAddress address) {
    return (address.isUnresolved()
            ? address.getHostString()
            : address.getAddress().getHostAddress())
        + ":"
        + address.getPort();
  }

  /** Returns where this node itself is to be dialled by its peers. */
  public InetSocketAddress advertised() {
    InetSocketAddress own = peers.get(node);
    if (own == null) {
      throw new IllegalStateException(node + " is not a node of its cluster");
    }
    return own;
  }
}
