package dev.faultline.checkers.revisions;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The operations of a history, classified into writes, watches and reads. */
final class RevisionHistory {

  /** The function name of reads that one node may serve locally. */
  static final String LOCAL_READ = "local-read";

  /** The function name of writes whose keys are deleted when their lease expires. */
  static final String LEASED_WRITE = "register";

  static final String REVISION = "revision";

  final History history;
  final List<Write> writes = new ArrayList<>();
  final List<Watch> watches = new ArrayList<>();
  final List<Read> reads = new ArrayList<>();

  /**
   * The completion index of a malformed operation, which is not checked, or -1 if there is none.
   */
  int malformedEvent = -1;

  final Compactions compactions;

  /**
   * The highest revision returned to any client so far. {@code minRevisions} holds its value at the
   * invocation of each read.
   */
  private long highestRevision;

  private final Map<Integer, Long> minRevisions = new HashMap<>();

  RevisionHistory(History history) {
    this.history = history;
    this.compactions = new Compactions(history);
    for (int i = 0; i < history.size(); i++) {
      switch (history.type(i)) {
        case INVOKE -> onInvocation(i);
        case OK -> highestRevision = Math.max(highestRevision, onSuccess(i));
        case FAIL, INFO -> {
          // These reveal nothing about the store.
        }
      }
    }
  }

  private void onInvocation(int event) {
    switch (history.f(event)) {
      case "write", LEASED_WRITE -> writes.add(new Write(history, event, highestRevision));
      case "compact" -> compactions.recordRequest(number(history.value(event)), event);
      case "read" -> minRevisions.put(event, highestRevision);
      default -> {
        // Other operations are handled at their completion.
      }
    }
  }

  /** Records a successful completion, and returns the highest revision in it. */
  private long onSuccess(int event) {
    int invocation = history.counterpart(event);
    String prefix = Objects.requireNonNullElse(history.key(invocation), "");
    return switch (history.f(event)) {
      case "write", LEASED_WRITE -> revision(event);
      case "read", LOCAL_READ -> {
        Read read =
            new Read(
                invocation,
                event,
                history.process(event),
                prefix,
                minRevisions.getOrDefault(invocation, 0L),
                revision(event),
                membersOrEmpty(history.value(event)));
        if (malformedEvent != event) {
          reads.add(read);
        }
        yield read.revision();
      }
      case "watch" -> {
        long start = number(history.value(invocation));
        Watch watch =
            addWatch(
                event, new WatchSegment(0, prefix, start, 0, 0, 0, history.value(event), 0), false);
        Json.Obj meta = history.meta(event);
        if (meta != null && Json.of("compacted").equals(meta.members().get("end"))) {
          compactions.recordCancellation(watch, 0);
        }
        yield watch.highestRevision();
      }
      case RevisionChecker.POLL_WATCHES -> {
        malformedEvent = history.value(event) instanceof Json.Array ? malformedEvent : event;
        long highest = 0;
        for (Json stored : Members.elements(history.value(event))) {
          WatchSegment segment = WatchSegment.of(stored);
          Watch watch = addWatch(event, segment, true);
          if (segment.compacted() > 0) {
            compactions.recordCancellation(watch, segment.compacted());
          }
          highest = Math.max(highest, watch.highestRevision());
        }
        yield highest;
      }
      default -> 0;
    };
  }

  /** Returns the watch that received {@code segment}, and adds it unless it is malformed. */
  private Watch addWatch(int event, WatchSegment segment, boolean isLongLived) {
    Watch watch =
        new Watch(
            history.counterpart(event),
            event,
            history.process(event),
            segment,
            batches(segment.events(), event),
            isLongLived);
    malformedEvent = segment.start() < 0 ? event : malformedEvent;
    if (malformedEvent != event) {
      watches.add(watch);
    }
    return watch;
  }

  /**
   * Returns the revision in the metadata of {@code event}. If there is none, marks the event as
   * malformed and returns -1.
   */
  private long revision(int event) {
    long revision = number(history, event, REVISION);
    malformedEvent = revision < 0 ? event : malformedEvent;
    return revision;
  }

  /** Parses a watch's events, and marks its completion as malformed if that fails. */
  private List<RevisionBatch> batches(Json watchEvents, int completion) {
    if (!(watchEvents instanceof Json.Array(List<Json> reported))) {
      malformedEvent = completion;
      return List.of();
    }
    List<RevisionBatch> batches = reported.stream().map(RevisionBatch::of).toList();
    malformedEvent = batches.contains(RevisionBatch.MALFORMED) ? completion : malformedEvent;
    return batches;
  }

  /** Returns an integer member of the metadata of {@code event}, or -1 if it is absent. */
  static long number(History history, int event, String member) {
    Json.Obj meta = history.meta(event);
    return meta == null ? Write.UNKNOWN : number(meta.members().get(member));
  }

  /** Returns the integer in {@code value}, or -1 if it is not one. */
  private static long number(@Nullable Json value) {
    return value instanceof Json.Int(long number) ? number : Write.UNKNOWN;
  }

  static Map<String, Json> membersOrEmpty(Json value) {
    return value instanceof Json.Obj(Map<String, Json> members) ? members : Map.of();
  }

  /**
   * A read of all keys with a prefix.
   *
   * @param minRevision the highest revision returned to any client before the read began; 0 if the
   *     read may be stale
   * @param revision the store's revision in the response
   * @param values the values of the keys that existed
   */
  record Read(
      int invocation,
      int completion,
      int process,
      String prefix,
      long minRevision,
      long revision,
      Map<String, Json> values) {}

  /**
   * A brief watch, or one segment of a long-lived watch, and the responses that it received.
   *
   * @param batches the received changes and progress notifications, in order
   */
  record Watch(
      int invocation,
      int completion,
      int process,
      WatchSegment segment,
      List<RevisionBatch> batches,
      boolean isLongLived) {

    /** Returns the prefix of the watched keys. */
    String prefix() {
      return segment.prefix();
    }

    /** Returns the first revision that the watch had to deliver. */
    long firstRevision() {
      return isLongLived ? segment.firstRevision() : segment.start();
    }

    /** Returns the name in a finding, such as {@code client 3's watch}. */
    String name() {
      return "client " + process + "'s watch" + (isLongLived ? " " + segment.id() : "");
    }

    /** Returns the highest revision that the watch received, or 0 if it received nothing. */
    private long highestRevision() {
      return batches.isEmpty() ? 0 : lastRevision();
    }

    /**
     * Returns the highest revision that the watch received, or {@code firstRevision() - 1} if it
     * received nothing.
     */
    long lastRevision() {
      return batches.stream().mapToLong(RevisionBatch::revision).max().orElse(firstRevision() - 1);
    }
  }

  /**
   * The events of one revision in one watch response.
   *
   * @param changes the new value of each key; empty for a progress notification
   * @param previous the previous values that were reported, or null if they were not requested
   */
  record RevisionBatch(
      long revision, Map<String, Json> changes, @Nullable Map<String, Json> previous) {

    static final RevisionBatch MALFORMED = new RevisionBatch(Write.UNKNOWN, Map.of(), null);

    /** Parses {@code [revision, changes]} or {@code [revision, changes, previous]}. */
    static RevisionBatch of(Json reported) {
      return reported instanceof Json.Array(List<Json> items)
              && items.size() >= 2
              && items.get(0) instanceof Json.Int(long revision)
              && items.get(1) instanceof Json.Obj(Map<String, Json> changes)
          ? new RevisionBatch(
              revision, changes, items.size() == 2 ? null : membersOrEmpty(items.get(2)))
          : MALFORMED;
    }
  }
}
