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
 * Detects results that differ from an argument only in trailing zeros, as a SQL {@code DECIMAL}
 * does. Such a string is not read as a number, because 1.1 and 1.10 may be versions.
 */
final class Decimals {

  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d{0,99})\\.\\d{1,100}");

  private final Set<Json> arguments = new HashSet<>();
  private final Set<Json> results = new LinkedHashSet<>();

  void addArgument(Json value) {
    forEachDecimal(value, arguments::add);
  }

  void addResult(Json value) {
    if (!arguments.isEmpty()) { // This saves a pass over the results of most histories.
      forEachDecimal(value, results::add);
    }
  }

  Optional<Doubt> doubt() {
    Map<Json, Json> argumentByNumber = new HashMap<>();
    arguments.forEach(argument -> argumentByNumber.put(asNumber(argument), argument));
    for (Json result : results) {
      Json argument = argumentByNumber.get(asNumber(result));
      if (argument != null && !arguments.contains(result)) {
        return Optional.of(
            new Doubt(
                "the result %s may be the argument %s; record both in the same way"
                    .formatted(JsonWriter.toString(result), JsonWriter.toString(argument)),
                /* ofValid= */ false));
      }
    }
    return Optional.empty();
  }

  private static Json asNumber(Json decimal) {
    return decimal instanceof Json.Text(String text) ? Json.decimal(text) : decimal;
  }

  private static void forEachDecimal(Json value, Consumer<Json> action) {
    if (value instanceof Json.Array(List<Json> values)) {
      values.forEach(each -> forEachDecimal(each, action));
    } else if (value instanceof Json.Real
        || value instanceof Json.Decimal
        || (value instanceof Json.Text(String text)
            && text.indexOf('.') > 0
            && DECIMAL.matcher(text).matches())) {
      action.accept(value);
    }
  }
}
