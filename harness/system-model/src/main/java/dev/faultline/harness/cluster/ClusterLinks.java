package dev.faultline.harness.cluster;

import com.google.common.collect.ImmutableSet;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The network links between a cluster's nodes, including any proxies or packet filters.
 * Thread-safe.
 */
public interface ClusterLinks extends AutoCloseable {

  /** Returns the address at which {@code node} must connect to each node, including itself. */
  Map<String, InetSocketAddress> peerAddressesFor(String node);

  /**
   * Returns the address at which {@code node} must connect to the client port of each node.
   *
   * @param direct the addresses without proxies
   */
  default Map<String, InetSocketAddress> clientAddressesFor(
      String node, Map<String, InetSocketAddress> direct) {
    return direct;
  }

  /** Returns the SOCKS5 proxy of {@code node}, if the system needs one. */
  default Optional<InetSocketAddress> socksProxyOf(String node) {
    return Optional.empty();
  }

  /** See {@link dev.faultline.nemeses.Cluster#shapeLinks}. */
  CompletionStage<Long> shape(Map<Link, LinkState> states);

  /** See {@link dev.faultline.nemeses.Cluster#probe}. */
  CompletionStage<Long> probe(Link link, int payloadBytes);

  /**
   * See {@link dev.faultline.nemeses.Cluster#probePath}. The default is both directions of {@code
   * link}, because a TCP connection needs both even if its data flows in one.
   */
  default Set<Link> probePath(Link link) {
    return ImmutableSet.of(link, link.reverse());
  }

  /**
   * Lets {@code calls} see the connections that pass through proxies. Does nothing without proxies.
   */
  default void intercept(CallInjector calls) {}

  /** Removes the proxies or packet filters. */
  @Override
  void close();
}
