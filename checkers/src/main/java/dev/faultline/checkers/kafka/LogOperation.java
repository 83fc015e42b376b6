package dev.faultline.checkers.kafka;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The sends and polls of one operation. As in Jepsen's Kafka tests, its value is a list of steps:
 * {@code ["send", key, value]}, which completes as {@code ["send", key, [offset, value]]}, and
 * {@code ["poll"]}, which completes as {@code ["poll", {key: [[offset, value], …]}]}.
 *
 * <p>A single step may also be written without the list. A send then uses the event's key and
 * returns its offset or {@code [offset, value]}, and a poll returns the map.
 *
 * @param completion the index of the completion, or {@link Integer#MAX_VALUE} if there is none
 * @param outcome the type of the completion; {@code INFO} if the outcome is unknown
 * @param isPolling whether the operation includes a poll
 * @param sent the messages that it sent, in order
 * @param polled the messages that it is known to have received, in order. A consumer receives
 *     committed messages even if its own transaction aborts later.
 */
record LogOperation(
    String f,
    int process,
    int invocation,
    int completion,
    EventType outcome,
    boolean isPolling,
    List<Sent> sent,
    List<Polled> polled) {

  static final long UNKNOWN_OFFSET = -1;

  static final String SEND = "send";
  static final String POLL = "poll";
  static final String ASSIGN = "assign";
  static final String SUBSCRIBE = "subscribe";
  private static final String TRANSACTION = "txn";

  private static final String OFFSET = "offset";

  /** Other names for a send. They imply a log only if their results have offsets. */
  private static final Set<String> SEND_SYNONYMS = Set.of("append", "produce", "publish");

  /** The functions that send or poll messages. A transaction can do both. */
  private static final Set<String> MESSAGE_FUNCTIONS = Set.of(SEND, POLL, TRANSACTION);

  /** The other functions of Jepsen's Kafka clients, which do not change any log. */
  private static final Set<String> CONTROL_FUNCTIONS =
      Set.of(ASSIGN, SUBSCRIBE, "crash", "debug-topic-partitions");

  /** A sent message. Its offset may be {@code UNKNOWN_OFFSET}. */
  record Sent(String key, Json value, long offset) {}

  /**
   * A message that an operation received.
   *
   * @param poll identifies the poll by its zero-based position within the operation
   */
  record Polled(int poll, String key, long offset, Json value) {}

  /**
   * Returns the client operations in completion order. One that never completed is placed at its
   * invocation.
   */
  static List<LogOperation> of(History history) {
    return IntStream.range(0, history.size())
        .filter(event ->
            history.process(event) >= 0
                && (history.type(event) != EventType.INVOKE || history.counterpart(event) < 0))
        .mapToObj(event -> of(history, event))
        .toList();
  }

  private static LogOperation of(History history, int lastEvent) {
    boolean isPending = history.type(lastEvent) == EventType.INVOKE;
    int invocation = isPending ? lastEvent : history.counterpart(lastEvent);
    EventType outcome = isPending ? EventType.INFO : history.type(lastEvent);
    String f = canonicalFunction(history.f(invocation));
    String key = Objects.requireNonNullElse(history.key(invocation), "");
    List<Json> requested = steps(f, key, history.value(invocation));
    List<Json> reported = isPending ? List.of() : steps(f, key, history.value(lastEvent));
    List<Sent> sent = new ArrayList<>();
    List<Polled> polled = new ArrayList<>();
    boolean polls = false;
    for (int i = 0; i < requested.size(); i++) {
      List<Json> step = elementsOrEmpty(requested.get(i));
      List<Json> result = i < reported.size() ? elementsOrEmpty(reported.get(i)) : List.of();
      if (hasFunction(step, POLL)) {
        polls = true;
        if (result.size() > 1) {
          addPolled(i, key, result.get(1), polled);
        }
      } else if (hasFunction(step, SEND) && step.size() > 2) {
        long offset =
            result.size() > 2
                ? reportedOffset(outcome, step.get(2), result.get(2))
                : UNKNOWN_OFFSET;
        sent.add(new Sent(keyText(step.get(1)), step.get(2), offset));
      }
    }
    return new LogOperation(
        f,
        history.clientOf(history.process(lastEvent)),
        invocation,
        isPending ? Integer.MAX_VALUE : lastEvent,
        outcome,
        polls,
        sent,
        polled);
  }

  /**
   * Adds the messages of one poll result, which is a map by key, or a bare list for the event's
   * key.
   */
  private static void addPolled(int pollIndex, String key, Json result, List<Polled> polled) {
    Map<String, Json> logs =
        result instanceof Json.Obj(Map<String, Json> members) ? members : Map.of(key, result);
    logs.forEach((log, messages) -> {
      for (Json message : elementsOrEmpty(messages)) {
        List<Json> pair = elementsOrEmpty(message);
        if (pair.size() == 2) {
          polled.add(new Polled(pollIndex, log, offset(message), pair.get(1)));
        }
      }
    });
  }

  boolean isOk() {
    return outcome == EventType.OK;
  }

  /**
   * Returns whether this is an aborted transaction, whose polled messages will be delivered again.
   */
  boolean isAborted() {
    return outcome == EventType.FAIL && f.equals(TRANSACTION);
  }

  static boolean isMessageFunction(String f) {
    return MESSAGE_FUNCTIONS.contains(f);
  }

  static boolean isSupported(String f) {
    return isMessageFunction(canonicalFunction(f)) || CONTROL_FUNCTIONS.contains(f);
  }

  private static String canonicalFunction(String f) {
    if (SEND_SYNONYMS.contains(f)) {
      return SEND;
    }
    return !MESSAGE_FUNCTIONS.contains(f) && Synonyms.canonical(f).equals(POLL) ? POLL : f;
  }

  /**
   * Returns whether an operation sends or polls, according to its function or the steps in its
   * value.
   */
  static boolean sendsOrPolls(String f, Json value) {
    return f.equals(SEND)
        || f.equals(POLL)
        || hasSteps(value)
        || (SEND_SYNONYMS.contains(f) && Members.member(value, OFFSET) instanceof Json.Int);
  }

  /** Returns the steps in an event's value, wrapping a bare send or poll in a list. */
  private static List<Json> steps(String f, String key, Json value) {
    if (isMessageFunction(f) && hasSteps(value)) {
      return elementsOrEmpty(value);
    }
    return switch (f) {
      case SEND -> List.of(Json.array(Json.of(SEND), Json.of(key), value));
      case POLL -> List.of(Json.array(Json.of(POLL), value));
      default -> List.of();
    };
  }

  private static boolean hasSteps(Json value) {
    List<Json> steps = elementsOrEmpty(value);
    List<Json> first = steps.isEmpty() ? List.of() : elementsOrEmpty(steps.getFirst());
    return hasFunction(first, SEND) || hasFunction(first, POLL);
  }

  private static boolean hasFunction(List<Json> step, String name) {
    return !step.isEmpty()
        && step.getFirst() instanceof Json.Text(String function)
        && function.equals(name);
  }

  private static List<Json> elementsOrEmpty(Json value) {
    return value instanceof Json.Array(List<Json> parts) ? parts : List.of();
  }

  /**
   * Returns the offset that was reported to the producer, or {@code UNKNOWN_OFFSET}. An
   * unsuccessful send may merely repeat its value, which is not an offset.
   */
  private static long reportedOffset(EventType outcome, Json message, Json reported) {
    List<Json> pair = elementsOrEmpty(reported);
    boolean hasOffset =
        outcome == EventType.OK || (pair.size() == 2 && pair.getLast().equals(message));
    return hasOffset ? offset(reported) : UNKNOWN_OFFSET;
  }

  /** Extracts the offset from {@code [offset, value]}, {@code {"offset": n}} or a bare integer. */
  private static long offset(Json reported) {
    List<Json> pair = elementsOrEmpty(reported);
    Json offset = pair.size() == 2 ? pair.getFirst() : reported;
    offset = offset instanceof Json.Obj ? Members.member(offset, OFFSET) : offset;
    return offset instanceof Json.Int(long number) ? number : UNKNOWN_OFFSET;
  }

  static String keyText(Json key) {
    return key instanceof Json.Text(String text) ? text : JsonWriter.toString(key);
  }
}
