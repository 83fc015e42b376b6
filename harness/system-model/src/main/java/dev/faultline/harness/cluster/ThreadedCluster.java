package dev.faultline.harness.cluster;

import com.google.common.collect.Maps;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.StandardFault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.function.IOFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of processes or containers, with one control thread per node. Actions on different
 * nodes run concurrently, and actions on the same node run in order. Thread-safe.
 *
 * <p>The threads are platform threads that live as long as the cluster. On Linux, a child process
 * receives its parent-death signal when the <em>thread</em> that started it exits, so that thread
 * must not exit early.
 */
public final class ThreadedCluster implements ManagedCluster {

  private final ClusterKind kind;
  private final ClusterLayout layout;
  private final ClusterLinks links;
  private final ClusterInfrastructure infrastructure;
  private final Map<String, ClusterNode> nodes;
  private final Map<String, ExecutorService> threads = new LinkedHashMap<>();
  private final NodeProbes probes;
  private final CallInjector calls = new CallInjector();
  private final Map<String, NodeAddresses> addresses;
  private final @Nullable MemberChanges memberChanges;

  /** The faults that currently allow each node to exit on its own, by node name. */
  private final Map<String, Set<String>> faultsAllowingExit = new ConcurrentHashMap<>();

  private volatile boolean closing;
  private boolean closed;

  /**
   * Creates a cluster of {@code nodes}, none of which is running yet.
   *
   * @param links closed with the cluster, as is {@code infrastructure}
   * @param nodes each node of the layout
   * @param addresses the addresses with which each node is configured
   */
  public ThreadedCluster(
      ClusterKind kind,
      ClusterLayout layout,
      ClusterLinks links,
      ClusterInfrastructure infrastructure,
      Map<String, ? extends ClusterNode> nodes,
      Map<String, NodeAddresses> addresses) {
    this.kind = kind;
    this.layout = layout;
    this.links = links;
    links.intercept(calls);
    this.infrastructure = infrastructure;
    this.nodes = new LinkedHashMap<>(nodes);
    this.addresses = new LinkedHashMap<>(addresses);
    this.probes =
        new NodeProbes(
            layout.system(),
            infrastructure.clients(),
            Maps.filterKeys(
                infrastructure.metrics(),
                node -> layout.system().roleOf(node).network().servesMetrics()));
    for (String node : nodes.keySet()) {
      threads.put(
          node,
          Executors.newSingleThreadExecutor(
              Thread.ofPlatform().daemon().name(kind.label() + "-" + node).factory()));
    }
    this.memberChanges =
        layout
            .system()
            .abilityOfAnyRole(MembershipChanges.class)
            .map(changes ->
                new MemberChanges(
                        membershipFaultNodes(),
                        changes.connect(infrastructure.clients(), addresses),
                        new Hosts(),
                        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS))
                    .askingAffectedNode(changes.runsCommands()))
            .orElse(null);
  }

  private List<String> membershipFaultNodes() {
    return roles().all().stream()
        .filter(role -> role.optionalFaults().contains(StandardFault.MEMBER.label()))
        .map(Role::nodes)
        .findFirst()
        .orElse(layout.nodes());
  }

  private final class Hosts implements MemberChanges.Hosts {

    @Override
    public CompletionStage<Void> setExitAllowed(String node, boolean allowed) {
      return ThreadedCluster.this.setExitAllowed(node, "member", allowed);
    }

    @Override
    public CompletionStage<Void> erase(String node) {
      return runOnNode(node, ClusterNode::erase);
    }

    @Override
    public CompletionStage<Void> startJoining(String node, List<String> memberNames) {
      return runOnNode(
          node,
          target -> {
            if (!closing) { // After close, nothing would stop the node again.
              target.join(memberNames);
              target.resume(); // A node paused during its removal may be needed for a quorum.
            }
          });
    }
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    return new LinkedHashMap<>(
        Maps.transformValues(infrastructure.clients(), ClientEndpoint.Address::new));
  }

  @Override
  public CompletionStage<String> metrics(String node, Duration timeout) {
    return probes.metrics(node, timeout);
  }

  @Override
  public List<String> nodes() {
    return layout.nodes();
  }

  @Override
  public Roles roles() {
    return layout.roles(kind);
  }

  @Override
  public Map<String, Path> assertions() {
    return Maps.toMap(nodes.keySet(), node -> layout.output(node).assertions());
  }

  @Override
  public Set<Capability> capabilities() {
    boolean mayChangeClocks = nodes.values().stream().anyMatch(ClusterNode::mayChangeHostClock);
    Set<Capability> capabilities =
        new CapabilityTable(Platform.ofReal(kind), layout.links(), layout.system(), mayChangeClocks)
            .capabilities();
    if (!layout.disksCanFail()) {
      capabilities.remove(Capability.DISK);
    }
    return capabilities;
  }

  @Override
  public List<CommandRunner> commandRunners() {
    return nodes.values().stream().flatMap(node -> node.commands().stream()).toList();
  }

  @Override
  public CompletionStage<Void> startAll() {
    return new StartOrder(new NodeStarter())
        .startAll(Maps.transformValues(nodes, ClusterNode::startDependencies));
  }

  private final class NodeStarter implements StartOrder.Nodes {

    @Override
    public CompletionStage<Void> start(String node) {
      return closing
          ? CompletableFuture.failedFuture(new IOException("the cluster is closed"))
          : ThreadedCluster.this.start(node);
    }

    @Override
    public CompletionStage<Boolean> hasReached(String node, ClusterNode.Milestone milestone) {
      return closing
          ? CompletableFuture.failedFuture(new IOException("the cluster is closed"))
          : callOnNode(node, target -> target.hasReached(milestone));
    }
  }

  @Override
  public CompletionStage<Void> kill(String node) {
    return runOnNode(node, ClusterNode::kill);
  }

  @Override
  public CompletionStage<Void> start(String node) {
    return runOnNode(node, ClusterNode::start);
  }

  @Override
  public CompletionStage<Void> startEmpty(String node) {
    return runOnNode(
        node,
        target -> {
          target.erase();
          target.join(List.of());
        });
  }

  @Override
  public CompletionStage<Void> pause(String node) {
    return runOnNode(node, ClusterNode::pause);
  }

  @Override
  public CompletionStage<Void> resume(String node) {
    return runOnNode(node, ClusterNode::resume);
  }

  @Override
  public CompletionStage<Void> disconnect(String node) {
    return runOnNode(node, ClusterNode::unplug);
  }

  @Override
  public CompletionStage<Void> reconnect(String node) {
    return runOnNode(node, ClusterNode::plugIn);
  }

  @Override
  public CompletionStage<Void> setClock(String node, ClockState state) {
    return hasClockEndpoint(node)
        ? probes.setClock(node, state)
        : runOnNode(node, target -> target.setClock(state));
  }

  @Override
  public CompletionStage<ClockReading> readClock(String node) {
    return hasClockEndpoint(node)
        ? probes.readClock(node)
        : callOnNode(node, ClusterNode::readClock);
  }

  @Override
  public CompletionStage<Void> setDisk(String node, DiskState state) {
    return runOnNode(node, target -> target.setDisk(state));
  }

  @Override
  public CompletionStage<DiskState> probeDisk(String node) {
    return callOnNode(node, ClusterNode::probeDisk);
  }

  @Override
  public Optional<Duration> stopGracePeriod(String node) {
    return Objects.requireNonNull(nodes.get(node), node).stopGracePeriod();
  }

  @Override
  public CompletionStage<Void> terminate(String node) {
    return runOnNode(node, ClusterNode::terminate);
  }

  @Override
  public CompletionStage<Void> install(String node, boolean upgraded) {
    return runOnNode(node, target -> target.install(upgraded));
  }

  @Override
  public CompletionStage<Void> backUp(String node, Corruption corruption) {
    return callInBackground(
            node,
            target -> {
              target.backUp(corruption);
              return target;
            })
        .thenAccept(_ -> {});
  }

  @Override
  public CompletionStage<Optional<Damage>> corrupt(String node, Corruption corruption) {
    return callInBackground(node, target -> target.corrupt(corruption));
  }

  /** Runs a task that can take seconds on a separate thread, so that it delays no other fault. */
  private <T> CompletionStage<T> callInBackground(
      String nodeName, IOFunction<ClusterNode, T> task) {
    return BlockingProbe.ask(
        () -> task.apply(Objects.requireNonNull(nodes.get(nodeName), nodeName)));
  }

  private boolean hasClockEndpoint(String node) {
    return layout.system().roleOf(node).timekeeping() == Timekeeping.SERVED;
  }

  @Override
  public CompletionStage<Void> leave(String node) {
    return memberChanges == null ? ManagedCluster.super.leave(node) : memberChanges.leave(node);
  }

  @Override
  public CompletionStage<Void> join(String node) {
    return memberChanges == null ? ManagedCluster.super.join(node) : memberChanges.join(node);
  }

  @Override
  public CompletionStage<NodeCondition> condition(String node) {
    return memberChanges == null || memberChanges.isFullMember(node)
        ? conditionOfProcess(node)
        : memberChanges
            .isVoter(node)
            .thenCompose(isVoter ->
                isVoter
                    ? conditionOfProcess(node)
                    : CompletableFuture.completedFuture(NodeCondition.ABSENT));
  }

  /**
   * Returns the condition of the node's process. It counts as paused only if it is also
   * unresponsive.
   */
  private CompletionStage<NodeCondition> conditionOfProcess(String node) {
    return callOnNode(node, ClusterNode::condition)
        .thenCompose(condition -> probes.confirmCondition(node, condition));
  }

  /**
   * Queries only full members, because etcd 3.4 panics on a status request right after its removal.
   */
  @Override
  public CompletionStage<NodeStatus> status(String node) {
    return memberChanges == null || memberChanges.isFullMember(node)
        ? probes.status(node)
        : CompletableFuture.failedFuture(memberChanges.notMember(node));
  }

  /**
   * Updates the set of faults that allow the node to exit. Each set is confined to its node's
   * thread.
   */
  @Override
  public CompletionStage<Void> setExitAllowed(String node, String fault, boolean allowed) {
    return runOnNode(
        node,
        target -> {
          Set<String> faults = faultsAllowingExit.computeIfAbsent(node, _ -> new HashSet<>());
          var _ = allowed ? faults.add(fault) : faults.remove(fault);
          target.setAllowedExit(AllowedExit.during(faults));
        });
  }

  @Override
  public CompletionStage<FaultedNode> faultTarget(String node) {
    return callOnNode(
        node,
        target -> {
          NodeCondition condition = target.condition();
          return new FaultedNode(
              Objects.requireNonNull(addresses.get(node))
                  .among(roles().of(node).nodes())
                  .seenAt(
                      infrastructure.clients(),
                      Optional.ofNullable(infrastructure.metrics().get(node))),
              target.handles(),
              condition == NodeCondition.RUNNING || condition == NodeCondition.PAUSED,
              layout.certificates().map(certificates -> certificates.certificates().client()));
        });
  }

  @Override
  public CompletionStage<Void> checkHealth(String node) {
    return callOnNode(node, ClusterNode::reportsHealth)
        .thenCompose(isHealthy ->
            isHealthy ? CompletableFuture.completedFuture(null) : probes.checkHealth(node));
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return probes.version();
  }

  @Override
  public CompletionStage<Optional<String>> version(String node) {
    return probes.version(node);
  }

  @Override
  public CompletionStage<Long> shapeLinks(Map<Link, LinkState> states) {
    return links.shape(states);
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return links.probe(link, payloadBytes);
  }

  @Override
  public Set<Link> probePath(Link link) {
    return links.probePath(link);
  }

  @Override
  public Optional<CallInjector> callInjector() {
    return Optional.of(calls);
  }

  private CompletableFuture<Void> runOnAllNodes(IOConsumer<ClusterNode> action) {
    return CompletableFuture.allOf(
        nodes.keySet().stream()
            .map(node -> runOnNode(node, action))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> runOnNode(String nodeName, IOConsumer<ClusterNode> action) {
    return callOnNode(
            nodeName,
            node -> {
              action.accept(node);
              return node;
            })
        .thenAccept(_ -> {});
  }

  /**
   * Runs {@code task} on the node's thread. Catches every throwable, because the node's process
   * would die with that thread.
   */
  @SuppressWarnings("CatchThrowable")
  private <T> CompletableFuture<T> callOnNode(String nodeName, IOFunction<ClusterNode, T> task) {
    ClusterNode node = nodes.get(nodeName);
    ExecutorService thread = threads.get(nodeName);
    if (node == null || thread == null) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("there is no node '" + nodeName + "'"));
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      thread.execute(() -> {
        try {
          result.complete(task.apply(node));
        } catch (Throwable e) {
          result.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new IOException("the cluster is closed", e));
    }
    return result;
  }

  /**
   * {@inheritDoc}
   *
   * <p>After a failure, the next call retries the removal of what is left, but skips the graceful
   * shutdown.
   */
  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    if (!closing) {
      closing = true;
      shutDownGracefully();
    }
    infrastructure.cleanup().close();
    closed = true;
  }

  private void shutDownGracefully() {
    if (memberChanges != null) {
      memberChanges.close();
    }
    try {
      runOnAllNodes(ClusterNode::shutDown)
          .orTimeout(infrastructure.shutdownTimeout().toSeconds(), TimeUnit.SECONDS)
          .join();
    } catch (CompletionException _) {
      // Closing the infrastructure removes the remaining nodes, or reports that it cannot.
    }
    threads.values().forEach(ExecutorService::shutdown);
    probes.close();
    links.close();
  }
}
