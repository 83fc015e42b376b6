package dev.faultline.harness.cluster;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.proxy.LinkProxies;
import dev.faultline.harness.proxy.SocksFront;
import dev.faultline.harness.proxy.ToxiproxyServer;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.machine.PeerNames;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The links of a cluster: a proxy for each directed pair of nodes, in an embedded server that is
 * driven through its HTTP API as a real Toxiproxy would be; and before them, for a system whose
 * nodes all know a peer by the same address, a SOCKS5 front for each node. Safe for use by several
 * threads.
 *
 * <p>Proxies and fronts listen all the time, so it does no harm that the operating system chose
 * their ports.
 */
public final class ProxiedLinks implements ClusterLinks {

  /**
   * Where nodes that dial through a front are told that their peers are. MCAST-TEST-NET of RFC
   * 6676: no TCP connection can be made to a multicast address, so that nothing leaves this machine
   * even if a node passes its front by. An address and no name, because nodes may look a name up
   * (etcd 3.4.0 to 3.4.21 and 3.5.0 to 3.5.5 do, and end if there is none); and none of the
   * loopback interface, for which Go's HTTP transport uses no proxy.
   */
  private static final String IMAGINED_HOSTS = "233.252.0.";

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private final SystemUnderTest system;
  private final PeerRouting routing;
  private final List<Port> ports;
  private final LinkProxies proxies;
  private final Map<String, SocksFront> fronts = new LinkedHashMap<>();

  private ProxiedLinks(SystemUnderTest system, List<Port> ports, LinkProxies proxies) {
    this.system = system;
    this.routing = system.peerRouting();
    this.ports = List.copyOf(ports);
    this.proxies = proxies;
  }

  /**
   * A port of every node, and the proxies before it.
   *
   * @param nodes where each node listens
   * @param proxies where the proxy of each link does
   */
  private record Port(Map<String, InetSocketAddress> nodes, Map<Link, InetSocketAddress> proxies) {

    /** Returns where {@code from} is to dial {@code to}; a node dials itself without a proxy. */
    InetSocketAddress dialled(String from, String to) {
      InetSocketAddress address = from.equals(to) ? nodes.get(to) : proxies.get(new Link(from, to));
      if (address == null) {
        throw new IllegalArgumentException("there is no link from " + from + " to " + to);
      }
      return address;
    }
  }

  /**
   * Brings up a proxy for each link.
   *
   * @param system says how its nodes find their peers
   * @param peers where each node listens for its peers, as seen from here
   * @param morePorts the numbers of further ports at which it does, by the port's name and the
   *     node's
   * @param host the local address on which proxies and fronts listen; the nodes must reach it
   * @param seed what the random moments of stalls and resets come from
   */
  public static ProxiedLinks create(
      SystemUnderTest system,
      Map<String, InetSocketAddress> peers,
      Map<String, Map<String, Integer>> morePorts,
      String host,
      long seed)
      throws IOException {
    PeerRouting routing = system.peerRouting();
    if (routing == PeerRouting.DIRECT) {
      throw new IllegalArgumentException(
          "links between nodes that connect to each other directly have no proxy");
    }
    LinkProxies proxies =
        new LinkProxies(ToxiproxyServer.start(seed), host, routing.isTwoWay(), seed);
    try {
      List<Port> ports = new ArrayList<>(List.of(port(proxies, routing, "", peers)));
      for (Map.Entry<String, Map<String, Integer>> more : morePorts.entrySet()) {
        Map<String, InetSocketAddress> nodes = new LinkedHashMap<>();
        more.getValue()
            .forEach((node, number) -> nodes.put(node, new InetSocketAddress(host(peers), number)));
        ports.add(port(proxies, routing, more.getKey(), nodes));
      }
      ProxiedLinks links = new ProxiedLinks(system, ports, proxies);
      links.openFronts(host);
      return links;
    } catch (IOException e) {
      proxies.close();
      throw new IOException("the link proxies could not be started: " + e.getMessage(), e);
    }
  }

  /** Nodes that have further ports all listen on this machine. */
  private static InetAddress host(Map<String, InetSocketAddress> peers) {
    return peers.values().iterator().next().getAddress();
  }

  private static Port port(
      LinkProxies proxies, PeerRouting routing, String name, Map<String, InetSocketAddress> nodes)
      throws IOException {
    List<String> names = List.copyOf(nodes.keySet());
    Map<Link, InetSocketAddress> upstreams = new LinkedHashMap<>();
    Map<Link, InetSocketAddress> listening = new LinkedHashMap<>();
    for (String from : names) {
      nodes.forEach((to, address) -> {
        if (!from.equals(to)) {
          upstreams.put(new Link(from, to), address);
        }
        if (!from.equals(to) && routing == PeerRouting.NAMES) {
          // A name stands for an address alone, so a proxy has the port of the node behind it.
          InetAddress host = InetAddresses.forString(PeerNames.address(names, from, to));
          listening.put(new Link(from, to), new InetSocketAddress(host, address.getPort()));
        }
      });
    }
    return new Port(new LinkedHashMap<>(nodes), proxies.create(name, upstreams, listening));
  }

  private void openFronts(String host) throws IOException {
    if (!routing.hasFront()) {
      return;
    }
    try {
      for (String node : peers().keySet()) {
        fronts.put(
            node,
            new SocksFront(
                new InetSocketAddress(host, 0), destination -> route(node, destination)));
      }
    } catch (IOException e) {
      fronts.values().forEach(SocksFront::close);
      throw e;
    }
  }

  private Map<String, InetSocketAddress> peers() {
    return ports.getFirst().nodes();
  }

  /** A node's own address leads to itself: some systems look themselves up. */
  private Optional<InetSocketAddress> route(String from, InetSocketAddress destination) {
    if (routing == PeerRouting.SOCKS) {
      return peers().keySet().stream()
          .filter(node -> destination.getHostString().equals(imaginedHost(node)))
          .findFirst()
          .map(to -> ports.getFirst().dialled(from, to));
    }
    return ports.stream()
        .flatMap(port ->
            port.nodes().entrySet().stream()
                .filter(node -> node.getValue().getPort() == destination.getPort())
                .map(node -> port.dialled(from, node.getKey())))
        .findFirst()
        .or(() -> beside(destination));
  }

  /** Java sends all connections through the front, also those that are none to a peer's port. */
  private static Optional<InetSocketAddress> beside(InetSocketAddress destination) {
    return Optional.of(destination.getHostString())
        .filter(InetAddresses::isInetAddress) // Java looks names up itself.
        .map(host -> new InetSocketAddress(InetAddresses.forString(host), destination.getPort()));
  }

  private String imaginedHost(String node) {
    return IMAGINED_HOSTS + (List.copyOf(peers().keySet()).indexOf(node) + 1);
  }

  @Override
  public Map<String, InetSocketAddress> dialledBy(String node) {
    Map<String, InetSocketAddress> dialled = new LinkedHashMap<>();
    peers()
        .forEach((peer, address) ->
            dialled.put(
                peer,
                switch (routing) {
                  case SOCKS ->
                      InetSocketAddress.createUnresolved(imaginedHost(peer), address.getPort());
                  case NAMES -> InetSocketAddress.createUnresolved(peer, address.getPort());
                  case JAVA, DIRECT -> address;
                  case ADDRESSES -> ports.getFirst().dialled(node, peer);
                }));
    return dialled;
  }

  @Override
  public Optional<InetSocketAddress> socksOf(String node) {
    return Optional.ofNullable(fronts.get(node)).map(SocksFront::address);
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return system.probePeer(
        ports.getFirst().dialled(link.from(), link.to()), payloadBytes, PROBE_TIMEOUT);
  }

  /** A request and its answer over the connections of one proxy may belong to two links. */
  @Override
  public Set<Link> probePath(Link link) {
    return routing.isTwoWay() ? new LinkedHashSet<>(List.of(link, link.reverse())) : Set.of(link);
  }

  @Override
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    return proxies.shape(states);
  }

  @Override
  public void close() {
    fronts.values().forEach(SocksFront::close);
    proxies.close();
  }
}
