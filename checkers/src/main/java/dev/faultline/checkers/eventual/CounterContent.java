package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Counted;
import dev.faultline.checkers.eventual.EventualChecker.Content;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks an eventually consistent counter with {@code add n} and {@code read}. Every node must
 * converge to the sum of the acknowledged additions and some subset of the indeterminate ones.
 */
final class CounterContent extends Content {

  /** If the range of possible sums is wider than this, only its bounds are checked. */
  private static final long WIDEST = 10_000_000;

  private static final class Sums {
    private long acknowledged;

    /**
     * The lower bound of the final value: the acknowledged sum plus all negative indeterminate
     * additions.
     */
    private long lowest;

    private long highest;

    /**
     * The lower bound of any read so far: the sum of the negative additions that began and did not
     * fail.
     */
    private long least;

    private long most;

    private final Map<Long, Integer> unanswered = new TreeMap<>();

    private @Nullable BigInteger reachable;

    /**
     * Returns whether {@code sum} equals the acknowledged sum plus some subset of the indeterminate
     * additions.
     */
    boolean allows(long sum) {
      return sum >= lowest
          && sum <= highest
          && (highest - lowest > WIDEST || reachable().testBit((int) (sum - lowest)));
    }

    /**
     * Returns the possible final values as a bit set, in which bit i stands for {@code lowest + i}.
     */
    private BigInteger reachable() {
      if (reachable == null) {
        BigInteger sums = BigInteger.ONE;
        for (Map.Entry<Long, Integer> one : unanswered.entrySet()) {
          // Split the count into groups of 1, 2, 4, … and a remainder. Subsets of these groups give
          // every number up to the count.
          int left = one.getValue();
          for (int times = 1; left > 0; times *= 2) {
            int taken = Math.min(times, left);
            sums = sums.or(sums.shiftLeft((int) (Math.abs(one.getKey()) * taken)));
            left -= taken;
          }
        }
        reachable = sums;
      }
      return reachable;
    }
  }

  private final Map<String, Sums> counters = new HashMap<>();
  private long additions;

  CounterContent(EventualChecker checker, History history) {
    super(checker, history);
  }

  @Override
  long acknowledged() {
    return additions;
  }

  @Override
  void see(int event) {
    String f = history.f(event);
    Sums sums = counters.computeIfAbsent(witness.key(event), unused -> new Sums());
    if (Synonyms.usual(f).equals("add")) {
      if (history.type(event) == EventType.INVOKE) {
        add(event, Synonyms.argument(f, history.value(event)), sums);
      }
    } else if (!isRead(f)) {
      unsuitable = checker.name() + " does not support the operation " + f;
    } else if (history.type(event) == EventType.OK) {
      long value = value(event);
      if (value < sums.least || value > sums.most) {
        findings.add(
            witness.violation(
                EventualAnomaly.IMPOSSIBLE_SUM,
                witness.key(event),
                "%s returned %d at %s, but the additions begun by then can only sum to %s"
                    .formatted(
                        node(event), value, witness.at(event), between(sums.least, sums.most)),
                event));
      }
    }
  }

  private void add(int invocation, Json argument, Sums sums) {
    if (!(argument instanceof Json.Int(long amount))) {
      unsuitable = "only integers can be added to a " + checker.name();
      return;
    }
    if (amount < 0 && !checker.name().equals(EventualChecker.BOTH_WAYS)) {
      unsuitable =
          "a " + checker.name() + " cannot decrease; use --model " + EventualChecker.BOTH_WAYS;
    }
    int completion = history.counterpart(invocation);
    EventType end = completion < 0 ? EventType.INFO : history.type(completion);
    if (end == EventType.FAIL) {
      return;
    }
    sums.least += Math.min(0, amount);
    sums.most += Math.max(0, amount);
    if (end == EventType.OK) {
      additions++;
      sums.acknowledged += amount;
      sums.lowest += amount;
      sums.highest += amount;
    } else if (amount != 0) {
      sums.lowest += Math.min(0, amount);
      sums.highest += Math.max(0, amount);
      sums.unanswered.merge(amount, 1, Integer::sum);
    }
  }

  /** Returns the result of a read. Null, which an untouched counter may return, counts as 0. */
  private long value(int event) {
    return switch (StructuredValues.unwrapped(history.value(event))) {
      case Json.Int(long value) -> value;
      case Json.Null unused -> 0;
      default -> {
        unsuitable = "a read of a " + checker.name() + " must return an integer";
        yield 0;
      }
    };
  }

  @Override
  void mustBeAll(int event) {
    String key = witness.key(event);
    Sums sums = counters.getOrDefault(key, new Sums());
    if (sums.allows(value(event))) {
      return;
    }
    long open = sums.unanswered.values().stream().mapToInt(Integer::intValue).sum();
    String claim =
        "%s returned %d in its final read at %s, but the acknowledged additions sum to %d%s"
            .formatted(
                node(event),
                value(event),
                witness.at(event),
                sums.acknowledged,
                open == 0
                    ? ""
                    : ", or with %s of unknown outcome to %s"
                        .formatted(
                            Counted.of(open, "addition"), between(sums.lowest, sums.highest)));
    findings.add(witness.violation(EventualAnomaly.WRONG_SUM, key, claim, event));
  }

  private static String between(long least, long most) {
    return least == most ? Long.toString(least) : "between " + least + " and " + most;
  }
}
