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
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The origin and unit of a history's timestamps, which need not be nanoseconds since the start of
 * the run.
 *
 * <p>Other tools record Unix time in their language's usual unit. Unless a name states it, it is
 * inferred from the magnitude of the timestamps and, for seconds and milliseconds, also from their
 * spacing: read as nanoseconds, they would put thousands of operations within a few microseconds.
 *
 * @param origin the raw timestamp that corresponds to the start of the run
 * @param toNanos the number of nanoseconds per unit
 * @param isGuess whether the timestamps could as well be nanoseconds
 */
record TimeScale(long origin, long toNanos, boolean isGuess) {

  static final TimeScale NANOS = new TimeScale(0, 1, /* isGuess= */ false);

  /**
   * The lower bound of plausible Unix times, in seconds. The range covers the years 2001 to 2103.
   */
  static final long MIN_UNIX_SECONDS = 1_000_000_000L;

  private static final long MAX_UNIX_SECONDS = 4_200_000_000L;

  /** Times that differ by this factor have different units, such as seconds and milliseconds. */
  static final long MIN_UNIT_RATIO = 900;

  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long MILLI_NANOS = 1_000_000L;
  private static final long MICRO_NANOS = 1_000L;

  private static final Pattern NUMBER = Pattern.compile("(0|[1-9]\\d{0,18})(\\.\\d+)?");

  /** Has one group for each unit, in ascending order. */
  private static final Pattern UNIT_SUFFIX =
      Pattern.compile("(?:(ns|nanos?)|(us|micros)|(ms|millis)|(secs?))$");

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

  /**
   * The maximum average interval between events for timestamps to be read as Unix seconds or
   * milliseconds.
   */
  private static final long MAX_MEAN_GAP_SECONDS = 10;

  /** From this average interval on, timestamps may also be nanoseconds since a machine's boot. */
  private static final long MIN_MEAN_GAP_NANOS = 1_000;

  /** The years 2010 to 2040, outside of which such timestamps are not taken for dates. */
  private static final long MIN_LIKELY_UNIX_SECONDS = 1_262_000_000L;

  private static final long MAX_LIKELY_UNIX_SECONDS = 2_240_000_000L;

  static TimeScale infer(long firstTimestamp, long lastTimestamp, long eventCount) {
    long meanGap = eventCount > 1 ? (lastTimestamp - firstTimestamp) / (eventCount - 1) : 0;
    for (long nanosPerUnit = SECOND_NANOS; nanosPerUnit >= 1; nanosPerUnit /= MICRO_NANOS) {
      long unitsPerSecond = SECOND_NANOS / nanosPerUnit;
      long seconds = firstTimestamp / unitsPerSecond;
      boolean mayBeUptime = nanosPerUnit > 1 && meanGap >= MIN_MEAN_GAP_NANOS;
      boolean isDate =
          mayBeUptime
              ? seconds >= MIN_LIKELY_UNIX_SECONDS && seconds < MAX_LIKELY_UNIX_SECONDS
              : seconds >= MIN_UNIX_SECONDS && seconds < MAX_UNIX_SECONDS;
      boolean isSubMillisecond = nanosPerUnit < MILLI_NANOS;
      if (isDate
          && (isSubMillisecond
              || (eventCount > 1 && meanGap < MAX_MEAN_GAP_SECONDS * unitsPerSecond))) {
        return new TimeScale(firstTimestamp, nanosPerUnit, mayBeUptime);
      }
    }
    return NANOS;
  }

  /** Returns the nanoseconds per unit that a name such as {@code start_ms} states, or else 0. */
  static long unitOf(String name) {
    Matcher suffix = UNIT_SUFFIX.matcher(EventMember.normalize(name));
    long nanosPerUnit = suffix.find() ? 1 : 0;
    for (int group = 1; nanosPerUnit > 0 && suffix.group(group) == null; group++) {
      nanosPerUnit *= MICRO_NANOS;
    }
    return nanosPerUnit;
  }

  /** Returns the scale with a stated unit, unless the timestamps are too large for that unit. */
  TimeScale withUnit(long nanosPerUnit, long firstTimestamp, long lastTimestamp) {
    if (Math.max(firstTimestamp, lastTimestamp) > Long.MAX_VALUE / nanosPerUnit) {
      return this;
    }
    // In an export, large times would be taken for dates.
    boolean isLarge = firstTimestamp * nanosPerUnit >= MIN_UNIX_SECONDS * MICRO_NANOS;
    return new TimeScale(isLarge ? firstTimestamp : origin, nanosPerUnit, /* isGuess= */ false);
  }

  /** Describes a unit that was inferred from the size of the timestamps. Empty for nanoseconds. */
  String describeUnit() {
    return toNanos == 1
        ? ""
        : "times in %s since 1970"
            .formatted(toNanos == SECOND_NANOS ? "s" : toNanos == MILLI_NANOS ? "ms" : "µs");
  }

  long toNanos(long time) {
    return (time - origin) * toNanos;
  }

  /**
   * Parses a timestamp, or returns empty if {@code time} is not one. Integers keep the history's
   * unit. Dates are converted to nanoseconds since 1970. Fractional numbers are taken as seconds,
   * or as milliseconds since 1970, and are converted to nanoseconds.
   *
   * @param hasFractionalTimes whether other timestamps have fractions, so that integers are
   *     converted in the same way
   */
  static OptionalLong toNanos(Json time, boolean hasFractionalTimes) {
    return toNanos(time, hasFractionalTimes, /* statedUnit= */ 0, BigDecimal::longValue);
  }

  /**
   * Parses a timestamp, and lets {@code rounding} round it if it was converted to nanoseconds.
   *
   * @param statedUnit the nanoseconds per unit of fractional times, or 0 if unknown
   */
  static OptionalLong toNanos(
      Json time, boolean hasFractionalTimes, long statedUnit, ToLongFunction<BigDecimal> rounding) {
    return switch (time) {
      case Json.Int(long number) when !hasFractionalTimes -> OptionalLong.of(number);
      case Json.Int(long number) ->
          fractionalToNanos(BigDecimal.valueOf(number), statedUnit, rounding);
      case Json.Real(double number) ->
          fractionalToNanos(BigDecimal.valueOf(number), statedUnit, rounding);
      case Json.Decimal(BigDecimal number) -> fractionalToNanos(number, statedUnit, rounding);
      // Protocol Buffers and others write large numbers as strings, for the sake of JavaScript.
      case Json.Text(String text) when NUMBER.matcher(text).matches() ->
          toNanos(JsonReader.parse(text), hasFractionalTimes, statedUnit, rounding);
      case Json.Text(String text) when DATE.matcher(text).lookingAt() -> dateToEpochNanos(text);
      default -> OptionalLong.empty();
    };
  }

  private static OptionalLong fractionalToNanos(
      BigDecimal number, long statedUnit, ToLongFunction<BigDecimal> rounding) {
    // Nanoseconds have no fractions, so such a name is wrong.
    if (statedUnit > 1 && number.longValue() < Long.MAX_VALUE / statedUnit) {
      return OptionalLong.of(rounding.applyAsLong(number.multiply(BigDecimal.valueOf(statedUnit))));
    }
    long unit =
        number.compareTo(BigDecimal.valueOf(MAX_UNIX_SECONDS)) < 0
            ? SECOND_NANOS
            : number.longValue() / MICRO_NANOS < MAX_UNIX_SECONDS ? MILLI_NANOS : MICRO_NANOS;
    return OptionalLong.of(rounding.applyAsLong(number.multiply(BigDecimal.valueOf(unit))));
  }

  private static OptionalLong dateToEpochNanos(String text) {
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

  /**
   * Returns whether {@code later} is too much greater than {@code earlier} for both to have the
   * same unit and origin.
   */
  static boolean seemFromDifferentClocks(long earlier, long later) {
    return later / MIN_UNIT_RATIO > Math.max(earlier, 0)
        || (later >= MIN_UNIX_SECONDS && later / 2 > earlier);
  }

  /** Returns whether two names, such as {@code start_ms} and {@code endNanos}, differ in unit. */
  static boolean nameDifferentUnits(String first, String second) {
    return unitOf(first) > 0 && unitOf(second) > 0 && unitOf(first) != unitOf(second);
  }

  static boolean hasFraction(Json time) {
    return time instanceof Json.Real
        || time instanceof Json.Decimal
        || (time instanceof Json.Text(String text)
            && text.contains(".")
            && NUMBER.matcher(text).matches());
  }
}
