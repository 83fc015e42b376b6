package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import dev.faultline.raft.transport.Handshake.ProtocolException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

final class PeerAcceptor {

  private static final int BACKLOG = 64;
  private static final int SOCKET_BUFFER_BYTES = 256 << 10;

  private static final int MIN_READ_BYTES = 4 << 10;

  /** The idle timeout. A live peer pings ten times per second. */
  private static final int IDLE_SECONDS = 15;

  private final Channel server;
  private final ChannelGroup connections;

  PeerAcceptor(
      TransportConfig config,
      EventLoop loop,
      Function<ByteBuffer, Message> messageDecoder,
      BiConsumer<NodeId, Message> handler)
      throws IOException {
    connections = new DefaultChannelGroup(loop);
    var warnings = new ConnectionWarnings();
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop, loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
            // Lets a killed node rebind its port immediately.
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            // Netty sizes the buffer by recent messages, so without this minimum a longer one would
            // take two reads.
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(
                    MIN_READ_BYTES, MIN_READ_BYTES, SOCKET_BUFFER_BYTES))
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    connections.add(connection);
                    if (config.tls() != null) {
                      connection
                          .pipeline()
                          .addLast(new TlsCheck(warnings))
                          .addLast(new SslHandler(config.tls().serverEngine()));
                    }
                    connection
                        .pipeline()
                        .addLast(new ReadTimeoutHandler(IDLE_SECONDS, TimeUnit.SECONDS))
                        .addLast(new AcceptedConnection(config, messageDecoder, handler, warnings));
                  }
                })
            .bind(config.listen())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw bindFailure(bound.cause(), config.listen());
    }
    server = bound.channel();
  }

  private static IOException bindFailure(Throwable cause, InetSocketAddress listen) {
    if (!(cause instanceof BindException)) {
      return new IOException(cause);
    }
    String address = listen.getHostString() + ":" + listen.getPort();
    var failure =
        new BindException("cannot listen for peers on " + address + ": " + cause.getMessage());
    failure.initCause(cause);
    return failure;
  }

  InetSocketAddress localAddress() {
    return (InetSocketAddress) server.localAddress();
  }

  void start() {
    server.config().setAutoRead(true);
  }

  void close() {
    server.close().awaitUninterruptibly();
    connections.close().awaitUninterruptibly();
  }

  private static final class AcceptedConnection extends ByteToMessageDecoder {

    private static final Logger log = LoggerFactory.getLogger(AcceptedConnection.class);

    private enum State {
      NEW,
      ACCEPTED,
      REFUSED
    }

    private final TransportConfig config;
    private final Function<ByteBuffer, Message> messageDecoder;
    private final BiConsumer<NodeId, Message> handler;
    private final ConnectionWarnings warnings;
    private final long pingIntervalNanos;
    private State state = State.NEW;

    /** The time of the last response to the connecting side. */
    private long lastResponseNanos;

    /** The connecting peer, or null for a probe. */
    private @Nullable NodeId from;

    AcceptedConnection(
        TransportConfig config,
        Function<ByteBuffer, Message> messageDecoder,
        BiConsumer<NodeId, Message> handler,
        ConnectionWarnings warnings) {
      this.config = config;
      this.messageDecoder = messageDecoder;
      this.handler = handler;
      this.warnings = warnings;
      this.pingIntervalNanos = config.timing().pingInterval().toNanos();
    }

    /** Reports to the peer that its data is arriving, even if a frame takes long to complete. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
      if (state == State.ACCEPTED
          && from != null
          && System.nanoTime() - lastResponseNanos > pingIntervalNanos) {
        sendPong(context, PeerFrame.Pong.STILL_READING);
      }
      super.channelReadComplete(context);
    }

    private void sendPong(ChannelHandlerContext context, long token) {
      lastResponseNanos = System.nanoTime();
      ByteBuf pong = FrameCodec.encode(context.alloc(), new PeerFrame.Pong(token));
      var _ = context.writeAndFlush(pong, context.voidPromise());
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      try {
        switch (state) {
          case NEW -> handleHello(context, readHello(in));
          case ACCEPTED -> handleFrame(context, FrameCodec.read(in, messageDecoder));
          case REFUSED -> in.skipBytes(in.readableBytes());
        }
      } catch (ProtocolException e) {
        if (state == State.NEW) {
          warnings.warn(context.channel().remoteAddress(), "refused: " + e.getMessage());
        } else {
          log.warn("closed {}: {}", context.channel().remoteAddress(), e.getMessage());
        }
        state = State.REFUSED;
        var _ = context.close();
      }
    }

    private static Handshake.@Nullable Hello readHello(ByteBuf in) throws ProtocolException {
      if (in.getByte(in.readerIndex()) == TlsCheck.HANDSHAKE) {
        throw new ProtocolException("it speaks TLS, and this node does not");
      }
      return Handshake.Hello.read(in);
    }

    private void handleHello(ChannelHandlerContext context, Handshake.@Nullable Hello hello) {
      if (hello == null) {
        return; // The hello is incomplete.
      }
      String refusal = refusalReason(hello);
      state = refusal.isEmpty() ? State.ACCEPTED : State.REFUSED;
      from = hello.purpose() == Handshake.PROBE ? null : hello.from();
      ByteBuf response = context.alloc().ioBuffer();
      Handshake.writeResponse(response, refusal);
      lastResponseNanos = System.nanoTime();
      if (refusal.isEmpty()) {
        warnIfMembersDiffer(context, hello);
        var _ = context.writeAndFlush(response, context.voidPromise());
      } else {
        warnings.warn(context.channel().remoteAddress(), "refused: " + refusal);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
      }
    }

    /**
     * Warns if the peer is configured with different members. That is allowed because the
     * membership may change, but nodes that use different memberships compute different majorities.
     */
    private void warnIfMembersDiffer(ChannelHandlerContext context, Handshake.Hello hello) {
      if (from != null && hello.clusterId() != config.cluster().membership()) {
        warnings.warn(
            context.channel().remoteAddress(), from + " was told other members than this node");
      }
    }

    /** Returns why the connection must be rejected, or an empty string to accept it. */
    private String refusalReason(Handshake.Hello hello) {
      if (hello.version() != Handshake.VERSION) {
        return "version %d is spoken here, not %d".formatted(Handshake.VERSION, hello.version());
      }
      if (hello.to() != null && !hello.to().equals(config.self())) {
        return "this is node %s, not %s".formatted(config.self(), hello.to());
      }
      if (hello.purpose() == Handshake.PROBE) {
        return "";
      }
      if (!config.cluster().contains(hello.clusterId())) {
        return "this is cluster %x, not %x"
            .formatted(config.cluster().membership(), hello.clusterId());
      }
      NodeId peer = hello.from();
      return peer != null && config.peers().containsKey(peer)
          ? ""
          : "node %s is no peer of %s".formatted(peer, config.self());
    }

    private void handleFrame(ChannelHandlerContext context, @Nullable PeerFrame frame)
        throws ProtocolException {
      switch (frame) {
        case null -> {} // The frame is incomplete.
        case PeerFrame.Ping(long token, int _) -> sendPong(context, token);
        case PeerFrame.Pong _ -> throw new ProtocolException("a dialler sends pongs");
        case PeerFrame.Data(var message) -> {
          if (from == null) {
            throw new ProtocolException("a probe sends messages");
          }
          handler.accept(from, message);
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      String tlsError = TlsErrors.describe(cause);
      if (tlsError != null) {
        warnings.warn(context.channel().remoteAddress(), "refused: " + tlsError);
      } else if (cause instanceof IOException
          || cause instanceof ReadTimeoutException
          || TlsErrors.isPeerTimeout(cause)) {
        log.debug("lost {}", context.channel().remoteAddress(), cause);
      } else {
        // The peer reconnects. Its messages are lost, which the protocol tolerates.
        log.error("closed {} after a fault", context.channel().remoteAddress(), cause);
      }
      var _ = context.close();
    }
  }

  /** Logs each distinct warning about incoming connections once, however often they are retried. */
  static final class ConnectionWarnings {

    private static final Logger log = LoggerFactory.getLogger(ConnectionWarnings.class);

    /**
     * Limits the number of distinct warnings, which is otherwise unbounded because they quote
     * remote input.
     */
    private static final int MAX_WARNINGS = 1_000;

    private final Set<String> logged = new HashSet<>();

    void warn(SocketAddress remoteAddress, String warning) {
      if (logged.size() < MAX_WARNINGS && logged.add(warning)) {
        log.warn("{}: {}", remoteAddress, warning);
      }
    }
  }

  /**
   * Closes connections that do not start with a TLS handshake, on which the TLS library would wait
   * for more data.
   */
  private static final class TlsCheck extends ByteToMessageDecoder {

    /** The content type of a TLS handshake record (RFC 8446, section 5.1). */
    static final byte HANDSHAKE = 22;

    private final ConnectionWarnings warnings;

    TlsCheck(ConnectionWarnings warnings) {
      this.warnings = warnings;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.getByte(in.readerIndex()) == HANDSHAKE) {
        context.pipeline().remove(this); // Passes the buffered bytes on.
        return;
      }
      in.skipBytes(in.readableBytes());
      warnings.warn(
          context.channel().remoteAddress(), "refused: it does not speak TLS, as this node does");
      var _ = context.close();
    }
  }
}
