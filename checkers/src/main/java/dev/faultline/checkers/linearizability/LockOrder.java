package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Ordered;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides linearizability of a lock or semaphore that does not track owners, in O(n log n).
 *
 * <p>All acquisitions are interchangeable, and so are all releases. At every point, acquisitions
 * minus releases must be between 0 and {@code permits}. The algorithm processes events in order and
 * linearizes an operation only at its completion. If necessary, it first linearizes the operation
 * of the other kind in flight that completes earliest, with indeterminate ones last. A postponed
 * operation can still be linearized later, and of two interchangeable operations the one that
 * completes first can replace the other. This greedy choice is therefore as good as any: if it
 * fails, no linearization exists.
 *
 * <p>The witness of a contradiction is an interval in which the operations of one kind outnumber,
 * by more than the number of permits, all operations of the other kind that could have taken effect
 * in it.
 */
final class LockOrder {

  private final Operations operations;
  private final int permits;

  /** The acquisitions in flight that have not been linearized, in order of completion. */
  private final NavigableSet<Integer> pendingAcquisitions;

  private final NavigableSet<Integer> pendingReleases;
  private final List<Integer> linearization = new ArrayList<>();
  private int heldPermits;

  LockOrder(Operations operations, int permits) {
    this.operations = operations;
    this.permits = permits;
    Comparator<Integer> byCompletion =
        Comparator.<Integer>comparingInt(operations::completion)
            .thenComparing(Comparator.naturalOrder());
    pendingAcquisitions = new TreeSet<>(byCompletion);
    pendingReleases = new TreeSet<>(byCompletion);
  }

  Conclusion decide() {
    for (int event : operations.events()) {
      int operation = event >> 1;
      boolean isAcquire = isAcquire(operation);
      if (!Operations.isCompletion(event)) {
        var _ = pendingOfKind(isAcquire).add(operation);
      } else if (pendingOfKind(isAcquire).remove(operation)) {
        if (heldPermits == (isAcquire ? permits : 0)) {
          Integer other = pendingOfKind(!isAcquire).pollFirst();
          if (other == null) {
            return surplusWitness(operation);
          }
          linearize(other);
        }
        linearize(operation);
      }
    }
    return new Ordered(() -> linearization.stream().mapToInt(operation -> operation).toArray());
  }

  private boolean isAcquire(int operation) {
    return ModelSpace.callOf(operations, operation).f().equals(Lock.ACQUIRE);
  }

  private NavigableSet<Integer> pendingOfKind(boolean isAcquire) {
    return isAcquire ? pendingAcquisitions : pendingReleases;
  }

  private void linearize(int operation) {
    heldPermits += isAcquire(operation) ? 1 : -1;
    linearization.add(operation);
  }

  /**
   * Returns the operations in the latest interval with too many operations of the same kind as
   * {@code blocked}. If the contradiction depends on the initial state, returns all operations
   * linearized so far and {@code blocked}.
   */
  private Contradiction surplusWitness(int blocked) {
    int end = operations.completion(blocked);
    int[] events = operations.events();
    List<Integer> witness = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      if (isAcquire(i) != isAcquire(blocked)
          && operations.invocation(i) < end
          && operations.completion(i) > end) {
        witness.add(i);
      }
    }
    int surplus = -witness.size();
    for (int at = events.length - 1; at >= 0 && surplus <= permits; at--) {
      int operation = events[at] >> 1;
      boolean sameKind = isAcquire(operation) == isAcquire(blocked);
      // Operations of the same kind must be invoked within the interval; the others need only
      // complete in it.
      if (operations.completion(operation) <= end
          && sameKind != Operations.isCompletion(events[at])) {
        witness.add(operation);
        surplus += sameKind ? 1 : -1;
      }
    }
    return Contradiction.of(
        surplus > permits
            ? witness.stream()
            : Stream.concat(linearization.stream(), Stream.of(blocked)));
  }
}
