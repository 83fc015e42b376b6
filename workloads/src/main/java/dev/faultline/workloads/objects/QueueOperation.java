package dev.faultline.workloads.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.StoredOperation;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * An operation on a queue of numbers. Clients of systems with native queues recognize these
 * operations by their classes. Any other store keeps a queue as comma-separated numbers under the
 * queue's name.
 */
public sealed interface QueueOperation extends StoredOperation {

  /** Returns the queue's name. */
  @Override
  String key();

  /** Adds a number to the queue. */
  record Enqueue(String key, long number) implements QueueOperation {

    @Override
    public String f() {
      return "enqueue";
    }

    @Override
    public Json value() {
      return Json.of(number);
    }
  }

  /** Removes and returns the next number. The result is null if the queue is empty. */
  record Dequeue(String key) implements QueueOperation {

    @Override
    public String f() {
      return "dequeue";
    }
  }

  /** Removes all remaining numbers, and returns them as a list. */
  record Drain(String key) implements QueueOperation {

    @Override
    public String f() {
      return "drain";
    }
  }

  @Override
  default Json value() {
    return Json.NULL;
  }

  @Override
  default boolean isReadOnly() {
    return false;
  }

  @Override
  default List<String> storedIn() {
    return List.of(key());
  }

  @Override
  default Effect on(Map<String, String> valuesByKey) {
    String stored = valuesByKey.getOrDefault(key(), "");
    return switch (this) {
      case Enqueue(String key, long number) ->
          new Effect.Changed(
              Map.of(key, stored.isEmpty() ? "" + number : stored + "," + number), value());
      case Dequeue _ when stored.isEmpty() -> new Effect.Seen(Json.NULL);
      case Dequeue(String key) -> {
        String[] firstAndRest = stored.split(",", 2);
        yield new Effect.Changed(
            Map.of(key, firstAndRest.length > 1 ? firstAndRest[1] : ""),
            Json.of(Long.parseLong(firstAndRest[0])));
      }
      case Drain _ when stored.isEmpty() -> new Effect.Seen(Json.array());
      case Drain(String key) ->
          new Effect.Changed(
              Map.of(key, ""),
              new Json.Array(
                  Arrays.stream(stored.split(","))
                      .map(number -> Json.of(Long.parseLong(number)))
                      .toList()));
    };
  }
}
