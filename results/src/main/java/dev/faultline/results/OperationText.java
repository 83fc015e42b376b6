package dev.faultline.results;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Formats the operations of a history for display: {@code read 713}, {@code cas 1 → 2}.
 *
 * @param maxValueLength the length, in characters, at which values are truncated
 */
public record OperationText(History history, int maxValueLength) {

  /** Functions that have no result other than success. */
  private static final List<String> FUNCTIONS_WITHOUT_RESULT =
      List.of("acquire", "release", "lock", "unlock");

  /** Functions for which the argument is shown instead of the server's reply. */
  private static final List<String> WRITE_FUNCTIONS =
      List.of(
          "write", "put", "set", "append", "add", "remove", "delete", "enqueue", "push", "publish");

  /** Returns an operation's outcome, which is {@code info} if it never completed. */
  public EventType outcome(int invocation) {
    int completion = history.counterpart(invocation);
    return completion < 0 ? EventType.INFO : history.type(completion);
  }

  /**
   * Returns the node that finally received the operation invoked at {@code invocation}. After a
   * redirect, that is not the node of the invocation. Null if the history names no node.
   */
  public static @Nullable String finalNode(History history, int invocation) {
    int completion = history.counterpart(invocation);
    String node = completion < 0 ? null : history.node(completion);
    return node == null ? history.node(invocation) : node;
  }

  /** Returns whether the history shows that an operation went to another node than its client's. */
  public static boolean isRerouted(History history, int invocation) {
    return !Objects.equals(history.node(invocation), finalNode(history, invocation));
  }

  /** Like {@link #finalNode}, but names both nodes of a redirect: {@code n1 (via n2)}. */
  public static String route(History history, int invocation) {
    String first = history.node(invocation);
    String last = Objects.requireNonNullElse(finalNode(history, invocation), "");
    return first == null || first.equals(last) ? last : last + " (via " + first + ")";
  }

  /** Returns the word for an outcome on screens. Histories keep Jepsen's {@code info}. */
  public static String label(EventType outcome) {
    return switch (outcome) {
      case OK, INVOKE -> outcome.word();
      case FAIL -> "failed";
      case INFO -> "unknown";
    };
  }

  /**
   * Formats an operation's result or, if that is not informative, its argument: {@code 713}, {@code
   * 1 → 2}.
   */
  public String value(int invocation) {
    EventType type = outcome(invocation);
    Json argument = history.value(invocation);
    Json returned =
        type == EventType.OK ? history.value(history.counterpart(invocation)) : Json.NULL;
    boolean isScalar = !(returned instanceof Json.Array || returned instanceof Json.Obj);
    if (history.f(invocation).equals("cas")
        && (isScalar || returned.equals(argument))
        && argument instanceof Json.Array(List<Json> pair)
        && pair.size() == 2) {
      return toTruncatedJson(pair.getFirst()) + " → " + toTruncatedJson(pair.getLast());
    }
    if (argument instanceof Json.Null) {
      boolean hasNoResult =
          returned instanceof Json.Null && FUNCTIONS_WITHOUT_RESULT.contains(history.f(invocation));
      return type != EventType.OK || hasNoResult
          ? ""
          : toTruncatedJson(returned); // For a read, the value read.
    }
    if (returned instanceof Json.Null
        || returned.equals(argument)
        || (isScalar && isAcknowledgment(invocation))) {
      return toTruncatedJson(argument);
    }
    // The result adds to the argument, such as the values that a transaction read.
    return isScalar
        ? toTruncatedJson(argument) + " → " + toTruncatedJson(returned)
        : toTruncatedJson(returned);
  }

  /** Reports whether the result is a mere acknowledgment, such as the {@code OK} of Redis. */
  private boolean isAcknowledgment(int invocation) {
    return WRITE_FUNCTIONS.contains(history.f(invocation).toLowerCase(Locale.ROOT));
  }

  private String toTruncatedJson(Json value) {
    String text = JsonWriter.toString(value);
    return text.length() <= maxValueLength ? text : text.substring(0, maxValueLength - 1) + "…";
  }
}
