package dev.faultline.harness.system.file;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.DrivenSystem;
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
 * @param top the file's top-level keys: its name, options, custom faults and last setup steps
 * @param members the roles, in file order
 * @param driver the driver of the workload's clients
 */
record RoleSystem(
    DescribedSystem top,
    RoleLayout layout,
    List<FileRole> members,
    SystemDriver driver,
    Optional<Workload> rules,
    RoleQueries roleQueries)
    implements DrivenSystem {

  @Override
  public String name() {
    return top.name();
  }

  @Override
  public String description() {
    return top.description();
  }

  @Override
  public DrivenSystem with(SystemDriver other) {
    return new RoleSystem(top, layout, members, other, rules, roleQueries);
  }

  private FileRole roleOf(String node) {
    return members.stream()
        .filter(role -> role.nodes().contains(node))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no node '" + node + "'"));
  }

  private FileRole clientRole() {
    return roleOf(layout.clientNodes().getFirst());
  }

  private boolean hasClients(FileRole role) {
    return role.nodes().equals(layout.clientNodes());
  }

  @Override
  public SystemUnderTest systemOf(String node) {
    return roleOf(node).system();
  }

  @Override
  public Roles roles(List<String> unused) {
    return new Roles(
        layout.nodes(), members.stream().map(this::describe).toList(), layout.clientNodes(), true);
  }

  private Role describe(FileRole role) {
    Set<String> uses = new LinkedHashSet<>();
    role.addressedNodes().forEach(node -> uses.add(roleOf(node).name()));
    if (role.hasPeers()) {
      uses.add(role.name());
    }
    return new Role(
        role.name(),
        role.nodes(),
        List.copyOf(uses),
        (hasClients(role) ? driver : role.driver()).reportsStatus(),
        Stream.concat(
                faultsOf(role).map(FaultProvider::name),
                memberRole()
                    .filter(role::equals)
                    .map(unused -> StandardFault.MEMBER.word())
                    .stream())
            .toList());
  }

  private Stream<FaultProvider> faultsOf(FileRole role) {
    return Stream.concat(
        role.system().faults().stream(), hasClients(role) ? top.faults().stream() : Stream.empty());
  }

  /** Returns the file's own variants; those of the systems that it includes do not apply. */
  @Override
  public Variants huntVariants() {
    return top.huntVariants();
  }

  /** Two roles that include the same system share its faults. */
  @Override
  public List<FaultProvider> faults() {
    Map<String, FaultProvider> byName = new LinkedHashMap<>();
    Map<String, String> systems = new LinkedHashMap<>();
    for (FileRole role : members) {
      faultsOf(role)
          .forEach(fault -> {
            String system = role.system().name();
            if (!systems.computeIfAbsent(fault.name(), unused -> system).equals(system)) {
              throw new UserError(
                  role.entry().where(),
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
      stages.add(new StartStage(role.name(), role.where(), role.nodes(), role.after(), setup));
    }
    stages.add(
        new StartStage(
            "",
            top.where(),
            List.of(),
            members.stream().map(FileRole::name).toList(),
            top.setup().stream().map(step -> step.bind(layout.clientNodes(), driver)).toList()));
    return stages;
  }

  /** Returns the part of the user's {@code options} that applies to {@code role}. */
  private SystemOptions optionsOf(FileRole role, SystemOptions options) {
    boolean hasClients = hasClients(role);
    return new SystemOptions(
        options.deviation().filter(unused -> hasClients),
        options.heartbeat(),
        options.electionTimeout(),
        options.program().filter(unused -> hasClients),
        options.image().filter(unused -> hasClients),
        options.arguments().stream().filter(word -> hasClients && !isOption(word)).toList(),
        options.simulatedAs(),
        options.elsewhere());
  }

  private boolean isOption(String argument) {
    return members.stream().flatMap(FileRole::described).anyMatch(part -> part.isOption(argument));
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    FileRole role = roleOf(node.node());
    try {
      return role.launch(node, optionsOf(role, options), role.system()::process);
    } catch (EnvironmentException e) {
      throw new EnvironmentException(
          "%s: role '%s': %s".formatted(role.entry().where(), role.name(), e.what()),
          hasClients(role) ? e.remedy() : "Install the role's program, or correct its 'program'.",
          e);
    }
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    FileRole role = roleOf(node.node());
    return role.<RuntimeException>launch(node, optionsOf(role, options), role.system()::container);
  }

  @Override
  public Map<String, String> files(NodeAddresses node, SystemOptions options) {
    FileRole role = roleOf(node.node());
    return role.system().files(node.among(role.nodes()), optionsOf(role, options));
  }

  @Override
  public List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
    FileRole role = roleOf(node.node());
    return role.system().simulatedInit(node.among(role.nodes()), optionsOf(role, options));
  }

  @Override
  public Optional<ContainerImage> imageOf(String node, SystemOptions options) {
    FileRole role = roleOf(node);
    return role.system().image(role.options(optionsOf(role, options)));
  }

  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return imageOf(layout.clientNodes().getFirst(), options);
  }

  /** Returns the role whose members can be replaced: the first that defines how. */
  private Optional<FileRole> memberRole() {
    return members.stream().filter(role -> role.system().changesMembers()).findFirst();
  }

  @Override
  public boolean changesMembers() {
    return memberRole().isPresent();
  }

  @Override
  public Membership membership(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    FileRole role = memberRole().orElseThrow();
    return role.system()
        .membership(
            Maps.filterKeys(endpoints, role.nodes()::contains),
            Maps.toMap(
                role.nodes(), node -> Objects.requireNonNull(nodes.get(node)).among(role.nodes())));
  }

  /** Uses TLS only if every role can, because roles connect to each other. */
  @Override
  public Optional<RoleSystem> withTls(SSLContext context) {
    List<FileRole> secured = new ArrayList<>();
    for (FileRole role : members) {
      role.system()
          .withTls(context)
          .ifPresent(system -> secured.add(new FileRole(role.entry(), system, role.additions())));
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
            secured.size() == members.size() && targets.size() == roleQueries.targets().size())
        .map(other -> new RoleSystem(top, layout, secured, other, rules, new RoleQueries(targets)));
  }

  @Override
  public List<KnownBug> deviations() {
    return clientRole().system().deviations();
  }

  @Override
  public Optional<String> refusal(SystemOptions options) {
    return members.stream()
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
        members.stream().map(role -> role.system().timekeeping()).distinct().toList();
    return kinds.size() == 1 ? kinds.getFirst() : Timekeeping.UNKNOWN;
  }

  @Override
  public boolean servesMetrics() {
    return members.stream().anyMatch(role -> role.system().servesMetrics());
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    Plugins.showClassesOf(driver);
    return top.version().isPresent() ? top.version() : driver.version(ofClientNodes(endpoints));
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return HealthCheck.TCP.probe(address, payloadBytes, timeout);
  }
}
