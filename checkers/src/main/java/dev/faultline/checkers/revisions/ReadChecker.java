package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.revisions.KnownChanges.Change;
import dev.faultline.checkers.revisions.RevisionHistory.Read;
import java.util.Map;
import java.util.function.Supplier;

/** Checks multi-key reads against the state of the store at the revision that they returned. */
record ReadChecker(KnownChanges known) {

  /** Checks one read, and throws {@code InvariantViolation} if its result is impossible. */
  void check(Read read) {
    if (read.revision() < read.minRevision()) {
      throw new InvariantViolation(
          RevisionAnomaly.STALE_REVISION,
          () ->
              "client %d read at revision %d, although revision %d had been returned before the read began"
                  .formatted(read.process(), read.revision(), read.minRevision()),
          About.NOTHING.withRevisions(read.revision(), read.minRevision()),
          read.invocation());
    }
    read.values().forEach((key, value) -> checkValue(read, key, value));
    read.values().forEach((key, value) -> checkTornWrite(read, key, value));
    known
        .notFoundBy(read)
        .forEach((key, missed) -> {
          if (!known.mayBeDeleted(key, read.revision(), read.completion(), null)) {
            throw missedChangeViolation(read, key, Json.NULL, missed);
          }
        });
  }

  private void checkValue(Read read, String key, Json value) {
    Write writer = known.writer(key, value);
    if (writer == null) {
      throw new InvariantViolation(
          RevisionAnomaly.GARBAGE_READ,
          () ->
              "client %d read %s, but no client wrote that value"
                  .formatted(read.process(), describeEntry(key, value)),
          findingDetailsOf(read, key, value),
          read.invocation());
    }
    Write.Contradiction contradiction = writer.contradiction(0, read.revision(), read.completion());
    if (contradiction != null) {
      throw new InvariantViolation(
          contradiction.kind(),
          () -> describeRead(read, key, value) + contradiction.why(),
          findingDetailsOf(read, key, value),
          writer.invocation,
          read.invocation());
    }
    Change last = known.last(key, read.revision());
    if (last != null && writer.revision != Write.UNKNOWN && !last.value().equals(value)) {
      throw missedChangeViolation(read, key, value, last);
    }
  }

  /**
   * Detects a read that implies that each of two atomic writes followed the other. This check needs
   * no revisions, which indeterminate writes may lack.
   */
  private void checkTornWrite(Read read, String key, Json value) {
    Write writer = known.writer(key, value);
    if (writer == null) {
      return;
    }
    for (String otherKey : writer.changes.keySet()) {
      Json seen = read.values().get(otherKey);
      Write other = seen == null ? null : known.writer(otherKey, seen);
      if (seen != null && other != null && other != writer && other.changes.containsKey(key)) {
        Supplier<String> claim =
            () ->
                "client %d read %s, which client %d wrote atomically with %s, and %s, which client %d wrote atomically with %s"
                    .formatted(
                        read.process(),
                        describeEntry(key, value),
                        writer.process,
                        otherKey,
                        describeEntry(otherKey, seen),
                        other.process,
                        key);
        throw new InvariantViolation(
            RevisionAnomaly.TORN_WRITE,
            claim,
            About.NOTHING.withValue(key, value).withValue(otherKey, seen),
            writer.invocation,
            other.invocation,
            read.invocation());
      }
    }
  }

  /**
   * Returns the violation for a change that a read missed: a torn write if the read saw another
   * part of the same write, and otherwise a stale read.
   */
  private InvariantViolation missedChangeViolation(
      Read read, String key, Json seen, Change missed) {
    String change =
        missed.value().equals(Json.NULL)
            ? "deleted it"
            : "set it to " + JsonWriter.toString(missed.value());
    Write owner = known.writeAt(missed.revision());
    String atomicityClause =
        (owner == null ? Map.<String, Json>of() : owner.changes)
            .entrySet().stream()
                .filter(other -> !other.getKey().equals(key))
                .filter(other -> other.getValue().equals(read.values().get(other.getKey())))
                .findFirst()
                .map(other -> describeEntry(other.getKey(), other.getValue()))
                .map(", atomically with %s, which the read did return"::formatted)
                .orElse("");
    return new InvariantViolation(
        atomicityClause.isEmpty() ? RevisionAnomaly.STALE_READ : RevisionAnomaly.TORN_WRITE,
        () ->
            "%s, although client %d %s at revision %d%s"
                .formatted(
                    describeRead(read, key, seen),
                    missed.process(),
                    change,
                    missed.revision(),
                    atomicityClause),
        findingDetailsOf(read, key, seen).withRevisions(read.revision(), missed.revision()),
        missed.invocation(),
        read.invocation());
  }

  static About findingDetailsOf(Read read, String key, Json value) {
    return About.NOTHING.withRevisions(read.revision()).withValue(key, value);
  }

  static String describeRead(Read read, String key, Json value) {
    return "client %d read %s at revision %d"
        .formatted(read.process(), describeEntry(key, value), read.revision());
  }

  static String describeEntry(String key, Json value) {
    return value.equals(Json.NULL) ? key + " as empty" : key + "=" + JsonWriter.toString(value);
  }
}
