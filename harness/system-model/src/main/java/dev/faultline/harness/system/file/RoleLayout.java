package dev.faultline.harness.system.file;

import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.image.ArchiveReference;
import dev.faultline.harness.system.driver.SystemFileRules;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.fault.FaultSpec;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The roles that a system file declares, with their nodes and start order. Reading it loads no
 * classes and downloads nothing, so that options can be resolved with it.
 */
public final class RoleLayout {

  static final String ROLES = "roles";
  static final String CLIENTS = "clients";
  static final String SYSTEM = "system";
  static final String COUNT = "count";
  static final String AFTER = "after";

  private static final int MAX_NODES_PER_ROLE = 9;
  private static final int MAX_NODES = 30;

  /** The default count for a system that is written in Java, such as etcd. */
  private static final int DEFAULT_REPLICAS = 3;

  /**
   * One role.
   *
   * @param location the position of its name
   * @param file the system file that it includes, if any
   * @param included the keys of that file; empty if there is none
   * @param image the role's own image; the path of an archive is absolute
   */
  record Entry(
      String name,
      String location,
      YamlNode.Mapping keys,
      List<String> nodes,
      Optional<Path> file,
      YamlNode.Mapping included,
      Optional<String> image) {

    List<String> startDependencies() {
      return keys.list(AFTER).stream().map(YamlNode.Text::value).toList();
    }

    /** Returns whether the role is defined in place, and not by another system. */
    boolean isInline() {
      return keys.text(SYSTEM).isEmpty();
    }
  }

  private final Map<String, Entry> roles;
  private final Entry clientRole;

  private RoleLayout(Map<String, Entry> roles, Entry clientRole) {
    this.roles = roles;
    this.clientRole = clientRole;
  }

  /** Parses and validates the roles of a system file; empty if it has no {@code roles} key. */
  static Optional<RoleLayout> of(Path file, YamlNode.Mapping system) {
    if (system.value(ROLES).isEmpty()) {
      if (system.value(CLIENTS).isPresent()) {
        throw system
            .value(CLIENTS)
            .get()
            .error(
                "'clients' names one of the 'roles', but this file has none; for a driver, use 'client'");
      }
      return Optional.empty();
    }
    YamlNode.Mapping declared = system.childMapping(ROLES, List.of());
    Map<String, Entry> roles = new LinkedHashMap<>();
    declared.entries().forEach((name, role) -> roles.put(name, parseRole(file, name, role)));
    if (roles.isEmpty()) {
      throw declared.error("'roles' is empty; define at least one role");
    }
    RoleLayout layout = new RoleLayout(roles, findClientRole(system, roles));
    if (layout.nodes().size() > MAX_NODES) {
      throw declared.error("the roles have more than " + MAX_NODES + " nodes in total");
    }
    for (Entry role : roles.values()) {
      if (layout.nodes().contains(role.name())) {
        throw new UserError(
            role.location(), "'" + role.name() + "' is also the name of a node; rename the role");
      }
    }
    var _ = layout.inStartOrder();
    return Optional.of(layout);
  }

  private static Entry parseRole(Path file, String name, YamlNode.Entry role) {
    if (!name.matches("[a-z]([a-z0-9-]{0,28}[a-z0-9])?")) {
      throw new UserError(
          role.location(),
          "'%s' is not a valid role name; use up to 30 lowercase letters, digits and hyphens"
              .formatted(name));
    }
    Optional<String> fault =
        FaultSpec.names().stream().filter(each -> each.endsWith(":" + name)).findFirst();
    if (fault.isPresent()) {
      throw new UserError(
          role.location(),
          "a role cannot be called '%s', because of the fault %s; rename the role"
              .formatted(name, fault.get()));
    }
    List<String> known = new ArrayList<>(SystemFile.TOP_LEVEL_KEYS);
    known.removeAll(
        List.of(
            ROLES,
            CLIENTS,
            "name",
            "run",
            VariantsReader.VARIANTS,
            VariantsReader.SNAPSHOT_AFTER,
            HuntProfileReader.KEY));
    known.addAll(List.of(SYSTEM, COUNT, AFTER));
    YamlNode.Mapping keys = role.value().mapping("the role '" + name + "'", known);
    Optional<YamlNode.Text> system = keys.text(SYSTEM);
    Optional<Path> other = system.flatMap(text -> findIncludedSystemFile(file, text.value()));
    YamlNode.Mapping included =
        other.isPresent()
            ? readIncludedSystem(other.get(), system.orElseThrow())
            : new YamlNode.Mapping(keys.location(), Map.of());
    int count =
        keys.text(COUNT)
            .or(() -> included.childMapping("run", List.of()).text("nodes"))
            .map(RoleLayout::parseNodeCount)
            .orElse(system.isPresent() ? DEFAULT_REPLICAS : 1);
    List<String> nodes = IntStream.rangeClosed(1, count).mapToObj(index -> name + index).toList();
    Optional<String> image =
        keys.text("image")
            .map(text ->
                ArchiveReference.relocate(
                    text.value(),
                    archive -> file.toAbsolutePath().resolveSibling(archive).normalize()));
    return new Entry(name, role.location(), keys, nodes, other, included, image);
  }

  private static Optional<Path> findIncludedSystemFile(
      Path includingFile, String systemNameOrPath) {
    return SystemFile.isFilePath(systemNameOrPath)
        ? Optional.of(includingFile.toAbsolutePath().resolveSibling(systemNameOrPath).normalize())
        : BuiltInSystems.file(systemNameOrPath);
  }

  private static YamlNode.Mapping readIncludedSystem(Path file, YamlNode.Text reference) {
    YamlNode content;
    try {
      content = EnvironmentReferences.resolve(YamlNode.read(file));
    } catch (NoSuchFileException _) {
      throw reference.error(TextFile.notFoundMessage(file));
    } catch (IOException e) {
      throw reference.error(file + " cannot be read: " + e.getMessage());
    }
    if (content instanceof YamlNode.Mapping keys
        && (keys.value(ROLES).isPresent() || keys.value("services").isPresent())) {
      throw reference.error(
          "'%s' has roles or services of its own; a role's system must have only one program"
              .formatted(reference.value()));
    }
    return content.mapping("a system", SystemFile.TOP_LEVEL_KEYS);
  }

  private static int parseNodeCount(YamlNode.Text text) {
    if (!text.value().matches("[1-" + MAX_NODES_PER_ROLE + "]")) {
      throw text.error(
          "'%s' is not a number of nodes between 1 and %d"
              .formatted(text.value(), MAX_NODES_PER_ROLE));
    }
    return Integer.parseInt(text.value());
  }

  private static Entry findClientRole(YamlNode.Mapping system, Map<String, Entry> roles) {
    if (system.value(CLIENTS).isEmpty() && roles.size() == 1) {
      return roles.values().iterator().next();
    }
    String hint = "name the role that the workload talks to: " + String.join(", ", roles.keySet());
    return requireRole(system.required(CLIENTS, hint), roles);
  }

  private static Entry requireRole(YamlNode.Text name, Map<String, Entry> roles) {
    Entry role = roles.get(name.value());
    if (role == null) {
      throw name.error(
          "unknown role '"
              + name.value()
              + "'"
              + NearestName.hintWithChoices(name.value(), roles.keySet()));
    }
    return role;
  }

  /** Returns the roles in file order. */
  List<Entry> roles() {
    return List.copyOf(roles.values());
  }

  /** Returns the roles, each after those that it depends on. */
  List<Entry> inStartOrder() {
    Map<String, Entry> ordered = new LinkedHashMap<>();
    roles.values().forEach(role -> addAfterDependencies(role, List.of(role.name()), ordered));
    return List.copyOf(ordered.values());
  }

  private void addAfterDependencies(
      Entry role, List<String> dependencyChain, Map<String, Entry> ordered) {
    if (ordered.containsKey(role.name())) {
      return;
    }
    for (YamlNode.Text name : role.keys().list(AFTER)) {
      List<String> extendedPath = new ArrayList<>(dependencyChain);
      extendedPath.add(name.value());
      if (dependencyChain.contains(name.value())) {
        throw name.error(
            "'after' has a cycle: %s; remove one of these dependencies"
                .formatted(
                    String.join(
                        " -> ",
                        extendedPath.subList(
                            dependencyChain.indexOf(name.value()), extendedPath.size()))));
      }
      addAfterDependencies(requireRole(name, roles), extendedPath, ordered);
    }
    ordered.put(role.name(), role);
  }

  Entry clientRole() {
    return clientRole;
  }

  /** Returns the names of all nodes, role by role. */
  public List<String> nodes() {
    return roles.values().stream().flatMap(role -> role.nodes().stream()).toList();
  }

  /** Returns the nodes of the role that the workload talks to. */
  public List<String> clientNodes() {
    return clientRole.nodes();
  }

  /** Returns the system files that the roles include. */
  public List<Path> includedFiles() {
    return roles.values().stream().flatMap(role -> role.file().stream()).toList();
  }

  /**
   * Returns whether a role is a system that is defined in Java, such as etcd, and not by a file.
   */
  public boolean includesJavaDefinition() {
    return roles.values().stream().anyMatch(role -> !role.isInline() && role.file().isEmpty());
  }

  RoleNames referableNames() {
    List<String> names = new ArrayList<>();
    Map<String, String> variables = new LinkedHashMap<>();
    for (Entry role : roles.values()) {
      names.add(role.name());
      names.addAll(role.nodes());
      for (String suffix : Template.ROLE_SUFFIXES) {
        variables.put(role.name() + suffix, String.join(",", role.nodes()));
        role.nodes().forEach(node -> variables.put(node + suffix, node));
      }
    }
    return new RoleNames(names, variables);
  }

  /** Returns whether it is known that no connection between local processes has a proxy. */
  boolean lacksProxies() {
    YamlNode.Mapping keys = clientRole.isInline() ? clientRole.keys() : clientRole.included();
    return roles.size() == 1
        && (clientRole.isInline() || clientRole.file().isPresent())
        && keys.text("peers").filter(peers -> !peers.value().equals("direct")).isEmpty();
  }

  /**
   * Returns {@code system} with the keys of the client role that determine default options. An
   * included file contributes them only if its driver is used, and does not choose the faults of
   * the other roles.
   */
  YamlNode.Mapping withDefaultsOfClientRole(YamlNode.Mapping system) {
    Map<String, YamlNode.Entry> keys = new LinkedHashMap<>(clientRole.keys().entries());
    if (!SystemFile.declaresApi(system)) {
      keys.putAll(clientRole.included().entries());
    }
    Map<String, YamlNode.Entry> run =
        new LinkedHashMap<>(
            new YamlNode.Mapping(system.location(), keys).childMapping("run", List.of()).entries());
    run.keySet().removeAll(List.of("nodes", "faults"));
    if (system.value(SystemFileRules.RULES_KEY).isPresent()) {
      run.clear(); // The included options belong to another workload.
    }
    run.putAll(system.childMapping("run", List.of()).entries());
    keys.putAll(system.entries());
    keys.put(
        "run", new YamlNode.Entry(system.location(), new YamlNode.Mapping(system.location(), run)));
    return new YamlNode.Mapping(system.location(), keys);
  }
}
