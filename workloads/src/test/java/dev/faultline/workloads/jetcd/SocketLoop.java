package dev.faultline.workloads.jetcd;

import dev.faultline.workloads.grpc.ClientLoop;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One thread with real sockets and real time, for clients that are made for a simulated one. */
final class SocketLoop implements ClientLoop, AutoCloseable {

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  final EventLoop thread = loops.next();

  @Override
  public ClientSocket dial(InetSocketAddress server, Listener listener) {
    Connection connection = new Connection(listener);
    connection.channel =
        new Bootstrap()
            .group(thread)
            .channel(NioSocketChannel.class)
            .handler(connection)
            .connect(server)
            .addListener(done -> {
              if (!done.isSuccess()) {
                connection.tellEnd(String.valueOf(done.cause().getMessage()));
              }
            })
            .channel();
    return connection;
  }

  @Override
  public Runnable schedule(Duration delay, Runnable task) {
    var timer = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public void close() {
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private static final class Connection extends SimpleChannelInboundHandler<ByteBuf>
      implements ClientSocket {

    private final Listener listener;
    private @Nullable Channel channel;
    private boolean isOver;

    Connection(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      listener.connected();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
      if (!isOver) {
        listener.received(ByteBufUtil.getBytes(data), data.readableBytes());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      tellEnd("the server closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      tellEnd(String.valueOf(cause.getMessage()));
    }

    void tellEnd(String why) {
      if (!isOver) {
        isOver = true;
        listener.connectionFailed(why);
      }
    }

    @Override
    public void send(byte[] data) {
      var _ = Objects.requireNonNull(channel).writeAndFlush(Unpooled.wrappedBuffer(data));
    }

    @Override
    public void close() {
      isOver = true;
      var _ = Objects.requireNonNull(channel).close();
    }
  }
}
