package dev.faultline.harness.proxy;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.cluster.DirectLinks;
import dev.faultline.harness.system.HealthCheck;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The links of local processes that have roles. The peers within a role are connected as in a
 * cluster of that role alone. A connection to the client port of a role passes through a proxy for
 * its pair of nodes, and both of its directions are subject to faults. Thread-safe.
 *
 * <p>Such a link is not probed at the client port, whose protocol is unknown and whose server would
 * log the probe as an error. Each link has a second proxy with the same toxics, which leads to the
 * HTTP API of the proxy server.
 */
public final class RoleLinks implements ClusterLinks {

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
  private static final HealthCheck PROBE = HealthCheck.http("/");

  private final Roles roles;
  private final Map<String, ClusterLinks> withinRoles = new LinkedHashMap<>();
  private final LinkProxies between;
  private final Map<Link, InetSocketAddress> toClientPorts = new LinkedHashMap<>();
  private final Map<Link, InetSocketAddress> toProbes = new LinkedHashMap<>();

  private RoleLinks(Roles roles, LinkProxies between) {
    this.roles = roles;
    this.between = between;
  }

  /**
   * Starts the proxies.
   *
   * @param peers each node's peer address
   * @param morePorts the numbers of additional peer ports, by port name and then by node name
   * @param clients each node's client address
   * @param host the local address on which all proxies listen
   */
  public static RoleLinks create(
      ClusterLayout layout,
      Map<String, InetSocketAddress> peers,
      Map<String, Map<String, Integer>> morePorts,
      Map<String, InetSocketAddress> clients,
      String host)
      throws IOException {
    long seed = layout.linkSeed();
    ToxiproxyServer server = ToxiproxyServer.start(seed);
    RoleLinks links =
        new RoleLinks(layout.roles(ClusterKind.PROCESS), new LinkProxies(server, host, true, seed));
    try {
      links.connectRoles(clients, Loopback.at(server.port()));
      for (Role role : links.roles.all()) {
        SystemUnderTest system = layout.system().systemOf(role.nodes().getFirst());
        Map<String, InetSocketAddress> ofRole = Maps.filterKeys(peers, role.nodes()::contains);
        Map<String, Map<String, Integer>> more =
            Maps.transformValues(
                Maps.filterKeys(morePorts, system.morePorts()::containsKey),
                numbers -> Maps.filterKeys(numbers, role.nodes()::contains));
        links.withinRoles.put(
            role.name(),
            role.hasPeers()
                ? ProxiedLinks.create(system, ofRole, more, host, seed)
                : new DirectLinks(system, ofRole));
      }
      return links;
    } catch (IOException | RuntimeException e) {
      links.close();
      throw e;
    }
  }

  private void connectRoles(Map<String, InetSocketAddress> clients, InetSocketAddress responder)
      throws IOException {
    Map<Link, InetSocketAddress> upstreams = new LinkedHashMap<>();
    for (Link link : roles.links()) {
      if (!isWithinRole(link)
          && roles.of(link.from()).uses().contains(roles.of(link.to()).name())) {
        upstreams.put(link, Objects.requireNonNull(clients.get(link.to())));
      }
    }
    toClientPorts.putAll(between.create("client", upstreams, Map.of()));
    toProbes.putAll(
        between.create("probe", Maps.toMap(upstreams.keySet(), unused -> responder), Map.of()));
  }

  private boolean isWithinRole(Link link) {
    return roles.of(link.from()).nodes().contains(link.to());
  }

  private ClusterLinks within(String node) {
    return Objects.requireNonNull(withinRoles.get(roles.of(node).name()));
  }

  @Override
  public Map<String, InetSocketAddress> dialledBy(String node) {
    return within(node).dialledBy(node);
  }

  @Override
  public Optional<InetSocketAddress> socksOf(String node) {
    return within(node).socksOf(node);
  }

  @Override
  public Map<String, InetSocketAddress> clientsSeenBy(
      String node, Map<String, InetSocketAddress> direct) {
    Map<String, InetSocketAddress> seen = new LinkedHashMap<>(direct);
    toClientPorts.forEach((link, proxy) -> {
      if (link.from().equals(node)) {
        seen.put(link.to(), proxy);
      }
    });
    return seen;
  }

  @Override
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    CompletionStage<Long> skew =
        between.shape(Maps.filterKeys(states, link -> !isWithinRole(link)));
    for (Role role : roles.all()) {
      Map<Link, LinkState> ofRole =
          Maps.filterKeys(states, link -> isWithinRole(link) && role.nodes().contains(link.to()));
      skew = skew.thenCombine(within(role.nodes().getFirst()).shape(ofRole), Math::max);
    }
    return skew;
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    if (isWithinRole(link)) {
      return within(link.from()).probe(link, payloadBytes);
    }
    InetSocketAddress proxy = toProbes.get(toProbes.containsKey(link) ? link : link.reverse());
    return proxy == null
        ? CompletableFuture.failedFuture(new IllegalArgumentException(link + " has no proxy"))
        : PROBE.probe(proxy, payloadBytes, PROBE_TIMEOUT);
  }

  @Override
  public Set<Link> probePath(Link link) {
    return isWithinRole(link)
        ? within(link.from()).probePath(link)
        : ImmutableSet.of(link, link.reverse());
  }

  @Override
  public void close() {
    withinRoles.values().forEach(ClusterLinks::close);
    between.close();
  }
}
