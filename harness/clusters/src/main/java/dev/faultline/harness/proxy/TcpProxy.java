package dev.faultline.harness.proxy;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.faultline.nemeses.CallInjector;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy that forwards connections from one listening port to one upstream address, subject to
 * toxics. Thread-safe.
 */
final class TcpProxy implements AutoCloseable {

  private final String name;
  private final InetSocketAddress upstream;
  private final SplittableRandom random;
  private final ChannelGroup openChannels =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final Channel listener;
  private final List<Toxic> toxics = new ArrayList<>();
  private volatile ProxyState state = ProxyState.NO_TOXICS;

  /** Registers a new connection for call faults, given the task that resets it. */
  private volatile @Nullable Function<Runnable, CallInjector.Connection> callInterceptor;

  /**
   * Starts listening.
   *
   * @param listen {@code host:port} or {@code [v6]:port}; port 0 selects any free port
   * @param seed the seed for the toxics' randomness, combined with the proxy's name
   * @throws IOException if the address cannot be bound
   */
  TcpProxy(String name, String listen, String upstream, EventLoopGroup loops, long seed)
      throws IOException {
    this.name = name;
    this.upstream = parseAddress(upstream);
    this.random = new SplittableRandom(seed + name.hashCode());
    this.listener = Pipe.listen(loops, parseAddress(listen), openChannels, this::dial);
  }

  private static InetSocketAddress parseAddress(String text) throws IOException {
    try {
      HostAndPort parts = HostAndPort.fromString(text);
      return new InetSocketAddress(InetAddresses.forString(parts.getHost()), parts.getPort());
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IOException("'" + text + "' is not host:port", e);
    }
  }

  /** The representation of a proxy in Toxiproxy's API. */
  record ApiView(
      String name, String listen, String upstream, boolean enabled, List<Toxic> toxics) {}

  ApiView toApiView() {
    String listen = LinkProxies.formatAddress((InetSocketAddress) listener.localAddress());
    return new ApiView(name, listen, LinkProxies.formatAddress(upstream), true, toxics());
  }

  synchronized List<Toxic> toxics() {
    return List.copyOf(toxics);
  }

  /** Replaces the toxic that has the same name as {@code toxic}, or appends it if there is none. */
  synchronized void put(Toxic toxic) {
    if (toxics.stream().noneMatch(old -> old.name().equals(toxic.name()))) {
      toxics.add(toxic);
    }
    toxics.replaceAll(old -> old.name().equals(toxic.name()) ? toxic : old);
    onToxicsChanged();
  }

  synchronized void remove(Toxic toxic) {
    toxics.remove(toxic);
    onToxicsChanged();
  }

  /** Subjects new connections to call faults. {@code register} gets the task that resets one. */
  void intercept(Function<Runnable, CallInjector.Connection> register) {
    callInterceptor = register;
  }

  private void onToxicsChanged() {
    state = state.next(combinedEffect("upstream"), combinedEffect("downstream"));
    openChannels.forEach(socket -> socket.pipeline().fireUserEventTriggered(Pipe.TOXICS_CHANGED));
  }

  private Toxic.Effect combinedEffect(String direction) {
    return Toxic.Effect.of(
        toxics.stream().filter(toxic -> toxic.stream().equals(direction)).toList());
  }

  /** Stops listening and closes every connection. */
  @Override
  public void close() {
    var _ = openChannels.close();
  }

  /**
   * Connects the client to the upstream, or resets it if that fails. A probe that accepts any
   * response must not mistake an orderly close by the proxy for a response from the server.
   */
  private void dial(SocketChannel client) {
    ProxyState stateAtAccept = state;
    Pipe.dial(client, upstream, openChannels)
        .addListener((ChannelFuture connection) -> {
          if (connection.isSuccess()) {
            SocketChannel server = (SocketChannel) connection.channel();
            Function<Runnable, CallInjector.Connection> register = callInterceptor;
            if (register != null) {
              CallFaultHandler.install(client, server, register);
            }
            Pipe.startForwarding(client, server, () -> state, stateAtAccept, nextRandom());
          } else {
            resetWhenNotCut(client);
          }
        });
  }

  /** Resets a client now or, during a cut, when the cut ends: a reset must not pass it. */
  private void resetWhenNotCut(SocketChannel client) {
    ChannelHandler onChange =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!state.isCut()) {
              Pipe.reset(client);
            }
          }
        };
    client.pipeline().addLast(onChange).fireUserEventTriggered(Pipe.TOXICS_CHANGED);
  }

  private synchronized SplittableRandom nextRandom() {
    return random.split();
  }
}
