package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps the member names of events to Faultline's canonical names.
 *
 * <p>The user's mapping takes precedence over the table in {@link EventMember}. Remaining members
 * that are not clearly descriptive are kept for {@link UnrecognizedMembers}.
 */
final class MemberResolver {

  private static final List<EventMember> RESULT_MEMBERS =
      List.of(EventMember.VALUE, EventMember.SUCCESS, EventMember.UNKNOWN, EventMember.ERROR);

  private static final EventMember[] MEMBERS = EventMember.values();

  private final Map<String, EventMember> memberMapping;
  private final Map<String, Map<EventMember, Integer>> matchPrioritiesByName = new HashMap<>();
  private final Map<String, Boolean> descriptiveByName = new HashMap<>();

  /**
   * Creates a mapper.
   *
   * @param memberMapping the user's mapping from member names to meanings
   */
  MemberResolver(Map<String, EventMember> memberMapping) {
    this.memberMapping = memberMapping;
  }

  /** Returns the fields of an event that uses only canonical names, or null if it needs mapping. */
  @Nullable EventFields canonical(Map<String, Json> members) {
    if (!memberMapping.isEmpty()) {
      return null;
    }
    EventFields fields = new EventFields(Collections.emptyMap());
    members.forEach((name, value) -> fields.put(canonical(name), value));
    return fields.has(EventMember.IGNORED) ? null : fields;
  }

  /**
   * Returns the meaning of a member name of Faultline's own format, or {@code IGNORED} for any
   * other name.
   */
  private static EventMember canonical(String name) {
    return switch (name) {
      case "index" -> EventMember.INDEX;
      case "time" -> EventMember.TIME;
      case "process" -> EventMember.PROCESS;
      case "type" -> EventMember.TYPE;
      case "f" -> EventMember.F;
      case "key" -> EventMember.KEY;
      case "value" -> EventMember.VALUE;
      case "node" -> EventMember.NODE;
      case "error" -> EventMember.ERROR;
      case "meta" -> EventMember.META;
      default -> EventMember.IGNORED;
    };
  }

  /**
   * Classifies a value for {@link LayoutCache}. {@link #resolve} must treat all values with the
   * same number alike.
   */
  static int kindOf(Json value) {
    if (value instanceof Json.Int) {
      return 0;
    }
    if (value instanceof Json.Text(String text)) {
      if (!text.isEmpty() && Character.isDigit(text.charAt(0))) {
        return EventMember.TIME.accepts(value) ? 1 : 2;
      }
      return EventType.fromLabel(text) != null ? 3 : hasOldAndNew(text) ? 4 : 2;
    }
    if (value instanceof Json.Obj) {
      return 5;
    }
    if (value instanceof Json.Null) {
      return 6;
    }
    return value instanceof Json.Bool ? 7 : value instanceof Json.Array ? 8 : 9;
  }

  /**
   * Returns whether the argument of {@code f} may be split over two members, for the old and the
   * new value.
   */
  static boolean hasOldAndNew(String f) {
    return switch (f) {
      case "cas", "CAS", "Cas", "transfer", "TRANSFER", "Transfer" -> true;
      default -> false;
    };
  }

  /**
   * Returns the recognized members. Key-like names are recognized only if {@code mayHaveKey} is
   * set.
   */
  EventFields resolve(Map<String, Json> members, boolean mayHaveKey) {
    Map<String, Json> remaining = flatten(members);
    EventFields fields = new EventFields(remaining);
    List<Json> keys = new ArrayList<>();
    memberMapping.forEach((name, member) -> {
      Json value = remaining.remove(name);
      if (value != null && member == EventMember.KEY) {
        keys.add(value);
      } else if (value != null && member != EventMember.IGNORED) {
        fields.putIfAbsent(member, value);
      }
    });
    for (EventMember member : MEMBERS) {
      if (member == EventMember.KEY) {
        extractKeys(mayHaveKey ? remaining : new HashMap<>(), keys);
      } else if (isApplicable(member, fields) && !fields.has(member)) {
        moveBestMatchToFields(member, remaining, fields);
      }
    }
    // A second process-like member identifies a thread of the client.
    String thread = bestMatch(EventMember.PROCESS, remaining);
    Json id = thread == null ? null : remaining.get(thread);
    if (id != null) {
      fields.putIfAbsent(EventMember.ID, id);
    }
    if (!keys.isEmpty()) {
      fields.put(
          EventMember.KEY,
          keys.size() == 1 ? keys.getFirst() : Json.of(JsonWriter.toString(new Json.Array(keys))));
    }
    Json type = fields.get(EventMember.TYPE);
    if (!fields.has(EventMember.F)
        && !EventMember.TYPE.accepts(type)
        && EventMember.F.accepts(type)) {
      fields.put(EventMember.F, type);
      fields.put(EventMember.TYPE, null);
    }
    if (fields.get(EventMember.RESULT) instanceof Json.Obj(Map<String, Json> parts)) {
      unpackResult(parts, fields);
    }
    remaining.entrySet().removeIf(member -> isSafeToIgnore(member.getKey(), member.getValue()));

    return fields;
  }

  private void moveBestMatchToFields(
      EventMember member, Map<String, Json> remaining, EventFields fields) {
    String name = bestMatch(member, remaining);
    Json value = name == null ? null : remaining.remove(name);
    if (value != null) {
      fields.put(member, value);
    }
  }

  /**
   * Moves all key-like members to {@code keys}, as parts of a composite key. If the canonical
   * member "key" is present, only that is used.
   */
  private void extractKeys(Map<String, Json> remaining, List<Json> keys) {
    String name = bestMatch(EventMember.KEY, remaining);
    boolean mayHaveMore = true;
    while (name != null && mayHaveMore) {
      Json value = remaining.remove(name);
      if (value != null && !(value instanceof Json.Null)) {
        keys.add(value);
      }
      mayHaveMore = !name.equals(EventMember.KEY.label());
      name = bestMatch(EventMember.KEY, remaining);
    }
  }

  /**
   * Returns a copy of {@code members} in which a nested object with the function and its arguments
   * is flattened, as in {@code "op":{"f":"read","key":"x"}}.
   */
  private Map<String, Json> flatten(Map<String, Json> members) {
    Map<String, Json> all = new LinkedHashMap<>(members);
    if (hasFunction(members)) {
      return all;
    }
    members.forEach((name, value) -> {
      boolean mayHoldCall =
          matchPriority(name, EventMember.F) >= 0 || matchPriority(name, EventMember.VALUE) > 0;
      if (mayHoldCall && value instanceof Json.Obj(Map<String, Json> parts) && hasFunction(parts)) {
        all.remove(name);
        parts.forEach(all::putIfAbsent);
      }
    });
    return all;
  }

  private boolean hasFunction(Map<String, Json> members) {
    return members.entrySet().stream()
        .anyMatch(member ->
            matchPriority(member.getKey(), EventMember.F) >= 0
                && EventMember.F.accepts(member.getValue())
                && !EventMember.TYPE.accepts(member.getValue()));
  }

  /** Splits a result object into its value, success flag and error. */
  private void unpackResult(Map<String, Json> parts, EventFields fields) {
    Map<String, Json> remaining = new LinkedHashMap<>(parts);
    EventFields inside = new EventFields(remaining);
    memberMapping.forEach((name, member) -> {
      EventMember meaning = member == EventMember.RESULT ? EventMember.VALUE : member;
      Json value =
          meaning == EventMember.IGNORED || RESULT_MEMBERS.contains(meaning)
              ? remaining.remove(name)
              : null;
      if (value != null) {
        inside.put(meaning, value);
      }
    });
    for (EventMember member : RESULT_MEMBERS) {
      if (!inside.has(member)) {
        moveBestMatchToFields(member, remaining, inside);
      }
    }
    boolean isRecognized =
        remaining.size() < parts.size()
            && remaining.entrySet().stream()
                .allMatch(each -> isSafeToIgnore(each.getKey(), each.getValue()));
    if (!isRecognized) {
      return;
    }
    fields.put(EventMember.RESULT, inside.get(EventMember.VALUE));
    for (EventMember member : RESULT_MEMBERS) {
      if (member != EventMember.VALUE
          && inside.has(member)
          && fields.get(member) instanceof Json.Null) {
        fields.put(member, inside.get(member));
      }
    }
  }

  /**
   * Returns the name in {@code members} that best matches {@code member}, or null. Names with a
   * non-null value are preferred. The canonical name with an invalid value is the last resort, so
   * that the error message refers to it.
   */
  private @Nullable String bestMatch(EventMember member, Map<String, Json> members) {
    String best = null;
    int bestRank = Integer.MAX_VALUE;
    for (Map.Entry<String, Json> each : members.entrySet()) {
      int rank = matchPriority(each.getKey(), member);
      if (rank < 0) {
        continue;
      }
      boolean isNull = each.getValue() instanceof Json.Null;
      if (!isNull && !member.accepts(each.getValue())) {
        if (rank > 0) {
          continue;
        }
        rank = Short.MAX_VALUE;
      }
      rank += isNull ? Byte.MAX_VALUE : 0;
      if (rank < bestRank) {
        bestRank = rank;
        best = each.getKey();
      }
    }
    return best;
  }

  /**
   * Returns whether to look for {@code member}. Some members have names that usually mean something
   * else, and apply only in certain contexts.
   */
  private static boolean isApplicable(EventMember member, EventFields fields) {
    return switch (member) {
      case IGNORED -> false;
      case CALL -> !EventMember.TYPE.accepts(fields.get(EventMember.TYPE));
      case RETURN -> fields.has(EventMember.CALL);
      case OLD, NEW ->
          !(fields.get(EventMember.F) instanceof Json.Text(String f)) || hasOldAndNew(f);
      default -> true;
    };
  }

  private boolean isSafeToIgnore(String name, Json value) {
    return value instanceof Json.Null
        || descriptiveByName.computeIfAbsent(name, EventMember::isDescriptive)
        || Arrays.stream(MEMBERS)
            .anyMatch(each ->
                each.allowsDuplicates() && matchPriority(name, each) >= 0 && each.accepts(value));
  }

  /**
   * Returns the priority of {@code name} for {@code member}, where 0 is the highest, or -1 if it
   * does not match.
   */
  private int matchPriority(String name, EventMember member) {
    return matchPrioritiesByName
        .computeIfAbsent(name, unused -> new EnumMap<>(EventMember.class))
        .computeIfAbsent(member, each -> each.rank(name));
  }
}
