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
 * @param longest the length, in characters, at which values are truncated
 */
public record OperationText(History history, int longest) {

  /** Functions that have no result other than success. */
  private static final List<String> ACTS = List.of("acquire", "release", "lock", "unlock");

  /** Functions for which the argument is shown instead of the server's reply. */
  private static final List<String> CHANGES =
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

  /** Like {@link #finalNode}, but names both nodes of a redirect: {@code n1 (via n2)}. */
  public static String route(History history, int invocation) {
    String first = history.node(invocation);
    String last = Objects.requireNonNullElse(finalNode(history, invocation), "");
    return first == null || first.equals(last) ? last : last + " (via " + first + ")";
  }

  /** Returns the word for an outcome on screens. Histories keep Jepsen's {@code info}. */
  public static String word(EventType outcome) {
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
    Json asked = history.value(invocation);
    Json returned =
        type == EventType.OK ? history.value(history.counterpart(invocation)) : Json.NULL;
    boolean isPlain = !(returned instanceof Json.Array || returned instanceof Json.Obj);
    if (history.f(invocation).equals("cas")
        && (isPlain || returned.equals(asked))
        && asked instanceof Json.Array(List<Json> pair)
        && pair.size() == 2) {
      return show(pair.getFirst()) + " → " + show(pair.getLast());
    }
    if (asked instanceof Json.Null) {
      boolean hasNoResult = returned instanceof Json.Null && ACTS.contains(history.f(invocation));
      return type != EventType.OK || hasNoResult
          ? ""
          : show(returned); // For a read, the value read.
    }
    if (returned instanceof Json.Null
        || returned.equals(asked)
        || (isPlain && isReply(invocation))) {
      return show(asked);
    }
    // The result adds to the argument, such as the values that a transaction read.
    return isPlain ? show(asked) + " → " + show(returned) : show(returned);
  }

  /** Reports whether the result is a mere acknowledgment, such as the {@code OK} of Redis. */
  private boolean isReply(int invocation) {
    return CHANGES.contains(history.f(invocation).toLowerCase(Locale.ROOT));
  }

  private String show(Json value) {
    String text = JsonWriter.toString(value);
    return text.length() <= longest ? text : text.substring(0, longest - 1) + "…";
  }
}
