package dev.faultline.checkers.history;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.json.SyntaxException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports values such as {@code :a} and {@code "a"} as ambiguous. They differ in EDN, but are read
 * as the same string, and a system may also return one for the other without losing data.
 *
 * <p>The same applies to collections and tagged values, such as {@code #{1 2}} and {@code [1 2]},
 * if one of them is an argument.
 */
final class EdnTypes {

  /** These name a micro-operation if they start a list, whatever their type. */
  private static final Set<String> FUNCTIONS =
      Set.of("r", "w", "append", "insert", "delete", "scan", "rp", "send", "poll");

  static final Set<String> REGISTER_FUNCTIONS = Set.of("read", "write", "cas");

  private static final String TUPLE_TAG = "jepsen.independent.Tuple";

  /** The members that checkers read. Invalid EDN literals are tolerated in all others. */
  private static final List<String> CHECKED_MEMBERS =
      List.of("process", "type", "f", "key", "value", "time");

  private final Ambiguities ambiguities;
  private final Seen seenKeys = new Seen();
  private final Seen seenValues = new Seen();
  private boolean isRegister = true;

  EdnTypes(Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
  }

  /**
   * Examines an event that {@code edn} has just read. Returns it, with the key of a tagged tuple as
   * a separate member.
   *
   * @param literalErrors the errors for invalid EDN literals, by member name
   * @throws SyntaxException if a member that checkers read has an invalid literal
   */
  Map<String, Json> checked(
      Map<String, Json> event, EdnReader edn, Map<String, SyntaxException> literalErrors) {
    if (EventFields.isNemesis(event.get("process"))) {
      return event;
    }
    literalErrors.forEach((name, error) -> {
      if (CHECKED_MEMBERS.contains(name)) {
        throw error;
      }
    });
    boolean isInvocation =
        event.get("type") instanceof Json.Text(var type) && type.equals("invoke");
    isRegister =
        isRegister
            && event.get("f") instanceof Json.Text(String f)
            && REGISTER_FUNCTIONS.contains(Synonyms.canonical(f));
    Json value = event.getOrDefault("value", Json.NULL);
    seenKeys.add(event.getOrDefault("key", Json.NULL), isInvocation, edn);
    seenValues.add(value, isInvocation, edn);
    if (!edn.hasTag(TUPLE_TAG) || !IndependentKeys.isPair(value)) {
      return event;
    }
    Map<String, Json> keyed = new LinkedHashMap<>(event);
    keyed.put(IndependentKeys.EXPLICIT_KEY, Members.elements(value).getFirst());
    return keyed;
  }

  /** The keys or the values that have occurred so far. */
  private final class Seen {
    private final Map<String, Character> typeMarkerByText = new HashMap<>();
    private final Map<Json, String> formByArgument = new HashMap<>();

    void add(Json value, boolean isArgument, EdnReader edn) {
      if (mayHaveForm(value)) {
        addForm(value, isArgument, edn.formOf(value));
      }
      switch (value) {
        case Json.Text text -> addText(text.value(), edn.typeMarkerOf(text));
        case Json.Obj(Map<String, Json> members) ->
            members.values().forEach(each -> add(each, isArgument, edn));
        case Json.Array(List<Json> values) ->
            values
                .subList(firstArgument(values), values.size())
                .forEach(each -> add(each, isArgument, edn));
        default -> {}
      }
    }

    private void addText(String text, char typeMarker) {
      char first = typeMarkerByText.computeIfAbsent(text, _ -> typeMarker);
      if (first != typeMarker) {
        report(
            EdnReader.withTypeMarker(text, first)
                + " and "
                + EdnReader.withTypeMarker(text, typeMarker));
      }
    }

    private void addForm(Json value, boolean isArgument, String form) {
      // A set that was read often has the elements of an earlier key-value pair or batch.
      boolean mayBeCollected = !isArgument && !isRegister && form.equals(EdnReader.SET);
      if (mayBeCollected || form.equals("#" + TUPLE_TAG)) {
        return;
      }
      String first =
          isArgument ? formByArgument.putIfAbsent(value, form) : formByArgument.get(value);
      if (first != null && !first.equals(form)) {
        report("values of different types with the content " + JsonWriter.toString(value));
      }
    }
  }

  private void report(String values) {
    ambiguities.add(
        new Doubt(
            values + " may or may not be the same; give them one type, or different contents",
            /* ofValid= */ true));
  }

  /** Omits transactions and their micro-operations, which would only take memory. */
  private static boolean mayHaveForm(Json value) {
    if (value instanceof Json.Array(List<Json> values)) {
      return firstArgument(values) == 0
          && (values.isEmpty() || firstArgument(Members.elements(values.getFirst())) == 0);
    }
    return value instanceof Json.Obj || value instanceof Json.Text;
  }

  /** Skips the function of a micro-operation, and a key that {@link KeyNames} keeps distinct. */
  private static int firstArgument(List<Json> values) {
    if (KeyNames.isMicroOperation(values) && values.get(1) instanceof Json.Text) {
      return 2;
    }
    return values.size() > 1
            && values.getFirst() instanceof Json.Text(String f)
            && FUNCTIONS.contains(f)
        ? 1
        : 0;
  }
}
