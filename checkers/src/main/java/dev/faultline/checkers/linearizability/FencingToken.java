package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the fencing token from the result of acquiring a lock, such as {@code 5}, {@code "5"} or
 * {@code {"fence": 5}}.
 */
final class FencingToken {

  /** The member names used for tokens, in lower case and without separators. */
  private static final List<String> NAMES =
      List.of("fence", "token", "fencingtoken", "fencetoken", "fencing", "revision", "version");

  private static final Pattern SEPARATORS = Pattern.compile("[-_. ]");

  /** Matches a numeric string. One with a leading zero, such as 007, is a name instead. */
  private static final Pattern NUMBER = Pattern.compile("\\s*-?(0|[1-9]\\d*)(\\.\\d+)?\\s*");

  private FencingToken() {}

  /**
   * Returns the number in {@code result}, which need not be an integer. Returns null if there is
   * none, or if there are several and none is named as a token.
   */
  static @Nullable Json extract(Json result) {
    return switch (result) {
      case Json.Int _ -> result;
      case Json.Real _ -> result;
      case Json.Decimal _ -> result;
      case Json.Text(String text) when NUMBER.matcher(text).matches() -> Json.decimal(text.strip());
      case Json.Obj(Map<String, Json> members) -> extractFromMembers(members);
      case Json.Array(List<Json> values) when values.size() == 1 -> extract(values.getFirst());
      default -> null;
    };
  }

  private static @Nullable Json extractFromMembers(Map<String, Json> members) {
    for (Map.Entry<String, Json> member : members.entrySet()) {
      String name = SEPARATORS.matcher(member.getKey()).replaceAll("").toLowerCase(Locale.ROOT);
      if (NAMES.contains(name)) {
        return extract(member.getValue());
      }
    }
    return members.size() == 1 ? extract(members.values().iterator().next()) : null;
  }
}
