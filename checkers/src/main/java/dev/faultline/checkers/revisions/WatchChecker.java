package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.revisions.KnownChanges.Change;
import dev.faultline.checkers.revisions.Recorded.Part;
import dev.faultline.checkers.revisions.Recorded.Watch;
import dev.faultline.checkers.revisions.Write.Objection;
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
  private final Recorded recorded;

  /** For each key, the number of deletions whose revision is known only from watches. */
  private final Map<String, Integer> unanswered = new HashMap<>();

  WatchChecker(KnownChanges known, Recorded recorded) {
    this.known = known;
    this.recorded = recorded;
  }

  /**
   * Checks that {@code watch} delivered revisions in order, once each, and from its start revision.
   * A progress notification for an earlier revision is redundant but allowed, unless a long-lived
   * watch would resume before its start revision because of it.
   */
  static void order(Watch watch) {
    WatchSegment segment = watch.segment();
    long last = watch.from() - 1;
    long lastEvent = segment.lastEvent();
    @Nullable Map<String, Json> lastReported = segment.lastProgress() > lastEvent ? Map.of() : null;
    InvariantViolation unaskedProgress = null;
    for (Part part : watch.parts()) {
      long revision = part.revision();
      if (part.changes().isEmpty()) {
        if (watch.isLongLived() && revision < segment.start() - 1) {
          unaskedProgress =
              new InvariantViolation(
                  RevisionAnomaly.UNASKED_PROGRESS,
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
        String how = ", although the watch started at revision " + segment.start();
        throw violation(watch, part, RevisionAnomaly.UNASKED_CHANGE, how)
            .showing(wasFuture ? WatchSymptom.FUTURE_START : null);
      } else if (revision <= last) {
        InvariantViolation violation =
            revision < last
                ? violation(
                    watch, part, RevisionAnomaly.DISORDERED_CHANGE, " after revision " + last)
                : violation(
                    watch, part, RevisionAnomaly.REPEATED_CHANGE, again(lastReported, part));
        throw violation.showing(
            revision > lastEvent
                ? WatchSymptom.EARLY_PROGRESS
                : revision < lastEvent && isReplayed(watch, part) ? WatchSymptom.REPLAY : null);
      } else {
        lastEvent = revision;
      }
      last = revision;
      lastReported = part.changes();
    }
    if (unaskedProgress != null) {
      throw unaskedProgress; // A wrong event would have been more important.
    }
  }

  /** Returns whether {@code part} belongs to an earlier segment, or occurs twice in this one. */
  private static boolean isReplayed(Watch watch, Part part) {
    return part.revision() < watch.from()
        || watch.parts().stream()
                .filter(other -> other.revision() == part.revision())
                .filter(other -> other.changes().equals(part.changes()))
                .count()
            > 1;
  }

  /**
   * Describes how the revision of {@code part} was delivered again.
   *
   * @param before its changes in the preceding response; null if that is in an earlier segment
   */
  private static String again(@Nullable Map<String, Json> before, Part part) {
    if (before == null) {
      return " again";
    }
    if (before.isEmpty()) {
      return " after a progress notification for that revision";
    }
    return Collections.disjoint(before.keySet(), part.changes().keySet())
        ? " in two parts"
        : " twice";
  }

  /**
   * Checks that each delivered event can have happened, and records the revisions that this
   * reveals.
   */
  void events(Watch watch) {
    for (Part part : watch.parts()) {
      // Handle puts first: they identify the revision's write, which explains its deletions.
      part.changes()
          .forEach((key, value) -> {
            if (!value.equals(Json.NULL)) {
              set(watch, part.revision(), key, value);
            }
          });
      part.changes()
          .forEach((key, value) -> {
            if (value.equals(Json.NULL)) {
              deleted(watch, part.revision(), key);
            }
          });
    }
  }

  private void set(Watch watch, long revision, String key, Json value) {
    Write writer = known.writer(key, value);
    if (writer == null) {
      throw violation(
          watch, revision, Map.of(key, value), garbage(", but no client wrote that value"), -1);
    }
    Objection why = writer.objection(revision, revision, watch.completion());
    boolean isLocated = writer.revision != Write.UNKNOWN;
    Change other = isLocated ? null : known.otherThan(writer, revision);
    if (why == null && other != null) {
      why =
          new Objection(
              RevisionAnomaly.WRONG_REVISION,
              ", but client %d wrote that value and the revision belongs to client %d"
                  .formatted(writer.process, other.process()));
    }
    if (why != null) {
      throw violation(watch, revision, Map.of(key, value), why, writer.invocation);
    }
    if (!isLocated) {
      writer.revision = revision;
      known.happened(writer);
    }
  }

  private void deleted(Watch watch, long revision, String key) {
    Change there = known.at(revision, key);
    if (there == null || !there.value().equals(Json.NULL)) {
      Write owner = known.owner(revision);
      Objection why = null;
      if (owner != null) {
        why =
            garbage(
                ", but client " + owner.process + "'s write at that revision did not delete it");
      } else if (there != null
          || !known.mayBeDeleted(key, revision, watch.completion(), watch.prefix())) {
        why = garbage(", but no client deleted it");
      } else if (unanswered.merge(key, 1, Integer::sum) > known.unansweredDeletions(key)) {
        why =
            new Objection(
                RevisionAnomaly.WRONG_REVISION,
                ", but every possible deletion has another revision");
      }
      if (why != null) {
        int other = owner == null ? -1 : owner.invocation;
        throw violation(watch, revision, Map.of(key, Json.NULL), why, other);
      }
    }
    if (there == null || !there.isEvent()) {
      known.add(
          key, new Change(revision, Json.NULL, watch.invocation(), watch.process(), false, true));
    }
  }

  private static Objection garbage(String why) {
    return new Objection(RevisionAnomaly.GARBAGE_READ, why);
  }

  /** Checks that {@code watch} skipped no change. */
  void missing(Watch watch) {
    Map<Long, Map<String, Json>> reported = new HashMap<>();
    for (Part part : watch.parts()) {
      reported
          .computeIfAbsent(part.revision(), unused -> new LinkedHashMap<>())
          .putAll(part.changes());
    }
    known
        .between(watch.from(), watch.through())
        .forEach((revision, changes) -> {
          Map<String, Json> there = reported.getOrDefault(revision, Map.of());
          changes.forEach((key, change) -> {
            if (change.isEvent() && key.startsWith(watch.prefix()) && !there.containsKey(key)) {
              throw missed(watch, key, change, there, symptom(watch, change, reported));
            }
          });
        });
  }

  /** Classifies the gap in {@code watch} that begins with {@code first}. */
  private @Nullable WatchSymptom symptom(
      Watch watch, Change first, Map<Long, Map<String, Json>> reported) {
    long revision = first.revision();
    Part next =
        watch.parts().stream()
            .filter(part -> part.revision() >= revision)
            .findFirst()
            .orElseThrow();
    if (next.changes().isEmpty()) {
      return WatchSymptom.EARLY_PROGRESS;
    }
    Map<String, Json> delivered = reported.getOrDefault(revision, Map.of());
    boolean lacksOnlyDeletions =
        known.between(revision, Math.max(revision, next.revision() - 1)).values().stream()
            .flatMap(changes -> changes.entrySet().stream())
            .filter(each -> each.getValue().isEvent() && each.getKey().startsWith(watch.prefix()))
            .allMatch(each ->
                each.getValue().revision() == revision
                    && (delivered.containsKey(each.getKey())
                        || each.getValue().value().equals(Json.NULL)));
    WatchSymptom symptom =
        lacksOnlyDeletions
            ? recorded.compactions.ofMissingDeletion(watch, revision, revision)
            : null;
    return symptom == null && delivered.isEmpty()
        ? recorded.compactions.ofGap(watch, revision)
        : symptom;
  }

  private static InvariantViolation missed(
      Watch watch,
      String key,
      Change change,
      Map<String, Json> there,
      @Nullable WatchSymptom symptom) {
    String who = "which client " + change.process() + (change.isWrite() ? " made" : " saw");
    boolean wentOn =
        watch.parts().stream()
            .anyMatch(part -> part.revision() > change.revision() && !part.changes().isEmpty());
    String claim;
    if (!there.isEmpty()) {
      claim =
          "delivered only part of revision %d: %s without the change to %s, %s"
              .formatted(change.revision(), text(there), key, who);
    } else if (wentOn) {
      claim =
          "from revision %d skipped the change to %s at revision %d, %s"
              .formatted(watch.segment().start(), key, change.revision(), who);
    } else {
      claim =
          "reported progress up to revision %d without the change to %s at revision %d, %s"
              .formatted(watch.through(), key, change.revision(), who);
    }
    return new InvariantViolation(
            there.isEmpty() || symptom != null
                ? RevisionAnomaly.MISSED_CHANGE
                : RevisionAnomaly.TORN_WRITE,
            watch.name() + " " + claim,
            About.NOTHING.withRevisions(change.revision()).withValue(key, change.value()),
            change.invocation(),
            watch.invocation())
        .showing(symptom);
  }

  /** Checks the previous values that {@code watch} reported. */
  void previous(Watch watch) {
    Map<String, Json> held = new HashMap<>();
    for (Part part : watch.parts()) {
      Map<String, Json> previous = part.previous();
      if (previous != null) {
        for (String key : part.changes().keySet()) {
          previous(watch, part, key, previous.getOrDefault(key, Json.NULL), held.get(key));
        }
      }
      held.putAll(part.changes());
    }
  }

  /**
   * Checks one previous value. It may be absent if the key did not exist or its history was
   * compacted.
   *
   * @param held the key's last value according to this watch, or null if it delivered none
   */
  private void previous(Watch watch, Part part, String key, Json reported, @Nullable Json held) {
    boolean isSilent = reported.equals(Json.NULL);
    if (isSilent
        && (held == null
            || recorded.compactions.mayHaveReached(part.revision(), watch.completion()))) {
      return;
    }
    Change last = known.last(key, part.revision() - 1);
    Json expected = held != null ? held : last == null ? Json.NULL : last.value();
    Write writer = isSilent ? null : known.writer(key, reported);
    boolean isLater =
        writer != null
            && (writer.revision == Write.UNKNOWN
                || (last != null
                    && writer.revision > last.revision()
                    && writer.revision < part.revision()));
    // Without an earlier event of the key, the value may come from a write after the last known.
    if (!reported.equals(expected) && (held != null || !isLater)) {
      throw new InvariantViolation(
          RevisionAnomaly.WRONG_PREVIOUS_VALUE,
          "%s reported that %s was %s before revision %d, but it was %s"
              .formatted(watch.name(), key, text(reported), part.revision(), text(expected)),
          About.NOTHING.withRevisions(part.revision()).withValue(key, reported),
          last == null ? -1 : last.invocation(),
          watch.invocation());
    }
  }

  private static String text(Json held) {
    return held.equals(Json.NULL) ? "absent" : JsonWriter.toString(held);
  }

  private static InvariantViolation violation(
      Watch watch, Part part, RevisionAnomaly kind, String how) {
    return violation(watch, part.revision(), part.changes(), new Objection(kind, how), -1);
  }

  private static InvariantViolation violation(
      Watch watch, long revision, Map<String, Json> changes, Objection objection, int other) {
    return new InvariantViolation(
        objection.kind(),
        "%s delivered %s at revision %d%s"
            .formatted(watch.name(), text(changes), revision, objection.why()),
        About.NOTHING.withRevisions(revision).withValues(changes),
        other,
        watch.invocation());
  }

  private static String text(Map<String, Json> changes) {
    return changes.entrySet().stream()
        .map(change ->
            change.getValue().equals(Json.NULL)
                ? "the deletion of " + change.getKey()
                : ReadChecker.text(change.getKey(), change.getValue()))
        .collect(Collectors.joining(", "));
  }
}
