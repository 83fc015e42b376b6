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

  private static final Pattern FORM =
      Pattern.compile("\\s*(<=|>=|!=|<|>|=)?\\s*(.*?)\\s*", Pattern.DOTALL);

  /**
   * Creates a condition.
   *
   * @throws IllegalArgumentException if {@code text} has an ordering operator whose operand is not
   *     a number
   */
  public Condition {
    Matcher parts = parts(text);
    if (orders(parts) && number(parts.group(2)) == null) {
      throw new IllegalArgumentException(
          "'" + text + "' needs a number after '" + parts.group(1) + "'");
    }
  }

  private static Matcher parts(String text) {
    Matcher parts = FORM.matcher(text);
    boolean unused = parts.matches(); // The pattern matches any single line.
    return parts;
  }

  private static boolean orders(Matcher parts) {
    return parts.group(1) != null && parts.group(1).matches("[<>]=?");
  }

  /** Returns whether {@code answer} satisfies this condition. */
  public boolean holdsFor(Json answer) {
    Matcher parts = parts(text);
    String relation = parts.group(1) == null ? "=" : parts.group(1);
    String description = describeAnswer(answer);
    BigDecimal wanted = number(parts.group(2));
    BigDecimal found = answer instanceof Json.Null ? null : number(description);
    if (wanted == null || found == null) {
      boolean isSame = description.equals(parts.group(2));
      return relation.equals("!=") ? !isSame : relation.equals("=") && isSame;
    }
    int order = found.compareTo(wanted);
    return switch (relation) {
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      case ">=" -> order >= 0;
      case "!=" -> order != 0;
      default -> order == 0;
    };
  }

  /** Formats {@code answer} as it would be written in a condition, with strings unquoted. */
  static String describeAnswer(Json answer) {
    return answer instanceof Json.Text(String text) ? text.strip() : JsonWriter.toString(answer);
  }

  private static @Nullable BigDecimal number(String text) {
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException unused) {
      return null;
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
