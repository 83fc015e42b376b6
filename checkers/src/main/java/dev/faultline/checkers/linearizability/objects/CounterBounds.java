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
 * Refutes histories of a counter that never goes down, in one walk over the events.
 *
 * <p>What is seen is at least the sum of what was certainly added before, and at most the sum of
 * what may have been added by then, also by indeterminate additions; and it is no less than what
 * was seen before. A history that keeps to these bounds may still have no order (for any amounts
 * that is the subset-sum problem), and is left to the search, which has little to choose where all
 * additions are alike. With amounts of both signs there are no such bounds.
 *
 * <p>Where a tenth of the answers was lost, this refutes 20,000 operations in 0.04 s; the search
 * takes two seconds or gives up ({@code CounterBenchmark}).
 */
final class CounterBounds {

  /** In how many observations before a wrong one a close look at it is begun. */
  private static final int CLOSE = 64;

  /** Sums stay far from where they would overflow. */
  private static final long MOST = Long.MAX_VALUE / 4;

  private static final int NONE = -1;

  private final Counter counter;
  private final Operations operations;
  private final long[] amounts;

  /** What each saw, after its own addition. */
  private final long[] sums;

  private final BitSet sees = new BitSet();

  /** Those that saw the counter and completed, the latest last. */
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
        ? new ToldSums(operations, amounts, sums, sees).decide()
        : bounds;
  }

  private boolean isBounded() {
    long sum = 0;
    for (int i = 0; i < amounts.length; i++) {
      Call call = operations.callOf(i);
      if (!counter.isReadOnly(call) && call.argument() instanceof Json.Int(long amount)) {
        amounts[i] = amount;
        if (amount < 0 || amount > MOST - sum) {
          return false;
        }
        sum += amount;
      }
      if (counter.tells(call)) {
        if (!(counter.sum(call) instanceof Json.Int(long value)) || value < -MOST || value > MOST) {
          return false;
        }
        sees.set(i);
        sums[i] = value;
      }
    }
    return true;
  }

  /** Returns what was there before an operation added something itself. */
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
   * Tells that {@code one} saw too little or too much for the {@code additions} since {@code
   * before}, or since the beginning.
   */
  private Contradiction contradiction(int one, int before, int[] additions, boolean tooMuch) {
    IntStream observers = before == NONE ? IntStream.of(one) : IntStream.of(before, one);
    return Contradiction.of(IntStream.concat(IntStream.of(additions), observers).toArray())
        .told(
            tooMuch ? ObjectAnomaly.COUNT_TOO_HIGH : ObjectAnomaly.COUNT_TOO_LOW,
            wording -> sentence(wording, one, before, sum(additions), tooMuch));
  }

  private String sentence(Wording wording, int one, int before, long sum, boolean tooMuch) {
    String own = amounts[one] == 0 ? "" : " after adding " + amounts[one];
    String saw = wording.told(operations.invocation(one), "read " + sums[one] + own) + ", ";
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
        + (before == NONE ? "" : " since " + wording.told(earlier, "read " + sums[before]));
  }

  private boolean precedes(int first, int second) {
    return operations.completion(first) < operations.invocation(second);
  }

  /** Returns the last observations that completed before {@code one}, the latest first. */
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
