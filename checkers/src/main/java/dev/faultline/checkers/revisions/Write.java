package dev.faultline.checkers.revisions;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A write of one or more keys, which all get its revision. */
final class Write {

  static final long UNKNOWN = -1;

  final int invocation;
  final int process;

  /** What each key is set to; null, as JSON has it, where it is deleted. */
  final Map<String, Json> changes;

  /** The highest revision that a client had been told before it began. */
  final long floor;

  /** Whether its keys go with a lease, when that ends. */
  final boolean isLeased;

  /** The event with which it ended; a greater number than any if there is none. */
  final int completion;

  private EventType end;
  long revision;

  /** The keys that it may have found gone already, so that nothing happened to them. */
  private Set<String> inVain = Set.of();

  Write(History history, int invocation, long floor) {
    int answer = history.counterpart(invocation);
    boolean isOk = answer >= 0 && history.type(answer) == EventType.OK;
    this.invocation = invocation;
    this.process = history.process(invocation);
    this.changes = Recorded.members(history.value(invocation));
    this.floor = floor;
    this.isLeased = history.f(invocation).equals(Recorded.LEASED_WRITE);
    this.completion = answer < 0 ? Integer.MAX_VALUE : answer;
    this.revision = isOk ? Recorded.number(history, answer, Recorded.REVISION) : UNKNOWN;
    boolean isKnown = answer >= 0 && (!isOk || revision != UNKNOWN);
    this.end = isKnown ? history.type(answer) : EventType.INFO;
  }

  boolean hasFailed() {
    return end == EventType.FAIL;
  }

  /** Tells whether {@code key} may be gone after this without a word of it. */
  boolean mayEnd(String key) {
    return isLeased || (end == EventType.INFO && deletes(key));
  }

  boolean deletes(String key) {
    return Json.NULL.equals(changes.get(key));
  }

  boolean surelyChanged(String key) {
    return !inVain.contains(key);
  }

  /** Tells whether this sets no key with {@code prefix}, so that none there shows whose it was. */
  boolean setsNothing(String prefix) {
    return changes.keySet().stream().allMatch(key -> deletes(key) || !key.startsWith(prefix));
  }

  /** Tells whether it may have happened by {@code event}, at a revision that no client was told. */
  boolean isUnlocated(int event) {
    return end == EventType.INFO && revision == UNKNOWN && invocation < event;
  }

  /** Why a write cannot have happened as a client was told. */
  record Objection(RevisionAnomaly kind, String why) {}

  /**
   * Returns why this cannot have happened at a revision between {@code from} and {@code through},
   * as a client was told by {@code event}; null if it can.
   */
  @Nullable Objection objection(long from, long through, int event) {
    if (invocation > event) {
      return new Objection(
          RevisionAnomaly.GARBAGE_READ, ", before client " + process + " wrote it");
    }
    if (hasFailed()) {
      return new Objection(
          RevisionAnomaly.ABORTED_READ,
          ", but client " + process + "'s write of that value failed");
    }
    if (revision == UNKNOWN) {
      return floor < through
          ? null
          : new Objection(
              RevisionAnomaly.WRONG_REVISION,
              ", but client %d began that write after revision %d had been returned"
                  .formatted(process, floor));
    }
    return revision >= from && revision <= through
        ? null
        : new Objection(
            RevisionAnomaly.WRONG_REVISION,
            ", but client " + process + " wrote that value at revision " + revision);
  }

  /**
   * Finds the deletions among {@code writes} that may have found nothing. A store has no event for
   * them, and tells who asked for nothing else the revision that it has anyway, which is another's.
   */
  static void findVainDeletions(List<Write> writes) {
    Map<String, List<Write>> byKey = new HashMap<>();
    for (Write write : writes) {
      write
          .changes
          .keySet()
          .forEach(key -> byKey.computeIfAbsent(key, unused -> new ArrayList<>()).add(write));
    }
    Map<Write, Set<String>> inVain = new HashMap<>();
    byKey.forEach((key, ofKey) -> {
      NavigableMap<Long, List<Write>> answered =
          ofKey.stream()
              .filter(write -> write.revision != UNKNOWN)
              .collect(
                  Collectors.groupingBy(
                      write -> write.revision, TreeMap::new, Collectors.toList()));
      List<Write> unsure = ofKey.stream().filter(write -> write.mayEnd(key)).toList();
      ofKey.stream()
          .filter(write -> write.deletes(key) && !write.hasFailed())
          .filter(write -> !write.surelyFinds(key, answered, unsure))
          .forEach(write -> inVain.computeIfAbsent(write, unused -> new HashSet<>()).add(key));
    });
    inVain.forEach(Write::mayHaveDeletedInVain); // All at once: each is judged by the others.
  }

  private boolean surelyFinds(
      String key, NavigableMap<Long, List<Write>> answered, List<Write> unsure) {
    Map.Entry<Long, List<Write>> before = answered.lowerEntry(revision);
    return before != null
        && List.of(this).equals(answered.get(revision))
        && before.getValue().stream().noneMatch(last -> last.deletes(key))
        && unsure.stream().noneMatch(other -> other != this && other.invocation < completion);
  }

  /** Notes that it may have found {@code keys} gone. If that is all, its revision is unknown. */
  private void mayHaveDeletedInVain(Set<String> keys) {
    inVain = keys;
    if (keys.equals(changes.keySet())) {
      end = EventType.INFO;
      revision = UNKNOWN;
    }
  }
}
