package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Ordered;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Decides linearizability of a non-decreasing counter whose additions return the sum, in O(n log
 * n).
 *
 * <p>Each addition covers the range from the previous sum to the new one. No other addition can
 * overlap that range, and no read can observe a value inside it, so the sums determine the order.
 * Two additions that returned the same sum are not linearizable regardless of their timing: one of
 * them was lost.
 *
 * <p>A gap between sums must be filled by indeterminate additions that were invoked before any
 * operation after the gap completed. If these all have the same amount, they are interchangeable,
 * so if there are too few, no linearization exists. With different amounts, the algorithm picks one
 * subset that fits. If that fails, another choice might have succeeded, so the history is left to
 * the search.
 *
 * <pre>{@code
 * add 1 → 1        add 1 → 3        add 1 → indeterminate: covers 1 to 2, if invoked in time
 * }</pre>
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
record SumOrder(
    Operations operations,
    long start,
    long[] addedAmounts,
    long[] observedSums,
    BitSet observingOperations) {

  Conclusion decide() {
    if (!allReturnSums()) {
      return ObjectAlgorithm.UNDECIDED;
    }
    List<Integer> order =
        observingOperations.stream()
            .boxed()
            .sorted(
                Comparator.<Integer>comparingLong(i -> observedSums[i])
                    .thenComparing(i -> addedAmounts[i] == 0)
                    .thenComparing(Comparator.naturalOrder()))
            .toList();
    long reached = start;
    int last = -1;
    boolean complete = true;
    for (int next : order) {
      if (sumBefore(next) < reached) {
        return last < 0 ? ObjectAlgorithm.UNDECIDED : overlappingSumsContradiction(last, next);
      }
      complete &= sumBefore(next) == reached;
      reached = observedSums[next];
      last = next;
    }
    return complete
        ? new Ordered(() -> order.stream().mapToInt(Integer::intValue).toArray())
        : fillGaps(order);
  }

  /**
   * Returns whether some addition returned the sum, and every operation that returned no sum is
   * indeterminate.
   */
  private boolean allReturnSums() {
    return observingOperations.stream().anyMatch(i -> addedAmounts[i] > 0)
        && IntStream.range(0, operations.size())
            .allMatch(i -> observingOperations.get(i) || operations.isIndeterminate(i));
  }

  private long sumBefore(int operation) {
    return observedSums[operation] - addedAmounts[operation];
  }

  private Contradiction overlappingSumsContradiction(int one, int other) {
    return Contradiction.of(one, other)
        .describedAs(
            ObjectAnomaly.NOT_LINEARIZABLE,
            formatter ->
                "%s and %s; no order of the operations allows both results"
                    .formatted(
                        formatter.describeAt(operations.invocation(one), describeRead(one)),
                        formatter.describeAt(operations.invocation(other), describeRead(other))));
  }

  private Contradiction gapContradiction(int previous, int next, long reached) {
    return Contradiction.of(previous, next)
        .describedAs(
            ObjectAnomaly.NOT_LINEARIZABLE,
            formatter ->
                "%s, but no remaining additions lead there from %d"
                    .formatted(
                        formatter.describeAt(operations.invocation(next), describeRead(next)),
                        reached));
  }

  private String describeRead(int operation) {
    return "read "
        + observedSums[operation]
        + (addedAmounts[operation] == 0 ? "" : " after adding " + addedAmounts[operation]);
  }

  /** Fills the gaps between the observed sums with indeterminate additions. */
  private Conclusion fillGaps(List<Integer> order) {
    int[] indeterminate =
        IntStream.range(0, addedAmounts.length)
            .filter(i -> !observingOperations.get(i) && addedAmounts[i] > 0)
            .toArray();
    boolean haveEqualAmounts =
        IntStream.of(indeterminate).mapToLong(i -> addedAmounts[i]).distinct().count() <= 1;
    AdditionPool pool = new AdditionPool(addedAmounts);
    List<Integer> all = new ArrayList<>();
    int[] earliestCompletions = earliestCompletions(order);
    int invoked = 0;
    long reached = start;
    for (int position = 0; position < earliestCompletions.length; position++) {
      int next = order.get(position);
      while (invoked < indeterminate.length
          && operations.invocation(indeterminate[invoked]) < earliestCompletions[position]) {
        pool.add(indeterminate[invoked++]);
      }
      if (!pool.fill(sumBefore(next) - reached, all)) {
        return haveEqualAmounts
            ? gapContradiction(order.get(Math.max(0, position - 1)), next, reached)
            : ObjectAlgorithm.UNDECIDED;
      }
      all.add(next);
      reached = observedSums[next];
    }
    return new Ordered(() -> all.stream().mapToInt(Integer::intValue).toArray());
  }

  /**
   * Returns, for each position in {@code order}, the earliest completion among the operations at or
   * after that position.
   */
  private int[] earliestCompletions(List<Integer> order) {
    int[] first = new int[order.size()];
    int earliest = Integer.MAX_VALUE;
    for (int position = first.length - 1; position >= 0; position--) {
      earliest = Math.min(earliest, operations.completion(order.get(position)));
      first[position] = earliest;
    }
    return first;
  }

  /** The pool of unused indeterminate additions, grouped by amount, from which gaps are filled. */
  private static final class AdditionPool {

    private static final int MAX_SUBSET_SEARCH_STEPS = 2_000;

    private final long[] addedAmounts;
    private final Map<Long, Deque<Integer>> unusedAdditionsByAmount = new LinkedHashMap<>();
    private int subsetSearchSteps;

    AdditionPool(long[] addedAmounts) {
      this.addedAmounts = addedAmounts;
    }

    void add(int operation) {
      unusedAdditionsByAmount
          .computeIfAbsent(addedAmounts[operation], one -> new ArrayDeque<>())
          .add(operation);
    }

    /**
     * Moves additions whose amounts sum to {@code gap} from the pool to {@code used}. Returns false
     * if no such subset was found.
     */
    boolean fill(long gap, List<Integer> used) {
      if (gap == 0) {
        return true;
      }
      // Use the most plentiful amounts first, to save the scarce ones.
      List<Deque<Integer>> equalAmountGroups =
          unusedAdditionsByAmount.values().stream()
              .filter(group -> !group.isEmpty())
              .sorted(Comparator.<Deque<Integer>>comparingInt(Deque::size).reversed())
              .toList();
      subsetSearchSteps = 0;
      return fill(gap, equalAmountGroups, used);
    }

    private boolean fill(long gap, List<Deque<Integer>> equalAmountGroups, List<Integer> used) {
      if (gap == 0) {
        return true;
      }
      if (equalAmountGroups.isEmpty() || ++subsetSearchSteps > MAX_SUBSET_SEARCH_STEPS) {
        return false;
      }
      Deque<Integer> group = equalAmountGroups.getFirst();
      long amount = addedAmounts[group.element()];
      for (long count = Math.min(group.size(), gap / amount); count >= 0; count--) {
        if (fill(
            gap - count * amount, equalAmountGroups.subList(1, equalAmountGroups.size()), used)) {
          for (long i = 0; i < count; i++) {
            used.add(group.remove());
          }
          return true;
        }
      }
      return false;
    }
  }
}
