package dev.faultline.checkers.assertions;

import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.json.Json;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * A guidance value: how close a program came to a condition, expressed as the two operands of a
 * comparison. In the natural ordering, greater means closer.
 *
 * @param left the program's value; for a set of named conditions, the number that hold
 * @param right the value that it is compared with
 * @param maximize true if larger values are closer, false if smaller ones are
 */
public record GuidanceValue(double left, double right, boolean maximize)
    implements Comparable<GuidanceValue> {

  private static final Comparator<GuidanceValue> ORDER =
      Comparator.comparingDouble(
          each -> each.maximize ? each.leftMinusRight() : -each.leftMinusRight());

  private double leftMinusRight() {
    return left - right;
  }

  /**
   * Parses guidance written by an SDK, or the result of {@link #json}. Returns empty if it has
   * neither numbers nor conditions.
   */
  static Optional<GuidanceValue> of(Json guidance) {
    boolean maximize = member(guidance, "maximize").equals(Json.of(true));
    Json data =
        text(guidance, "guidance_type").isEmpty() ? guidance : member(guidance, "guidance_data");
    if (text(guidance, "guidance_type").equalsIgnoreCase("boolean")
        && data instanceof Json.Obj(Map<String, Json> conditions)) {
      long held = conditions.values().stream().filter(Json.of(true)::equals).count();
      return Optional.of(new GuidanceValue(held, maximize ? conditions.size() : 0, maximize));
    }
    double left = toDoubleOrNaN(member(data, "left"));
    double right = toDoubleOrNaN(member(data, "right"));
    return Double.isFinite(left - right)
        ? Optional.of(new GuidanceValue(left, right, maximize))
        : Optional.empty();
  }

  private static double toDoubleOrNaN(Json value) {
    return switch (value) {
      case Json.Int(long integer) -> integer;
      case Json.Real(double real) -> real;
      case Json.Decimal(BigDecimal exact) -> exact.doubleValue();
      default -> Double.NaN;
    };
  }

  Json json() {
    return new Json.Obj(Map.of())
        .with("left", Json.decimal(formatPlain(left)))
        .with("right", Json.decimal(formatPlain(right)))
        .with("maximize", Json.of(maximize));
  }

  @Override
  public int compareTo(GuidanceValue other) {
    return ORDER.compare(this, other);
  }

  /** Returns the closer of two values. */
  public static GuidanceValue closer(GuidanceValue one, GuidanceValue other) {
    return one.compareTo(other) < 0 ? other : one;
  }

  /** Formats this value as {@code 98 of 100} or {@code down to 3 of 0}. */
  @Override
  public String toString() {
    return (maximize ? "" : "down to ") + formatPlain(left) + " of " + formatPlain(right);
  }

  private static String formatPlain(double number) {
    return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }
}
