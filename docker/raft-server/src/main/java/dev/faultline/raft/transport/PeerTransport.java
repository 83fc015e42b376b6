package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.metrics.Histogram;
import dev.faultline.raft.metrics.Metrics;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's connections to and from its peers. Thread-safe. The package documentation describes the
 * protocol.
 */
public final class PeerTransport implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(PeerTransport.class);

  private static final double FIRST_ROUND_TRIP_BOUND_SECONDS = 0.0001;
  private static final int ROUND_TRIP_BUCKET_COUNT = 16;

  private final EventLoop loop;
  private final PeerAcceptor acceptor;
  private final Map<NodeId, PeerLink> links = new LinkedHashMap<>();
  private final Set<NodeId> loggedUnknownPeers = ConcurrentHashMap.newKeySet();

  /**
   * Binds the listening socket. No connections are accepted or opened until {@link #start}. {@code
   * messageDecoder} decodes incoming messages.
   */
  public PeerTransport(
      TransportConfig config,
      EventLoop loop,
      Metrics metrics,
      Function<ByteBuffer, Message> messageDecoder,
      BiConsumer<NodeId, Message> handler)
      throws IOException {
    this.loop = loop;
    this.acceptor = new PeerAcceptor(config, loop, messageDecoder, handler);
    for (NodeId peer : config.peers().keySet()) {
      var roundTrips =
          metrics.histogram(
              "etcd_network_peer_round_trip_time_seconds",
              "Round-Trip-Time histogram between peers",
              Map.of("To", peer.name()),
              Histogram.doublingBounds(FIRST_ROUND_TRIP_BOUND_SECONDS, ROUND_TRIP_BUCKET_COUNT));
      var dropped =
          metrics.counter(
              "etcd_network_peer_sent_failures_total",
              "The total number of send failures to peers.",
              Map.of("To", peer.name()));
      links.put(peer, new PeerLink(config, peer, loop, roundTrips, dropped));
    }
  }

  public void start() {
    acceptor.start();
    loop.execute(() -> links.values().forEach(PeerLink::start));
  }

  public InetSocketAddress localAddress() {
    return acceptor.localAddress();
  }

  /**
   * Sends {@code message} to a peer on a best-effort basis, without blocking. Messages to a member
   * whose address is not configured are dropped. Such a member may have been added through another
   * node.
   */
  public void send(NodeId to, Message message) {
    PeerLink link = links.get(to);
    if (link == null) {
      if (loggedUnknownPeers.add(to)) {
        log.warn("{} is a member; name it with --later-members here, too", to);
      }
      return;
    }
    if (loop.inEventLoop()) {
      link.send(message);
    } else {
      loop.execute(() -> link.send(message));
    }
  }

  /** Closes all connections and waits for completion. Must not be called on the event loop. */
  @Override
  public void close() {
    loop.submit(() -> links.values().forEach(PeerLink::close)).awaitUninterruptibly();
    acceptor.close();
  }
}
