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
final class DialledConnection extends ByteToMessageDecoder {

  private final TransportConfig config;
  private final NodeId peer;
  private final long clusterNumber;
  private final PeerLink owner;
  private final long silentPings;
  private @Nullable ScheduledFuture<?> pinging;

  /**
   * The ping intervals since data was last received. Elapsed time would also count pauses of this
   * process.
   */
  private long unanswered;

  private boolean welcomed;
  private boolean refused;
  private String why = "the peer closed the connection";

  DialledConnection(TransportConfig config, NodeId peer, long clusterNumber, PeerLink owner) {
    this.config = config;
    this.peer = peer;
    this.clusterNumber = clusterNumber;
    this.owner = owner;
    this.silentPings = config.timing().silence().dividedBy(config.timing().ping());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    ByteBuf hello = context.alloc().ioBuffer();
    new Handshake.Hello(Handshake.VERSION, Handshake.PEER, clusterNumber, config.self(), peer)
        .write(hello);
    var unused = context.writeAndFlush(hello, context.voidPromise());
    long pingNanos = config.timing().ping().toNanos();
    pinging =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> ping(context), pingNanos, pingNanos, TimeUnit.NANOSECONDS);
  }

  private void ping(ChannelHandlerContext context) {
    if (unanswered++ >= silentPings) {
      close(context, "no answer for " + config.timing().silence());
    } else if (welcomed) {
      PeerFrame ping = new PeerFrame.Ping(System.nanoTime(), 0);
      var unused =
          context.writeAndFlush(FrameCodec.encode(context.alloc(), ping), context.voidPromise());
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    unanswered = 0;
    try {
      if (welcomed) {
        readPong(in);
      } else if (Handshake.readWelcome(in)) {
        welcomed = true;
        owner.welcomed(context.channel());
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
      if (sentNanos != PeerFrame.Pong.MORE) {
        owner.answered(System.nanoTime() - sentNanos);
      }
    } else if (frame != null) {
      throw new ProtocolException("a peer that was dialled sends " + frame);
    }
  }

  private void close(ChannelHandlerContext context, String reason) {
    why = reason;
    var unused = context.close();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (welcomed && context.channel().isWritable()) {
      owner.flush();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    String tlsTrouble = TlsTrouble.describe(cause);
    refused = refused || tlsTrouble != null;
    close(context, tlsTrouble == null ? String.valueOf(cause.getMessage()) : tlsTrouble);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    if (pinging != null) {
      pinging.cancel(false);
    }
    owner.ended(why, refused);
  }
}
