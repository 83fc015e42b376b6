package dev.faultline.harness.simulation.programs;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.MemberChanges;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.SimulationLimits;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.simulation.ClusterWorkStats;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.harness.system.driver.EventLoopHttp;
import dev.faultline.harness.system.file.HttpMaintenance;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.FailpointHit;
import dev.faultline.nemeses.MemberRequest;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.Roles;
import dev.faultline.workloads.client.ClientFactory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster of unmodified programs. It passes faults to each {@link ProgramNode}. The
 * system's clients and probes run on a {@link ClientHost}.
 */
public final class ProgramCluster extends VirtualCluster {

  /** The wall-clock time at which every simulation of programs starts. */
  public static final Instant EPOCH = Instant.parse("2024-01-01T00:00:00Z");

  private final SystemDescription system;
  private final SystemOptions options;
  private final Platform platform;
  private final SimulationContext simulation;
  private final ClientHost clientHost;
  private final ScratchFolder scratch;
  private final NodeProvisioner provisioner;
  private final LinuxRuntime linux;
  private final Map<String, ProgramNode> nodes = new LinkedHashMap<>();

  /** The nodes, and the services of a Compose file that get no faults. */
  private final Map<String, ProgramNode> programs = new LinkedHashMap<>();

  private final BackgroundFaults faults;
  private final ProgramMembers members;
  private final CallSites sites = new CallSites(scheduler, new FailpointTargets());

  /** Null until a node leaves, because creating a client could change a run that needs none. */
  private @Nullable MemberChanges memberChanges;

  private @Nullable BiConsumer<String, MemberRequest> memberRequestListener;

  /** Null unless the system is a Compose file. */
  private @Nullable SimulatedProject project;

  private boolean isClosed;

  /** Cached, because each finished operation asks for them. */
  private @Nullable Set<Capability> capabilities;

  /**
   * Creates a cluster that has no nodes until {@link #prepare} is called. It owns {@code
   * clientHost} and {@code scratch}.
   */
  public ProgramCluster(
      SystemDescription system,
      SystemOptions options,
      ImageResolver images,
      Platform platform,
      SimulationContext simulation,
      ClientHost clientHost,
      ScratchFolder scratch) {
    super(simulation.scheduler(), clientHost.links(), simulation.events());
    this.system = system;
    this.options = options;
    this.platform = platform;
    this.simulation = simulation;
    this.clientHost = clientHost;
    this.scratch = scratch;

    this.provisioner = new NodeProvisioner(system, options, images, simulation, scratch);
    this.linux = new LinuxRuntime(simulation, clientHost.network(), scratch);
    this.faults = new BackgroundFaults(simulation, clientHost, nodes);
    this.members = new ProgramMembers(this, faults);
  }

  /**
   * Creates the nodes without starting them, and starts the client host. If that fails, the cluster
   * is closed.
   *
   * @param javaNodes the programs that run in this JVM
   * @param note a message for the user that describes how the nodes are simulated
   * @throws EnvironmentException if the system's nodes cannot be simulated
   */
  public void prepare(
      List<String> names, List<String> javaNodes, MachineFactory factory, String note)
      throws EnvironmentException, IOException {
    try {
      if (!(clientHost instanceof EventLoopClientHost)) {
        provisioner.runInThisJvm(javaNodes);
      }
      AddressPlan plan = AddressPlan.of(system, options, names);
      plan.addHostsTo(clientHost.network());
      clientHost
          .network()
          .setGateway(
              plan.gateway(), plan.nodes().stream().filter(provisioner::runsInContainer).toList());
      clientHost.network().enableZeroWindowTimeouts();
      if (simulation.faultRates().rate(SimulatorFault.HALF_OPEN_CONNECTIONS) > 0) {
        clientHost.network().halfOpenConnections().enable(names);
      }
      addPrograms(plan, names, factory);
      Optional<ComposeProject> compose = system.ability(ComposeProject.class);
      if (compose.isPresent()) {
        superviseServices(compose.get());
      }
      Set<String> notes = new LinkedHashSet<>(List.of(note));
      programs.values().forEach(node -> notes.addAll(node.machine().simulationWarnings()));
      notes.forEach(events::progress);
      clientHost.start(
          new ClientHost.Setup(
              Maps.filterKeys(plan.clientAddresses(), names::contains),
              Maps.filterKeys(
                  plan.metricsAddresses(),
                  node -> names.contains(node) && system.roleOf(node).network().servesMetrics()),
              provisioner.seenBy(ClientHost.NAME, provisioner.dataDirectory(ClientHost.NAME)),
              provisioner.createOutput(ClientHost.NAME),
              provisioner.logFile(ClientHost.NAME)));

    } catch (EnvironmentException | IOException | RuntimeException e) {
      try {
        close();
      } catch (IOException | RuntimeException alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  private void addPrograms(AddressPlan plan, List<String> nodeNames, MachineFactory factory)
      throws EnvironmentException, IOException {

    for (String name : plan.nodes()) {
      NodeAddresses addresses = provisioner.provision(name, plan);
      SimulatedClock clock =
          new SimulatedClock(
              nodeNames.contains(name) ? simulation.faultRates() : SimulatorFaultRates.CALM,
              simulation.seed().fork("clock of " + name).random());
      programs.put(
          name, new ProgramNode(addresses, clock, contextFor(factory, nodeNames.contains(name))));
      provisioner.initializeData(name, plan);
    }
    nodeNames.forEach(name -> nodes.put(name, node(name)));
  }

  /** The calls of a program that is not a node are counted apart, where no failpoint is armed. */
  private ProgramNode.Context contextFor(MachineFactory factory, boolean isNode) {
    return new ProgramNode.Context(
        provisioner,
        factory,
        clientHost.network(),
        isNode ? sites : new CallSites(scheduler, new FailpointTargets()),
        this::onExit,
        name -> scheduler.post(() -> injectPowerFailure(name)));
  }

  private void superviseServices(ComposeProject compose) throws IOException {
    Stream.concat(compose.warnings().stream(), SimulationLimits.check(compose).stream())
        .forEach(warning -> events.progress("warning: " + warning));
    project =
        new SimulatedProject(
            compose.services(options), nodes(), simulation, provisioner, this::start);
    for (ProgramNode program : programs.values()) {
      project.add(program, clientHost.network());
    }
    clientHost.network().setAddressSelection(project::shuffleRunning);
  }

  NodePrograms.Machines linuxMachines() throws EnvironmentException {
    return linux.machines();
  }

  @Override
  public CommandRunner commands(CommandFiles commands) throws EnvironmentException, IOException {
    return linux.createCommandRunner(commands);
  }

  @Override
  public ClientLauncher clientLauncher() throws EnvironmentException, IOException {
    return linux.createClientLauncher();
  }

  @Override
  public CompletionStage<ExternalCommand.Result> run(
      List<String> argv, Path directory, Duration timeout) {
    return linux.runSetup(argv, directory, timeout);
  }

  @Override
  public Map<String, Path> assertions() {
    return provisioner.assertionFiles();
  }

  @Override
  protected ProgramNode node(String name) {
    return Objects.requireNonNull(programs.get(name), name);
  }

  @Override
  public List<CommandRunner> commandRunners() {
    return project == null ? List.of() : project.commandRunners();
  }

  // Node lifecycle.

  @Override
  public CompletionStage<Void> startAll() {
    return project == null ? super.startAll() : project.startAll();
  }

  @Override
  protected void beforeFault() {
    if (project != null) {
      project.faultInjected();
    }
  }

  CompletionStage<Void> erase(String name) {
    return perform("erase " + name, node(name)::erase);
  }

  @Override
  public CompletionStage<Void> startEmpty(String name) {
    return erase(name).thenCompose(_ -> members.startJoining(name, List.of()));
  }

  @Override
  public void prepareUpgrade(Upgrade next) {
    provisioner.prepareUpgrade(next);
  }

  @Override
  public Optional<Duration> stopGracePeriod(String name) {
    return system.ability(ComposeProject.class).map(compose -> compose.stopGracePeriod(name));
  }

  @Override
  public CompletionStage<Void> terminate(String name) {
    beforeFault();
    return perform("terminate " + name, node(name)::terminate);
  }

  @Override
  public CompletionStage<Void> install(String name, boolean isUpgraded) {
    ProgramNode node = node(name);
    return perform("change the version of " + name, () -> node.install(isUpgraded));
  }

  @Override
  public CompletionStage<Void> backUp(String name, Corruption corruption) {
    Path data = node(name).dataDirectory();
    return perform("copy the data of " + name, () -> corruption.backUp(data));
  }

  @Override
  public CompletionStage<Optional<Damage>> corrupt(String name, Corruption corruption) {
    ProgramNode node = node(name);
    List<Damage> damage = new ArrayList<>();
    return perform(
            "damage the data of " + name,
            () -> {
              node.machine().makeWritesDurable();
              corruption.apply(node.dataDirectory()).ifPresent(damage::add);
            })
        .thenApply(_ -> damage.stream().findFirst());
  }

  @Override
  public void observeMemberRequests(BiConsumer<String, MemberRequest> listener) {
    memberRequestListener = listener;
  }

  /** Queries through a driver or etcd's API would change how stored runs replay. */
  @Override
  public boolean canCompareMembers() {
    return memberChanges != null
        && memberChanges.isIdle()
        && system.abilityOfAnyRole(MembershipChanges.class).orElseThrow().runsCommands();
  }

  @Override
  public CompletionStage<Set<String>> listMembers(String name) {
    return memberChanges == null ? super.listMembers(name) : memberChanges.list(name);
  }

  @Override
  public CompletionStage<Void> leave(String name) {
    if (memberChanges == null && capabilities().contains(Capability.MEMBERS)) {
      memberChanges =
          members.connect(system, clientHost, linux, scheduler).notifying(memberRequestListener);
    }
    return memberChanges == null ? super.leave(name) : memberChanges.leave(name);
  }

  @Override
  public CompletionStage<Void> join(String name) {
    return memberChanges == null ? super.join(name) : memberChanges.join(name);
  }

  private void onExit(String name, int code) {
    ProgramNode node = node(name);
    perform("handle the exit of " + name, () -> node.handleExit(code, events));
  }

  @Override
  public CompletionStage<Void> setExitAllowed(String name, String fault, boolean allowed) {
    node(name).allowExit(fault, allowed);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<FaultedNode> faultTarget(String name) {
    boolean isRunning = node(name).isAlive();
    return CompletableFuture.completedFuture(
        new FaultedNode(
            node(name).addresses().among(roles().of(name).nodes()),
            Map.of(),
            isRunning,
            clientHost.tls()));
  }

  @Override
  public <T> CompletionStage<T> runBlocking(Callable<T> task) {
    return clientHost.runBlocking(task);
  }

  /** Sends an operation's requests over new connections, which no earlier fault has broken. */
  @Override
  public CompletionStage<?> maintain(Maintenance operation, FaultedNode node) {
    if (!(operation instanceof HttpMaintenance httpOperation)) {
      return super.maintain(operation, node);
    }
    EventLoopHttp http =
        new EventLoopHttp(
            clientHost.forHttp(new ClientSockets(clientHost.network(), () -> ClientHost.NAME)));
    return httpOperation.perform(node, http::send).whenComplete((_, failure) -> http.close());
  }

  @Override
  public CompletionStage<NodeCondition> condition(String name) {
    return memberChanges == null || memberChanges.isFullMember(name)
        ? CompletableFuture.completedFuture(node(name).condition())
        : memberChanges
            .isVoter(name)
            .thenApply(isVoter -> isVoter ? node(name).condition() : NodeCondition.ABSENT);
  }

  /**
   * Injects a brief power failure. The node, and possibly others too, may lose unsynced writes and
   * restarts immediately.
   */
  private void injectPowerFailure(String name) {
    if (node(name).condition() != NodeCondition.RUNNING) {
      return;
    }
    List<String> affected = faults.nodesLosingPowerWith(name);
    events.powerFailed(affected);
    affected.forEach(this::losePower);
    affected.forEach(this::start);
  }

  private void losePower(String name) {
    beforeFault();
    perform("cut the power of " + name, node(name)::losePower);
  }

  // Failpoints.

  private final class FailpointTargets implements CallSites.Nodes {

    @Override
    public boolean contains(String name) {
      return nodes.containsKey(name);
    }

    @Override
    public void freeze(String name) {
      node(name).machine().pause();
    }

    @Override
    public void crash(String name, boolean losesPower) {
      if (losesPower) {
        losePower(name);
      } else {
        var _ = kill(name);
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
  public boolean withdraw(String id) {
    return sites.withdraw(id);
  }

  @Override
  public List<SiteCount> callSites() {
    return sites.counts();
  }

  @Override
  public List<ThreadStall> threadStalls() {
    return sites.stalls();
  }

  // Background faults.

  @Override
  public void startBackgroundFaults() {
    sites.setCounting(true);
    faults.start();
  }

  @Override
  public void stopBackgroundFaults() {
    faults.stop();
  }

  @Override
  public void stopMachineFaults() {
    sites.setCounting(false);
    faults.stopMachineFaults();
  }

  @Override
  public ClusterWorkStats workStats() {
    long syncs = nodes.values().stream().mapToLong(ProgramNode::syncs).sum();
    return new ClusterWorkStats(network.sentCount(), syncs, 0, 0, 0);
  }

  // Queries and clients.

  @Override
  public NodeSnapshot snapshot(String name, @Nullable Path directory) throws IOException {
    return node(name).machine().snapshot(directory);
  }

  @Override
  public void copyData(String name, Path target) throws IOException {
    node(name).machine().copySharedVolumes(target);
    SparseCopy.copyTree(node(name).dataDirectory(), target);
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
    return system.layoutOf(nodes());
  }

  @Override
  public Set<Capability> capabilities() {
    if (capabilities == null) {
      capabilities = Collections.unmodifiableSet(CapabilityTable.ofSimulator(platform, system));
    }
    return capabilities;
  }

  @Override
  public CompletionStage<NodeStatus> status(String name) {
    if (memberChanges != null
        && !memberChanges.isFullMember(name)) { // A request could make it exit.
      return CompletableFuture.failedFuture(memberChanges.notMember(name));
    }
    return clientHost.status(name);
  }

  @Override
  public CompletionStage<Void> checkHealth(String name) {
    return project == null
        ? clientHost.checkHealth(name)
        : project.checkHealth(name, clientHost::checkHealth);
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
    return Maps.toMap(nodes(), name -> new ClientEndpoint.Address(node(name).addresses().client()));
  }

  @Override
  public ClientFactory clients(SystemDescription clientSystem, Duration timeout) {
    return clientHost.clients(clientSystem, timeout);
  }

  /** Idempotent, because a time limit can abandon a run that has just closed its cluster. */
  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    if (memberChanges != null) {
      memberChanges.close();
    }
    try (Closer closer = Closer.create()) { // It closes everything, in reverse order.
      closer.register(scratch::close);
      closer.register(linux);
      closer.register(clientHost::close);
      if (project != null) {
        closer.register(project::close);
      }
      programs.values().forEach(node -> closer.register(node.machine()::close));
      List.copyOf(programs.values()).reversed().forEach(node -> closer.register(node::kill));
    }
  }
}
