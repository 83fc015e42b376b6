package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.mapping.Mapping;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Converts the cells of a table, or the groups of a pattern, to values. A cell is an integer, a
 * boolean, null, an array or an object if it is written as in JSON. Otherwise it is a string, so
 * that {@code 1.10} and {@code 007} differ from {@code 1.1} and {@code 7}.
 */
final class TextCells {
  private static final int MAX_SAFE_DIGITS = 18;
  private static final int MAX_WORD_LENGTH = 5;

  /** Other languages and spreadsheets write these for no value, but each may also be a string. */
  private static final Set<String> LIKE_NULL = Set.of("null", "nil", "<nil>", "none", "nan", "n/a");

  private final boolean declaresAbsent;
  private final Map<String, String> spellingByWord = new HashMap<>();

  TextCells(Mapping mapping) {
    declaresAbsent = mapping.declares("absent");
  }

  static boolean isLikeNull(String text) {
    return LIKE_NULL.contains(text.toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the value of a cell of the column {@code name} that is not empty.
   *
   * @throws IllegalHistoryException if the cell is ambiguous
   */
  Json value(String name, String text, boolean isQuoted) {
    if (isInteger(text)) {
      return Json.of(Long.parseLong(text));
    }
    if (text.charAt(0) == '[' || text.charAt(0) == '{') {
      try {
        return JsonReader.parse(text);
      } catch (SyntaxException _) {
        return Json.of(text);
      }
    }
    String word = text.length() > MAX_WORD_LENGTH ? "" : text.toLowerCase(Locale.ROOT);
    if (word.equals("true") || word.equals("false")) {
      String first = spellingByWord.computeIfAbsent(name + " " + word, _ -> text);
      if (!first.equals(text)) {
        throw new IllegalHistoryException(
            name,
            "'%s' and '%s' may be one value or two".formatted(first, text),
            "use one spelling");
      }
      return Json.of(word.equals("true"));
    }
    if (word.equals("null") && !isQuoted) {
      return Json.NULL;
    }
    if (!declaresAbsent && LIKE_NULL.contains(word)) {
      throw new IllegalHistoryException(
              name,
              "'%s' in the column %s may be a string or no value".formatted(text, name),
              "declare absent: ['%s'] or absent: [] in a mapping".formatted(text))
          .needingMapping();
    }
    return Json.of(text);
  }

  private static boolean isInteger(String text) {
    int start = text.charAt(0) == '-' ? 1 : 0;
    int digits = text.length() - start;
    if (digits == 0 || digits > MAX_SAFE_DIGITS + 1 || text.charAt(start) == '0') {
      return text.equals("0");
    }
    for (int i = start; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return digits <= MAX_SAFE_DIGITS || new BigInteger(text).bitLength() < Long.SIZE;
  }
}
