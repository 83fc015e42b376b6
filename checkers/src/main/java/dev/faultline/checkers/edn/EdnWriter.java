package dev.faultline.checkers.edn;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.List;
import java.util.Map;

/** Writes {@link Json} values as EDN. Arrays become vectors, and member names become keywords. */
public final class EdnWriter {

  private EdnWriter() {}

  public static void append(StringBuilder out, Json value) {
    switch (value) {
      case Json.Null() -> out.append("nil");
      case Json.Array(List<Json> values) -> {
        out.append('[');
        for (int i = 0; i < values.size(); i++) {
          append(i == 0 ? out : out.append(' '), values.get(i));
        }
        out.append(']');
      }
      case Json.Obj(Map<String, Json> members) -> {
        out.append('{');
        members.forEach((name, member) -> {
          if (out.charAt(out.length() - 1) != '{') {
            out.append(", ");
          }
          appendName(out, name);
          append(out.append(' '), member);
        });
        out.append('}');
      }
      case Json.Decimal _ -> {
        JsonWriter.append(out, value);
        out.append('M'); // Without the suffix, Clojure would read a double.
      }
      case Json.Bool _ -> JsonWriter.append(out, value);
      case Json.Int _ -> JsonWriter.append(out, value);
      case Json.Real _ -> JsonWriter.append(out, value);
      case Json.Text _ -> JsonWriter.append(out, value);
    }
  }

  /**
   * Appends {@code name} as a keyword, or as a string if it is not a valid keyword. {@link
   * EdnReader} reads both as the same string.
   */
  public static void appendName(StringBuilder out, String name) {
    if (name.matches("[A-Za-z][A-Za-z0-9_.*+!?<>=-]*")) {
      out.append(':').append(name);
    } else {
      JsonWriter.appendString(out, name);
    }
  }
}
