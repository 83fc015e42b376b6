package dev.faultline.harness.cluster;

import com.google.common.collect.Maps;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Timekeeping;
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
  private final @Nullable MemberChanges members;

  /** The faults that currently allow each node to exit on its own, by node name. */
  private final Map<String, Set<String>> excuses = new ConcurrentHashMap<>();

  private volatile boolean ended;
  private boolean gone;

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
                infrastructure.metrics(), node -> layout.system().systemOf(node).servesMetrics()));
    for (String node : nodes.keySet()) {
      threads.put(
          node,
          Executors.newSingleThreadExecutor(
              Thread.ofPlatform().daemon().name(kind.word() + "-" + node).factory()));
    }
    this.members =
        layout.system().changesMembers()
            ? new MemberChanges(
                replaceableNodes(),
                layout.system().membership(infrastructure.clients(), addresses),
                new Hosts(),
                CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS))
            : null;
  }

  private List<String> replaceableNodes() {
    return roles().all().stream()
        .filter(role -> role.optionalFaults().contains(StandardFault.MEMBER.word()))
        .map(Role::nodes)
        .findFirst()
        .orElse(layout.nodes());
  }

  private final class Hosts implements MemberChanges.Hosts {

    @Override
    public CompletionStage<Void> mayEnd(String node, boolean may) {
      return ThreadedCluster.this.mayEnd(node, "member", may);
    }

    @Override
    public CompletionStage<Void> erase(String node) {
      return act(node, ClusterNode::erase);
    }

    @Override
    public CompletionStage<Void> startJoining(String node, List<String> all) {
      return act(
          node,
          one -> {
            if (!ended) { // After close, nothing would stop the node again.
              one.join(all);
              one.resume(); // A node paused during its removal may be needed for a quorum.
            }
          });
    }
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    Map<String, ClientEndpoint> endpoints = new LinkedHashMap<>();
    infrastructure
        .clients()
        .forEach((node, address) -> endpoints.put(node, new ClientEndpoint.Address(address)));
    return endpoints;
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
    Map<String, Path> files = new LinkedHashMap<>();
    nodes.keySet().forEach(node -> files.put(node, layout.output(node).assertions()));
    return files;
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
    return new StartOrder(new Starts()).startAll(nodes);
  }

  private final class Starts implements StartOrder.Nodes {

    @Override
    public CompletionStage<Void> start(String node) {
      return ended
          ? CompletableFuture.failedFuture(new IOException("the cluster is closed"))
          : ThreadedCluster.this.start(node);
    }

    @Override
    public CompletionStage<Boolean> hasReached(String node, ClusterNode.Milestone milestone) {
      return ended
          ? CompletableFuture.failedFuture(new IOException("the cluster is closed"))
          : ask(node, one -> one.hasReached(milestone));
    }
  }

  @Override
  public CompletionStage<Void> kill(String node) {
    return act(node, ClusterNode::kill);
  }

  @Override
  public CompletionStage<Void> start(String node) {
    return act(node, ClusterNode::start);
  }

  @Override
  public CompletionStage<Void> startEmpty(String node) {
    return act(
        node,
        one -> {
          one.erase();
          one.join(List.of());
        });
  }

  @Override
  public CompletionStage<Void> pause(String node) {
    return act(node, ClusterNode::pause);
  }

  @Override
  public CompletionStage<Void> resume(String node) {
    return act(node, ClusterNode::resume);
  }

  @Override
  public CompletionStage<Void> unplug(String node) {
    return act(node, ClusterNode::unplug);
  }

  @Override
  public CompletionStage<Void> plugIn(String node) {
    return act(node, ClusterNode::plugIn);
  }

  @Override
  public CompletionStage<Void> setClock(String node, ClockState state) {
    return servesClock(node) ? probes.setClock(node, state) : act(node, one -> one.setClock(state));
  }

  @Override
  public CompletionStage<ClockReading> readClock(String node) {
    return servesClock(node) ? probes.readClock(node) : ask(node, ClusterNode::readClock);
  }

  @Override
  public CompletionStage<Void> setDisk(String node, DiskState state) {
    return act(node, one -> one.setDisk(state));
  }

  @Override
  public CompletionStage<DiskState> tryDisk(String node) {
    return ask(node, ClusterNode::tryDisk);
  }

  @Override
  public CompletionStage<Void> terminate(String node) {
    return act(node, ClusterNode::terminate);
  }

  @Override
  public CompletionStage<Void> install(String node, boolean upgraded) {
    return act(node, one -> one.install(upgraded));
  }

  @Override
  public CompletionStage<Void> backUp(String node, Corruption corruption) {
    return besideNode(
            node,
            one -> {
              one.backUp(corruption);
              return one;
            })
        .thenAccept(unused -> {});
  }

  @Override
  public CompletionStage<Optional<Damage>> corrupt(String node, Corruption corruption) {
    return besideNode(node, one -> one.corrupt(corruption));
  }

  /** Runs a task that can take seconds on a separate thread, so that it delays no other fault. */
  private <T> CompletionStage<T> besideNode(String name, Question<T> question) {
    return BlockingProbe.ask(() -> question.of(Objects.requireNonNull(nodes.get(name), name)));
  }

  private boolean servesClock(String node) {
    return layout.system().systemOf(node).timekeeping() == Timekeeping.SERVED;
  }

  @Override
  public CompletionStage<Void> leave(String node) {
    return members == null ? ManagedCluster.super.leave(node) : members.leave(node);
  }

  @Override
  public CompletionStage<Void> join(String node) {
    return members == null ? ManagedCluster.super.join(node) : members.join(node);
  }

  @Override
  public CompletionStage<NodeCondition> condition(String node) {
    return members == null || members.isSettled(node)
        ? conditionOfProcess(node)
        : members
            .hasVote(node)
            .thenCompose(votes ->
                votes
                    ? conditionOfProcess(node)
                    : CompletableFuture.completedFuture(NodeCondition.ABSENT));
  }

  /**
   * Returns the condition of the node's process. It counts as paused only if it is also
   * unresponsive.
   */
  private CompletionStage<NodeCondition> conditionOfProcess(String node) {
    return ask(node, ClusterNode::condition)
        .thenCompose(condition -> probes.believed(node, condition));
  }

  /**
   * Queries only full members, because etcd 3.4 panics on a status request right after its removal.
   */
  @Override
  public CompletionStage<NodeStatus> status(String node) {
    return members == null || members.isSettled(node)
        ? probes.status(node)
        : CompletableFuture.failedFuture(new IOException(node + " is no member"));
  }

  /**
   * Updates the set of faults that allow the node to exit. Each set is confined to its node's
   * thread.
   */
  @Override
  public CompletionStage<Void> mayEnd(String node, String fault, boolean may) {
    return act(
        node,
        one -> {
          Set<String> of = excuses.computeIfAbsent(node, unused2 -> new HashSet<>());
          var unused = may ? of.add(fault) : of.remove(fault);
          one.mayEnd(AllowedExit.during(of));
        });
  }

  @Override
  public CompletionStage<FaultedNode> faulted(String node) {
    return ask(
        node,
        one -> {
          NodeCondition condition = one.condition();
          return new FaultedNode(
              Objects.requireNonNull(addresses.get(node))
                  .among(roles().of(node).nodes())
                  .seenAt(
                      infrastructure.clients(),
                      Optional.ofNullable(infrastructure.metrics().get(node))),
              one.handles(),
              condition == NodeCondition.RUNNING || condition == NodeCondition.PAUSED,
              layout.certificates().map(certificates -> certificates.certificates().client()));
        });
  }

  @Override
  public CompletionStage<Void> checkHealth(String node) {
    return ask(node, ClusterNode::reportsHealth)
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
  public Optional<CallInjector> calls() {
    return Optional.of(calls);
  }

  private interface Act {
    void perform(ClusterNode node) throws IOException;
  }

  private interface Question<T> {
    T of(ClusterNode node) throws IOException;
  }

  private CompletableFuture<Void> all(Act act) {
    return CompletableFuture.allOf(
        nodes.keySet().stream().map(node -> act(node, act)).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> act(String name, Act act) {
    return ask(
            name,
            node -> {
              act.perform(node);
              return node;
            })
        .thenAccept(unused -> {});
  }

  /**
   * Runs {@code question} on the node's thread. Catches every throwable, because the node's process
   * would die with that thread.
   */
  @SuppressWarnings("CatchThrowable")
  private <T> CompletableFuture<T> ask(String name, Question<T> question) {
    ClusterNode node = nodes.get(name);
    ExecutorService thread = threads.get(name);
    if (node == null || thread == null) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("there is no node '" + name + "'"));
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    try {
      thread.execute(() -> {
        try {
          answer.complete(question.of(node));
        } catch (Throwable e) {
          answer.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException e) {
      answer.completeExceptionally(new IOException("the cluster is closed", e));
    }
    return answer;
  }

  /**
   * {@inheritDoc}
   *
   * <p>After a failure, the next call retries the removal of what is left, but skips the graceful
   * shutdown.
   */
  @Override
  public synchronized void close() throws IOException {
    if (gone) {
      return;
    }
    if (!ended) {
      ended = true;
      endInOrder();
    }
    infrastructure.rest().close();
    gone = true;
  }

  private void endInOrder() {
    if (members != null) {
      members.close();
    }
    try {
      all(ClusterNode::end)
          .orTimeout(infrastructure.endWithin().toSeconds(), TimeUnit.SECONDS)
          .join();
    } catch (CompletionException unused) {
      // Closing the infrastructure removes the remaining nodes, or reports that it cannot.
    }
    threads.values().forEach(ExecutorService::shutdown);
    probes.close();
    links.close();
  }
}
