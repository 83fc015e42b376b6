package dev.faultline.harness.system.file;

import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.driver.SqlDriver;
import dev.faultline.harness.system.model.Abilities;
import dev.faultline.harness.system.model.FaultSource;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.NodeLauncher;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.system.model.SystemInfo;
import dev.faultline.harness.system.model.TlsSupport;
import dev.faultline.harness.system.model.Upgradable;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.workloads.Workload;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;

/**
 * A parsed system file that declares roles.
 *
 * @param topLevel the file's top-level keys: its name, options, custom faults and last setup steps
 * @param roles the roles, in file order
 * @param driver the driver of the workload's clients
 */
record RolesDefinition(
    ProgramDefinition topLevel,
    RoleLayout layout,
    List<RoleDefinition> roles,
    SystemDriver driver,
    Optional<Workload> rules,
    RoleQueries queries) {

  /** Returns the system. The variants of the systems that it includes do not apply to it. */
  SystemDescription describe() {
    Map<String, RoleDescription> described = new LinkedHashMap<>();
    List<Role> placements = new ArrayList<>();
    for (RoleDefinition role : roles) {
      RoleDescription description = describe(role);
      described.put(role.name(), description);
      placements.add(toLayoutRole(role, description));
    }
    SystemInfo file = topLevel.info();
    SystemInfo clients = roleOf(layout.clientNodes().getFirst()).system().info();
    List<StartStage> stages = startStages();
    TlsSupport tls = context -> withTls(context).map(secured -> secured.describe());
    FaultSource faults = this::faults;
    return new SystemDescription(
        new SystemInfo(
            file.name(), file.description(), file.version(), file.facts(), clients.deviations()),
        new Roles(layout.nodes(), placements, layout.clientNodes(), true),
        described,
        _ -> stages,
        rules.map(queries::onEveryNode),
        topLevel.huntVariants(),
        Abilities.of(tls, faults, queries));
  }

  private RoleDescription describe(RoleDefinition role) {
    RoleDescription program = role.system().clientRole();
    Abilities abilities =
        program.abilities().without(MembershipChanges.class).with(membershipOf(role));
    NodeLauncher launcher = new RoleLauncher(role, isClientRole(role), this::setsOptionOfAnyRole);
    return isClientRole(role)
        ? program.with(launcher, abilities).withDriver(driver)
        : program.with(launcher, abilities.without(Upgradable.class));
  }

  /** Only one role's members are replaced: those of the first that defines how. */
  private Optional<MembershipChanges> membershipOf(RoleDefinition role) {
    return roles.stream()
        .filter(each -> each.system().has(MembershipChanges.class))
        .findFirst()
        .filter(first -> first.name().equals(role.name()))
        .flatMap(first -> first.system().ability(MembershipChanges.class))
        .map(changes -> new MembershipOfRole(changes, role.nodes()));
  }

  private Role toLayoutRole(RoleDefinition role, RoleDescription description) {
    Set<String> uses = new LinkedHashSet<>();
    role.addressedNodes().forEach(node -> uses.add(roleOf(node).name()));
    if (role.hasPeers()) {
      uses.add(role.name());
    }
    List<String> faults =
        new ArrayList<>(faultsOf(role).stream().map(FaultProvider::name).toList());
    if (description.has(MembershipChanges.class)) {
      faults.add(StandardFault.MEMBER.label());
    }
    return new Role(
        role.name(),
        role.nodes(),
        List.copyOf(uses),
        description.has(StatusReporting.class),
        faults);
  }

  private RoleDefinition roleOf(String node) {
    return roles.stream().filter(role -> role.nodes().contains(node)).findFirst().orElseThrow();
  }

  private boolean isClientRole(RoleDefinition role) {
    return role.nodes().equals(layout.clientNodes());
  }

  private boolean setsOptionOfAnyRole(String argument) {
    return roles.stream()
        .flatMap(RoleDefinition::fileDefinedParts)
        .anyMatch(part -> part.launcher().setsSystemFileOption(argument));
  }

  private List<FaultProvider> faultsOf(RoleDefinition role) {
    List<FaultProvider> faults = new ArrayList<>(role.system().faults());
    if (isClientRole(role)) {
      faults.addAll(topLevel.faults());
    }
    return faults;
  }

  /** Two roles that include the same system share its faults. */
  private List<FaultProvider> faults() {
    Map<String, FaultProvider> byName = new LinkedHashMap<>();
    Map<String, String> systemByFault = new LinkedHashMap<>();
    for (RoleDefinition role : roles) {
      String system = role.system().name();
      for (FaultProvider fault : faultsOf(role)) {
        if (!systemByFault.computeIfAbsent(fault.name(), _ -> system).equals(system)) {
          throw new UserError(
              role.entry().location(),
              "two roles define the fault '" + fault.name() + "'; rename one of the faults");
        }
        byName.putIfAbsent(fault.name(), fault);
      }
    }
    return List.copyOf(byName.values());
  }

  private List<StartStage> startStages() {
    List<StartStage> stages = new ArrayList<>();
    for (RoleLayout.Entry role : layout.inStartOrder()) {
      List<SetupStep> setup = roleOf(role.nodes().getFirst()).setupSteps();
      stages.add(
          new StartStage(
              role.name(), role.location(), role.nodes(), role.startDependencies(), setup));
    }
    Map<String, RoleQueries.Target> targets = new LinkedHashMap<>();
    roles.forEach(role ->
        targets.put(
            role.name(),
            new RoleQueries.Target(
                role.nodes(),
                isClientRole(role) && driver instanceof SqlDriver ? driver : role.driver())));
    stages.add(
        new StartStage(
            "",
            topLevel.location(),
            List.of(),
            roles.stream().map(RoleDefinition::name).toList(),
            topLevel.setup().stream()
                .map(step -> step.bind(layout.clientNodes(), driver, targets))
                .toList()));
    return List.copyOf(stages);
  }

  /** Uses TLS only if every role can, because roles connect to each other. */
  private Optional<RolesDefinition> withTls(SSLContext context) {
    List<RoleDefinition> securedRoles =
        roles.stream().flatMap(role -> role.withTls(context).stream()).toList();
    Optional<RoleQueries> securedQueries = queries.withTls(context);
    if (securedRoles.size() < roles.size() || securedQueries.isEmpty()) {
      return Optional.empty();
    }
    return driver
        .withTls(context)
        .map(secured ->
            new RolesDefinition(
                topLevel, layout, securedRoles, secured, rules, securedQueries.get()));
  }

  /** Hides the nodes of other roles from a program's membership {@code changes}. */
  private record MembershipOfRole(MembershipChanges changes, List<String> members)
      implements MembershipChanges {

    @Override
    public Membership connect(
        Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
      return changes.connect(
          Maps.filterKeys(endpoints, members::contains),
          Maps.toMap(members, node -> Objects.requireNonNull(nodes.get(node)).among(members)));
    }

    @Override
    public void validate(String dataDirectory, boolean inContainers) {
      changes.validate(dataDirectory, inContainers);
    }

    @Override
    public boolean runsCommands() {
      return changes.runsCommands();
    }

    @Override
    public MembershipChanges withExecutor(CommandExecutor executor) {
      return new MembershipOfRole(changes.withExecutor(executor), members);
    }
  }
}
