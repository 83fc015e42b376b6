package dev.faultline.workloads.etcd;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import dev.faultline.checkers.Labelled;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.revisions.RevisionOperation.TimedWatch;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Executes one watch operation on etcd: opens the watch and collects responses until an end
 * condition is met.
 */
record EtcdWatch(TimedWatch watch) {

  CompletionStage<Outcome> perform(EtcdTransport etcd) {
    Session session = new Session(watch);
    return etcd.call(client -> session.open(client.getWatchClient(), etcd))
        .thenCompose(endReason ->
            toResult(session.responses, watch.includePrevious(), etcd)
                .thenApply(result ->
                    new Outcome.Ok(
                        result,
                        new Json.Obj(Map.of(TimedWatch.END_REASON, Json.of(endReason.label()))))));
  }

  /**
   * Converts responses to the result of a watch. etcd omits a previous value that has been
   * compacted, and the history shows neither automatic compactions nor those of other applications.
   * A missing value is therefore recorded as missing only if a read finds its revision.
   */
  static CompletionStage<Json> toResult(
      List<WatchResponse> responses, boolean includePrevious, EtcdTransport etcd) {
    List<KeyValue> incomplete = includePrevious ? withoutPreviousValue(responses) : List.of();
    if (incomplete.isEmpty()) {
      return CompletableFuture.completedFuture(toJson(responses, _ -> includePrevious));
    }
    Set<Long> incompleteRevisions =
        incomplete.stream()
            .map(KeyValue::getModRevision)
            .collect(Collectors.toCollection(LinkedHashSet::new));
    KeyValue changed = incomplete.getLast();
    GetOption atPreviousRevision =
        GetOption.builder().withRevision(changed.getModRevision() - 1).build();
    return etcd.call(client -> client.getKVClient().get(changed.getKey(), atPreviousRevision))
        .handle((_, failure) ->
            toJson(
                responses, revision -> failure == null || !incompleteRevisions.contains(revision)));
  }

  /** Returns the changes that lack a previous value, although an earlier event delivered one. */
  private static List<KeyValue> withoutPreviousValue(List<WatchResponse> responses) {
    Set<ByteSequence> existing = new LinkedHashSet<>();
    List<KeyValue> incomplete = new ArrayList<>();
    for (WatchResponse response : responses) {
      for (WatchEvent event : response.getEvents()) {
        ByteSequence key = event.getKeyValue().getKey();
        boolean existed =
            event.getEventType() == WatchEvent.EventType.DELETE
                ? existing.remove(key)
                : !existing.add(key);
        if (existed && (event.getPrevKV() == null || event.getPrevKV().getModRevision() == 0)) {
          incomplete.add(event.getKeyValue());
        }
      }
    }
    return incomplete;
  }

  /** The reason why a watch ended. */
  enum EndReason implements Labelled {
    /** The watch received its maximum number of events. */
    ENOUGH,
    /** The listening period ended, and no progress notification was requested. */
    OVER,
    /**
     * The node sent a progress notification, confirming that it has delivered all events up to a
     * revision.
     */
    CAUGHT_UP,
    /** The start revision, or the next revision to deliver, has been compacted. */
    COMPACTED,
    /** The connection broke, or the watch timed out. */
    BROKEN
  }

  /** Collects the responses of one watch and decides when it ends. Thread-safe. */
  static final class Session implements Watch.Listener {

    private final TimedWatch watch;
    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final CompletableFuture<EndReason> ended = new CompletableFuture<>();
    final List<WatchResponse> responses = new ArrayList<>();
    private boolean listeningEnded;
    private int eventCount;

    Session(TimedWatch watch) {
      this.watch = watch;
    }

    /** Opens the watch and returns why it ended. Fails if the watch was never created. */
    CompletableFuture<EndReason> open(Watch watches, EtcdTransport etcd) {
      WatchOption option =
          WatchOption.builder()
              .isPrefix(true)
              .withRevision(watch.startRevision())
              .withPrevKV(watch.includePrevious())
              .withCreateNotify(true)
              .build();
      Watch.Watcher watcher = watches.watch(bytes(watch.prefix()), option, this);
      // Wait for the watch to be created: an earlier progress request would be answered for other
      // watches.
      var _ =
          created.thenRun(() ->
              etcd.schedule(
                  watch.listenDuration(),
                  () -> {
                    if (endListening()) {
                      watcher.requestProgress();
                    }
                  }));
      // Close the watcher, or jetcd would resume a broken watch.
      return ended.whenComplete((_, _) -> watcher.close());
    }

    /**
     * Ends the listening period, and returns whether a progress notification should now be
     * requested.
     */
    synchronized boolean endListening() {
      if (!watch.requestsProgress()) {
        ended.complete(EndReason.OVER);
      }
      listeningEnded = true;
      return !ended.isDone();
    }

    @Override
    public void onNext(WatchResponse response) {
      if (response.isCreatedNotify()) {
        created.complete(null);
      } else {
        recordResponse(response);
      }
    }

    private synchronized void recordResponse(WatchResponse response) {
      if (ended.isDone()) {
        return;
      }
      responses.add(response);
      eventCount += response.getEvents().size();
      if (eventCount >= watch.maxEvents()) {
        ended.complete(EndReason.ENOUGH);
      } else if (listeningEnded && response.getEvents().isEmpty()) {
        ended.complete(EndReason.CAUGHT_UP);
      }
    }

    /** Ends the watch. Responses received before the error remain valid. */
    @Override
    public synchronized void onError(Throwable failure) {
      if (failure instanceof CompactedException) {
        ended.complete(EndReason.COMPACTED);
      } else if (created.isDone()) {
        ended.complete(EndReason.BROKEN);
      } else {
        ended.completeExceptionally(failure);
      }
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("the server closed the watch"));
    }
  }

  /** Converts responses to JSON, with the previous values of the selected revisions. */
  static Json toJson(List<WatchResponse> responses, LongPredicate includePrevious) {
    List<Json> resultEntries = new ArrayList<>();
    for (WatchResponse response : responses) {
      if (response.getEvents().isEmpty()) {
        resultEntries.add(
            Json.array(Json.of(response.getHeader().getRevision()), new Json.Obj(Map.of())));
      }
      long revision = 0;
      Map<String, Json> changes = new LinkedHashMap<>();
      Map<String, Json> previousValues = new LinkedHashMap<>();
      for (WatchEvent event : response.getEvents()) {
        KeyValue current = event.getKeyValue();
        KeyValue old = event.getPrevKV();
        String key = text(current.getKey());
        if (current.getModRevision() != revision || changes.containsKey(key)) {
          flushRevision(revision, changes, previousValues, includePrevious, resultEntries);
          revision = current.getModRevision();
        }
        boolean deleted = event.getEventType() == WatchEvent.EventType.DELETE;
        changes.put(key, deleted ? Json.NULL : EtcdRevisions.parseValue(current));
        if (old != null && old.getModRevision() != 0) {
          previousValues.put(key, EtcdRevisions.parseValue(old));
        }
      }
      flushRevision(revision, changes, previousValues, includePrevious, resultEntries);
    }
    return new Json.Array(resultEntries);
  }

  /**
   * Appends one result entry for the revision and clears both maps, unless there are no changes.
   */
  private static void flushRevision(
      long revision,
      Map<String, Json> changes,
      Map<String, Json> previousValues,
      LongPredicate includePrevious,
      List<Json> resultEntries) {
    if (!changes.isEmpty()) {
      Json revisionJson = Json.of(revision);
      resultEntries.add(
          includePrevious.test(revision)
              ? Json.array(revisionJson, new Json.Obj(changes), new Json.Obj(previousValues))
              : Json.array(revisionJson, new Json.Obj(changes)));
      changes.clear();
      previousValues.clear();
    }
  }
}
