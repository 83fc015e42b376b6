package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Names the keys of one JSON file, and reports keys such as {@code 1} and {@code "1"} as ambiguous.
 * They may be two keys, or one that the recorder has written in two ways.
 */
final class JsonKeys {

  /** Bounds the memory for a file that is streamed. Beyond it, any mix of types is ambiguous. */
  private static final int MAX_NAMES = 100_000;

  private final Ambiguities ambiguities;
  private final Map<String, Boolean> isStringByName = new HashMap<>();
  private boolean hasStrings;
  private boolean hasOtherTypes;
  private boolean isAmbiguous;

  JsonKeys(Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
  }

  /** Returns the name of {@code key}, or null if it is JSON null. */
  @Nullable String name(Json key) {
    String name = IndependentKeys.name(key);
    boolean isString = key instanceof Json.Text;
    if (name == null || isAmbiguous || (isString && !mayNameOtherType(name))) {
      return name;
    }
    hasStrings |= isString;
    hasOtherTypes |= !isString;
    if (isStringByName.size() == MAX_NAMES) {
      if (hasStrings && hasOtherTypes) {
        report("only some keys are in quotes");
      }
    } else if (isStringByName.computeIfAbsent(name, _ -> isString) != isString) {
      report("%s and \"%s\" may be one key or two".formatted(name, name));
    }
    return name;
  }

  private static boolean mayNameOtherType(String name) {
    return name.equals("true")
        || name.equals("false")
        || (!name.isEmpty() && "0123456789-[{".indexOf(name.charAt(0)) >= 0);
  }

  private void report(String problem) {
    isAmbiguous = true;
    ambiguities.add(new Doubt(problem + "; record every key as a string", /* ofValid= */ true));
  }
}
