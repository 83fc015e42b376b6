package dev.faultline.checkers;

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
    // String.format would load locale data, which is a noticeable part of a short command.
    StringBuilder text = new StringBuilder().append(count);
    int firstDigit = count < 0 ? 1 : 0;
    for (int comma = text.length() - 3; comma > firstDigit; comma -= 3) {
      text.insert(comma, ',');
    }
    return text.append(' ').append(count == 1 ? singular : plural).toString();
  }
}
