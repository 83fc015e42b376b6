package dev.faultline.harness.compose;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the {@linkplain ServiceDefinitions definition} of a service into its containers.
 *
 * @param project the Compose project name
 */
record ServiceReader(
    String project,
    Variables variables,
    NetworkReader networks,
    MountReader volumes,
    SecretReader secrets,
    Warnings warnings) {

  private static final Pattern PORT = Pattern.compile("(?:.*:)?(\\d{1,5})(?:-\\d+)?(?:/(\\w+))?");

  /** Matches the names that people give to jobs, such as {@code init} or {@code db-migrate}. */
  private static final Pattern JOB_NAME =
      Pattern.compile("(?i)(.*[-_.])?(init|initialize|setup|migrate|migrations?)([-_.].*)?");

  /**
   * Returns the names of the containers of a service: its own, or NAME-1 and so on for replicas.
   */
  static List<String> containerNames(String service, int replicas) {
    List<String> names = new ArrayList<>();
    for (int replica = 1; replica <= replicas; replica++) {
      names.add(replicas == 1 ? service : service + "-" + replica);
    }
    return names;
  }

  /**
   * Returns one container for each replica of the service.
   *
   * @param startsAfter the containers that it depends on
   * @param ports its client and metrics ports, if {@code x-faultline} sets them
   */
  List<Service> read(
      String name,
      YamlNode.Mapping config,
      Map<String, Milestone> startsAfter,
      Map<String, Integer> ports)
      throws IOException {
    ComposeKeys.check(config, warnings);
    Optional<YamlNode.Text> reference = config.text("image");
    if (reference.isEmpty() && config.value("build").isEmpty()) {
      throw config.error("'image' is missing: the service " + name + " needs 'image' or 'build'");
    }
    Isolation isolation = Isolation.of(config);
    List<ServiceMount> mounts = new ArrayList<>();
    for (YamlNode mount : items(config.value("volumes"))) {
      mounts.add(volumes.read(mount, isolation));
    }
    List<ServiceFile> files = new ArrayList<>();
    secrets.read(config, isolation, mounts, files);

    int client = ports.getOrDefault("client", tcpPorts(config).stream().findFirst().orElse(0));
    ContainerImage image =
        new ContainerImage(
            reference.map(YamlNode.Text::value).orElse(project + "-" + name),
            Optional.empty(),
            entryPoint(config),
            client,
            0,
            ports.getOrDefault("metrics", client),
            "");
    Launch launch = new Launch(readArgumentList(config, "command"), environment(config));
    Deployment deployment = Deployment.read(config, warnings);
    Map<String, YamlNode.Entry> settings = new LinkedHashMap<>(config.entries());
    settings.putAll(deployment.limits());
    List<Service> containers = new ArrayList<>();
    for (String container : containerNames(name, deployment.replicas())) {
      containers.add(
          new Service(
              container,
              image,
              mayPull(config),
              launch,
              ContainerSettings.of(new YamlNode.Mapping(config.location(), settings), warnings),
              mounts,
              files,
              networks.read(name, container, containers.size() + 1, config),
              startsAfter,
              deployment.restart(),
              inferRole(name, config, deployment)));
    }
    return containers;
  }

  private static Service.Role inferRole(
      String name, YamlNode.Mapping config, Deployment deployment) {
    if (List.of("ports", "expose", "healthcheck").stream().anyMatch(config.entries()::containsKey)
        || deployment.restart().condition() == RestartPolicy.Condition.ANY) {
      return Service.Role.SERVER;
    }
    boolean runsOnceAfterOthers =
        config.value("restart").isPresent()
            && deployment.restart().condition() == RestartPolicy.Condition.NONE
            && config.value("depends_on").isPresent()
            && config.value("command").or(() -> config.value("entrypoint")).isPresent();
    return runsOnceAfterOthers || JOB_NAME.matcher(name).matches()
        ? Service.Role.JOB
        : Service.Role.UNKNOWN;
  }

  /**
   * Returns whether the image may be pulled. Without {@code image}, the name is derived from the
   * project, and a registry image of that name would belong to someone else.
   */
  private boolean mayPull(YamlNode.Mapping config) {
    Optional<YamlNode.Text> configured = config.text("pull_policy");
    String policy = configured.map(YamlNode.Text::value).orElse("missing");
    if (!List.of("missing", "if_not_present", "never", "build").contains(policy)) {
      if (!policy.matches("always|daily|weekly|refresh|every_.+")) {
        throw configured
            .orElseThrow()
            .error("unknown pull_policy '" + policy + "'; use missing, never, build or always");
      }
      warnings.add(
          configured.orElseThrow().location(), "an image that exists is never pulled again");
    }
    return config.text("image").isPresent() && !policy.equals("never") && !policy.equals("build");
  }

  /** Returns the elements of a list. Any other value counts as a list of one element. */
  static List<YamlNode> items(Optional<YamlNode> value) {
    return value.isEmpty()
        ? List.of()
        : value.get() instanceof YamlNode.Items(String _, List<YamlNode> items)
            ? items
            : List.of(value.get());
  }

  /** Returns the entry point. An explicitly empty one clears the image's entry point. */
  private List<String> entryPoint(YamlNode.Mapping config) {
    List<String> arguments = readArgumentList(config, "entrypoint");
    return arguments.isEmpty() && config.value("entrypoint").isPresent() ? List.of("") : arguments;
  }

  private List<String> readArgumentList(YamlNode.Mapping config, String key) {
    return config.value(key).orElse(null) instanceof YamlNode.Text text
        ? CommandSplitter.split(text, warnings)
        : config.list(key).stream().map(YamlNode.Text::value).toList();
  }

  private Map<String, String> environment(YamlNode.Mapping config) throws IOException {
    Map<String, String> inline = new LinkedHashMap<>();
    List<String> unset = new ArrayList<>();
    config
        .childMapping("environment", List.of())
        .entries()
        .forEach((name, entry) -> {
          String text = ComposeValues.requireScalar(entry.value()).value();
          String value =
              switch (entry.style()) {
                case NULL -> variables.values().get(name);
                case PLAIN -> canonical(text);
                case OTHER, OVERRIDE, RESET -> text;
              };
          if (value == null) {
            unset.add(name);
          } else {
            inline.put(name, value);
          }
        });
    Map<String, String> all = new LinkedHashMap<>();
    for (YamlNode file : items(config.value("env_file"))) {
      all.putAll(readEnvFile(file, variables.withDefaults(inline).withDefaults(all)));
    }
    unset.forEach(all::remove);
    all.putAll(inline);
    return all;
  }

  /** Returns what an unquoted YAML boolean or number becomes in the environment: 010 is 8. */
  private static String canonical(String text) {
    if (text.matches("True|TRUE|False|FALSE")) {
      return text.toLowerCase(Locale.ROOT);
    }
    if (text.matches("0o?[0-7]{1,20}|0x\\p{XDigit}{1,15}")) {
      return new BigInteger(text.replaceFirst("^0[ox]", ""), text.startsWith("0x") ? 16 : 8)
          .toString();
    }
    return text.matches("-?\\d{1,15}\\.\\d{1,4}")
        ? new BigDecimal(text).stripTrailingZeros().toPlainString()
        : text;
  }

  private Map<String, String> readEnvFile(YamlNode file, Variables interpolationVariables)
      throws IOException {
    YamlNode.Mapping settings =
        file instanceof YamlNode.Mapping mapping
            ? mapping.mapping("an 'env_file' entry", List.of("path", "required", "format"))
            : new YamlNode.Mapping(
                file.location(), Map.of("path", new YamlNode.Entry(file.location(), file)));
    YamlNode.Text name = settings.required("path", "set it to the path of the file");
    Path path = volumes.resolve(name.value());
    if (!Files.isRegularFile(path)) {
      if (settings.value("required").map(ComposeValues::isTrue).orElse(true)) {
        throw name.error(TextFile.notFoundMessage(path));
      }
      return Map.of();
    }
    return settings.text("format").map(text -> text.choice(List.of("raw"), raw -> raw)).isPresent()
        ? EnvFile.readRaw(path, interpolationVariables)
        : EnvFile.read(path, interpolationVariables);
  }

  /** Returns the container ports of the TCP entries in {@code ports} and {@code expose}. */
  static List<Integer> tcpPorts(YamlNode.Mapping config) {
    List<Integer> ports = new ArrayList<>();
    List<YamlNode> declared = new ArrayList<>(items(config.value("ports")));
    declared.addAll(items(config.value("expose")));
    for (YamlNode port : declared) {
      String configured =
          port instanceof YamlNode.Mapping mapping
              ? mapping.required("target", "set it to the port inside the container").value()
                  + mapping.text("protocol").map(protocol -> "/" + protocol.value()).orElse("")
              : ComposeValues.requireScalar(port).value();
      Matcher parts = PORT.matcher(configured);
      if (!parts.matches()) {
        throw port.error(
            "'" + configured + "' is not a valid port; write it like 2379 or 12379:2379");
      }
      if (parts.group(2) == null || parts.group(2).equalsIgnoreCase("tcp")) {
        ports.add(Integer.parseInt(parts.group(1)));
      }
    }
    return ports;
  }
}
