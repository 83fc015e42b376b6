package dev.faultline.workloads.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.StoredOperation;
import java.util.List;
import java.util.function.Function;

/** An operation on one stored object, such as a list, a counter or a bank. */
public interface ObjectOperation extends StoredOperation {
  /** Returns the object's name. */
  @Override
  String key();

  @Override
  default List<String> storedIn() {
    return List.of(key());
  }

  /**
   * Returns an update of an object that is stored under the single key {@code key}. A missing key
   * reads as the empty string.
   */
  static ObjectOperation change(String f, String key, Json value, Function<String, Effect> effect) {
    return new ComputedOperation(
        f,
        key,
        value,
        false,
        List.of(key),
        valuesByKey -> effect.apply(valuesByKey.getOrDefault(key, "")));
  }

  @Override
  default boolean isReadOnly() {
    return false;
  }
}
