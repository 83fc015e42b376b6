package dev.faultline.checkers;

import java.util.Locale;

/** Formats times for display: {@code 12.402 s} for an instant, {@code 14 ms} for a duration. */
public final class Times {

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final double NANOS_PER_SECOND = 1e9;

  /** Durations below this many microseconds are shown in nanoseconds. */
  private static final int LARGEST_IN_SMALL_UNIT = 10;

  private Times() {}

  /**
   * Formats an instant, given in nanoseconds since the start of the run, as seconds with three
   * decimals.
   */
  public static String instant(long nanos) {
    return String.format(Locale.ROOT, "%.3f s", nanos / NANOS_PER_SECOND);
  }

  /** Formats a duration, given in nanoseconds, in a unit that suits its length. */
  public static String duration(long nanos) {
    if (nanos < LARGEST_IN_SMALL_UNIT * NANOS_PER_MICRO) {
      return nanos + " ns";
    }
    if (nanos < LARGEST_IN_SMALL_UNIT * NANOS_PER_MILLI / 10) {
      return nanos / NANOS_PER_MICRO + " µs";
    }
    if (nanos < NANOS_PER_SECOND) {
      return nanos / NANOS_PER_MILLI + " ms";
    }
    return String.format(Locale.ROOT, "%.1f s", nanos / NANOS_PER_SECOND);
  }
}
