package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refutes, in O(n log n), histories of an object that numbers its updates and returns those
 * sequence numbers, such as etcd's version and revision or a lock's fencing token.
 *
 * <p>The sequence numbers order all operations that return one. There are three kinds of
 * contradiction: two updates have the same number; an operation completed before one with a lower
 * number was invoked; or one key has two different values, either at the same number or at numbers
 * between which every update is known and none affects that key. Each refutes the history on its
 * own, because no other operation, not even an indeterminate one, can explain it. Histories that
 * are not refuted are left to the search, which the numbers constrain tightly.
 *
 * @param position returns the position that a call's result reveals, or null if it reveals none
 */
public record ChangeOrder(Function<Call, @Nullable ChangePosition> position) {

  public Conclusion decide(Operations operations) {
    List<Placed> placed = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      ChangePosition reported = position.apply(operations.callOf(i));
      if (reported != null && !operations.isIndeterminate(i)) {
        placed.add(new Placed(i, reported));
      }
    }
    placed.sort(
        Comparator.<Placed>comparingLong(one -> one.position().earliest())
            .thenComparing(one -> !one.position().changes()));
    int[] witness = new Values().contradiction(placed);
    if (witness.length == 0) {
      witness = outOfTime(placed, operations);
    }
    return witness.length == 0 ? ObjectAlgorithm.UNDECIDED : Contradiction.of(witness);
  }

  private record Placed(int operation, ChangePosition position) {}

  /**
   * Returns two operations whose sequence numbers contradict their real-time order, or an empty
   * array if there are none.
   */
  private static int[] outOfTime(List<Placed> placed, Operations operations) {
    List<Placed> byLatest = new ArrayList<>(placed);
    byLatest.sort(Comparator.comparingLong(one -> one.position().latest()));
    int before = 0;
    int last = -1;
    for (Placed one : placed) {
      while (before < byLatest.size()
          && byLatest.get(before).position().latest() < one.position().earliest()) {
        int candidate = byLatest.get(before++).operation();
        if (last < 0 || operations.invocation(candidate) > operations.invocation(last)) {
          last = candidate;
        }
      }
      if (last >= 0 && operations.completion(one.operation()) < operations.invocation(last)) {
        return new int[] {one.operation(), last};
      }
    }
    return new int[0];
  }

  /**
   * Tracks the known value of each key while the operations are scanned in order of sequence
   * number.
   */
  private static final class Values {

    private record Known(Json value, long count, int operation) {}

    private final Map<Json, Known> known = new HashMap<>();

    /**
     * Every update since this sequence number is known. Before it, there is an update that no
     * result accounts for.
     */
    private long gaplessSince = Long.MIN_VALUE;

    private long count = Long.MIN_VALUE;
    private int changer;

    int[] contradiction(List<Placed> placed) {
      for (Placed one : placed) {
        long at = one.position().latest() >> 1;
        boolean changes = one.position().changes();
        if (changes && at == count && changer >= 0) {
          return new int[] {changer, one.operation()};
        }
        if (changes || at > count) {
          gaplessSince = changes && at == count + 1 ? gaplessSince : at;
          changer = changes ? one.operation() : -1;
          count = at;
        }
        int[] found = see(one, changes);
        if (found.length > 0) {
          return found;
        }
      }
      return new int[0];
    }

    private int[] see(Placed one, boolean changes) {
      for (Map.Entry<Json, Json> entry : one.position().seen().entrySet()) {
        Known before = known.get(entry.getKey());
        if (before != null
            && before.count() >= gaplessSince
            && !(changes && before.count() < count)
            && !before.value().equals(entry.getValue())) {
          return witness(before.operation(), one);
        }
        known.put(entry.getKey(), new Known(entry.getValue(), count, one.operation()));
      }
      return new int[0];
    }

    /**
     * Returns the two contradictory operations. If the second could itself have been the update,
     * like a delete of an existing key, also returns the operation known to have made that update.
     */
    private int[] witness(int before, Placed one) {
      boolean mayChange = one.position().earliest() < one.position().latest();
      return mayChange && changer >= 0 && changer != before
          ? new int[] {before, changer, one.operation()}
          : new int[] {before, one.operation()};
    }
  }
}
