package dev.faultline.checkers.json;

import java.util.List;
import java.util.Map;

/**
 * Lenient accessors for the members of JSON objects. A member that is missing or has the wrong type
 * yields an empty value.
 */
public final class Members {

  private Members() {}

  /** Returns the member {@code name} of {@code object}, or JSON null if it is absent. */
  public static Json member(Json object, String name) {
    return object instanceof Json.Obj(Map<String, Json> members)
        ? members.getOrDefault(name, Json.NULL)
        : Json.NULL;
  }

  public static String text(Json object, String name) {
    return member(object, name) instanceof Json.Text(String text) ? text : "";
  }

  /** Returns an integer member, or 0 if it is absent or not an integer. */
  public static long number(Json object, String name) {
    return member(object, name) instanceof Json.Int(long number) ? number : 0;
  }

  public static List<Json> elements(Json object, String name) {
    return elements(member(object, name));
  }

  public static List<Json> elements(Json value) {
    return value instanceof Json.Array(List<Json> values) ? values : List.of();
  }

  /** Returns the strings in an array member. */
  public static List<String> texts(Json object, String name) {
    return elements(object, name).stream()
        .filter(Json.Text.class::isInstance)
        .map(text -> ((Json.Text) text).value())
        .toList();
  }

  /** Returns whether {@code value} is null, zero, false or empty, like an unset field in Go. */
  public static boolean isZero(Json value) {
    return switch (value) {
      case Json.Null _ -> true;
      case Json.Text(String text) -> text.isEmpty();
      case Json.Int(long number) -> number == 0;
      case Json.Bool(boolean flag) -> !flag;
      case Json.Array(List<Json> values) -> values.isEmpty();
      case Json.Obj(Map<String, Json> members) -> members.isEmpty();
      case Json.Real _ -> false;
      case Json.Decimal _ -> false;
    };
  }
}
