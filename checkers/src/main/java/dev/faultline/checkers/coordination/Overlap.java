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
 * until {@link LockHold#heldUntilNanos}. One hold can therefore precede another only if it ended
 * before the other's acquisition completed.
 *
 * @param first the hold whose acquisition completed first
 */
record Overlap(LockHold first, LockHold second) {

  /** Returns the earliest overlap among the holds of one lock, in O(n log n) time. */
  static Optional<Overlap> earliest(History history, List<LockHold> holds) {
    List<LockHold> byCompletion =
        holds.stream().sorted(Comparator.comparingInt(LockHold::acquireCompletion)).toList();
    NavigableMap<Long, LockHold> longestHeld = new TreeMap<>();
    for (LockHold hold : byCompletion) {
      long acquiredNanos = history.timeNanos(hold.acquireCompletion());
      long until = Math.max(history.timeNanos(hold.acquireInvocation()), hold.heldUntilNanos());
      Map.Entry<Long, LockHold> before = longestHeld.lowerEntry(until);
      if (before != null && before.getValue().heldUntilNanos() > acquiredNanos) {
        return Optional.of(new Overlap(before.getValue(), hold));
      }
      Map.Entry<Long, LockHold> last = longestHeld.lastEntry();
      boolean isLonger = last == null || last.getValue().heldUntilNanos() < hold.heldUntilNanos();
      longestHeld.put(acquiredNanos, isLonger ? hold : last.getValue());
    }
    return Optional.empty();
  }

  /**
   * Returns two holds by different processes whose acquisitions returned the same revision or
   * token. A store with revision numbers has at most one holder at each revision.
   */
  static Optional<Overlap> atSameRevision(History history, List<LockHold> holds) {
    Map<Long, LockHold> byRevision = new HashMap<>();
    for (LockHold hold : holds) {
      if (history.value(hold.acquireCompletion()) instanceof Json.Int(long revision)) {
        LockHold other = byRevision.putIfAbsent(revision, hold);
        if (other != null && other.process() != hold.process()) {
          return Optional.of(new Overlap(other, hold));
        }
      }
    }
    return Optional.empty();
  }
}
