package dev.faultline.harness.simulation.programs;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.harness.cluster.StartOrder;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.compose.CleanExits;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.UnpackedServiceImages;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.kernel.NameTable;
import dev.faultline.harness.system.ProgramOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The services of a Compose file in a {@link ProgramCluster}, including those that are not nodes.
 * Confined to the run's event loop.
 */
final class SimulatedProject implements StartOrder.Nodes {
  private final Map<String, Service> definitions;
  private final Scheduler scheduler;
  private final NodeProvisioner provisioner;
  private final CleanExits cleanExits;
  private final Function<String, CompletionStage<Void>> starter;
  private final Map<String, SimulatedService> services = new LinkedHashMap<>();
  private final List<CommandRunner> commandRunners = new ArrayList<>();
  private final Map<InetAddress, ProgramNode> nodesByAddress = new LinkedHashMap<>();
  private final RandomGenerator addressOrder;
  private boolean isClosed;

  /**
   * Creates a project to which each container must then be {@linkplain #add added}.
   *
   * @param nodes the containers that get faults
   * @param starter starts the container with a given name
   */
  SimulatedProject(
      Map<String, Service> definitions,
      List<String> nodes,
      SimulationContext context,
      NodeProvisioner provisioner,
      Function<String, CompletionStage<Void>> starter) {
    this.definitions = definitions;
    this.scheduler = context.scheduler();
    this.provisioner = provisioner;
    this.cleanExits = new CleanExits(nodes, context.events());
    this.starter = starter;
    this.addressOrder = context.randomStream("name server");
  }

  /**
   * Supervises a container that has not started yet. The network must have the hosts of all
   * containers.
   */
  void add(ProgramNode node, LoopbackNetwork network) throws IOException {
    String name = node.addresses().node();
    Service definition = Objects.requireNonNull(definitions.get(name), name);
    SimulatedService service =
        new SimulatedService(definition, node, scheduler, cleanExits, () -> start(name));
    nodesByAddress.put(node.addresses().client().getAddress(), node);
    services.put(name, service);
    node.setSupervisor(service);
    network.setNames(name, namesSeenBy(definition, network));

    ProgramOutput output = new ProgramOutput(provisioner.outputDirectory(name));
    output.create(/* withHistories= */ true);
    List<TestCommand> commands =
        new UnpackedServiceImages(_ -> node.container().image()).testCommands(definition);
    commandRunners.add(new ServiceCommands(service, commands, output));
  }

  /**
   * Leaves out containers that are not running and shuffles the rest, as Docker's name server does.
   */
  List<InetAddress> shuffleRunning(List<InetAddress> addresses) {
    List<InetAddress> running = new ArrayList<>(addresses);
    running.removeAll(Maps.filterValues(nodesByAddress, node -> !node.isAlive()).keySet());
    Collections.shuffle(running, addressOrder);
    return running;
  }

  private NameTable namesSeenBy(Service service, LoopbackNetwork network) {
    Map<String, String> addresses = new LinkedHashMap<>();
    network
        .hosts()
        .forEach(host -> addresses.put(host.name(), InetAddresses.toAddrString(host.address())));
    return new NameTable(
        parseHosts(service.hostsFile(definitions.values(), addresses)),
        parseHosts(service.network().extraHosts()));
  }

  /** Parses entries of the form {@code NAME:ADDRESS}, and omits those for {@code host-gateway}. */
  private static ImmutableListMultimap<String, InetAddress> parseHosts(List<String> entries) {
    return entries.stream()
        .map(entry -> entry.split(":", 2))
        .filter(parts -> InetAddresses.isInetAddress(parts[1]))
        .collect(
            ImmutableListMultimap.toImmutableListMultimap(
                parts -> parts[0], parts -> InetAddresses.forString(parts[1])));
  }

  /** Starts each container as soon as its {@code depends_on} allows. */
  CompletionStage<Void> startAll() {
    return new StartOrder(this, task -> scheduler.after(StartOrder.POLL_INTERVAL.toNanos(), task))
        .startAll(Maps.transformValues(definitions, Service::startsAfter));
  }

  @Override
  public CompletionStage<Void> start(String name) {
    return starter.apply(name);
  }

  @Override
  public CompletionStage<Boolean> hasReached(String name, Milestone milestone) {
    try {
      return CompletableFuture.completedFuture(service(name).state().hasReached(milestone));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Reports the result of a container's own health check, or else runs {@code probe}. */
  CompletionStage<Void> checkHealth(String name, Function<String, CompletionStage<Void>> probe) {
    try {
      return cleanExits.isFinishedJob(name) || service(name).reportsHealth()
          ? CompletableFuture.completedFuture(null)
          : probe.apply(name);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private SimulatedService service(String name) throws IOException {
    if (isClosed) {
      throw new IOException("the cluster is closed");
    }
    return Objects.requireNonNull(services.get(name), name);
  }

  List<CommandRunner> commandRunners() {
    return List.copyOf(commandRunners);
  }

  /** See {@link CleanExits#faultInjected}. */
  void faultInjected() {
    cleanExits.faultInjected();
  }

  /**
   * Ends the waits for dependencies, and copies what the stopped containers wrote to {@code
   * /faultline} next to their logs.
   */
  void close() throws IOException {
    isClosed = true;
    for (String name : services.keySet()) {
      ProgramOutput output = new ProgramOutput(provisioner.outputDirectory(name));
      output.deleteAssertions(); // They are in the history.
      for (Path file : MoreFiles.listFiles(output.directory())) {
        Path copy = provisioner.logFile(name).resolveSibling(file.getFileName());
        if (Files.notExists(copy, LinkOption.NOFOLLOW_LINKS)) {
          SparseCopy.copyTree(file, copy);
        }
      }
    }
  }
}
