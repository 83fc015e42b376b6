package dev.faultline.harness.system.file;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.DriverBackedSystem;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.HealthCheck;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.SimulatedHosts;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.Variants;
import dev.faultline.harness.system.machine.PeerNames;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.workloads.Workload;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A system under test that is defined by a {@linkplain SystemFile system file}.
 *
 * @param name the system's name
 * @param description a one-line description
 * @param version the version that the file declares; empty if the nodes must be queried
 * @param image its container image
 * @param program its executable and fixed arguments; empty if there is none
 * @param launchTemplate the arguments that follow the program or the image's entry point, and the
 *     environment
 * @param options the names of the file's options, which are not passed to nodes as arguments
 * @param files the files created in a node's data directory before its first start
 * @param morePorts additional peer ports, with their numbers in containers
 * @param peerRouting how a node addresses its peers
 * @param servesMetrics whether a node has a metrics port
 * @param health the check that a node is ready to serve
 * @param peerHealth the probe of a node's peer port
 * @param driver the client driver
 * @param rules the workload of the file's custom operations and rules
 * @param tls the additional arguments and environment for TLS; empty if TLS is not supported
 * @param timekeeping how nodes read the time
 * @param members the commands for membership changes; empty if they are not supported
 * @param simulatedAs the simulator to use, if the file specifies one
 * @param simulatedInit the command that fills a simulated node's data directory; empty if none
 * @param huntVariants the configurations that hunts choose from
 * @param maintenance the maintenance operations that the file defines
 * @param simulatedHosts how simulated nodes are addressed
 * @param customFaults the custom faults that the file defines
 * @param setup the steps that prepare running nodes
 * @param location the position of its keys
 */
record FileDefinedSystem(
    String name,
    String description,
    Optional<String> version,
    Optional<ContainerImage> image,
    List<Template> program,
    LaunchTemplate launchTemplate,
    Set<String> options,
    Map<String, Template> files,
    Map<String, Integer> morePorts,
    PeerRouting peerRouting,
    boolean servesMetrics,
    HealthCheck health,
    HealthCheck peerHealth,
    SystemDriver driver,
    Optional<Workload> rules,
    Optional<LaunchTemplate> tls,
    Timekeeping timekeeping,
    Optional<MemberCommands.Templates> members,
    Optional<ProgramKind> simulatedAs,
    List<Template> simulatedInit,
    Variants huntVariants,
    List<Maintenance> maintenance,
    SimulatedHosts simulatedHosts,
    List<FileDefinedFault> customFaults,
    List<SetupStepDefinition> setup,
    String location)
    implements DeclaredSystem {

  /** Templates for a node's arguments and additional environment variables. */
  record LaunchTemplate(List<Template> arguments, Map<String, Template> environment) {

    /** Returns the template variables that the arguments and the environment use. */
    Stream<String> variables() {
      return Stream.concat(arguments.stream(), environment.values().stream())
          .flatMap(template -> template.variables().stream());
    }

    LaunchTemplate plus(LaunchTemplate more) {
      List<Template> allArguments = new ArrayList<>(arguments);
      allArguments.addAll(more.arguments);
      Map<String, Template> mergedEnvironment = new LinkedHashMap<>(environment);
      mergedEnvironment.putAll(more.environment);
      return new LaunchTemplate(allArguments, mergedEnvironment);
    }
  }

  /** The environment variable that every Java virtual machine reads. */
  private static final String JAVA_OPTIONS = "JAVA_TOOL_OPTIONS";

  FileDefinedSystem {
    program = List.copyOf(program);
  }

  @Override
  public Optional<? extends SystemUnderTest> withTls(SSLContext context) {
    Optional<? extends SystemDriver> secured = driver.withTls(context);
    if (tls.isEmpty() || secured.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        with(
            launchTemplate.plus(tls.get()),
            health.withTls(context),
            peerHealth.withTls(context),
            secured.get()));
  }

  @Override
  public DriverBackedSystem with(SystemDriver other) {
    return with(launchTemplate, health, peerHealth, other);
  }

  private FileDefinedSystem with(
      LaunchTemplate otherTemplate,
      HealthCheck nodeCheck,
      HealthCheck peerCheck,
      SystemDriver otherDriver) {
    return new FileDefinedSystem(
        name,
        description,
        version,
        image,
        program,
        otherTemplate,
        options,
        files,
        morePorts,
        peerRouting,
        servesMetrics,
        nodeCheck,
        peerCheck,
        otherDriver,
        rules,
        tls,
        timekeeping,
        members,
        simulatedAs,
        simulatedInit,
        huntVariants,
        maintenance,
        simulatedHosts,
        customFaults,
        setup,
        location);
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    if (program.isEmpty() && options.program().isEmpty()) {
      throw new EnvironmentException(
          name + " has no 'program', so it cannot run as local processes",
          "Add 'program' to the system file, pass --program, or use --cluster docker.");
    }
    List<ShellWord> commandPrefix = new ArrayList<>();
    program.forEach(word -> commandPrefix.add(word.toShellWord(node, options)));
    if (commandPrefix.isEmpty()) {
      commandPrefix.add(ShellWord.literal(name));
    }
    String declared = commandPrefix.getFirst().toString();
    String found = new Program(declared, description).find(options);
    if (options.program().isPresent() && ShellCommands.isShell(found)) {
      commandPrefix.set(0, ShellWord.literal(found));
    }
    List<String> command = new ArrayList<>(command(commandPrefix, node, options));
    command.set(0, found);
    return new Launch(command, environment(node, options));
  }

  /** Returns no command with {@code --program}, which may not understand the command's files. */
  @Override
  public List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
    return simulatedInit.isEmpty() || options.program().isPresent()
        ? List.of()
        : ShellCommands.arguments(
            simulatedInit.stream().map(word -> word.toShellWord(node, options)).toList());
  }

  @Override
  public Map<String, String> files(NodeAddresses node, SystemOptions options) {
    Map<String, String> filled = new LinkedHashMap<>();
    files.forEach((name, text) ->
        filled.put(name, ShellCommands.fileContent(name, text.toShellWord(node, options, "\n"))));
    if (peerRouting == PeerRouting.NAMES && PeerNames.areDialledBy(node)) {
      filled.put(PeerNames.FILE, PeerNames.of(node));
    }
    return filled;
  }

  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return image.map(
        original -> options.image().map(other -> withReference(original, other)).orElse(original));
  }

  /**
   * Returns {@code original} with another image reference, which Faultline cannot build. Ports and
   * paths stay the same.
   */
  private static ContainerImage withReference(ContainerImage original, String reference) {
    return new ContainerImage(
        reference,
        Optional.empty(),
        original.entryPoint(),
        original.clientPort(),
        original.peerPort(),
        original.metricsPort(),
        original.dataDirectory());
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    List<String> entryPoint = image.map(ContainerImage::entryPoint).orElse(List.of());
    List<String> command =
        command(entryPoint.stream().map(ShellWord::literal).toList(), node, options);
    return new Launch(
        command.subList(entryPoint.size(), command.size()), environment(node, options));
  }

  /**
   * Returns {@code commandPrefix} followed by the node's arguments. They are quoted together, since
   * they may form a shell invocation.
   */
  private List<String> command(
      List<ShellWord> commandPrefix, NodeAddresses node, SystemOptions options) {
    List<Template> all = new ArrayList<>(launchTemplate.arguments());
    if (!node.joins().isEmpty()) {
      members.ifPresent(commands -> all.addAll(commands.joinArguments()));
    }
    List<ShellWord> command = new ArrayList<>(commandPrefix);
    all.forEach(argument -> command.add(argument.toShellWord(node, options)));
    options.arguments().stream()
        .filter(word -> !isOption(word))
        .forEach(word -> command.add(ShellWord.literal(word)));
    return ShellCommands.arguments(command);
  }

  /**
   * Returns the JVM options for a SOCKS5 proxy. They clear the exclusion list, because by default
   * Java bypasses proxies for loopback addresses.
   */
  private static String socksJvmOptions(InetSocketAddress proxy) {
    return " -DsocksProxyHost=%s -DsocksProxyPort=%d -DsocksNonProxyHosts="
        .formatted(proxy.getAddress().getHostAddress(), proxy.getPort());
  }

  boolean isOption(String argument) {
    return options.stream().anyMatch(name -> argument.startsWith(name + "="));
  }

  private Map<String, String> environment(NodeAddresses node, SystemOptions options) {
    Map<String, String> filled = new LinkedHashMap<>();
    launchTemplate
        .environment()
        .forEach((key, value) -> filled.put(key, value.expand(node, options)));
    if (peerRouting == PeerRouting.JAVA) {
      node.socks()
          .ifPresent(proxy -> filled.merge(JAVA_OPTIONS, socksJvmOptions(proxy), String::concat));
    }
    if (peerRouting == PeerRouting.NAMES && PeerNames.areDialledBy(node)) {
      filled.merge(
          JAVA_OPTIONS,
          " \"-Djdk.net.hosts.file=%s/%s\""
              .formatted(node.dataDirectory().replace("\"", "\"'\"'\""), PeerNames.FILE),
          String::concat);
    }
    return filled;
  }

  /** Returns the templates from which a node's command, environment and files are made. */
  Stream<Template> templates() {
    return Stream.of(
            program,
            launchTemplate.arguments(),
            launchTemplate.environment().values(),
            files.values())
        .flatMap(Collection::stream);
  }

  @Override
  public List<StartStage> startStages(List<String> nodes) {
    List<SetupStep> steps = setup.stream().map(step -> step.bind(nodes, driver)).toList();
    return steps.isEmpty()
        ? List.of()
        : List.of(new StartStage("", location, nodes, List.of(), steps));
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    Plugins.useClassLoaderOf(driver);
    return version.isPresent() ? version : driver.version(endpoints);
  }

  @Override
  public CompletionStage<Void> checkHealth(
      InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
    return health.check(client, metrics, timeout);
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return peerHealth.probe(address, payloadBytes, timeout);
  }

  @Override
  public List<FaultProvider> faults() {
    List<FaultProvider> all = new ArrayList<>(customFaults);
    all.addAll(maintenance);
    all.addAll(driver.faults());
    return all;
  }

  @Override
  public boolean changesMembers() {
    return members.isPresent();
  }

  /** Uses the file's membership commands, or the driver's implementation if the file has none. */
  @Override
  public Membership membership(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    MemberCommands.Templates commands = members.orElseThrow();
    return commands.list().isEmpty()
        ? driver.membership(endpoints, nodes)
        : new MemberCommands(commands, endpoints, nodes);
  }
}
