package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.revisions.KnownChanges.Change;
import dev.faultline.checkers.revisions.RevisionHistory.RevisionBatch;
import dev.faultline.checkers.revisions.RevisionHistory.Watch;
import dev.faultline.checkers.revisions.Write.Contradiction;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks watches against etcd's guarantees and the known changes. It also infers the revisions of
 * indeterminate writes from the watches that delivered them.
 */
final class WatchChecker {

  private final KnownChanges known;
  private final RevisionHistory recorded;

  /** For each key, the number of deletions whose revision is known only from watches. */
  private final Map<String, Integer> unacknowledgedDeletions = new HashMap<>();

  WatchChecker(KnownChanges known, RevisionHistory recorded) {
    this.known = known;
    this.recorded = recorded;
  }

  /**
   * Checks that {@code watch} delivered revisions in order, once each, and from its start revision.
   * A progress notification for an earlier revision is redundant but allowed, unless a long-lived
   * watch would resume before its start revision because of it.
   */
  static void checkOrder(Watch watch) {
    WatchSegment segment = watch.segment();
    long last = watch.firstRevision() - 1;
    long lastEvent = segment.lastEvent();
    @Nullable Map<String, Json> lastReported = segment.lastProgress() > lastEvent ? Map.of() : null;
    InvariantViolation progressBeforeStart = null;
    for (RevisionBatch batch : watch.batches()) {
      long revision = batch.revision();
      if (batch.changes().isEmpty()) {
        if (watch.isLongLived() && revision < segment.start() - 1) {
          progressBeforeStart =
              new InvariantViolation(
                  RevisionAnomaly.PROGRESS_BEFORE_START,
                  () ->
                      "%s reported progress up to revision %d, although it started at revision %d"
                          .formatted(watch.name(), revision, segment.start()),
                  About.NOTHING.withRevisions(revision, segment.start()),
                  watch.invocation());
        }
        if (revision <= last) {
          continue;
        }
      } else if (revision < segment.start()) {
        boolean wasFuture = segment.createdAt() > 0 && segment.start() > segment.createdAt() + 1;
        String messageSuffix = ", although the watch started at revision " + segment.start();
        throw violation(watch, batch, RevisionAnomaly.UNREQUESTED_EVENT, messageSuffix)
            .withSymptom(wasFuture ? WatchSymptom.FUTURE_START : null);
      } else if (revision <= last) {
        InvariantViolation violation =
            revision < last
                ? violation(
                    watch, batch, RevisionAnomaly.OUT_OF_ORDER_EVENT, " after revision " + last)
                : violation(
                    watch,
                    batch,
                    RevisionAnomaly.REPEATED_CHANGE,
                    describeRepeat(lastReported, batch));
        throw violation.withSymptom(
            revision > lastEvent
                ? WatchSymptom.EARLY_PROGRESS
                : revision < lastEvent && isReplayed(watch, batch) ? WatchSymptom.REPLAY : null);
      } else {
        lastEvent = revision;
      }
      last = revision;
      lastReported = batch.changes();
    }
    if (progressBeforeStart != null) {
      throw progressBeforeStart; // A wrong event would have been more important.
    }
  }

  /** Returns whether {@code batch} belongs to an earlier segment, or occurs twice in this one. */
  private static boolean isReplayed(Watch watch, RevisionBatch batch) {
    return batch.revision() < watch.firstRevision()
        || watch.batches().stream()
                .filter(other -> other.revision() == batch.revision())
                .filter(other -> other.changes().equals(batch.changes()))
                .count()
            > 1;
  }

  /**
   * Describes how the revision of {@code batch} was delivered again.
   *
   * @param before its changes in the preceding response; null if that is in an earlier segment
   */
  private static String describeRepeat(@Nullable Map<String, Json> before, RevisionBatch batch) {
    if (before == null) {
      return " again";
    }
    if (before.isEmpty()) {
      return " after a progress notification for that revision";
    }
    return Collections.disjoint(before.keySet(), batch.changes().keySet())
        ? " in two parts"
        : " twice";
  }

  /**
   * Checks that each delivered event can have happened, and records the revisions that this
   * reveals.
   */
  void checkEvents(Watch watch) {
    for (RevisionBatch batch : watch.batches()) {
      // Handle puts first: they identify the revision's write, which explains its deletions.
      batch
          .changes()
          .forEach((key, value) -> {
            if (!value.equals(Json.NULL)) {
              checkPutAndInferRevision(watch, batch.revision(), key, value);
            }
          });
      batch
          .changes()
          .forEach((key, value) -> {
            if (value.equals(Json.NULL)) {
              checkAndRecordDeletion(watch, batch.revision(), key);
            }
          });
    }
  }

  private void checkPutAndInferRevision(Watch watch, long revision, String key, Json value) {
    Write writer = known.writer(key, value);
    if (writer == null) {
      throw violation(
          watch,
          revision,
          Map.of(key, value),
          garbageReadContradiction(", but no client wrote that value"),
          -1);
    }
    Contradiction contradiction = writer.contradiction(revision, revision, watch.completion());
    boolean hasRevision = writer.revision != Write.UNKNOWN;
    Change other = hasRevision ? null : known.conflictingChange(writer, revision);
    if (contradiction == null && other != null) {
      contradiction =
          new Contradiction(
              RevisionAnomaly.WRONG_REVISION,
              ", but client %d wrote that value and the revision belongs to client %d"
                  .formatted(writer.process, other.process()));
    }
    if (contradiction != null) {
      throw violation(watch, revision, Map.of(key, value), contradiction, writer.invocation);
    }
    if (!hasRevision) {
      writer.revision = revision;
      known.recordWrite(writer);
    }
  }

  private void checkAndRecordDeletion(Watch watch, long revision, String key) {
    Change atRevision = known.at(revision, key);
    if (atRevision == null || !atRevision.value().equals(Json.NULL)) {
      Write owner = known.writeAt(revision);
      Contradiction contradiction = null;
      if (owner != null) {
        contradiction =
            garbageReadContradiction(
                ", but client " + owner.process + "'s write at that revision did not delete it");
      } else if (atRevision != null
          || !known.mayBeDeleted(key, revision, watch.completion(), watch.prefix())) {
        contradiction = garbageReadContradiction(", but no client deleted it");
      } else if (unacknowledgedDeletions.merge(key, 1, Integer::sum)
          > known.maxUnacknowledgedDeletions(key)) {
        contradiction =
            new Contradiction(
                RevisionAnomaly.WRONG_REVISION,
                ", but every possible deletion has another revision");
      }
      if (contradiction != null) {
        int other = owner == null ? -1 : owner.invocation;
        throw violation(watch, revision, Map.of(key, Json.NULL), contradiction, other);
      }
    }
    if (atRevision == null || !atRevision.mustBeDelivered()) {
      known.add(
          key, new Change(revision, Json.NULL, watch.invocation(), watch.process(), false, true));
    }
  }

  private static Contradiction garbageReadContradiction(String messageSuffix) {
    return new Contradiction(RevisionAnomaly.GARBAGE_READ, messageSuffix);
  }

  /** Checks that {@code watch} skipped no change. */
  void checkNoGaps(Watch watch) {
    Map<Long, Map<String, Json>> reported = new HashMap<>();
    for (RevisionBatch batch : watch.batches()) {
      reported
          .computeIfAbsent(batch.revision(), _ -> new LinkedHashMap<>())
          .putAll(batch.changes());
    }
    known
        .between(watch.firstRevision(), watch.lastRevision())
        .forEach((revision, changes) -> {
          Map<String, Json> atRevision = reported.getOrDefault(revision, Map.of());
          changes.forEach((key, change) -> {
            if (change.mustBeDelivered()
                && key.startsWith(watch.prefix())
                && !atRevision.containsKey(key)) {
              throw missedChangeViolation(
                  watch, key, change, atRevision, symptom(watch, change, reported));
            }
          });
        });
  }

  /** Classifies the gap in {@code watch} that begins with {@code first}. */
  private @Nullable WatchSymptom symptom(
      Watch watch, Change first, Map<Long, Map<String, Json>> deliveredByRevision) {
    long revision = first.revision();
    RevisionBatch next =
        watch.batches().stream()
            .filter(batch -> batch.revision() >= revision)
            .findFirst()
            .orElseThrow();
    if (next.changes().isEmpty()) {
      return WatchSymptom.EARLY_PROGRESS;
    }
    Map<String, Json> delivered = deliveredByRevision.getOrDefault(revision, Map.of());
    boolean lacksOnlyDeletions =
        known.between(revision, Math.max(revision, next.revision() - 1)).values().stream()
            .flatMap(changes -> changes.entrySet().stream())
            .filter(each ->
                each.getValue().mustBeDelivered() && each.getKey().startsWith(watch.prefix()))
            .allMatch(each ->
                each.getValue().revision() == revision
                    && (delivered.containsKey(each.getKey())
                        || each.getValue().value().equals(Json.NULL)));
    WatchSymptom symptom =
        lacksOnlyDeletions
            ? recorded.compactions.missingDeletionSymptom(watch, revision, revision)
            : null;
    return symptom == null && delivered.isEmpty()
        ? recorded.compactions.gapSymptom(watch, revision)
        : symptom;
  }

  private static InvariantViolation missedChangeViolation(
      Watch watch,
      String key,
      Change change,
      Map<String, Json> deliveredAtRevision,
      @Nullable WatchSymptom symptom) {
    return new InvariantViolation(
            deliveredAtRevision.isEmpty() || symptom != null
                ? RevisionAnomaly.MISSED_CHANGE
                : RevisionAnomaly.TORN_WRITE,
            () -> describeMissedChange(watch, key, change, deliveredAtRevision),
            About.NOTHING.withRevisions(change.revision()).withValue(key, change.value()),
            change.invocation(),
            watch.invocation())
        .withSymptom(symptom);
  }

  private static String describeMissedChange(
      Watch watch, String key, Change change, Map<String, Json> deliveredAtRevision) {
    String sourceClause =
        "which client " + change.process() + (change.isWrite() ? " made" : " saw");
    boolean deliveredLater =
        watch.batches().stream()
            .anyMatch(batch -> batch.revision() > change.revision() && !batch.changes().isEmpty());
    String claim;
    if (!deliveredAtRevision.isEmpty()) {
      claim =
          "delivered only part of revision %d: %s without the change to %s, %s"
              .formatted(change.revision(), describe(deliveredAtRevision), key, sourceClause);
    } else if (deliveredLater) {
      claim =
          "from revision %d skipped the change to %s at revision %d, %s"
              .formatted(watch.segment().start(), key, change.revision(), sourceClause);
    } else {
      claim =
          "reported progress up to revision %d without the change to %s at revision %d, %s"
              .formatted(watch.lastRevision(), key, change.revision(), sourceClause);
    }
    return watch.name() + " " + claim;
  }

  /** Checks the previous values that {@code watch} reported. */
  void checkPreviousValues(Watch watch) {
    Map<String, Json> lastDelivered = new HashMap<>();
    for (RevisionBatch batch : watch.batches()) {
      Map<String, Json> previous = batch.previous();
      if (previous != null) {
        for (String key : batch.changes().keySet()) {
          checkPreviousValues(
              watch, batch, key, previous.getOrDefault(key, Json.NULL), lastDelivered.get(key));
        }
      }
      lastDelivered.putAll(batch.changes());
    }
  }

  /**
   * Checks one previous value. It may be absent if the key did not exist or its history was
   * compacted.
   *
   * @param lastDelivered the key's last value according to this watch, or null if it delivered none
   */
  private void checkPreviousValues(
      Watch watch, RevisionBatch batch, String key, Json reported, @Nullable Json lastDelivered) {
    boolean isAbsent = reported.equals(Json.NULL);
    if (isAbsent
        && (lastDelivered == null
            || recorded.compactions.mayHaveReached(batch.revision(), watch.completion()))) {
      return;
    }
    Change last = known.last(key, batch.revision() - 1);
    Json expected = lastDelivered != null ? lastDelivered : last == null ? Json.NULL : last.value();
    Write writer = isAbsent ? null : known.writer(key, reported);
    boolean isLater =
        writer != null
            && (writer.revision == Write.UNKNOWN
                || (last != null
                    && writer.revision > last.revision()
                    && writer.revision < batch.revision()));
    // Without an earlier event of the key, the value may come from a write after the last known.
    if (!reported.equals(expected) && (lastDelivered != null || !isLater)) {
      throw new InvariantViolation(
          RevisionAnomaly.WRONG_PREVIOUS_VALUE,
          () ->
              "%s reported that %s was %s before revision %d, but it was %s"
                  .formatted(
                      watch.name(), key, describe(reported), batch.revision(), describe(expected)),
          About.NOTHING.withRevisions(batch.revision()).withValue(key, reported),
          last == null ? -1 : last.invocation(),
          watch.invocation());
    }
  }

  private static String describe(Json value) {
    return value.equals(Json.NULL) ? "absent" : JsonWriter.toString(value);
  }

  private static InvariantViolation violation(
      Watch watch, RevisionBatch batch, RevisionAnomaly kind, String messageSuffix) {
    return violation(
        watch, batch.revision(), batch.changes(), new Contradiction(kind, messageSuffix), -1);
  }

  private static InvariantViolation violation(
      Watch watch,
      long revision,
      Map<String, Json> changes,
      Contradiction contradiction,
      int relatedInvocation) {
    return new InvariantViolation(
        contradiction.kind(),
        () ->
            "%s delivered %s at revision %d%s"
                .formatted(watch.name(), describe(changes), revision, contradiction.why()),
        About.NOTHING.withRevisions(revision).withValues(changes),
        relatedInvocation,
        watch.invocation());
  }

  private static String describe(Map<String, Json> changes) {
    return changes.entrySet().stream()
        .map(change ->
            change.getValue().equals(Json.NULL)
                ? "the deletion of " + change.getKey()
                : ReadChecker.describeEntry(change.getKey(), change.getValue()))
        .collect(Collectors.joining(", "));
  }
}
