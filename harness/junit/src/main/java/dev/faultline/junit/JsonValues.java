package dev.faultline.junit;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts a test's Java values to the JSON values that a history stores. */
final class JsonValues {

  private JsonValues() {}

  /**
   * Returns {@code value} as JSON.
   *
   * @throws IllegalArgumentException if the value's type is not supported
   */
  static Json of(@Nullable Object value) {
    return switch (value) {
      case null -> Json.NULL;
      case Json json -> json;
      case Boolean flag -> Json.of(flag);
      case Long number -> Json.of(number);
      case Integer number -> Json.of(number);
      case Short number -> Json.of(number);
      case Byte number -> Json.of(number);
      case CharSequence text -> Json.of(text.toString());
      case Enum<?> constant -> Json.of(constant.name());
      case Iterable<?> values -> array(values);
      case Object[] values -> array(Arrays.asList(values));
      case Map<?, ?> members -> object(members);
      default ->
          throw new IllegalArgumentException(
              ("cannot record the %s %s in a history; use an integer, a string, a boolean, or a list or"
                      + " map of these")
                  .formatted(value.getClass().getName(), value));
    };
  }

  private static Json array(Iterable<?> values) {
    List<Json> elements = new ArrayList<>();
    values.forEach(value -> elements.add(of(value)));
    return new Json.Array(elements);
  }

  private static Json object(Map<?, ?> members) {
    Map<String, Json> object = new LinkedHashMap<>();
    members.forEach((name, value) -> object.put(String.valueOf(name), of(value)));
    return new Json.Obj(object);
  }
}
