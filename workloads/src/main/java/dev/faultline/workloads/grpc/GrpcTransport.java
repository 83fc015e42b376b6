package dev.faultline.workloads.grpc;

import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ChannelWatches;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdTransport;
import dev.faultline.workloads.etcd.MessageClient;
import dev.faultline.workloads.etcd.WatchChannel;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A threadless gRPC transport to one node that implements etcd's API. It reconnects after a failure
 * that suggests a broken connection. Each call is made at most once, and ends within its timeout,
 * including the time to connect.
 */
public final class GrpcTransport implements EtcdTransport {

  /** The gRPC methods, by request type. */
  private static final Map<Class<?>, MethodDescriptor<?, ?>> METHODS = new LinkedHashMap<>();

  static {
    for (ServiceDescriptor service :
        List.of(
            KVGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor())) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        var request = (PrototypeMarshaller<?>) method.getRequestMarshaller();
        // Two methods take a LeaderRequest; the first is the unary one.
        METHODS.putIfAbsent(
            Objects.requireNonNull(request.getMessagePrototype()).getClass(), method);
      }
    }
  }

  private final ClientLoop loop;
  private final InetSocketAddress node;
  private final Duration timeout;
  private final Client client =
      new MessageClient(this::unaryCall, new ChannelWatches(this::openWatchWithTimeout));
  private @Nullable GrpcConnection connection;

  /** The connection of long-lived watch streams, whose small windows a slow reader soon fills. */
  private @Nullable GrpcConnection watchConnection;

  private boolean isClosed;

  /**
   * Creates a transport that connects on its first call.
   *
   * @param timeout the timeout of each call made through a {@link Client}
   */
  public GrpcTransport(ClientLoop loop, InetSocketAddress node, Duration timeout) {
    this.loop = loop;
    this.node = node;
    this.timeout = timeout;
  }

  @Override
  public <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request) {
    return request
        .apply(client)
        .exceptionally(failure -> {
          throw CallFailure.of(failure);
        });
  }

  @Override
  public CompletionStage<Message> send(Message request) {
    return unaryCall(EtcdCall.of(request).method(), request, timeout);
  }

  @Override
  public CompletionStage<Message> sendTwice(Message renewal) {
    return exchange(EtcdCall.of(renewal).method(), renewal, /* repeats= */ true, timeout);
  }

  @SuppressWarnings("unchecked") // All of etcd's responses are protobuf messages.
  private CompletableFuture<? extends Message> unaryCall(Message request) {
    var method = (MethodDescriptor<?, ? extends Message>) METHODS.get(request.getClass());
    return unaryCall(Objects.requireNonNull(method), request, timeout);
  }

  /**
   * Makes a unary call, once. The result fails with a {@link CallFailure} if no response arrives in
   * time.
   */
  public <A> CompletableFuture<A> unaryCall(
      MethodDescriptor<?, A> method, Message request, Duration timeout) {
    return exchange(method, request, /* repeats= */ false, timeout);
  }

  /** With {@code repeats}, sends the request again after its response, and returns the second. */
  private <A> CompletableFuture<A> exchange(
      MethodDescriptor<?, A> method, Message request, boolean repeats, Duration timeout) {
    CompletableFuture<A> result = new CompletableFuture<>();
    CompletableFuture<A> firstOfTwo = new CompletableFuture<>();
    AtomicReference<@Nullable A> response = new AtomicReference<>();
    var call =
        startCall(
            method,
            timeout,
            reply -> {
              if (!repeats || !firstOfTwo.complete(reply)) {
                response.set(reply);
              }
            },
            failure -> {
              A reply = response.get();
              if (failure == null && reply != null) {
                result.complete(reply);
              } else {
                result.completeExceptionally(
                    failure != null
                        ? failure
                        : new CallFailure("INTERNAL", "the call ended without a response", true));
              }
            });
    if (call != null) {
      call.sendRequest(request, /* isLast= */ !repeats);
      var _ = firstOfTwo.thenRun(() -> call.sendRequest(request, /* isLast= */ true));
    }
    return result;
  }

  @Override
  public WatchChannel openWatchChannel(WatchRequest firstRequest, WatchChannel.Listener listener) {
    return openWatch(firstRequest, listener, null);
  }

  private WatchChannel openWatchWithTimeout(
      WatchRequest firstRequest, WatchChannel.Listener listener) {
    return openWatch(firstRequest, listener, timeout);
  }

  private WatchChannel openWatch(
      WatchRequest firstRequest, WatchChannel.Listener listener, @Nullable Duration lifetime) {
    WatchChannel channel =
        new WatchCall(
            startCall(
                WatchGrpc.getWatchMethod(),
                lifetime,
                listener::received,
                failure ->
                    listener.ended(failure == null ? WatchChannel.closedByServer() : failure)));
    channel.send(firstRequest);
    return channel;
  }

  /** A watch stream. {@code call} is null if the transport was already closed. */
  private record WatchCall(GrpcConnection.@Nullable Call<WatchResponse> call)
      implements WatchChannel {

    @Override
    public void send(WatchRequest request) {
      if (call != null) {
        call.sendRequest(request, /* isLast= */ false);
      }
    }

    @Override
    public void halfClose() {
      if (call != null) {
        call.halfClose();
      }
    }

    @Override
    public void setReading(boolean reading) {
      if (call != null) {
        call.setReading(reading);
      }
    }

    @Override
    public void close() {
      if (call != null) {
        call.cancel("CANCELLED", "the watcher was closed");
      }
    }
  }

  /**
   * Starts a call. If this transport is closed, ends it at once and returns null.
   *
   * @param timeout null for a long-lived watch stream
   */
  private <A> GrpcConnection.@Nullable Call<A> startCall(
      MethodDescriptor<?, A> method,
      @Nullable Duration timeout,
      Consumer<A> onResponse,
      Consumer<@Nullable CallFailure> onEnd) {
    if (isClosed) {
      onEnd.accept(new CallFailure("CANCELLED", "the client is closed", false));
      return null;
    }
    GrpcConnection callConnection = timeout == null ? ensureWatchConnection() : ensureConnection();
    return callConnection.new Call<>(method, timeout, onResponse, onEnd);
  }

  private GrpcConnection ensureConnection() {
    if (connection == null || connection.isShutdown()) {
      connection = new GrpcConnection(loop, node, Integer.MAX_VALUE);
    }
    return connection;
  }

  private GrpcConnection ensureWatchConnection() {
    if (watchConnection == null || watchConnection.isShutdown()) {
      watchConnection = new GrpcConnection(loop, node, Frames.DEFAULT_WINDOW_BYTES);
    }
    return watchConnection;
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    loop.schedule(delay, task);
  }

  /** Closes the connection, and cancels the calls in flight. */
  @Override
  public CompletionStage<Void> close() {
    isClosed = true;
    if (connection != null) {
      connection.close("CANCELLED", "the client was closed");
    }
    if (watchConnection != null) {
      watchConnection.close("CANCELLED", "the client was closed");
    }
    return CompletableFuture.completedFuture(null);
  }
}
