package dev.faultline.checkers.history;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Assigns distinct names to EDN keys that have the same text but different types: {@code :x},
 * {@code "x"} and {@code x}.
 *
 * <p>The first such key is named by its plain text. Later ones also get their type marker (a colon
 * or quotes). A given key always gets the same name.
 *
 * <p>As a callback of the EDN reader, this class renames the keys of micro-operations, so that
 * {@code [:r :x nil]}, {@code [:r "x" nil]} and {@code [:r x nil]} refer to three different keys.
 */
final class KeyNames implements BiConsumer<List<Json>, CharSequence> {

  private static final List<String> MICRO_OPERATIONS = List.of("r", "w", "append");

  private final Map<String, String> nameByMarkedText = new HashMap<>();
  private final Set<String> usedNames = new HashSet<>();

  /** Returns a name that is unique to this combination of text and type marker. */
  String uniqueName(String text, char typeMarker) {
    String spelling = EdnReader.withTypeMarker(text, typeMarker);
    String existing = nameByMarkedText.get(spelling);
    if (existing != null) {
      return existing;
    }
    String name = text;
    while (!usedNames.add(name)) {
      name = EdnReader.withTypeMarker(name, typeMarker);
    }
    nameByMarkedText.put(spelling, name);
    return name;
  }

  static boolean isMicroOperation(List<Json> values) {
    return values.size() == 3
        && values.getFirst() instanceof Json.Text(String f)
        && MICRO_OPERATIONS.contains(f);
  }

  @Override
  public void accept(List<Json> values, CharSequence typeMarkers) {
    if (isMicroOperation(values) && values.get(1) instanceof Json.Text(String key)) {
      values.set(1, Json.of(uniqueName(key, typeMarkers.charAt(1))));
    }
  }
}
