package dev.faultline.checkers;

import java.util.Locale;

/**
 * Formats a count with a singular or plural noun: {@code 1 operation}, {@code 3,644 operations}.
 */
public final class Plurals {

  private Plurals() {}

  /**
   * Formats {@code count} followed by the noun {@code noun}, with a regular plural ending unless
   * the count is 1.
   */
  public static String of(long count, String noun) {
    return of(count, noun, noun + (noun.endsWith("s") ? "es" : "s"));
  }

  /**
   * Formats {@code count} followed by {@code singular} if it is 1, and by {@code plural} otherwise.
   */
  public static String of(long count, String singular, String plural) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? singular : plural);
  }
}
