package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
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
record ChangeOrder(Function<Call, @Nullable ChangePosition> position) {

  public Conclusion decide(Operations operations) {
    List<PositionedOperation> positioned = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      ChangePosition reported = position.apply(ModelSpace.callOf(operations, i));
      if (reported != null && !operations.isIndeterminate(i)) {
        positioned.add(new PositionedOperation(i, reported));
      }
    }
    positioned.sort(
        Comparator.<PositionedOperation>comparingLong(current -> current.position().earliest())
            .thenComparing(current -> !current.position().isUpdate()));
    int[] witness = new ValueTracker().contradiction(positioned);
    if (witness.length == 0) {
      witness = realTimeViolation(positioned, operations);
    }
    return witness.length == 0 ? ObjectAlgorithm.UNDECIDED : Contradiction.of(witness);
  }

  private record PositionedOperation(int operation, ChangePosition position) {}

  /**
   * Returns two operations whose sequence numbers contradict their real-time order, or an empty
   * array if there are none.
   */
  private static int[] realTimeViolation(
      List<PositionedOperation> positioned, Operations operations) {
    List<PositionedOperation> byLatest = new ArrayList<>(positioned);
    byLatest.sort(Comparator.comparingLong(current -> current.position().latest()));
    int before = 0;
    int last = -1;
    for (PositionedOperation current : positioned) {
      while (before < byLatest.size()
          && byLatest.get(before).position().latest() < current.position().earliest()) {
        int candidate = byLatest.get(before++).operation();
        if (last < 0 || operations.invocation(candidate) > operations.invocation(last)) {
          last = candidate;
        }
      }
      if (last >= 0 && operations.completion(current.operation()) < operations.invocation(last)) {
        return new int[] {current.operation(), last};
      }
    }
    return new int[0];
  }

  /**
   * Tracks the known value of each key while the operations are scanned in order of sequence
   * number.
   */
  private static final class ValueTracker {

    private record KnownValue(Json value, long sequenceNumber, int operation) {}

    private final Map<Json, KnownValue> knownValuesByKey = new HashMap<>();

    /**
     * Every update since this sequence number is known. Before it, there is an update that no
     * result accounts for.
     */
    private long gaplessSince = Long.MIN_VALUE;

    private long sequenceNumber = Long.MIN_VALUE;
    private int currentUpdateOperation;

    /**
     * Returns the indexes of operations that contradict each other, or an empty array if there are
     * none.
     */
    int[] contradiction(List<PositionedOperation> positioned) {
      for (PositionedOperation current : positioned) {
        long number = current.position().latest() >> 1;
        boolean isUpdate = current.position().isUpdate();
        if (isUpdate && number == sequenceNumber && currentUpdateOperation >= 0) {
          return new int[] {currentUpdateOperation, current.operation()};
        }
        if (isUpdate || number > sequenceNumber) {
          gaplessSince = isUpdate && number == sequenceNumber + 1 ? gaplessSince : number;
          currentUpdateOperation = isUpdate ? current.operation() : -1;
          sequenceNumber = number;
        }
        int[] found = checkValues(current, isUpdate);
        if (found.length > 0) {
          return found;
        }
      }
      return new int[0];
    }

    /**
     * Records the values that {@code current} reveals. Returns the operations that conflict over
     * one, if any.
     */
    private int[] checkValues(PositionedOperation current, boolean isUpdate) {
      for (Map.Entry<Json, Json> entry : current.position().knownValues().entrySet()) {
        KnownValue before = knownValuesByKey.get(entry.getKey());
        if (before != null
            && before.sequenceNumber() >= gaplessSince
            && !(isUpdate && before.sequenceNumber() < sequenceNumber)
            && !before.value().equals(entry.getValue())) {
          return witness(before.operation(), current);
        }
        knownValuesByKey.put(
            entry.getKey(), new KnownValue(entry.getValue(), sequenceNumber, current.operation()));
      }
      return new int[0];
    }

    /**
     * Returns the two contradictory operations. If the second could itself have been the update,
     * like a delete of an existing key, also returns the operation known to have made that update.
     */
    private int[] witness(int earlierOperation, PositionedOperation current) {
      boolean mayChange = current.position().earliest() < current.position().latest();
      return mayChange && currentUpdateOperation >= 0 && currentUpdateOperation != earlierOperation
          ? new int[] {earlierOperation, currentUpdateOperation, current.operation()}
          : new int[] {earlierOperation, current.operation()};
    }
  }
}
