package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import dev.faultline.raft.transport.Handshake.ProtocolException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The outbound side of a peer connection. It sends the handshake, waits for acceptance, and then
 * sends pings for as long as the peer responds.
 */
final class OutboundConnection extends ByteToMessageDecoder {

  private final TransportConfig config;
  private final NodeId peer;
  private final long clusterId;
  private final PeerLink link;
  private final long maxUnansweredPings;
  private @Nullable ScheduledFuture<?> pingTask;

  /**
   * The ping intervals since data was last received. Elapsed time would also count pauses of this
   * process.
   */
  private long unansweredPings;

  private boolean handshakeAccepted;

  /** Whether the connection failed with a rejected handshake, a protocol error or a TLS error. */
  private boolean refused;

  private String closeReason = "the peer closed the connection";

  OutboundConnection(TransportConfig config, NodeId peer, long clusterId, PeerLink link) {
    this.config = config;
    this.peer = peer;
    this.clusterId = clusterId;
    this.link = link;
    this.maxUnansweredPings =
        config.timing().idleTimeout().dividedBy(config.timing().pingInterval());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    ByteBuf hello = context.alloc().ioBuffer();
    new Handshake.Hello(Handshake.VERSION, Handshake.PEER, clusterId, config.self(), peer)
        .write(hello);
    var _ = context.writeAndFlush(hello, context.voidPromise());
    long pingNanos = config.timing().pingInterval().toNanos();
    pingTask =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> pingOrCloseIfSilent(context), pingNanos, pingNanos, TimeUnit.NANOSECONDS);
  }

  private void pingOrCloseIfSilent(ChannelHandlerContext context) {
    if (unansweredPings++ >= maxUnansweredPings) {
      close(context, "no answer for " + config.timing().idleTimeout());
    } else if (handshakeAccepted) {
      PeerFrame ping = new PeerFrame.Ping(System.nanoTime(), 0);
      var _ =
          context.writeAndFlush(FrameCodec.encode(context.alloc(), ping), context.voidPromise());
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    unansweredPings = 0;
    try {
      if (handshakeAccepted) {
        readPong(in);
      } else if (Handshake.readResponse(in)) {
        handshakeAccepted = true;
        link.onConnected(context.channel());
      }
    } catch (ProtocolException e) {
      refused = true;
      in.skipBytes(in.readableBytes());
      close(context, String.valueOf(e.getMessage()));
    }
  }

  private void readPong(ByteBuf in) throws ProtocolException {
    PeerFrame frame = FrameCodec.read(in, FrameCodec.NO_MESSAGES);
    if (frame instanceof PeerFrame.Pong(long sentNanos)) {
      if (sentNanos != PeerFrame.Pong.STILL_READING) {
        link.onPong(System.nanoTime() - sentNanos);
      }
    } else if (frame != null) {
      throw new ProtocolException("a peer that was dialled sends " + frame);
    }
  }

  private void close(ChannelHandlerContext context, String reason) {
    closeReason = reason;
    var _ = context.close();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (handshakeAccepted && context.channel().isWritable()) {
      link.flush();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    String tlsError = TlsErrors.describe(cause);
    refused = refused || tlsError != null;
    close(context, tlsError == null ? String.valueOf(cause.getMessage()) : tlsError);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    if (pingTask != null) {
      pingTask.cancel(false);
    }
    link.onDisconnected(closeReason, refused);
  }
}
