package dev.faultline.harness.system.file;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.DriverBackedSystem;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.HealthCheck;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.RoleQueries;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.Variants;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.workloads.Workload;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A system under test whose file declares roles. Each role has a system of its own, which sees only
 * the role's nodes as its peers.
 *
 * <p>The options {@code --arguments}, {@code --program}, {@code --image} and {@code --deviation}
 * apply to the client role.
 *
 * @param topLevel the file's top-level keys: its name, options, custom faults and last setup steps
 * @param roleDefinitions the roles, in file order
 * @param driver the driver of the workload's clients
 */
record MultiRoleSystem(
    FileDefinedSystem topLevel,
    RoleLayout layout,
    List<RoleDefinition> roleDefinitions,
    SystemDriver driver,
    Optional<Workload> rules,
    RoleQueries roleQueries)
    implements DriverBackedSystem {

  @Override
  public String name() {
    return topLevel.name();
  }

  @Override
  public String description() {
    return topLevel.description();
  }

  @Override
  public DriverBackedSystem with(SystemDriver other) {
    return new MultiRoleSystem(topLevel, layout, roleDefinitions, other, rules, roleQueries);
  }

  private RoleDefinition roleOf(String node) {
    return roleDefinitions.stream()
        .filter(role -> role.nodes().contains(node))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no node '" + node + "'"));
  }

  private RoleDefinition clientRole() {
    return roleOf(layout.clientNodes().getFirst());
  }

  private boolean isClientRole(RoleDefinition role) {
    return role.nodes().equals(layout.clientNodes());
  }

  @Override
  public SystemUnderTest systemOf(String node) {
    return roleOf(node).system();
  }

  @Override
  public Roles roles(List<String> unused) {
    return new Roles(
        layout.nodes(),
        roleDefinitions.stream().map(this::describe).toList(),
        layout.clientNodes(),
        true);
  }

  private Role describe(RoleDefinition role) {
    Set<String> uses = new LinkedHashSet<>();
    role.addressedNodes().forEach(node -> uses.add(roleOf(node).name()));
    if (role.hasPeers()) {
      uses.add(role.name());
    }
    return new Role(
        role.name(),
        role.nodes(),
        List.copyOf(uses),
        (isClientRole(role) ? driver : role.driver()).reportsStatus(),
        Stream.concat(
                faultsOf(role).map(FaultProvider::name),
                memberRole()
                    .filter(role::equals)
                    .map(unused -> StandardFault.MEMBER.label())
                    .stream())
            .toList());
  }

  private Stream<FaultProvider> faultsOf(RoleDefinition role) {
    return Stream.concat(
        role.system().faults().stream(),
        isClientRole(role) ? topLevel.faults().stream() : Stream.empty());
  }

  /** Returns the file's own variants; those of the systems that it includes do not apply. */
  @Override
  public Variants huntVariants() {
    return topLevel.huntVariants();
  }

  /** Two roles that include the same system share its faults. */
  @Override
  public List<FaultProvider> faults() {
    Map<String, FaultProvider> byName = new LinkedHashMap<>();
    Map<String, String> systems = new LinkedHashMap<>();
    for (RoleDefinition role : roleDefinitions) {
      faultsOf(role)
          .forEach(fault -> {
            String system = role.system().name();
            if (!systems.computeIfAbsent(fault.name(), unused -> system).equals(system)) {
              throw new UserError(
                  role.entry().location(),
                  "two roles define the fault '" + fault.name() + "'; rename one of the faults");
            }
            byName.putIfAbsent(fault.name(), fault);
          });
    }
    return List.copyOf(byName.values());
  }

  @Override
  public List<StartStage> startStages(List<String> unused) {
    List<StartStage> stages = new ArrayList<>();
    for (RoleLayout.Entry role : layout.inStartOrder()) {
      List<SetupStep> setup = roleOf(role.nodes().getFirst()).setup();
      stages.add(new StartStage(role.name(), role.location(), role.nodes(), role.after(), setup));
    }
    stages.add(
        new StartStage(
            "",
            topLevel.location(),
            List.of(),
            roleDefinitions.stream().map(RoleDefinition::name).toList(),
            topLevel.setup().stream()
                .map(step -> step.bind(layout.clientNodes(), driver))
                .toList()));
    return stages;
  }

  /** Returns the part of the user's {@code options} that applies to {@code role}. */
  private SystemOptions optionsOf(RoleDefinition role, SystemOptions options) {
    boolean isClientRole = isClientRole(role);
    return new SystemOptions(
        options.deviation().filter(unused -> isClientRole),
        options.heartbeat(),
        options.electionTimeout(),
        options.program().filter(unused -> isClientRole),
        options.image().filter(unused -> isClientRole),
        options.arguments().stream().filter(word -> isClientRole && !isOption(word)).toList(),
        options.simulatedAs(),
        options.elsewhere());
  }

  private boolean isOption(String argument) {
    return roleDefinitions.stream()
        .flatMap(RoleDefinition::fileDefinedParts)
        .anyMatch(part -> part.isOption(argument));
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    RoleDefinition role = roleOf(node.node());
    try {
      return role.launch(node, optionsOf(role, options), role.system()::process);
    } catch (EnvironmentException e) {
      throw new EnvironmentException(
          "%s: role '%s': %s".formatted(role.entry().location(), role.name(), e.what()),
          isClientRole(role) ? e.remedy() : "Install the role's program, or correct its 'program'.",
          e);
    }
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    RoleDefinition role = roleOf(node.node());
    return role.<RuntimeException>launch(node, optionsOf(role, options), role.system()::container);
  }

  @Override
  public Map<String, String> files(NodeAddresses node, SystemOptions options) {
    RoleDefinition role = roleOf(node.node());
    return role.system().files(node.among(role.nodes()), optionsOf(role, options));
  }

  @Override
  public List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
    RoleDefinition role = roleOf(node.node());
    return role.system().simulatedInit(node.among(role.nodes()), optionsOf(role, options));
  }

  @Override
  public Optional<ContainerImage> imageOf(String node, SystemOptions options) {
    RoleDefinition role = roleOf(node);
    return role.system().image(role.options(optionsOf(role, options)));
  }

  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return imageOf(layout.clientNodes().getFirst(), options);
  }

  /** Returns the role whose members can be replaced: the first that defines how. */
  private Optional<RoleDefinition> memberRole() {
    return roleDefinitions.stream().filter(role -> role.system().changesMembers()).findFirst();
  }

  @Override
  public boolean changesMembers() {
    return memberRole().isPresent();
  }

  @Override
  public Membership membership(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    RoleDefinition role = memberRole().orElseThrow();
    return role.system()
        .membership(
            Maps.filterKeys(endpoints, role.nodes()::contains),
            Maps.toMap(
                role.nodes(), node -> Objects.requireNonNull(nodes.get(node)).among(role.nodes())));
  }

  /** Uses TLS only if every role can, because roles connect to each other. */
  @Override
  public Optional<MultiRoleSystem> withTls(SSLContext context) {
    List<RoleDefinition> secured = new ArrayList<>();
    for (RoleDefinition role : roleDefinitions) {
      role.system()
          .withTls(context)
          .ifPresent(
              system -> secured.add(new RoleDefinition(role.entry(), system, role.additions())));
    }
    Map<String, RoleQueries.Target> targets = new LinkedHashMap<>();
    roleQueries
        .targets()
        .forEach((name, target) ->
            target
                .driver()
                .withTls(context)
                .ifPresent(
                    other -> targets.put(name, new RoleQueries.Target(target.nodes(), other))));
    return driver
        .withTls(context)
        .filter(unused ->
            secured.size() == roleDefinitions.size()
                && targets.size() == roleQueries.targets().size())
        .map(other ->
            new MultiRoleSystem(topLevel, layout, secured, other, rules, new RoleQueries(targets)));
  }

  @Override
  public List<KnownBug> deviations() {
    return clientRole().system().deviations();
  }

  @Override
  public Optional<String> refusal(SystemOptions options) {
    return roleDefinitions.stream()
        .flatMap(role -> role.system().refusal(role.options(optionsOf(role, options))).stream())
        .findFirst();
  }

  @Override
  public PeerRouting peerRouting() {
    return clientRole().system().peerRouting();
  }

  /** Returns the timekeeping that all roles share. Use {@link #systemOf} for that of one role. */
  @Override
  public Timekeeping timekeeping() {
    List<Timekeeping> kinds =
        roleDefinitions.stream().map(role -> role.system().timekeeping()).distinct().toList();
    return kinds.size() == 1 ? kinds.getFirst() : Timekeeping.UNKNOWN;
  }

  @Override
  public boolean servesMetrics() {
    return roleDefinitions.stream().anyMatch(role -> role.system().servesMetrics());
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    Plugins.useClassLoaderOf(driver);
    return topLevel.version().isPresent()
        ? topLevel.version()
        : driver.version(filterClientNodes(endpoints));
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return HealthCheck.TCP.probe(address, payloadBytes, timeout);
  }
}
