package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Prepares what simulated programs need to start: directories, files, certificates and commands.
 */
final class NodeProvisioner {

  /** The suffix of a program's output directory. Its data directory has no suffix. */
  private static final String OUTPUT_SUFFIX = ".output";

  private final SystemDescription system;
  private final SystemOptions options;
  private final ImageResolver images;
  private final SimulationContext context;
  private final ScratchFolder scratch;

  /** How the programs in this JVM see the scratch folder, by name. */
  private final Map<String, ScratchPaths> javaPaths = new LinkedHashMap<>();

  private final Map<String, Path> assertionFiles = new LinkedHashMap<>();
  private @Nullable Upgrade upgrade;

  NodeProvisioner(
      SystemDescription system,
      SystemOptions options,
      ImageResolver images,
      SimulationContext context,
      ScratchFolder scratch) {
    this.system = system;
    this.options = options;
    this.images = images;
    this.context = context;
    this.scratch = scratch;
  }

  /** Declares that {@code nodes} and the clients run in this JVM, and not as Linux programs. */
  void runInThisJvm(List<String> nodes) throws IOException {
    ScratchPaths paths = scratch.forJava();
    nodes.forEach(node -> javaPaths.put(node, paths));
    javaPaths.put(ClientHost.NAME, paths);
  }

  /** Returns the path at which {@code program} sees a file of the scratch folder. */
  Path seenBy(String program, Path file) {
    return javaPaths.getOrDefault(program, scratch.forLinux()).toVisible(file);
  }

  /** Returns a path of a file in the scratch folder that {@code program}'s machine can open. */
  Path forMachine(String program, Path file) {
    return javaPaths.containsKey(program) ? seenBy(program, file) : file;
  }

  /** Returns a program's data directory on the host. */
  Path dataDirectory(String program) {
    return scratch.path().resolve(program);
  }

  /** Writes a node's certificate and configuration files, and returns its addresses. */
  NodeAddresses provision(String name, AddressPlan plan) throws IOException {
    NodeAddresses node = withCertificate(addresses(name, plan, seenBy(name, dataDirectory(name))));
    writeConfigurationFiles(node);
    Files.createDirectories(context.logDirectory().resolve(name));
    return node;
  }

  void writeConfigurationFiles(NodeAddresses node) throws IOException {
    // As in Docker, an image has its own files.
    NodeProvisioning.writeFiles(
        runsInContainer(node.node()) ? Map.of() : system.files(node, options),
        dataDirectory(node.node()));
  }

  boolean runsInContainer(String node) {
    return system.simulatedImageOf(node, options).isPresent();
  }

  private NodeAddresses addresses(String name, AddressPlan plan, Path dataDirectory)
      throws IOException {
    Map<String, InetSocketAddress> clients = plan.clientAddresses();
    Map<String, InetSocketAddress> peers = plan.peerAddresses();
    InetSocketAddress client = Objects.requireNonNull(clients.get(name));
    return new NodeAddresses(
            name,
            client,
            Objects.requireNonNull(peers.get(name)),
            Objects.requireNonNull(plan.metricsAddresses().get(name)),
            client,
            peers,
            Optional.empty(),
            dataDirectory.toString(),
            clients)
        .withMorePorts(NodeProvisioning.allocateExtraPorts(system, plan.nodes(), plan::port));
  }

  /**
   * Fills a node's data directory with the files that its initialization command writes to its
   * working directory.
   */
  void initializeData(String name, AddressPlan plan) throws EnvironmentException, IOException {
    NodeAddresses node = addresses(name, plan, Path.of("."));
    List<String> command = system.roleOf(name).launcher().simulatedInit(node, options);
    if (!command.isEmpty() && !runsInContainer(name)) {
      Launch nodeLaunch = withUserPath(system.process(node, options));
      InitialData.of(
              node.node(),
              new Launch(command, nodeLaunch.environment()),
              context.inputDirectories())
          .copyTo(dataDirectory(name), context.events());
    }
  }

  /** Issues a node's certificate, if the run uses TLS. Disk faults do not reach its directory. */
  private NodeAddresses withCertificate(NodeAddresses node) throws IOException {
    if (context.certificates().isEmpty()) {
      return node;
    }
    Path directory = outputDirectory(node.node()).resolve(RoleContainers.TLS_DIRECTORY);
    context.certificates().get().writeNode(directory, node);
    return node.withTls(TlsFiles.in(seenBy(node.node(), directory).toString()));
  }

  /** Sets the version that upgraded nodes will run. */
  void prepareUpgrade(Upgrade next) {
    upgrade = next;
  }

  /** Returns the container of a node that {@linkplain #runsInContainer runs in one}. */
  NodeContainer prepareContainer(NodeAddresses node, boolean isUpgraded, boolean isErased)
      throws EnvironmentException, IOException {
    var _ = createOutput(node.node());
    Upgrade next = isUpgraded ? Objects.requireNonNull(upgrade) : null;
    SystemDescription version = next == null ? system : next.system();
    SystemOptions versionOptions = next == null ? options : next.options();
    Optional<ComposeProject> project = version.ability(ComposeProject.class);
    return project.isPresent()
        ? new ServiceContainers(project.get().services(versionOptions), images)
            .create(node.node(), isErased)
        : new RoleContainers(version, versionOptions, images).create(node);
  }

  Launch prepareLaunch(NodeAddresses node, boolean isUpgraded)
      throws EnvironmentException, IOException {
    Upgrade next = isUpgraded ? Objects.requireNonNull(upgrade) : null;
    Launch launch =
        next == null ? system.process(node, options) : next.system().process(node, next.options());
    return ProgramOutput.addToSimulated(withUserPath(launch), createOutput(node.node()));
  }

  /**
   * Adds the user's {@code PATH} variable: for a system without named roles, only if the program
   * needs it.
   */
  private Launch withUserPath(Launch launch) throws IOException {
    return system.hasNamedRoles() ? UserPath.addTo(launch) : UserPath.addIfNeeded(launch);
  }

  /**
   * Creates the directory to which a program reports its observations, and returns the environment
   * variables that point to it. Power failures do not affect this directory.
   */
  Map<String, String> createOutput(String program) throws IOException {
    Path directory = outputDirectory(program);
    Files.createDirectories(directory);
    assertionFiles.put(program, new ProgramOutput(directory).assertions());
    return ProgramOutput.nodeEnvironment(seenBy(program, directory).toString());
  }

  Path logFile(String node) {
    return context.logDirectory().toAbsolutePath().resolve(node).resolve("node.log");
  }

  Path outputDirectory(String program) {
    return scratch.path().resolve(program + OUTPUT_SUFFIX);
  }

  /** Returns the assertion file of each program that has an output directory. */
  Map<String, Path> assertionFiles() {
    return Collections.unmodifiableMap(assertionFiles);
  }
}
