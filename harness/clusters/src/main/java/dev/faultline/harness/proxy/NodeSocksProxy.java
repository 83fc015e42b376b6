package dev.faultline.harness.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.socksx.v5.DefaultSocks5CommandResponse;
import io.netty.handler.codec.socksx.v5.DefaultSocks5InitialResponse;
import io.netty.handler.codec.socksx.v5.Socks5AddressType;
import io.netty.handler.codec.socksx.v5.Socks5AuthMethod;
import io.netty.handler.codec.socksx.v5.Socks5CommandRequest;
import io.netty.handler.codec.socksx.v5.Socks5CommandRequestDecoder;
import io.netty.handler.codec.socksx.v5.Socks5CommandStatus;
import io.netty.handler.codec.socksx.v5.Socks5CommandType;
import io.netty.handler.codec.socksx.v5.Socks5InitialRequest;
import io.netty.handler.codec.socksx.v5.Socks5InitialRequestDecoder;
import io.netty.handler.codec.socksx.v5.Socks5Message;
import io.netty.handler.codec.socksx.v5.Socks5ServerEncoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A SOCKS5 server through which <em>one</em> node reaches its peers, so that the origin of each
 * connection is known.
 *
 * <p>All nodes on a host share its addresses and use the same address for a peer, so a connection
 * alone does not identify its sender. With one SOCKS5 server per node, the server identifies the
 * sender and the request identifies the receiver. The connection is then routed to the link proxy
 * for that pair.
 *
 * <p>The node needs only an ordinary proxy setting. For example, etcd started with {@code
 * HTTP_PROXY=socks5://127.0.0.1:PORT} connects to {@code http://n2.test:2380} through it, and that
 * name need not exist. Go's clients bypass a proxy only for the loopback host.
 *
 * <p>Supports only CONNECT, without authentication. Thread-safe.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc1928">RFC 1928</a>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the connection.
public final class NodeSocksProxy implements AutoCloseable {

  private final Function<InetSocketAddress, Optional<InetSocketAddress>> routes;
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("socks", true), NioIoHandler.newFactory());
  private final ChannelGroup openChannels =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final Channel listener;

  /**
   * Starts listening.
   *
   * @param listenOn the listen address; port 0 selects any free port
   * @param routes maps an unresolved destination to its real address, usually a link proxy, or to
   *     empty if the connection is forbidden. Must not block
   * @throws IOException if the address cannot be bound
   */
  public NodeSocksProxy(
      InetSocketAddress listenOn, Function<InetSocketAddress, Optional<InetSocketAddress>> routes)
      throws IOException {
    this.routes = routes;
    try {
      this.listener = Pipe.listen(loop, listenOn, openChannels, this::installHandshakeHandlers);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  boolean hasConnections() {
    return openChannels.stream().anyMatch(SocketChannel.class::isInstance);
  }

  /**
   * Stops listening, closes every connection, and waits for the event loop to terminate.
   * Idempotent.
   */
  @Override
  public void close() {
    loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private void installHandshakeHandlers(SocketChannel client) {
    client
        .pipeline()
        .addLast(
            Socks5ServerEncoder.DEFAULT,
            new Socks5InitialRequestDecoder(),
            new Socks5CommandRequestDecoder(),
            new Handshake(client));
  }

  /**
   * Performs the SOCKS5 handshake: connects the client to its destination, or replies with an
   * error.
   */
  private final class Handshake extends SimpleChannelInboundHandler<Socks5Message> {

    private final SocketChannel client;

    Handshake(SocketChannel client) {
      this.client = client;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Socks5Message message) {
      if (message.decoderResult().isFailure()) {
        client.close();
      } else if (message instanceof Socks5InitialRequest greeting) {
        boolean accepts = greeting.authMethods().contains(Socks5AuthMethod.NO_AUTH);
        ChannelFuture reply =
            client.writeAndFlush(
                new DefaultSocks5InitialResponse(
                    accepts ? Socks5AuthMethod.NO_AUTH : Socks5AuthMethod.UNACCEPTED));
        if (!accepts) {
          reply.addListener(ChannelFutureListener.CLOSE);
        }
      } else if (message instanceof Socks5CommandRequest request) {
        connect(request);
      }
    }

    /**
     * Closes the connection if the client shuts down its output before completing the handshake.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      client.close();
    }

    private void connect(Socks5CommandRequest request) {
      if (!request.type().equals(Socks5CommandType.CONNECT)) {
        refuse(Socks5CommandStatus.COMMAND_UNSUPPORTED);
        return;
      }
      routes
          .apply(InetSocketAddress.createUnresolved(request.dstAddr(), request.dstPort()))
          .ifPresentOrElse(
              route ->
                  Pipe.dial(client, route, openChannels)
                      .addListener((ChannelFuture connection) -> {
                        if (connection.isSuccess()) {
                          completeHandshakeAndForward((SocketChannel) connection.channel());
                        } else {
                          refuse(Socks5CommandStatus.CONNECTION_REFUSED);
                        }
                      }),
              () -> refuse(Socks5CommandStatus.FORBIDDEN));
    }

    private void refuse(Socks5CommandStatus status) {
      sendReply(status).addListener(ChannelFutureListener.CLOSE);
    }

    private ChannelFuture sendReply(Socks5CommandStatus status) {
      return client.writeAndFlush(new DefaultSocks5CommandResponse(status, Socks5AddressType.IPv4));
    }

    private void completeHandshakeAndForward(SocketChannel server) {
      sendReply(Socks5CommandStatus.SUCCESS);
      List<ChannelHandler> handshakeHandlers = List.copyOf(client.pipeline().toMap().values());
      Pipe.startForwarding(
          client, server, () -> ProxyState.NO_TOXICS, ProxyState.NO_TOXICS, new SplittableRandom());
      handshakeHandlers.forEach(client.pipeline()::remove);
    }
  }
}
