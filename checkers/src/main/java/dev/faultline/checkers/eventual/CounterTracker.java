package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.eventual.EventualChecker.StateTracker;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks an eventually consistent counter with {@code add n} and {@code read}. Every node must
 * converge to the sum of the acknowledged additions and some subset of the indeterminate ones.
 */
final class CounterTracker extends StateTracker {

  /** If the range of possible sums is wider than this, they are enumerated without a bit set. */
  private static final long MAX_RANGE_WIDTH = 10_000_000;

  private static final int MAX_ENUMERATED_SUMS = 100_000;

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
     * additions; empty if they have too many sums to tell.
     */
    Optional<Boolean> allows(long sum) {
      if (sum < minFinal || sum > maxFinal) {
        return Optional.of(false);
      }
      if (maxFinal - minFinal <= MAX_RANGE_WIDTH) {
        return Optional.of(possibleFinalValues().testBit((int) (sum - minFinal)));
      }
      Set<Long> sums = new HashSet<>(Set.of(acknowledgedSum));
      for (long amount : amountsOfGroups()) {
        sums.addAll(sums.stream().map(each -> each + amount).toList());
        if (sums.size() > MAX_ENUMERATED_SUMS) {
          return sums.contains(sum) ? Optional.of(true) : Optional.empty();
        }
      }
      return Optional.of(sums.contains(sum));
    }

    /**
     * Splits the indeterminate additions of each amount into groups of 1, 2, 4, … and a remainder,
     * and returns the sum of each group. Subsets of the groups give every number of additions.
     */
    private List<Long> amountsOfGroups() {
      List<Long> amounts = new ArrayList<>();
      indeterminateCountByAmount.forEach((amount, count) -> {
        for (int times = 1, left = count; left > 0; left -= times, times *= 2) {
          amounts.add(amount * Math.min(times, left));
        }
      });
      return amounts;
    }

    /**
     * Returns the possible final values as a bit set, in which bit i stands for {@code minFinal +
     * i}.
     */
    private BigInteger possibleFinalValues() {
      if (possibleFinalValues == null) {
        BigInteger sums = BigInteger.ONE;
        for (long amount : amountsOfGroups()) {
          sums = sums.or(sums.shiftLeft((int) Math.abs(amount)));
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
    Sums sums = counters.computeIfAbsent(findingFactory.key(event), _ -> new Sums());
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
    long headroom = Long.MAX_VALUE - (sums.maxReadable - sums.minReadable);
    if (amount > headroom || amount < -headroom) {
      unsupportedReason = "the additions to a " + checker.name() + " must total less than 2^63";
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
    return switch (history.value(event)) {
      case Json.Int(long value) -> value;
      case Json.Null _ -> 0;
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
    Optional<Boolean> isAllowed = sums.allows(value(event));
    if (isAllowed.isEmpty()) {
      undecidedReason = "the large additions of unknown outcome have too many possible sums";
    }
    if (isAllowed.orElse(true)) {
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
                        : ", and the %s of unknown outcome cannot make up the difference"
                            .formatted(Plurals.of(indeterminateCount, "addition")));
    findings.add(findingFactory.violation(EventualAnomaly.WRONG_SUM, key, claim, event));
  }

  private static String formatRange(long min, long max) {
    return min == max ? Long.toString(min) : "between " + min + " and " + max;
  }
}
