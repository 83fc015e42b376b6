package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.SyntaxException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts the cells of one table to values, without merging keys or values that differ. */
final class TableValues {

  /** Omits spellings such as 1.10 and 1e5, which as numbers would equal other keys and values. */
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.0+|\\.\\d*[1-9]|(\\.\\d+[eE][+-]?|[eE][+-])\\d+)?");

  private static final List<String> NULL_LITERALS = List.of("null", "nil", "NULL", "None");

  private final List<Boolean> holdsData = new ArrayList<>();

  private final List<Boolean> holdsKeys = new ArrayList<>();
  private final Map<Json, String> spellingByKey = new HashMap<>();
  private final Map<Json, String> spellingByValue = new HashMap<>();

  TableValues(List<String> columnNames) {
    for (String name : columnNames) {
      holdsData.add(mayHoldData(name));
      holdsKeys.add(EventMember.KEY.rank(name) >= 0);
    }
  }

  /** A column without a known meaning may be given one with {@code --member}. */
  private static boolean mayHoldData(String name) {
    if (EventMember.isMetadata(name) || EventMember.isAnnotation(name)) {
      return false;
    }
    return EventMember.KEYS_AND_VALUES.stream().anyMatch(meaning -> meaning.rank(name) >= 0)
        || Arrays.stream(EventMember.values()).allMatch(meaning -> meaning.rank(name) < 0);
  }

  /** Returns whether a column may hold keys or values, in which every character counts. */
  boolean holdsData(int column) {
    return column < holdsData.size() && holdsData.get(column);
  }

  /**
   * Returns an earlier cell that is read as {@code value} too, but may differ from {@code text}.
   * Values such as 1 and 1.0 are the same number, unless they are keys or in quotes.
   */
  Optional<String> otherSpelling(int column, String text, boolean isQuoted, Json value) {
    boolean isKey = holdsKeys.get(column);
    boolean isNumber =
        value instanceof Json.Int || value instanceof Json.Real || value instanceof Json.Decimal;
    boolean mayBeString =
        value instanceof Json.Null
            || value instanceof Json.Bool
            || (isNumber && (isKey || isQuoted));
    Map<Json, String> spellings = isKey ? spellingByKey : spellingByValue;
    return mayBeString
        ? Optional.of(spellings.computeIfAbsent(value, unused -> text))
            .filter(first -> !first.equals(text))
        : Optional.empty();
  }

  /** Returns the value of a cell that is not empty. */
  static Json parse(String text) {
    if (NULL_LITERALS.contains(text)) {
      return Json.NULL;
    }
    if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
      return Json.of(text.equalsIgnoreCase("true"));
    }
    boolean isJson = NUMBER.matcher(text).matches() || "[{\"".indexOf(text.charAt(0)) >= 0;
    try {
      return isJson ? JsonReader.parse(text) : Json.of(text);
    } catch (SyntaxException unused) {
      return Json.of(text);
    }
  }
}
