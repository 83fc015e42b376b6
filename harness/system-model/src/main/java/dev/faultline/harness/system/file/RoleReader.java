package dev.faultline.harness.system.file;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.RoleQueries;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.driver.FileRules;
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
  private static final List<String> OF_NODES =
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
          SystemFile.SIMULATED_AS,
          SystemFile.SIMULATED_INIT,
          SystemFile.SIMULATED_HOSTS);

  /** The top-level keys that the client role does not inherit. */
  private static final List<String> OF_THE_FILE =
      List.of(
          RoleLayout.ROLES,
          RoleLayout.CLIENTS,
          FileSetup.KEY,
          OPTIONS,
          FileVariants.VARIANTS,
          FileVariants.SNAPSHOT_AFTER,
          "run",
          "name",
          "version",
          "description");

  /** The keys of a role that includes another system. */
  private static final List<String> WITH_SYSTEM =
      List.of(
          RoleLayout.SYSTEM,
          RoleLayout.COUNT,
          RoleLayout.AFTER,
          "arguments",
          "environment",
          OPTIONS,
          "image",
          FileSetup.KEY,
          "description");

  RoleSystem system() throws IOException {
    keys.entries()
        .forEach((key, entry) -> {
          if (OF_NODES.contains(key)) {
            throw new UserError(
                entry.where(), "in a file with 'roles', '" + key + "' belongs to one of the roles");
          }
        });
    DescribedSystem top = topLevel();
    List<FileRole> roles = new ArrayList<>();
    for (RoleLayout.Entry role : layout.roles()) {
      roles.add(role.isInline() ? inline(role) : including(role));
    }
    roles.forEach(role -> requireClientPort(role, roles));
    FileRole clients = roles.get(layout.roles().indexOf(layout.clientRole()));
    boolean hasTopLevelDriver = !clients.entry().isInline() && SystemFile.saysHowToSpeak(keys);
    RoleSystem system =
        new RoleSystem(
            top,
            layout,
            roles,
            hasTopLevelDriver ? top.driver() : clients.driver(),
            (hasTopLevelDriver ? top : clients.system()).rules(),
            roleQueries(roles));
    var unused = system.startStages(layout.nodes()); // Validates the setup steps.
    return system;
  }

  /** Gives each role that a rule names a driver for that rule's query. */
  private RoleQueries roleQueries(List<FileRole> roles) {
    RoleLayout.Entry clients = layout.clientRole();
    YamlNode.Mapping declaring =
        Stream.of(keys, clients.keys(), clients.included())
            .filter(each -> each.value(FileRules.RULES_KEY).isPresent())
            .findFirst()
            .orElse(keys);
    Map<String, RoleQueries.Target> targets = new LinkedHashMap<>();
    for (FileRole role : roles) {
      for (String name : Iterables.concat(List.of(role.name()), role.nodes())) {
        List<String> nodes = name.equals(role.name()) ? role.nodes() : List.of(name);
        FileRules.driverOfRole(declaring, name, role.driver())
            .ifPresent(driver -> targets.put(name, new RoleQueries.Target(nodes, driver)));
      }
    }
    return new RoleQueries(targets);
  }

  /** Reads the top-level keys, except those that the client role takes over. */
  private DescribedSystem topLevel() throws IOException {
    Map<String, YamlNode.Entry> top = new LinkedHashMap<>(keys.entries());
    if (layout.clientRole().isInline()) {
      top.keySet().retainAll(OF_THE_FILE);
    } else if (!SystemFile.saysHowToSpeak(keys) && layout.clientRole().file().isPresent()) {
      top.keySet().removeAll(List.of(FileRules.OPERATIONS_KEY, FileRules.RULES_KEY));
    }
    top.put(PROGRAM, SystemFile.entry(keys, "none"));
    return read(keys.where(), top, true);
  }

  private FileRole inline(RoleLayout.Entry role) throws IOException {
    if (role.keys().list(PROGRAM).isEmpty() && role.keys().text("image").isEmpty()) {
      throw new UserError(
          role.where(),
          "the role '" + role.name() + "' needs a 'program', an 'image' or a 'system'");
    }
    Map<String, YamlNode.Entry> merged = withSharedKeys(role, role.keys().entries());
    boolean hasClients = role.equals(layout.clientRole());
    if (hasClients) {
      keys.entries()
          .forEach((key, entry) -> {
            if (!OF_THE_FILE.contains(key) && merged.put(key, entry) != null) {
              throw new UserError(
                  entry.where(),
                  "'%s' is also set in the role '%s'; keep only one".formatted(key, role.name()));
            }
          });
    }
    DescribedSystem system = read(role.where(), merged, !hasClients);
    if (!hasClients && !merged.containsKey(HEALTH) && !hasClientPort(role, system)) {
      merged.put(HEALTH, SystemFile.entry(role.keys(), "none"));
      system = read(role.where(), merged, true);
    }
    return new FileRole(role, system, Optional.empty());
  }

  private static boolean hasClientPort(RoleLayout.Entry role, DescribedSystem system) {
    return role.keys().within("ports", List.of()).value("client").isPresent()
        || system
            .templates()
            .flatMap(template -> template.variables().stream())
            .anyMatch(variable ->
                variable.matches("(advertised-)?client(s|\\.port)?")
                    || variable.matches(role.name() + "\\d?\\.client.*"));
  }

  /** Rejects the use of an address at which no node listens. */
  private static void requireClientPort(FileRole role, List<FileRole> all) {
    if (!role.entry().isInline()
        || !(role.system() instanceof DescribedSystem system)
        || hasClientPort(role.entry(), system)) {
      return;
    }
    for (FileRole other : all) {
      if (!Collections.disjoint(other.addressedNodes(), role.nodes())) {
        throw new UserError(
            role.entry().where(),
            "'%s' uses the address of '%s', which is not told where to listen; pass {client.port} to its program, or set 'ports: {client: N}' for an image"
                .formatted(other.name(), role.name()));
      }
    }
  }

  /** Returns {@code own} with the file's name, version and options, unless it overrides them. */
  private Map<String, YamlNode.Entry> withSharedKeys(
      RoleLayout.Entry role, Map<String, YamlNode.Entry> own) {
    Map<String, YamlNode.Entry> merged = new LinkedHashMap<>(own);
    merged.put("name", SystemFile.entry(role.keys(), role.name()));
    Optional.ofNullable(keys.entries().get("version"))
        .ifPresent(shared -> merged.putIfAbsent("version", shared));
    Map<String, YamlNode.Entry> options =
        new LinkedHashMap<>(keys.within(OPTIONS, List.of()).entries());
    options.putAll(new YamlNode.Mapping(role.where(), own).within(OPTIONS, List.of()).entries());
    merged.put(
        OPTIONS, new YamlNode.Entry(role.where(), new YamlNode.Mapping(role.where(), options)));
    return merged;
  }

  private FileRole including(RoleLayout.Entry role) throws IOException {
    role.keys()
        .entries()
        .forEach((key, entry) -> {
          if (!WITH_SYSTEM.contains(key)) {
            throw new UserError(
                entry.where(),
                "'%s' cannot be combined with 'system'; to change it, copy that system's file and include the copy"
                    .formatted(key));
          }
        });
    SystemUnderTest system = role.file().isPresent() ? includedFile(role) : registered(role);
    Map<String, YamlNode.Entry> own = new LinkedHashMap<>(role.keys().entries());
    own.keySet().removeAll(List.of(OPTIONS, "image"));
    own.put(PROGRAM, SystemFile.entry(role.keys(), role.name()));
    Optional.ofNullable(role.included().entries().get("ports"))
        .ifPresent(ports -> own.put("ports", ports));
    return new FileRole(
        role, system, Optional.of(read(role.where(), withSharedKeys(role, own), true)));
  }

  private SystemUnderTest includedFile(RoleLayout.Entry role) throws IOException {
    List<String> settings = optionValues(role);
    role.keys().list("arguments").forEach(argument -> settings.add(argument.value()));
    settings.addAll(arguments);
    Map<String, YamlNode.Entry> included = new LinkedHashMap<>(role.included().entries());
    if (role.equals(layout.clientRole()) && !SystemFile.saysHowToSpeak(keys)) {
      included.putAll(
          Maps.filterKeys(
              keys.entries(), List.of(FileRules.OPERATIONS_KEY, FileRules.RULES_KEY)::contains));
    } else if (!SystemFile.saysHowToSpeak(role.included())) {
      included.put("api", SystemFile.entry(role.keys(), FileDriver.NONE));
    }
    String name = role.keys().text(RoleLayout.SYSTEM).orElseThrow().value();
    return new SystemReader(
            role.file().orElseThrow(),
            new YamlNode.Mapping(role.included().where(), included),
            SystemFile.isNamedBy(name) ? Optional.empty() : BuiltInSystems.version(name),
            settings,
            loader,
            layout.variables())
        .system();
  }

  /** Returns the role's values for the options of its system, as {@code NAME=VALUE}. */
  private static List<String> optionValues(RoleLayout.Entry role) {
    Set<String> known = role.included().within(OPTIONS, List.of()).entries().keySet();
    List<String> values = new ArrayList<>();
    role.keys()
        .within(OPTIONS, List.of())
        .texts()
        .forEach((option, value) -> {
          if (!known.contains(option)) {
            throw value.wrong(
                "the role's system has no option '"
                    + option
                    + "'"
                    + NearestName.choice(option, known));
          }
          values.add(option + "=" + value.value());
        });
    return values;
  }

  private SystemUnderTest registered(RoleLayout.Entry role) {
    var unused = optionValues(role);
    YamlNode.Text name = role.keys().text(RoleLayout.SYSTEM).orElseThrow();
    try {
      return Systems.in(loader).named(name.value());
    } catch (IllegalArgumentException e) {
      throw name.wrong(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Reads {@code entries} as a system in which {@code peers} is optional.
   *
   * @param apiIsOptional whether the system has no driver unless it specifies one
   */
  private DescribedSystem read(
      String where, Map<String, YamlNode.Entry> entries, boolean apiIsOptional) throws IOException {
    Map<String, YamlNode.Entry> all = new LinkedHashMap<>(entries);
    YamlNode.Mapping mapping = new YamlNode.Mapping(where, all);
    all.putIfAbsent("peers", SystemFile.entry(mapping, PeerRouting.DIRECT.word()));
    if (apiIsOptional && !SystemFile.saysHowToSpeak(mapping)) {
      all.put("api", SystemFile.entry(mapping, FileDriver.NONE));
    }
    return new SystemReader(file, mapping, version, arguments, loader, layout.variables()).system();
  }
}
