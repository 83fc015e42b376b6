package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.eventual.EventualChecker.StateTracker;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks an eventually consistent counter with {@code add n} and {@code read}. Every node must
 * converge to the sum of the acknowledged additions and some subset of the indeterminate ones.
 */
final class CounterTracker extends StateTracker {

  /** If the range of possible sums is wider than this, only its bounds are checked. */
  private static final long MAX_RANGE_WIDTH = 10_000_000;

  private static final class Sums {
    private long acknowledgedSum;

    /**
     * The lower bound of the final value: the acknowledged sum plus all negative indeterminate
     * additions.
     */
    private long minFinal;

    private long maxFinal;

    /**
     * The lower bound of any read so far: the sum of the negative additions that began and did not
     * fail.
     */
    private long minReadable;

    private long maxReadable;

    private final Map<Long, Integer> indeterminateCountByAmount = new TreeMap<>();

    private @Nullable BigInteger possibleFinalValues;

    /**
     * Returns whether {@code sum} equals the acknowledged sum plus some subset of the indeterminate
     * additions.
     */
    boolean allows(long sum) {
      return sum >= minFinal
          && sum <= maxFinal
          && (maxFinal - minFinal > MAX_RANGE_WIDTH
              || possibleFinalValues().testBit((int) (sum - minFinal)));
    }

    /**
     * Returns the possible final values as a bit set, in which bit i stands for {@code minFinal +
     * i}.
     */
    private BigInteger possibleFinalValues() {
      if (possibleFinalValues == null) {
        BigInteger sums = BigInteger.ONE;
        for (Map.Entry<Long, Integer> one : indeterminateCountByAmount.entrySet()) {
          // Split the count into groups of 1, 2, 4, … and a remainder. Subsets of these groups give
          // every number up to the count.
          int left = one.getValue();
          for (int times = 1; left > 0; times *= 2) {
            int taken = Math.min(times, left);
            sums = sums.or(sums.shiftLeft((int) (Math.abs(one.getKey()) * taken)));
            left -= taken;
          }
        }
        possibleFinalValues = sums;
      }
      return possibleFinalValues;
    }
  }

  private final Map<String, Sums> counters = new HashMap<>();
  private long acknowledgedAdditions;

  CounterTracker(EventualChecker checker, History history) {
    super(checker, history);
  }

  @Override
  long acknowledgedAdditionCount() {
    return acknowledgedAdditions;
  }

  @Override
  void processEvent(int event) {
    String f = history.f(event);
    Sums sums = counters.computeIfAbsent(findingFactory.key(event), unused -> new Sums());
    if (Synonyms.canonical(f).equals("add")) {
      if (history.type(event) == EventType.INVOKE) {
        recordAddition(event, Synonyms.argument(f, history.value(event)), sums);
      }
    } else if (!isRead(f)) {
      unsupportedReason = checker.name() + " does not support the operation " + f;
    } else if (history.type(event) == EventType.OK) {
      long value = value(event);
      if (value < sums.minReadable || value > sums.maxReadable) {
        findings.add(
            findingFactory.violation(
                EventualAnomaly.IMPOSSIBLE_SUM,
                findingFactory.key(event),
                () ->
                    "%s returned %d at %s, but the additions begun by then can only sum to %s"
                        .formatted(
                            node(event),
                            value,
                            findingFactory.timeOf(event),
                            formatRange(sums.minReadable, sums.maxReadable)),
                event));
      }
    }
  }

  private void recordAddition(int invocation, Json argument, Sums sums) {
    if (!(argument instanceof Json.Int(long amount))) {
      unsupportedReason = "only integers can be added to a " + checker.name();
      return;
    }
    if (amount < 0 && !checker.name().equals(EventualChecker.PN_COUNTER)) {
      unsupportedReason =
          "a " + checker.name() + " cannot decrease; use --model " + EventualChecker.PN_COUNTER;
    }
    int completion = history.counterpart(invocation);
    EventType outcome = completion < 0 ? EventType.INFO : history.type(completion);
    if (outcome == EventType.FAIL) {
      return;
    }
    sums.minReadable += Math.min(0, amount);
    sums.maxReadable += Math.max(0, amount);
    if (outcome == EventType.OK) {
      acknowledgedAdditions++;
      sums.acknowledgedSum += amount;
      sums.minFinal += amount;
      sums.maxFinal += amount;
    } else if (amount != 0) {
      sums.minFinal += Math.min(0, amount);
      sums.maxFinal += Math.max(0, amount);
      sums.indeterminateCountByAmount.merge(amount, 1, Integer::sum);
    }
  }

  /** Returns the result of a read. Null, which an untouched counter may return, counts as 0. */
  private long value(int event) {
    return switch (StructuredValues.unwrapped(history.value(event))) {
      case Json.Int(long value) -> value;
      case Json.Null unused -> 0;
      default -> {
        unsupportedReason = "a read of a " + checker.name() + " must return an integer";
        yield 0;
      }
    };
  }

  @Override
  void checkFinalRead(int event) {
    String key = findingFactory.key(event);
    Sums sums = counters.getOrDefault(key, new Sums());
    if (sums.allows(value(event))) {
      return;
    }
    long indeterminateCount =
        sums.indeterminateCountByAmount.values().stream().mapToInt(Integer::intValue).sum();
    Supplier<String> claim =
        () ->
            "%s returned %d in its final read at %s, but the acknowledged additions sum to %d%s"
                .formatted(
                    node(event),
                    value(event),
                    findingFactory.timeOf(event),
                    sums.acknowledgedSum,
                    indeterminateCount == 0
                        ? ""
                        : ", or with %s of unknown outcome to %s"
                            .formatted(
                                Plurals.of(indeterminateCount, "addition"),
                                formatRange(sums.minFinal, sums.maxFinal)));
    findings.add(findingFactory.violation(EventualAnomaly.WRONG_SUM, key, claim, event));
  }

  private static String formatRange(long min, long max) {
    return min == max ? Long.toString(min) : "between " + min + " and " + max;
  }
}
