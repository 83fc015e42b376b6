package dev.faultline.harness.docker;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.proxy.ProxiedLinks;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Links that pass through proxies in the harness. Nodes connect to the proxies at the network's
 * gateway or, if the engine has its own network namespace, at the address that it forwards to this
 * machine. The proxies in turn connect to the nodes.
 */
record GatewayLinks(
    RoleDescription role,
    ProxiedLinks proxies,
    Map<String, Pod> pods,
    int peerPort,
    InetAddress harnessAddress)
    implements ClusterLinks {

  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Starts the proxies.
   *
   * @throws EnvironmentException if the engine does not let containers reach them
   */
  static GatewayLinks create(RoleDescription role, Map<String, Pod> pods, int peerPort, long seed)
      throws IOException, EnvironmentException {
    Map.Entry<String, Pod> first = pods.entrySet().iterator().next();
    Pod pod = first.getValue();
    boolean isLocalNetwork = pod.network().isOnThisMachine();
    String gateway = pod.network().gateway();
    InetAddress harnessAddress =
        isLocalNetwork ? InetAddresses.forString(gateway) : pod.harnessAddress();
    ProxiedLinks proxies =
        ProxiedLinks.create(
            role,
            Maps.transformValues(pods, one -> one.externalAddress(peerPort)),
            Map.of(),
            isLocalNetwork ? gateway : LOOPBACK,
            seed);
    GatewayLinks links = new GatewayLinks(role, proxies, pods, peerPort, harnessAddress);
    if (!isLocalNetwork && !links.areProxiesReachableFrom(first.getKey())) {
      links.close();
      throw new EnvironmentException(
          "the containers cannot reach the link proxies on this machine, at "
              + harnessAddress.getHostAddress()
              + " (rootless container engines block this)",
          "Remove --links proxies and the faults that require it, or use an engine that runs as root.");
    }
    return links;
  }

  private boolean areProxiesReachableFrom(String node) {
    Optional<InetSocketAddress> proxyAddress =
        socksProxyOf(node)
            .or(() ->
                peerAddressesFor(node).entrySet().stream()
                    .filter(peer -> !peer.getKey().equals(node))
                    .map(Map.Entry::getValue)
                    .findFirst());
    try {
      return proxyAddress.isEmpty()
          || pod(node).agent().canConnect(proxyAddress.get(), CONNECT_TIMEOUT);
    } catch (IOException _) {
      return false;
    }
  }

  private Pod pod(String node) {
    return Objects.requireNonNull(pods.get(node), node);
  }

  @Override
  public Map<String, InetSocketAddress> peerAddressesFor(String node) {
    return new LinkedHashMap<>(
        Maps.transformEntries(
            proxies.peerAddressesFor(node),
            (peer, address) ->
                role.network().peerRouting() == PeerRouting.SOCKS
                    ? InetSocketAddress.createUnresolved(address.getHostString(), peerPort)
                    : peer.equals(node)
                        ? pod(node).internalAddress(peerPort)
                        : addressForContainers(address)));
  }

  @Override
  public Optional<InetSocketAddress> socksProxyOf(String node) {
    return proxies.socksProxyOf(node).map(this::addressForContainers);
  }

  private InetSocketAddress addressForContainers(InetSocketAddress address) {
    return new InetSocketAddress(harnessAddress, address.getPort());
  }

  @Override
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    return proxies.shape(states);
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return proxies.probe(link, payloadBytes);
  }

  @Override
  public Set<Link> probePath(Link link) {
    return proxies.probePath(link);
  }

  @Override
  public void intercept(CallInjector calls) {
    proxies.intercept(calls);
  }

  @Override
  public void close() {
    proxies.close();
  }
}
