package dev.faultline.raft.grpc;

import dev.faultline.raft.etcd.EtcdError;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.tls.Tls;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

public record EtcdGrpcServer(Server server, InetSocketAddress address) implements AutoCloseable {

  /**
   * The margin of gRPC's message limit over etcd's request limit, so that clients see etcd's own
   * error.
   */
  private static final int OVERHEAD_BYTES = 512 * 1024;

  /** The shortest interval between client keepalive pings that does not cause a disconnect. */
  private static final long MIN_KEEPALIVE_MILLIS = 10;

  private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

  /** Starts the server. {@code eventLoop} runs all its work, and must outlive it. */
  public static EtcdGrpcServer start(
      InetSocketAddress listen, EventLoop eventLoop, EtcdService service, @Nullable Tls tls)
      throws IOException {
    NettyServerBuilder builder = NettyServerBuilder.forAddress(listen);
    if (tls != null) {
      builder.sslContext(http2(tls));
    }
    Server server =
        builder
            .bossEventLoopGroup(eventLoop)
            .workerEventLoopGroup(eventLoop)
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .maxInboundMessageSize(EtcdService.MAX_REQUEST_BYTES + OVERHEAD_BYTES)
            .permitKeepAliveTime(MIN_KEEPALIVE_MILLIS, TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true)
            .intercept(new RequireLeaderInterceptor(service))
            .addServices(EtcdServices.of(service))
            .build()
            .start();
    return new EtcdGrpcServer(server, new InetSocketAddress(listen.getAddress(), server.getPort()));
  }

  /** Returns an SSL context that negotiates HTTP/2 with ALPN, as gRPC requires. */
  private static SslContext http2(Tls tls) {
    return new JdkSslContext(
        tls.context(),
        false,
        null, // The JDK's default cipher suites, like the protocols below.
        IdentityCipherSuiteFilter.INSTANCE,
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2),
        tls.requiresClientAuth() ? ClientAuth.REQUIRE : ClientAuth.NONE,
        null,
        false);
  }

  @Override
  public void close() {
    server.shutdown();
    try {
      if (!server.awaitTermination(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
        server.shutdownNow();
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Implements etcd's "require leader" option, for clients that prefer another node to waiting at
   * one without a leader. New calls are rejected immediately if no leader is known, and streams are
   * closed once none has been known for a while.
   */
  record RequireLeaderInterceptor(EtcdService service) implements ServerInterceptor {

    private static final Metadata.Key<String> HAS_LEADER =
        Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (!"true".equals(headers.get(HAS_LEADER))) {
        return next.startCall(call, headers);
      }
      if (!service.knowsLeader()) {
        call.close(noLeader(), new Metadata());
        return new ServerCall.Listener<>() {};
      }
      if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
        return next.startCall(call, headers);
      }
      var stream = new CloseableCall<>(call);
      Runnable unregister = service.onLeaderLost(() -> stream.close(noLeader(), new Metadata()));
      Context.current().addListener(_ -> unregister.run(), Runnable::run);
      return next.startCall(stream, headers);
    }

    private static Status noLeader() {
      return EtcdServices.status(EtcdError.NO_LEADER.exception());
    }

    /**
     * A call that can be closed without its service's knowledge. Anything that the service sends
     * afterward is discarded.
     */
    private static final class CloseableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

      private boolean closed;

      CloseableCall(ServerCall<Q, A> call) {
        super(call);
      }

      @Override
      public void sendHeaders(Metadata headers) {
        if (!closed) {
          super.sendHeaders(headers);
        }
      }

      @Override
      public void sendMessage(A message) {
        if (!closed) {
          super.sendMessage(message);
        }
      }

      @Override
      public void close(Status status, Metadata trailers) {
        if (!closed) {
          closed = true;
          super.close(status, trailers);
        }
      }
    }
  }
}
