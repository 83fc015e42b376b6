package dev.faultline.checkers.history;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports values such as {@code :a} and {@code "a"} as ambiguous. They differ in EDN, but are read
 * as the same string, and a system may also return one for the other without losing data.
 */
final class EdnTypes {

  /** These name a micro-operation if they start a list, whatever their type. */
  private static final Set<String> FUNCTIONS =
      Set.of("r", "w", "append", "insert", "delete", "scan", "rp", "send", "poll");

  private static final List<EventMember> COMPARED_MEMBERS =
      List.of(
          EventMember.KEY, EventMember.VALUE, EventMember.RESULT, EventMember.OLD, EventMember.NEW);

  private final Ambiguities ambiguities;
  private final Map<String, EventMember> meaningByName;
  private final Map<String, Character> typeMarkerByKey = new HashMap<>();
  private final Map<String, Character> typeMarkerByValue = new HashMap<>();

  EdnTypes(FieldMapping mapping, Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
    this.meaningByName = new HashMap<>(mapping.meanings());
  }

  /** Adds the keys and values of a client's event, which {@code edn} has just read. */
  void addEvent(Map<String, Json> members, EdnReader edn) {
    members.forEach((name, value) -> {
      EventMember meaning = meaningByName.computeIfAbsent(name, EdnTypes::meaningOf);
      if (COMPARED_MEMBERS.contains(meaning)) {
        add(value, edn, meaning == EventMember.KEY ? typeMarkerByKey : typeMarkerByValue);
      }
    });
  }

  private static EventMember meaningOf(String name) {
    return COMPARED_MEMBERS.stream()
        .filter(member -> member.rank(name) >= 0)
        .findFirst()
        .orElse(EventMember.IGNORED);
  }

  private void add(Json value, EdnReader edn, Map<String, Character> typeMarkerByText) {
    switch (value) {
      case Json.Text text -> add(text.value(), edn.typeMarkerOf(text), typeMarkerByText);
      case Json.Obj(Map<String, Json> members) ->
          members.values().forEach(each -> add(each, edn, typeMarkerByText));
      case Json.Array(List<Json> values) ->
          values
              .subList(firstArgument(values), values.size())
              .forEach(each -> add(each, edn, typeMarkerByText));
      default -> {}
    }
  }

  private void add(String text, char typeMarker, Map<String, Character> typeMarkerByText) {
    char first = typeMarkerByText.computeIfAbsent(text, unused -> typeMarker);
    if (first != typeMarker) {
      ambiguities.add(
          new Doubt(
              "%s and %s may be one value or two; record one type for both, or another name for one"
                  .formatted(
                      EdnReader.withTypeMarker(text, first),
                      EdnReader.withTypeMarker(text, typeMarker)),
              /* ofValid= */ true));
    }
  }

  /** Skips the function of a micro-operation, and a key that {@link KeyNames} keeps distinct. */
  private static int firstArgument(List<Json> values) {
    if (KeyNames.isMicroOperation(values)) {
      return 2;
    }
    return values.size() > 1
            && values.getFirst() instanceof Json.Text(String f)
            && FUNCTIONS.contains(f)
        ? 1
        : 0;
  }
}
