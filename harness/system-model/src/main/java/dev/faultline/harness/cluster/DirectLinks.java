package dev.faultline.harness.cluster;

import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Links without proxies or packet filters: nodes connect directly to each other's addresses.
 *
 * @param peers each node's peer address, as seen by the other nodes and the harness
 */
public record DirectLinks(SystemDescription system, Map<String, InetSocketAddress> peers)
    implements ClusterLinks {

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  public DirectLinks {
    peers = new LinkedHashMap<>(peers);
  }

  @Override
  public Map<String, InetSocketAddress> peerAddressesFor(String node) {
    return new LinkedHashMap<>(peers);
  }

  /** Fails unless all requested states are healthy, since direct links cannot be degraded. */
  @Override
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    return states.values().stream().allMatch(LinkState.HEALTHY::equals)
        ? CompletableFuture.completedFuture(0L)
        : CompletableFuture.failedFuture(
            new UnsupportedOperationException(
                "cannot partition or shape "
                    + states.keySet()
                    + ", because the nodes connect to each other directly"));
  }

  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    InetSocketAddress peer = peers.get(link.to());
    return peer == null
        ? CompletableFuture.failedFuture(
            new IllegalArgumentException("there is no node '" + link.to() + "'"))
        : system.roleOf(link.to()).probes().probePeer(peer, payloadBytes, PROBE_TIMEOUT);
  }

  @Override
  public Set<Link> probePath(Link link) {
    return Set.of(link);
  }

  @Override
  public void close() {}
}
