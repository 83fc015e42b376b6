package dev.faultline.checkers.coordination;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Two holds of one lock, neither of which can have ended before the other began.
 *
 * <p>A process acquires the lock at some instant between its request and the response, and holds it
 * until {@link Hold#keptUntilNanos}. One hold can therefore precede another only if it ended before
 * the other's acquisition completed.
 *
 * @param first the hold whose acquisition completed first
 */
record Overlap(Hold first, Hold second) {

  /** Returns the earliest overlap among the holds of one lock, in O(n log n) time. */
  static Optional<Overlap> earliest(History history, List<Hold> holds) {
    List<Hold> byAnswer = holds.stream().sorted(Comparator.comparingInt(Hold::acquired)).toList();
    NavigableMap<Long, Hold> keptLongest = new TreeMap<>();
    for (Hold hold : byAnswer) {
      long acquiredNanos = history.timeNanos(hold.acquired());
      long until = Math.max(history.timeNanos(hold.asked()), hold.keptUntilNanos());
      Map.Entry<Long, Hold> before = keptLongest.lowerEntry(until);
      if (before != null && before.getValue().keptUntilNanos() > acquiredNanos) {
        return Optional.of(new Overlap(before.getValue(), hold));
      }
      Map.Entry<Long, Hold> last = keptLongest.lastEntry();
      boolean isLonger = last == null || last.getValue().keptUntilNanos() < hold.keptUntilNanos();
      keptLongest.put(acquiredNanos, isLonger ? hold : last.getValue());
    }
    return Optional.empty();
  }

  /**
   * Returns two holds by different processes whose acquisitions returned the same revision or
   * token. A store with revision numbers has at most one holder at each revision.
   */
  static Optional<Overlap> atOneRevision(History history, List<Hold> holds) {
    Map<Long, Hold> byRevision = new HashMap<>();
    for (Hold hold : holds) {
      if (history.value(hold.acquired()) instanceof Json.Int(long revision)) {
        Hold other = byRevision.putIfAbsent(revision, hold);
        if (other != null && other.process() != hold.process()) {
          return Optional.of(new Overlap(other, hold));
        }
      }
    }
    return Optional.empty();
  }
}
