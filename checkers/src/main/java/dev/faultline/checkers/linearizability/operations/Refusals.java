package dev.faultline.checkers.linearizability.operations;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;

/**
 * Recognizes results that denote a refusal, such as {@code false}, {@code "false"} and {@code
 * {"ok": false}}.
 */
public final class Refusals {

  private static final List<String> SUCCESS_FLAGS =
      List.of("ok", "success", "succeeded", "swapped");

  private Refusals() {}

  /** Returns whether the result {@code result} means that the request was refused. */
  public static boolean isRefusal(Json result) {
    return switch (result) {
      case Json.Bool(boolean succeeded) -> !succeeded;
      case Json.Text(String text) -> text.strip().equalsIgnoreCase("false");
      case Json.Obj(Map<String, Json> members) ->
          SUCCESS_FLAGS.stream()
              .anyMatch(
                  name -> members.get(name) instanceof Json.Bool(boolean succeeded) && !succeeded);
      default -> false;
    };
  }

  /**
   * Returns whether {@code result} means that a compare-and-set with the arguments {@code pair} was
   * refused. A result of 0 also counts as a refusal, unless the expected value was 0, in which case
   * it could be the previous value.
   */
  public static boolean isRefusal(Json result, Json pair) {
    return isRefusal(result)
        || (result.equals(Json.of(0))
            && pair instanceof Json.Array(List<Json> values)
            && !values.isEmpty()
            && !values.getFirst().equals(result));
  }
}
