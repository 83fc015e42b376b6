package dev.faultline.harness.system.file;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.machine.PeerNames;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.NodeLauncher;
import dev.faultline.harness.system.model.SystemInfo;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Starts nodes from the templates of a {@linkplain SystemFile system file}.
 *
 * @param info names the program in error messages
 * @param program the executable and its fixed arguments; empty if there is none
 * @param launchTemplate the arguments that follow the program or the image's entry point, and the
 *     environment
 * @param joinArguments additional arguments for a node that joins a running cluster
 * @param options the names of the file's options, which are not passed to nodes as arguments
 * @param files the files created in a node's data directory before its first start
 * @param simulatedInit the command that fills a simulated node's data directory; empty if none
 */
record TemplateLauncher(
    SystemInfo info,
    Optional<ContainerImage> image,
    List<Template> program,
    LaunchTemplate launchTemplate,
    List<Template> joinArguments,
    Set<String> options,
    Map<String, Template> files,
    PeerRouting peerRouting,
    Optional<ProgramKind> simulatedAs,
    List<Template> simulatedInit)
    implements NodeLauncher {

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

  TemplateLauncher {
    program = List.copyOf(program);
  }

  /** Returns a copy that also passes the arguments and environment of {@code more}. */
  TemplateLauncher plus(LaunchTemplate more) {
    return new TemplateLauncher(
        info,
        image,
        program,
        launchTemplate.plus(more),
        joinArguments,
        options,
        files,
        peerRouting,
        simulatedAs,
        simulatedInit);
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    if (program.isEmpty() && options.program().isEmpty()) {
      throw new EnvironmentException(
          info.name() + " has no 'program', so it cannot run as local processes",
          "Add 'program' to the system file, pass --program, or use --cluster docker or simulated.");
    }
    List<ShellWord> commandPrefix = new ArrayList<>();
    program.forEach(word -> commandPrefix.add(word.toShellWord(node, options)));
    if (commandPrefix.isEmpty()) {
      commandPrefix.add(ShellWord.literal(info.name()));
    }
    String declared = commandPrefix.getFirst().toString();
    Program executable = new Program(declared, info.description());
    boolean replacesJar = JarReplacement.appliesTo(declared, options);
    String found = replacesJar ? executable.findDeclared(options) : executable.find(options);
    if (options.program().isPresent() && ShellCommands.isShell(found)) {
      commandPrefix.set(0, ShellWord.literal(found));
    }
    List<String> command = new ArrayList<>(command(commandPrefix, node, options));
    command.set(0, found);
    return new Launch(
        replacesJar ? JarReplacement.apply(command, options) : command, environment(node, options));
  }

  @Override
  public boolean hasProgram() {
    return !program.isEmpty();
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
  public Optional<ContainerImage> image(String node, SystemOptions options) {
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
      all.addAll(joinArguments);
    }
    List<ShellWord> command = new ArrayList<>(commandPrefix);
    all.forEach(argument -> command.add(argument.toShellWord(node, options)));
    options.arguments().stream()
        .filter(word -> !setsSystemFileOption(word))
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

  boolean setsSystemFileOption(String argument) {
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
}
