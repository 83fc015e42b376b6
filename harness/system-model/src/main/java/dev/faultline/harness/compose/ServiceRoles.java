package dev.faultline.harness.compose;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.driver.SystemFileRules;
import dev.faultline.harness.system.file.EmbeddedKeys;
import dev.faultline.harness.system.file.SetupPlan;
import dev.faultline.harness.system.model.NodeLauncher;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.harness.system.model.StartPlan;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.system.model.TlsSupport;
import dev.faultline.harness.system.model.Upgradable;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the services of a Compose file as the roles of a system. A role uses the services that
 * it depends on.
 */
final class ServiceRoles {

  private final ComposeFile file;
  private final ComposeProject project;
  private final EmbeddedKeys reader;

  /** The services that have at least one replica. */
  private final List<ServiceGroup> groups;

  private final List<String> containers;
  private final List<String> clientNodes;

  ServiceRoles(ComposeFile file, ComposeProject project, ClassLoader loader) {
    this.file = file;
    this.project = project;
    this.groups = file.groups().stream().filter(group -> !group.containers().isEmpty()).toList();
    this.containers = List.copyOf(file.services().keySet());
    this.clientNodes = file.clientNodes(containers);
    List<String> names =
        Stream.concat(groups.stream().map(ServiceGroup::name), containers.stream())
            .distinct()
            .toList();
    this.reader = new EmbeddedKeys(file.path(), file.name(), names, loader);
  }

  /** Returns the system whose client services have the system file keys {@code clientKeys}. */
  SystemDescription describe(YamlNode.Mapping clientKeys) throws IOException {
    if (clientNodes.isEmpty()) {
      throw clientKeys.error("no service under 'clients' has a replica");
    }
    SystemDescription clients = reader.readClientRole(clientKeys);
    Map<String, RoleDescription> roles = new LinkedHashMap<>();
    List<Role> placements = new ArrayList<>();
    Map<String, RoleQueries.Target> queries = new LinkedHashMap<>();
    for (ServiceGroup group : groups) {
      RoleDescription role =
          group.hasClients()
              ? clients.clientRole()
              : reader.readSupportingRole(supportingKeys(group));
      Upgradable toAnotherTag = firstReplica(group)::hasRepositoryOf;
      roles.put(
          group.faultTargetName(), role.with(new Launcher(), role.abilities().with(toAnotherTag)));
      placements.add(
          faultTargetRole(group, role, group.hasClients() ? clients.faults() : List.of()));
      queries.putAll(ruleQueryTargetsOf(group, role, clientKeys));
    }
    RoleQueries roleQueries = new RoleQueries(queries);
    return new SystemDescription(
        clients.info(),
        new Roles(containers, placements, clientNodes, true),
        roles,
        new Stages((SetupPlan) clients.startPlan(), roles),
        clients.rules().map(roleQueries::onEveryNode),
        clients.huntVariants(),
        clients.abilities().without(TlsSupport.class).with(project).with(roleQueries));
  }

  private YamlNode.Mapping supportingKeys(ServiceGroup group) {
    YamlNode.Mapping keys = ComposeFile.roleKeys(file.settings(), group.name());
    return Database.ofQueried(file.settings(), group, firstReplica(group))
        .map(database -> database.addTo(keys))
        .orElse(keys);
  }

  private Service firstReplica(ServiceGroup group) {
    return project.service(group.containers().getFirst());
  }

  private Role faultTargetRole(
      ServiceGroup group, RoleDescription role, List<FaultProvider> faults) {
    List<String> uses =
        Stream.concat(
                group.containers().stream(), firstReplica(group).startsAfter().keySet().stream())
            .map(container -> project.groupOf(container).faultTargetName())
            .distinct()
            .toList();
    // Several client services form one cluster, so none of them has a leader of its own.
    boolean reportsLeader =
        role.has(StatusReporting.class)
            && (!group.hasClients() || group.containers().equals(clientNodes));
    return new Role(
        group.faultTargetName(),
        group.containers(),
        uses,
        reportsLeader,
        faults.stream().map(FaultProvider::name).toList());
  }

  private Map<String, RoleQueries.Target> ruleQueryTargetsOf(
      ServiceGroup group, RoleDescription role, YamlNode.Mapping clientKeys) {
    Map<String, RoleQueries.Target> queries =
        SystemFileRules.queriesOf(clientKeys, group.name(), group.containers(), role.driver());
    if (!queries.isEmpty() && firstReplica(group).image().clientPort() == 0) {
      throw clientKeys.error(
          "a rule queries the service '%s', whose port is unknown; add 'roles: {%<s: {ports: {client: PORT}}}'"
              .formatted(group.name()));
    }
    return queries;
  }

  private final class Launcher implements NodeLauncher {

    @Override
    public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
      throw new EnvironmentException(
          file.name() + " is a Compose file, which runs only in containers",
          "Use --cluster docker or simulated.");
    }

    @Override
    public boolean simulatesImage(SystemOptions options) {
      return true;
    }

    @Override
    public boolean mayPullImage(String node) {
      return project.service(node).mayPull();
    }

    @Override
    public Optional<ContainerImage> image(String node, SystemOptions options) {
      return Optional.ofNullable(project.services(options).get(node)).map(Service::image);
    }

    @Override
    public Launch container(NodeAddresses node, SystemOptions options) {
      return project.service(node.node()).launch();
    }
  }

  /** The cluster itself starts all services, in the order of their dependencies. */
  private final class Stages implements StartPlan {

    private final SetupPlan setup;
    private final Map<String, RoleDescription> roles;

    Stages(SetupPlan setup, Map<String, RoleDescription> roles) {
      this.setup = setup;
      this.roles = roles;
    }

    /** The setup steps run once all services have been started. */
    @Override
    public List<StartStage> stages(List<String> nodes) {
      List<String> clients = file.clientNodes(nodes);
      Map<String, RoleQueries.Target> targets = new LinkedHashMap<>();
      for (ServiceGroup group : groups) {
        List<String> members = group.containers().stream().filter(nodes::contains).toList();
        if (!members.isEmpty()) {
          RoleDescription role = Objects.requireNonNull(roles.get(group.faultTargetName()));
          targets.put(group.name(), new RoleQueries.Target(members, role.driver()));
        }
      }
      return clients.isEmpty() ? List.of() : setup.stages(clients, targets);
    }

    /** Returns a stage for each node. A restart policy takes the place of supervision. */
    @Override
    public List<StartStage> restartStages(List<String> nodes) {
      return project.services().values().stream()
          .filter(service -> nodes.contains(service.name()))
          .map(service ->
              new StartStage(
                  service.name(),
                  "",
                  List.of(service.name()),
                  service.restart().condition() == RestartPolicy.Condition.NONE
                      ? List.copyOf(service.startsAfter().keySet())
                      : List.of(),
                  List.of()))
          .toList();
    }
  }
}
