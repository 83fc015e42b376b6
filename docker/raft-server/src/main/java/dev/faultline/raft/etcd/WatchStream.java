package dev.faultline.raft.etcd;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.kv.Change;
import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvSnapshot;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * The watches of one client that share a stream. Confined to the node's thread.
 *
 * <p>Events are not queued. Each watch stores the next revision that it needs, and reads from the
 * store's history whenever there are new revisions and the client is ready. A slow client therefore
 * loses no events and uses no extra memory. If that revision is compacted in the meantime, the
 * watch is cancelled, as in etcd.
 */
public final class WatchStream implements KvStateMachine.Listener {

  /** The watch ID of a response that applies to the whole stream. */
  private static final long ALL_WATCHES = -1;

  private static final ByteString MIN_KEY = ByteString.copyFrom(new byte[1]);

  /** The size at which responses are fragmented, if the client allows it. */
  private static final int FRAGMENT_BYTES = RequestChecks.MAX_REQUEST_BYTES + 512 * 1024;

  private final KvStateMachine store;
  private final LongFunction<ResponseHeader> headerForRevision;
  private final NodePolicy policy;
  private final WatchClient client;
  private final SortedMap<Long, Watcher> watchers = new TreeMap<>();
  private long nextId;
  private boolean progressRequested;
  private boolean advancing;
  private boolean advanceAgain;

  WatchStream(
      KvStateMachine store,
      LongFunction<ResponseHeader> headerForRevision,
      NodePolicy policy,
      WatchClient client) {
    this.store = store;
    this.headerForRevision = headerForRevision;
    this.policy = policy;
    this.client = client;
    store.addListener(this);
  }

  public void request(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest());
      case PROGRESS_REQUEST -> progressRequested = canReportProgress();
      case REQUESTUNION_NOT_SET -> {}
    }
    advance();
  }

  /**
   * As in etcd 3.5.22, a progress request is ignored if there is no watch, or one is compacted or
   * starts in the future.
   */
  private boolean canReportProgress() {
    long revision = store.snapshot().revision();
    return !watchers.isEmpty()
        && watchers.values().stream()
            .noneMatch(watch ->
                watch.nextRevision == Watcher.CANCELLED
                    || watch.request.getStartRevision() > revision);
  }

  public void close() {
    store.removeListener(this);
    watchers.clear();
    progressRequested = false;
  }

  private void create(WatchCreateRequest request) {
    ByteString key = request.getKey().isEmpty() ? MIN_KEY : request.getKey();
    KeyRange range = KeyRange.of(key, request.getRangeEnd());
    long revision = store.snapshot().revision();
    long id = UnknownProtoFields.varint(request, UnknownProtoFields.WATCH_ID);
    if (request.getStartRevision() < 0) {
      rejectCreateRequest(EtcdError.COMPACTED.text());
      return;
    }
    if (range.to() != null && KeyRange.ORDER.compare(range.to(), range.from()) <= 0) {
      rejectCreateRequest("mvcc: watcher range is empty");
      return;
    }
    if (id != 0 && watchers.containsKey(id)) {
      rejectCreateRequest("mvcc: duplicate watch ID provided on the WatchStream");
      return;
    }
    if (id == 0) {
      while (watchers.containsKey(nextId)) {
        nextId++;
      }
      id = nextId++;
    }
    long first =
        request.getStartRevision() > 0
            ? request.getStartRevision() - (policy.keeps(Rule.RESUME_AFTER_THE_LAST_EVENT) ? 0 : 1)
            : revision + 1;
    watchers.put(id, new Watcher(range, request, first));
    client.send(response(id, revision).setCreated(true).build());
  }

  private void rejectCreateRequest(String reason) {
    client.send(
        response(ALL_WATCHES, store.snapshot().revision())
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  private void cancel(WatchCancelRequest request) {
    if (watchers.remove(request.getWatchId()) != null) {
      client.send(
          response(request.getWatchId(), store.snapshot().revision()).setCanceled(true).build());
    }
  }

  @Override
  public void changed() {
    advance();
  }

  /** Sends each watch its outstanding events for as long as the client is ready. */
  public void advance() {
    advanceAgain = true;
    if (advancing) {
      return; // Reentrant call: a send can make the client ready again.
    }
    advancing = true;
    try {
      while (advanceAgain) {
        advanceAgain = false;
        List.copyOf(watchers.keySet()).forEach(this::advance);
        sendProgressIfRequested();
      }
    } finally {
      advancing = false;
    }
  }

  /** Sends watch {@code id} its outstanding events, or cancels it if they were compacted. */
  private void advance(long id) {
    KvSnapshot now = store.snapshot();
    Watcher watcher = watchers.get(id);
    while (watcher != null && watcher.nextRevision <= now.revision()) {
      if (watcher.nextRevision < now.compactedRevision()) {
        watcher.nextRevision =
            Watcher.CANCELLED; // The watch keeps its ID until the client cancels it.
        client.send(
            response(id, 0).setCanceled(true).setCompactRevision(now.compactedRevision()).build());
      } else if (client.isReady()) {
        List<Event> events = watcher.advance(now);
        if (!events.isEmpty()) {
          boolean inFragments =
              UnknownProtoFields.isSet(watcher.request, UnknownProtoFields.WATCH_FRAGMENT);
          send(response(id, now.revision()).addAllEvents(events).build(), inFragments);
        }
      } else {
        if (!policy.keeps(Rule.KEEP_EVENTS_FOR_SLOW_WATCHERS)) {
          watcher.nextRevision = now.revision() + 1;
        }
        return;
      }
      watcher = watchers.get(id);
    }
  }

  /**
   * Answers a pending progress request once every watch has been sent all events up to the current
   * revision.
   */
  private void sendProgressIfRequested() {
    long revision = store.snapshot().revision();
    if (progressRequested && watchers.values().stream().allMatch(watch -> watch.isAt(revision))) {
      progressRequested = false;
      client.send(response(ALL_WATCHES, revision).build());
    }
  }

  @Override
  public void onProgressInterval() {
    long revision = store.snapshot().revision();
    watchers.forEach((id, watch) -> {
      if (watch.getAndResetIdle() && watch.wantsProgress() && watch.isAt(revision)) {
        client.send(response(id, revision).build());
      }
    });
  }

  private void send(WatchResponse whole, boolean inFragments) {
    int fragmentBytes = Math.min(FRAGMENT_BYTES, store.maxPartBytes);
    if (!inFragments || whole.getSerializedSize() < fragmentBytes) {
      client.send(whole);
      return;
    }
    List<Event> fragment = new ArrayList<>();
    int sizeBytes = 0;
    for (Event event : whole.getEventsList()) {
      if (!fragment.isEmpty() && sizeBytes + event.getSerializedSize() >= fragmentBytes) {
        client.send(
            whole.toBuilder()
                .clearEvents()
                .addAllEvents(fragment)
                .setUnknownFields(
                    UnknownProtoFields.withTrueField(UnknownProtoFields.RESPONSE_FRAGMENT))
                .build());
        fragment.clear();
        sizeBytes = 0;
      }
      fragment.add(event);
      sizeBytes += event.getSerializedSize();
    }
    client.send(whole.toBuilder().clearEvents().addAllEvents(fragment).build());
  }

  private WatchResponse.Builder response(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(headerForRevision.apply(revision)).setWatchId(id);
  }

  private static final class Watcher {

    /** The value of {@code nextRevision} after a compaction has cancelled the watch. */
    private static final long CANCELLED = Long.MAX_VALUE;

    private final KeyRange range;
    private final WatchCreateRequest request;
    private long nextRevision;
    private boolean idle = true;

    Watcher(KeyRange range, WatchCreateRequest request, long firstRevision) {
      this.range = range;
      this.request = request;
      this.nextRevision = firstRevision;
    }

    /** Returns whether this watch has advanced exactly to {@code revision}, or is cancelled. */
    boolean isAt(long revision) {
      return nextRevision == revision + 1 || nextRevision == CANCELLED;
    }

    boolean wantsProgress() {
      return request.getProgressNotify() && nextRevision != CANCELLED;
    }

    boolean getAndResetIdle() {
      boolean wasIdle = idle;
      idle = true;
      return wasIdle;
    }

    /** Advances by one or more whole revisions, and returns their events that match this watch. */
    List<Event> advance(KvSnapshot store) {
      List<Change> changes = store.changesFrom(nextRevision);
      // The initial revision of the empty store has no changes.
      nextRevision = 1 + (changes.isEmpty() ? nextRevision : changes.getLast().revision());
      List<Event> events =
          changes.stream().filter(this::matches).map(change -> event(change, store)).toList();
      idle &= events.isEmpty();
      return events;
    }

    private boolean matches(Change change) {
      return range.contains(change.now().getKey())
          && !request
              .getFiltersList()
              .contains(change.isDeletion() ? FilterType.NODELETE : FilterType.NOPUT);
    }

    /**
     * Converts a change to an event. It has no previous value if the key was just created or the
     * previous revision is compacted.
     */
    private Event event(Change change, KvSnapshot store) {
      Event.Builder event =
          Event.newBuilder()
              .setType(change.isDeletion() ? Event.EventType.DELETE : Event.EventType.PUT)
              .setKv(change.now());
      boolean created = change.now().getCreateRevision() == change.revision();
      if (request.getPrevKv()
          && change.before() != null
          && !created
          && change.revision() > store.compactedRevision()) {
        event.setPrevKv(change.before());
      }
      return event.build();
    }
  }

  public interface WatchClient {

    /**
     * Returns whether the client can accept events. Events are held back while it cannot, and
     * {@link WatchStream#advance} must be called once it can again.
     */
    boolean isReady();

    /** Sends a response, even if the client is not ready. */
    void send(WatchResponse response);
  }
}
