package dev.faultline.workloads.log;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.StoredOperation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An operation on Kafka-style logs with offsets. Clients of systems with native logs recognize
 * these operations by their classes. Any other store keeps a log as comma-separated messages under
 * the log's name.
 */
public sealed interface LogOperation extends StoredOperation {

  /**
   * A send or a poll, which may be part of a transaction. {@link #sent} and {@link #given} create
   * the results.
   */
  sealed interface Step extends LogOperation {}

  /**
   * Assigns logs to the process's consumer, replacing the previous assignment.
   *
   * @param from the starting offset, by log name
   */
  record Assign(SortedMap<String, Long> from) implements LogOperation {}

  /** Appends a message. The result includes its offset. */
  record Send(String log, long message) implements Step {}

  /**
   * Fetches the next messages, if any, from the logs assigned to the process.
   *
   * @param from the consumer's offset in each log, for stores that do not track it
   */
  record Poll(SortedMap<String, Long> from) implements Step {}

  /** Performs all {@code steps} in order, atomically. At most one of them is a poll. */
  record Transaction(List<Step> steps) implements LogOperation {}

  /** Returns the result of a {@link Send} that was assigned {@code offset}. */
  static Json sent(Send send, long offset) {
    Json message = Json.array(Json.of(offset), Json.of(send.message()));
    return Json.array(Json.of("send"), Json.of(send.log()), message);
  }

  /**
   * Returns the result of a {@link Poll}, given the {@code [offset, message]} pairs of each log.
   */
  static Json given(SortedMap<String, List<Json>> messages) {
    Map<String, Json> logs = new LinkedHashMap<>();
    messages.forEach((log, given) -> logs.put(log, new Json.Array(given)));
    return Json.array(Json.of("poll"), new Json.Obj(logs));
  }

  /**
   * Returns, for each log, the offset of the last message that the polls in {@code answer}
   * returned.
   */
  static SortedMap<String, Long> lastGiven(Json answer) {
    SortedMap<String, Long> last = new TreeMap<>();
    if (answer instanceof Json.Array(List<Json> steps)) {
      for (Json step : steps) {
        if (step instanceof Json.Array(List<Json> parts)
            && parts.getLast() instanceof Json.Obj(Map<String, Json> logs)) {
          logs.forEach((log, messages) -> {
            if (messages instanceof Json.Array(List<Json> all)
                && all.getLast() instanceof Json.Array(List<Json> message)
                && message.getFirst() instanceof Json.Int(long offset)) {
              last.put(log, offset);
            }
          });
        }
      }
    }
    return last;
  }

  /** Returns the sends and polls that make up this operation. */
  default List<Step> parts() {
    return switch (this) {
      case Assign unused -> List.of();
      case Step one -> List.of(one);
      case Transaction(List<Step> steps) -> steps;
    };
  }

  @Override
  default String f() {
    return switch (this) {
      case Assign unused -> "assign";
      case Send unused -> "send";
      case Poll unused -> "poll";
      case Transaction unused -> "txn";
    };
  }

  @Override
  default Json value() {
    return this instanceof Assign(SortedMap<String, Long> from)
        ? new Json.Array(from.keySet().stream().map(Json::of).toList())
        : new Json.Array(parts().stream().map(LogOperation::asked).toList());
  }

  private static Json asked(Step step) {
    return step instanceof Send(String log, long message)
        ? Json.array(Json.of("send"), Json.of(log), Json.of(message))
        : Json.array(Json.of("poll"));
  }

  @Override
  default List<String> keys() {
    return storedIn();
  }

  @Override
  default boolean isReadOnly() {
    return parts().stream().noneMatch(Send.class::isInstance);
  }

  @Override
  default boolean readsKeysIndependently() {
    return this instanceof Assign || this instanceof Poll;
  }

  @Override
  default List<String> storedIn() {
    return switch (this) {
      case Assign(SortedMap<String, Long> from) -> List.copyOf(from.keySet());
      case Send(String log, long unused) -> List.of(log);
      case Poll(SortedMap<String, Long> from) -> List.copyOf(from.keySet());
      case Transaction(List<Step> steps) ->
          steps.stream().flatMap(step -> step.storedIn().stream()).distinct().toList();
    };
  }

  @Override
  default Effect on(Map<String, String> texts) {
    if (this instanceof Assign) {
      return new Effect.Seen(value());
    }
    Map<String, String> changed = new LinkedHashMap<>();
    List<Json> answers = new ArrayList<>();
    for (Step step : parts()) {
      answers.add(
          switch (step) {
            case Send send -> {
              String held = changed.getOrDefault(send.log(), texts.getOrDefault(send.log(), ""));
              String before = held.isEmpty() ? "" : held + ",";
              changed.put(send.log(), before + send.message());
              yield sent(send, messages(held).count());
            }
            case Poll(SortedMap<String, Long> from) -> {
              SortedMap<String, List<Json>> given = new TreeMap<>();
              from.forEach((log, first) -> {
                List<Json> next = new ArrayList<>();
                messages(texts.getOrDefault(log, ""))
                    .skip(first)
                    .limit(MAX_GIVEN)
                    .forEach(message ->
                        next.add(Json.array(Json.of(first + next.size()), Json.of(message))));
                if (!next.isEmpty()) {
                  given.put(log, next);
                }
              });
              yield given(given);
            }
          });
    }
    Json answer = new Json.Array(answers);
    return changed.isEmpty() ? new Effect.Seen(answer) : new Effect.Changed(changed, answer);
  }

  /** The maximum number of messages that a poll returns per log. */
  int MAX_GIVEN = 100;

  private static Stream<Long> messages(String text) {
    return text.isEmpty() ? Stream.of() : Arrays.stream(text.split(",", -1)).map(Long::valueOf);
  }
}
