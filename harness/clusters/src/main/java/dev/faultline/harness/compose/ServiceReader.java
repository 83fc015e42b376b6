package dev.faultline.harness.compose;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses one service of a Compose file.
 *
 * @param project the Compose project name
 * @param directory the base of relative paths
 * @param networks maps the network names in the file to their names in Docker
 * @param volumes parses the service's mounts
 * @param ports the client, peer and metrics ports, if the file sets them for all nodes
 */
record ServiceReader(
    String project,
    Path directory,
    Variables variables,
    Map<String, String> networks,
    MountReader volumes,
    Map<String, Integer> ports) {

  private static final String DEFAULT_NETWORK = "default";
  private static final Pattern PORT = Pattern.compile("(?:.*:)?(\\d+)(?:-\\d+)?(?:/(\\w+))?");
  private static final Pattern WORD =
      Pattern.compile("\\s*((?:\\\\.|'[^']*'|\"(?:\\\\.|[^\"\\\\])*\"|[^\\s'\"\\\\])+)");

  Service read(String name, YamlNode.Mapping config) throws IOException {
    ComposeKeys.check(config);
    refuseCopies(config);
    Optional<YamlNode.Text> image = config.text("image");
    if (image.isEmpty() && config.value("build").isEmpty()) {
      throw config.wrong("'image' is missing: the service " + name + " needs 'image' or 'build'");
    }
    Isolation isolation = Isolation.of(config);
    List<ServiceMount> mounts = new ArrayList<>();
    for (YamlNode mount : items(config.value("volumes"))) {
      mounts.add(volumes.read(mount, isolation));
    }
    int client = ports.getOrDefault("client", firstPort(config));
    return new Service(
        name,
        new ContainerImage(
            image.map(YamlNode.Text::value).orElse(project + "-" + name),
            Optional.empty(),
            entryPoint(config),
            client,
            0,
            ports.getOrDefault("metrics", client),
            ""),
        mayPull(config),
        new Launch(command(config, "command"), environment(config)),
        ContainerSettings.of(config),
        mounts,
        config.text("hostname").map(YamlNode.Text::value).orElse(name),
        names(name, config),
        hosts(config),
        startsAfter(config),
        restart(config));
  }

  /**
   * Returns whether the image may be pulled. Without {@code image}, the name is derived from the
   * project, and a registry image of that name would belong to someone else.
   */
  private static boolean mayPull(YamlNode.Mapping service) {
    String policy = service.text("pull_policy").map(YamlNode.Text::value).orElse("");
    return service.text("image").isPresent() && !policy.equals("never") && !policy.equals("build");
  }

  /**
   * Rejects {@code scale} and {@code replicas} other than 1, because each container needs its own
   * service name.
   */
  private static void refuseCopies(YamlNode.Mapping config) {
    Optional<YamlNode> copies =
        config
            .value("scale")
            .or(() ->
                config
                    .value("deploy")
                    .flatMap(deploy -> deploy.mapping("'deploy'", List.of()).value("replicas")));
    if (copies.isPresent() && ContainerSettings.number(copies.get()) != 1) {
      throw copies
          .get()
          .wrong(
              "replicas are not supported; define one service per container, and share their keys with a YAML anchor and '<<'");
    }
  }

  static List<YamlNode> items(Optional<YamlNode> value) {
    return value.isEmpty()
        ? List.of()
        : value.get() instanceof YamlNode.Items(String unused, List<YamlNode> items)
            ? items
            : List.of(value.get());
  }

  /** Returns the entry point. An explicitly empty one clears the image's entry point. */
  private static List<String> entryPoint(YamlNode.Mapping config) {
    List<String> words = command(config, "entrypoint");
    return words.isEmpty() && config.value("entrypoint").isPresent() ? List.of("") : words;
  }

  /** Parses a command written as a list, or as a string that is split by shell quoting rules. */
  private static List<String> command(YamlNode.Mapping config, String key) {
    Optional<YamlNode> command = config.value(key);
    if (command.isEmpty() || !(command.get() instanceof YamlNode.Text text)) {
      return config.list(key).stream().map(YamlNode.Text::value).toList();
    }
    List<String> words = new ArrayList<>();
    Matcher word = WORD.matcher(text.value().strip());
    int end = 0;
    while (word.lookingAt()) {
      words.add(unquoted(word.group(1)));
      end = word.end();
      word.region(end, word.regionEnd());
    }
    if (!text.value().strip().substring(end).isBlank()) {
      throw text.wrong("the command has an unclosed quote");
    }
    return words;
  }

  private static String unquoted(String word) {
    StringBuilder plain = new StringBuilder();
    char quote = 0;
    for (int i = 0; i < word.length(); i++) {
      char next = word.charAt(i);
      if (quote != 0 && next == quote) {
        quote = 0;
      } else if (quote == 0 && (next == '\'' || next == '"')) {
        quote = next;
      } else if (next == '\\' && quote != '\'' && i + 1 < word.length()) {
        i++;
        plain.append(word.charAt(i));
      } else {
        plain.append(next);
      }
    }
    return plain.toString();
  }

  private Map<String, String> environment(YamlNode.Mapping config) throws IOException {
    Map<String, String> all = new LinkedHashMap<>();
    for (YamlNode file : items(config.value("env_file"))) {
      YamlNode.Mapping about =
          file instanceof YamlNode.Mapping mapping
              ? mapping.mapping("an 'env_file' entry", List.of("path", "required", "format"))
              : new YamlNode.Mapping(
                  file.where(), Map.of("path", new YamlNode.Entry(file.where(), file)));
      YamlNode.Text name = about.required("path", "set it to the path of the file");
      Path path = directory.resolve(name.value());
      if (Files.isRegularFile(path)) {
        all.putAll(variables.read(path));
      } else if (about
          .value("required")
          .filter(value -> !ContainerSettings.isOn(value))
          .isEmpty()) {
        throw name.wrong(TextFile.missing(path));
      }
    }
    Optional<YamlNode> environment = config.value("environment");
    if (environment.isEmpty()) {
      return all;
    }
    if (environment.get() instanceof YamlNode.Mapping) {
      all.putAll(ContainerSettings.pairs("environment", environment.get()));
      return all;
    }
    for (YamlNode.Text line : config.list("environment")) {
      String[] parts = line.value().split("=", 2);
      if (parts.length == 2) {
        all.put(parts[0], parts[1]);
      } else if (variables.values().containsKey(parts[0])) {
        all.put(parts[0], variables.values().get(parts[0]));
      }
    }
    return all;
  }

  /**
   * Returns the container port of the first TCP entry in {@code ports} or {@code expose}, or 0 if
   * there is none.
   */
  private static int firstPort(YamlNode.Mapping config) {
    List<YamlNode> open = new ArrayList<>(items(config.value("ports")));
    open.addAll(items(config.value("expose")));
    for (YamlNode port : open) {
      String written =
          port instanceof YamlNode.Mapping mapping
              ? mapping.required("target", "set it to the port inside the container").value()
                  + mapping.text("protocol").map(protocol -> "/" + protocol.value()).orElse("")
              : ContainerSettings.plain(port).value();
      Matcher parts = PORT.matcher(written);
      if (!parts.matches()) {
        throw port.wrong("'" + written + "' is not a valid port; write it like 2379 or 12379:2379");
      }
      if (parts.group(2) == null || parts.group(2).equals("tcp")) {
        return Integer.parseInt(parts.group(1));
      }
    }
    return 0;
  }

  /**
   * Returns the names of the service on each of its networks. Each name is also available with a
   * dot and the network's name appended.
   */
  private Map<String, Set<String>> names(String service, YamlNode.Mapping config) {
    Set<String> everywhere = new LinkedHashSet<>(List.of(service));
    config.text("container_name").ifPresent(name -> everywhere.add(name.value()));
    config
        .text("hostname")
        .ifPresent(name -> {
          everywhere.add(name.value());
          config
              .text("domainname")
              .ifPresent(domain -> everywhere.add(name.value() + "." + domain.value()));
        });
    Map<String, Set<String>> names = new LinkedHashMap<>();
    Optional<YamlNode> on = config.value("networks");
    if (on.isPresent() && on.get() instanceof YamlNode.Mapping mapping) {
      mapping
          .entries()
          .forEach((network, entry) -> {
            Set<String> here = new LinkedHashSet<>(everywhere);
            if (entry.value() instanceof YamlNode.Mapping about) {
              refuseAddresses(about);
              about.list("aliases").forEach(alias -> here.add(alias.value()));
            }
            names.put(known(network, entry.where()), here);
          });
    } else {
      for (YamlNode.Text network : config.list("networks")) {
        names.put(known(network.value(), network.where()), new LinkedHashSet<>(everywhere));
      }
    }
    if (names.isEmpty()) {
      names.put(DEFAULT_NETWORK, everywhere);
    }
    names.forEach((network, here) ->
        List.copyOf(here).forEach(name -> here.add(name + "." + networks.get(network))));
    return names;
  }

  private static void refuseAddresses(YamlNode.Mapping about) {
    for (String key : List.of("ipv4_address", "ipv6_address")) {
      if (about.value(key).isPresent()) {
        throw about
            .value(key)
            .get()
            .wrong(
                "'"
                    + key
                    + "' is not supported: each run gets a random subnet; use service names instead");
      }
    }
  }

  private String known(String network, String where) {
    if (!networks.containsKey(network)) {
      throw new UserError(
          where,
          "the network '%s' is not declared under the top-level 'networks'%s"
              .formatted(network, NearestName.hint(network, List.copyOf(networks.keySet()))));
    }
    return network;
  }

  private static Map<String, String> hosts(YamlNode.Mapping config) {
    Map<String, String> hosts = new LinkedHashMap<>();
    Optional<YamlNode> extra = config.value("extra_hosts");
    if (extra.isPresent() && extra.get() instanceof YamlNode.Mapping mapping) {
      mapping.texts().forEach((name, address) -> hosts.put(name, address.value()));
      return hosts;
    }
    for (YamlNode.Text line : config.list("extra_hosts")) {
      String[] parts = line.value().split("[:=]", 2);
      if (parts.length < 2) {
        throw line.wrong(
            "'" + line.value() + "' must have the form NAME:ADDRESS, for example db:10.1.2.3");
      }
      hosts.put(parts[0], parts[1]);
    }
    return hosts;
  }

  private static Map<String, Milestone> startsAfter(YamlNode.Mapping config) {
    Map<String, Milestone> after = new LinkedHashMap<>();
    for (YamlNode.Text link : config.list("links")) {
      if (link.value().contains(":")) {
        throw link.wrong(
            "link aliases are not supported; use 'aliases' under the linked service's 'networks'");
      }
      after.put(link.value(), Milestone.STARTED);
    }
    Optional<YamlNode> depends = config.value("depends_on");
    if (depends.isPresent() && depends.get() instanceof YamlNode.Mapping mapping) {
      mapping
          .entries()
          .forEach((other, entry) -> {
            YamlNode.Mapping about =
                entry
                    .value()
                    .mapping("a 'depends_on' entry", List.of("condition", "restart", "required"));
            after.put(
                other,
                about
                    .text("condition")
                    .map(condition ->
                        condition.choice(List.of(Milestone.values()), ServiceReader::word))
                    .orElse(Milestone.STARTED));
          });
    } else {
      config.list("depends_on").forEach(other -> after.put(other.value(), Milestone.STARTED));
    }
    return after;
  }

  private static String word(Milestone milestone) {
    return switch (milestone) {
      case STARTED -> "service_started";
      case HEALTHY -> "service_healthy";
      case COMPLETED -> "service_completed_successfully";
    };
  }

  private static Service.Restart restart(YamlNode.Mapping config) {
    Optional<YamlNode.Text> restart = config.text("restart");
    if (restart.isEmpty()) {
      return Service.Restart.NEVER;
    }
    return switch (restart.get().value().replaceFirst(":\\d+$", "")) {
      case "no", "false" -> Service.Restart.NEVER;
      case "on-failure" -> Service.Restart.ON_FAILURE;
      case "always", "unless-stopped" -> Service.Restart.ALWAYS;
      default ->
          throw restart
              .get()
              .wrong(restart.get().notIn(List.of("no", "on-failure", "always", "unless-stopped")));
    };
  }
}
