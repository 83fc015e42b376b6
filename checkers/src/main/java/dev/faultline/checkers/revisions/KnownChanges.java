package dev.faultline.checkers.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.RevisionHistory.Read;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The changes at each revision, as far as clients observed them. */
final class KnownChanges {

  /**
   * A change of one key.
   *
   * @param value the new value, or JSON null for a deletion
   * @param invocation the operation that revealed the change: the write if known, and otherwise a
   *     watch
   * @param process the process of that operation
   * @param isWrite whether that operation is the write
   * @param mustBeDelivered whether watches must deliver the change; false for a deletion whose key
   *     may already have been absent
   */
  record Change(
      long revision,
      Json value,
      int invocation,
      int process,
      boolean isWrite,
      boolean mustBeDelivered) {}

  private final NavigableMap<Long, Map<String, Change>> changesByRevisionAndKey = new TreeMap<>();
  private final SortedMap<String, NavigableMap<Long, Change>> changesByKeyAndRevision =
      new TreeMap<>();
  private final Map<Long, Write> writesByRevision = new HashMap<>();

  /** The write of each key-value pair. */
  private final Map<Map.Entry<String, Json>, Write> writers = new HashMap<>();

  /**
   * For each key, the writes after which it may disappear unacknowledged: leased writes and
   * indeterminate deletions.
   */
  private final Map<String, List<Write>> possibleDeleters = new HashMap<>();

  /** The first write that repeats a value of its key, or null if all values are unique. */
  private @Nullable Write duplicateWrite;

  /** Indexes {@code writes}. Their revisions are recorded later. */
  KnownChanges(List<Write> writes) {
    for (Write write : writes) {
      write.changes.forEach((key, value) -> {
        if (write.mayDeleteSilently(key)) {
          possibleDeleters.computeIfAbsent(key, _ -> new ArrayList<>()).add(write);
        }
        Write other = write.deletes(key) ? null : writers.putIfAbsent(Map.entry(key, value), write);
        if (other != null && other.hasFailed()) {
          writers.put(Map.entry(key, value), write); // A failed write may have been retried.
        } else if (other != null && !write.hasFailed() && duplicateWrite == null) {
          duplicateWrite = write;
        }
      });
    }
  }

  @Nullable Write duplicateWrite() {
    return duplicateWrite;
  }

  /**
   * Returns the unique write that tried to set {@code key} to {@code value}, or null if there is
   * none.
   */
  @Nullable Write writer(String key, Json value) {
    return writers.get(Map.entry(key, value));
  }

  @Nullable Write writeAt(long revision) {
    return writesByRevision.get(revision);
  }

  /**
   * Returns whether {@code key} may be absent at {@code revision} without an acknowledged deletion,
   * because its lease expired or an indeterminate deletion took effect.
   *
   * @param before the index of the event by which the key was gone
   * @param prefix a prefix under which the deleting write is known to have set no keys, or null if
   *     there is none
   */
  boolean mayBeDeleted(String key, long revision, int before, @Nullable String prefix) {
    Change last = last(key, revision);
    Write setter = last == null ? null : writesByRevision.get(last.revision());
    return (setter != null && setter.isLeased)
        || possibleDeleters.getOrDefault(key, List.of()).stream()
            .filter(write -> write.mayHaveAppliedBefore(before))
            .anyMatch(write -> write.isLeased || prefix == null || write.setsNothing(prefix));
  }

  /**
   * Returns an upper bound on how many times {@code key} can have been deleted without an
   * acknowledgement.
   */
  long maxUnacknowledgedDeletions(String key) {
    List<Write> ofKey = possibleDeleters.getOrDefault(key, List.of());
    boolean isLeased = ofKey.stream().anyMatch(write -> write.isLeased);
    return isLeased ? Long.MAX_VALUE : ofKey.size(); // A lease may expire at any time.
  }

  /** Records all changes of {@code write} at its revision. */
  void recordWrite(Write write) {
    writesByRevision.put(write.revision, write);
    write.changes.forEach((key, value) ->
        add(
            key,
            new Change(
                write.revision,
                value,
                write.invocation,
                write.process,
                true,
                write.definitelyChanged(key))));
  }

  /** Records one change, which may be known only from a watch. */
  void add(String key, Change change) {
    changesByRevisionAndKey
        .computeIfAbsent(change.revision(), _ -> new TreeMap<>())
        .put(key, change);
    changesByKeyAndRevision
        .computeIfAbsent(key, _ -> new TreeMap<>())
        .put(change.revision(), change);
  }

  @Nullable Change at(long revision, String key) {
    return changesByRevisionAndKey.getOrDefault(revision, Map.of()).get(key);
  }

  /**
   * Returns a change at {@code revision} that cannot belong to {@code write}, or null if there is
   * none.
   */
  @Nullable Change conflictingChange(Write write, long revision) {
    boolean isTaken = writesByRevision.containsKey(revision);
    return changesByRevisionAndKey.getOrDefault(revision, Map.of()).entrySet().stream()
        .filter(at -> isTaken || !at.getValue().value().equals(write.changes.get(at.getKey())))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  NavigableMap<Long, Map<String, Change>> between(long firstRevision, long lastRevision) {
    return firstRevision > lastRevision
        ? new TreeMap<>()
        : changesByRevisionAndKey.subMap(firstRevision, true, lastRevision, true);
  }

  /** Returns the last known change of {@code key} up to {@code revision}. */
  @Nullable Change last(String key, long revision) {
    NavigableMap<Long, Change> changes = changesByKeyAndRevision.get(key);
    Map.Entry<Long, Change> last = changes == null ? null : changes.floorEntry(revision);
    return last == null ? null : last.getValue();
  }

  /**
   * Returns the keys under the prefix of {@code read} that it did not return although their last
   * known change set a value, each with that change.
   */
  Map<String, Change> notFoundBy(Read read) {
    Map<String, Change> changes = new LinkedHashMap<>();
    for (String key : changesByKeyAndRevision.tailMap(read.prefix()).keySet()) {
      if (!key.startsWith(read.prefix())) {
        break;
      }
      Change last = read.values().containsKey(key) ? null : last(key, read.revision());
      if (last != null && !last.value().equals(Json.NULL)) {
        changes.put(key, last);
      }
    }
    return changes;
  }
}
