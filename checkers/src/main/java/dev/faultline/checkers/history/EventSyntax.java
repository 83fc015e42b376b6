package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Normalizes the spellings found in foreign and hand-written histories, such as {@code ":invoke"}
 * (a Clojure keyword in JSON) or {@code "ok "}.
 */
public final class EventSyntax {

  private EventSyntax() {}

  /** Strips surrounding whitespace and the leading colon of a keyword. */
  static String normalize(String text) {
    int last = text.length() - 1;
    if (last < 0 || (text.charAt(0) > ':' && text.charAt(last) > ' ')) {
      return text;
    }
    String stripped = text.strip();
    return stripped.startsWith(":") && stripped.length() > 1 ? stripped.substring(1) : stripped;
  }

  /**
   * Returns the canonical function name of a transaction's micro-operation: {@code w} for {@code
   * ":w"}, {@code "W"}, {@code "write"} and {@code "set"}.
   */
  public static String microOperation(String name) {
    return switch (name) {
      case "r", "w", "append" -> name;
      default -> {
        String normalized = normalize(name).toLowerCase(Locale.ROOT);
        yield switch (normalized) {
          case "read" -> "r";
          case "write", "set" -> "w";
          default -> normalized;
        };
      }
    };
  }

  /**
   * Pads a transaction's two-element reads, such as {@code [:r :x]}, with a {@code null} result.
   * Other values are returned unchanged.
   */
  public static Json padShortReads(Json value) {
    if (!(value instanceof Json.Array(List<Json> operations))
        || operations.isEmpty()
        || !(operations.getFirst() instanceof Json.Array)
        || !hasReadWithoutResult(operations)
        || !operations.stream().allMatch(Json.Array.class::isInstance)) {
      return value;
    }
    return new Json.Array(
        operations.stream()
            .map(each -> {
              List<Json> parts = ((Json.Array) each).values();
              return isReadWithoutResult(each)
                  ? Json.array(parts.getFirst(), parts.getLast(), Json.NULL)
                  : each;
            })
            .toList());
  }

  private static boolean hasReadWithoutResult(List<Json> operations) {
    for (int i = 0; i < operations.size(); i++) {
      if (isReadWithoutResult(operations.get(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isReadWithoutResult(Json operation) {
    return operation instanceof Json.Array(List<Json> parts)
        && parts.size() == 2
        && parts.getFirst() instanceof Json.Text(String name)
        && microOperation(name).equals("r");
  }

  /**
   * Infers the function of an event that has none, as in Elle's examples. Returns {@code txn} if
   * {@code value} looks like a transaction, and null otherwise.
   */
  static @Nullable String functionOf(EventType type, @Nullable Json value) {
    if (value == null || value instanceof Json.Null) {
      return type == EventType.INVOKE ? null : "txn";
    }
    boolean isTransaction =
        value instanceof Json.Array(List<Json> operations)
            && operations.stream()
                .allMatch(each ->
                    each instanceof Json.Array(List<Json> parts)
                        && !parts.isEmpty()
                        && parts.getFirst() instanceof Json.Text);
    return isTransaction ? "txn" : null;
  }
}
