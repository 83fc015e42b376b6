package dev.faultline.checkers.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Converts records to JSON objects and back, by the names of their components. A component may be a
 * string, a long, a boolean, an enum, a record or JSON, or a list, map or optional of these.
 *
 * <p>Zero and empty values are omitted. Like {@link Members}, reading is lenient: a missing or
 * mistyped member yields an empty value, and an unknown label yields the enum's last constant.
 */
public final class Records {

  private Records() {}

  /** Returns the stored form of a public record. */
  public static Json.Obj toJson(Record record) {
    Map<String, Json> members = new LinkedHashMap<>();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      try {
        Object value = component.getAccessor().invoke(record);
        Json json = encode(value);
        boolean isOptional = value instanceof Optional || value instanceof OptionalLong;
        if (!(isOptional ? json.equals(Json.NULL) : Members.isZero(json))) {
          members.put(component.getName(), json);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException("cannot read " + component, e);
      }
    }
    return new Json.Obj(members);
  }

  /** Reads the form that {@link #toJson} returns. */
  public static <T> T read(Json stored, Class<T> type) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Object[] values =
        Stream.of(components)
            .map(each -> decode(Members.member(stored, each.getName()), each.getGenericType()))
            .toArray();
    try {
      return type.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot create " + type, e);
    }
  }

  private static Json encode(Object value) {
    return switch (value) {
      case Json json -> json;
      case Long number -> Json.of(number);
      case OptionalLong number -> number.isPresent() ? Json.of(number.getAsLong()) : Json.NULL;
      case Boolean flag -> Json.of(flag);
      case Enum<?> constant -> Json.of(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'));
      case Record record -> toJson(record);
      case Optional<?> optional -> optional.map(Records::encode).orElse(Json.NULL);
      case List<?> list -> new Json.Array(list.stream().map(Records::encode).toList());
      case Map<?, ?> map -> {
        Map<String, Json> members = new LinkedHashMap<>();
        map.forEach((key, each) -> members.put((String) key, encode(each)));
        yield new Json.Obj(members);
      }
      default -> Json.of((String) value);
    };
  }

  private static Object decode(Json json, Type type) {
    if (type instanceof ParameterizedType container) {
      Type element = List.of(container.getActualTypeArguments()).getLast();
      if (container.getRawType().equals(Optional.class)) {
        return json instanceof Json.Null ? Optional.empty() : Optional.of(decode(json, element));
      }
      if (container.getRawType().equals(List.class)) {
        return Members.elements(json).stream().map(each -> decode(each, element)).toList();
      }
      Map<String, Object> map = new LinkedHashMap<>();
      if (json instanceof Json.Obj(Map<String, Json> members)) {
        members.forEach((key, each) -> map.put(key, decode(each, element)));
      }
      return map;
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isEnum()) {
      List<Object> constants = List.<Object>of(plain.getEnumConstants());
      return constants.stream()
          .filter(each -> encode(each).equals(json))
          .findFirst()
          .orElse(constants.getLast());
    }
    return switch (plain.getSimpleName()) {
      case "String" -> json instanceof Json.Text(String text) ? text : "";
      case "long", "Long" -> json instanceof Json.Int(long number) ? number : 0L;
      case "OptionalLong" ->
          json instanceof Json.Int(long number) ? OptionalLong.of(number) : OptionalLong.empty();
      case "Json" -> json;
      case "boolean" -> json.equals(Json.of(true));
      default -> read(json, plain);
    };
  }
}
