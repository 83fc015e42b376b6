package dev.faultline.workloads.objects;

import dev.faultline.checkers.json.Json;
import java.util.Map;

/**
 * An operation on a counter that starts at 0. A client whose store has an atomic increment
 * recognizes it by its class.
 */
public sealed interface CounterOperation extends ObjectOperation {

  /** Adds {@code delta}. */
  record Increment(String key, long delta) implements CounterOperation {
    @Override
    public String f() {
      return "add";
    }

    @Override
    public Json value() {
      return Json.of(delta);
    }

    @Override
    public Effect on(Map<String, String> texts) {
      long sum = StoredObjects.parseNumberOrZero(texts.getOrDefault(key, "")) + delta;
      return new Effect.Changed(Map.of(key, Long.toString(sum)), value());
    }
  }

  /** Reads the sum. */
  record ReadSum(String key) implements CounterOperation {
    @Override
    public String f() {
      return "read";
    }

    @Override
    public Json value() {
      return Json.NULL;
    }

    @Override
    public boolean isReadOnly() {
      return true;
    }

    @Override
    public Effect on(Map<String, String> texts) {
      return new Effect.Seen(StoredObjects.parseValue(texts.getOrDefault(key, "")));
    }
  }
}
