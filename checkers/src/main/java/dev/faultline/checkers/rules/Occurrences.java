package dev.faultline.checkers.rules;

import dev.faultline.checkers.history.EventType;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A condition that compares a query's result, a list, with the history. It is written as {@code
 * each order.id exactly once}, or with {@code at least once} or {@code at most once}.
 *
 * @param operation the function name of the operations concerned
 * @param argument their argument or result that the list consists of; no two of them may have the
 *     same value
 * @param forbidsLoss whether the list must contain the value of every acknowledged operation
 * @param forbidsDuplicates whether it must not contain a value twice
 */
public record Occurrences(
    String operation, String argument, boolean forbidsLoss, boolean forbidsDuplicates) {

  private static final Pattern SYNTAX =
      Pattern.compile("\\s*each\\s+(\\S+)\\.([^\\s.]+)\\s+(exactly|at least|at most) once\\s*");

  /** Parses {@code condition}. Returns empty if it has another form. */
  public static Optional<Occurrences> parse(String condition) {
    Matcher parts = SYNTAX.matcher(condition);
    return parts.matches()
        ? Optional.of(
            new Occurrences(
                parts.group(1),
                parts.group(2),
                !parts.group(3).equals("at most"),
                !parts.group(3).equals("at least")))
        : Optional.empty();
  }

  /**
   * Returns what is wrong if a list has an operation's value {@code count} times; null if nothing
   * is.
   *
   * @param outcome the operation's outcome; {@code OK} only if it preceded the query
   */
  RulesChecker.@Nullable RuleAnomaly anomaly(EventType outcome, int count) {
    if (count > 0 && outcome == EventType.FAIL) {
      return RulesChecker.RuleAnomaly.REFUSED_BUT_APPLIED;
    }
    if (count > 1 && forbidsDuplicates) {
      return RulesChecker.RuleAnomaly.DUPLICATE_EFFECT;
    }
    return count == 0 && forbidsLoss && outcome == EventType.OK
        ? RulesChecker.RuleAnomaly.LOST_EFFECT
        : null;
  }
}
