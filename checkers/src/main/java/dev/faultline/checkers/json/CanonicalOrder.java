package dev.faultline.checkers.json;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gives equal values one text, and the elements of a set one order. */
public final class CanonicalOrder {

  /** Orders integers, then strings, and then all other values by their {@link #text}. */
  public static final Comparator<Json> ELEMENTS =
      (first, second) -> {
        if (first instanceof Json.Int(long left)) {
          return second instanceof Json.Int(long right) ? Long.compare(left, right) : -1;
        }
        if (first instanceof Json.Text(String left)) {
          return second instanceof Json.Text(String right)
              ? left.compareTo(right)
              : second instanceof Json.Int ? 1 : -1;
        }
        return second instanceof Json.Int || second instanceof Json.Text
            ? 1
            : text(first).compareTo(text(second));
      };

  private CanonicalOrder() {}

  /** Returns {@code value} as JSON, with the members of each object sorted by name. */
  public static String text(Json value) {
    return JsonWriter.toString(withSortedMembers(value));
  }

  private static Json withSortedMembers(Json value) {
    return switch (value) {
      case Json.Array(List<Json> values) ->
          new Json.Array(values.stream().map(CanonicalOrder::withSortedMembers).toList());
      case Json.Obj(Map<String, Json> members) -> {
        Map<String, Json> sorted = new TreeMap<>(members);
        sorted.replaceAll((_, member) -> withSortedMembers(member));
        yield new Json.Obj(sorted);
      }
      default -> value;
    };
  }
}
