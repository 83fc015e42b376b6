package dev.faultline.harness.mutation;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Forwards calls of any gRPC method between two loopback ports, as bytes. */
final class GrpcProxy implements AutoCloseable {

  /** Observes and changes one call. Requests and responses arrive on different threads. */
  interface Filter {
    /** Returns what the server gets instead of this request. */
    default byte[] request(byte[] request) {
      return request;
    }

    /** Returns whether the call ends when the client has sent its last request. */
    default boolean endsAtHalfClose() {
      return false;
    }

    /** Returns what the client gets instead of this response. */
    default Reply response(byte[] response, Channel upstream) {
      return new Reply(List.of(response), null);
    }

    /** Returns what the client gets instead of this final status. */
    default Reply close(Status status) {
      return new Reply(List.of(), status);
    }
  }

  /** Responses to send, and then the status that ends the call, or null if it continues. */
  record Reply(List<byte[]> responses, @Nullable Status status) {}

  /** Far above etcd's limit, so that it is etcd that rejects a large request. */
  private static final int MAX_MESSAGE_BYTES = 256 << 20;

  private final ManagedChannel channel;
  private final Server server;

  /** Starts the proxy. {@code filters} gets the full method name of each new call. */
  GrpcProxy(int port, int upstreamPort, Function<String, Filter> filters) throws IOException {
    channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", upstreamPort, InsecureChannelCredentials.create())
            .proxyDetector(address -> null)
            .disableRetry()
            .directExecutor()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .build();
    HandlerRegistry everyMethod =
        new HandlerRegistry() {
          @Override
          public ServerMethodDefinition<?, ?> lookupMethod(
              String name, @Nullable String authority) {
            return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                    .setFullMethodName(name)
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .build(),
                (call, headers) -> forward(call, headers, filters.apply(name)));
          }
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .directExecutor()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .permitKeepAliveTime(0, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .fallbackHandlerRegistry(everyMethod)
            .build()
            .start();
  }

  private ServerCall.Listener<byte[]> forward(
      ServerCall<byte[], byte[]> client, Metadata headers, Filter filter) {
    // The upstream call inherits the deadline and cancellation through gRPC's Context.
    ClientCall<byte[], byte[]> upstream =
        channel.newCall(client.getMethodDescriptor(), CallOptions.DEFAULT);
    Responses responses = new Responses(client, filter);
    upstream.start(responses, headers);
    upstream.request(Integer.MAX_VALUE);
    client.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] request) {
        upstream.sendMessage(filter.request(request));
      }

      @Override
      public void onHalfClose() {
        if (filter.endsAtHalfClose()) {
          responses.send(new Reply(List.of(), Status.OK));
        }
        upstream.halfClose();
      }
    };
  }

  @Override
  public void close() {
    server.shutdownNow();
    channel.shutdownNow();
  }

  private final class Responses extends ClientCall.Listener<byte[]> {
    private final ServerCall<byte[], byte[]> client;
    private final Filter filter;
    private boolean sentHeaders;
    private boolean closed;

    Responses(ServerCall<byte[], byte[]> client, Filter filter) {
      this.client = client;
      this.filter = filter;
    }

    @Override
    public void onMessage(byte[] response) {
      send(filter.response(response, channel));
    }

    @Override
    public synchronized void onClose(Status status, Metadata trailers) {
      if (!closed) {
        send(filter.close(status));
      }
    }

    private synchronized void send(Reply reply) {
      if (closed) {
        return;
      }
      for (byte[] response : reply.responses()) {
        if (!sentHeaders) {
          sentHeaders = true;
          client.sendHeaders(new Metadata());
        }
        client.sendMessage(response);
      }
      Status status = reply.status();
      if (status != null) {
        closed = true;
        client.close(status, new Metadata());
      }
    }
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
