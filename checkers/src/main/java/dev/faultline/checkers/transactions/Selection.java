package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.EventSyntax;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows that a scan asks for: a range of keys, or one of Elle's predicates on values. */
sealed interface Selection {
  /** Orders keys: integers by value, and after them strings by code point. */
  Comparator<Json> KEY_ORDER =
      (one, other) -> {
        if (one instanceof Json.Int(long a) && other instanceof Json.Int(long b)) {
          return Long.compare(a, b);
        }
        if (one instanceof Json.Text(String a) && other instanceof Json.Text(String b)) {
          return Arrays.compare(a.codePoints().toArray(), b.codePoints().toArray());
        }
        return one instanceof Json.Int ? -1 : 1;
      };

  /** The keys from {@code from} (inclusive) to {@code to} (exclusive). A JSON null is no bound. */
  record Range(Json from, Json to) implements Selection {
    boolean contains(Json key) {
      return isOrdered(key)
          && (from instanceof Json.Null || KEY_ORDER.compare(from, key) <= 0)
          && (to instanceof Json.Null || KEY_ORDER.compare(key, to) < 0);
    }

    @Override
    public <V> Collection<V> valuesInRange(NavigableMap<Json, V> keys) {
      NavigableMap<Json, V> tail = from instanceof Json.Null ? keys : keys.tailMap(from, true);
      return (to instanceof Json.Null ? tail : tail.headMap(to)).values();
    }
  }

  /** Every row. */
  record All() implements Selection {}

  /** The rows that have {@code value}. */
  record Equal(Json value) implements Selection {}

  /** The rows whose value leaves {@code remainder} when it is divided by {@code modulus}. */
  record Remainder(long modulus, long remainder) implements Selection {}

  /**
   * Parses the argument of the micro-operation {@code f}, which is scan or rp. Returns null if it
   * is malformed.
   */
  static @Nullable Selection parse(String f, Json argument) {
    List<Json> parts = Members.elements(argument);
    if (f.equals("scan")) {
      return parts.size() == 2 ? rangeIfValid(parts.getFirst(), parts.getLast()) : null;
    }
    if (argument.equals(Json.of(true)) || isKeyword(argument, "true")) {
      return new All();
    }
    if (parts.size() == 2 && isKeyword(parts.getFirst(), "=")) {
      return new Equal(parts.getLast());
    }
    return parts.size() == 3
            && isKeyword(parts.getFirst(), "mod")
            && parts.get(1) instanceof Json.Int(long modulus)
            && modulus != 0
            && parts.get(2) instanceof Json.Int(long remainder)
        ? new Remainder(modulus, remainder)
        : null;
  }

  private static @Nullable Selection rangeIfValid(Json from, Json to) {
    List<Json> bounds = Stream.of(from, to).filter(bound -> !(bound instanceof Json.Null)).toList();
    if (bounds.isEmpty()) {
      return new All();
    }
    return bounds.stream().allMatch(Selection::isOrdered)
            && KEY_ORDER.compare(bounds.getFirst(), bounds.getLast()) <= 0
        ? new Range(from, to)
        : null;
  }

  private static boolean isKeyword(Json value, String keyword) {
    return value instanceof Json.Text(String text)
        && EventSyntax.microOperation(text).equals(keyword);
  }

  /** Returns whether {@link #KEY_ORDER} applies to {@code key}. */
  static boolean isOrdered(Json key) {
    return key instanceof Json.Int || key instanceof Json.Text;
  }

  /** Returns a view of the values of those {@code keys} that the scan covers. */
  default <V> Collection<V> valuesInRange(NavigableMap<Json, V> keys) {
    return keys.values();
  }

  /** Returns whether the scan returns a key that it covers, if the key has {@code value}. */
  default boolean matches(Json value) {
    return !(value instanceof Json.Null)
        && switch (this) {
          case Range _ -> true;
          case All _ -> true;
          case Equal(Json expected) -> expected.equals(value);
          case Remainder(long modulus, long remainder) ->
              value instanceof Json.Int(long number) && Math.floorMod(number, modulus) == remainder;
        };
  }

  /** Describes the rows, to follow the word "scan". */
  default String text() {
    return switch (this) {
      case Range(Json from, Json to) -> formatBound(from) + ".." + formatBound(to);
      case All _ -> "all rows";
      case Equal(Json value) -> "value = " + JsonWriter.toString(value);
      case Remainder(long modulus, long remainder) -> "value % " + modulus + " = " + remainder;
    };
  }

  private static String formatBound(Json key) {
    return key instanceof Json.Null ? "" : VersionTable.memberName(key);
  }
}
