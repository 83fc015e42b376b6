package dev.faultline.workloads.jetcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.WatchChannel;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls one node through grpc-java, where jetcd cannot be used: it omits some fields of requests,
 * opens a stream for each watch, and always reads it. Thread-safe.
 */
final class DirectCalls {

  /** HTTP/2's default window. gRPC's is 16 times as large and grows, so it would rarely fill up. */
  private static final int WINDOW_BYTES = (1 << 16) - 1;

  private final Supplier<NettyChannelBuilder> channelBuilderFactory;
  private final Executor loop;
  private final ByteString prefix;

  /** Confined to {@link #loop}, like all state of the streams. */
  private @Nullable ManagedChannel connection;

  /**
   * Creates an object that connects on its first call.
   *
   * @param loop runs tasks in order on one thread, and never on the caller's stack
   * @param prefix added to the keys of requests and removed from those of responses
   */
  DirectCalls(
      Supplier<NettyChannelBuilder> channelBuilderFactory, Executor loop, ByteString prefix) {
    this.channelBuilderFactory = channelBuilderFactory;
    this.loop = loop;
    this.prefix = prefix;
  }

  WatchChannel open(WatchRequest firstRequest, WatchChannel.Listener listener) {
    Stream stream = new Stream(listener);
    runOnLoopUnlessClosed(stream::start);
    stream.send(firstRequest);
    return stream;
  }

  void close() {
    runOnLoopUnlessClosed(() -> {
      if (connection != null) {
        connection.shutdownNow();
      }
    });
  }

  /**
   * Makes one call that sends {@code request} this many {@code times}, each after the previous
   * response. The result is the last response, or fails with a {@link CallFailure}.
   */
  CompletionStage<Message> send(Message request, int times, OneAttemptInterceptor.Attempt attempt) {
    CompletableFuture<Message> result = new CompletableFuture<>();
    runOnLoopUnlessClosed(() -> {
      ManagedChannel channel = connect();
      ClientCall<Message, Message> call =
          channel.newCall(
              EtcdCall.of(request).method(), attempt.configureCallOptions(CallOptions.DEFAULT));
      call.start(
          new ClientCall.Listener<>() {
            private @Nullable Message response;
            private int sent = 1;

            @Override
            public void onMessage(Message message) {
              if (sent == times) {
                response = message;
              } else {
                boolean isLast = ++sent == times;
                runOnLoopUnlessClosed(() -> sendRequest(call, request, isLast));
              }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (status.isOk() && response != null) {
                result.complete(response);
                return;
              }
              Status error = status.isOk() ? OneAttemptInterceptor.NO_RESPONSE : status;
              CallFailure failure =
                  new CallFailure(
                      error.getCode().name(), JetcdTransport.describe(error), attempt.sent());
              if (failure.requiresReconnect()) {
                channel.shutdown();
              }
              result.completeExceptionally(failure);
            }
          },
          new Metadata());
      call.request(Integer.MAX_VALUE);
      sendRequest(call, request, times == 1);
    });
    return result;
  }

  private static void sendRequest(
      ClientCall<Message, Message> call, Message request, boolean isLast) {
    call.sendMessage(request);
    if (isLast) {
      call.halfClose();
    }
  }

  private ManagedChannel connect() {
    if (connection == null || connection.isShutdown()) {
      connection =
          channelBuilderFactory
              .get()
              .executor(this::runOnLoopUnlessClosed)
              .flowControlWindow(WINDOW_BYTES)
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .disableRetry()
              .build();
    }
    return connection;
  }

  private void runOnLoopUnlessClosed(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException _) {
      // The factory is closed, and its connections were closed with the event loop.
    }
  }

  private WatchRequest withPrefix(WatchRequest request) {
    if (!request.hasCreateRequest()) {
      return request;
    }
    WatchCreateRequest create = request.getCreateRequest();
    return request.toBuilder()
        .setCreateRequest(
            create.toBuilder()
                .setKey(prefix.concat(create.getKey()))
                .setRangeEnd(prefix.concat(create.getRangeEnd())))
        .build();
  }

  /**
   * Removes the prefix from the keys of events. The keys of previous values are unused, and keep
   * it.
   */
  private WatchResponse withoutPrefix(WatchResponse response) {
    if (prefix.isEmpty()) {
      return response;
    }
    WatchResponse.Builder stripped = response.toBuilder();
    for (Event.Builder event : stripped.getEventsBuilderList()) {
      ByteString key = event.getKv().getKey();
      event.getKvBuilder().setKey(key.startsWith(prefix) ? key.substring(prefix.size()) : key);
    }
    return stripped.build();
  }

  private final class Stream extends ClientCall.Listener<WatchResponse> implements WatchChannel {

    private final WatchChannel.Listener listener;
    private @Nullable ManagedChannel streamConnection;
    private @Nullable ClientCall<WatchRequest, WatchResponse> call;
    private boolean isReading = true;
    private boolean isResponseRequested;

    Stream(WatchChannel.Listener listener) {
      this.listener = listener;
    }

    void start() {
      ManagedChannel channel = connect();
      streamConnection = channel;
      call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      requestResponse();
    }

    /** gRPC extends the flow-control window only for the messages that have been requested. */
    private void requestResponse() {
      if (call != null && isReading && !isResponseRequested) {
        isResponseRequested = true;
        call.request(1);
      }
    }

    @Override
    public void send(WatchRequest request) {
      runOnLoopUnlessClosed(() -> {
        if (call != null) {
          call.sendMessage(withPrefix(request));
        }
      });
    }

    @Override
    public void halfClose() {
      runOnLoopUnlessClosed(() -> {
        if (call != null) {
          call.halfClose();
        }
      });
    }

    @Override
    public void setReading(boolean reading) {
      runOnLoopUnlessClosed(() -> {
        isReading = reading;
        requestResponse();
      });
    }

    @Override
    public void close() {
      runOnLoopUnlessClosed(() -> {
        ClientCall<WatchRequest, WatchResponse> cancelled = call;
        call = null;
        if (cancelled != null) {
          cancelled.cancel("the watch was closed", null);
        }
      });
    }

    @Override
    public void onMessage(WatchResponse response) {
      isResponseRequested = false;
      listener.received(withoutPrefix(response));
      requestResponse();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (call == null) {
        return;
      }
      call = null;
      CallFailure failure =
          status.isOk()
              ? WatchChannel.closedByServer()
              : new CallFailure(status.getCode().name(), JetcdTransport.describe(status), true);
      if (streamConnection != null && failure.requiresReconnect()) {
        streamConnection.shutdownNow(); // gRPC would wait longer and longer before it reconnects.
      }
      listener.ended(failure);
    }
  }
}
