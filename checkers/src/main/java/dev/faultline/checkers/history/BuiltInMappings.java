package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The mappings of the layouts with one row per operation that the manual shows. They apply only to
 * exactly these field names, and leave the model to the user.
 */
final class BuiltInMappings {
  private static final List<List<String>> TIMES =
      List.of(List.of("call_ns", "return_ns"), List.of("start", "end"), List.of("call", "return"));

  private static final String PLAIN_INPUT =
      """
      "key": ".Input.key", "functions": {"f": ".Input.op", "argument": ".Input.value", "result": ".Output"}
      """;

  /** A custom model interprets the input itself. */
  private static final String WHOLE_INPUT =
      """
      "functions": [
        {"when": {".Input.op": null}, "f": "call", "argument": ".Input", "result": ".Output"},
        {"f": ".Input.op", "argument": ".Input", "result": ".Output"}]
      """;

  private static final String WITH_RESULTS =
      """
      {"f": ".%1$s", "argument": ".value", "result": ".result"}
      """;

  /** Without a column for results, that of values has what a read returned. */
  private static final String WITHOUT_RESULTS =
      """
      {"when": {".%1$s": ["read", "get", "dequeue", "pop"]}, "f": ".%1$s", "result": ".value"},
      {"when": {".%1$s": "txn"}, "f": "txn", "argument": ".value", "result": ".value"},
      {"f": ".%1$s", "argument": ".value"}
      """;

  private BuiltInMappings() {}

  /** Returns the mapping for a file that starts with {@code rows}, if it has such a layout. */
  static Optional<Json.Obj> of(List<Map<String, Json>> rows, boolean isVerbatim) {
    Set<String> names = new HashSet<>();
    rows.forEach(row -> row.keySet().forEach(name -> names.add(name.toLowerCase(Locale.ROOT))));
    if (names.containsAll(List.of("input", "call"))) {
      return parse(
          """
          {"client": ".ClientId", "time": {"call": ".Call", "return": ".Return", "never": [0, -1]}, %s}
          """
              .formatted(isVerbatim ? WHOLE_INPUT : PLAIN_INPUT));
    }
    String f = names.contains("f") ? "f" : "op";
    return TIMES.stream()
        .filter(times -> names.contains(f) && names.contains(times.getFirst()))
        .findFirst()
        .flatMap(times ->
            parse(
                """
                {"client": ".%s", "key": ".key", "node": ".node", "time": {"call": ".%s", "return": ".%s"%s},
                 "functions": [%s], "outcomes": [{"when": {".error": null}, "is": "ok"}, {"is": "info"}]}
                """
                    .formatted(
                        names.contains("process") ? "process" : "client",
                        times.getFirst(),
                        times.getLast(),
                        times.getFirst().endsWith("_ns") ? ", \"unit\": \"ns\"" : "",
                        (names.contains("result") ? WITH_RESULTS : WITHOUT_RESULTS).formatted(f))));
  }

  /**
   * Returns whether operations returned objects, although none had one as its argument. Those are
   * the recorder's own type, whose members need a meaning.
   */
  static boolean hasOwnResults(History history) {
    boolean returnsObjects = false;
    for (int i = 0; i < history.size(); i++) {
      if (history.value(i) instanceof Json.Obj) {
        if (history.type(i) == EventType.INVOKE) {
          return false;
        }
        returnsObjects = true;
      }
    }
    return returnsObjects;
  }

  private static Optional<Json.Obj> parse(String json) {
    return Optional.of((Json.Obj) JsonReader.parse(json));
  }
}
