package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.metrics.Histogram;
import dev.faultline.raft.metrics.Metrics.Counter;
import dev.faultline.raft.tls.Tls;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import dev.faultline.raft.transport.TransportConfig.ClusterIds;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.resolver.NoopAddressResolverGroup;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the outbound connection to one peer and sends the queued messages. Confined to its
 * event loop.
 */
final class PeerLink {

  private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

  private static final long MAX_QUEUE_BYTES = 4 << 20;
  private static final int BATCH_BYTES = 64 << 10;

  /** Kept small, so that little stale data waits in the kernel when a link stalls. */
  private static final int SOCKET_BUFFER_BYTES = 256 << 10;

  /**
   * The long retry delay after a rejection. Misconfigurations and bugs do not fix themselves, and
   * attempts are logged.
   */
  private static final Duration RETRY_DELAY_AFTER_REFUSAL = Duration.ofSeconds(2);

  private final TransportConfig config;
  private final NodeId peer;
  private final EventLoop loop;
  private final Histogram roundTrips;
  private final PeerQueue queue;
  private final List<Message> batch = new ArrayList<>();
  private final Runnable flush = this::flush;

  /** The channel of the last connection attempt, whether or not it succeeded. */
  private @Nullable Channel latestChannel;

  /** The channel whose handshake was accepted, or null while disconnected. */
  private @Nullable Channel connection;

  /** The cluster ID to send in the handshake. See {@link ClusterIds}. */
  private long clusterId;

  private boolean flushScheduled;
  private boolean closed;

  /** The reasons already logged during the current outage. Empty while the link works. */
  private final Set<String> loggedReasons = new HashSet<>();

  PeerLink(
      TransportConfig config, NodeId peer, EventLoop loop, Histogram roundTrips, Counter dropped) {
    this.config = config;
    this.peer = peer;
    this.loop = loop;
    this.roundTrips = roundTrips;
    this.clusterId = config.cluster().membership();
    this.queue =
        new PeerQueue(
            MAX_QUEUE_BYTES, config.timing().maxMessageAge().toNanos(), dropped::increment);
  }

  void start() {
    InetSocketAddress address = address();
    if (NameLookup.isNeeded(address)) {
      // Resolve the name for every attempt, on another thread because it may block.
      Thread.ofVirtual()
          .start(() -> {
            InetSocketAddress found = NameLookup.lookUp(address);
            loop.execute(() -> dial(found));
          });
    } else {
      dial(address);
    }
  }

  private InetSocketAddress address() {
    InetSocketAddress address = config.peers().get(peer);
    if (address == null) {
      throw new IllegalStateException("no address of " + peer);
    }
    return address;
  }

  private void dial(InetSocketAddress address) {
    if (closed) {
      return;
    }
    if (address.isUnresolved()) {
      onDisconnected("unknown host " + address.getHostString(), false);
      return;
    }
    ChannelFuture attempt =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .resolver(NoopAddressResolverGroup.INSTANCE)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                Math.toIntExact(config.timing().connectTimeout().toMillis()))
            .option(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(BATCH_BYTES / 2, BATCH_BYTES))
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    Tls tls = config.tls();
                    if (tls != null) {
                      channel
                          .pipeline()
                          .addLast(
                              new SslHandler(
                                  tls.clientEngine(address.getHostString(), address.getPort())));
                    }
                    channel
                        .pipeline()
                        .addLast(new OutboundConnection(config, peer, clusterId, PeerLink.this));
                  }
                })
            .connect(address);
    latestChannel = attempt.channel();
    attempt.addListener(_ -> {
      if (!attempt.isSuccess()) {
        onDisconnected(String.valueOf(attempt.cause().getMessage()), false);
      }
    });
  }

  void onConnected(Channel channel) {
    log.info("connected to {} at {}", peer, channel.remoteAddress());
    loggedReasons.clear();
    connection = channel;
    flush();
  }

  void onPong(long roundTripNanos) {
    roundTrips.record(roundTripNanos);
  }

  /**
   * Handles a closed connection or a failed attempt. {@code refused} is true if the handshake was
   * rejected.
   */
  void onDisconnected(String reason, boolean refused) {
    boolean wasConnected = connection != null;
    connection = null;
    if (closed || (wasConnected && !config.policy().keeps(Rule.RECONNECT))) {
      return;
    }
    ClusterIds cluster = config.cluster();
    if (refused && clusterId == cluster.membership()) {
      clusterId = cluster.cluster();
      redialAfter(config.timing().retryDelay());
      return;
    }
    if (loggedReasons.add(reason)) {
      // Log each reason once, not for every attempt.
      log.info("no connection to {} at {}: {}", peer, config.peers().get(peer), reason);
    }
    if (refused) {
      clusterId = cluster.membership();
    }
    redialAfter(refused ? RETRY_DELAY_AFTER_REFUSAL : config.timing().retryDelay());
  }

  private void redialAfter(Duration delay) {
    var _ = loop.schedule(this::start, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  void send(Message message) {
    queue.put(message, System.nanoTime());
    if (!flushScheduled && connection != null) {
      flushScheduled = true; // Messages queued before the flush runs share its write.
      loop.execute(flush);
    }
  }

  void flush() {
    flushScheduled = false;
    Channel channel = connection;
    if (channel == null) {
      return;
    }
    boolean written = false;
    while (channel.isWritable()) {
      int sizeBytes = queue.drainTo(batch, BATCH_BYTES, System.nanoTime());
      if (sizeBytes == 0) {
        break;
      }
      writeBatch(channel, sizeBytes);
      written = true;
    }
    if (written) {
      channel.flush();
    }
  }

  private void writeBatch(Channel channel, int sizeBytes) {
    ByteBuf buffer = channel.alloc().ioBuffer(sizeBytes, sizeBytes);
    try {
      ByteBuffer frames = buffer.internalNioBuffer(0, sizeBytes);
      for (Message message : batch) {
        FrameCodec.write(frames, new PeerFrame.Data(message));
      }
    } catch (RuntimeException | Error e) {
      // Serialization failed or memory ran out. The messages are lost, which the protocol
      // tolerates.
      buffer.release();
      log.error("messages to {} are lost", peer, e);
      return;
    } finally {
      batch.clear();
    }
    var _ = channel.write(buffer.writerIndex(sizeBytes), channel.voidPromise());
  }

  void close() {
    closed = true;
    if (latestChannel != null) {
      var _ = latestChannel.close();
    }
  }

  /** Resolves a peer's host name, whose address may change between attempts. Stateless. */
  static final class NameLookup {

    private static final String LOCALHOST = "localhost";

    private NameLookup() {}

    static boolean isNeeded(InetSocketAddress address) {
      String host = address.getHostString();
      boolean isResolvedLocalhost = !address.isUnresolved() && host.equals(LOCALHOST);
      return !isResolvedLocalhost
          && !NetUtil.isValidIpV4Address(host)
          && !NetUtil.isValidIpV6Address(host);
    }

    static InetSocketAddress lookUp(InetSocketAddress address) {
      return address.isUnresolved() || isNeeded(address)
          ? new InetSocketAddress(address.getHostString(), address.getPort())
          : address;
    }
  }
}
