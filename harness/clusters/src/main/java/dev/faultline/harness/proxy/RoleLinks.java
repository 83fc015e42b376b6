package dev.faultline.harness.proxy;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.cluster.DirectLinks;
import dev.faultline.harness.system.model.RoleDescription;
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
  private final Map<String, ClusterLinks> linksByRole = new LinkedHashMap<>();
  private final ConnectionProxies crossRoleProxies;
  private final Map<Link, InetSocketAddress> clientPortProxies = new LinkedHashMap<>();

  private RoleLinks(Roles roles, String host, long seed) throws IOException {
    this.roles = roles;
    this.crossRoleProxies = ConnectionProxies.start(linksBetweenRoles(), host, seed);
  }

  /**
   * Starts the proxies.
   *
   * @param peers each node's peer address
   * @param extraPorts the numbers of additional peer ports, by port name and then by node name
   * @param clientAddresses each node's client address
   * @param host the local address on which all proxies listen
   */
  public static RoleLinks create(
      ClusterLayout layout,
      Map<String, InetSocketAddress> peers,
      Map<String, Map<String, Integer>> extraPorts,
      Map<String, InetSocketAddress> clientAddresses,
      String host)
      throws IOException {
    long seed = layout.linkSeed();
    RoleLinks links = new RoleLinks(layout.roles(ClusterKind.PROCESS), host, seed);
    try {
      links.createClientPortProxies(clientAddresses);
      for (Role role : links.roles.all()) {
        RoleDescription description = layout.system().roleOf(role.nodes().getFirst());
        Map<String, InetSocketAddress> rolePeers = Maps.filterKeys(peers, role.nodes()::contains);
        Map<String, Map<String, Integer>> rolePorts =
            Maps.transformValues(
                Maps.filterKeys(extraPorts, description.network().extraPorts()::containsKey),
                numbers -> Maps.filterKeys(numbers, role.nodes()::contains));
        links.linksByRole.put(
            role.name(),
            role.hasPeers()
                ? ProxiedLinks.create(description, rolePeers, rolePorts, host, seed)
                : new DirectLinks(layout.system(), rolePeers));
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

  private void createClientPortProxies(Map<String, InetSocketAddress> clientAddresses)
      throws IOException {
    for (Link link : linksBetweenRoles()) {
      if (roles.of(link.from()).uses().contains(roles.of(link.to()).name())) {
        clientPortProxies.put(
            link,
            crossRoleProxies.forward(link, Objects.requireNonNull(clientAddresses.get(link.to()))));
      }
    }
  }

  private boolean isWithinRole(Link link) {
    return roles.of(link.from()).nodes().contains(link.to());
  }

  private ClusterLinks roleLinksOf(String node) {
    return Objects.requireNonNull(linksByRole.get(roles.of(node).name()));
  }

  @Override
  public Map<String, InetSocketAddress> peerAddressesFor(String node) {
    return roleLinksOf(node).peerAddressesFor(node);
  }

  @Override
  public Optional<InetSocketAddress> socksProxyOf(String node) {
    return roleLinksOf(node).socksProxyOf(node);
  }

  @Override
  public Map<String, InetSocketAddress> clientAddressesFor(
      String node, Map<String, InetSocketAddress> direct) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>(direct);
    clientPortProxies.forEach((link, proxy) -> {
      if (link.from().equals(node)) {
        addresses.put(link.to(), proxy);
      }
    });
    return addresses;
  }

  @Override
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    CompletionStage<Long> skew =
        crossRoleProxies.shape(Maps.filterKeys(states, link -> !isWithinRole(link)));
    for (Role role : roles.all()) {
      Map<Link, LinkState> roleStates =
          Maps.filterKeys(states, link -> isWithinRole(link) && role.nodes().contains(link.to()));
      skew = skew.thenCombine(roleLinksOf(role.nodes().getFirst()).shape(roleStates), Math::max);
    }
    return skew;
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return isWithinRole(link)
        ? roleLinksOf(link.from()).probe(link, payloadBytes)
        : crossRoleProxies.probe(link, payloadBytes);
  }

  @Override
  public Set<Link> probePath(Link link) {
    return isWithinRole(link)
        ? roleLinksOf(link.from()).probePath(link)
        : ImmutableSet.of(link, link.reverse());
  }

  @Override
  public void intercept(CallInjector calls) {
    crossRoleProxies.intercept(calls);
    linksByRole.values().forEach(links -> links.intercept(calls));
  }

  @Override
  public void close() {
    linksByRole.values().forEach(ClusterLinks::close);
    crossRoleProxies.close();
  }
}
