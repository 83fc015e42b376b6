package dev.faultline.harness.ssh;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Injects network faults between hosts. The receiving host drops packets, and the sending host
 * delays them. Only the nodes' own traffic is affected; see {@link HostRules}.
 *
 * <p>A one-way partition also drops TCP acknowledgements, so it soon blocks both directions of a
 * connection.
 */
final class HostLinks implements ClusterLinks {

  private static final int PROBE_TIMEOUT_SECONDS = 1;
  private static final String PING_TIMEOUT_SECONDS = "10";

  /** A host that takes longer to list its node's ports is assumed to have the same as before. */
  private static final long PORTS_TIMEOUT_SECONDS = 3;

  /** Slightly less than the largest possible ping. */
  private static final int MAX_PING_BYTES = 60_000;

  private final Map<String, SshHost> hosts;
  private final Map<String, InetSocketAddress> peers;

  /** Changed only by edits, which run one after the other. */
  private volatile HostRules rules;

  // Guarded by this.
  private Map<Link, LinkState> appliedStates = Map.of();
  private CompletableFuture<?> lastEdit = CompletableFuture.completedFuture(null);

  /**
   * Creates links that are all healthy.
   *
   * @param peers where each node listens for its peers
   * @param ports all ports that Faultline has assigned to the nodes
   */
  HostLinks(Map<String, SshHost> hosts, Map<String, InetSocketAddress> peers, Set<Integer> ports) {
    this.hosts = hosts;
    this.peers = peers;
    this.rules = new HostRules(Maps.toMap(peers.keySet(), this::address), ports, Map.of());
  }

  @Override
  public Map<String, InetSocketAddress> peerAddressesFor(String node) {
    return new LinkedHashMap<>(peers);
  }

  /**
   * Applies {@code states} to the links. Each host replaces all of its packet filter rules
   * atomically.
   */
  @Override
  public synchronized CompletionStage<Long> shape(Map<Link, LinkState> states) {
    Map<Link, LinkState> before = appliedStates;
    Map<Link, LinkState> desired = new LinkedHashMap<>(states);
    appliedStates = desired;
    return enqueueEdit(
        () -> observePorts(desired).thenCompose(next -> sendChangedRules(next, before, desired)));
  }

  /** Finds ports that a node has opened in addition to the assigned ones, such as Erlang's. */
  private CompletableFuture<HostRules> observePorts(Map<Link, LinkState> desired) {
    if (desired.values().stream().allMatch(LinkState.HEALTHY::equals)) {
      return CompletableFuture.completedFuture(rules);
    }
    Map<String, List<String>> ports = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> replies = new ArrayList<>();
    hosts.forEach((node, host) ->
        replies.add(
            host.request("node_ports")
                .exceptionally(_ -> "")
                .completeOnTimeout("", PORTS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenAccept(reply ->
                    ports.put(node, Splitter.on(' ').omitEmptyStrings().splitToList(reply)))));
    return allOf(replies).thenApply(_ -> rules.withObservedPorts(ports));
  }

  /** Sends requests only to the hosts whose rules change. */
  private CompletableFuture<Void> sendChangedRules(
      HostRules next, Map<Link, LinkState> before, Map<Link, LinkState> desired) {
    HostRules previous = rules;
    rules = next;
    List<CompletableFuture<?>> replies = new ArrayList<>();
    hosts.forEach((node, host) -> {
      List<String> filter =
          next.filterRequest(
              host.nftTableName(), node, desired, healedPeers(node, before, desired));
      if (!filter.equals(previous.filterRequest(host.nftTableName(), node, before, Set.of()))) {
        replies.add(send(host, filter));
      }
      List<String> shape = next.shapeRequest(node, desired);
      if (!shape.equals(previous.shapeRequest(node, before))) {
        replies.add(send(host, shape));
      }
    });
    return allOf(replies);
  }

  /** Installs the current rules again on a host that has rebooted. */
  synchronized void restore(String node) {
    Map<Link, LinkState> desired = appliedStates;
    SshHost host = host(node);
    var _ =
        enqueueEdit(() ->
            allOf(
                List.of(
                    send(host, rules.filterRequest(host.nftTableName(), node, desired, Set.of())),
                    send(host, rules.shapeRequest(node, desired)))));
  }

  /**
   * Starts {@code change} when the previous one has finished or failed. The result is always 0,
   * because the skew between links is not measured.
   */
  private CompletionStage<Long> enqueueEdit(Supplier<CompletableFuture<Void>> change) {
    CompletableFuture<Void> edit = lastEdit.handle((_, _) -> change).thenCompose(Supplier::get);
    lastEdit = edit;
    return edit.thenApply(_ -> 0L);
  }

  private static CompletableFuture<?> send(SshHost host, List<String> request) {
    return host.request(request.toArray(String[]::new));
  }

  private static CompletableFuture<Void> allOf(List<CompletableFuture<?>> replies) {
    return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new));
  }

  /** Returns the peers whose links to or from {@code node} are no longer cut. */
  private static Set<String> healedPeers(
      String node, Map<Link, LinkState> before, Map<Link, LinkState> after) {
    Set<String> healed = new LinkedHashSet<>();
    before.forEach((link, state) -> {
      if (state.cut() && !after.getOrDefault(link, LinkState.HEALTHY).cut()) {
        if (link.to().equals(node)) {
          healed.add(link.from());
        } else if (link.from().equals(node)) {
          healed.add(link.to());
        }
      }
    });
    return healed;
  }

  /**
   * Opens a connection, or sends pings if there is a payload. A refused connection counts as a
   * success, because the refusal has crossed the link.
   */
  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    InetSocketAddress peer = Objects.requireNonNull(peers.get(link.to()), link.to());
    String address = address(link.to());
    if (payloadBytes > 0) {
      int packets = Math.ceilDiv(payloadBytes, MAX_PING_BYTES);
      return host(link.from())
          .request(
              "probe_bandwidth",
              address,
              Integer.toString(packets),
              Integer.toString(payloadBytes / packets),
              PING_TIMEOUT_SECONDS)
          .thenApply(reply -> parseRoundTripNanos(reply, peer, TimeUnit.MILLISECONDS.toNanos(1)));
    }
    return host(link.from())
        .request(
            "probe_port",
            address,
            Integer.toString(peer.getPort()),
            Long.toString(PROBE_TIMEOUT_SECONDS + maxRoundTripDelay(link).toSeconds()))
        .thenApply(reply -> parseRoundTripNanos(reply, peer, TimeUnit.MILLISECONDS.toNanos(10)));
  }

  /** Returns the longest round trip that the injected delays can cause. */
  private synchronized Duration maxRoundTripDelay(Link link) {
    Duration sum = Duration.ZERO;
    for (Link direction : List.of(link, link.reverse())) {
      LinkState state = appliedStates.getOrDefault(direction, LinkState.HEALTHY);
      sum = sum.plus(state.latency()).plus(state.jitter());
    }
    return sum;
  }

  private static long parseRoundTripNanos(
      String reply, InetSocketAddress peer, long nanosPerReplyUnit) {
    if (reply.matches("\\d+")) {
      return Long.parseLong(reply) * nanosPerReplyUnit;
    }
    throw new CompletionException(
        reply.equals("timeout")
            ? new SocketTimeoutException(NodeAddresses.text(peer) + " did not respond")
            : new IOException(reply));
  }

  private String address(String node) {
    return Objects.requireNonNull(peers.get(node), node).getAddress().getHostAddress();
  }

  private SshHost host(String node) {
    return Objects.requireNonNull(hosts.get(node), node);
  }

  /** Does nothing. Each host removes its rules when it cleans up the run. */
  @Override
  public void close() {}
}
