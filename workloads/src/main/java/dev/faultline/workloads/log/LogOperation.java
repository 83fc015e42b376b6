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
   * A send or a poll, which may be part of a transaction. {@link #sendResult} and {@link
   * #pollResult} create the results.
   */
  sealed interface Step extends LogOperation {}

  /**
   * Assigns logs to the process's consumer, replacing the previous assignment.
   *
   * @param offsets the starting offset, by log name
   */
  record Assign(SortedMap<String, Long> offsets) implements LogOperation {}

  /** Appends a message. The result includes its offset. */
  record Send(String log, long message) implements Step {}

  /**
   * Fetches the next messages, if any, from the logs assigned to the process.
   *
   * @param offsets the consumer's offset in each log, for stores that do not track it
   */
  record Poll(SortedMap<String, Long> offsets) implements Step {}

  /** Performs all {@code steps} in order, atomically. At most one of them is a poll. */
  record Transaction(List<Step> steps) implements LogOperation {}

  /** Returns the result of a {@link Send} that was assigned {@code offset}. */
  static Json sendResult(Send send, long offset) {
    Json message = Json.array(Json.of(offset), Json.of(send.message()));
    return Json.array(Json.of("send"), Json.of(send.log()), message);
  }

  /**
   * Returns the result of a {@link Poll}, given the {@code [offset, message]} pairs of each log.
   */
  static Json pollResult(SortedMap<String, List<Json>> messages) {
    Map<String, Json> logs = new LinkedHashMap<>();
    messages.forEach((log, polled) -> logs.put(log, new Json.Array(polled)));
    return Json.array(Json.of("poll"), new Json.Obj(logs));
  }

  /**
   * Returns, for each log, the offset of the last message that the polls in {@code result}
   * returned.
   */
  static SortedMap<String, Long> lastPolledOffsets(Json result) {
    SortedMap<String, Long> last = new TreeMap<>();
    if (result instanceof Json.Array(List<Json> steps)) {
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
      case Assign _ -> List.of();
      case Step step -> List.of(step);
      case Transaction(List<Step> steps) -> steps;
    };
  }

  @Override
  default String f() {
    return switch (this) {
      case Assign _ -> "assign";
      case Send _ -> "send";
      case Poll _ -> "poll";
      case Transaction _ -> "txn";
    };
  }

  @Override
  default Json value() {
    return this instanceof Assign(SortedMap<String, Long> offsets)
        ? new Json.Array(offsets.keySet().stream().map(Json::of).toList())
        : new Json.Array(parts().stream().map(LogOperation::invocationJson).toList());
  }

  private static Json invocationJson(Step step) {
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
      case Assign(SortedMap<String, Long> offsets) -> List.copyOf(offsets.keySet());
      case Send(String log, long _) -> List.of(log);
      case Poll(SortedMap<String, Long> offsets) -> List.copyOf(offsets.keySet());
      case Transaction(List<Step> steps) ->
          steps.stream().flatMap(step -> step.storedIn().stream()).distinct().toList();
    };
  }

  @Override
  default Effect on(Map<String, String> valuesByKey) {
    if (this instanceof Assign) {
      return new Effect.Seen(value());
    }
    Map<String, String> changed = new LinkedHashMap<>();
    List<Json> results = new ArrayList<>();
    for (Step step : parts()) {
      results.add(
          switch (step) {
            case Send send -> {
              String stored =
                  changed.getOrDefault(send.log(), valuesByKey.getOrDefault(send.log(), ""));
              String prefix = stored.isEmpty() ? "" : stored + ",";
              changed.put(send.log(), prefix + send.message());
              yield sendResult(send, parseMessages(stored).count());
            }
            case Poll(SortedMap<String, Long> offsets) -> {
              SortedMap<String, List<Json>> polled = new TreeMap<>();
              offsets.forEach((log, first) -> {
                List<Json> next = new ArrayList<>();
                parseMessages(valuesByKey.getOrDefault(log, ""))
                    .skip(first)
                    .limit(MAX_POLL_MESSAGES)
                    .forEach(message ->
                        next.add(Json.array(Json.of(first + next.size()), Json.of(message))));
                if (!next.isEmpty()) {
                  polled.put(log, next);
                }
              });
              yield pollResult(polled);
            }
          });
    }
    Json result = new Json.Array(results);
    return changed.isEmpty() ? new Effect.Seen(result) : new Effect.Changed(changed, result);
  }

  /** The maximum number of messages that a poll returns per log. */
  int MAX_POLL_MESSAGES = 100;

  private static Stream<Long> parseMessages(String text) {
    return text.isEmpty() ? Stream.of() : Arrays.stream(text.split(",", -1)).map(Long::valueOf);
  }
}
