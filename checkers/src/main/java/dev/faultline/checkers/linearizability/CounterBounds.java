package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Refutes histories of a non-decreasing counter by checking bounds in one pass over the events.
 *
 * <p>An observed value must be at least the sum of the additions that completed before the
 * observation was invoked, and at most the sum of those invoked before it completed, including
 * indeterminate ones. It must also be at least any value observed earlier in real-time order. A
 * history within these bounds may still be non-linearizable (for arbitrary amounts this is the
 * subset-sum problem). Unless {@code SumOrder} decides it, it is left to the search, which has few
 * choices if all amounts are equal. The bounds do not hold if amounts can be negative.
 *
 * <p>With a tenth of the responses lost, this refutes 20,000 operations in 0.04 s, while the search
 * takes two seconds or gives up ({@code CounterBenchmark}).
 */
final class CounterBounds {

  /**
   * The number of recent observations to try as the baseline of a small witness for an illegal
   * observation.
   */
  private static final int MAX_BASELINES = 64;

  /** The limit on sums, chosen to stay far from overflow. */
  private static final long MAX_SUM = Long.MAX_VALUE / 4;

  private static final int NONE = -1;

  private final Counter counter;
  private final Operations operations;
  private final long start;
  private final long[] addedAmounts;

  /** The counter value that each operation observed, including its own addition. */
  private final long[] sums;

  private final BitSet observingOperations = new BitSet();

  /** The completed operations that observed the counter, in order of completion. */
  private final List<Integer> observations = new ArrayList<>();

  CounterBounds(Counter counter, Operations operations) {
    this.counter = counter;
    this.operations = operations;
    start = counter.initial().longValue();
    addedAmounts = new long[operations.size()];
    sums = new long[operations.size()];
  }

  Conclusion decide() {
    if (start < -MAX_SUM || start > MAX_SUM || !tryLoadAmountsAndSums()) {
      return ObjectAlgorithm.UNDECIDED;
    }
    Conclusion bounds = checkBounds();
    return bounds instanceof ObjectAlgorithm.Undecided
        ? new SumOrder(operations, start, addedAmounts, sums, observingOperations).decide()
        : bounds;
  }

  /**
   * Loads each operation's amount and observed value. Returns false if an amount is negative, a
   * value is not an integer, or a sum could overflow.
   */
  private boolean tryLoadAmountsAndSums() {
    long sum = 0;
    for (int i = 0; i < addedAmounts.length; i++) {
      Call call = ModelSpace.callOf(operations, i);
      if (!counter.isReadOnly(call) && call.argument() instanceof Json.Int(long amount)) {
        addedAmounts[i] = amount;
        if (amount < 0 || amount > MAX_SUM - sum) {
          return false;
        }
        sum += amount;
      }
      if (counter.revealsSum(call)) {
        if (!(counter.sum(call) instanceof Json.Int(long value))
            || value < -MAX_SUM
            || value > MAX_SUM) {
          return false;
        }
        observingOperations.set(i);
        sums[i] = value;
      }
    }
    return true;
  }

  /** Returns the counter value that an operation observed, excluding its own addition. */
  private long sumBefore(int operation) {
    return sums[operation] - addedAmounts[operation];
  }

  private Conclusion checkBounds() {
    long[] lowerBounds = new long[addedAmounts.length];
    int[] highestAtInvocation = new int[addedAmounts.length];
    long acknowledgedSum = start;
    long invokedSum = start;
    int highest = NONE;
    for (int event : operations.events()) {
      int i = event >> 1;
      if (!Operations.isCompletion(event)) {
        lowerBounds[i] = acknowledgedSum;
        highestAtInvocation[i] = highest;
        invokedSum += addedAmounts[i];
        continue;
      }
      if (observingOperations.get(i)) {
        if (sumBefore(i) < lowerBounds[i]) {
          return tooLowContradiction(i);
        }
        if (sums[i] > invokedSum) {
          return tooHighContradiction(i);
        }
        if (highestAtInvocation[i] != NONE && sums[highestAtInvocation[i]] > sumBefore(i)) {
          return contradiction(i, highestAtInvocation[i], new int[0], false);
        }
        highest = highest == NONE || sums[i] > sums[highest] ? i : highest;
        observations.add(i);
      }
      acknowledgedSum += addedAmounts[i];
    }
    return ObjectAlgorithm.UNDECIDED;
  }

  private Contradiction tooLowContradiction(int observer) {
    for (int baseline : recentObservationsBefore(observer)) {
      int[] between = additionsMatching(i -> precedes(baseline, i) && precedes(i, observer));
      if (sums[baseline] + totalAddedBy(between) > sumBefore(observer)) {
        return contradiction(observer, baseline, between, false);
      }
    }
    return contradiction(observer, NONE, additionsMatching(i -> precedes(i, observer)), false);
  }

  private Contradiction tooHighContradiction(int observer) {
    for (int baseline : recentObservationsBefore(observer)) {
      int[] since =
          additionsMatching(i -> i != baseline && !precedes(i, baseline) && !precedes(observer, i));
      if (sums[baseline] + totalAddedBy(since) < sums[observer]) {
        return contradiction(observer, baseline, since, true);
      }
    }
    return contradiction(observer, NONE, additionsMatching(i -> !precedes(observer, i)), true);
  }

  /**
   * Returns the contradiction that {@code observer} observed too low or too high a value, given the
   * {@code additions} since the observation {@code baseline}, or since the start if that is {@code
   * NONE}.
   */
  private Contradiction contradiction(
      int observer, int baseline, int[] additions, boolean tooHigh) {
    IntStream observers =
        baseline == NONE ? IntStream.of(observer) : IntStream.of(baseline, observer);
    return Contradiction.of(IntStream.concat(IntStream.of(additions), observers).toArray())
        .describedAs(
            tooHigh ? ObjectAnomaly.COUNT_TOO_HIGH : ObjectAnomaly.COUNT_TOO_LOW,
            formatter ->
                describeViolation(formatter, observer, baseline, totalAddedBy(additions), tooHigh));
  }

  private String describeViolation(
      OperationFormatter formatter,
      int observer,
      int baseline,
      long addedSinceBaseline,
      boolean tooHigh) {
    String ownAddition =
        addedAmounts[observer] == 0 ? "" : " after adding " + addedAmounts[observer];
    String clause =
        formatter.describeAt(
                operations.invocation(observer), "read " + sums[observer] + ownAddition)
            + ", ";
    if (baseline == NONE && addedSinceBaseline == 0 && !tooHigh) {
      return clause + "but the counter starts at " + start + " and never decreases";
    }
    int earlier = baseline == NONE ? NONE : operations.invocation(baseline);
    if (addedSinceBaseline == 0 && !tooHigh) {
      return clause + "after " + formatter.client(earlier) + " had read " + sums[baseline];
    }
    return clause
        + (tooHigh
            ? "but at most " + addedSinceBaseline + " can have been added"
            : "but additions totalling " + addedSinceBaseline + " had been acknowledged")
        + (baseline == NONE
            ? (start == 0 && !tooHigh ? "" : " since it started at " + start)
            : " since " + formatter.describeAt(earlier, "read " + sums[baseline]));
  }

  private boolean precedes(int first, int second) {
    return operations.completion(first) < operations.invocation(second);
  }

  /**
   * Returns the recent observations that completed before {@code observer} was invoked, latest
   * first.
   */
  private int[] recentObservationsBefore(int observer) {
    return IntStream.range(0, Math.min(MAX_BASELINES, observations.size()))
        .map(back -> observations.get(observations.size() - 1 - back))
        .filter(baseline -> precedes(baseline, observer))
        .toArray();
  }

  private int[] additionsMatching(IntPredicate filter) {
    return IntStream.range(0, addedAmounts.length)
        .filter(i -> addedAmounts[i] > 0)
        .filter(filter)
        .toArray();
  }

  private long totalAddedBy(int[] indexes) {
    return Arrays.stream(indexes).mapToLong(i -> addedAmounts[i]).sum();
  }
}
