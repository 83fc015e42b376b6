package dev.faultline.checkers.recognition;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recognition.Candidate.Linearizable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Infers whether a counter's additions return the counter's value.
 *
 * <p>Many clients echo the amount that was added. A result that is not one of the amounts may be
 * the value before or after the addition, or something unrelated, such as the number of changed
 * rows. A positive result below every amount cannot be the value. In other cases the history does
 * not show which it is.
 */
final class CounterAddResults {

  /**
   * The maximum number of distinct amounts to track. Beyond that, a result that matches none of
   * them could be a coincidence.
   */
  private static final int MAX_AMOUNTS = 10_000;

  private final Set<Json> amounts = new HashSet<>();
  private boolean sawExplicitAmount;
  private boolean mayReturnSum;
  private boolean returnedZero;
  private boolean returnedBelowMinAmount;
  private long minAmount = Long.MAX_VALUE;

  /**
   * Records the invocation of an addition.
   *
   * @param amount the amount that is added
   * @param argument the event's raw value, which is null if the amount is implicit
   */
  void recordInvocation(Json amount, Json argument) {
    sawExplicitAmount |= !(argument instanceof Json.Null);
    minAmount = amount instanceof Json.Int(long number) ? Math.min(minAmount, number) : minAmount;
    if (amounts.size() < MAX_AMOUNTS) {
      amounts.add(amount);
    }
  }

  /** Records a result that equals its amount, but was recorded apart from it. */
  void recordStatedResult() {
    mayReturnSum = true;
  }

  void recordResult(Json result) {
    if (result instanceof Json.Int(long number) && amounts.size() < MAX_AMOUNTS) {
      mayReturnSum |= !sawExplicitAmount || !amounts.contains(result);
      returnedZero |= number == 0 && !amounts.contains(result);
      returnedBelowMinAmount |= 0 < number && number < minAmount;
    }
  }

  /**
   * Returns {@code model}, preceded by its variant whose additions return the value, if that
   * variant fits.
   */
  List<Candidate> candidates(String model, String reason) {
    List<Candidate> all = new ArrayList<>();
    if (mayReturnSum && !returnedBelowMinAmount) {
      boolean returnsOldValue = returnedZero && model.equals("counter");
      all.add(
          new Linearizable(
              model + (returnsOldValue ? "=before" : "=after"),
              reason + ", and additions return the " + (returnsOldValue ? "old" : "new") + " sum"));
    }
    all.add(new Linearizable(model, reason));
    return all;
  }
}
