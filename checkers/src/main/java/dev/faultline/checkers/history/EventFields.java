package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one event in Jepsen's layout, which is also Faultline's. A missing field is JSON
 * null. Not thread-safe.
 */
final class EventFields implements BiConsumer<String, Json> {
  /** Further fields of Jepsen's and Maelstrom's tests, and annotations that no checker reads. */
  private static final Set<String> IGNORED =
      Set.of(
          ("final? debug link exception rebalance-log seek-to-beginning? poll-ms sub-via"
                  + " host latency trace_id attempt comment")
              .split(" "));

  /** The members in which exports keep what their events do not show. */
  private static final Set<String> OF_EXPORTS =
      Set.of(HistoryExport.STARTS_EMPTY, Ambiguities.MEMBER, Ambiguities.AFFECTS_VALID);

  Json index = Json.NULL;
  Json time = Json.NULL;
  Json process = Json.NULL;
  Json type = Json.NULL;
  Json f = Json.NULL;
  Json key = Json.NULL;
  Json node = Json.NULL;
  Json error = Json.NULL;
  Json meta = Json.NULL;

  /** Null if the event has no such field. */
  @Nullable Json value;

  /** The key that an export or a tag states for a value {@code [key value]}; null if neither. */
  @Nullable Json explicitKey;

  boolean hasExportMembers;

  /** The names of the other fields that have a value. */
  List<String> others = List.of();

  static EventFields of(Map<String, Json> row) {
    EventFields fields = new EventFields();
    row.forEach(fields);
    return fields;
  }

  static boolean isIgnored(String name) {
    return IGNORED.contains(name.toLowerCase(Locale.ROOT));
  }

  @Override
  public void accept(String name, Json content) {
    if (set(name, content) || set(name.toLowerCase(Locale.ROOT), content)) {
      return;
    }
    if (OF_EXPORTS.contains(name)) {
      hasExportMembers = true;
    } else if (!(content instanceof Json.Null)) {
      others = others.isEmpty() ? new ArrayList<>() : others;
      others.add(name);
    }
  }

  private boolean set(String name, Json content) {
    switch (name) {
      case "index" -> index = content;
      case "time" -> time = content;
      case "process" -> process = content;
      case "type" -> type = content;
      case "f" -> f = content;
      case "key" -> key = content;
      case "value" -> value = content;
      case "node" -> node = content;
      case "error" -> error = content;
      case "meta" -> meta = content;
      case IndependentKeys.EXPLICIT_KEY -> explicitKey = content;
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Returns the type of the event, or null if the field is missing or has another word. */
  @Nullable EventType eventType() {
    return type instanceof Json.Text(String text) ? EventType.fromLabel(text) : null;
  }

  /** Returns false for an object that only describes the run. */
  boolean isEvent() {
    return value != null
        || eventType() != null
        || !(process instanceof Json.Null && f instanceof Json.Null);
  }

  boolean isOfNemesis() {
    return isNemesis(process);
  }

  static boolean isNemesis(@Nullable Json process) {
    return process instanceof Json.Text(String name)
        && name.toLowerCase(Locale.ROOT).contains(HistoryLines.NEMESIS);
  }
}
