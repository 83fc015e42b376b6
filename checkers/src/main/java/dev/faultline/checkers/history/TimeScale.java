package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * What the times of a history count, if that is not nanoseconds since the run began.
 *
 * <p>Others record the time since 1970, in the unit that their language has. Such numbers are told
 * by their size, and small ones also by how close they are: as nanoseconds they would say that
 * thousands of operations took place within a few microseconds.
 *
 * @param origin the time that is the beginning
 * @param nanos how many nanoseconds one is
 */
record TimeScale(long origin, long nanos) {

  static final TimeScale NANOS = new TimeScale(0, 1);

  /** From 2001 to 2103, in seconds since 1970. */
  private static final long EARLIEST = 1_000_000_000L;

  private static final long LATEST = 4_200_000_000L;

  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long MILLI_NANOS = 1_000_000L;
  private static final long MICRO_NANOS = 1_000L;

  private static final BigDecimal LATEST_SECOND = BigDecimal.valueOf(LATEST);

  private static final Pattern NUMBER = Pattern.compile("(0|[1-9]\\d{0,18})(\\.\\d+)?");
  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:");
  private static final DateTimeFormatter ISO =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .optionalStart()
          .appendOffset("+HH:MM", "Z")
          .optionalEnd()
          .optionalStart()
          .appendOffset("+HHmm", "Z")
          .optionalEnd()
          .toFormatter(Locale.ROOT);

  /** The longest time that passes between two events, on average. */
  private static final long LONGEST_GAP_SECONDS = 10;

  static TimeScale of(long first, long last, long events) {
    for (long nanos = SECOND_NANOS; nanos >= 1; nanos /= MICRO_NANOS) {
      long inSecond = SECOND_NANOS / nanos;
      boolean isDate = first / inSecond >= EARLIEST && first / inSecond < LATEST;
      boolean isLarge = nanos < MILLI_NANOS;
      if (isDate
          && (isLarge
              || (events > 1 && (last - first) / (events - 1) < LONGEST_GAP_SECONDS * inSecond))) {
        return new TimeScale(first, nanos);
      }
    }
    return NANOS;
  }

  long nanos(long time) {
    return (time - origin) * nanos;
  }

  /**
   * Returns the moment that {@code time} tells, in the unit of its history; empty if it tells none.
   * A date is nanoseconds since 1970. Numbers with a fraction are seconds, or milliseconds since
   * 1970, and become nanoseconds.
   *
   * @param fractions whether whole numbers are seconds too, since others have fractions
   */
  static OptionalLong nanos(Json time, boolean fractions) {
    return switch (time) {
      case Json.Int(long number) ->
          OptionalLong.of(fractions ? ofSeconds(BigDecimal.valueOf(number)) : number);
      case Json.Real(double number) -> OptionalLong.of(ofSeconds(BigDecimal.valueOf(number)));
      case Json.Decimal(BigDecimal number) -> OptionalLong.of(ofSeconds(number));
      // So do those write large numbers who think of JavaScript, as Protocol Buffers do.
      case Json.Text(String text) when NUMBER.matcher(text).matches() ->
          nanos(JsonReader.parse(text), fractions);
      case Json.Text(String text) when DATE.matcher(text).lookingAt() -> ofDate(text);
      default -> OptionalLong.empty();
    };
  }

  private static long ofSeconds(BigDecimal number) {
    long unit = number.compareTo(LATEST_SECOND) < 0 ? SECOND_NANOS : MILLI_NANOS;
    return number.multiply(BigDecimal.valueOf(unit)).longValue();
  }

  private static OptionalLong ofDate(String text) {
    try {
      TemporalAccessor date =
          ISO.parseBest(text.replace(' ', 'T'), Instant::from, LocalDateTime::from);
      Instant instant =
          date instanceof LocalDateTime local ? local.toInstant(ZoneOffset.UTC) : (Instant) date;
      return OptionalLong.of(
          Math.addExact(
              Math.multiplyExact(instant.getEpochSecond(), SECOND_NANOS), instant.getNano()));
    } catch (DateTimeException | ArithmeticException unused) {
      return OptionalLong.empty();
    }
  }
}
