package dev.faultline.harness.compose;

import com.google.common.collect.Sets;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.EmbeddedKeys;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A parsed Docker Compose file: its services, and Faultline's settings under {@code x-faultline}.
 *
 * @param path the file that {@code --system} names
 * @param composeFiles the files that define the services
 * @param name the name of the system
 * @param services the containers by name, in file order, excluding those of inactive profiles
 * @param groups the services that these containers are replicas of
 * @param settings the {@code x-faultline} section, which uses the keys of a system file
 * @param warnings messages about settings that have no effect
 */
public record ComposeFile(
    Path path,
    List<Path> composeFiles,
    String name,
    Map<String, Service> services,
    List<ServiceGroup> groups,
    YamlNode.Mapping settings,
    List<String> warnings) {

  /**
   * The directory in a container that holds the test commands, with a subdirectory for each
   * template.
   */
  public static final String TEST_COMMANDS_DIRECTORY = "/opt/antithesis/test/v1";

  private static final String SERVICES_KEY = "services";

  private static final String SETUP_COMPLETE_KEY = "setup-complete";
  private static final String CLIENTS_KEY = "clients";
  private static final String ROLES_KEY = "roles";
  private static final String PROJECT_VARIABLE = "COMPOSE_PROJECT_NAME";
  private static final String PROFILES_VARIABLE = "COMPOSE_PROFILES";

  private static final List<String> TOP_LEVEL_KEYS =
      List.of("version", "name", SERVICES_KEY, "volumes", "networks", "configs", "secrets");

  /** Queries about the images of services, answered without running them. */
  public interface Images {

    /**
     * Returns whether the service's image contains {@linkplain #TEST_COMMANDS_DIRECTORY test
     * commands}.
     */
    boolean hasTestCommands(Service service);
  }

  /**
   * Like {@link #read}, for the parsed {@code content} of a file. Returns empty if it has neither
   * {@code services} nor {@code compose}.
   */
  public static Optional<ComposeFile> readIfCompose(
      Path file, YamlNode content, List<String> variableAssignments) throws IOException {
    return content instanceof YamlNode.Mapping keys
            && (keys.value(SERVICES_KEY).isPresent() || keys.value(ComposeSources.KEY).isPresent())
        ? Optional.of(of(file, keys, variableAssignments))
        : Optional.empty();
  }

  /**
   * Reads {@code file}. Variables come from {@code variableAssignments}, the process's environment
   * and the {@code .env} file next to it, in that order of precedence.
   *
   * @param variableAssignments variable definitions of the form {@code NAME=value}
   * @throws IOException if a file cannot be read
   * @throws UserError if the file contains an invalid or unsupported setting; the message gives its
   *     location
   */
  public static ComposeFile read(Path file, List<String> variableAssignments) throws IOException {
    return of(file, YamlNode.read(file).mapping("a Compose file", List.of()), variableAssignments);
  }

  private static ComposeFile of(
      Path file, YamlNode.Mapping fileContent, List<String> variableAssignments)
      throws IOException {
    ComposeSources sources = ComposeSources.read(file, fileContent);
    YamlNode.Mapping content = sources.merged();
    for (YamlNode.Entry service :
        content.childMapping(SERVICES_KEY, List.of()).entries().values()) {
      if (service.value() instanceof YamlNode.Mapping keys && keys.value("program").isPresent()) {
        throw new UserError(
            service.location(),
            "'services' makes this a Compose file, which has no 'program'; to describe several programs, rename 'services' to 'roles'");
      }
    }
    for (Map.Entry<String, YamlNode.Entry> key : content.entries().entrySet()) {
      if (!TOP_LEVEL_KEYS.contains(key.getKey()) && !key.getKey().startsWith("x-")) {
        throw new UserError(
            key.getValue().location(),
            "unsupported top-level key '"
                + key.getKey()
                + "'"
                + NearestName.hint(key.getKey(), TOP_LEVEL_KEYS));
      }
    }
    Path directory = parentDirectory(sources.files().getFirst());
    Warnings warnings = new Warnings();
    Variables environment = loadVariables(directory, variableAssignments, warnings);
    String project = projectName(content, directory, environment);
    Variables variables =
        new Variables(Map.of(PROJECT_VARIABLE, project), warnings)
            .withDefaults(environment.values());
    YamlNode.Mapping settings = sources.interpolatedSettings(variables);
    NetworkReader networks =
        new NetworkReader(project, interpolatedSection(content, "networks", variables), warnings);
    MountReader volumes =
        new MountReader(directory, interpolatedSection(content, "volumes", variables), warnings);
    ServiceReader reader =
        new ServiceReader(
            project,
            variables,
            networks,
            volumes,
            new SecretReader(content, variables, volumes, warnings),
            warnings);
    List<ServiceGroup> groups = new ArrayList<>();
    Map<String, Service> services =
        services(content, settings, new ServiceDefinitions(sources, variables), reader, groups);
    networks.warnOfUnusedSubnets();
    return new ComposeFile(
        file,
        sources.files(),
        project.isEmpty() ? "services" : project,
        services,
        groups,
        settings,
        warnings.lines());
  }

  private static String projectName(YamlNode.Mapping content, Path directory, Variables variables) {
    return Optional.ofNullable(variables.values().get(PROJECT_VARIABLE))
        .filter(name -> !name.isEmpty())
        .or(() ->
            content.text("name").map(text -> variables.interpolate(text.value(), text.location())))
        .orElseGet(() -> String.valueOf(directory.getFileName()))
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^a-z0-9_-]|^[^a-z0-9]+", "");
  }

  /** Returns the containers of the active services, and adds these services to {@code groups}. */
  private static Map<String, Service> services(
      YamlNode.Mapping content,
      YamlNode.Mapping settings,
      ServiceDefinitions definitions,
      ServiceReader reader,
      List<ServiceGroup> groups)
      throws IOException {
    Map<String, YamlNode.Mapping> active = new LinkedHashMap<>();
    Map<String, List<String>> containers = new LinkedHashMap<>();
    Set<String> inactive = new LinkedHashSet<>();
    for (Map.Entry<String, YamlNode.Entry> entry :
        content.childMapping(SERVICES_KEY, List.of()).entries().entrySet()) {
      String name = entry.getKey();
      YamlNode.Mapping config =
          definitions.resolve(new YamlNode.Text(entry.getValue().location(), name));
      if (isEnabledByProfiles(config, reader.variables())) {
        active.put(name, config);
        containers.put(
            name,
            ServiceReader.containerNames(
                name, Deployment.read(config, reader.warnings()).replicas()));
      } else {
        inactive.add(name);
      }
    }

    Set<String> clients = clients(settings, active.keySet());
    checkRoles(settings, Sets.union(active.keySet(), inactive), clients);
    Dependencies dependencies = new Dependencies(containers, inactive, reader.warnings());
    Map<String, Service> services = new LinkedHashMap<>();
    for (Map.Entry<String, YamlNode.Mapping> entry : active.entrySet()) {
      YamlNode.Mapping config = entry.getValue();
      String name = entry.getKey();
      boolean hasClients = clients.contains(name);
      groups.add(
          new ServiceGroup(
              name,
              containers.getOrDefault(name, List.of()),
              ServiceReader.tcpPorts(config),
              hasClients,
              config.value("build").isPresent()));
      Map<String, Integer> ports = portsByName(hasClients ? settings : roleKeys(settings, name));
      for (Service declared : reader.read(name, config, dependencies.of(name, config), ports)) {
        Service service =
            declared.image().clientPort() > 0
                ? declared
                : Database.ofQueried(settings, groups.getLast(), declared)
                    .map(database -> declared.withPort(database.defaultPort()))
                    .orElse(declared);
        if (services.put(service.name(), service) != null) {
          throw config.error(
              "'" + service.name() + "' names both a service and a replica; rename the service");
        }
      }
    }
    if (services.isEmpty()) {
      throw content.error(
          "the file has no active services; define one under 'services', or enable a profile with "
              + PROFILES_VARIABLE);
    }
    active.forEach((name, config) -> {
      if (containers.getOrDefault(name, List.of()).stream()
          .anyMatch(container -> Dependencies.isInCycle(container, services))) {
        throw config.error(name + " depends on itself; remove the cycle from 'depends_on'");
      }
    });
    return services;
  }

  /** Returns the services that get clients: those that the file names, or else all. */
  private static Set<String> clients(YamlNode.Mapping settings, Set<String> services) {
    Set<String> named = new LinkedHashSet<>();
    for (YamlNode.Text name : settings.list(CLIENTS_KEY)) {
      if (!services.contains(name.value())) {
        throw name.error(
            "unknown service '"
                + name.value()
                + "'"
                + NearestName.hintWithChoices(name.value(), services));
      }
      named.add(name.value());
    }
    return named.isEmpty() ? services : named;
  }

  private static Path parentDirectory(Path file) {
    return Optional.ofNullable(file.toAbsolutePath().normalize().getParent()).orElse(Path.of("/"));
  }

  static Variables loadVariables(
      Path directory, List<String> variableAssignments, Warnings warnings) throws IOException {
    Map<String, String> overrides = new LinkedHashMap<>();
    for (String argument : variableAssignments) {
      String[] parts = argument.split("=", 2);
      if (parts.length < 2) {
        throw new UserError(
            "arguments",
            "'" + argument + "' must have the form NAME=value, for example IMAGE_TAG=v2");
      }
      overrides.put(parts[0], parts[1]);
    }
    Variables variables = new Variables(overrides, warnings).withDefaults(System.getenv());
    Path envFile = directory.resolve(".env");
    return Files.isRegularFile(envFile)
        ? variables.withDefaults(EnvFile.read(envFile, variables))
        : variables;
  }

  /** Returns the top-level mapping {@code key}, which may be missing or null. */
  static YamlNode.Mapping section(YamlNode.Mapping content, String key) {
    return content.value(key).orElse(null) instanceof YamlNode.Text text && text.value().isEmpty()
        ? new YamlNode.Mapping(text.location(), Map.of())
        : content.childMapping(key, List.of());
  }

  private static YamlNode.Mapping interpolatedSection(
      YamlNode.Mapping content, String key, Variables variables) {
    return variables.interpolate(section(content, key)).mapping("'" + key + "'", List.of());
  }

  private static Map<String, Integer> portsByName(YamlNode.Mapping settings) {
    Map<String, Integer> ports = new LinkedHashMap<>();
    settings
        .childMapping("ports", List.of())
        .texts()
        .forEach((name, port) -> ports.put(name, ComposeValues.parseInteger(port)));
    return ports;
  }

  private static boolean isEnabledByProfiles(YamlNode.Mapping service, Variables variables) {
    List<String> profiles = service.list("profiles").stream().map(YamlNode.Text::value).toList();
    List<String> activeProfiles =
        Arrays.asList(variables.values().getOrDefault(PROFILES_VARIABLE, "").split("\\s*,\\s*"));
    return profiles.isEmpty()
        || activeProfiles.contains("*")
        || profiles.stream().anyMatch(activeProfiles::contains);
  }

  /** Returns the services as one system under test. */
  public SystemDescription system(ClassLoader loader) throws IOException {
    Map<String, YamlNode.Entry> systemKeys = new LinkedHashMap<>(settings.entries());
    systemKeys
        .keySet()
        .removeAll(
            List.of(SETUP_COMPLETE_KEY, CLIENTS_KEY, ROLES_KEY, SimulationLimits.IGNORE_KEY));
    ComposeProject project =
        new ComposeProject(
            services,
            groups,
            settings.value(SETUP_COMPLETE_KEY).map(ComposeValues::isTrue),
            settings.list(SimulationLimits.IGNORE_KEY).stream()
                .map(name -> name.choice(SimulationLimits.IGNORABLE, each -> each))
                .toList(),
            warnings);
    return new ServiceRoles(this, project, loader)
        .describe(new YamlNode.Mapping(settings.location(), systemKeys));
  }

  /** Returns the keys that describe a {@code service} which gets no clients; there may be none. */
  static YamlNode.Mapping roleKeys(YamlNode.Mapping settings, String service) {
    return settings.childMapping(ROLES_KEY, List.of()).childMapping(service, List.of());
  }

  /** Requires that {@code roles} describes only services that get no clients. */
  private static void checkRoles(
      YamlNode.Mapping settings, Set<String> services, Set<String> clients) {
    settings
        .childMapping(ROLES_KEY, List.of())
        .entries()
        .forEach((name, role) -> {
          if (!services.contains(name)) {
            throw new UserError(
                role.location(),
                "unknown service '" + name + "'" + NearestName.hintWithChoices(name, services));
          }
          if (clients.contains(name)) {
            throw new UserError(
                role.location(),
                "'%s' gets clients, so the keys next to 'roles' describe it; list only the other services under 'clients'"
                    .formatted(name));
          }
        });
  }

  /** Returns those of {@code nodes} that the workload's clients connect to. */
  public List<String> clientNodes(List<String> nodes) {
    return nodes.stream()
        .filter(node ->
            groups.stream()
                .noneMatch(group -> !group.hasClients() && group.containers().contains(node)))
        .toList();
  }

  /** Returns whether the file configures how Faultline's clients talk to the nodes. */
  public boolean hasClientConfig() {
    return EmbeddedKeys.declaresClient(settings);
  }

  /** Returns the file's default scenario options, if it has any. */
  public Optional<YamlNode> scenarioDefaults() {
    return SystemFile.runDefaults(settings);
  }

  /** Infers which services are nodes, that is, targets of fault injection. */
  public List<String> nodes(Images images) {
    return nodes(images, SystemOptions.STANDARD);
  }

  /**
   * Like {@link #nodes(Images)}, with the image in {@code options}. The one that it replaces need
   * not exist.
   */
  public List<String> nodes(Images images, SystemOptions options) {
    List<Service> actual =
        services.values().stream()
            .map(service ->
                options.image().filter(service::hasRepositoryOf).map(service::of).orElse(service))
            .toList();
    return new NodeSelection(actual, images).nodes();
  }
}
