package dev.faultline.harness.explain;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Values by which an operation is recognized in messages and logs. They are too long to occur by
 * chance, unlike a small number, which may as well be a row id, a port or a count.
 */
record Identifiers(List<String> values) {
  /** A UUID, a long hexadecimal id, or a number such as that of a {@code unique} argument. */
  private static final Pattern IDENTIFIER =
      Pattern.compile(
          "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|\\p{XDigit}{24,}|(?<![\\d.])\\d{9,}");

  static Identifiers in(String text) {
    return new Identifiers(
        IDENTIFIER.matcher(text).results().map(MatchResult::group).distinct().toList());
  }

  boolean occurIn(String text) {
    return values.stream().anyMatch(text::contains);
  }
}
