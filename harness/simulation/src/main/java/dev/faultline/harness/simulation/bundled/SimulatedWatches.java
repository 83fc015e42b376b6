package dev.faultline.harness.simulation.bundled;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.raft.etcd.WatchStream;
import dev.faultline.raft.etcd.WatchStream.WatchClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.WatchOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements jetcd's prefix watches against a simulated node. The client fetches one response at a
 * time, and the node treats it as a slow watcher while a response with events is waiting.
 *
 * @param timeout the maximum lifetime of a watch
 */
record SimulatedWatches(SimulatedConnection connection, Duration timeout) implements Watch {

  /**
   * The field number of {@code WatchCreateRequest.fragment} in etcd's protocol, which jetcd's stubs
   * lack.
   */
  private static final int MAY_FRAGMENT = 8;

  /**
   * The field number of {@code WatchResponse.fragment}, which the stubs also lack. It means that
   * more events follow.
   */
  private static final int FRAGMENT = 7;

  @Override
  public Watcher watch(ByteSequence prefix, WatchOption option, Listener listener) {
    ClientSide watcher = new ClientSide(new NodeSide(prefix, option), listener);
    watcher.listen(watcher.nodeSide::open);
    connection.later(timeout, () -> watcher.fail(new TimeoutException()));
    return watcher;
  }

  @Override
  public void requestProgress() {
    throw new UnsupportedOperationException("watches are asked one by one");
  }

  private final class ClientSide implements Watcher {

    private final NodeSide nodeSide;
    private final Listener listener;
    private boolean closed;

    /** The events received so far for a fragmented response. */
    private final List<Event> begun = new ArrayList<>();

    ClientSide(NodeSide nodeSide, Listener listener) {
      this.nodeSide = nodeSide;
      this.listener = listener;
    }

    void listen(Function<SimulatedNode, CompletionStage<WatchResponse>> question) {
      var unused =
          connection
              .call(question, timeout)
              .whenComplete((response, failure) -> {
                if (failure != null) {
                  fail(failure);
                } else if (!closed) {
                  hear(response);
                  if (!closed) {
                    listen(nodeSide::next);
                  }
                }
              });
    }

    void fail(Throwable failure) {
      if (!closed) {
        listener.onError(failure);
      }
    }

    private void hear(WatchResponse response) {
      if (response.getCanceled()) {
        fail(EtcdExceptionFactory.newCompactedException(response.getCompactRevision()));
        return;
      }
      begun.addAll(response.getEventsList());
      if (!response.getUnknownFields().hasField(FRAGMENT)) {
        WatchResponse whole = response.toBuilder().clearEvents().addAllEvents(begun).build();
        begun.clear();
        listener.onNext(new io.etcd.jetcd.watch.WatchResponse(whole));
      }
    }

    private void sendRequest(Function<SimulatedNode, CompletionStage<Boolean>> word) {
      var unused = connection.call(word, timeout);
    }

    @Override
    public void requestProgress() {
      sendRequest(nodeSide::askProgress);
    }

    @Override
    public boolean isClosed() {
      return closed;
    }

    @Override
    public void close() {
      closed = true;
      sendRequest(nodeSide::close);
    }
  }

  /** The server-side state of a watch. It is lost when the node restarts. */
  private static final class NodeSide implements WatchClient {

    private final ByteSequence prefix;
    private final WatchOption option;
    private final Deque<WatchResponse> waiting = new ArrayDeque<>();
    private @Nullable CompletableFuture<WatchResponse> asked;
    private @Nullable SimulatedNode node;
    private @Nullable WatchStream stream;
    private Runnable unjudged = () -> {};
    private long sent;

    NodeSide(ByteSequence prefix, WatchOption option) {
      this.prefix = prefix;
      this.option = option;
    }

    CompletionStage<WatchResponse> open(SimulatedNode at) {
      WatchStream opened = SimulatedEtcdTransport.etcd(at).watch(this);
      node = at;
      stream = opened;
      unjudged = ((SimulatedServer.Node) at).store().watched(() -> wasOverdue(opened));
      opened.request(
          io.etcd.jetcd.api.WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(bytes(prefix))
                      .setRangeEnd(bytes(OptionsUtil.prefixEndOf(prefix)))
                      .setStartRevision(option.getRevision())
                      .setPrevKv(option.isPrevKV())
                      .setUnknownFields(
                          UnknownFieldSet.newBuilder()
                              .addField(
                                  MAY_FRAGMENT,
                                  UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                              .build()))
              .build());
      return next(at);
    }

    /**
     * Advances the watch, and returns whether that sent anything. It sends nothing if the node had
     * kept the watch up to date.
     */
    private boolean wasOverdue(WatchStream opened) {
      long before = sent;
      opened.advance();
      return sent != before;
    }

    private static ByteString bytes(ByteSequence sequence) {
      return ByteString.copyFrom(sequence.getBytes());
    }

    CompletionStage<WatchResponse> next(SimulatedNode at) {
      if (stream == null || !at.equals(node)) {
        return CompletableFuture.failedStage(
            new SimulatedConnection.UnreachableException("connection reset", true));
      }
      CompletableFuture<WatchResponse> next = new CompletableFuture<>();
      if (waiting.isEmpty()) {
        asked = next;
      } else {
        next.complete(waiting.remove());
      }
      stream.advance();
      return next;
    }

    CompletionStage<Boolean> askProgress(SimulatedNode at) {
      if (stream != null && at.equals(node)) {
        stream.request(
            io.etcd.jetcd.api.WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
      }
      return CompletableFuture.completedStage(true);
    }

    CompletionStage<Boolean> close(SimulatedNode at) {
      if (stream != null && at.equals(node)) {
        stream.close();
        unjudged.run();
      }
      return CompletableFuture.completedStage(true);
    }

    @Override
    public boolean isReady() {
      return waiting.stream().allMatch(response -> response.getEventsCount() == 0);
    }

    @Override
    public void send(WatchResponse response) {
      sent++;
      CompletableFuture<WatchResponse> next = asked;
      if (next == null) {
        waiting.add(response);
      } else {
        asked = null;
        next.complete(response);
      }
    }
  }
}
