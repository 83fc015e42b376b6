package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Finds a result that no operation wrote, but that looks like an argument in another spelling: a
 * number as a string or the reverse, further trailing zeros, or Python's literal of bytes. The
 * recorder may have caused that, and so a violation may be spurious.
 */
public final class Spellings {
  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d{0,99})(\\.\\d{1,100})?");

  private Spellings() {}

  /**
   * Returns the doubt about a violation in an imported history. A send returns an offset, not a
   * value.
   */
  public static Optional<Doubt> doubt(History history) {
    if (history.origin().isEmpty()) {
      return Optional.empty();
    }
    Set<Json> arguments = new HashSet<>();
    Set<Json> results = new LinkedHashSet<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE) {
        forEachScalar(history.value(i), arguments::add);
      } else if (history.type(i) == EventType.OK
          && !Synonyms.canonical(history.f(i)).equals("send")) {
        forEachValueRead(history.value(i), results::add);
      }
    }
    results.removeAll(arguments);
    Map<Json, Json> argumentByMeaning = new HashMap<>();
    if (!results.isEmpty()) {
      arguments.forEach(argument -> argumentByMeaning.put(meaningOf(argument), argument));
    }
    return results.stream()
        .filter(result -> argumentByMeaning.containsKey(meaningOf(result)))
        .findFirst()
        .map(result ->
            new Doubt(
                "the result %s may be the argument %s; record both in the same way"
                    .formatted(
                        JsonWriter.toString(result),
                        JsonWriter.toString(
                            argumentByMeaning.getOrDefault(meaningOf(result), result))),
                /* ofValid= */ false));
  }

  private static Json meaningOf(Json value) {
    if (!(value instanceof Json.Text(String text))) {
      return value;
    }
    if (text.length() > 2 && text.startsWith("b'") && text.endsWith("'")) {
      return meaningOf(Json.of(text.substring(2, text.length() - 1)));
    }
    return DECIMAL.matcher(text).matches() ? Json.decimal(text) : value;
  }

  /**
   * Of the micro-operations, only {@code r} counts: the others also return offsets and revisions.
   */
  private static void forEachValueRead(Json result, Consumer<Json> action) {
    for (Json part : result instanceof Json.Array list ? list.values() : List.of(result)) {
      if (!(part instanceof Json.Array(List<Json> step))) {
        forEachScalar(part, action);
      } else if (step.indexOf(Json.of("r")) == 0) {
        forEachScalar(step.getLast(), action);
      }
    }
  }

  private static void forEachScalar(Json value, Consumer<Json> action) {
    if (value instanceof Json.Array(List<Json> values)) {
      values.forEach(each -> forEachScalar(each, action));
    } else if (!(value instanceof Json.Obj)) {
      action.accept(value);
    }
  }
}
