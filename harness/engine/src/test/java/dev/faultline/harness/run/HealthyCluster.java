package dev.faultline.harness.run;

import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes, led by n1 unless a test says otherwise, that do at once what they are told; tests
 * switch off what they need.
 */
public class HealthyCluster implements ManagedCluster {

  private final Map<String, NodeCondition> conditions = new HashMap<>();
  private Map<Link, LinkState> links = Map.of();

  /** The highest index that n3 applies, however much is committed. */
  public long appliedByThird = Long.MAX_VALUE;

  /** Whether nodes tell how they stand. */
  public boolean tellsStatus = true;

  /** Whether nodes say who leads, and what they have applied. */
  public boolean namesLeader = true;

  public String leader = "n1";

  public long term = 1;

  /** If set, gives the applied position that each node reports, as with a system file. */
  public @Nullable LongSupplier position;

  /** Whether healthy links answer probes. */
  public boolean linksAnswer = true;

  /** Whether killing a node fails. */
  public boolean killFails;

  /** The exception that status queries throw; null if they work. */
  public @Nullable RuntimeException statusDefect;

  /** Whether a killed node can be started again. */
  public boolean startable = true;

  @Override
  public List<String> nodes() {
    return List.of("n1", "n2", "n3");
  }

  @Override
  public Set<Capability> capabilities() {
    EnumSet<Capability> lacking = EnumSet.of(Capability.PACKET_DROP, Capability.DISCONNECT);
    if (!tellsStatus) {
      lacking.add(Capability.LEADER);
    }
    return EnumSet.complementOf(lacking);
  }

  @Override
  public CompletionStage<Void> kill(String node) {
    if (killFails) {
      return CompletableFuture.failedFuture(new IOException("no such file"));
    }
    conditions.put(node, NodeCondition.DOWN);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> start(String node) {
    if (!startable) {
      return CompletableFuture.failedFuture(new IOException("no process can be started"));
    }
    conditions.remove(node);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Optional<Damage>> corrupt(String node, Corruption corruption) {
    return CompletableFuture.completedFuture(Optional.of(Damage.ofFlippedBits("log", List.of(7L))));
  }

  @Override
  public CompletionStage<Void> pause(String node) {
    conditions.put(node, NodeCondition.PAUSED);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> resume(String node) {
    conditions.remove(node);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Long> shapeLinks(Map<Link, LinkState> states) {
    links = states;
    return CompletableFuture.completedFuture(0L);
  }

  @Override
  public CompletionStage<NodeCondition> condition(String node) {
    return CompletableFuture.completedFuture(now(node));
  }

  public final NodeCondition now(String node) {
    return conditions.getOrDefault(node, NodeCondition.RUNNING);
  }

  /** Tells whether {@code node} can speak with most nodes, itself included, in both directions. */
  public final boolean reachesMajority(String node) {
    long reached =
        nodes().stream().filter(peer -> peer.equals(node) || reaches(new Link(node, peer))).count();
    return 2 * reached > nodes().size();
  }

  private boolean reaches(Link link) {
    return !isCut(link) && !isCut(link.reverse());
  }

  private boolean isCut(Link link) {
    return state(link).cut();
  }

  public final LinkState state(Link link) {
    return links.getOrDefault(link, LinkState.HEALTHY);
  }

  @Override
  public CompletionStage<NodeStatus> status(String node) {
    if (statusDefect != null) {
      return CompletableFuture.failedFuture(statusDefect);
    }
    if (!tellsStatus || now(node) != NodeCondition.RUNNING) {
      return CompletableFuture.failedFuture(new IOException(node + " does not answer"));
    }
    if (position != null) {
      return CompletableFuture.completedFuture(
          NodeStatus.of(
              node,
              NodeState.UNKNOWN
                  .withLeadership(node.equals(leader))
                  .withApplied(position.getAsLong())));
    }
    if (!namesLeader) {
      return CompletableFuture.completedFuture(NodeStatus.of(node, node.equals(leader)));
    }
    long applied = node.equals("n3") ? Math.min(10, appliedByThird) : 10;
    return CompletableFuture.completedFuture(new NodeStatus(node, leader, term, 10, applied));
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    boolean passes = linksAnswer && now(link.to()) == NodeCondition.RUNNING && !isCut(link);
    return passes
        ? CompletableFuture.completedFuture(1_000L)
        : CompletableFuture.failedFuture(new IOException("no answer over " + link));
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    return Map.of();
  }

  @Override
  public CompletionStage<String> metrics(String node, Duration timeout) {
    return CompletableFuture.completedFuture("");
  }

  @Override
  public CompletionStage<Void> checkHealth(String node) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  @Override
  public CompletionStage<Void> startAll() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void close() {}
}
