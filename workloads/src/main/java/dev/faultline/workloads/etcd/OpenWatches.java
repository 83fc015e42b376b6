package dev.faultline.workloads.etcd;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.WatchSegment;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.revisions.PollWatches;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The watches that one client keeps open between its {@link PollWatches} operations. Thread-safe.
 */
final class OpenWatches {

  /** The watch ID of a progress notification that applies to the whole stream. */
  private static final long ALL_WATCHES = -1;

  /** The server ID of a watch whose creation the server has not yet confirmed. */
  private static final long NOT_CREATED = Long.MIN_VALUE;

  private final EtcdTransport etcd;

  /** The open watches, keyed by the ID that the workload chose, not the server's. */
  private final Map<Long, Watch> watches = new LinkedHashMap<>();

  private final List<Stream> streams = new ArrayList<>();
  private boolean closed;

  OpenWatches(EtcdTransport etcd) {
    this.etcd = etcd;
  }

  /**
   * Executes {@code poll}. It fails only if a stream has broken and no watch has received anything.
   */
  CompletionStage<Outcome> poll(PollWatches poll) {
    reconcileWatches(poll);
    CompletableFuture<PollWatches> timer = new CompletableFuture<>();
    etcd.schedule(poll.duration(), () -> timer.complete(poll));
    return timer.thenCompose(_ -> collect());
  }

  synchronized void close() {
    closed = true;
    streams.forEach(Stream::close);
  }

  /**
   * Opens and cancels watches to match {@code poll}, and applies its reading and progress options
   * to every stream.
   */
  private synchronized void reconcileWatches(PollWatches poll) {
    if (closed) {
      return;
    }
    List<Long> requestedIds = poll.watches().stream().map(PollWatches.Watch::id).toList();
    for (Watch watch : List.copyOf(watches.values())) {
      if (!requestedIds.contains(watch.spec.id())) {
        remove(watch);
      }
    }
    for (PollWatches.Watch spec : poll.watches()) {
      if (!watches.containsKey(spec.id())) {
        if (streams.isEmpty() || !poll.sharedStream()) {
          streams.add(new Stream());
        }
        // Another application may compact a shared cluster, which removes previous values.
        Watch watch =
            new Watch(spec, spec.includePrevious() && !etcd.isShared(), streams.getLast());
        watches.put(spec.id(), watch);
        watch.stream.sendCreateRequest(watch);
      }
    }
    for (Stream stream : streams) {
      stream.setReading(poll.reading());
      if (poll.requestsProgress()) {
        stream.requestProgress();
      }
    }
  }

  /** Cancels {@code watch}, and closes its stream if no other watch uses it. */
  private void remove(Watch watch) {
    watches.remove(watch.spec.id());
    watch.isRemoved = true;
    if (watches.values().stream().anyMatch(other -> other.stream == watch.stream)) {
      watch.stream.cancel(watch);
    } else {
      watch.stream.close();
      streams.remove(watch.stream);
    }
  }

  /**
   * Returns what each watch has received since the last poll, and removes the watches that have
   * ended.
   */
  private synchronized CompletionStage<Outcome> collect() {
    List<CompletableFuture<Json>> segments = new ArrayList<>();
    CallFailure failure = null;
    for (Watch watch : List.copyOf(watches.values())) {
      if (!watch.responses.isEmpty() || watch.compactRevision != 0) {
        segments.add(watch.takeSegment(etcd).thenApply(WatchSegment::json).toCompletableFuture());
      }
      failure = watch.stream.failure == null ? failure : watch.stream.failure;
      if (watch.stream.failure != null || watch.isCancelled) {
        remove(watch);
      }
    }
    if (failure != null && segments.isEmpty()) {
      throw failure;
    }
    return CompletableFuture.allOf(segments.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            new Outcome.Ok(
                new Json.Array(segments.stream().map(CompletableFuture::resultNow).toList()),
                null));
  }

  /** One watch, from its create request until it is cancelled or its stream breaks. */
  private static final class Watch {

    final PollWatches.Watch spec;
    final boolean prevKv;
    final Stream stream;
    final List<WatchResponse> responses = new ArrayList<>();
    long serverId = NOT_CREATED;
    long createdRevision;
    long compactRevision;

    /** The highest revisions in the segments that have been taken. */
    long lastEventRevision;

    long lastProgressRevision;

    /** Whether the server has ended the watch. */
    boolean isCancelled;

    /** Whether the client has lost interest in the watch. */
    boolean isRemoved;

    Watch(PollWatches.Watch spec, boolean prevKv, Stream stream) {
      this.spec = spec;
      this.prevKv = prevKv;
      this.stream = stream;
    }

    void receive(WatchResponse response) {
      if (isCancelled || isRemoved) {
        return;
      }
      if (response.getCanceled()) {
        isCancelled = true;
        compactRevision = response.getCompactRevision();
      } else {
        responses.add(response);
      }
    }

    /**
     * Removes the responses received since the last call, and returns them as one segment of this
     * watch.
     */
    CompletionStage<WatchSegment> takeSegment(EtcdTransport etcd) {
      long created = createdRevision;
      long lastEvent = lastEventRevision;
      long lastProgress = lastProgressRevision;
      long compacted = compactRevision;
      CompletionStage<WatchSegment> segment =
          EtcdWatch.toResult(
                  responses.stream().map(io.etcd.jetcd.watch.WatchResponse::new).toList(),
                  prevKv,
                  etcd)
              .thenApply(events ->
                  new WatchSegment(
                      spec.id(),
                      spec.prefix(),
                      spec.startRevision(),
                      created,
                      lastEvent,
                      lastProgress,
                      events,
                      compacted));
      for (WatchResponse response : responses) {
        if (response.getEventsCount() == 0) {
          lastProgressRevision = Math.max(lastProgressRevision, response.getHeader().getRevision());
        }
        response
            .getEventsList()
            .forEach(event ->
                lastEventRevision = Math.max(lastEventRevision, event.getKv().getModRevision()));
      }
      responses.clear();
      return segment;
    }
  }

  /** One gRPC stream, which is opened by its first request. Guarded by the enclosing object. */
  private final class Stream implements WatchChannel.Listener {

    /** The watches whose creation is not yet confirmed. The server confirms them in order. */
    private final Deque<Watch> pendingCreates = new ArrayDeque<>();

    private final Map<Long, Watch> byServerId = new LinkedHashMap<>();

    /**
     * For each unanswered progress request, the watches that existed when it was sent. The response
     * names no watch, and does not apply to one that was created after the server produced it. etcd
     * drops some requests; a response is then applied to fewer watches than it could be.
     */
    private final Deque<List<Watch>> progressRequests = new ArrayDeque<>();

    private @Nullable WatchChannel channel;
    private @Nullable CallFailure failure;
    private boolean isReading = true;

    void sendCreateRequest(Watch watch) {
      ByteSequence prefix = EtcdTransport.bytes(watch.spec.prefix());
      pendingCreates.add(watch);
      send(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  ChannelWatches.createRequest(prefix, watch.spec.startRevision(), watch.prevKv)
                      .setProgressNotify(true))
              .build());
    }

    /** Cancels {@code watch} now, or else when its creation is confirmed. */
    void cancel(Watch watch) {
      if (byServerId.remove(watch.serverId) != null) {
        send(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watch.serverId))
                .build());
      }
    }

    void requestProgress() {
      if (!byServerId.isEmpty()) {
        progressRequests.add(List.copyOf(byServerId.values()));
        send(ChannelWatches.PROGRESS_REQUEST);
      }
    }

    private void send(WatchRequest request) {
      if (channel == null) {
        channel = etcd.openWatchChannel(request, this);
      } else {
        channel.send(request);
      }
    }

    void setReading(boolean reading) {
      if (reading != isReading) {
        isReading = reading;
        Objects.requireNonNull(channel).setReading(reading);
      }
    }

    void close() {
      Objects.requireNonNull(channel).close();
    }

    @Override
    public void received(WatchResponse response) {
      synchronized (OpenWatches.this) {
        if (response.getCreated()) {
          onCreated(response);
        } else if (response.getWatchId() == ALL_WATCHES && !response.getCanceled()) {
          Objects.requireNonNullElse(progressRequests.poll(), List.<Watch>of())
              .forEach(watch -> watch.receive(response));
        } else {
          Watch watch = byServerId.get(response.getWatchId());
          if (watch != null) {
            watch.receive(response);
          }
        }
      }
    }

    private void onCreated(WatchResponse response) {
      Watch watch = pendingCreates.poll();
      if (watch == null) {
        return;
      }
      watch.createdRevision = response.getHeader().getRevision();
      if (response.getCanceled()) {
        watch.receive(response);
        return;
      }
      watch.serverId = response.getWatchId();
      byServerId.put(watch.serverId, watch);
      if (watch.isRemoved) {
        cancel(watch);
      }
    }

    @Override
    public void ended(CallFailure cause) {
      synchronized (OpenWatches.this) {
        failure = cause;
      }
    }
  }
}
