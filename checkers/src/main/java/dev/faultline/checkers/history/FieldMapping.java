package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The user's declarations about the fields of a history. Immutable.
 *
 * @param meanings by field name. A name such as {@code put.answer} ignores one meaning in the
 *     operations of one function.
 * @param replacements new values, by field name and then by the recorded value as text, or a part
 *     of it between asterisks
 * @param isVerbatim whether inputs and outputs stay as they were recorded, for a custom model
 */
public record FieldMapping(
    Map<String, EventMember> meanings,
    Map<String, Map<String, Json>> replacements,
    boolean isVerbatim) {
  public static final FieldMapping NONE = new FieldMapping(Map.of(), Map.of(), false);

  /** Returns whether no field is declared. */
  public boolean isEmpty() {
    return meanings.isEmpty() && replacements.isEmpty();
  }

  public FieldMapping withVerbatim(boolean verbatim) {
    return new FieldMapping(meanings, replacements, verbatim);
  }

  /** Returns whether the user has replaced some value with {@code word}, and so vouches for it. */
  boolean declares(Json word) {
    return replacements.values().stream().anyMatch(each -> each.containsValue(word));
  }

  Map<String, Json> replaceValues(Map<String, Json> members) {
    if (replacements.isEmpty()) {
      return members;
    }
    Map<String, Json> replaced = new LinkedHashMap<>(members);
    replaced.replaceAll((name, value) ->
        replacements.getOrDefault(name, Map.of()).entrySet().stream()
            .filter(each -> matches(each.getKey(), String.valueOf(IndependentKeys.name(value))))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElseGet(() ->
                value instanceof Json.Obj(Map<String, Json> inner)
                    ? new Json.Obj(replaceValues(inner))
                    : value));
    return replaced;
  }

  private static boolean matches(String pattern, String value) {
    boolean isPart = pattern.length() > 2 && pattern.startsWith("*") && pattern.endsWith("*");
    return isPart
        ? value.contains(pattern.substring(1, pattern.length() - 1))
        : value.equals(pattern);
  }
}
