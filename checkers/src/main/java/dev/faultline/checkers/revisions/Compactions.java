package dev.faultline.checkers.revisions;

import dev.faultline.checkers.faults.Disruptions;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.revisions.RevisionHistory.Watch;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The store's compactions, as far as a history reveals them. */
final class Compactions {

  private final History history;
  private final Disruptions disruptions;

  /** For the oldest revision that each compaction keeps, the first event at which it may exist. */
  private final NavigableMap<Long, Integer> firstEventByRevision = new TreeMap<>();

  /** Whether the store was also compacted without a client's request. */
  private boolean hasUnrequested;

  Compactions(History history) {
    this.history = history;
    this.disruptions = Disruptions.of(history);
  }

  void recordRequest(long revision, int event) {
    firstEventByRevision.putIfAbsent(revision, event);
  }

  /**
   * Records that the server cancelled {@code watch} because of a compaction.
   *
   * @param revision the compaction's revision, or 0 if the history does not state it
   */
  void recordCancellation(Watch watch, long revision) {
    // A watch from the first retained revision is not cancelled.
    hasUnrequested |=
        !hasRecordedCompactionAtOrAbove(
            Math.max(watch.firstRevision() + 1, revision), watch.completion());
    if (revision > 0) {
      firstEventByRevision.putIfAbsent(revision, 0);
    }
  }

  /** Returns whether a compaction at {@code revision} or later may precede {@code event}. */
  boolean mayHaveReached(long revision, int event) {
    return hasUnrequested
        || disruptions.mayHaveCompacted(event)
        || hasRecordedCompactionAtOrAbove(revision, event);
  }

  private boolean hasRecordedCompactionAtOrAbove(long revision, int beforeEvent) {
    return firstEventByRevision.tailMap(revision).values().stream()
        .anyMatch(since -> since < beforeEvent);
  }

  /**
   * Returns the symptom if {@code watch} lacks only a deletion, which has a revision between {@code
   * from} and {@code through}. Returns null if no compaction was at one of these revisions.
   */
  @Nullable WatchSymptom missingDeletionSymptom(Watch watch, long from, long through) {
    for (Map.Entry<Long, Integer> each :
        firstEventByRevision.subMap(from, true, through, true).entrySet()) {
      int since = each.getValue();
      if (since < watch.completion()) {
        String node = history.node(watch.completion());
        return since > 0 && disruptions.mayHaveRestarted(node, since, watch.completion())
            ? WatchSymptom.COMPACTED_DELETION_AFTER_RESTART
            : WatchSymptom.COMPACTED_DELETION;
      }
    }
    return null;
  }

  /** Returns the symptom if {@code watch} skipped {@code revision}, or null if there is none. */
  @Nullable WatchSymptom gapSymptom(Watch watch, long revision) {
    return hasRecordedCompactionAtOrAbove(revision + 1, watch.completion())
        ? WatchSymptom.UNREPORTED_COMPACTION
        : null;
  }
}
