package dev.faultline.checkers.recognition;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recognition.Candidate.Linearizable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds out whether additions are answered with the sum.
 *
 * <p>Many clients repeat what was added. A number that was not to be added is something else: the
 * sum, before or after, or what the counter does not care about, such as how many rows were
 * changed. It is no sum if it is less than all that was ever added; otherwise no history says which
 * of these it is.
 */
final class AnswersOfAdditions {

  /** After so many different amounts a number that was none of them would be chance. */
  private static final int MOST_AMOUNTS = 10_000;

  private final Set<Json> amounts = new HashSet<>();
  private boolean anyWithAmount;
  private boolean toldOthers;
  private boolean toldNothingYet;
  private boolean toldLess;
  private long least = Long.MAX_VALUE;

  /**
   * Looks at an addition that begins.
   *
   * @param amount how much is added
   * @param told the value of the event, which may leave that out
   */
  void asked(Json amount, Json told) {
    anyWithAmount |= !(told instanceof Json.Null);
    least = amount instanceof Json.Int(long number) ? Math.min(least, number) : least;
    if (amounts.size() < MOST_AMOUNTS) {
      amounts.add(amount);
    }
  }

  void answered(Json answer) {
    if (answer instanceof Json.Int(long number) && amounts.size() < MOST_AMOUNTS) {
      toldOthers |= !anyWithAmount || !amounts.contains(answer);
      toldNothingYet |= number == 0 && !amounts.contains(answer);
      toldLess |= 0 < number && number < least;
    }
  }

  /** Returns {@code model}, before it the one whose additions tell the sum, if they may do so. */
  List<Candidate> candidates(String model, String reason) {
    List<Candidate> all = new ArrayList<>();
    if (toldOthers && !toldLess) {
      boolean before = toldNothingYet && model.equals("counter");
      all.add(
          new Linearizable(
              model + (before ? "=before" : "=after"),
              reason + ", and additions return the " + (before ? "old" : "new") + " sum"));
    }
    all.add(new Linearizable(model, reason));
    return all;
  }
}
