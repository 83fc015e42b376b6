package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.FirstStart;
import dev.faultline.harness.cluster.MemberChanges;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.cluster.NodeProbes;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.ClusterEffort;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.UnmodifiedServers;
import dev.faultline.harness.simulation.UnmodifiedServers.Surroundings;
import dev.faultline.harness.simulation.WorldFault;
import dev.faultline.harness.simulation.WorldSettings;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.unmodified.SharedLoader.OwnClients;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.Statics;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster of unmodified servers, which are either Java or Linux programs. Java servers
 * run in this JVM. So do the system's client library and probes, in a separate simulated process
 * into which no faults are injected. This class is confined to the thread that runs the scheduler.
 */
final class ProgramCluster implements UnmodifiedServers.Cluster {

  private static final String HARNESS = "harness";
  private static final int FIRST_PORT = 20_000;

  /** The suffix of a program's output directory. Its data directory has no suffix. */
  private static final String OUTPUT = ".output";

  /** The delay before a membership change that the members have not accepted is retried. */
  private static final Duration MOMENT = Duration.ofMillis(200);

  /**
   * The probability that each other node loses power together with the first one. One value is
   * chosen at random per power failure.
   */
  private static final double[] POWER_OF_OTHERS = {0, 0, 0.5, 1};

  private final SystemUnderTest system;
  private final SystemOptions options;
  private final Surroundings around;
  private final SimulatedNetwork links;
  private final LoopbackNetwork network;
  private final JavaFiles files = new JavaFiles();
  private final JavaWorld world;
  private final ScratchFolder scratch;
  private final Path folder;
  private final Map<String, Path> assertions = new LinkedHashMap<>();
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final JavaProcess harness;
  private final NodeProbes probes;

  /** A status probe that needs no thread, or null if the system's own probe must be used. */
  private final SystemUnderTest.@Nullable StatusProbe direct;

  private final ProgramChoice choice;
  private final RandomGenerator power;
  private final @Nullable MemberChanges members;
  private WorldSettings settings;

  /** The number of fsyncs by machines that have since been replaced. */
  private long earlierSyncs;

  /** The factory of machines for Linux programs, or null until one is needed. */
  private NodePrograms.@Nullable Machines others;

  /** The state of a node that persists across restarts. */
  private static final class Node {

    final NodeAddresses addresses;
    final SimulatedClock clock;
    NodeMachine machine;

    /** Whether the node has been wiped, and must join the cluster as a new member. */
    boolean isReplaced;

    NodeCondition condition = NodeCondition.DOWN;

    /** The active faults that may legitimately make the node exit. */
    final Set<String> excuses = new LinkedHashSet<>();

    /**
     * Whether the node has ever lost power. The lost data may cause a failure several restarts
     * later.
     */
    boolean hadNoPower;

    Node(NodeAddresses addresses, SimulatedClock clock, NodeMachine machine) {
      this.addresses = addresses;
      this.clock = clock;
      this.machine = machine;
    }

    boolean isOn() {
      return condition == NodeCondition.RUNNING || condition == NodeCondition.PAUSED;
    }
  }

  @SuppressWarnings("StaticAssignmentInConstructor") // A JVM has only one simulation at a time.
  private ProgramCluster(
      SystemUnderTest system,
      SystemOptions options,
      List<String> names,
      Surroundings around,
      ProgramChoice choice,
      ScratchFolder scratch)
      throws EnvironmentException, IOException {
    this.system = system;
    this.choice = choice;
    this.options = options;
    this.settings = around.settings().calm();
    this.around = around;
    this.scratch = scratch;
    Seed seed = around.seed();
    // Network deliveries run no program code.
    Scheduler anyThread = around.scheduler().forAnyThread();
    this.links =
        new SimulatedNetwork(anyThread, around.chance("network"), around.settings().calm());
    this.network = new LoopbackNetwork(anyThread, links, () -> JavaWorld.current().now());
    this.world =
        new JavaWorld(
            around.scheduler(),
            new JavaKernel(network, files),
            around.chance("threads"),
            seed.fork("world").value(),
            new Absences(around.chance("absences")),
            around.watch());
    Map<String, InetSocketAddress> clients = addresses(names, 0);
    Map<String, InetSocketAddress> peers = addresses(names, 1);
    Map<String, InetSocketAddress> metrics = addresses(names, 2);
    List<String> ports = List.copyOf(system.morePorts().keySet());
    Map<String, Map<String, Integer>> more = // These follow the metrics port.
        FirstStart.morePorts(
            system,
            names,
            (port, node) -> FIRST_PORT + 10 * names.indexOf(node) + 3 + ports.indexOf(port));
    this.power = around.chance("power");
    this.folder = choice.kind() == ProgramKind.JAVA ? scratch.path() : scratch.path().toRealPath();
    Set<String> remarks = new LinkedHashSet<>(List.of(choice.remark()));
    for (String name : names) {
      NodeAddresses own =
          addresses(name, clients, peers, metrics, folder.resolve(name)).withMorePorts(more);
      FirstStart.writeFiles(system, own, options);
      Files.createDirectories(around.logs().resolve(name));
      SimulatedClock clock =
          new SimulatedClock(around.settings(), seed.fork("clock of " + name).random());
      NodeMachine machine = machine(own, clock);
      remarks.addAll(machine.differences());
      nodes.put(name, new Node(own, clock, machine));
    }
    remarks.forEach(around.events()::progress);
    JavaRandomness.begin(seed.fork("chance").value());
    Hooks.world = world;
    Statics.countPlain = false; // Resets the setting of the previous simulation.
    this.harness =
        new JavaProcess(
            HARNESS,
            JavaCommand.ofClassPath(System.getProperty("java.class.path"), output(HARNESS)),
            scratch.path().resolve(HARNESS),
            null,
            log(HARNESS),
            new SimulatedClock(WorldSettings.CALM, seed.fork("clock").random()),
            unused -> {});
    harness.began(); // Keeps the harness process alive even when all client threads have exited.
    JavaRandomness.beginPools();
    this.direct =
        DirectClients.etcd(system)
            .map(etcd ->
                etcd.statusProbe(
                    new DirectClients.Calls(new ClientSockets(network, harness), clients)))
            .orElse(null);
    this.probes =
        world.askNow(
            harness,
            () -> {
              // Otherwise it would be created lazily, at an unpredictable time.
              Objects.requireNonNull(harness.commonPool());
              SystemUnderTest own = OwnClients.of(system);
              Map<String, InetSocketAddress> served = system.servesMetrics() ? metrics : Map.of();
              return direct == null
                  ? new NodeProbes(own, clients, served)
                  : new NodeProbes(own, clients, served, direct);
            });
    this.members = capabilities().contains(Capability.MEMBERS) ? memberChanges(clients) : null;
    JavaRandomness.beginPools(); // The first run in a JVM has created additional pools by now.
  }

  private MemberChanges memberChanges(Map<String, InetSocketAddress> clients) {
    Map<String, NodeAddresses> told = new LinkedHashMap<>();
    nodes.forEach((name, node) -> told.put(name, node.addresses));
    return new MemberChanges(
        nodes(),
        new SimulatedMembership(
            world.askNow(harness, () -> OwnClients.of(system).membership(clients, told)),
            world,
            harness),
        new Hosts(),
        task -> around.scheduler().after(MOMENT.toNanos(), task));
  }

  /** Creates the machine for a node: a Java or a Linux one, depending on the kind of program. */
  private NodeMachine machine(NodeAddresses node, SimulatedClock clock)
      throws EnvironmentException, IOException {
    String name = node.node();
    NodeMachine.Setup setup =
        new NodeMachine.Setup(
            name,
            system.process(node, options).with(output(name)),
            Path.of(node.dataDirectory()),
            folder.resolve(name + OUTPUT),
            log(name),
            clock,
            code -> exited(name, code),
            () -> around.scheduler().post(() -> flicker(name)));
    if (choice.kind() == ProgramKind.JAVA) {
      return new JavaMachine(setup, around, files, world);
    }
    return linuxMachines().machine(setup);
  }

  private NodePrograms.Machines linuxMachines() throws EnvironmentException {
    if (others == null) {
      others = ProgramChoice.programs("").begin(around, network);
    }
    return others;
  }

  @Override
  public CommandRunner commands(CommandFiles commands) throws EnvironmentException, IOException {
    return new SimulatedCommands(
        commands,
        linuxMachines(),
        new SimulatedClock(
            WorldSettings.CALM, around.seed().fork("clock of " + CommandFiles.NAME).random()),
        Files.createDirectory(scratch.path().toRealPath().resolve(CommandFiles.NAME)));
  }

  /**
   * Creates the directory to which a program reports its observations, and returns the environment
   * variables that point to it. Power failures do not affect this directory.
   */
  private Map<String, String> output(String program) throws IOException {
    Path directory = folder.resolve(program + OUTPUT);
    Files.createDirectories(directory);
    assertions.put(program, new ProgramOutput(directory).assertions());
    return ProgramOutput.ofNode(directory.toString());
  }

  @Override
  public Map<String, Path> assertions() {
    return Collections.unmodifiableMap(assertions);
  }

  static ProgramCluster create(
      SystemUnderTest system, SystemOptions options, List<String> names, Surroundings around)
      throws EnvironmentException, IOException {
    ProgramChoice choice = ProgramChoice.of(system, options);
    ScratchFolder scratch =
        choice.kind() == ProgramKind.JAVA
            ? ScratchFolder.open()
            : ScratchFolder.open(around.seed());
    try {
      return new ProgramCluster(system, options, names, around, choice, scratch);
    } catch (EnvironmentException | IOException | RuntimeException e) {
      Hooks.world = null;
      scratch.close();
      throw e;
    }
  }

  /**
   * Returns an address for each node. Each node has a block of ten ports, in which {@code use} is
   * the offset.
   */
  private static Map<String, InetSocketAddress> addresses(List<String> names, int use) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (String name : names) {
      addresses.put(name, LoopbackNetwork.loopback(FIRST_PORT + 10 * addresses.size() + use));
    }
    return addresses;
  }

  private static NodeAddresses addresses(
      String name,
      Map<String, InetSocketAddress> clients,
      Map<String, InetSocketAddress> peers,
      Map<String, InetSocketAddress> metrics,
      Path data) {
    InetSocketAddress client = Objects.requireNonNull(clients.get(name));
    return new NodeAddresses(
        name,
        client,
        Objects.requireNonNull(peers.get(name)),
        Objects.requireNonNull(metrics.get(name)),
        client,
        peers,
        Optional.empty(),
        data.toString(),
        clients);
  }

  private Path log(String node) {
    return around.logs().toAbsolutePath().resolve(node).resolve("node.log");
  }

  private Node node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  // Node lifecycle.

  @Override
  public CompletionStage<Void> startAll() {
    nodes.keySet().forEach(this::start);
    return done();
  }

  @Override
  public CompletionStage<Void> start(String name) {
    Node node = node(name);
    if (node.isOn()) {
      return done();
    }
    try {
      node.machine.start();
      node.condition = NodeCondition.RUNNING;
      return done();
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private final class Hosts implements MemberChanges.Hosts {

    @Override
    public CompletionStage<Void> mayEnd(String node, boolean may) {
      return ProgramCluster.this.mayEnd(node, "member", may);
    }

    @Override
    public CompletionStage<Void> erase(String name) {
      Node node = node(name);
      end(node, NodeCondition.DOWN);
      node.isReplaced = true;
      try {
        FileTree.empty(Path.of(node.addresses.dataDirectory()));
        return done();
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    /**
     * Starts a node. A replaced node is reconfigured with the current members before each start,
     * until it has joined.
     */
    @Override
    public CompletionStage<Void> startJoining(String name, List<String> all) {
      Node node = node(name);
      try {
        if (node.isReplaced && !node.isOn()) {
          earlierSyncs += node.machine.syncs();
          NodeAddresses joining = node.addresses.joining(all);
          FirstStart.writeFiles(system, joining, options);
          node.machine = machine(joining, node.clock);
          node.machine.become(settings);
        }
        return start(name).thenCompose(unused -> resume(name));
      } catch (EnvironmentException | IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
  }

  @Override
  public CompletionStage<Void> leave(String name) {
    return members == null ? UnmodifiedServers.Cluster.super.leave(name) : members.leave(name);
  }

  @Override
  public CompletionStage<Void> join(String name) {
    return members == null ? UnmodifiedServers.Cluster.super.join(name) : members.join(name);
  }

  /**
   * Handles a node's exit. An exit that the simulator may have caused is not reported as a crash of
   * the system.
   */
  private void exited(String name, int code) {
    Node node = node(name);
    if (node.machine.hasDiskRefused() || !node.excuses.isEmpty()) {
      // The node is restarted when the disk recovers or the fault ends.
      end(node, NodeCondition.DOWN);
      return;
    }
    end(node, NodeCondition.EXITED);
    String missed = node.machine.missed();
    if (missed == null) {
      around
          .events()
          .exited(new NodeExit(name, code, node.hadNoPower ? "it had lost its power before" : ""));
    } else {
      around
          .events()
          .lost(
              "%s exited with code %d, possibly because the simulator does not provide %s"
                  .formatted(name, code, missed));
    }
  }

  private static void end(Node node, NodeCondition after) {
    try {
      node.machine.kill();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node.condition = after;
  }

  @Override
  public CompletionStage<Void> kill(String name) {
    end(node(name), NodeCondition.DOWN);
    return done();
  }

  @Override
  public CompletionStage<Void> pause(String name) {
    Node node = node(name);
    if (node.isOn()) {
      node.machine.pause();
      node.condition = NodeCondition.PAUSED;
    }
    return done();
  }

  @Override
  public CompletionStage<Void> resume(String name) {
    Node node = node(name);
    if (node.condition == NodeCondition.PAUSED) {
      node.condition = NodeCondition.RUNNING;
      node.machine.resume();
    }
    return done();
  }

  @Override
  public CompletionStage<Void> mayEnd(String name, String fault, boolean may) {
    var unused = may ? node(name).excuses.add(fault) : node(name).excuses.remove(fault);
    return done();
  }

  @Override
  public CompletionStage<FaultedNode> faulted(String name) {
    boolean runs = node(name).isOn();
    return CompletableFuture.completedFuture(
        new FaultedNode(node(name).addresses, Map.of(), runs, Optional.empty()));
  }

  @Override
  public <T> CompletionStage<T> carryOut(Callable<T> task) {
    return world.ask(harness, () -> CompletableFuture.completedFuture(task.call()));
  }

  @Override
  public CompletionStage<NodeCondition> condition(String name) {
    return members == null || members.isSettled(name)
        ? CompletableFuture.completedFuture(node(name).condition)
        : members
            .hasVote(name)
            .thenApply(votes -> votes ? node(name).condition : NodeCondition.ABSENT);
  }

  /**
   * Injects a brief power failure. The node, and possibly others too, may lose unsynced writes and
   * restarts immediately.
   */
  private void flicker(String name) {
    if (node(name).condition != NodeCondition.RUNNING) {
      return;
    }
    double othersToo =
        choice.kind() == ProgramKind.JAVA && settings.share(WorldFault.BLACKOUT) == 0
            ? 0
            : POWER_OF_OTHERS[power.nextInt(POWER_OF_OTHERS.length)];
    List<String> hit =
        nodes.keySet().stream()
            .filter(each -> each.equals(name) || power.nextDouble() < othersToo)
            .filter(each -> node(each).condition == NodeCondition.RUNNING)
            .toList();
    around.events().powerFailed(hit);
    hit.forEach(this::losePower);
    hit.forEach(this::start);
  }

  private void losePower(String name) {
    Node node = node(name);
    try {
      node.machine.losePower();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node.condition = NodeCondition.DOWN;
    node.hadNoPower = true;
  }

  @Override
  public void unleash() {
    become(around.settings());
  }

  @Override
  public void healing() {
    become(
        around
            .settings()
            .without(
                EnumSet.of(
                    WorldFault.FLICKER,
                    WorldFault.ABSENCE,
                    WorldFault.STATICS,
                    WorldFault.BLACKOUT)));
  }

  @Override
  public ClusterEffort effort() {
    long syncs = nodes.values().stream().mapToLong(node -> node.machine.syncs()).sum();
    return new ClusterEffort(links.sent(), earlierSyncs + syncs, 0, 0, 0);
  }

  private void become(WorldSettings next) {
    settings = next;
    links.become(next);
    world.become(next);
    nodes.values().forEach(node -> node.machine.become(next));
  }

  // Network, clock and disk faults.

  @Override
  public CompletionStage<Void> unplug(String name) {
    network.unplug(name, true);
    return done();
  }

  @Override
  public CompletionStage<Void> plugIn(String name) {
    network.unplug(name, false);
    return done();
  }

  @Override
  public CompletionStage<Long> shapeLinks(Map<Link, LinkState> states) {
    links.shape(states);
    return CompletableFuture.completedFuture(0L);
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return links.probe(
        link, payloadBytes, () -> isReachable(link.to()) && isReachable(link.from()));
  }

  private boolean isReachable(String name) {
    return node(name).condition == NodeCondition.RUNNING && !network.isUnplugged(name);
  }

  @Override
  public CompletionStage<Void> setClock(String name, ClockState state) {
    node(name).clock.become(state, around.scheduler().nowNanos());
    return done();
  }

  @Override
  public CompletionStage<ClockReading> readClock(String name) {
    return CompletableFuture.completedFuture(node(name).clock.read(around.scheduler().nowNanos()));
  }

  @Override
  public CompletionStage<Void> setDisk(String name, DiskState state) {
    node(name).machine.setDisk(state);
    return done();
  }

  @Override
  public CompletionStage<DiskState> tryDisk(String name) {
    return CompletableFuture.completedFuture(node(name).machine.disk());
  }

  // Queries and clients.

  @Override
  public List<String> nodes() {
    return List.copyOf(nodes.keySet());
  }

  @Override
  public Set<Capability> capabilities() {
    return choice.capabilities(system);
  }

  @Override
  public CompletionStage<NodeStatus> status(String name) {
    if (members != null && !members.isSettled(name)) { // A request could make it exit.
      return CompletableFuture.failedFuture(new IOException(name + " is no member"));
    }
    return direct == null ? world.ask(harness, () -> probes.status(name)) : probes.status(name);
  }

  @Override
  public CompletionStage<Void> checkHealth(String name) {
    return world.ask(harness, () -> probes.checkHealth(name));
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return world.ask(harness, probes::version);
  }

  @Override
  public CompletionStage<String> metrics(String name, Duration timeout) {
    return world.ask(harness, () -> probes.metrics(name, timeout));
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    Map<String, ClientEndpoint> endpoints = new LinkedHashMap<>();
    nodes.forEach(
        (name, node) -> endpoints.put(name, new ClientEndpoint.Address(node.addresses.client())));
    return endpoints;
  }

  @Override
  public ClientFactory clients(SystemUnderTest of, Duration timeout) {
    if (DirectClients.etcd(of).isPresent()) {
      Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
      nodes.forEach((name, node) -> addresses.put(name, node.addresses.client()));
      return new DirectClients(new ClientSockets(network, harness), addresses, timeout);
    }
    return new Clients(
        world.askNow(harness, () -> OwnClients.of(of).clientsOf(clientEndpoints(), timeout)));
  }

  /**
   * Wraps the system's client factory so that its methods, and those of its clients, run on
   * simulated threads.
   */
  private final class Clients implements ClientFactory {

    private final ClientFactory own;

    Clients(ClientFactory own) {
      this.own = own;
    }

    @Override
    public Set<Class<? extends Operation>> supports() {
      return own.supports();
    }

    @Override
    public CompletionStage<Client> open(String node) {
      return world.ask(harness, () -> own.open(node)).thenApply(OneClient::new);
    }

    @Override
    public void close() {
      world.spawn(harness, "closing", own::close);
    }
  }

  private final class OneClient implements Client {

    private final Client own;

    OneClient(Client own) {
      this.own = own;
    }

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      return world.ask(harness, () -> own.invoke(operation));
    }

    @Override
    public CompletionStage<Void> close() {
      return world.ask(harness, own::close);
    }
  }

  @Override
  public void close() throws IOException {
    if (members != null) {
      members.close();
    }
    nodes.values().forEach(node -> end(node, NodeCondition.DOWN));
    harness.kill();
    files.forget(harness);
    world.forget(harness);
    if (others != null) {
      others.close();
    }
    Hooks.world = null;
    scratch.close();
  }
}
