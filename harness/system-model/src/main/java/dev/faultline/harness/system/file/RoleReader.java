package dev.faultline.harness.system.file;

import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.driver.SystemFileRules;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Builds a system from a system file that declares {@code roles}. */
record RoleReader(
    Path file,
    YamlNode.Mapping keys,
    RoleLayout layout,
    Optional<String> version,
    List<String> arguments,
    ClassLoader loader) {

  private static final String OPTIONS = "options";
  private static final String PROGRAM = "program";
  private static final String HEALTH = "health";

  /** The keys that describe how nodes run, and so belong to a role. */
  private static final List<String> NODE_KEYS =
      List.of(
          "image",
          "entry-point",
          "data",
          PROGRAM,
          "arguments",
          "environment",
          "files",
          "peers",
          "ports",
          HEALTH,
          "peer-health",
          "tls",
          "clock",
          "members",
          SystemFile.REPLICATION,
          SystemFile.SKIP_CHECKS,
          SystemFile.WITNESSES,
          SystemFile.NON_VOTERS,
          SystemFile.SHARDED_BY,
          LogChecksReader.KEY,
          SystemFile.SIMULATED_AS,
          SystemFile.SIMULATED_INIT,
          SystemFile.SIMULATED_HOSTS);

  /** The top-level keys that the client role does not inherit. */
  private static final List<String> FILE_LEVEL_KEYS =
      List.of(
          RoleLayout.ROLES,
          RoleLayout.CLIENTS,
          SetupStepDefinition.KEY,
          OPTIONS,
          VariantsReader.VARIANTS,
          VariantsReader.SNAPSHOT_AFTER,
          HuntProfileReader.KEY,
          "run",
          "name",
          "version",
          "description");

  /** The keys of a role that includes another system. */
  private static final List<String> INCLUDING_ROLE_KEYS =
      List.of(
          RoleLayout.SYSTEM,
          RoleLayout.COUNT,
          RoleLayout.AFTER,
          "arguments",
          "environment",
          OPTIONS,
          "image",
          SetupStepDefinition.KEY,
          "description");

  SystemDescription readSystem() throws IOException {
    keys.entries()
        .forEach((key, entry) -> {
          if (NODE_KEYS.contains(key)) {
            throw new UserError(
                entry.location(),
                "in a file with 'roles', '" + key + "' belongs to one of the roles");
          }
        });
    ProgramDefinition top = topLevel();
    List<RoleDefinition> roles = new ArrayList<>();
    for (RoleLayout.Entry role : layout.roles()) {
      roles.add(role.isInline() ? readInlineRole(role) : readIncludingRole(role));
    }
    roles.forEach(role -> requireClientPort(role, roles));
    RoleDefinition clients = roles.get(layout.roles().indexOf(layout.clientRole()));
    boolean hasTopLevelDriver = !clients.entry().isInline() && SystemFile.declaresApi(keys);
    return new RolesDefinition(
            top,
            layout,
            roles,
            hasTopLevelDriver ? top.driver() : clients.driver(),
            hasTopLevelDriver ? top.rules() : clients.system().rules(),
            roleQueries(roles))
        .describe();
  }

  /** Gives each role that a rule names a driver for that rule's query. */
  private RoleQueries roleQueries(List<RoleDefinition> roles) {
    RoleLayout.Entry clients = layout.clientRole();
    YamlNode.Mapping declaring =
        Stream.of(keys, clients.keys(), clients.included())
            .filter(each -> each.value(SystemFileRules.RULES_KEY).isPresent())
            .findFirst()
            .orElse(keys);
    Map<String, RoleQueries.Target> targets = new LinkedHashMap<>();
    for (RoleDefinition role : roles) {
      targets.putAll(
          SystemFileRules.queriesOf(declaring, role.name(), role.nodes(), role.driver()));
    }
    return new RoleQueries(targets);
  }

  /** Reads the top-level keys, except those that the client role takes over. */
  private ProgramDefinition topLevel() throws IOException {
    Map<String, YamlNode.Entry> top = new LinkedHashMap<>(keys.entries());
    if (layout.clientRole().isInline()) {
      top.keySet().retainAll(FILE_LEVEL_KEYS);
    } else if (!SystemFile.declaresApi(keys) && layout.clientRole().file().isPresent()) {
      top.keySet().removeAll(List.of(SystemFileRules.OPERATIONS_KEY, SystemFileRules.RULES_KEY));
    }
    top.put(PROGRAM, SystemFile.entry(keys, "none"));
    return read(
        keys.location(), top, !layout.clientRole().isInline() && SystemFile.declaresApi(keys));
  }

  private RoleDefinition readInlineRole(RoleLayout.Entry role) throws IOException {
    if (role.keys().list(PROGRAM).isEmpty() && role.keys().text("image").isEmpty()) {
      throw new UserError(
          role.location(),
          "the role '" + role.name() + "' needs a 'program', an 'image' or a 'system'");
    }
    Map<String, YamlNode.Entry> merged = withSharedKeys(role, role.keys().entries());
    boolean hasClients = role.equals(layout.clientRole());
    if (hasClients) {
      keys.entries()
          .forEach((key, entry) -> {
            if (!FILE_LEVEL_KEYS.contains(key) && merged.put(key, entry) != null) {
              throw new UserError(
                  entry.location(),
                  "'%s' is also set in the role '%s'; keep only one".formatted(key, role.name()));
            }
          });
    } else {
      WorkloadKeys.rejectIn(role.keys());
    }
    ProgramDefinition system = read(role.location(), merged, hasClients);
    if (!hasClients && !merged.containsKey(HEALTH) && !hasClientPort(role, system)) {
      merged.put(HEALTH, SystemFile.entry(role.keys(), "none"));
      system = read(role.location(), merged, false);
    }
    return new RoleDefinition(role, system, Optional.empty());
  }

  private static boolean hasClientPort(RoleLayout.Entry role, ProgramDefinition system) {
    return role.keys().childMapping("ports", List.of()).value("client").isPresent()
        || system
            .launcher()
            .templates()
            .flatMap(template -> template.variables().stream())
            .anyMatch(variable ->
                variable.matches("(advertised-)?client(s|\\.port)?")
                    || variable.matches(role.name() + "\\d?\\.client.*"));
  }

  /** Rejects the use of an address at which no node listens. */
  private static void requireClientPort(RoleDefinition role, List<RoleDefinition> all) {
    if (!role.entry().isInline() || hasClientPort(role.entry(), role.definition().orElseThrow())) {
      return;
    }
    for (RoleDefinition other : all) {
      if (!Collections.disjoint(other.addressedNodes(), role.nodes())) {
        throw new UserError(
            role.entry().location(),
            "'%s' uses the address of '%s', which is not told where to listen; pass {client.port} to its program, or set 'ports: {client: N}' for an image"
                .formatted(other.name(), role.name()));
      }
    }
  }

  /**
   * Returns {@code roleEntries} with the file's name, version and options, unless it overrides
   * them.
   */
  private Map<String, YamlNode.Entry> withSharedKeys(
      RoleLayout.Entry role, Map<String, YamlNode.Entry> roleEntries) {
    Map<String, YamlNode.Entry> merged = new LinkedHashMap<>(roleEntries);
    merged.put("name", SystemFile.entry(role.keys(), role.name()));
    Optional.ofNullable(keys.entries().get("version"))
        .ifPresent(shared -> merged.putIfAbsent("version", shared));
    Map<String, YamlNode.Entry> options =
        new LinkedHashMap<>(keys.childMapping(OPTIONS, List.of()).entries());
    options.putAll(
        new YamlNode.Mapping(role.location(), roleEntries)
            .childMapping(OPTIONS, List.of())
            .entries());
    merged.put(
        OPTIONS,
        new YamlNode.Entry(role.location(), new YamlNode.Mapping(role.location(), options)));
    return merged;
  }

  private RoleDefinition readIncludingRole(RoleLayout.Entry role) throws IOException {
    role.keys()
        .entries()
        .forEach((key, entry) -> {
          if (!INCLUDING_ROLE_KEYS.contains(key)) {
            throw new UserError(
                entry.location(),
                "'%s' cannot be combined with 'system'; to change it, copy that system's file and include the copy"
                    .formatted(key));
          }
        });
    Optional<ProgramDefinition> included =
        role.file().isPresent() ? Optional.of(readIncludedFile(role)) : Optional.empty();
    SystemDescription system =
        included.map(ProgramDefinition::describe).orElseGet(() -> findRegisteredSystem(role));
    Map<String, YamlNode.Entry> roleEntries = new LinkedHashMap<>(role.keys().entries());
    roleEntries.keySet().removeAll(List.of(OPTIONS, "image"));
    roleEntries.put(PROGRAM, SystemFile.entry(role.keys(), role.name()));
    Optional.ofNullable(role.included().entries().get("ports"))
        .ifPresent(ports -> roleEntries.put("ports", ports));
    return new RoleDefinition(
        role,
        system,
        included,
        Optional.of(read(role.location(), withSharedKeys(role, roleEntries), false)));
  }

  private ProgramDefinition readIncludedFile(RoleLayout.Entry role) throws IOException {
    List<String> settings = optionValues(role);
    role.keys().list("arguments").forEach(argument -> settings.add(argument.value()));
    settings.addAll(arguments);
    Map<String, YamlNode.Entry> included = new LinkedHashMap<>(role.included().entries());
    if (role.equals(layout.clientRole()) && !SystemFile.declaresApi(keys)) {
      included.putAll(
          Maps.filterKeys(
              keys.entries(),
              List.of(SystemFileRules.OPERATIONS_KEY, SystemFileRules.RULES_KEY)::contains));
    } else if (!SystemFile.declaresApi(role.included())) {
      included.put("api", SystemFile.entry(role.keys(), DriverFactory.NONE));
    }
    String name = role.keys().text(RoleLayout.SYSTEM).orElseThrow().value();
    return new SystemReader(
            role.file().orElseThrow(),
            new YamlNode.Mapping(role.included().location(), included),
            SystemFile.isFilePath(name) ? Optional.empty() : BuiltInSystems.version(name),
            settings,
            loader,
            layout.referableNames())
        .read(role.equals(layout.clientRole()));
  }

  /** Returns the role's values for the options of its system, as {@code NAME=VALUE}. */
  private static List<String> optionValues(RoleLayout.Entry role) {
    Set<String> known = role.included().childMapping(OPTIONS, List.of()).entries().keySet();
    List<String> values = new ArrayList<>();
    role.keys()
        .childMapping(OPTIONS, List.of())
        .texts()
        .forEach((option, value) -> {
          if (!known.contains(option)) {
            throw value.error(
                "the role's system has no option '"
                    + option
                    + "'"
                    + NearestName.hintWithChoices(option, known));
          }
          values.add(option + "=" + value.value());
        });
    return values;
  }

  private SystemDescription findRegisteredSystem(RoleLayout.Entry role) {
    var _ = optionValues(role);
    YamlNode.Text name = role.keys().text(RoleLayout.SYSTEM).orElseThrow();
    try {
      return Systems.discover(loader).named(name.value());
    } catch (IllegalArgumentException e) {
      throw name.error(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Reads {@code entries} as a system in which {@code peers} is optional.
   *
   * @param hasClients whether the workload uses its driver. If not, it has none unless it specifies
   *     one
   */
  private ProgramDefinition read(
      String location, Map<String, YamlNode.Entry> entries, boolean hasClients) throws IOException {
    Map<String, YamlNode.Entry> all = new LinkedHashMap<>(entries);
    YamlNode.Mapping mapping = new YamlNode.Mapping(location, all);
    all.putIfAbsent("peers", SystemFile.entry(mapping, PeerRouting.DIRECT.word()));
    if (!hasClients && !SystemFile.declaresApi(mapping)) {
      all.put("api", SystemFile.entry(mapping, DriverFactory.NONE));
    }
    return new SystemReader(file, mapping, version, arguments, loader, layout.referableNames())
        .read(hasClients);
  }
}
