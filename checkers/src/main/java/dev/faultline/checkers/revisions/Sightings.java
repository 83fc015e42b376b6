package dev.faultline.checkers.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.Recorded.Part;
import dev.faultline.checkers.revisions.Recorded.Read;
import dev.faultline.checkers.revisions.Recorded.Watch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks changes that only reads reveal: indeterminate writes that no watch delivered, and missing
 * keys. Their exact revisions are unknown, but lie within known ranges. A watch that covers such a
 * range must deliver the change, and no later read may return an older value.
 */
final class Sightings {

  /**
   * A change that happened after the revision {@code after}, and no later than the revision of the
   * read that revealed it.
   *
   * @param value the new value, or JSON null for a deletion
   */
  private record Sighting(String key, Json value, long after) {}

  private final KnownChanges known;

  /** For each change, the read with the lowest revision that revealed it. */
  private final Map<Sighting, Read> shownBy = new LinkedHashMap<>();

  /** For each key, the latest change known to have happened by each revision. */
  private final Map<String, NavigableMap<Long, Sighting>> last = new HashMap<>();

  Sightings(KnownChanges known, List<Read> reads) {
    this.known = known;
    reads.stream().sorted(Comparator.comparingLong(Read::revision)).forEach(this::see);
  }

  private void see(Read read) {
    read.found()
        .forEach((key, value) -> {
          Write writer = known.writer(key, value);
          if (writer != null && writer.revision == Write.UNKNOWN) {
            add(new Sighting(key, value, writer.floor), read);
          }
        });
    known
        .notFoundBy(read)
        .forEach((key, before) -> add(new Sighting(key, Json.NULL, before.revision()), read));
  }

  private void add(Sighting one, Read read) {
    if (shownBy.putIfAbsent(one, read) == null) {
      NavigableMap<Long, Sighting> ofKey =
          last.computeIfAbsent(one.key(), unused -> new TreeMap<>());
      if (ofKey.isEmpty() || ofKey.lastEntry().getValue().after() < one.after()) {
        ofKey.put(read.revision(), one);
      }
    }
  }

  /** Checks that {@code read} returned no value that one of these changes had already replaced. */
  void outdated(Read read) {
    read.found()
        .forEach((key, value) -> {
          Write writer = known.writer(key, value);
          Map.Entry<Long, Sighting> before =
              last.getOrDefault(key, new TreeMap<>()).floorEntry(read.revision());
          if (writer != null
              && writer.revision != Write.UNKNOWN
              && before != null
              && writer.revision <= before.getValue().after()) {
            Read other = shownBy.getOrDefault(before.getValue(), read);
            throw new InvariantViolation(
                RevisionAnomaly.STALE_READ,
                "%s, although client %d had read %s at revision %d"
                    .formatted(
                        ReadChecker.describeRead(read, key, value),
                        other.process(),
                        ReadChecker.text(key, before.getValue().value()),
                        other.revision()),
                ReadChecker.seen(read, key, value).withRevisions(read.revision(), other.revision()),
                other.invocation(),
                read.invocation());
          }
        });
  }

  /** Checks that {@code watch} delivered every such change whose revision range it covers. */
  void missing(Watch watch, Compactions compactions) {
    long through = watch.through();
    shownBy.forEach((one, read) -> {
      if (one.after() >= watch.from() - 1
          && read.revision() <= through
          && one.key().startsWith(watch.prefix())
          && watch.parts().stream().noneMatch(part -> shows(part, one, read.revision()))) {
        String claim =
            "%s covered revisions %d to %d but has no event to explain that client %d read %s at revision %d"
                .formatted(
                    watch.name(),
                    watch.from(),
                    through,
                    read.process(),
                    ReadChecker.text(one.key(), one.value()),
                    read.revision());
        throw new InvariantViolation(
                RevisionAnomaly.MISSED_CHANGE,
                claim,
                ReadChecker.seen(read, one.key(), one.value()),
                read.invocation(),
                watch.invocation())
            .showing(symptom(watch, one, read, compactions));
      }
    });
  }

  private static @Nullable WatchSymptom symptom(
      Watch watch, Sighting missing, Read read, Compactions compactions) {
    if (watch.parts().stream()
        .noneMatch(part -> part.revision() >= read.revision() && !part.changes().isEmpty())) {
      return WatchSymptom.EARLY_PROGRESS;
    }
    return missing.value().equals(Json.NULL) && missing.after() < read.revision()
        ? compactions.ofMissingDeletion(watch, missing.after() + 1, read.revision())
        : null;
  }

  private static boolean shows(Part part, Sighting one, long by) {
    return part.revision() > one.after()
        && part.revision() <= by
        && one.value().equals(part.changes().get(one.key()));
  }
}
