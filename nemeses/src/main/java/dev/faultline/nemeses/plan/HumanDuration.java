package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.PlanException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats human-readable durations, such as {@code 250ms}, {@code 12s}, {@code 1.5s} and
 * {@code 2m}.
 */
public final class HumanDuration {

  private static final Pattern PATTERN =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?)(ns|us|ms|s|m|h)");

  /** Longer numbers are hard to read, so they are formatted as fractional seconds. */
  private static final long MAX_WHOLE_UNITS = 999_999_999;

  private static final BigDecimal MAX_NANOS = BigDecimal.valueOf(Long.MAX_VALUE);

  private HumanDuration() {}

  /**
   * Parses a duration: a non-negative number followed by one of the units ns, us, ms, s, m or h.
   *
   * @throws PlanException if {@code text} does not have that format
   */
  public static Duration parse(String text) {
    Matcher matcher = PATTERN.matcher(text.strip());
    if (!matcher.matches()) {
      throw new PlanException(
          "'" + text + "' is not a duration", "Use a number and a unit: 250ms, 12s, 2m.");
    }
    long unitNanos =
        switch (matcher.group(2)) {
          case "ns" -> 1L;
          case "us" -> 1_000L;
          case "ms" -> 1_000_000L;
          case "s" -> 1_000_000_000L;
          case "m" -> 60_000_000_000L;
          default -> 3_600_000_000_000L;
        };
    BigDecimal nanos = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unitNanos));
    return Duration.ofNanos(nanos.min(MAX_NANOS).setScale(0, RoundingMode.HALF_UP).longValue());
  }

  /**
   * Formats a duration in the largest unit, up to seconds, that needs no fraction. If that takes
   * more than nine digits, uses fractional seconds. {@link #parse} reads the result back exactly.
   */
  public static String format(Duration duration) {
    long nanos = duration.toNanos();
    if (nanos == 0) {
      return "0s";
    }
    if (nanos % 1_000_000_000L == 0) {
      return nanos / 1_000_000_000L + "s";
    }
    long unitNanos = nanos % 1_000_000L == 0 ? 1_000_000L : nanos % 1_000L == 0 ? 1_000L : 1;
    if (nanos / unitNanos > MAX_WHOLE_UNITS) {
      return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString() + "s";
    }
    return nanos / unitNanos + (unitNanos == 1 ? "ns" : unitNanos == 1_000L ? "us" : "ms");
  }
}
