package dev.faultline.harness.system.file;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.image.ArchiveReference;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.HealthCheck;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.client.ProgramDriver;
import dev.faultline.harness.system.driver.SystemFileRules;
import dev.faultline.harness.system.model.NodeNetwork;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.harness.system.model.SystemInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds a system from a parsed system file, and rejects inconsistent settings. */
final class SystemReader {

  private static final String DEFAULT_DATA_DIRECTORY = "/data";

  private final Path file;
  private final Path directory;
  private final YamlNode.Mapping keys;
  private final PortSettings ports;

  /** The template variables that have the same value for all nodes. */
  private final Map<String, String> constants = new LinkedHashMap<>();

  /** The values of the file's options. */
  private final Map<String, String> options = new LinkedHashMap<>();

  /** The names of the file's roles and of their nodes. */
  private final List<String> roleNames;

  private final DriverFactory driverFactory;
  private final String name;
  private final Optional<ContainerImage> image;
  private final PeerRouting routing;
  private final TemplateParser templates;

  /**
   * Creates a reader for {@code file}, which was parsed into {@code keys}. The other parameters are
   * as for {@link SystemFile#load}.
   *
   * @param roles what the keys may refer to in other roles
   */
  SystemReader(
      Path file,
      YamlNode.Mapping keys,
      Optional<String> version,
      List<String> arguments,
      ClassLoader loader,
      RoleNames roles)
      throws IOException {
    constants.putAll(roles.variables());
    this.roleNames = roles.names();
    this.file = file;
    this.directory =
        Optional.ofNullable(file.toAbsolutePath().normalize().getParent()).orElse(Path.of("/"));
    this.keys = keys;
    this.ports = PortSettings.read(keys);
    for (String port : ports.extraPorts().keySet()) {
      constants.put(port + ".port", "");
    }
    constants.put(Template.HERE, directory.toString());
    constants.put(
        Template.JAVA, Path.of(System.getProperty("java.home"), "bin", "java").toString());
    Optional<YamlNode.Text> defaultVersion = keys.text("version");
    if (defaultVersion.isEmpty() && version.isPresent()) {
      throw keys.error("cannot select a version of this system: its file has no 'version' key");
    }
    defaultVersion.ifPresent(
        declared -> constants.put(Template.VERSION, version.orElse(declared.value())));
    readOptions(arguments);
    this.driverFactory =
        DriverFactory.prepare(
            keys, directory, constants.getOrDefault(Template.VERSION, ""), loader);
    constants.putAll(driverFactory.variables());
    this.name = readName();
    this.image = readImage();
    if (image.isEmpty() && keys.list("program").isEmpty()) {
      throw keys.error("a system needs an 'image' or a 'program', or both");
    }
    this.routing = readPeerRouting();
    this.templates = new TemplateParser(constants, routing, ports.hasMetrics());
  }

  /**
   * Resolves the file's options. An argument such as {@code sync=no} overrides the option of that
   * name, if there is one.
   */
  private void readOptions(List<String> arguments) {
    for (Map.Entry<String, YamlNode.Text> option :
        keys.childMapping("options", List.of()).texts().entrySet()) {
      String name = option.getKey();
      if (!name.matches("[a-z][a-z-]*") || Template.builtInNames().contains(name)) {
        throw option
            .getValue()
            .error(
                "'"
                    + name
                    + "' is not a valid option name; use lowercase letters and hyphens, and avoid the names of built-in variables");
      }
      options.put(
          name,
          arguments.stream()
              .filter(argument -> argument.startsWith(name + "="))
              .reduce((first, last) -> last)
              .map(argument -> argument.substring(name.length() + 1))
              .orElse(option.getValue().value()));
    }
    constants.putAll(options);
  }

  private String readName() {
    YamlNode.Text configured = keys.required("name", "give the system a name");
    if (!configured.value().matches("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._-]*")) {
      throw configured.error(
          "'"
              + configured.value()
              + "' is not a valid system name; use letters, digits, dots, underscores and hyphens");
    }
    return configured.value();
  }

  /**
   * Parses the remaining keys.
   *
   * @param hasClients whether the workload talks to the program, which must then define operations
   */
  ProgramDefinition read(boolean hasClients) {
    if ((routing == PeerRouting.ADDRESSES || routing == PeerRouting.SOCKS)
        && !ports.extraPorts().isEmpty()) {
      throw keys.error(
          "with 'peers: addresses' or 'peers: socks', network faults affect only the port 'peer'; for additional 'ports', use 'peers: java', 'peers: names' or 'peers: direct'");
    }
    if (image.isPresent() && keys.value("files").isPresent()) {
      throw keys.error("'files' cannot be combined with 'image'; put the files into the image");
    }
    TemplateLauncher.LaunchTemplate launch = readLaunchTemplate(keys);
    rejectTlsVariables(launch);
    rejectFilesOutsideDataDirectory();
    Map<String, Template> files = templates.parseMapping(keys, "files");
    if (routing == PeerRouting.SOCKS) {
      checkSocksIsUsed(launch, files);
    }
    Optional<SystemDriver> programDriver =
        ClientProgramReader.isDeclaredIn(keys)
            ? Optional.of(new ProgramDriver(ClientProgramReader.read(keys, templates, directory)))
            : Optional.empty();
    SystemFileRules rules = SystemFileRules.read(keys, roleNames, hasClients);
    SystemDriver driver =
        programDriver.orElseGet(() -> driverFactory.read(file, keys, rules, options));
    List<Template> program =
        templates.parseCommand(TemplateParser.resolveExecutable(keys.list("program")), List.of());
    SystemInfo info =
        new SystemInfo(
            name,
            keys.text("description").map(YamlNode.Text::value).orElse("described in " + file),
            Optional.ofNullable(constants.get(Template.VERSION)),
            Map.of(),
            List.of());
    Optional<MemberCommands.Templates> members = readMembershipCommands(driver);
    TemplateLauncher launcher =
        new TemplateLauncher(
            info,
            image,
            program,
            launch,
            members.map(MemberCommands.Templates::joinArguments).orElse(List.of()),
            options.keySet(),
            files,
            routing,
            readProgramKind(),
            templates.parseCommand(
                TemplateParser.resolveExecutable(keys.list(SystemFile.SIMULATED_INIT)), List.of()));
    return new ProgramDefinition(
        info,
        launcher,
        new NodeNetwork(
            routing,
            ports.extraPorts(),
            ports.hasMetrics(),
            ports.simulatedHosts(keys, launcher.templates().toList())),
        new DeclaredProbes(readHealthCheck("health"), readHealthCheck("peer-health")),
        readTimekeeping(),
        readReplication(),
        LogChecksReader.read(keys),
        driver,
        driverFactory.loadedCode(),
        readTlsLaunchTemplate(),
        members,
        rules.optionalWorkload(),
        VariantsReader.read(keys, options.keySet()),
        readFaultsAndMaintenance(driver),
        SetupStepDefinition.readAll(keys, templates, directory),
        keys.location());
  }

  private List<FaultProvider> readFaultsAndMaintenance(SystemDriver driver) {
    List<Maintenance> maintenance = MaintenanceReader.readAll(keys, templates, directory, driver);
    return ImmutableList.copyOf(
        Iterables.concat(FileDefinedFault.readAll(keys, templates, directory), maintenance));
  }

  private void rejectFilesOutsideDataDirectory() {
    keys.childMapping("files", List.of())
        .texts()
        .forEach((path, content) -> {
          if (path.startsWith("/") || Path.of(path).normalize().startsWith("..")) {
            throw content.error(
                "'%s' is outside the node's data directory; use a relative path without '..'"
                    .formatted(path));
          }
        });
  }

  private Optional<ProgramKind> readProgramKind() {
    Optional<YamlNode.Text> configured = keys.text(SystemFile.SIMULATED_AS);
    Optional<ProgramKind> kind =
        configured.map(text -> text.choice(List.of(ProgramKind.values()), ProgramKind::word));
    if (image.isEmpty() && kind.equals(Optional.of(ProgramKind.IMAGE))) {
      throw configured.orElseThrow().error("'simulated-as: image' requires an 'image'");
    }
    return kind;
  }

  private Optional<MemberCommands.Templates> readMembershipCommands(SystemDriver driver) {
    if (keys.value("members").isEmpty()) {
      return Optional.empty();
    }
    YamlNode.Mapping members =
        keys.childMapping(
            "members", List.of("arguments", "list", "listed", "remove", "add", "promote"));
    List<Template> list = command(members, "list");
    List<Template> remove = command(members, "remove");
    if (list.isEmpty() != remove.isEmpty()) {
      throw members.error("'list' and 'remove' must be specified together");
    }
    if (list.isEmpty() && !driver.changesMembers()) {
      throw members.error(
          "this system's driver cannot change the membership; specify 'list', 'listed', 'remove' and 'promote'");
    }
    YamlNode.Text listed =
        list.isEmpty()
            ? new YamlNode.Text("", "")
            : members.required("listed", "give the text that 'list' prints for a member");
    return Optional.of(
        new MemberCommands.Templates(
            list,
            templates.parse(listed),
            remove,
            command(members, "add"),
            command(members, "promote"),
            templates.parseAll(members.list("arguments")),
            directory));
  }

  /** Parses a membership command, whose executable is located in the same way as a node's. */
  private List<Template> command(YamlNode.Mapping members, String key) {
    return templates.parseCommand(
        TemplateParser.resolveExecutable(members.list(key)),
        List.of(MemberCommands.THROUGH_VARIABLE));
  }

  private Replication readReplication() {
    return new Replication(
        keys.text(SystemFile.REPLICATION)
            .map(mode -> mode.choice(List.of(Replication.Mode.values()), Replication.Mode::label)),
        keys.list(SystemFile.SKIP_CHECKS).stream()
            .map(check -> check.choice(List.of(StateCheck.values()), StateCheck::label))
            .collect(Sets.toImmutableEnumSet()),
        keys.list(SystemFile.WITNESSES).stream().map(YamlNode.Text::value).toList(),
        keys.list(SystemFile.NON_VOTERS).stream().map(YamlNode.Text::value).toList(),
        keys.list(SystemFile.SHARDED_BY).stream().map(YamlNode.Text::value).toList());
  }

  private Timekeeping readTimekeeping() {
    Optional<YamlNode.Text> configured = keys.text("clock");
    return configured.isEmpty()
        ? Timekeeping.UNKNOWN
        : configured.get().choice(List.of(Timekeeping.values()), Timekeeping::word);
  }

  private Optional<TemplateLauncher.LaunchTemplate> readTlsLaunchTemplate() {
    return keys.value("tls").isEmpty()
        ? Optional.empty()
        : Optional.of(
            readLaunchTemplate(keys.childMapping("tls", List.of("arguments", "environment"))));
  }

  /**
   * Rejects TLS file variables outside the {@code tls} section, since a node without TLS has no
   * such files.
   */
  private void rejectTlsVariables(TemplateLauncher.LaunchTemplate launch) {
    Optional<String> file =
        launch.variables().filter(variable -> variable.startsWith(Template.TLS)).findFirst();
    if (file.isPresent()) {
      throw keys.error(
          "'{" + file.get() + "}' is only available in 'arguments' and 'environment' under 'tls'");
    }
  }

  private TemplateLauncher.LaunchTemplate readLaunchTemplate(YamlNode.Mapping section) {
    return new TemplateLauncher.LaunchTemplate(
        templates.parseAll(section.list("arguments")),
        templates.parseMapping(section, "environment"));
  }

  private Optional<ContainerImage> readImage() {
    String data = keys.text("data").map(YamlNode.Text::value).orElse(DEFAULT_DATA_DIRECTORY);
    List<String> entryPoint = stringList("entry-point");
    return keys.text("image")
        .map(image ->
            new ContainerImage(
                ArchiveReference.relocate(
                    image.value(), archive -> directory.resolve(archive).normalize()),
                Optional.empty(),
                entryPoint,
                ports.client(),
                ports.peer(),
                ports.metrics(),
                data));
  }

  private List<String> stringList(String key) {
    return keys.list(key).stream().map(YamlNode.Text::value).toList();
  }

  private PeerRouting readPeerRouting() {
    YamlNode.Text text =
        keys.required(
            "peers",
            "specify how nodes connect to each other. Use 'addresses' if each node accepts its own list of peer addresses, 'socks' if nodes support a SOCKS5 proxy, 'java' to set the JVM's proxy, 'names' to give the JVM a hosts file, or 'direct' for no proxies");
    return text.choice(List.of(PeerRouting.values()), PeerRouting::word);
  }

  /**
   * Requires that nodes are given their SOCKS5 proxy and their listen address. Without the proxy,
   * network faults would have no effect. Without the listen address, a node would try to bind an
   * address that only the proxy knows.
   */
  private void checkSocksIsUsed(
      TemplateLauncher.LaunchTemplate launch, Map<String, Template> files) {
    List<String> used = launch.variables().toList();
    if (!used.contains(TemplateParser.SOCKS_VARIABLE)) {
      throw keys.error(
          "'peers: socks' requires passing the proxy's address to the nodes; use {socks:ADDRESS} in 'arguments' or 'environment'");
    }
    Stream<String> fileVariables =
        files.values().stream().flatMap(file -> file.variables().stream());
    if (!stringList("program").isEmpty()
        && Stream.concat(used.stream(), fileVariables).noneMatch(name -> name.startsWith("peer"))) {
      throw keys.error(
          "'peers: socks' requires passing the listen address to the nodes; use {peer} in 'arguments', 'environment' or 'files'");
    }
  }

  private HealthCheck readHealthCheck(String key) {
    Optional<YamlNode.Text> text = keys.text(key);
    if (text.isEmpty() || text.get().value().equals("tcp")) {
      return HealthCheck.TCP;
    }
    if (key.equals("health") && text.get().value().equals("none")) {
      return HealthCheck.NONE;
    }
    if (!text.get().value().matches("/\\S*")) {
      throw text.get()
          .error(
              "'"
                  + text.get().value()
                  + "' is not a valid health check; use 'tcp' or an HTTP path such as /health");
    }
    return HealthCheck.http(text.get().value());
  }
}
