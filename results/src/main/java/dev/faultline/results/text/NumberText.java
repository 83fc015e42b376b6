package dev.faultline.results.text;

import dev.faultline.checkers.Plurals;
import java.util.List;
import java.util.Locale;

/** Formats numbers, times and sizes for people, independently of the locale. */
public final class NumberText {

  private static final double NANOS_IN_SECOND = 1e9;

  private NumberText() {}

  /** Formats {@code number} with thousands separators: {@code 24,118}. */
  public static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Formats a count with its noun, in singular or plural: {@code 1 kill}, {@code 3 kills}. */
  public static String count(long number, String noun) {
    return Plurals.of(number, noun);
  }

  /** Formats {@code number} with one decimal place if it is below 10, and otherwise with none. */
  public static String rounded(double number) {
    return String.format(Locale.ROOT, number < 10 ? "%.1f" : "%,.0f", number);
  }

  /** Formats a time as seconds with millisecond precision and no unit: {@code 12.402}. */
  public static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / NANOS_IN_SECOND);
  }

  /** Formats a time as seconds with one decimal place and the unit: {@code 54.2 s}. */
  public static String roundedSeconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / NANOS_IN_SECOND);
  }

  /** Formats a size with two or three digits, in decimal units: {@code 245 MB}, {@code 1.4 GB}. */
  public static String bytes(long bytes) {
    String unit = "kB";
    double size = bytes / 1e3;
    for (String larger : List.of("MB", "GB", "TB")) {
      if (size >= 999.5) {
        size /= 1e3;
        unit = larger;
      }
    }
    return String.format(Locale.ROOT, size < 9.95 && size > 0 ? "%.1f %s" : "%.0f %s", size, unit);
  }
}
