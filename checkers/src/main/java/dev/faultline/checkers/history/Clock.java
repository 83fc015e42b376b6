package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.mapping.Condition;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses the times of one file. Not thread-safe. */
final class Clock {
  private static final long SECOND_NANOS = 1_000_000_000L;

  // Neither pattern matches 1,250, in which the comma may mark thousands or decimals.
  private static final Pattern GROUPED =
      Pattern.compile("(-?\\d{1,3}(?:(?:,\\d{3}){2,}|(?:,\\d{3})+(?=\\.)))(\\.\\d+)?");

  private static final Pattern DECIMAL_COMMA =
      Pattern.compile("-?(\\d+,(\\d{1,2}|\\d{4,})|(0|\\d{4,}),\\d{3})");
  private static final Pattern NUMBER =
      Pattern.compile("-?\\d{1,19}(\\.\\d{1,30})?([eE][+-]?\\d{1,2})?");
  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:");

  /** Loaded only for files with dates. */
  private static final class Dates {
    static final DateTimeFormatter ISO =
        new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .appendPattern("[XXX][XX]")
            .toFormatter(Locale.ROOT);
  }

  /** Signals that a file without a declared unit has fractions, and must be read again. */
  static final class FractionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final long nanosPerUnit;

    FractionException(long nanosPerUnit) {
      super(null, null, false, false);
      this.nanosPerUnit = nanosPerUnit;
    }
  }

  /** The unit of numbers, or 0 if it is unknown and they stay as they are. */
  private final long nanosPerUnit;

  Clock(long nanosPerUnit) {
    this.nanosPerUnit = nanosPerUnit;
  }

  /**
   * Returns the value of the field {@code name} in nanoseconds, rounded down, if its unit is known.
   *
   * @throws IllegalHistoryException if it is not a time
   */
  long parse(Json time, String name) {
    try {
      if (time instanceof Json.Int(long number)) {
        return nanosPerUnit <= 1 ? number : Math.multiplyExact(number, nanosPerUnit);
      }
      String text = Condition.text(time);
      if (DATE.matcher(text).lookingAt()) {
        return parseDate(text);
      }
      if (GROUPED.matcher(text).matches()) {
        text = text.replace(",", "");
      } else if (DECIMAL_COMMA.matcher(text).matches()) {
        text = text.replace(',', '.');
      }
      if (NUMBER.matcher(text).matches()) {
        return scale(new BigDecimal(text), name);
      }
    } catch (ArithmeticException _) {
      throw invalid(name, time, "that is too large for its unit");
    } catch (DateTimeException _) {
      throw invalid(name, time, "a date must look like 2026-03-04T05:06:07.100Z");
    }
    throw invalid(name, time, "a time must be a number such as 1000.25, or an ISO 8601 date");
  }

  private long scale(BigDecimal number, String name) {
    if (nanosPerUnit <= 1 && number.stripTrailingZeros().scale() > 0) {
      if (nanosPerUnit == 0) {
        throw new FractionException(TimeScale.unitOfFraction(number.longValue()));
      }
      throw invalid(
          name, Json.of(number.toString()), "nanoseconds have no fraction; check the unit");
    }
    return number
        .multiply(BigDecimal.valueOf(Math.max(1, nanosPerUnit)))
        .setScale(0, RoundingMode.FLOOR)
        .longValueExact();
  }

  private static long parseDate(String text) {
    TemporalAccessor date =
        Dates.ISO.parseBest(
            text.replace(' ', 'T').replace(',', '.'), Instant::from, LocalDateTime::from);
    Instant instant =
        date instanceof LocalDateTime local ? local.toInstant(ZoneOffset.UTC) : (Instant) date;
    return Math.addExact(
        Math.multiplyExact(instant.getEpochSecond(), SECOND_NANOS), instant.getNano());
  }

  private static IllegalHistoryException invalid(String name, Json time, String remedy) {
    return new IllegalHistoryException(
        name,
        name + " is " + (time instanceof Json.Null ? "missing" : JsonWriter.toString(time)),
        remedy);
  }
}
