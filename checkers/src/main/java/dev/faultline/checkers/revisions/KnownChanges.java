package dev.faultline.checkers.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.Recorded.Read;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What happened at which revision, as far as clients were told. */
final class KnownChanges {

  /**
   * A change of a key.
   *
   * @param value what it was set to; null, as JSON has it, if it was deleted
   * @param invocation the operation that tells of it: the write, or else a watch
   * @param process who did, or was told
   * @param isWrite whether that is the write
   * @param isEvent whether a watcher is surely told: not of a deletion that may have found nothing
   */
  record Change(
      long revision, Json value, int invocation, int process, boolean isWrite, boolean isEvent) {}

  private final NavigableMap<Long, Map<String, Change>> byRevision = new TreeMap<>();
  private final SortedMap<String, NavigableMap<Long, Change>> byKey = new TreeMap<>();
  private final Map<Long, Write> owners = new HashMap<>();

  /** Who was to set a key to a value. */
  private final Map<Map.Entry<String, Json>, Write> writers = new HashMap<>();

  /** The writes of each key after which it may be gone without a word of it. */
  private final Map<String, List<Write>> ends = new HashMap<>();

  /** The first write of a value that its key may have had before; null if there is none. */
  private @Nullable Write repetition;

  /** Begins with {@code writes} of which it is not known yet when they happened. */
  KnownChanges(List<Write> writes) {
    for (Write write : writes) {
      write.changes.forEach((key, value) -> {
        if (write.mayEnd(key)) {
          ends.computeIfAbsent(key, unused -> new ArrayList<>()).add(write);
        }
        Write other = write.deletes(key) ? null : writers.putIfAbsent(Map.entry(key, value), write);
        if (other != null && other.hasFailed()) {
          writers.put(Map.entry(key, value), write); // Who was refused may have tried again.
        } else if (other != null && !write.hasFailed() && repetition == null) {
          repetition = write;
        }
      });
    }
  }

  @Nullable Write repetition() {
    return repetition;
  }

  /** Returns who was to set {@code key} to {@code value}, which no other client was. */
  @Nullable Write writer(String key, Json value) {
    return writers.get(Map.entry(key, value));
  }

  @Nullable Write owner(long revision) {
    return owners.get(revision);
  }

  /**
   * Tells whether {@code key} may be gone by {@code revision} though no client was told that it is:
   * a lease may have ended, or a deletion was never answered.
   *
   * @param before the event by which it had gone
   * @param prefix what the keys begin with of which it is known that none was set with it; null if
   *     that is known of none
   */
  boolean mayBeDeleted(String key, long revision, int before, @Nullable String prefix) {
    Change last = last(key, revision);
    Write setter = last == null ? null : owners.get(last.revision());
    return (setter != null && setter.isLeased)
        || ends.getOrDefault(key, List.of()).stream()
            .filter(write -> write.isUnlocated(before))
            .anyMatch(write -> write.isLeased || prefix == null || write.setsNothing(prefix));
  }

  /**
   * Returns how often {@code key} can have gone without an answer to the client that deleted it.
   */
  long unansweredDeletions(String key) {
    List<Write> ofKey = ends.getOrDefault(key, List.of());
    boolean isLeased = ofKey.stream().anyMatch(write -> write.isLeased);
    return isLeased ? Long.MAX_VALUE : ofKey.size(); // A lease may end at any time.
  }

  /** Takes note that {@code write} happened at its revision, with all its changes. */
  void happened(Write write) {
    owners.put(write.revision, write);
    write.changes.forEach((key, value) ->
        add(
            key,
            new Change(
                write.revision,
                value,
                write.invocation,
                write.process,
                true,
                write.surelyChanged(key))));
  }

  /** Takes note of a change of which only a watcher was told. */
  void add(String key, Change change) {
    byRevision.computeIfAbsent(change.revision(), unused -> new TreeMap<>()).put(key, change);
    byKey.computeIfAbsent(key, unused -> new TreeMap<>()).put(change.revision(), change);
  }

  @Nullable Change at(long revision, String key) {
    return byRevision.getOrDefault(revision, Map.of()).get(key);
  }

  /** Returns a change at {@code revision} that cannot be part of {@code write}; null if none. */
  @Nullable Change otherThan(Write write, long revision) {
    boolean isTaken = owners.containsKey(revision);
    return byRevision.getOrDefault(revision, Map.of()).entrySet().stream()
        .filter(at -> isTaken || !at.getValue().value().equals(write.changes.get(at.getKey())))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  NavigableMap<Long, Map<String, Change>> between(long from, long through) {
    return from > through ? new TreeMap<>() : byRevision.subMap(from, true, through, true);
  }

  /** Returns the last known change of {@code key} up to {@code revision}. */
  @Nullable Change last(String key, long revision) {
    NavigableMap<Long, Change> changes = byKey.get(key);
    Map.Entry<Long, Change> last = changes == null ? null : changes.floorEntry(revision);
    return last == null ? null : last.getValue();
  }

  /** Returns what each key was set to last that {@code read} did not find. */
  Map<String, Change> notFoundBy(Read read) {
    Map<String, Change> changes = new LinkedHashMap<>();
    for (String key : byKey.tailMap(read.prefix()).keySet()) {
      if (!key.startsWith(read.prefix())) {
        break;
      }
      Change last = read.found().containsKey(key) ? null : last(key, read.revision());
      if (last != null && !last.value().equals(Json.NULL)) {
        changes.put(key, last);
      }
    }
    return changes;
  }
}
