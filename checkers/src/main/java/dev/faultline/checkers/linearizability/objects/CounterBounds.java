package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.Wording;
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
  private static final int CLOSE = 64;

  /** The limit on sums, chosen to stay far from overflow. */
  private static final long MAX_SUM = Long.MAX_VALUE / 4;

  private static final int NONE = -1;

  private final Counter counter;
  private final Operations operations;
  private final long[] amounts;

  /** The counter value that each operation observed, including its own addition. */
  private final long[] sums;

  private final BitSet sees = new BitSet();

  /** The completed operations that observed the counter, in order of completion. */
  private final List<Integer> seen = new ArrayList<>();

  CounterBounds(Counter counter, Operations operations) {
    this.counter = counter;
    this.operations = operations;
    amounts = new long[operations.size()];
    sums = new long[operations.size()];
  }

  Conclusion decide() {
    if (!isBounded()) {
      return ObjectAlgorithm.UNDECIDED;
    }
    Conclusion bounds = walk();
    return bounds instanceof ObjectAlgorithm.Undecided
        ? new SumOrder(operations, amounts, sums, sees).decide()
        : bounds;
  }

  private boolean isBounded() {
    long sum = 0;
    for (int i = 0; i < amounts.length; i++) {
      Call call = operations.callOf(i);
      if (!counter.isReadOnly(call) && call.argument() instanceof Json.Int(long amount)) {
        amounts[i] = amount;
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
        sees.set(i);
        sums[i] = value;
      }
    }
    return true;
  }

  /** Returns the counter value that an operation observed, excluding its own addition. */
  private long before(int operation) {
    return sums[operation] - amounts[operation];
  }

  private Conclusion walk() {
    long[] added = new long[amounts.length];
    int[] mostSeen = new int[amounts.length];
    long certain = 0;
    long possible = 0;
    int most = NONE;
    for (int event : operations.events()) {
      int i = event >> 1;
      if (!Operations.isCompletion(event)) {
        added[i] = certain;
        mostSeen[i] = most;
        possible += amounts[i];
        continue;
      }
      if (sees.get(i)) {
        if (before(i) < added[i]) {
          return tooLittle(i);
        }
        if (sums[i] > possible) {
          return tooMuch(i);
        }
        if (mostSeen[i] != NONE && sums[mostSeen[i]] > before(i)) {
          return contradiction(i, mostSeen[i], new int[0], false);
        }
        most = most == NONE || sums[i] > sums[most] ? i : most;
        seen.add(i);
      }
      certain += amounts[i];
    }
    return ObjectAlgorithm.UNDECIDED;
  }

  private Contradiction tooLittle(int one) {
    for (int before : closeBefore(one)) {
      int[] between = additions(i -> precedes(before, i) && precedes(i, one));
      if (sums[before] + sum(between) > before(one)) {
        return contradiction(one, before, between, false);
      }
    }
    return contradiction(one, NONE, additions(i -> precedes(i, one)), false);
  }

  private Contradiction tooMuch(int one) {
    for (int before : closeBefore(one)) {
      int[] since = additions(i -> i != before && !precedes(i, before) && !precedes(one, i));
      if (sums[before] + sum(since) < sums[one]) {
        return contradiction(one, before, since, true);
      }
    }
    return contradiction(one, NONE, additions(i -> !precedes(one, i)), true);
  }

  /**
   * Returns the contradiction that {@code one} observed too low or too high a value, given the
   * {@code additions} since the observation {@code before}, or since the start if that is {@code
   * NONE}.
   */
  private Contradiction contradiction(int one, int before, int[] additions, boolean tooMuch) {
    IntStream observers = before == NONE ? IntStream.of(one) : IntStream.of(before, one);
    return Contradiction.of(IntStream.concat(IntStream.of(additions), observers).toArray())
        .describedAs(
            tooMuch ? ObjectAnomaly.COUNT_TOO_HIGH : ObjectAnomaly.COUNT_TOO_LOW,
            wording -> sentence(wording, one, before, sum(additions), tooMuch));
  }

  private String sentence(Wording wording, int one, int before, long sum, boolean tooMuch) {
    String ownAddition = amounts[one] == 0 ? "" : " after adding " + amounts[one];
    String saw =
        wording.describeAt(operations.invocation(one), "read " + sums[one] + ownAddition) + ", ";
    if (before == NONE && sum == 0 && !tooMuch) {
      return saw + "but the counter starts at 0 and never decreases";
    }
    int earlier = before == NONE ? NONE : operations.invocation(before);
    if (sum == 0 && !tooMuch) {
      return saw + "after " + wording.client(earlier) + " had read " + sums[before];
    }
    return saw
        + (tooMuch
            ? "but at most " + sum + " can have been added"
            : "but additions totalling " + sum + " had been acknowledged")
        + (before == NONE ? "" : " since " + wording.describeAt(earlier, "read " + sums[before]));
  }

  private boolean precedes(int first, int second) {
    return operations.completion(first) < operations.invocation(second);
  }

  /**
   * Returns the recent observations that completed before {@code one} was invoked, latest first.
   */
  private int[] closeBefore(int one) {
    return IntStream.range(0, Math.min(CLOSE, seen.size()))
        .map(back -> seen.get(seen.size() - 1 - back))
        .filter(before -> precedes(before, one))
        .toArray();
  }

  private int[] additions(IntPredicate which) {
    return IntStream.range(0, amounts.length).filter(i -> amounts[i] > 0).filter(which).toArray();
  }

  private long sum(int[] some) {
    return Arrays.stream(some).mapToLong(i -> amounts[i]).sum();
  }
}
