package dev.faultline.checkers.history;

import dev.faultline.checkers.json.CanonicalOrder;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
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
      List.of(
          EventMember.VALUE,
          EventMember.SUCCESS,
          EventMember.RESULT,
          EventMember.UNKNOWN,
          EventMember.ERROR,
          EventMember.OUTCOME,
          EventMember.FOUND);

  private static final EventMember[] MEMBERS = EventMember.values();

  private final Map<String, EventMember> memberMapping;
  private final Map<String, Map<EventMember, Integer>> matchPrioritiesByName = new HashMap<>();
  private final FieldUsage usage;
  private final boolean hasOuterFlag;
  private final Map<String, Boolean> isMetadataByName = new HashMap<>();

  MemberResolver(FieldUsage usage) {
    this.usage = usage;
    this.hasOuterFlag = usage.hasTwoSuccessFlags;
    this.memberMapping = usage.mapping.meanings();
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
      ReportedOutcome outcome = ReportedOutcome.of(value);
      return outcome == null ? 2 : outcome == ReportedOutcome.INVOKED ? 3 : 4;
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
   * Returns the recognized members. Key-like names are recognized only if {@code mayHaveKey} is
   * set.
   */
  EventFields resolve(Map<String, Json> members, boolean mayHaveKey) {
    Map<String, Json> remaining = flatten(members);
    EventFields fields = new EventFields(remaining);
    List<Json> keys = new ArrayList<>();
    memberMapping.forEach((name, member) -> {
      Json value = take(name, member, remaining);
      if (value != null && member == EventMember.KEY) {
        keys.add(value);
      } else if (value != null && member != EventMember.IGNORED) {
        if (fields.get(member) instanceof Json.Null) {
          fields.put(member, value);
        } else {
          remaining.put(name, value);
        }
      }
    });
    if (usage.mapping.isVerbatim()) {
      copyFromInput(remaining, fields, keys);
    }
    for (EventMember member : MEMBERS) {
      if (member == EventMember.KEY) {
        extractKeys(mayHaveKey ? remaining : new HashMap<>(), keys);
      } else if (isApplicable(member) && !fields.has(member)) {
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
          keys.size() == 1 ? keys.getFirst() : Json.of(CanonicalOrder.text(new Json.Array(keys))));
    }
    Json type = fields.get(EventMember.TYPE);
    if (!fields.has(EventMember.F)
        && !EventMember.TYPE.accepts(type)
        && EventMember.F.accepts(type)) {
      fields.put(EventMember.F, type);
      fields.put(EventMember.TYPE, null);
    }
    if (hasOuterFlag && !fields.has(EventMember.OUTCOME)) {
      // The outer one says only whether there was a response.
      fields.put(EventMember.OUTCOME, fields.find(EventMember.SUCCESS));
      fields.put(EventMember.SUCCESS, null);
    }
    if (!usage.mapping.isVerbatim()
        && fields.get(EventMember.RESULT) instanceof Json.Obj(Map<String, Json> parts)) {
      unpackResult(parts, fields);
    }
    for (String name : List.copyOf(remaining.keySet())) {
      if (isMetadata(name) || remaining.get(name) instanceof Json.Null) {
        Json unused = take(name, EventMember.IGNORED, remaining);
      }
    }
    return fields;
  }

  private @Nullable Json take(String name, EventMember meaning, Map<String, Json> members) {
    Json value = members.remove(name);
    if (value != null && !(value instanceof Json.Null) && !name.equals(EdnEvents.EXPLICIT_KEY)) {
      usage.add(name, meaning);
    }
    return value;
  }

  /** Finds the function, and a key that the user has named, in an input that must stay whole. */
  private void copyFromInput(Map<String, Json> members, EventFields fields, List<Json> keys) {
    String input = bestMatch(EventMember.VALUE, members);
    if (input != null && members.get(input) instanceof Json.Obj(Map<String, Json> parts)) {
      parts.forEach((name, value) -> {
        if (memberMapping.get(name) == EventMember.KEY) {
          keys.add(value);
        } else if (memberMapping.get(name) == EventMember.F
            || (!hasFunction(members) && matchPriority(name, EventMember.F) >= 0)) {
          fields.putIfAbsent(EventMember.F, value);
        }
      });
    }
  }

  private void moveBestMatchToFields(
      EventMember member, Map<String, Json> remaining, EventFields fields) {
    String name = bestMatch(member, remaining);
    if (member == EventMember.RETURN
        && name != null
        && !fields.has(EventMember.CALL)
        && matchPriority(name, EventMember.RESULT) >= 0) {
      return;
    }
    Json value = name == null ? null : take(name, member, remaining);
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
    while (name != null
        && mayHaveMore
        && (!usage.mapping.isVerbatim() || name.equalsIgnoreCase("key"))) {
      Json value = take(name, EventMember.KEY, remaining);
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
    members.forEach((name, value) -> {
      if (!usage.mapping.isVerbatim()
          && !memberMapping.containsKey(name)
          && value instanceof Json.Obj(Map<String, Json> parts)
          && holdsCall(name, parts, members)) {
        all.remove(name);
        parts.forEach((inner, part) -> {
          // The bounds of a range are not the times of the operation.
          boolean isTaken =
              !(all.getOrDefault(inner, Json.NULL) instanceof Json.Null)
                  || matchPriority(inner, EventMember.CALL) >= 0
                  || matchPriority(inner, EventMember.RETURN) >= 0;
          if (!isTaken || !isRepeatable(inner)) {
            all.put(isTaken ? name + "." + inner : inner, part);
          }
        });
      }
    });
    return all;
  }

  private boolean holdsCall(String name, Map<String, Json> parts, Map<String, Json> members) {
    return name.equalsIgnoreCase("input")
        || name.equalsIgnoreCase("request")
        || (name.matches("(?i)args|arguments|params") && parts.containsKey("value"))
        || ((matchPriority(name, EventMember.F) >= 0 || matchPriority(name, EventMember.VALUE) > 0)
            && !hasFunction(members)
            && hasFunction(parts));
  }

  /** Returns whether an input or output may repeat this member of its operation. */
  private boolean isRepeatable(String name) {
    return matchPriority(name, EventMember.KEY) >= 0
        || matchPriority(name, EventMember.F) >= 0
        || isMetadata(name);
  }

  private boolean hasFunction(Map<String, Json> members) {
    return members.entrySet().stream()
        .anyMatch(member ->
            matchPriority(member.getKey(), EventMember.F) >= 0
                && EventMember.F.accepts(member.getValue())
                && !EventMember.TYPE.accepts(member.getValue()));
  }

  /**
   * Splits a result object into its value, flags and error, if it has any. Its other members become
   * unrecognized.
   */
  private void unpackResult(Map<String, Json> parts, EventFields fields) {
    Map<String, Json> remaining = new LinkedHashMap<>(parts);
    Map<String, EventMember> meanings = new LinkedHashMap<>(memberMapping);
    meanings.keySet().retainAll(parts.keySet());
    remaining.keySet().removeAll(meanings.keySet());
    for (EventMember member : RESULT_MEMBERS) {
      String name = bestMatch(member, remaining);
      if (name != null) {
        meanings.put(name, member);
      }
    }
    String type = bestMatch(EventMember.TYPE, remaining);
    type = type == null && parts.containsKey("kind") ? "kind" : type;
    if (type != null
        && (!meanings.isEmpty() || EventMember.TYPE.accepts(parts.getOrDefault(type, Json.NULL)))) {
      meanings.putIfAbsent(type, EventMember.OUTCOME);
    }
    usage.hasTwoSuccessFlags |=
        meanings.containsValue(EventMember.SUCCESS) && fields.has(EventMember.SUCCESS);
    if (usage.writtenShapes.contains(parts.keySet())
        || (meanings.isEmpty() && !parts.isEmpty())
        || (parts.containsKey("key") && !fields.has(EventMember.KEY))) {
      return;
    }
    fields.put(EventMember.RESULT, Json.NULL);
    parts.forEach((name, value) -> {
      EventMember meaning =
          meanings.get(name) == EventMember.VALUE ? EventMember.RESULT : meanings.get(name);
      if (meaning == EventMember.IGNORED || (meaning == null && isMetadata(name))) {
        usage.add(name, EventMember.IGNORED);
      } else if (meaning != null && fields.get(meaning) instanceof Json.Null) {
        usage.add(name, meaning);
        fields.put(meaning, value);
      } else if (!name.equalsIgnoreCase("key")) {
        fields.unrecognized().put(UnrecognizedMembers.IN_OUTPUT + name, value);
      }
    });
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
        if (rank > 0 || member == EventMember.RETURN) {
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

  /** Returns whether to look for {@code member}. A custom model interprets some itself. */
  private boolean isApplicable(EventMember member) {
    return switch (member) {
      case IGNORED -> false;
      case SUCCESS, FOUND, OLD, NEW -> !usage.mapping.isVerbatim();
      default -> true;
    };
  }

  private boolean isMetadata(String name) {
    return isMetadataByName.computeIfAbsent(name, EventMember::isMetadata);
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
