package dev.faultline.checkers.rules;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A condition on the result of a query, such as {@code 1000}, {@code >= 0}, {@code != open} or
 * {@code null}. Numbers are compared by value, even if the result is a numeric string.
 */
public record Condition(String text) {

  private static final Pattern SYNTAX =
      Pattern.compile("\\s*(<=|>=|!=|<|>|=)?\\s*(.*?)\\s*", Pattern.DOTALL);

  /**
   * Creates a condition.
   *
   * @throws IllegalArgumentException if {@code text} has an ordering operator whose operand is not
   *     a number
   */
  public Condition {
    Matcher parts = matchOperatorAndOperand(text);
    if (hasOrderingOperator(parts) && parseNumberOrNull(parts.group(2)) == null) {
      throw new IllegalArgumentException(
          "'" + text + "' needs a number after '" + parts.group(1) + "'");
    }
  }

  private static Matcher matchOperatorAndOperand(String text) {
    Matcher parts = SYNTAX.matcher(text);
    var _ = parts.matches(); // The pattern matches any single line.
    return parts;
  }

  private static boolean hasOrderingOperator(Matcher conditionMatch) {
    return conditionMatch.group(1) != null && conditionMatch.group(1).matches("[<>]=?");
  }

  /** Returns whether {@code result} satisfies this condition. */
  public boolean holdsFor(Json result) {
    Matcher parts = matchOperatorAndOperand(text);
    String relation = parts.group(1) == null ? "=" : parts.group(1);
    String description = formatResult(result);
    BigDecimal expected = parseNumberOrNull(parts.group(2));
    BigDecimal actual = result instanceof Json.Null ? null : parseNumberOrNull(description);
    if (expected == null || actual == null) {
      boolean isSame = description.equals(parts.group(2));
      return relation.equals("!=") ? !isSame : relation.equals("=") && isSame;
    }
    int order = actual.compareTo(expected);
    return switch (relation) {
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      case ">=" -> order >= 0;
      case "!=" -> order != 0;
      default -> order == 0;
    };
  }

  /** Formats {@code result} as it would be written in a condition, with strings unquoted. */
  static String formatResult(Json result) {
    return result instanceof Json.Text(String text) ? text.strip() : JsonWriter.toString(result);
  }

  private static @Nullable BigDecimal parseNumberOrNull(String text) {
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException _) {
      return null;
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
