package dev.faultline.harness.docker;

import com.google.common.collect.Maps;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Links whose faults are injected by a packet filter. Nodes connect to each other directly.
 *
 * <p>When a partition is healed, the stalled connections across it are reset. Otherwise TCP's
 * exponential backoff would delay retransmission for about as long as the partition had lasted.
 */
final class FilteredLinks implements ClusterLinks {

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RESET_TIMEOUT = Duration.ofSeconds(3);

  private final PacketFilter filter;
  private final Map<String, Pod> pods;
  private final Executor workers;
  private final Runnable onFault;

  // Guarded by this.
  private Map<Link, LinkState> appliedStates = Map.of();
  private CompletableFuture<?> lastFilterUpdate = CompletableFuture.completedFuture(null);

  /**
   * Creates the links between {@code pods}.
   *
   * @param filter a filter that is already installed
   * @param onFault called before a link is degraded
   */
  FilteredLinks(PacketFilter filter, Map<String, Pod> pods, Executor workers, Runnable onFault) {
    this.onFault = onFault;
    this.filter = filter;
    this.pods = pods;
    this.workers = workers;
  }

  @Override
  public Map<String, InetSocketAddress> peerAddressesFor(String node) {
    return Maps.transformValues(pods, Pod::probeAddress);
  }

  /**
   * Applies {@code states} to all links atomically, in one nftables transaction. The next change
   * waits for this transaction but not for the connection resets, which take seconds if an agent
   * does not respond.
   */
  @Override
  public synchronized CompletionStage<Long> shape(Map<Link, LinkState> states) {
    Map<Link, LinkState> desired = new LinkedHashMap<>(states);
    if (!states.isEmpty()) {
      onFault.run();
    }
    CompletableFuture<Set<Link>> edit =
        lastFilterUpdate.handle((_, _) -> desired).thenApplyAsync(this::applyStates, workers);
    lastFilterUpdate = edit;
    return edit.thenCompose(this::resetConnections).minimalCompletionStage();
  }

  /** Updates the packet filter, and returns the links that were cut and no longer are. */
  private Set<Link> applyStates(Map<Link, LinkState> desired) {
    try {
      filter.applyLinkStates(desired);
    } catch (IOException e) {
      throw new CompletionException(e.getMessage(), e);
    }
    Map<Link, LinkState> before;
    synchronized (this) {
      before = appliedStates;
      appliedStates = desired;
    }
    Set<Link> healed = new LinkedHashSet<>();
    before.forEach((link, state) -> {
      if (state.cut() && !desired.getOrDefault(link, LinkState.HEALTHY).cut()) {
        healed.add(link);
      }
    });
    return healed;
  }

  /**
   * Resets the connections on both ends of the {@code healed} links, and no others. Failures are
   * ignored: a node whose agent does not respond because it is disconnected has nothing to reset.
   */
  private CompletionStage<Long> resetConnections(Set<Link> healed) {
    Set<Link> bothDirections = new LinkedHashSet<>(healed);
    healed.forEach(link -> bothDirections.add(link.reverse()));
    CompletableFuture<?>[] resets =
        bothDirections.stream()
            .map(direction ->
                BlockingProbe.ask(
                        () -> {
                          pod(direction.from())
                              .resetConnections(pod(direction.to()), RESET_TIMEOUT);
                          return direction;
                        })
                    .handle((_, _) -> "")
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(resets).thenApply(_ -> 0L);
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return BlockingProbe.ask(
        () -> pod(link.from()).agent().probe(pod(link.to()).probeAddress(), PROBE_TIMEOUT));
  }

  private Pod pod(String node) {
    return Objects.requireNonNull(pods.get(node), node);
  }

  /** Does nothing. {@link DockerSweeper} removes the filter with the run's other resources. */
  @Override
  public void close() {}
}
