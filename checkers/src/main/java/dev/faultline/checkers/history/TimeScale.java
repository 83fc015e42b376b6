package dev.faultline.checkers.history;

/**
 * The origin and unit of a history's timestamps, which need not be nanoseconds since the start of
 * the run.
 *
 * <p>Other tools record Unix time in their language's usual unit. Unless a mapping declares it, it
 * is inferred from the magnitude of the timestamps and, for seconds and milliseconds, also from
 * their spacing: read as nanoseconds, they would put thousands of operations within a few
 * microseconds.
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

  /** Returns the scale of timestamps that are known to be nanoseconds. */
  static TimeScale ofNanos(long firstTimestamp) {
    // In an export, large times would be taken for dates.
    boolean isLarge = firstTimestamp >= MIN_UNIX_SECONDS * MICRO_NANOS;
    return new TimeScale(isLarge ? firstTimestamp : 0, 1, /* isGuess= */ false);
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
   * Returns whether {@code later} is too much greater than {@code earlier} for both to have the
   * same unit and origin.
   */
  static boolean seemFromDifferentClocks(long earlier, long later) {
    return later / MIN_UNIT_RATIO > Math.max(earlier, 0)
        || (later >= MIN_UNIX_SECONDS && later / 2 > earlier);
  }

  /** Returns the unit of a time with a fraction: seconds, unless it is too large for a date. */
  static long unitOfFraction(long wholePart) {
    return wholePart < MAX_UNIX_SECONDS
        ? SECOND_NANOS
        : wholePart / MICRO_NANOS < MAX_UNIX_SECONDS ? MILLI_NANOS : MICRO_NANOS;
  }
}
