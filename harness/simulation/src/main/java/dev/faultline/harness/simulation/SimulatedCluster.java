package dev.faultline.harness.simulation;

import static dev.faultline.nemeses.NodeCondition.ABSENT;

import dev.faultline.checkers.About;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-process cluster of simulated {@linkplain SimulatedHost hosts}. The cluster and its clients
 * are confined to the thread that runs the scheduler.
 *
 * <p>Killing a node simulates a power failure. Unlike killing a real process, it loses unsynced
 * writes.
 */
public final class SimulatedCluster extends VirtualCluster {

  private static final int EXIT_BY_ITSELF = 1;

  /**
   * Background faults that repeatedly hit individual machines. They stop when the planned faults
   * are healed, because no leader would otherwise last.
   */
  private static final Set<SimulatorFault> MACHINE_FAULTS =
      EnumSet.of(
          SimulatorFault.POWER_LOSS,
          SimulatorFault.CLOCK_JUMP,
          SimulatorFault.DISK_ERRORS,
          SimulatorFault.BIT_ROT,
          SimulatorFault.TARGETED_FAULTS,
          SimulatorFault.CRASH_AFTER_WRITE);

  private static final String REPLACED_MEANWHILE =
      "a leader went on after a pause while another one led";

  private static final Duration QUORUM_CHECK_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The time after healing at which the network and disks become as fast as possible, if membership
   * changes may still be pending. Clients can offer more load than small replication batches carry
   * over slow links and disks, especially when operators have left a single voter. A new member
   * then never catches up, through no fault of the system.
   */
  private static final Duration QUICK_AFTER = Duration.ofSeconds(20);

  private final SimulatedSystem system;
  private final SystemOptions options;
  private final NodeWatch watch;
  private SimulatorFaultRates world;
  private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
  private final Map<String, Throwable> deaths = new HashMap<>();
  private final CoveragePoints coveragePoints = new CoveragePoints();
  private final SimulatedMembers members;
  private final LeaderChurn leaderChurn;

  private @Nullable QuorumLivenessCheck quorumCheck;
  private @Nullable SimulatedHost isolated;

  // State shared by the hosts.
  final RandomGenerator random;
  final TargetedFaults targetedFaults;
  final CrashAfterWrite crashAfterWrite;
  final Invariants invariants = new Invariants();
  final ElectionEntropy electionEntropy = new ElectionEntropy();

  /**
   * The incarnation whose code the loop's thread is executing, or null. Read by the watchdog
   * thread.
   */
  final AtomicReference<@Nullable NodeIncarnation> acting = new AtomicReference<>();

  /**
   * Creates a cluster without starting its nodes. No background faults are injected until {@link
   * #startBackgroundFaults} is called.
   *
   * @param random the source of all randomness
   * @param events notified of nodes that exit unexpectedly
   * @param watch receives the nodes' trace events
   */
  public SimulatedCluster(
      SimulatedSystem system,
      SystemOptions options,
      List<String> nodes,
      Scheduler scheduler,
      RandomGenerator random,
      SimulatorFaultRates world,
      ClusterEvents events,
      NodeWatch watch) {
    super(scheduler, new SimulatedNetwork(scheduler, random, world.calm()), events);
    this.system = system;
    this.options = options;
    this.random = random;
    this.world = world;
    this.watch = watch;
    network.setTracer(Tracer.of(watch));
    this.targetedFaults = new TargetedFaults(this, options.electionTimeout());
    this.crashAfterWrite = new CrashAfterWrite(this);
    this.leaderChurn = new LeaderChurn(this, options.electionTimeout());
    nodes.forEach(node -> hosts.put(node, new SimulatedHost(node, this, world.calm())));
    this.members = new SimulatedMembers(this, system, world, options.electionTimeout());
  }

  /** Starts a new incarnation of a node. */
  SimulatedNode simulate(SimulatedMachine machine) throws IOException {
    return system.simulate(machine, options);
  }

  /** Records and reports that a node has exited unexpectedly. */
  void died(String node, Throwable cause) {
    deaths.put(node, cause);
    About about =
        cause instanceof InvariantViolationException broken ? broken.about() : About.NOTHING;
    events.exited(new NodeExit(node, EXIT_BY_ITSELF, reason(cause), about));
  }

  /**
   * Drops the outgoing messages of {@code host} if {@code isMute}, and its incoming messages if
   * {@code isDeaf}. Any other isolated host is reconnected.
   */
  void isolate(SimulatedHost host, boolean isMute, boolean isDeaf) {
    if (isolated != host) {
      joinAll();
    }
    isolated = host;
    network.isolate(host.name, isMute, isDeaf);
    host.struck(
        !isDeaf ? "is not heard any more" : isMute ? "is cut off" : "hears nothing any more");
  }

  void joinAll() {
    if (isolated != null) {
      isolated.struck("has its links back");
    }
    isolated = null;
    network.joinAll();
  }

  /** Records that a node has reached a coverage point, which may trigger targeted faults. */
  void reached(SimulatedHost host, String point) {
    coveragePoints.reached(point, scheduler.nowNanos());
    targetedFaults.reached(host, point);
  }

  /** Reports a trace event. The event is not even created if there is no listener. */
  void report(Supplier<? extends NodeEvent> event) {
    if (!watch.equals(NodeWatch.NONE)) {
      watch.happened(event.get());
    }
  }

  @Override
  public void startBackgroundFaults() {
    setFaultRates(world);
    members.startBackgroundFaults();
    if (world.rate(SimulatorFault.LEADER_CHURN) > 0 && system.reportsStatus()) {
      leaderChurn.rest();
    }
  }

  private void setFaultRates(SimulatorFaultRates settings) {
    network.setFaultRates(settings);
    hosts.values().forEach(host -> host.setFaultRates(settings));
  }

  /**
   * Stops background faults on machines, because all planned faults are about to be healed. In half
   * of the cases, it then checks that a majority can {@linkplain QuorumLivenessCheck make progress
   * on its own}, with background faults suspended.
   */
  @Override
  public void stopMachineFaults() {
    world = world.without(MACHINE_FAULTS);
    setFaultRates(world);
    targetedFaults.end();
    leaderChurn.end();
    scheduler.after(QUICK_AFTER.toNanos(), this::letMembersCatchUp);
    boolean isTried = !random.nextBoolean();
    List<SimulatedHost> drawn = hosts();
    if (isTried) {
      Collections.shuffle(drawn, random);
    }
    members.whenLeftAlone(isTried ? () -> tryMajority(drawn) : () -> {});
  }

  private void letMembersCatchUp() {
    if (world.rate(SimulatorFault.CONCURRENT_RECONFIGURATION) > 0 || !members.areSettled()) {
      world = world.quickest();
      setFaultRates(world);
    }
  }

  private void tryMajority(List<SimulatedHost> drawn) {
    if (!members.areSettled()) {
      return; // The majority is not well defined while members are rejoining.
    }
    setFaultRates(world.calm());
    quorumCheck =
        new QuorumLivenessCheck(
            this,
            system.clientsOf(clientEndpoints(), QUORUM_CHECK_TIMEOUT),
            drawn,
            options.electionTimeout(),
            breach -> {
              setFaultRates(world);
              if (breach != null) {
                drawn
                    .getFirst()
                    .fail(
                        new InvariantViolationException(
                            ClusterInvariant.MAJORITY_SERVES, breach, About.NOTHING));
              }
            });
    quorumCheck.begin();
  }

  /**
   * Returns a task that delivers {@code message}. The message is dropped if the sender or the
   * receiver has been replaced by a new member in the meantime.
   */
  Runnable delivery(SimulatedHost from, String to, Object message) {
    SimulatedHost host = hosts.get(to);
    if (host == null) {
      return () -> {}; // A phantom member, which never starts.
    }
    int erasures = from.erasures() + host.erasures();
    return () -> {
      if (!host.isUnplugged() && from.erasures() + host.erasures() == erasures) {
        if (watch instanceof Tracer) {
          watch.happened(
              new TraceEvent.MessageArrived(scheduler.nowNanos(), to, from.name, message));
        }
        host.let(new Arrival(host, from.name, message));
        targetedFaults.heard(host, message);
      }
    };
  }

  /** The task of handling a received message. */
  private record Arrival(SimulatedHost host, String from, Object message)
      implements SimulatedHost.Act {

    @Override
    public void perform() {
      running(host).receive(from, message);
    }

    @Override
    public String what() {
      return "the message " + message + " of " + from;
    }
  }

  @Override
  public Optional<Runnable> failHungNode(StackTraceElement[] trace) {
    return Optional.ofNullable(acting.get()).map(life -> () -> life.endLoop(trace));
  }

  /** Returns a new, mutable list of the hosts in order. */
  List<SimulatedHost> hosts() {
    return new ArrayList<>(hosts.values());
  }

  SimulatedHost host(String node) {
    return Objects.requireNonNull(hosts.get(node), node);
  }

  @Override
  protected Node node(String name) {
    return host(name);
  }

  private static SimulatedNode running(SimulatedHost host) {
    return Objects.requireNonNull(host.node());
  }

  private static String reason(Throwable cause) {
    return cause instanceof InvariantViolationException
        ? String.valueOf(cause.getMessage())
        : cause.toString();
  }

  @Override
  public boolean hasViolatedInvariant(String node) {
    return deaths.get(node) instanceof InvariantViolationException;
  }

  @Override
  public Optional<String> exitReason(String node) {
    return Optional.ofNullable(deaths.get(node)).map(SimulatedCluster::reason);
  }

  /** Returns the names of the coverage points that a cluster of {@code system} can reach. */
  static List<String> coveragePointsOf(SimulatedSystem system) {
    List<String> coveragePoints = new ArrayList<>(system.moments());
    if (!coveragePoints.isEmpty() && system.reportsStatus()) {
      coveragePoints.add(REPLACED_MEANWHILE);
    }
    return coveragePoints;
  }

  @Override
  public SortedMap<String, Long> moments() {
    return coveragePoints.counts();
  }

  @Override
  public SortedMap<String, Long> combinations() {
    return coveragePoints.combinations();
  }

  @Override
  public void copyData(String name, Path target) throws IOException {
    FileTree.write(target, host(name).disk.contents());
  }

  @Override
  public ClusterEffort effort() {
    return invariants
        .shared(ClusterEffort.Tally.class, ClusterEffort.Tally::new)
        .with(network.sent());
  }

  @Override
  public List<String> nodes() {
    return List.copyOf(hosts.keySet());
  }

  @Override
  public Set<Capability> capabilities() {
    return CapabilityTable.ofSimulator(Platform.IN_PROCESS_SIMULATOR, system);
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    return new LinkedHashMap<>(connections());
  }

  Map<String, SimulatedConnection> connections() {
    Map<String, SimulatedConnection> connections = new LinkedHashMap<>();
    hosts.forEach(
        (node, host) -> connections.put(node, new HostConnection(host, network::carry, scheduler)));
    return connections;
  }

  @Override
  public CompletionStage<Void> leave(String node) {
    return members.leave(node).orElseGet(() -> super.leave(node));
  }

  @Override
  public CompletionStage<Void> join(String node) {
    return members.join(node).orElseGet(() -> super.join(node));
  }

  @Override
  public CompletionStage<Void> startEmpty(String node) {
    host(node).wipe();
    return start(node);
  }

  @Override
  public CompletionStage<Optional<Damage>> corrupt(String node, Corruption corruption) {
    return CompletableFuture.completedFuture(host(node).disk.corrupt(corruption));
  }

  @Override
  public CompletionStage<Void> start(String node) {
    return perform("start " + node, () -> members.start(node));
  }

  @Override
  public CompletionStage<Void> resume(String node) {
    return perform(
        "resume " + node,
        () -> {
          goesOn(host(node));
          host(node).resume();
        });
  }

  /**
   * Called just before a node resumes. Records a coverage point if it still claims leadership while
   * another node does too.
   */
  void goesOn(SimulatedHost host) {
    if (host.leads() && hosts.values().stream().anyMatch(other -> other != host && other.leads())) {
      coveragePoints.reached(REPLACED_MEANWHILE, scheduler.nowNanos());
    }
  }

  @Override
  public CompletionStage<NodeCondition> condition(String node) {
    return members.hasVote(node).thenApply(votes -> votes ? host(node).condition() : ABSENT);
  }

  /**
   * Returns a node's status without network latency, because status is polled so often that
   * simulating the network would take a tenth of a run. Fails for a node whose membership is
   * changing, so a cluster counts as recovered only when all nodes are members again.
   */
  @Override
  public CompletionStage<NodeStatus> status(String node) {
    if (members.isChanging(node)) {
      return CompletableFuture.failedFuture(new IOException(node + " is no member"));
    }
    return new HostConnection(host(node), Runnable::run, scheduler)
        .submit(running -> CompletableFuture.completedFuture(running.status()));
  }

  @Override
  public CompletionStage<Void> checkHealth(String node) {
    return host(node).condition() == NodeCondition.RUNNING
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(new IOException(node + " does not run"));
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  @Override
  public CompletionStage<String> metrics(String node, Duration timeout) {
    return CompletableFuture.failedFuture(new IOException("a simulated node serves no metrics"));
  }

  @Override
  public void close() {
    if (quorumCheck != null) {
      quorumCheck.abandon();
    }
    members.close();
    hosts.values().forEach(host -> host.crash(NodeCondition.DOWN));
  }
}
