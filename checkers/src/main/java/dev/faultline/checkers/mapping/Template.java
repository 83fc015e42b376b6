package dev.faultline.checkers.mapping;

import dev.faultline.checkers.json.Json;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A value in a mapping: a field, a literal, or a list or an object of those. */
public sealed interface Template {
  /**
   * Returns the value for a row.
   *
   * @param row the {@linkplain Fields#extract fields} of the row
   * @param absent the values of fields that become null
   */
  Json in(Json[] row, Set<Json> absent);

  /** Returns the value for a row, as it was recorded. */
  default Json in(Json[] row) {
    return in(row, Set.of());
  }

  /** Returns the name of the top-level field that this reads, to locate errors; else empty. */
  default String fieldName() {
    return "";
  }

  /** A field of the row, which is null if it is missing. */
  record Field(int slot, String path, String fieldName) implements Template {
    @Override
    public Json in(Json[] row, Set<Json> absent) {
      Json value = row[slot];
      return value instanceof Json.Null || (!absent.isEmpty() && absent.contains(value))
          ? Json.NULL
          : value;
    }
  }

  /** The same value for every row. */
  record Literal(Json value) implements Template {
    @Override
    public Json in(Json[] row, Set<Json> absent) {
      return value;
    }
  }

  /** A list, such as the argument {@code [.old, .new]}. */
  record ListOf(List<Template> elements) implements Template {
    @Override
    public Json in(Json[] row, Set<Json> absent) {
      Json[] values = new Json[elements.size()];
      Arrays.setAll(values, i -> elements.get(i).in(row, absent));
      return Json.array(values);
    }
  }

  /** An object, such as the argument of a transfer. */
  record ObjectOf(Map<String, Template> members) implements Template {
    @Override
    public Json in(Json[] row, Set<Json> absent) {
      Map<String, Json> values = new LinkedHashMap<>();
      members.forEach((name, member) -> values.put(name, member.in(row, absent)));
      return new Json.Obj(values);
    }
  }
}
