package dev.faultline.workloads.objects;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * An operation that no store has a request for, and that is defined only by its effect.
 *
 * @param effect computes the effect from the values of the keys in {@code storedIn}
 */
record ComputedOperation(
    String f,
    String key,
    Json value,
    boolean isReadOnly,
    List<String> storedIn,
    Function<Map<String, String>, Effect> effect)
    implements ObjectOperation {
  @Override
  public Effect on(Map<String, String> valuesByKey) {
    return effect.apply(valuesByKey);
  }
}
