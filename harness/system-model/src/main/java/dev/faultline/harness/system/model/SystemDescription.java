package dev.faultline.harness.system.model;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.Variants;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.ClientFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;

/**
 * A system under test: a set of roles, each of which runs one program. Immutable.
 *
 * @param layout the nodes that the system declares, and their roles; {@link #ONE_ROLE} if the user
 *     chooses the number of nodes
 * @param roles the description of each role in {@code layout}, by name. The roles that get clients
 *     share one driver
 * @param rules a workload with the system's own operations and correctness rules
 * @param huntVariants the configurations that hunts choose from
 * @param abilities what the system as a whole can do
 */
public record SystemDescription(
    SystemInfo info,
    Roles layout,
    Map<String, RoleDescription> roles,
    StartPlan startPlan,
    Optional<Workload> rules,
    Variants huntVariants,
    Abilities abilities) {

  /** The layout of a system whose nodes are all alike. The name of its role is empty. */
  public static final Roles ONE_ROLE = Roles.single(List.of());

  /** The first node of a cluster whose system does not name its nodes. */
  static final String FIRST_NODE = "n1";

  public SystemDescription {
    roles = ImmutableMap.copyOf(roles);
  }

  /** Returns the name by which users know the system. */
  public String name() {
    return info.name();
  }

  /** Returns whether the system determines the names of its roles and nodes. */
  public boolean hasNamedRoles() {
    return !layout.nodes().isEmpty();
  }

  /**
   * Returns the role of {@code node}.
   *
   * @throws IllegalArgumentException if the system names its nodes, and has no such node
   */
  public RoleDescription roleOf(String node) {
    return Objects.requireNonNull(roles.get(hasNamedRoles() ? layout.of(node).name() : ""));
  }

  /** Returns the first role that the workload's clients connect to. */
  public RoleDescription clientRole() {
    return roleOf(exampleLayout().clientNodes().getFirst());
  }

  /** Returns a cluster that has every role, for questions that precede the choice of nodes. */
  public Roles exampleLayout() {
    return hasNamedRoles() ? layout : Roles.single(List.of(FIRST_NODE));
  }

  /** Returns the roles of a cluster of {@code nodes}, which may omit some of the declared nodes. */
  public Roles layoutOf(List<String> nodes) {
    if (!hasNamedRoles()) {
      return Roles.single(nodes);
    }
    if (nodes.equals(layout.nodes())) {
      return layout;
    }
    List<String> clients = intersection(nodes, layout.clientNodes());
    List<Role> present =
        layout.all().stream().filter(role -> !Collections.disjoint(role.nodes(), nodes)).toList();
    List<String> names = present.stream().map(Role::name).toList();
    List<Role> reduced = new ArrayList<>();
    for (Role role : present) {
      List<String> members = intersection(role.nodes(), nodes);
      boolean reportsLeader =
          role.reportsLeader() || (members.equals(clients) && has(StatusReporting.class));
      reduced.add(
          new Role(
              role.name(),
              members,
              intersection(role.uses(), names),
              reportsLeader,
              role.optionalFaults()));
    }
    return new Roles(nodes, reduced, clients, layout.isMesh());
  }

  private static List<String> intersection(List<String> names, List<String> allowed) {
    return names.stream().filter(allowed::contains).toList();
  }

  /** Returns the ability of the given type that the system or else its client role has, if any. */
  public <T extends Ability> Optional<T> ability(Class<T> type) {
    return abilities.find(type).or(() -> clientRole().ability(type));
  }

  /** Returns whether the system or its client role has an ability of the given type. */
  public boolean has(Class<? extends Ability> type) {
    return ability(type).isPresent();
  }

  /** Returns the ability of the given type of the first role that has one. */
  public <T extends Ability> Optional<T> abilityOfAnyRole(Class<T> type) {
    return roles.values().stream().flatMap(role -> role.ability(type).stream()).findFirst();
  }

  /**
   * Returns the command that starts {@code node} as a process.
   *
   * @throws EnvironmentException if its role has no executable, or it is not on this machine
   */
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    return roleOf(node.node()).launcher().process(node, options);
  }

  /** Returns the arguments and environment of the container of {@code node}. */
  public Launch container(NodeAddresses node, SystemOptions options) {
    return roleOf(node.node()).launcher().container(node, options);
  }

  /** Returns the files to create in the data directory of {@code node}, by name. */
  public Map<String, String> files(NodeAddresses node, SystemOptions options) {
    return roleOf(node.node()).launcher().files(node, options);
  }

  /** Returns the container image of {@code node}; empty if its role has none. */
  public Optional<ContainerImage> imageOf(String node, SystemOptions options) {
    return roleOf(node).launcher().image(node, options);
  }

  /**
   * Returns the image in which {@code node} is simulated; empty if it runs a program of the host.
   */
  public Optional<ImageReference> simulatedImageOf(String node, SystemOptions options) {
    NodeLauncher launcher = roleOf(node).launcher();
    return launcher.simulatesImage(options) && !has(InProcessNodes.class)
        ? launcher
            .image(node, options)
            .map(image ->
                new ImageReference(image.reference(), image.recipe(), launcher.mayPullImage(node)))
        : Optional.empty();
  }

  /** Returns the container image of the client role; empty if it has none. */
  public Optional<ContainerImage> image(SystemOptions options) {
    return imageOf(exampleLayout().clientNodes().getFirst(), options);
  }

  /** Returns the way in which all roles read the time, or {@code UNKNOWN} if they differ. */
  public Timekeeping timekeeping() {
    List<Timekeeping> kinds =
        roles.values().stream().map(RoleDescription::timekeeping).distinct().toList();
    return kinds.size() == 1 ? kinds.getFirst() : Timekeeping.UNKNOWN;
  }

  /** Returns the custom faults and maintenance operations of all roles. */
  public List<FaultProvider> faults() {
    return ability(FaultSource.class)
        .map(source -> List.<FaultProvider>copyOf(source.faults()))
        .orElse(List.of());
  }

  /** Returns the driver of the workload's clients. */
  public SystemDriver driver() {
    return clientRole().driver();
  }

  /** Returns the workload's clients for a cluster whose nodes have the given client addresses. */
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return openClients(endpoints, (driver, nodes) -> driver.clients(nodes, timeout));
  }

  /** Like {@link #clients}, for endpoints that need not be sockets. */
  public ClientFactory clientsOf(Map<String, ClientEndpoint> endpoints, Duration timeout) {
    return openClients(endpoints, (driver, nodes) -> driver.clientsOf(nodes, timeout));
  }

  /**
   * Returns clients that send each operation to the role that answers it.
   *
   * @param endpoints the endpoints of all nodes
   * @param open creates the clients of a driver for some of the endpoints
   */
  public <E> ClientFactory openClients(
      Map<String, E> endpoints, BiFunction<SystemDriver, Map<String, E>, ClientFactory> open) {
    ClientFactory workload = open.apply(driver(), endpointsOfDriver(endpoints));
    ClientFactory routed =
        ability(RoleQueries.class)
            .map(queries -> queries.addTo(workload, endpoints, open))
            .orElse(workload);
    Map<String, ClientFactory> replicas = new LinkedHashMap<>();
    for (Role role : comparedSupportingRoles()) {
      Map<String, E> members = new LinkedHashMap<>(endpoints);
      members.keySet().retainAll(role.nodes());
      if (!members.isEmpty()) {
        ClientFactory clients = open.apply(roleOf(role.nodes().getFirst()).driver(), members);
        members.keySet().forEach(node -> replicas.put(node, clients));
      }
    }
    return replicas.isEmpty() ? routed : new ReplicaClients(routed, replicas);
  }

  /** Returns the roles without a workload whose replicas are compared at the end of a run. */
  public List<Role> comparedSupportingRoles() {
    return layout.supporting().stream()
        .filter(role -> role.nodes().size() > 1)
        .filter(role -> roleOf(role.nodes().getFirst()).has(ReplicaQuery.class))
        .toList();
  }

  /** Returns the declared version, or else queries the nodes at {@code endpoints}. May block. */
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    Plugins.useClassLoaderOf(driver());
    return info.version().isPresent()
        ? info.version()
        : driver().version(endpointsOfDriver(endpoints));
  }

  /** A driver gets all nodes, unless Faultline routes the requests to the other roles for it. */
  private <E> Map<String, E> endpointsOfDriver(Map<String, E> endpoints) {
    Map<String, E> selected = new LinkedHashMap<>(endpoints);
    if (has(RoleQueries.class)) {
      selected.keySet().retainAll(layout.clientNodes());
    }
    return selected;
  }

  /** Returns a copy that uses TLS, or empty if the system cannot. See {@link TlsSupport}. */
  public Optional<SystemDescription> withTls(SSLContext context) {
    return ability(TlsSupport.class).flatMap(tls -> tls.enable(context));
  }

  /**
   * Returns a copy whose client roles use {@code other}, a driver for the same protocol. Call
   * {@link #withTls} first: the copy does not support it.
   */
  public SystemDescription withDriver(SystemDriver other) {
    Map<String, RoleDescription> changed = new LinkedHashMap<>(roles);
    List<String> supporting = layout.supporting().stream().map(Role::name).toList();
    changed.replaceAll((name, role) -> supporting.contains(name) ? role : role.withDriver(other));
    return new SystemDescription(
        info, layout, changed, startPlan, rules, huntVariants, abilities.without(TlsSupport.class));
  }
}
