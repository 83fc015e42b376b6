package dev.faultline.workloads.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.StoredOperation;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * An operation on the stored object named {@code key}. {@code f} is the operation's name in the
 * history, and {@code storedIn} lists the keys of the store that it accesses.
 *
 * @param effect computes the operation's effect; see {@link StoredOperation#on}
 */
public record ObjectOperation(
    String f,
    String key,
    Json value,
    boolean isReadOnly,
    List<String> storedIn,
    Function<Map<String, String>, Effect> effect)
    implements StoredOperation {

  /**
   * Returns a read of an object that is stored under the single key {@code key}. A missing key
   * reads as the empty string.
   */
  static ObjectOperation read(String key, Function<String, Json> toResult) {
    return new ObjectOperation(
        "read",
        key,
        Json.NULL,
        true,
        List.of(key),
        valuesByKey -> new Effect.Seen(toResult.apply(valuesByKey.getOrDefault(key, ""))));
  }

  /**
   * Returns an update of an object that is stored under the single key {@code key}. A missing key
   * reads as the empty string.
   */
  public static ObjectOperation change(
      String f, String key, Json value, Function<String, Effect> effect) {
    return new ObjectOperation(
        f,
        key,
        value,
        false,
        List.of(key),
        valuesByKey -> effect.apply(valuesByKey.getOrDefault(key, "")));
  }

  @Override
  public Effect on(Map<String, String> valuesByKey) {
    return effect.apply(valuesByKey);
  }
}
