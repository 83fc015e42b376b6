package dev.faultline.checkers;

import java.util.Locale;

/**
 * Formats a count with a singular or plural noun: {@code 1 operation}, {@code 3,644 operations}.
 */
public final class Counted {

  private Counted() {}

  /**
   * Formats {@code count} followed by the noun {@code thing}, with a regular plural ending unless
   * the count is 1.
   */
  public static String of(long count, String thing) {
    return of(count, thing, thing + (thing.endsWith("s") ? "es" : "s"));
  }

  /** Formats {@code count} followed by {@code one} if it is 1, and by {@code several} otherwise. */
  public static String of(long count, String one, String several) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? one : several);
  }
}
