package dev.faultline.harness.simulation.bundled;

import com.google.protobuf.UnknownFieldSet;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.raft.etcd.WatchStream;
import dev.faultline.raft.etcd.WatchStream.WatchClient;
import dev.faultline.workloads.etcd.WatchChannel;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A watch stream to an in-process simulated node. The client fetches one response at a time, and
 * the node treats it as a slow watcher while a response with events is waiting.
 */
final class SimulatedWatchChannel implements WatchChannel {

  /**
   * The field number of {@code WatchCreateRequest.fragment} in etcd's protocol, which jetcd's stubs
   * lack.
   */
  private static final int REQUEST_FRAGMENT_FIELD = 8;

  /**
   * The field number of {@code WatchResponse.fragment}, which the stubs also lack. It means that
   * more events follow.
   */
  private static final int RESPONSE_FRAGMENT_FIELD = 7;

  private final SimulatedConnection connection;
  private final Duration timeout;
  private final Listener listener;
  private final NodeSide nodeSide = new NodeSide();

  /** Unless the client asks for fragments itself, this channel does, and reassembles them. */
  private final boolean hidesFragments;

  /** The events received so far for a fragmented response. */
  private final List<Event> fragments = new ArrayList<>();

  /** Requests are sent one at a time, because the simulated network may reorder messages. */
  private final Deque<WatchRequest> unsentRequests = new ArrayDeque<>();

  private boolean isEstablished;
  private boolean isSending;
  private boolean isFetching;

  /** Whether the client accepts further responses. While it is false, none are fetched. */
  private boolean isReading = true;

  private boolean isClosed;
  private boolean hasFailed;

  /**
   * Opens a stream with {@code firstRequest}.
   *
   * @param timeout how long the node may be silent before the stream is considered broken
   */
  SimulatedWatchChannel(
      SimulatedConnection connection,
      Duration timeout,
      WatchRequest firstRequest,
      Listener listener) {
    this.connection = connection;
    this.timeout = timeout;
    this.listener = listener;
    this.hidesFragments =
        !firstRequest.getCreateRequest().getUnknownFields().hasField(REQUEST_FRAGMENT_FIELD);
    fetchResponse(node -> nodeSide.open(node, NodeSide.allowingFragments(firstRequest)));
  }

  private void fetchResponse(Function<SimulatedNode, CompletionStage<WatchResponse>> request) {
    isFetching = true;
    var _ =
        connection
            .call(request, timeout)
            .whenComplete((response, failure) -> {
              if (failure != null) {
                fail(failure);
              } else if (!isClosed) {
                isEstablished = true;
                reassembleAndDeliver(response);
                isFetching = false;
                proceed();
              }
            });
  }

  /** Fetches the next response and sends the next request, as far as that is possible now. */
  private void proceed() {
    if (!isEstablished || isClosed || hasFailed) {
      return;
    }
    if (isReading && !isFetching) {
      fetchResponse(nodeSide::nextResponse);
    }
    if (!isSending && !unsentRequests.isEmpty()) {
      WatchRequest request = unsentRequests.remove();
      isSending = true;
      var _ =
          connection
              .call(node -> nodeSide.handleRequest(node, request), timeout)
              .whenComplete((_, failure) -> {
                // A later request must not take the place of one that may have been lost.
                isSending = failure != null;
                if (failure != null && !request.hasProgressRequest()) {
                  fail(failure);
                }
                proceed();
              });
    }
  }

  /** Ends the stream with {@code failure}, unless it has already ended. */
  void fail(Throwable failure) {
    if (!isClosed && !hasFailed) {
      hasFailed = true;
      listener.ended(SimulatedEtcdTransport.toCallFailure(failure));
    }
  }

  private void reassembleAndDeliver(WatchResponse response) {
    fragments.addAll(response.getEventsList());
    if (!hidesFragments || !response.getUnknownFields().hasField(RESPONSE_FRAGMENT_FIELD)) {
      WatchResponse reassembled =
          response.toBuilder().clearEvents().addAllEvents(fragments).build();
      fragments.clear();
      listener.received(reassembled);
    }
  }

  @Override
  public void send(WatchRequest request) {
    unsentRequests.add(hidesFragments ? NodeSide.allowingFragments(request) : request);
    proceed();
  }

  @Override
  public void setReading(boolean reading) {
    isReading = reading;
    proceed();
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      var _ = connection.call(nodeSide::close, timeout);
    }
  }

  /** The server-side state of a stream. It is lost when the node restarts. */
  private static final class NodeSide implements WatchClient {

    private final Deque<WatchResponse> queuedResponses = new ArrayDeque<>();
    private @Nullable CompletableFuture<WatchResponse> pendingResponse;
    private @Nullable SimulatedNode node;
    private @Nullable WatchStream stream;
    private Runnable unregisterWatchCheck = () -> {};
    private long sentResponseCount;

    CompletionStage<WatchResponse> open(SimulatedNode servingNode, WatchRequest firstRequest) {
      WatchStream opened = SimulatedEtcdTransport.etcdServiceOf(servingNode).watch(this);
      node = servingNode;
      stream = opened;
      unregisterWatchCheck =
          ((SimulatedServer.Node) servingNode)
              .store()
              .registerWatch(() -> hadUnsentResponses(opened));
      opened.request(firstRequest);
      return nextResponse(servingNode);
    }

    /**
     * Advances the watch, and returns whether that sent anything. It sends nothing if the node had
     * kept the watch up to date.
     */
    private boolean hadUnsentResponses(WatchStream opened) {
      long before = sentResponseCount;
      opened.advance();
      return sentResponseCount != before;
    }

    private static WatchRequest allowingFragments(WatchRequest request) {
      if (!request.hasCreateRequest()) {
        return request;
      }
      UnknownFieldSet.Field set = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
      WatchRequest.Builder changed = request.toBuilder();
      changed
          .getCreateRequestBuilder()
          .mergeUnknownFields(
              UnknownFieldSet.newBuilder().addField(REQUEST_FRAGMENT_FIELD, set).build());
      return changed.build();
    }

    CompletionStage<WatchResponse> nextResponse(SimulatedNode servingNode) {
      if (stream == null || !servingNode.equals(node)) {
        return CompletableFuture.failedStage(
            new SimulatedConnection.UnreachableException("connection reset", true));
      }
      CompletableFuture<WatchResponse> next = new CompletableFuture<>();
      if (queuedResponses.isEmpty()) {
        pendingResponse = next;
      } else {
        next.complete(queuedResponses.remove());
      }
      stream.advance();
      return next;
    }

    CompletionStage<Boolean> handleRequest(SimulatedNode servingNode, WatchRequest request) {
      if (stream != null && servingNode.equals(node)) {
        stream.request(request);
      }
      return CompletableFuture.completedStage(true);
    }

    CompletionStage<Boolean> close(SimulatedNode servingNode) {
      if (stream != null && servingNode.equals(node)) {
        stream.close();
        unregisterWatchCheck.run();
      }
      return CompletableFuture.completedStage(true);
    }

    @Override
    public boolean isReady() {
      return queuedResponses.stream().allMatch(response -> response.getEventsCount() == 0);
    }

    @Override
    public void send(WatchResponse response) {
      sentResponseCount++;
      CompletableFuture<WatchResponse> next = pendingResponse;
      if (next == null) {
        queuedResponses.add(response);
      } else {
        pendingResponse = null;
        next.complete(response);
      }
    }
  }
}
