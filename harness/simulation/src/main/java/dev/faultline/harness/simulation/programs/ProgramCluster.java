package dev.faultline.harness.simulation.programs;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import dev.faultline.checkers.logs.ExitCause;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.FirstStart;
import dev.faultline.harness.cluster.MemberChanges;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.simulation.ClusterEffort;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Surroundings;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.driver.EventLoopHttp;
import dev.faultline.harness.system.file.HttpMaintenance;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.FailpointHit;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.Roles;
import dev.faultline.workloads.client.ClientFactory;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
 * A simulated cluster of unmodified programs. Each node runs on a {@link NodeMachine}, and the
 * system's clients and probes run on a {@link ClientHost}.
 */
public final class ProgramCluster extends VirtualCluster {

  /** The wall-clock time at which every simulation of programs starts. */
  public static final Instant EPOCH = Instant.parse("2024-01-01T00:00:00Z");

  /** The suffix of a program's output directory. Its data directory has no suffix. */
  private static final String OUTPUT = ".output";

  /** The delay before a membership change that the members have not accepted is retried. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /**
   * The probability that each other node loses power together with the first one. One value is
   * chosen at random per power failure.
   */
  private static final double[] POWER_OF_OTHERS = {0, 0, 0.5, 1};

  private final SystemUnderTest system;
  private final SystemOptions options;
  private final Platform platform;
  private final Surroundings surroundings;
  private final ClientHost clientHost;
  private final ScratchFolder scratch;
  private final Map<String, Path> assertions = new LinkedHashMap<>();
  private final Map<String, ProgramNode> nodes = new LinkedHashMap<>();
  private final RandomGenerator power;
  private final CallSites sites = new CallSites(scheduler, new FailpointTargets());
  private @Nullable MemberChanges members;
  private @Nullable Upgrade upgrade;
  private SimulatorFaultRates settings;
  private boolean isClosed;

  /** The number of fsyncs by machines that have since been replaced. */
  private long earlierSyncs;

  /** The machines of Linux nodes and of test commands, or null until one is needed. */
  private NodePrograms.@Nullable Machines linuxMachines;

  private @Nullable SimulatedSetup setup;

  /** The number of test commands and setup commands that have been started. */
  private int commandsStarted;

  /** The state of a node that persists across restarts. */
  final class ProgramNode implements Node {

    final NodeAddresses addresses;
    final SimulatedClock clock;
    final MachineFactory factory;
    NodeMachine machine;

    /** Whether the node has been wiped, and must join the cluster as a new member. */
    boolean isReplaced;

    NodeCondition condition = NodeCondition.DOWN;

    /** The active faults that may legitimately make the node exit. */
    final Set<String> faultsThatMayCrash = new LinkedHashSet<>();

    /**
     * Whether the node has ever lost power. The lost data may cause a failure several restarts
     * later.
     */
    boolean hasLostPower;

    /** Whether the running program has been asked to shut down. */
    boolean isTerminating;

    boolean isUpgraded;

    ProgramNode(NodeAddresses addresses, SimulatedClock clock, MachineFactory factory)
        throws EnvironmentException, IOException {
      this.addresses = addresses;
      this.clock = clock;
      this.factory = factory;
      this.machine = factory.machine(machineSetup(addresses, clock));
    }

    boolean isOn() {
      return condition == NodeCondition.RUNNING || condition == NodeCondition.PAUSED;
    }

    @Override
    public NodeCondition condition() {
      return condition;
    }

    @Override
    public void start() throws IOException {
      if (!isOn()) {
        new ProgramOutput(scratch.path().resolve(addresses.node() + OUTPUT)).rotate();
        machine.reportCallsTo(sites);
        machine.start();
        condition = NodeCondition.RUNNING;
      }
    }

    @Override
    public void kill() throws IOException {
      machine.kill();
      condition = NodeCondition.DOWN;
      isTerminating = false;
    }

    @Override
    public void pause() {
      if (isOn()) {
        machine.pause();
        condition = NodeCondition.PAUSED;
      }
    }

    @Override
    public void resume() {
      if (condition == NodeCondition.PAUSED) {
        condition = NodeCondition.RUNNING;
        machine.resume();
      }
    }

    @Override
    public void unplug(boolean isUnplugged) {
      clientHost.network().unplug(addresses.node(), isUnplugged);
    }

    @Override
    public boolean isUnplugged() {
      return clientHost.network().isUnplugged(addresses.node());
    }

    @Override
    public SimulatedClock clock() {
      return clock;
    }

    @Override
    public void setDisk(DiskState state) {
      machine.setDisk(state);
    }

    @Override
    public DiskState disk() {
      return machine.disk();
    }
  }

  /**
   * Creates a cluster that has no nodes until {@link #prepare} is called. It owns {@code
   * clientHost} and {@code scratch}.
   */
  public ProgramCluster(
      SystemUnderTest system,
      SystemOptions options,
      Platform platform,
      Surroundings surroundings,
      ClientHost clientHost,
      ScratchFolder scratch) {
    super(surroundings.scheduler(), clientHost.links(), surroundings.events());
    this.system = system;
    this.options = options;
    this.platform = platform;
    this.surroundings = surroundings;
    this.clientHost = clientHost;
    this.scratch = scratch;
    this.settings = surroundings.settings().calm();
    this.power = surroundings.chance("power");
  }

  /**
   * Creates the nodes without starting them, and starts the client host. If that fails, the cluster
   * is closed.
   *
   * @param remark tells the user how the nodes are simulated
   * @throws EnvironmentException if the system's nodes cannot be simulated
   */
  public void prepare(List<String> names, MachineFactory factory, String remark)
      throws EnvironmentException, IOException {
    try {
      AddressPlan plan = new AddressPlan(system, names);
      plan.addHostsTo(clientHost.network());
      addNodes(plan, factory);
      Set<String> remarks = new LinkedHashSet<>(List.of(remark));
      nodes.values().forEach(node -> remarks.addAll(node.machine.differences()));
      remarks.forEach(events::progress);
      clientHost.start(
          new ClientHost.Setup(
              plan.clients(),
              Maps.filterKeys(plan.metrics(), node -> system.systemOf(node).servesMetrics()),
              scratch.path().resolve(ClientHost.NAME),
              output(ClientHost.NAME),
              log(ClientHost.NAME)));
      members = capabilities().contains(Capability.MEMBERS) ? memberChanges() : null;
    } catch (EnvironmentException | IOException | RuntimeException e) {
      try {
        close();
      } catch (IOException | RuntimeException alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  private void addNodes(AddressPlan plan, MachineFactory factory)
      throws EnvironmentException, IOException {
    Map<String, InetSocketAddress> clients = plan.clients();
    Map<String, InetSocketAddress> peers = plan.peers();
    Map<String, InetSocketAddress> metrics = plan.metrics();
    Map<String, Map<String, Integer>> more = FirstStart.morePorts(system, plan.nodes(), plan::port);
    for (String name : plan.nodes()) {
      NodeAddresses addresses =
          withCertificate(
              addresses(name, clients, peers, metrics, scratch.path().resolve(name))
                  .withMorePorts(more));
      FirstStart.writeFiles(system, addresses, options);
      Files.createDirectories(surroundings.logs().resolve(name));
      SimulatedClock clock =
          new SimulatedClock(
              surroundings.settings(), surroundings.seed().fork("clock of " + name).random());
      nodes.put(name, new ProgramNode(addresses, clock, factory));
      initialize(addresses(name, clients, peers, metrics, Path.of(".")).withMorePorts(more));
    }
  }

  /**
   * Fills the data directory of {@code node}, whose addresses give it as the working directory,
   * with the result of {@link SystemUnderTest#simulatedInit}.
   */
  private void initialize(NodeAddresses node) throws EnvironmentException, IOException {
    List<String> command = system.simulatedInit(node, options);
    if (!command.isEmpty()) {
      Launch ofNode = withPath(node, system.process(node, options));
      InitialData.of(node.node(), new Launch(command, ofNode.environment()), surroundings.inputs())
          .copyTo(scratch.path().resolve(node.node()), events);
    }
  }

  /** Issues a node's certificate, if the run uses TLS. Disk faults do not reach its directory. */
  private NodeAddresses withCertificate(NodeAddresses node) throws IOException {
    if (surroundings.certificates().isEmpty()) {
      return node;
    }
    Path directory = scratch.path().resolve(node.node() + OUTPUT).resolve("tls");
    surroundings.certificates().get().writeNode(directory, node);
    return node.withTls(TlsFiles.in(directory.toString()));
  }

  private MemberChanges memberChanges() {
    Map<String, NodeAddresses> addresses = new LinkedHashMap<>();
    nodes.forEach((name, node) -> addresses.put(name, node.addresses));
    return new MemberChanges(
        nodes(),
        clientHost.membership(addresses),
        new Hosts(),
        task -> scheduler.after(RETRY_DELAY.toNanos(), task));
  }

  private NodeMachine.Setup machineSetup(NodeAddresses node, SimulatedClock clock)
      throws EnvironmentException, IOException {
    String name = node.node();

    return new NodeMachine.Setup(
        name,
        launch(node, false),
        Path.of(node.dataDirectory()),
        scratch.path().resolve(name + OUTPUT),
        log(name),
        clock,
        code -> exited(name, code),
        () -> scheduler.post(() -> powerFails(name)));
  }

  private Launch launch(NodeAddresses node, boolean isUpgraded)
      throws EnvironmentException, IOException {
    Upgrade next = isUpgraded ? Objects.requireNonNull(upgrade) : null;
    Launch launch =
        next == null ? system.process(node, options) : next.system().process(node, next.options());
    return ProgramOutput.addToSimulated(withPath(node, launch), output(node.node()));
  }

  private Launch withPath(NodeAddresses node, Launch launch) throws IOException {
    boolean hasRoles = !system.roles(List.of(node.node())).named().isEmpty();
    return hasRoles ? UserPath.addTo(launch) : UserPath.addIfNeeded(launch);
  }

  NodePrograms.Machines linuxMachines() throws EnvironmentException {
    if (linuxMachines == null) {
      linuxMachines = NodePrograms.require().begin(surroundings, clientHost.network());
    }
    return linuxMachines;
  }

  @Override
  public CommandRunner commands(CommandFiles commands) throws EnvironmentException, IOException {
    return new SimulatedCommands(
        commands,
        linuxMachines(),
        new SimulatedClock(
            SimulatorFaultRates.CALM,
            surroundings.seed().fork("clock of " + CommandFiles.NAME).random()),
        Files.createDirectory(scratch.path().toRealPath().resolve(CommandFiles.NAME)),
        () -> ++commandsStarted);
  }

  @Override
  public CompletionStage<ExternalCommand.Result> run(
      List<String> words, Path directory, Duration timeout) {
    try {
      if (setup == null) {
        setup =
            new SimulatedSetup(
                linuxMachines(),
                surroundings,
                scratch.path().toRealPath().resolve(SimulatedSetup.NAME));
      }
      return setup.run(words, directory, timeout, ++commandsStarted);
    } catch (EnvironmentException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Creates the directory to which a program reports its observations, and returns the environment
   * variables that point to it. Power failures do not affect this directory.
   */
  private Map<String, String> output(String program) throws IOException {
    Path directory = scratch.path().resolve(program + OUTPUT);
    Files.createDirectories(directory);
    assertions.put(program, new ProgramOutput(directory).assertions());
    return ProgramOutput.ofNode(directory.toString());
  }

  @Override
  public Map<String, Path> assertions() {
    return Collections.unmodifiableMap(assertions);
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
    return surroundings.logs().toAbsolutePath().resolve(node).resolve("node.log");
  }

  @Override
  protected ProgramNode node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  // Node lifecycle.

  private final class Hosts implements MemberChanges.Hosts {

    @Override
    public CompletionStage<Void> mayEnd(String node, boolean may) {
      return ProgramCluster.this.mayEnd(node, "member", may);
    }

    @Override
    public CompletionStage<Void> erase(String name) {
      ProgramNode node = node(name);
      return perform(
          "erase " + name,
          () -> {
            node.kill();
            node.isReplaced = true;
            node.machine.close(); // No power loss may bring the old files back.
            FileTree.empty(Path.of(node.addresses.dataDirectory()));
          });
    }

    /**
     * Starts a node. A replaced node is reconfigured with the current members before each start,
     * until it has joined.
     */
    @Override
    public CompletionStage<Void> startJoining(String name, List<String> all) {
      ProgramNode node = node(name);
      try {
        if (node.isReplaced && !node.isOn()) {
          earlierSyncs += node.machine.syncs();
          NodeAddresses joining = node.addresses.joining(all);
          FirstStart.writeFiles(system, joining, options);
          node.machine = node.factory.machine(machineSetup(joining, node.clock));
          if (node.isUpgraded) {
            node.machine.install(launch(joining, true));
          }
          node.machine.become(settings);
        }
        return start(name).thenCompose(unused -> resume(name));
      } catch (EnvironmentException | IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
  }

  @Override
  public CompletionStage<Void> startEmpty(String name) {
    Hosts hosts = new Hosts();
    return hosts.erase(name).thenCompose(unused -> hosts.startJoining(name, List.of()));
  }

  @Override
  public void prepareUpgrade(Upgrade next) {
    upgrade = next;
  }

  @Override
  public CompletionStage<Void> terminate(String name) {
    ProgramNode node = node(name);
    node.isTerminating = node.isOn();
    return perform("terminate " + name, node.machine::terminate);
  }

  @Override
  public CompletionStage<Void> install(String name, boolean isUpgraded) {
    ProgramNode node = node(name);
    return perform(
        "change the version of " + name,
        () -> {
          try {
            node.machine.install(launch(node.addresses, isUpgraded));
            node.isUpgraded = isUpgraded;
          } catch (EnvironmentException e) {
            throw new IOException(e.what(), e);
          }
        });
  }

  @Override
  public CompletionStage<Void> backUp(String name, Corruption corruption) {
    Path data = Path.of(node(name).addresses.dataDirectory());
    return perform("copy the data of " + name, () -> corruption.backUp(data));
  }

  @Override
  public CompletionStage<Optional<Damage>> corrupt(String name, Corruption corruption) {
    ProgramNode node = node(name);
    List<Damage> done = new ArrayList<>();
    return perform(
            "damage the data of " + name,
            () -> {
              node.machine.forgetUnsyncedWrites();
              corruption.apply(Path.of(node.addresses.dataDirectory())).ifPresent(done::add);
            })
        .thenApply(unused -> done.stream().findFirst());
  }

  @Override
  public CompletionStage<Void> leave(String name) {
    return members == null ? super.leave(name) : members.leave(name);
  }

  @Override
  public CompletionStage<Void> join(String name) {
    return members == null ? super.join(name) : members.join(name);
  }

  /**
   * Handles a node's exit. An exit that the simulator may have caused is not reported as a crash of
   * the system.
   */
  private void exited(String name, int code) {
    ProgramNode node = node(name);
    // Such a node is restarted when the disk recovers or the fault ends.
    boolean isExcused =
        node.machine.hasDiskRefused()
            || node.isTerminating
            || AllowedExit.during(node.faultsThatMayCrash).includes(code);
    perform(
        "handle the exit of " + name,
        () -> {
          node.kill();
          if (!isExcused) {
            node.condition = NodeCondition.EXITED;
            reportExit(name, code);
          }
        });
  }

  private void reportExit(String name, int code) {
    ProgramNode node = node(name);
    String missed = node.machine.missed();
    if (missed == null) {
      events.exited(new NodeExit(name, code, node.hasLostPower ? ExitCause.AFTER_POWER_LOSS : ""));
    } else {
      events.lost(RefusalMessage.of(name, code, missed, log(name)));
    }
  }

  @Override
  public CompletionStage<Void> mayEnd(String name, String fault, boolean may) {
    var unused =
        may
            ? node(name).faultsThatMayCrash.add(fault)
            : node(name).faultsThatMayCrash.remove(fault);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<FaultedNode> faulted(String name) {
    boolean runs = node(name).isOn();
    return CompletableFuture.completedFuture(
        new FaultedNode(
            node(name).addresses.among(roles().of(name).nodes()),
            Map.of(),
            runs,
            clientHost.tls()));
  }

  @Override
  public <T> CompletionStage<T> carryOut(Callable<T> task) {
    return clientHost.carryOut(task);
  }

  /** Sends an operation's requests over new connections, which no earlier fault has broken. */
  @Override
  public CompletionStage<?> maintain(Maintenance operation, FaultedNode node) {
    if (!(operation instanceof HttpMaintenance requests)) {
      return super.maintain(operation, node);
    }
    EventLoopHttp http =
        new EventLoopHttp(
            clientHost.forHttp(new ClientSockets(clientHost.network(), () -> ClientHost.NAME)));
    return requests.perform(node, http::send).whenComplete((unused, failure) -> http.close());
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
  private void powerFails(String name) {
    if (node(name).condition != NodeCondition.RUNNING) {
      return;
    }
    double othersToo =
        node(name).factory.sharesPowerFailures(settings)
            ? POWER_OF_OTHERS[power.nextInt(POWER_OF_OTHERS.length)]
            : 0;
    List<String> hit =
        nodes.keySet().stream()
            .filter(each -> each.equals(name) || power.nextDouble() < othersToo)
            .filter(each -> node(each).condition == NodeCondition.RUNNING)
            .toList();
    events.powerFailed(hit);
    hit.forEach(this::losePower);
    hit.forEach(this::start);
  }

  private void losePower(String name) {
    ProgramNode node = node(name);
    node.condition = NodeCondition.DOWN;
    node.hasLostPower = true;
    node.isTerminating = false;
    perform("cut the power of " + name, node.machine::losePower);
  }

  // Failpoints.

  private final class FailpointTargets implements CallSites.Nodes {

    @Override
    public boolean contains(String name) {
      return nodes.containsKey(name);
    }

    @Override
    public void freeze(String name) {
      node(name).machine.pause();
    }

    @Override
    public void crash(String name, boolean losesPower) {
      if (losesPower) {
        losePower(name);
      } else {
        var unused = kill(name);
      }
    }
  }

  @Override
  public CompletionStage<FailpointHit> arm(String id, Failpoint failpoint, List<String> targets) {
    return sites.arm(id, failpoint, targets);
  }

  @Override
  public void disarm(String id) {
    sites.disarm(id);
  }

  @Override
  public List<SiteCount> callSites() {
    return sites.counts();
  }

  // Background faults.

  @Override
  public void startBackgroundFaults() {
    sites.setCounting(true);
    become(surroundings.settings());
  }

  @Override
  public void stopMachineFaults() {
    sites.setCounting(false);
    become(
        surroundings
            .settings()
            .without(
                EnumSet.of(
                    SimulatorFault.FLICKER,
                    SimulatorFault.ABSENCE,
                    SimulatorFault.STATICS,
                    SimulatorFault.BLACKOUT)));
  }

  @Override
  public ClusterEffort effort() {
    long syncs = nodes.values().stream().mapToLong(node -> node.machine.syncs()).sum();
    return new ClusterEffort(network.sent(), earlierSyncs + syncs, 0, 0, 0);
  }

  private void become(SimulatorFaultRates next) {
    settings = next;
    network.become(next);
    clientHost.become(next);
    nodes.values().forEach(node -> node.machine.become(next));
  }

  // Queries and clients.

  @Override
  public NodeSnapshot snapshot(String name, Path directory) throws IOException {
    return node(name).machine.snapshot(directory);
  }

  @Override
  public void copyData(String name, Path target) throws IOException {
    SparseCopy.tree(Path.of(node(name).addresses.dataDirectory()), target);
  }

  @Override
  public Closeable retainData() {
    return scratch.retain();
  }

  @Override
  public List<String> nodes() {
    return List.copyOf(nodes.keySet());
  }

  @Override
  public Roles roles() {
    return system.roles(nodes());
  }

  @Override
  public Set<Capability> capabilities() {
    return CapabilityTable.ofSimulator(platform, system);
  }

  @Override
  public CompletionStage<NodeStatus> status(String name) {
    if (members != null && !members.isSettled(name)) { // A request could make it exit.
      return CompletableFuture.failedFuture(new IOException(name + " is no member"));
    }
    return clientHost.status(name);
  }

  @Override
  public CompletionStage<Void> checkHealth(String name) {
    return clientHost.checkHealth(name);
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return clientHost.version();
  }

  @Override
  public CompletionStage<Optional<String>> version(String name) {
    return clientHost.version(name);
  }

  @Override
  public CompletionStage<String> metrics(String name, Duration timeout) {
    return clientHost.metrics(name, timeout);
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
    return clientHost.clients(timeout);
  }

  /** Idempotent, because a time limit can abandon a run that has just closed its cluster. */
  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    if (members != null) {
      members.close();
    }
    try (Closer closer = Closer.create()) { // It closes everything, in reverse order.
      closer.register(scratch::close);
      if (linuxMachines != null) {
        closer.register(linuxMachines::close);
      }
      if (setup != null) {
        closer.register(setup::close);
      }
      closer.register(clientHost::close);
      nodes.values().forEach(node -> closer.register(node.machine::close));
      List.copyOf(nodes.values()).reversed().forEach(node -> closer.register(node::kill));
    }
  }
}
