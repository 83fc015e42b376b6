package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.metrics.Histogram;
import dev.faultline.raft.metrics.Metrics.Counter;
import dev.faultline.raft.tls.Tls;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import dev.faultline.raft.transport.TransportConfig.ClusterNumbers;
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

  private static final long QUEUE_BYTES = 4 << 20;
  private static final int BATCH_BYTES = 64 << 10;

  /** Kept small, so that little stale data waits in the kernel when a link stalls. */
  private static final int SOCKET_BUFFER_BYTES = 256 << 10;

  /**
   * The long retry delay after a rejection. Misconfigurations and bugs do not fix themselves, and
   * attempts are logged.
   */
  private static final Duration REFUSED_PAUSE = Duration.ofSeconds(2);

  private final TransportConfig config;
  private final NodeId peer;
  private final EventLoop loop;
  private final Histogram roundTrips;
  private final PeerQueue queue;
  private final List<Message> batch = new ArrayList<>();
  private final Runnable flush = this::flush;
  private @Nullable Channel dialled;
  private @Nullable Channel connection;

  /** The cluster ID to send in the handshake. See {@link ClusterNumbers}. */
  private long clusterNumber;

  private boolean flushDue;
  private boolean closed;

  /** The reasons already logged during the current outage. Empty while the link works. */
  private final Set<String> outage = new HashSet<>();

  PeerLink(
      TransportConfig config, NodeId peer, EventLoop loop, Histogram roundTrips, Counter dropped) {
    this.config = config;
    this.peer = peer;
    this.loop = loop;
    this.roundTrips = roundTrips;
    this.clusterNumber = config.cluster().membership();
    this.queue =
        new PeerQueue(QUEUE_BYTES, config.timing().messageAge().toNanos(), dropped::increment);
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
      ended("unknown host " + address.getHostString(), false);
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
                Math.toIntExact(config.timing().connect().toMillis()))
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
                                  tls.diallingEngine(address.getHostString(), address.getPort())));
                    }
                    channel
                        .pipeline()
                        .addLast(new DialledConnection(config, peer, clusterNumber, PeerLink.this));
                  }
                })
            .connect(address);
    dialled = attempt.channel();
    attempt.addListener(unused -> {
      if (!attempt.isSuccess()) {
        ended(String.valueOf(attempt.cause().getMessage()), false);
      }
    });
  }

  void welcomed(Channel channel) {
    log.info("connected to {} at {}", peer, channel.remoteAddress());
    outage.clear();
    connection = channel;
    flush();
  }

  void answered(long roundTripNanos) {
    roundTrips.record(roundTripNanos);
  }

  /**
   * Handles a closed connection or a failed attempt. {@code refused} is true if the handshake was
   * rejected.
   */
  void ended(String why, boolean refused) {
    boolean worked = connection != null;
    connection = null;
    if (closed || (worked && !config.policy().keeps(Rule.RECONNECT))) {
      return;
    }
    ClusterNumbers cluster = config.cluster();
    if (refused && clusterNumber == cluster.membership()) {
      clusterNumber = cluster.cluster();
      redialAfter(config.timing().retry());
      return;
    }
    if (outage.add(why)) {
      // Log each reason once, not for every attempt.
      log.info("no connection to {} at {}: {}", peer, config.peers().get(peer), why);
    }
    if (refused) {
      clusterNumber = cluster.membership();
    }
    redialAfter(refused ? REFUSED_PAUSE : config.timing().retry());
  }

  private void redialAfter(Duration pause) {
    var unused = loop.schedule(this::start, pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  void send(Message message) {
    queue.put(message, System.nanoTime());
    if (!flushDue && connection != null) {
      flushDue = true; // Messages queued before the flush runs share its write.
      loop.execute(flush);
    }
  }

  void flush() {
    flushDue = false;
    Channel to = connection;
    if (to == null) {
      return;
    }
    boolean written = false;
    while (to.isWritable()) {
      int sizeBytes = queue.take(batch, BATCH_BYTES, System.nanoTime());
      if (sizeBytes == 0) {
        break;
      }
      write(to, sizeBytes);
      written = true;
    }
    if (written) {
      to.flush();
    }
  }

  private void write(Channel to, int sizeBytes) {
    ByteBuf buffer = to.alloc().ioBuffer(sizeBytes, sizeBytes);
    try {
      ByteBuffer frames = buffer.internalNioBuffer(0, sizeBytes);
      for (Message message : batch) {
        FrameCodec.write(frames, new PeerFrame.Carry(message));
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
    var unused = to.write(buffer.writerIndex(sizeBytes), to.voidPromise());
  }

  void close() {
    closed = true;
    if (dialled != null) {
      var unused = dialled.close();
    }
  }

  /** Resolves a peer's host name, whose address may change between attempts. Stateless. */
  static final class NameLookup {

    private static final String THIS_MACHINE = "localhost";

    private NameLookup() {}

    static boolean isNeeded(InetSocketAddress address) {
      String host = address.getHostString();
      boolean known = !address.isUnresolved() && host.equals(THIS_MACHINE);
      return !known && !NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host);
    }

    static InetSocketAddress lookUp(InetSocketAddress address) {
      return address.isUnresolved() || isNeeded(address)
          ? new InetSocketAddress(address.getHostString(), address.getPort())
          : address;
    }
  }
}
