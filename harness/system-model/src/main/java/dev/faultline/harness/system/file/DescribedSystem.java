package dev.faultline.harness.system.file;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.DrivenSystem;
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
 * @param words the arguments that follow the program or the image's entry point, and the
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
 * @param where the position of its keys
 */
record DescribedSystem(
    String name,
    String description,
    Optional<String> version,
    Optional<ContainerImage> image,
    List<Template> program,
    Words words,
    Set<String> options,
    Map<String, Template> files,
    Map<String, Integer> morePorts,
    PeerRouting peerRouting,
    boolean servesMetrics,
    HealthCheck health,
    HealthCheck peerHealth,
    SystemDriver driver,
    Optional<Workload> rules,
    Optional<Words> tls,
    Timekeeping timekeeping,
    Optional<MemberCommands.Words> members,
    Optional<ProgramKind> simulatedAs,
    List<Template> simulatedInit,
    Variants huntVariants,
    List<Maintenance> maintenance,
    SimulatedHosts simulatedHosts,
    List<FileFault> customFaults,
    List<FileSetup> setup,
    String where)
    implements DeclaredSystem {

  /** Templates for a node's arguments and additional environment variables. */
  record Words(List<Template> arguments, Map<String, Template> environment) {

    /** Returns the template variables that the arguments and the environment use. */
    Stream<String> variables() {
      return Stream.concat(arguments.stream(), environment.values().stream())
          .flatMap(template -> template.variables().stream());
    }

    Words and(Words more) {
      List<Template> allArguments = new ArrayList<>(arguments);
      allArguments.addAll(more.arguments);
      Map<String, Template> wholeEnvironment = new LinkedHashMap<>(environment);
      wholeEnvironment.putAll(more.environment);
      return new Words(allArguments, wholeEnvironment);
    }
  }

  /** The environment variable that every Java virtual machine reads. */
  private static final String JAVA_OPTIONS = "JAVA_TOOL_OPTIONS";

  DescribedSystem {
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
            words.and(tls.get()),
            health.withTls(context),
            peerHealth.withTls(context),
            secured.get()));
  }

  @Override
  public DrivenSystem with(SystemDriver other) {
    return with(words, health, peerHealth, other);
  }

  private DescribedSystem with(
      Words otherWords, HealthCheck ofNodes, HealthCheck ofPeers, SystemDriver otherDriver) {
    return new DescribedSystem(
        name,
        description,
        version,
        image,
        program,
        otherWords,
        options,
        files,
        morePorts,
        peerRouting,
        servesMetrics,
        ofNodes,
        ofPeers,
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
        where);
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    if (program.isEmpty() && options.program().isEmpty()) {
      throw new EnvironmentException(
          name + " has no 'program', so it cannot run as local processes",
          "Add 'program' to the system file, pass --program, or use --cluster docker.");
    }
    List<ShellWord> start = new ArrayList<>();
    program.forEach(word -> start.add(word.word(node, options)));
    if (start.isEmpty()) {
      start.add(ShellWord.literal(name));
    }
    String declared = start.getFirst().toString();
    String found = new Program(declared, description).find(options);
    if (options.program().isPresent() && ShellCommands.isShell(found)) {
      start.set(0, ShellWord.literal(found));
    }
    List<String> command = new ArrayList<>(command(start, node, options));
    command.set(0, found);
    return new Launch(command, environment(node, options));
  }

  /** Returns no command with {@code --program}, which may not understand the command's files. */
  @Override
  public List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
    return simulatedInit.isEmpty() || options.program().isPresent()
        ? List.of()
        : ShellCommands.arguments(
            simulatedInit.stream().map(word -> word.word(node, options)).toList());
  }

  @Override
  public Map<String, String> files(NodeAddresses node, SystemOptions options) {
    Map<String, String> filled = new LinkedHashMap<>();
    files.forEach((name, text) ->
        filled.put(name, ShellCommands.fileContent(name, text.word(node, options, "\n"))));
    if (peerRouting == PeerRouting.NAMES && PeerNames.areDialledBy(node)) {
      filled.put(PeerNames.FILE, PeerNames.of(node));
    }
    return filled;
  }

  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return image.map(own -> options.image().map(other -> another(own, other)).orElse(own));
  }

  /**
   * Returns {@code own} with another image reference, which Faultline cannot build. Ports and paths
   * stay the same.
   */
  private static ContainerImage another(ContainerImage own, String reference) {
    return new ContainerImage(
        reference,
        Optional.empty(),
        own.entryPoint(),
        own.clientPort(),
        own.peerPort(),
        own.metricsPort(),
        own.dataDirectory());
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
   * Returns {@code start} followed by the node's arguments. They are quoted together, since they
   * may form a shell invocation.
   */
  private List<String> command(List<ShellWord> start, NodeAddresses node, SystemOptions options) {
    List<Template> all = new ArrayList<>(words.arguments());
    if (!node.joins().isEmpty()) {
      members.ifPresent(commands -> all.addAll(commands.joining()));
    }
    List<ShellWord> command = new ArrayList<>(start);
    all.forEach(argument -> command.add(argument.word(node, options)));
    options.arguments().stream()
        .filter(word -> !isOption(word))
        .forEach(word -> command.add(ShellWord.literal(word)));
    return ShellCommands.arguments(command);
  }

  /**
   * Returns the JVM options for a SOCKS5 proxy. They clear the exclusion list, because by default
   * Java bypasses proxies for loopback addresses.
   */
  private static String through(InetSocketAddress front) {
    return " -DsocksProxyHost=%s -DsocksProxyPort=%d -DsocksNonProxyHosts="
        .formatted(front.getAddress().getHostAddress(), front.getPort());
  }

  boolean isOption(String argument) {
    return options.stream().anyMatch(name -> argument.startsWith(name + "="));
  }

  private Map<String, String> environment(NodeAddresses node, SystemOptions options) {
    Map<String, String> filled = new LinkedHashMap<>();
    words.environment().forEach((key, value) -> filled.put(key, value.fillIn(node, options)));
    if (peerRouting == PeerRouting.JAVA) {
      node.socks().ifPresent(front -> filled.merge(JAVA_OPTIONS, through(front), String::concat));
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
    return Stream.of(program, words.arguments(), words.environment().values(), files.values())
        .flatMap(Collection::stream);
  }

  @Override
  public List<StartStage> startStages(List<String> nodes) {
    List<SetupStep> steps = setup.stream().map(step -> step.bind(nodes, driver)).toList();
    return steps.isEmpty()
        ? List.of()
        : List.of(new StartStage("", where, nodes, List.of(), steps));
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    Plugins.showClassesOf(driver);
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
    MemberCommands.Words words = members.orElseThrow();
    return words.list().isEmpty()
        ? driver.membership(endpoints, nodes)
        : new MemberCommands(words, endpoints, nodes);
  }
}
