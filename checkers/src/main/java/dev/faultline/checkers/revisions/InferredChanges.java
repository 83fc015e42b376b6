package dev.faultline.checkers.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.RevisionHistory.Read;
import dev.faultline.checkers.revisions.RevisionHistory.RevisionBatch;
import dev.faultline.checkers.revisions.RevisionHistory.Watch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks changes that only reads reveal: indeterminate writes that no watch delivered, and missing
 * keys. Their exact revisions are unknown, but lie within known ranges. A watch that covers such a
 * range must deliver the change, and no later read may return an older value.
 */
final class InferredChanges {

  /**
   * A change that happened after the revision {@code afterRevision}, and no later than the revision
   * of the read that revealed it.
   *
   * @param value the new value, or JSON null for a deletion
   */
  private record InferredChange(String key, Json value, long afterRevision) {}

  private final KnownChanges known;

  /** For each change, the read with the lowest revision that revealed it. */
  private final Map<InferredChange, Read> revealedBy = new LinkedHashMap<>();

  /** For each key, the latest change known to have happened by each revision. */
  private final Map<String, NavigableMap<Long, InferredChange>> latestByKey = new HashMap<>();

  InferredChanges(KnownChanges known, List<Read> reads) {
    this.known = known;
    reads.stream().sorted(Comparator.comparingLong(Read::revision)).forEach(this::inferFrom);
  }

  private void inferFrom(Read read) {
    read.values()
        .forEach((key, value) -> {
          Write writer = known.writer(key, value);
          if (writer != null && writer.revision == Write.UNKNOWN) {
            recordRevealedChange(new InferredChange(key, value, writer.revisionAtInvocation), read);
          }
        });
    known
        .notFoundBy(read)
        .forEach((key, before) ->
            recordRevealedChange(new InferredChange(key, Json.NULL, before.revision()), read));
  }

  private void recordRevealedChange(InferredChange change, Read read) {
    if (revealedBy.putIfAbsent(change, read) == null) {
      NavigableMap<Long, InferredChange> ofKey =
          latestByKey.computeIfAbsent(change.key(), _ -> new TreeMap<>());
      if (ofKey.isEmpty()
          || ofKey.lastEntry().getValue().afterRevision() < change.afterRevision()) {
        ofKey.put(read.revision(), change);
      }
    }
  }

  /** Checks that {@code read} returned no value that one of these changes had already replaced. */
  void checkNotStale(Read read) {
    read.values()
        .forEach((key, value) -> {
          Write writer = known.writer(key, value);
          Map.Entry<Long, InferredChange> before =
              latestByKey.getOrDefault(key, new TreeMap<>()).floorEntry(read.revision());
          if (writer != null
              && writer.revision != Write.UNKNOWN
              && before != null
              && writer.revision <= before.getValue().afterRevision()) {
            Read other = revealedBy.getOrDefault(before.getValue(), read);
            throw new InvariantViolation(
                RevisionAnomaly.STALE_READ,
                () ->
                    "%s, although client %d had read %s at revision %d"
                        .formatted(
                            ReadChecker.describeRead(read, key, value),
                            other.process(),
                            ReadChecker.describeEntry(key, before.getValue().value()),
                            other.revision()),
                ReadChecker.findingDetailsOf(read, key, value)
                    .withRevisions(read.revision(), other.revision()),
                other.invocation(),
                read.invocation());
          }
        });
  }

  /** Checks that {@code watch} delivered every such change whose revision range it covers. */
  void checkDelivered(Watch watch, Compactions compactions) {
    long through = watch.lastRevision();
    revealedBy.forEach((change, read) -> {
      if (change.afterRevision() >= watch.firstRevision() - 1
          && read.revision() <= through
          && change.key().startsWith(watch.prefix())
          && watch.batches().stream()
              .noneMatch(batch -> delivers(batch, change, read.revision()))) {
        Supplier<String> claim =
            () ->
                "%s covered revisions %d to %d but has no event to explain that client %d read %s at revision %d"
                    .formatted(
                        watch.name(),
                        watch.firstRevision(),
                        through,
                        read.process(),
                        ReadChecker.describeEntry(change.key(), change.value()),
                        read.revision());
        throw new InvariantViolation(
                RevisionAnomaly.MISSED_CHANGE,
                claim,
                ReadChecker.findingDetailsOf(read, change.key(), change.value()),
                read.invocation(),
                watch.invocation())
            .withSymptom(missedChangeSymptom(watch, change, read, compactions));
      }
    });
  }

  private static @Nullable WatchSymptom missedChangeSymptom(
      Watch watch, InferredChange missing, Read read, Compactions compactions) {
    if (watch.batches().stream()
        .noneMatch(batch -> batch.revision() >= read.revision() && !batch.changes().isEmpty())) {
      return WatchSymptom.EARLY_PROGRESS;
    }
    return missing.value().equals(Json.NULL) && missing.afterRevision() < read.revision()
        ? compactions.missingDeletionSymptom(watch, missing.afterRevision() + 1, read.revision())
        : null;
  }

  private static boolean delivers(RevisionBatch batch, InferredChange change, long maxRevision) {
    return batch.revision() > change.afterRevision()
        && batch.revision() <= maxRevision
        && change.value().equals(batch.changes().get(change.key()));
  }
}
