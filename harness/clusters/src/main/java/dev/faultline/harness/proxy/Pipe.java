package dev.faultline.harness.proxy;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a proxied connection, which forwards data from its source to its destination as
 * the toxics allow. Both sockets share one event loop, on which all methods run.
 *
 * <p>Toxics can change at any time, and queued data is then subject to the new ones. Data is
 * dropped only by a cut, which also hides the closing of the connection. Healing a cut resets the
 * connection, because a stream with a gap must not be reused or mistaken for a complete one. A
 * half-close is forwarded after all preceding data, and a reset is forwarded as a reset.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the connection.
final class Pipe extends ChannelInboundHandlerAdapter {

  /** A user event that makes pipes re-evaluate their queued data after the toxics have changed. */
  static final Object TOXICS_CHANGED = new Object();

  /** A user event that holds back the data that arrives next. */
  record DelayEvent(long nanos) {}

  /** The maximum number of queued chunks while there is latency; the same as in Toxiproxy. */
  private static final int MAX_DELAYED_CHUNKS = 1024;

  private static final int BACKLOG = 511;
  private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
  private static final double MAX_TRANSMIT_NANOS = 1L << 60;

  /** The maximum lateness of an event loop timer that is compensated for when pacing data. */
  private static final long MAX_TIMER_LAG_NANOS = 1_000_000;

  /**
   * The data from one read. Its jitter is scaled by {@code jitterFactor}, a random factor from -1
   * to 1.
   */
  private record Chunk(ByteBuf data, long arrivedNanos, double jitterFactor) {}

  private final SocketChannel source;
  private final SocketChannel destination;
  private final Supplier<ProxyState> currentState;
  private final ProxyState stateAtAccept;
  private final Function<ProxyState, Toxic.Effect> effectForDirection;
  private final SplittableRandom random;
  private final Queue<Chunk> queue = new ArrayDeque<>();
  private Toxic.Effect effect = Toxic.Effect.NONE;
  private @Nullable Future<?> scheduledForward;

  /** The size of the next piece to write; 0 if it has not been chosen yet. */
  private int pieceBytes;

  /** The earliest time at which the next piece may start. */
  private long nextSendNanos = Long.MIN_VALUE;

  private boolean sourceAtEof;
  private boolean sourceWasReset;
  private boolean closeForwarded;

  /** The pipe for the opposite direction. */
  private @Nullable Pipe reverse;

  private Pipe(
      SocketChannel source,
      SocketChannel destination,
      Supplier<ProxyState> currentState,
      ProxyState stateAtAccept,
      Function<ProxyState, Toxic.Effect> effectForDirection,
      SplittableRandom random) {
    this.source = source;
    this.destination = destination;
    this.currentState = currentState;
    this.stateAtAccept = stateAtAccept;
    this.effectForDirection = effectForDirection;
    this.random = random;
  }

  /**
   * Listens on {@code address}, and passes each accepted connection to {@code onAccept} on its
   * event loop.
   *
   * @param openChannels tracks the listening and accepted channels until they are closed
   * @throws IOException if the address cannot be bound
   */
  static Channel listen(
      EventLoopGroup loops,
      InetSocketAddress address,
      ChannelGroup openChannels,
      Consumer<SocketChannel> onAccept)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel client) {
                    openChannels.add(client);
                    onAccept.accept(client);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    openChannels.add(bound.channel());
    return bound.channel();
  }

  /**
   * Opens a connection to {@code server} for {@code client}, whose reading is suspended in the
   * meantime.
   */
  static ChannelFuture dial(
      SocketChannel client, InetSocketAddress server, ChannelGroup openChannels) {
    client.config().setAutoRead(false);
    return new Bootstrap()
        .group(client.eventLoop())
        .channel(NioSocketChannel.class)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        .handler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                openChannels.add(channel);
              }
            })
        .connect(server);
  }

  /**
   * Starts forwarding in both directions.
   *
   * @param stateAtAccept the state of the proxy when it accepted {@code client}
   */
  static void startForwarding(
      SocketChannel client,
      SocketChannel server,
      Supplier<ProxyState> currentState,
      ProxyState stateAtAccept,
      SplittableRandom random) {
    Pipe toServer =
        new Pipe(client, server, currentState, stateAtAccept, ProxyState::upstream, random.split());
    Pipe reverse =
        new Pipe(
            server, client, currentState, stateAtAccept, ProxyState::downstream, random.split());
    toServer.reverse = reverse;
    reverse.reverse = toServer;
    client.pipeline().addLast(toServer);
    server.pipeline().addLast(reverse);
    client.config().setAutoRead(true);
    server.config().setAutoRead(true);
    if (!client.isOpen()) {
      server.close(); // The client disconnected in the meantime.
    }
    toServer.forward(); // A cut may have ended while the server was being dialled.
  }

  /** Closes a connection so that the kernel sends RST instead of FIN, and drops what is unsent. */
  static void reset(SocketChannel socket) {
    if (socket.isOpen()) {
      try {
        socket.config().setSoLinger(0);
      } catch (ChannelException e) {
        // The peer has reset the connection, after which macOS rejects socket options.
      }
      socket.close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object data) {
    queue.add(new Chunk((ByteBuf) data, System.nanoTime(), random.nextDouble(-1, 1)));
    forward();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      sourceAtEof = true;
    } else if (event instanceof DelayEvent(long nanos)) {
      nextSendNanos = Math.max(nextSendNanos, System.nanoTime() + nanos);
    }
    forward();
    if (reverse != null && !destination.isOpen()) {
      reverse.forward(); // Its closed source no longer receives toxic changes.
    }
  }

  /** Resumes the opposite direction, which may have been waiting for buffer space. */
  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (reverse != null && source.isWritable()) {
      reverse.forward();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    sourceWasReset = true;
    source.close();
  }

  /**
   * Handles the closing of the source. Without a preceding end of stream, the source was reset,
   * which a write may have detected.
   */
  @Override
  public void channelInactive(ChannelHandlerContext context) {
    sourceWasReset |= !sourceAtEof;
    sourceAtEof = true;
    forward();
    if (reverse != null) {
      reverse.forward();
    }
  }

  /** Writes the queued pieces that the current toxics allow, and schedules itself for the rest. */
  private void forward() {
    ProxyState state = currentState.get();
    if (state.cutEndedSince(stateAtAccept)) {
      discardQueued();
      reset(source);
      reset(destination);
      return;
    }
    Toxic.Effect currentEffect = effectForDirection.apply(state);
    if (!currentEffect.equals(effect)) {
      effect = currentEffect;
      pieceBytes = 0;
    }
    if (!destination.isOpen()) {
      discardQueued();
      return;
    }
    if (scheduledForward != null) {
      scheduledForward.cancel(false);
      scheduledForward = null;
    }
    if (effect.cut()) {
      discardQueued();
    } else if (effect.reset() && !queue.isEmpty()) {
      reset(destination);
      reset(source);
      return;
    }
    while (!queue.isEmpty() && destination.isWritable()) {
      long waitNanos = nanosUntilNextPiece(queue.element());
      if (waitNanos > 0) {
        scheduledForward =
            source.eventLoop().schedule(this::forward, waitNanos, TimeUnit.NANOSECONDS);
        break;
      }
      ByteBuf data = queue.element().data();
      destination.write(data.readRetainedSlice(pieceBytes));
      pieceBytes = 0;
      nextSendNanos =
          System.nanoTime() + Math.max(waitNanos, -MAX_TIMER_LAG_NANOS) + effect.pauseNanos();
      if (!data.isReadable()) {
        queue.remove();
        data.release();
      }
      destination.flush(); // Flush each piece. This may re-enter, so all state is updated first.
    }
    source
        .config()
        .setAutoRead(queue.size() < (effect.latencyNanos() > 0 ? MAX_DELAYED_CHUNKS : 1));
    if (sourceAtEof && queue.isEmpty() && !state.isCut()) {
      if (!closeForwarded) {
        closeForwarded = true;
        destination.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> forwardClose());
      } else if (!source.isOpen()) {
        reset(destination);
      }
    }
  }

  private long nanosUntilNextPiece(Chunk chunk) {
    if (pieceBytes == 0) {
      pieceBytes = effect.nextPieceBytes(chunk.data().readableBytes(), random);
    }
    long delay = effect.latencyNanos() + (long) (chunk.jitterFactor() * effect.jitterNanos());
    long startNanos = Math.max(chunk.arrivedNanos() + Math.max(0, delay), nextSendNanos);
    double transmitNanos = Math.min(pieceBytes * effect.nanosPerByte(), MAX_TRANSMIT_NANOS);
    return startNanos + (long) transmitNanos - System.nanoTime();
  }

  private void forwardClose() {
    if (sourceWasReset) {
      reset(source);
      reset(destination);
      return;
    }
    destination.shutdownOutput();
    if (source.isOutputShutdown()) {
      source.close();
      destination.close();
    }
  }

  private void discardQueued() {
    queue.forEach(chunk -> chunk.data().release());
    queue.clear();
  }
}
