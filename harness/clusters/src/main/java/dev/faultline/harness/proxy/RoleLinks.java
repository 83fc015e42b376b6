package dev.faultline.harness.proxy;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.cluster.DirectLinks;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The links of local processes that have roles. The peers within a role are connected as in a
 * cluster of that role alone. A connection to the client port of another role passes through a
 * proxy for its pair of nodes. Thread-safe.
 */
public final class RoleLinks implements ClusterLinks {

  private final Roles roles;
  private final Map<String, ClusterLinks> withinRoles = new LinkedHashMap<>();
  private final ConnectionProxies between;
  private final Map<Link, InetSocketAddress> toClientPorts = new LinkedHashMap<>();

  private RoleLinks(Roles roles, String host, long seed) throws IOException {
    this.roles = roles;
    this.between = ConnectionProxies.start(linksBetweenRoles(), host, seed);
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
    RoleLinks links = new RoleLinks(layout.roles(ClusterKind.PROCESS), host, seed);
    try {
      links.connectRoles(clients);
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

  private List<Link> linksBetweenRoles() {
    return roles.links().stream().filter(link -> !isWithinRole(link)).toList();
  }

  private void connectRoles(Map<String, InetSocketAddress> clients) throws IOException {
    for (Link link : linksBetweenRoles()) {
      if (roles.of(link.from()).uses().contains(roles.of(link.to()).name())) {
        toClientPorts.put(
            link, between.forward(link, Objects.requireNonNull(clients.get(link.to()))));
      }
    }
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
    return isWithinRole(link)
        ? within(link.from()).probe(link, payloadBytes)
        : between.probe(link, payloadBytes);
  }

  @Override
  public Set<Link> probePath(Link link) {
    return isWithinRole(link)
        ? within(link.from()).probePath(link)
        : ImmutableSet.of(link, link.reverse());
  }

  @Override
  public void intercept(CallInjector calls) {
    between.intercept(calls);
    withinRoles.values().forEach(links -> links.intercept(calls));
  }

  @Override
  public void close() {
    withinRoles.values().forEach(ClusterLinks::close);
    between.close();
  }
}
