package dev.faultline.harness.proxy;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.machine.PeerNames;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.nemeses.CallInjector;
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
 * Cluster links with one proxy per directed pair of nodes. The proxies run in an embedded server
 * that is controlled through its HTTP API, like a real Toxiproxy. If all of a role's nodes use the
 * same address for a peer, each node also gets a SOCKS5 proxy in front of its link proxies.
 * Thread-safe.
 *
 * <p>All proxies keep listening for the cluster's lifetime, so it is safe to let the operating
 * system choose their ports.
 */
public final class ProxiedLinks implements ClusterLinks {

  /**
   * The prefix of the placeholder peer addresses given to nodes that connect through a SOCKS5
   * proxy. It is MCAST-TEST-NET (RFC 6676). TCP cannot connect to a multicast address, so no
   * traffic leaves this machine even if a node bypasses its proxy.
   *
   * <p>Host names would not work, because nodes may resolve them: etcd 3.4.0 to 3.4.21 and 3.5.0 to
   * 3.5.5 do, and exit if that fails. Nor would loopback addresses, for which Go's HTTP transport
   * bypasses the proxy.
   */
  private static final String VIRTUAL_HOST_PREFIX = "233.252.0.";

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private final RoleDescription role;
  private final PeerRouting routing;
  private final List<Port> ports;
  private final LinkProxies proxies;
  private final Map<String, NodeSocksProxy> socksProxies = new LinkedHashMap<>();
  private volatile CallInjector callInjector = new CallInjector();

  private ProxiedLinks(RoleDescription role, List<Port> ports, LinkProxies proxies) {
    this.role = role;
    this.routing = role.network().peerRouting();
    this.ports = List.copyOf(ports);
    this.proxies = proxies;
  }

  /**
   * One peer port across all nodes, and the proxies in front of it.
   *
   * @param nodes each node's listen address
   * @param proxies the listen address of each link's proxy
   */
  private record Port(Map<String, InetSocketAddress> nodes, Map<Link, InetSocketAddress> proxies) {

    /**
     * Returns the address at which {@code from} must connect to {@code to}. A node connects to
     * itself without a proxy.
     */
    InetSocketAddress connectAddress(String from, String to) {
      InetSocketAddress address = from.equals(to) ? nodes.get(to) : proxies.get(new Link(from, to));
      checkArgument(address != null, "there is no link from %s to %s", from, to);
      return address;
    }
  }

  /**
   * Starts a proxy for each link.
   *
   * @param role determines how nodes address their peers
   * @param peers each node's peer address, as seen from the harness
   * @param extraPorts the numbers of additional peer ports, by port name and then by node name
   * @param host the local address on which all proxies listen; the nodes must be able to reach it
   * @param seed the seed for the timing of stalls and resets
   */
  public static ProxiedLinks create(
      RoleDescription role,
      Map<String, InetSocketAddress> peers,
      Map<String, Map<String, Integer>> extraPorts,
      String host,
      long seed)
      throws IOException {
    PeerRouting routing = role.network().peerRouting();
    checkArgument(
        routing != PeerRouting.DIRECT,
        "links between nodes that connect to each other directly have no proxy");
    LinkProxies proxies =
        new LinkProxies(ToxiproxyServer.start(seed), host, routing.isTwoWay(), seed);
    try {
      List<Port> ports =
          new ArrayList<>(List.of(createProxiesForPort(proxies, routing, "", peers)));
      for (Map.Entry<String, Map<String, Integer>> extraPort : extraPorts.entrySet()) {
        Map<String, InetSocketAddress> nodes =
            Maps.transformValues(
                extraPort.getValue(), number -> new InetSocketAddress(host(peers), number));
        ports.add(createProxiesForPort(proxies, routing, extraPort.getKey(), nodes));
      }
      ProxiedLinks links = new ProxiedLinks(role, ports, proxies);
      links.startSocksProxies(host);
      return links;
    } catch (IOException e) {
      proxies.close();
      throw new IOException("the link proxies could not be started: " + e.getMessage(), e);
    }
  }

  /** Returns the nodes' common host. Nodes with additional ports all listen on this machine. */
  private static InetAddress host(Map<String, InetSocketAddress> peers) {
    return peers.values().iterator().next().getAddress();
  }

  private static Port createProxiesForPort(
      LinkProxies proxies,
      PeerRouting routing,
      String portName,
      Map<String, InetSocketAddress> addressesByNode)
      throws IOException {
    List<String> names = List.copyOf(addressesByNode.keySet());
    Map<Link, InetSocketAddress> upstreams = new LinkedHashMap<>();
    Map<Link, InetSocketAddress> listenAddresses = new LinkedHashMap<>();
    for (String from : names) {
      addressesByNode.forEach((to, address) -> {
        if (!from.equals(to)) {
          upstreams.put(new Link(from, to), address);
        }
        if (!from.equals(to) && routing == PeerRouting.NAMES) {
          // A host name maps only to an address, so the proxy must use the same port as the node
          // behind it.
          InetAddress host = InetAddresses.forString(PeerNames.address(names, from, to));
          listenAddresses.put(new Link(from, to), new InetSocketAddress(host, address.getPort()));
        }
      });
    }
    return new Port(
        new LinkedHashMap<>(addressesByNode), proxies.create(portName, upstreams, listenAddresses));
  }

  private void startSocksProxies(String listenHost) throws IOException {
    if (!routing.usesSocksProxy()) {
      return;
    }
    try {
      for (String node : peerAddressesByNode().keySet()) {
        socksProxies.put(
            node,
            new NodeSocksProxy(
                new InetSocketAddress(listenHost, 0), destination -> route(node, destination)));
      }
    } catch (IOException e) {
      socksProxies.values().forEach(NodeSocksProxy::close);
      throw e;
    }
  }

  private Map<String, InetSocketAddress> peerAddressesByNode() {
    return ports.getFirst().nodes();
  }

  /**
   * Maps a SOCKS5 destination requested by {@code from} to a link proxy. A node's own address maps
   * to the node itself, because some systems connect to themselves.
   */
  private Optional<InetSocketAddress> route(String from, InetSocketAddress destination) {
    if (routing == PeerRouting.SOCKS) {
      return peerAddressesByNode().keySet().stream()
          .filter(node -> destination.getHostString().equals(virtualHost(node)))
          .findFirst()
          .map(to -> ports.getFirst().connectAddress(from, to));
    }
    return ports.stream()
        .flatMap(port ->
            port.nodes().entrySet().stream()
                .filter(node -> node.getValue().getPort() == destination.getPort())
                .map(node -> port.connectAddress(from, node.getKey())))
        .findFirst()
        .or(() -> passThrough(destination));
  }

  /**
   * Passes through a destination that is not a peer port. The JVM sends all connections through the
   * SOCKS5 proxy, not only those to peers.
   */
  private static Optional<InetSocketAddress> passThrough(InetSocketAddress destination) {
    return Optional.of(destination.getHostString())
        .filter(InetAddresses::isInetAddress) // The JVM resolves host names itself.
        .map(host -> new InetSocketAddress(InetAddresses.forString(host), destination.getPort()));
  }

  private String virtualHost(String node) {
    return VIRTUAL_HOST_PREFIX + (List.copyOf(peerAddressesByNode().keySet()).indexOf(node) + 1);
  }

  @Override
  public Map<String, InetSocketAddress> peerAddressesFor(String node) {
    return new LinkedHashMap<>(
        Maps.transformEntries(
            peerAddressesByNode(),
            (peer, address) ->
                switch (routing) {
                  case SOCKS ->
                      InetSocketAddress.createUnresolved(virtualHost(peer), address.getPort());
                  case NAMES -> InetSocketAddress.createUnresolved(peer, address.getPort());
                  case JAVA, DIRECT -> address;
                  case ADDRESSES -> ports.getFirst().connectAddress(node, peer);
                }));
  }

  @Override
  public Optional<InetSocketAddress> socksProxyOf(String node) {
    return Optional.ofNullable(socksProxies.get(node)).map(NodeSocksProxy::address);
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    InetSocketAddress proxy = ports.getFirst().connectAddress(link.from(), link.to());
    Runnable resume = callInjector.suspend(link);
    return role.probes()
        .probePeer(proxy, payloadBytes, PROBE_TIMEOUT)
        .whenComplete((_, failure) -> resume.run());
  }

  /**
   * With two-way routing, a probe's request and response use one proxy but belong to two different
   * links.
   */
  @Override
  public Set<Link> probePath(Link link) {
    return routing.isTwoWay() ? new LinkedHashSet<>(List.of(link, link.reverse())) : Set.of(link);
  }

  @Override
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    return proxies.shape(states);
  }

  @Override
  public void intercept(CallInjector injector) {
    callInjector = injector;
    proxies.portNames().forEach(port -> proxies.intercept(port, injector));
  }

  @Override
  public void close() {
    socksProxies.values().forEach(NodeSocksProxy::close);
    proxies.close();
  }
}
