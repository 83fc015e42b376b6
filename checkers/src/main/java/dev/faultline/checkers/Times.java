package dev.faultline.checkers;

import java.util.Locale;

/** Formats times for display: {@code 12.402 s} for an instant, {@code 14 ms} for a duration. */
public final class Times {

  private static final double NANOS_PER_SECOND = 1e9;

  private Times() {}

  /**
   * Formats an instant, given in nanoseconds since the start of the run, as seconds with three
   * decimals.
   */
  public static String instant(long nanos) {
    return String.format(Locale.ROOT, "%.3f s", nanos / NANOS_PER_SECOND);
  }

  /**
   * Formats a duration, given in nanoseconds, in a unit that suits its length: {@code 40 µs},
   * {@code 1.9 s}, {@code 2 h 17 min}.
   */
  public static String duration(long nanos) {
    double seconds = nanos / NANOS_PER_SECOND;
    long rounded = Math.round(seconds);
    if (rounded >= 3600) {
      return String.format(Locale.ROOT, "%,d h %d min", rounded / 3600, rounded / 60 % 60);
    }
    if (rounded >= 60) {
      return rounded / 60 + " min" + (rounded % 60 == 0 ? "" : " " + rounded % 60 + " s");
    }
    if (seconds >= 0.9995) {
      return String.format(Locale.ROOT, seconds < 9.95 ? "%.1f s" : "%.0f s", seconds);
    }
    if (seconds >= 0.00995 || nanos % 1_000_000 == 0) {
      return Math.round(nanos / 1e6) + " ms";
    }
    if (seconds >= 0.0001) {
      return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
    }
    return nanos >= 10_000 ? nanos / 1_000 + " µs" : nanos + " ns";
  }
}
