package dev.faultline.harness.simulation.story;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.workloads.coordination.LockOperation;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the details of client operations that stories mention. An operation is identified by the
 * history index of its invocation.
 */
public final class RecordedOperations {

  /** Matches a key in the wait queue of a lock or election, which ends with its lease id in hex. */
  private static final Pattern QUEUE_KEY = Pattern.compile(".*/([0-9a-f]{1,16})");

  private RecordedOperations() {}

  /** Returns whether the operation invoked at index {@code invocation} has a known outcome. */
  public static boolean hasKnownOutcome(History history, int invocation) {
    int completion = history.counterpart(invocation);
    return completion >= 0 && history.type(completion) != EventType.INFO;
  }

  /**
   * Returns the wait queue key through which an operation acquired a lock or leadership, or null.
   */
  public static @Nullable String queueKey(History history, int invocation) {
    return completionMeta(history, invocation).get(LockOperation.STORE_KEY)
            instanceof Json.Text(String key)
        ? key
        : null;
  }

  /**
   * Returns the lease of a wait queue key, as in "lease 7"; an empty string if the key has none.
   */
  public static String lease(String queueKey) {
    Matcher lease = QUEUE_KEY.matcher(queueKey);
    return lease.matches() ? "lease " + Long.parseUnsignedLong(lease.group(1), 16) : "";
  }

  /** Returns the metadata of an operation's completion. */
  public static Map<String, Json> completionMeta(History history, int invocation) {
    int completion = history.counterpart(invocation);
    Json.Obj meta = completion < 0 ? null : history.meta(completion);
    return meta == null ? Map.of() : meta.members();
  }

  /** Formats a value as JSON, but a string without quotes. */
  public static String text(Json value) {
    return value instanceof Json.Text(String text) ? text : JsonWriter.toString(value);
  }
}
