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

/** An atomic write of one or more keys, which all get the same revision. */
final class Write {

  static final long UNKNOWN = -1;

  final int invocation;
  final int process;

  /** The new value of each key, or JSON null for a deletion. */
  final Map<String, Json> changes;

  /** The highest revision returned to any client before this write began. */
  final long revisionAtInvocation;

  /** Whether its keys are deleted when their lease expires. */
  final boolean isLeased;

  /** The index of its completion, or {@code Integer.MAX_VALUE} if there is none. */
  final int completion;

  private EventType outcome;
  long revision;

  /** The deleted keys that may already have been absent, and so may not have changed. */
  private Set<String> possiblyAbsentKeys = Set.of();

  Write(History history, int invocation, long revisionAtInvocation) {
    int completionIndex = history.counterpart(invocation);
    boolean isOk = completionIndex >= 0 && history.type(completionIndex) == EventType.OK;
    this.invocation = invocation;
    this.process = history.process(invocation);
    this.changes = RevisionHistory.membersOrEmpty(history.value(invocation));
    this.revisionAtInvocation = revisionAtInvocation;
    this.isLeased = history.f(invocation).equals(RevisionHistory.LEASED_WRITE);
    this.completion = completionIndex < 0 ? Integer.MAX_VALUE : completionIndex;
    this.revision =
        isOk ? RevisionHistory.number(history, completionIndex, RevisionHistory.REVISION) : UNKNOWN;
    boolean isKnown = completionIndex >= 0 && (!isOk || revision != UNKNOWN);
    this.outcome = isKnown ? history.type(completionIndex) : EventType.INFO;
  }

  boolean hasFailed() {
    return outcome == EventType.FAIL;
  }

  /**
   * Returns whether {@code key} may disappear unacknowledged after this write, through lease expiry
   * or an indeterminate deletion.
   */
  boolean mayDeleteSilently(String key) {
    return isLeased || (outcome == EventType.INFO && deletes(key));
  }

  boolean deletes(String key) {
    return Json.NULL.equals(changes.get(key));
  }

  boolean definitelyChanged(String key) {
    return !possiblyAbsentKeys.contains(key);
  }

  /**
   * Returns whether this write sets no key under {@code prefix}, so that no value there identifies
   * it.
   */
  boolean setsNothing(String prefix) {
    return changes.keySet().stream().allMatch(key -> deletes(key) || !key.startsWith(prefix));
  }

  /**
   * Returns whether this write may have taken effect before {@code event}, at an unknown revision.
   */
  boolean mayHaveAppliedBefore(int event) {
    return outcome == EventType.INFO && revision == UNKNOWN && invocation < event;
  }

  /** The reason why an observation of a write is impossible. */
  record Contradiction(RevisionAnomaly kind, String why) {}

  /**
   * Returns why this write cannot have been observed by {@code event} at a revision between {@code
   * from} and {@code through}, inclusive. Returns null if it can.
   */
  @Nullable Contradiction contradiction(long from, long through, int event) {
    if (invocation > event) {
      return new Contradiction(
          RevisionAnomaly.GARBAGE_READ, ", before client " + process + " wrote it");
    }
    if (hasFailed()) {
      return new Contradiction(
          RevisionAnomaly.ABORTED_READ,
          ", but client " + process + "'s write of that value failed");
    }
    if (revision == UNKNOWN) {
      return revisionAtInvocation < through
          ? null
          : new Contradiction(
              RevisionAnomaly.WRONG_REVISION,
              ", but client %d began that write after revision %d had been returned"
                  .formatted(process, revisionAtInvocation));
    }
    return revision >= from && revision <= through
        ? null
        : new Contradiction(
            RevisionAnomaly.WRONG_REVISION,
            ", but client " + process + " wrote that value at revision " + revision);
  }

  /**
   * Marks the deletions among {@code writes} whose keys may already have been absent. The store
   * emits no event for these. A write that changes nothing returns the store's current revision,
   * which belongs to another write.
   */
  static void markPossibleNoOpDeletions(List<Write> writes) {
    Map<String, List<Write>> byKey = new HashMap<>();
    for (Write write : writes) {
      write
          .changes
          .keySet()
          .forEach(key -> byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(write));
    }
    Map<Write, Set<String>> possiblyAbsentKeys = new HashMap<>();
    byKey.forEach((key, ofKey) -> {
      NavigableMap<Long, List<Write>> acknowledgedByRevision =
          ofKey.stream()
              .filter(write -> write.revision != UNKNOWN)
              .collect(
                  Collectors.groupingBy(
                      write -> write.revision, TreeMap::new, Collectors.toList()));
      List<Write> possibleDeleters =
          ofKey.stream().filter(write -> write.mayDeleteSilently(key)).toList();
      ofKey.stream()
          .filter(write -> write.deletes(key) && !write.hasFailed())
          .filter(
              write -> !write.keyDefinitelyExisted(key, acknowledgedByRevision, possibleDeleters))
          .forEach(
              write -> possiblyAbsentKeys.computeIfAbsent(write, _ -> new HashSet<>()).add(key));
    });
    // Apply these last, because each decision above depends on the other writes.
    possiblyAbsentKeys.forEach(Write::markPossiblyAbsent);
  }

  private boolean keyDefinitelyExisted(
      String key,
      NavigableMap<Long, List<Write>> acknowledgedByRevision,
      List<Write> possibleDeleters) {
    Map.Entry<Long, List<Write>> before = acknowledgedByRevision.lowerEntry(revision);
    return before != null
        && List.of(this).equals(acknowledgedByRevision.get(revision))
        && before.getValue().stream().noneMatch(last -> last.deletes(key))
        && possibleDeleters.stream()
            .noneMatch(other -> other != this && other.invocation < completion);
  }

  /**
   * Records that {@code keys} may already have been absent. If they are all of its keys, the
   * write's revision becomes unknown.
   */
  private void markPossiblyAbsent(Set<String> keys) {
    possiblyAbsentKeys = keys;
    if (keys.equals(changes.keySet())) {
      outcome = EventType.INFO;
      revision = UNKNOWN;
    }
  }
}
