package dev.faultline.harness.simulation;

import static dev.faultline.nemeses.NodeCondition.ABSENT;

import com.google.common.collect.Maps;
import dev.faultline.checkers.About;
import dev.faultline.checkers.faults.BackgroundFault;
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
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.harness.system.model.SystemDescription;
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

  private static final int CRASH_EXIT_CODE = 1;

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

  /** The name of the coverage point at which a paused leader resumes while another node leads. */
  private static final String STALE_LEADER_RESUMED =
      "a leader went on after a pause while another one led";

  private static final Duration QUORUM_CHECK_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The time after healing at which the network and disks become as fast as possible, if membership
   * changes may still be pending. Clients can offer more load than small replication batches carry
   * over slow links and disks, especially when operators have left a single voter. A new member
   * then never catches up, through no fault of the system.
   */
  private static final Duration MIN_LATENCY_AFTER = Duration.ofSeconds(20);

  private final SimulatedSystem system;
  private final SystemDescription description;
  private final SystemOptions options;
  private final NodeWatch watch;
  private SimulatorFaultRates faultRates;
  private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
  private final Map<String, Throwable> exitCauses = new HashMap<>();
  private final CoveragePoints coveragePoints = new CoveragePoints();
  private final SimulatedMembers members;
  private final LeaderChurn leaderChurn;

  private @Nullable QuorumLivenessCheck quorumCheck;
  private @Nullable SimulatedHost isolatedHost;

  /** Cached, because each finished operation asks for them. */
  private @Nullable Set<Capability> capabilities;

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
  final AtomicReference<@Nullable NodeIncarnation> executingNode = new AtomicReference<>();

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
      SimulatorFaultRates faultRates,
      ClusterEvents events,
      NodeWatch watch) {
    super(scheduler, new SimulatedNetwork(scheduler, random, faultRates.withDriftOnly()), events);
    this.system = system;
    this.description = SystemAdapter.describe(system);
    this.options = options;
    this.random = random;
    this.faultRates = faultRates;
    this.watch = watch;
    network.setTracer(Tracer.of(watch));
    this.targetedFaults = new TargetedFaults(this, options.electionTimeout());
    this.crashAfterWrite = new CrashAfterWrite(this);
    this.leaderChurn = new LeaderChurn(this, options.electionTimeout());
    nodes.forEach(
        node -> hosts.put(node, new SimulatedHost(node, this, faultRates.withDriftOnly())));
    this.members = new SimulatedMembers(this, system, faultRates, options.electionTimeout());
  }

  /** Starts a new incarnation of a node. */
  SimulatedNode startNode(SimulatedMachine machine) throws IOException {
    return system.simulate(machine, options);
  }

  /** Records and reports that a node has exited unexpectedly. */
  void onUnexpectedExit(String node, Throwable cause) {
    exitCauses.put(node, cause);
    About about =
        cause instanceof InvariantViolationException violation ? violation.about() : About.NOTHING;
    events.exited(new NodeExit(node, CRASH_EXIT_CODE, describeExitCause(cause), about));
  }

  /**
   * Drops the outgoing messages of {@code host} if {@code dropsOutgoing}, and its incoming messages
   * if {@code dropsIncoming}. Any other isolated host is reconnected.
   */
  void isolate(SimulatedHost host, boolean dropsOutgoing, boolean dropsIncoming) {
    if (isolatedHost != host) {
      endIsolation();
      record(BackgroundFault.NETWORK, host, /* isEnd= */ false);
    }
    isolatedHost = host;
    network.isolate(host.name, dropsOutgoing, dropsIncoming);
    host.traceFault(
        !dropsIncoming
            ? "was partitioned: its outgoing messages were dropped"
            : dropsOutgoing
                ? "was partitioned from the other nodes"
                : "was partitioned: its incoming messages were dropped");
  }

  void endIsolation() {
    if (isolatedHost != null) {
      isolatedHost.traceFault("was reconnected");
      record(BackgroundFault.NETWORK, isolatedHost, /* isEnd= */ true);
    }
    isolatedHost = null;
    network.endIsolation();
  }

  /** Adds a fault outside the plan to the history, since a finding may need it. */
  void record(String kind, SimulatedHost host, boolean isEnd) {
    if (hosts.size() > 1 || !kind.equals(BackgroundFault.NETWORK)) {
      events.injected(new BackgroundFault(kind, host.name, isEnd));
    }
  }

  /** Records that a node has reached a coverage point, which may trigger targeted faults. */
  void onCoveragePoint(SimulatedHost host, String point) {
    coveragePoints.recordHit(point, scheduler.nowNanos());
    targetedFaults.onCoveragePoint(host, point);
  }

  /** Reports a trace event. The event is not even created if there is no listener. */
  void report(Supplier<? extends NodeEvent> event) {
    if (!watch.equals(NodeWatch.NONE)) {
      watch.onEvent(event.get());
    }
  }

  @Override
  public void startBackgroundFaults() {
    setFaultRates(faultRates);
    members.startBackgroundFaults();
    if (faultRates.rate(SimulatorFault.LEADER_CHURN) > 0 && system.reportsStatus()) {
      leaderChurn.scheduleNextSeries();
    }
  }

  private void setFaultRates(SimulatorFaultRates rates) {
    network.setFaultRates(rates);
    hosts.values().forEach(host -> host.setFaultRates(rates));
  }

  /**
   * Stops background faults on machines, because all planned faults are about to be healed. In half
   * of the cases, it then checks that a majority can {@linkplain QuorumLivenessCheck make progress
   * on its own}, with background faults suspended.
   */
  @Override
  public void stopMachineFaults() {
    faultRates = faultRates.without(MACHINE_FAULTS);
    setFaultRates(faultRates);
    targetedFaults.stop();
    leaderChurn.stop();
    scheduler.after(MIN_LATENCY_AFTER.toNanos(), this::minimizeLatencyIfReconfiguring);
    boolean checksQuorum = !random.nextBoolean();
    List<SimulatedHost> shuffledHosts = hosts();
    if (checksQuorum) {
      Collections.shuffle(shuffledHosts, random);
    }
    members.stopOperators(checksQuorum ? () -> startQuorumCheck(shuffledHosts) : () -> {});
  }

  private void minimizeLatencyIfReconfiguring() {
    if (faultRates.rate(SimulatorFault.CONCURRENT_RECONFIGURATION) > 0 || !members.areSettled()) {
      faultRates = faultRates.withMinLatency();
      setFaultRates(faultRates);
    }
  }

  private void startQuorumCheck(List<SimulatedHost> shuffledHosts) {
    if (!members.areSettled()) {
      return; // The majority is not well defined while members are rejoining.
    }
    setFaultRates(faultRates.withDriftOnly());
    quorumCheck =
        new QuorumLivenessCheck(
            this,
            system.clientsOf(clientEndpoints(), QUORUM_CHECK_TIMEOUT),
            shuffledHosts,
            options.electionTimeout(),
            violation -> {
              setFaultRates(faultRates);
              if (violation != null) {
                shuffledHosts
                    .getFirst()
                    .fail(
                        new InvariantViolationException(
                            ClusterInvariant.MAJORITY_SERVES, violation, About.NOTHING));
              }
            });
    quorumCheck.start();
  }

  /**
   * Returns a task that delivers {@code message}. The message is dropped if the sender or the
   * receiver has been replaced by a new member in the meantime.
   */
  Runnable deliveryTask(SimulatedHost from, String to, Object message) {
    SimulatedHost host = hosts.get(to);
    if (host == null) {
      return () -> {}; // A phantom member, which never starts.
    }
    int erasures = from.memberGeneration() + host.memberGeneration();
    return () -> {
      if (!host.isUnplugged() && from.memberGeneration() + host.memberGeneration() == erasures) {
        if (watch instanceof Tracer) {
          watch.onEvent(
              new TraceEvent.MessageArrived(scheduler.nowNanos(), to, from.name, message));
        }
        host.enqueue(new ReceiveTask(host, from.name, message));
        targetedFaults.onMessage(host, message);
      }
    };
  }

  /** The task of handling a received message. */
  private record ReceiveTask(SimulatedHost host, String from, Object message)
      implements SimulatedHost.Task {

    @Override
    public void run() {
      requireRunningNode(host).receive(from, message);
    }

    @Override
    public String description() {
      return "the message " + message + " of " + from;
    }
  }

  @Override
  public Optional<Runnable> failHungNode(StackTraceElement[] trace) {
    return Optional.ofNullable(executingNode.get())
        .map(incarnation -> () -> incarnation.failAsHung(trace));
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

  private static SimulatedNode requireRunningNode(SimulatedHost host) {
    return Objects.requireNonNull(host.node());
  }

  private static String describeExitCause(Throwable cause) {
    return cause instanceof InvariantViolationException
        ? String.valueOf(cause.getMessage())
        : cause.toString();
  }

  @Override
  public boolean hasViolatedInvariant(String node) {
    return exitCauses.get(node) instanceof InvariantViolationException;
  }

  @Override
  public Optional<String> exitReason(String node) {
    return Optional.ofNullable(exitCauses.get(node)).map(SimulatedCluster::describeExitCause);
  }

  /** Returns the names of the coverage points that a cluster of {@code system} can reach. */
  static List<String> coveragePointsOf(SimulatedSystem system) {
    List<String> coveragePoints = new ArrayList<>(system.coveragePoints());
    if (!coveragePoints.isEmpty() && system.reportsStatus()) {
      coveragePoints.add(STALE_LEADER_RESUMED);
    }
    return coveragePoints;
  }

  @Override
  public SortedMap<String, Long> coverageCounts() {
    return coveragePoints.counts();
  }

  @Override
  public SortedMap<String, Long> coveragePairs() {
    return coveragePoints.pairFirstSeenNanos();
  }

  @Override
  public void copyData(String name, Path target) throws IOException {
    FileTree.write(target, host(name).disk.contents());
  }

  @Override
  public ClusterWorkStats workStats() {
    return invariants
        .shared(ClusterWorkStats.Counters.class, ClusterWorkStats.Counters::new)
        .toStats(network.sentCount());
  }

  @Override
  public List<String> nodes() {
    return List.copyOf(hosts.keySet());
  }

  @Override
  public Set<Capability> capabilities() {
    if (capabilities == null) {
      capabilities =
          Collections.unmodifiableSet(
              CapabilityTable.ofSimulator(Platform.IN_PROCESS_SIMULATOR, description));
    }
    return capabilities;
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    return new LinkedHashMap<>(connections());
  }

  Map<String, SimulatedConnection> connections() {
    return Maps.toMap(
        hosts.keySet(),
        node -> new HostConnection(host(node), network::deliverReliably, scheduler));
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
    host(node).wipeDisk();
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
          beforeResume(host(node));
          host(node).resume();
        });
  }

  /**
   * Called just before a node resumes. Records a coverage point if it still claims leadership while
   * another node does too.
   */
  void beforeResume(SimulatedHost host) {
    if (host.claimsLeadership()
        && hosts.values().stream().anyMatch(other -> other != host && other.claimsLeadership())) {
      coveragePoints.recordHit(STALE_LEADER_RESUMED, scheduler.nowNanos());
    }
  }

  @Override
  public CompletionStage<NodeCondition> condition(String node) {
    return members.isVoter(node).thenApply(isVoter -> isVoter ? host(node).condition() : ABSENT);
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
