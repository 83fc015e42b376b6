package dev.faultline.harness.proxy;

import dev.faultline.nemeses.CallInjector;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.util.function.Function;

/**
 * Applies call faults to the data that one socket of a proxied connection receives, ahead of its
 * {@link Pipe}.
 */
final class CallFaultHandler extends ChannelInboundHandlerAdapter {

  private final Function<ByteBuf, CallInjector.Action> actionForData;

  private CallFaultHandler(Function<ByteBuf, CallInjector.Action> actionForData) {
    this.actionForData = actionForData;
  }

  /**
   * Adds a filter to both sockets. Must be called before their pipes are added.
   *
   * @param register registers the connection with the injector, given an action that resets it
   */
  static void install(
      SocketChannel client,
      SocketChannel server,
      Function<Runnable, CallInjector.Connection> register) {
    Runnable reset =
        () -> {
          Pipe.reset(client);
          Pipe.reset(server);
        };
    CallInjector.Connection calls = register.apply(() -> client.eventLoop().execute(reset));
    client
        .pipeline()
        .addLast(new CallFaultHandler(data -> calls.request(data.nioBuffer(), System.nanoTime())));
    server.pipeline().addLast(new CallFaultHandler(_ -> calls.reply()));
    var _ = client.closeFuture().addListener(closed -> calls.closed());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf data = (ByteBuf) message;
    CallInjector.Action action = actionForData.apply(data);
    if (!action.forwards()) {
      data.release();
      return;
    }
    if (action.delayNanos() > 0) {
      context.fireUserEventTriggered(new Pipe.DelayEvent(action.delayNanos()));
    }
    context.fireChannelRead(data);
  }
}
