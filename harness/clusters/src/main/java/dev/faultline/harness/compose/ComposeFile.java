package dev.faultline.harness.compose;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A parsed Docker Compose file: its services, and Faultline's settings under {@code x-faultline}.
 *
 * @param path the file
 * @param name the name of the system
 * @param services the services by name, in file order, excluding those of inactive profiles
 * @param settings the {@code x-faultline} section, which uses the keys of a system file
 */
public record ComposeFile(
    Path path, String name, Map<String, Service> services, YamlNode.Mapping settings) {

  /**
   * The directory in a container that holds the test commands, with a subdirectory for each
   * template.
   */
  public static final String COMMANDS = "/opt/antithesis/test/v1";

  private static final String SERVICES = "services";
  private static final String EXTENSION = "x-faultline";
  private static final String PROFILES = "COMPOSE_PROFILES";

  private static final List<String> KEYS =
      List.of("version", "name", SERVICES, "volumes", "networks", "configs", "secrets");

  /** Queries about the images of services, answered without running them. */
  public interface Images {

    /** Returns whether the service's image contains {@linkplain #COMMANDS test commands}. */
    boolean haveCommands(Service service);

    /** Returns whether the service's image declares exposed ports. */
    boolean openPorts(Service service);
  }

  /**
   * {@linkplain #read Reads} {@code file} if it is a Compose file. Returns empty if it is missing,
   * or has no {@code services} and is therefore a Faultline system file.
   */
  public static Optional<ComposeFile> readIfCompose(Path file, List<String> arguments)
      throws IOException {
    return Files.isRegularFile(file)
            && YamlNode.read(file) instanceof YamlNode.Mapping content
            && content.value(SERVICES).isPresent()
        ? Optional.of(of(file, content, arguments))
        : Optional.empty();
  }

  /**
   * Reads {@code file}. Variables come from {@code arguments}, the process's environment and the
   * {@code .env} file next to it, in that order of precedence.
   *
   * @param arguments variable definitions of the form {@code NAME=value}
   * @throws IOException if a file cannot be read
   * @throws UserError if the file contains an invalid or unsupported setting; the message gives its
   *     location
   */
  public static ComposeFile read(Path file, List<String> arguments) throws IOException {
    return of(file, YamlNode.read(file).mapping("a Compose file", List.of()), arguments);
  }

  private static ComposeFile of(Path file, YamlNode.Mapping content, List<String> arguments)
      throws IOException {
    for (Map.Entry<String, YamlNode.Entry> key : content.entries().entrySet()) {
      if (!KEYS.contains(key.getKey()) && !key.getKey().startsWith("x-")) {
        throw new UserError(
            key.getValue().where(),
            "unsupported top-level key '"
                + key.getKey()
                + "'"
                + NearestName.hint(key.getKey(), KEYS));
      }
    }
    Path directory = directory(file);
    Variables variables = variables(directory, arguments);
    String name =
        content
            .text("name")
            .map(text -> variables.interpolate(text.value(), text.where()))
            .orElseGet(() -> String.valueOf(directory.getFileName()));
    String project = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]|^[^a-z0-9]+", "");
    YamlNode.Mapping settings = content.within(EXTENSION, List.of());
    ServiceReader reader =
        new ServiceReader(
            project,
            directory,
            variables,
            networks(filled(content, "networks", variables), project),
            new MountReader(directory, filled(content, "volumes", variables)),
            ports(settings));
    Map<String, Service> services = new LinkedHashMap<>();
    Set<String> off = new LinkedHashSet<>();
    for (Map.Entry<String, YamlNode.Entry> service :
        filled(content, SERVICES, variables).entries().entrySet()) {
      YamlNode.Mapping about =
          service.getValue().value().mapping("'" + service.getKey() + "'", List.of());
      if (isOn(about, variables)) {
        services.put(service.getKey(), reader.read(service.getKey(), about));
      } else {
        off.add(service.getKey());
      }
    }
    if (services.isEmpty()) {
      throw content.wrong(
          "the file has no active services; define one under 'services', or enable a profile with COMPOSE_PROFILES");
    }
    checkOrder(content, services, off);
    return new ComposeFile(file, project.isEmpty() ? "services" : project, services, settings);
  }

  private static Path directory(Path file) {
    return Optional.ofNullable(file.toAbsolutePath().normalize().getParent()).orElse(Path.of("/"));
  }

  private static Variables variables(Path directory, List<String> arguments) throws IOException {
    Map<String, String> given = new LinkedHashMap<>();
    for (String argument : arguments) {
      String[] parts = argument.split("=", 2);
      if (parts.length < 2) {
        throw new UserError(
            "arguments",
            "'" + argument + "' must have the form NAME=value, for example IMAGE_TAG=v2");
      }
      given.put(parts[0], parts[1]);
    }
    Variables variables = new Variables(given).over(System.getenv());
    Path beside = directory.resolve(".env");
    return Files.isRegularFile(beside) ? variables.over(variables.read(beside)) : variables;
  }

  private static YamlNode.Mapping filled(
      YamlNode.Mapping content, String key, Variables variables) {
    return variables
        .interpolate(content.within(key, List.of()))
        .mapping("'" + key + "'", List.of());
  }

  /**
   * Returns the name that Docker would give each network. Services can also be resolved by names
   * qualified with it.
   */
  private static Map<String, String> networks(YamlNode.Mapping settings, String project) {
    Map<String, String> networks = new LinkedHashMap<>();
    networks.put("default", project + "_default");
    settings
        .entries()
        .forEach((name, about) ->
            networks.put(
                name,
                about.value() instanceof YamlNode.Mapping mapping
                    ? mapping.text("name").map(YamlNode.Text::value).orElse(project + "_" + name)
                    : project + "_" + name));
    return networks;
  }

  private static Map<String, Integer> ports(YamlNode.Mapping settings) {
    Map<String, Integer> ports = new LinkedHashMap<>();
    settings
        .within("ports", List.of())
        .texts()
        .forEach((name, port) -> ports.put(name, (int) ContainerSettings.number(port)));
    return ports;
  }

  private static boolean isOn(YamlNode.Mapping service, Variables variables) {
    List<String> profiles = service.list("profiles").stream().map(YamlNode.Text::value).toList();
    List<String> on =
        Arrays.asList(variables.values().getOrDefault(PROFILES, "").split("\\s*,\\s*"));
    return profiles.isEmpty() || on.contains("*") || profiles.stream().anyMatch(on::contains);
  }

  private static void checkOrder(
      YamlNode.Mapping content, Map<String, Service> services, Set<String> off) {
    YamlNode.Mapping written = content.within(SERVICES, List.of());
    for (Service service : services.values()) {
      YamlNode where = written.value(service.name()).orElse(written);
      for (String other : service.startsAfter().keySet()) {
        if (!services.containsKey(other)) {
          throw where.wrong(
              "%s depends on '%s', which %s"
                  .formatted(
                      service.name(),
                      other,
                      off.contains(other)
                          ? "is in an inactive profile; enable that profile with " + PROFILES
                          : "is not a service in this file"
                              + NearestName.hint(other, List.copyOf(services.keySet()))));
        }
      }
      if (waitsFor(service.name(), service.name(), services, new LinkedHashSet<>())) {
        throw where.wrong(
            service.name() + " depends on itself; remove the cycle from 'depends_on'");
      }
    }
  }

  private static boolean waitsFor(
      String service, String wanted, Map<String, Service> services, Set<String> seen) {
    for (String other : Objects.requireNonNull(services.get(service)).startsAfter().keySet()) {
      if (other.equals(wanted)
          || (services.containsKey(other)
              && seen.add(other)
              && waitsFor(other, wanted, services, seen))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the services as one system under test. */
  public ComposedSystem system(ClassLoader loader) throws IOException {
    SystemUnderTest clients = SystemFile.spokenTo(path, name, settings, loader);
    return new ComposedSystem(clients, services);
  }

  /** Returns whether the file configures how Faultline's clients talk to the nodes. */
  public boolean isSpokenTo() {
    return SystemFile.saysHowToSpeak(settings);
  }

  /** Returns the file's default scenario options, if it has any. */
  public Optional<YamlNode> run() {
    return SystemFile.run(settings);
  }

  /**
   * Infers which services are nodes, that is, targets of fault injection. One-shot services are
   * excluded, and so are clients. A service counts as a client if it has test commands while other
   * services do not, or if it depends on others, has no dependents and exposes no port.
   *
   * @param images answers queries about the services' images
   */
  public List<String> nodes(Images images) {
    Set<String> awaited = new LinkedHashSet<>();
    Set<String> ending = new LinkedHashSet<>();
    for (Service service : services.values()) {
      awaited.addAll(service.startsAfter().keySet());
      service
          .startsAfter()
          .forEach((other, milestone) -> {
            if (milestone == Milestone.COMPLETED) {
              ending.add(other);
            }
          });
    }
    List<Service> lasting =
        services.values().stream().filter(service -> !ending.contains(service.name())).toList();
    List<Service> servers =
        lasting.stream()
            .filter(service ->
                service.startsAfter().isEmpty()
                    || awaited.contains(service.name())
                    || service.image().clientPort() != 0
                    || images.openPorts(service))
            .toList();
    List<Service> nodes =
        servers.stream()
            .filter(service -> !mountsCommands(service) && !images.haveCommands(service))
            .toList();
    List<Service> guessed = nodes.isEmpty() ? servers : nodes;
    return (guessed.isEmpty() ? lasting : guessed).stream().map(Service::name).toList();
  }

  private static boolean mountsCommands(Service service) {
    return service.mounts().stream().anyMatch(mount -> mount.target().startsWith(COMMANDS));
  }
}
