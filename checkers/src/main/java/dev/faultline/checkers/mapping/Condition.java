package dev.faultline.checkers.mapping;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@code when} of a rule. It holds for a row if all its tests do. */
public record Condition(List<Test> tests) {

  /**
   * Holds if a field has one of some values, or contains a text. Letter case and the difference
   * between 1 and "1" do not matter.
   *
   * @param part in lower case; null if {@code values} apply
   */
  record Test(Template.Field field, List<Json> values, @Nullable String part) {
    boolean holds(Json[] row, Set<Json> absent) {
      Json found = field.in(row);
      if (part != null) {
        return !(found instanceof Json.Null) && text(found).toLowerCase(Locale.ROOT).contains(part);
      }
      for (int i = 0; i < values.size(); i++) {
        Json value = values.get(i);
        if (value instanceof Json.Null
            ? field.in(row, absent) instanceof Json.Null
            : isSame(value, found)) {
          return true;
        }
      }
      return false;
    }

    private boolean implies(Test other) {
      return field.equals(other.field)
          && Objects.equals(part, other.part)
          && values.stream()
              .allMatch(mine -> other.values.stream().anyMatch(each -> isSame(each, mine)));
    }

    private static boolean isSame(Json value, Json found) {
      if (!(value instanceof Json.Text) && !(found instanceof Json.Text)) {
        return value.equals(found);
      }
      return !(found instanceof Json.Null) && text(value).equalsIgnoreCase(text(found));
    }
  }

  /** Returns whether this holds for the {@linkplain Fields#extract fields} of a row. */
  public boolean holds(Json[] row, Set<Json> absent) {
    for (int i = 0; i < tests.size(); i++) {
      if (!tests.get(i).holds(row, absent)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether {@code other} is certain to hold for every row for which this holds. */
  boolean implies(Condition other) {
    return other.tests.stream().allMatch(test -> tests.stream().anyMatch(own -> own.implies(test)));
  }

  /** Returns a string as it is, and any other value as JSON. */
  public static String text(Json value) {
    return value instanceof Json.Text(String text) ? text : JsonWriter.toString(value);
  }
}
