package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.tls.Tls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The addresses on which a node listens and to which it connects, and its timeouts.
 *
 * @param peers the addresses to which this node connects, which may be link proxies. Host names are
 *     resolved again for every attempt.
 */
public record TransportConfig(
    NodeId self,
    ClusterIds cluster,
    InetSocketAddress listen,
    Map<NodeId, InetSocketAddress> peers,
    @Nullable Tls tls,
    Timing timing,
    NodePolicy policy) {

  public TransportConfig {
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    if (peers.containsKey(self)) {
      throw new IllegalArgumentException("peers name " + self + ", the node itself");
    }
  }

  /**
   * The intervals and timeouts of a link.
   *
   * @param idleTimeout how long a connection may go without a response before it is closed
   * @param connectTimeout the connect timeout; short, because only a new attempt quickly detects
   *     that packets are no longer dropped
   * @param maxMessageAge how long a message may wait in the queue before it is dropped
   */
  public record Timing(
      Duration pingInterval,
      Duration idleTimeout,
      Duration connectTimeout,
      Duration retryDelay,
      Duration maxMessageAge) {

    public static final Timing DEFAULT =
        new Timing(
            Duration.ofMillis(100),
            Duration.ofSeconds(2),
            Duration.ofMillis(300),
            Duration.ofMillis(50),
            Duration.ofSeconds(1));
  }

  /**
   * The IDs by which nodes identify their cluster in the handshake.
   *
   * <p>The connecting node first sends {@code membership}, which also depends on the configured
   * members and is the only ID that nodes of the first version know. If that is rejected, it sends
   * {@code cluster}, which does not change when nodes join or leave.
   */
  public record ClusterIds(long cluster, long membership) {

    boolean contains(long id) {
      return id == cluster || id == membership;
    }
  }
}
