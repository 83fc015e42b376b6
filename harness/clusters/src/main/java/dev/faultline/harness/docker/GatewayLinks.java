package dev.faultline.harness.docker;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.proxy.ProxiedLinks;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemUnderTest;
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
    SystemUnderTest system,
    ProxiedLinks proxies,
    Map<String, Pod> pods,
    int peerPort,
    InetAddress harness)
    implements ClusterLinks {

  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration CONNECTS_WITHIN = Duration.ofSeconds(3);

  /**
   * Starts the proxies.
   *
   * @throws EnvironmentException if the engine does not let containers reach them
   */
  static GatewayLinks create(SystemUnderTest system, Map<String, Pod> pods, int peerPort, long seed)
      throws IOException, EnvironmentException {
    Map.Entry<String, Pod> first = pods.entrySet().iterator().next();
    Pod pod = first.getValue();
    boolean near = pod.network().isOnThisMachine();
    String gateway = pod.network().gateway();
    InetAddress harness = near ? InetAddresses.forString(gateway) : pod.harness();
    ProxiedLinks proxies =
        ProxiedLinks.create(
            system,
            Maps.transformValues(pods, one -> one.seenFromHere(peerPort)),
            Map.of(),
            near ? gateway : LOOPBACK,
            seed);
    GatewayLinks links = new GatewayLinks(system, proxies, pods, peerPort, harness);
    if (!near && !links.areReachedFrom(first.getKey())) {
      links.close();
      throw new EnvironmentException(
          "the containers cannot reach the link proxies on this machine, at "
              + harness.getHostAddress()
              + " (rootless container engines block this)",
          "Remove --links proxies and the faults that require it, or use an engine that runs as root.");
    }
    return links;
  }

  private boolean areReachedFrom(String node) {
    Optional<InetSocketAddress> dialled =
        socksOf(node)
            .or(() ->
                dialledBy(node).entrySet().stream()
                    .filter(peer -> !peer.getKey().equals(node))
                    .map(Map.Entry::getValue)
                    .findFirst());
    try {
      return dialled.isEmpty() || pod(node).agent().connects(dialled.get(), CONNECTS_WITHIN);
    } catch (IOException unused) {
      return false;
    }
  }

  private Pod pod(String node) {
    return Objects.requireNonNull(pods.get(node), node);
  }

  @Override
  public Map<String, InetSocketAddress> dialledBy(String node) {
    Map<String, InetSocketAddress> dialled = new LinkedHashMap<>();
    proxies
        .dialledBy(node)
        .forEach((peer, address) ->
            dialled.put(
                peer,
                system.peerRouting() == PeerRouting.SOCKS
                    ? InetSocketAddress.createUnresolved(address.getHostString(), peerPort)
                    : peer.equals(node)
                        ? pod(node).seenFromInside(peerPort)
                        : seenFromInside(address)));
    return dialled;
  }

  @Override
  public Optional<InetSocketAddress> socksOf(String node) {
    return proxies.socksOf(node).map(this::seenFromInside);
  }

  private InetSocketAddress seenFromInside(InetSocketAddress address) {
    return new InetSocketAddress(harness, address.getPort());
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
