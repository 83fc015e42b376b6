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
 * <p>The user's mapping takes precedence over the table in {@link Member}. Remaining members that
 * are not clearly descriptive are kept for {@link UnreadMembers}.
 */
final class EventMembers {

  private static final List<Member> IN_RESULT =
      List.of(Member.VALUE, Member.SUCCESS, Member.UNKNOWN, Member.ERROR);

  private static final Member[] MEMBERS = Member.values();

  private final Map<String, Member> memberMapping;
  private final Map<String, Map<Member, Integer>> ranks = new HashMap<>();
  private final Map<String, Boolean> describing = new HashMap<>();

  /**
   * Creates a mapper.
   *
   * @param memberMapping the user's mapping from member names to meanings
   */
  EventMembers(Map<String, Member> memberMapping) {
    this.memberMapping = memberMapping;
  }

  /** Returns the fields of an event that uses only canonical names, or null if it needs mapping. */
  @Nullable EventFields canonical(Map<String, Json> members) {
    if (!memberMapping.isEmpty()) {
      return null;
    }
    EventFields fields = new EventFields(Collections.emptyMap());
    members.forEach((name, value) -> fields.put(canonical(name), value));
    return fields.has(Member.NOTHING) ? null : fields;
  }

  private static Member canonical(String name) {
    return switch (name) {
      case "index" -> Member.INDEX;
      case "time" -> Member.TIME;
      case "process" -> Member.PROCESS;
      case "type" -> Member.TYPE;
      case "f" -> Member.F;
      case "key" -> Member.KEY;
      case "value" -> Member.VALUE;
      case "node" -> Member.NODE;
      case "error" -> Member.ERROR;
      case "meta" -> Member.META;
      default -> Member.NOTHING;
    };
  }

  /**
   * Classifies a value for {@link LayoutCache}. {@link #understood} must treat all values with the
   * same number alike.
   */
  static int kindOf(Json value) {
    if (value instanceof Json.Int) {
      return 0;
    }
    if (value instanceof Json.Text(String text)) {
      if (!text.isEmpty() && Character.isDigit(text.charAt(0))) {
        return Member.TIME.canBe(value) ? 1 : 2;
      }
      return EventType.named(text) != null ? 3 : hasOldAndNew(text) ? 4 : 2;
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
  EventFields understood(Map<String, Json> members, boolean mayHaveKey) {
    Map<String, Json> left = unfolded(members);
    EventFields found = new EventFields(left);
    List<Json> keys = new ArrayList<>();
    memberMapping.forEach((name, member) -> {
      Json value = left.remove(name);
      if (value != null && member == Member.KEY) {
        keys.add(value);
      } else if (value != null && member != Member.NOTHING) {
        found.putIfAbsent(member, value);
      }
    });
    for (Member member : MEMBERS) {
      if (member == Member.KEY) {
        takeKeys(mayHaveKey ? left : new HashMap<>(), keys);
      } else if (isMeant(member, found) && !found.has(member)) {
        take(member, left, found);
      }
    }
    // A second process-like member identifies a thread of the client.
    String thread = best(Member.PROCESS, left);
    Json id = thread == null ? null : left.get(thread);
    if (id != null) {
      found.putIfAbsent(Member.ID, id);
    }
    if (!keys.isEmpty()) {
      found.put(
          Member.KEY,
          keys.size() == 1 ? keys.getFirst() : Json.of(JsonWriter.toString(new Json.Array(keys))));
    }
    Json type = found.get(Member.TYPE);
    if (!found.has(Member.F) && !Member.TYPE.canBe(type) && Member.F.canBe(type)) {
      found.put(Member.F, type);
      found.put(Member.TYPE, null);
    }
    if (found.get(Member.ANSWER) instanceof Json.Obj(Map<String, Json> parts)) {
      open(parts, found);
    }
    left.entrySet().removeIf(member -> describes(member.getKey(), member.getValue()));

    return found;
  }

  private void take(Member member, Map<String, Json> left, EventFields found) {
    String name = best(member, left);
    Json value = name == null ? null : left.remove(name);
    if (value != null) {
      found.put(member, value);
    }
  }

  /**
   * Moves all key-like members to {@code keys}, as parts of a composite key. If the canonical
   * member "key" is present, only that is used.
   */
  private void takeKeys(Map<String, Json> left, List<Json> keys) {
    String name = best(Member.KEY, left);
    boolean goesOn = true;
    while (name != null && goesOn) {
      Json value = left.remove(name);
      if (value != null && !(value instanceof Json.Null)) {
        keys.add(value);
      }
      goesOn = !name.equals(Member.KEY.word());
      name = best(Member.KEY, left);
    }
  }

  /**
   * Returns a copy of {@code members} in which a nested object with the function and its arguments
   * is flattened, as in {@code "op":{"f":"read","key":"x"}}.
   */
  private Map<String, Json> unfolded(Map<String, Json> members) {
    Map<String, Json> all = new LinkedHashMap<>(members);
    if (hasFunction(members)) {
      return all;
    }
    members.forEach((name, value) -> {
      boolean mayCall = rank(name, Member.F) >= 0 || rank(name, Member.VALUE) > 0;
      if (mayCall && value instanceof Json.Obj(Map<String, Json> parts) && hasFunction(parts)) {
        all.remove(name);
        parts.forEach(all::putIfAbsent);
      }
    });
    return all;
  }

  private boolean hasFunction(Map<String, Json> members) {
    return members.entrySet().stream()
        .anyMatch(member ->
            rank(member.getKey(), Member.F) >= 0
                && Member.F.canBe(member.getValue())
                && !Member.TYPE.canBe(member.getValue()));
  }

  /** Splits a result object into its value, success flag and error. */
  private void open(Map<String, Json> parts, EventFields found) {
    Map<String, Json> left = new LinkedHashMap<>(parts);
    EventFields inside = new EventFields(left);
    memberMapping.forEach((name, member) -> {
      Member meaning = member == Member.ANSWER ? Member.VALUE : member;
      Json value =
          meaning == Member.NOTHING || IN_RESULT.contains(meaning) ? left.remove(name) : null;
      if (value != null) {
        inside.put(meaning, value);
      }
    });
    for (Member member : IN_RESULT) {
      if (!inside.has(member)) {
        take(member, left, inside);
      }
    }
    boolean isUnderstood =
        left.size() < parts.size()
            && left.entrySet().stream().allMatch(each -> describes(each.getKey(), each.getValue()));
    if (!isUnderstood) {
      return;
    }
    found.put(Member.ANSWER, inside.get(Member.VALUE));
    for (Member member : IN_RESULT) {
      if (member != Member.VALUE && inside.has(member) && found.get(member) instanceof Json.Null) {
        found.put(member, inside.get(member));
      }
    }
  }

  /**
   * Returns the name in {@code members} that best matches {@code member}, or null. Names with a
   * non-null value are preferred. The canonical name with an invalid value is the last resort, so
   * that the error message refers to it.
   */
  private @Nullable String best(Member member, Map<String, Json> members) {
    String best = null;
    int least = Integer.MAX_VALUE;
    for (Map.Entry<String, Json> each : members.entrySet()) {
      int rank = rank(each.getKey(), member);
      if (rank < 0) {
        continue;
      }
      boolean isNull = each.getValue() instanceof Json.Null;
      if (!isNull && !member.canBe(each.getValue())) {
        if (rank > 0) {
          continue;
        }
        rank = Short.MAX_VALUE;
      }
      rank += isNull ? Byte.MAX_VALUE : 0;
      if (rank < least) {
        least = rank;
        best = each.getKey();
      }
    }
    return best;
  }

  /**
   * Returns whether to look for {@code member}. Some members have names that usually mean something
   * else, and apply only in certain contexts.
   */
  private static boolean isMeant(Member member, EventFields found) {
    return switch (member) {
      case NOTHING -> false;
      case CALL -> !Member.TYPE.canBe(found.get(Member.TYPE));
      case RETURN -> found.has(Member.CALL);
      case OLD, NEW -> !(found.get(Member.F) instanceof Json.Text(String f)) || hasOldAndNew(f);
      default -> true;
    };
  }

  private boolean describes(String name, Json value) {
    return value instanceof Json.Null
        || describing.computeIfAbsent(name, Member::describes)
        || Arrays.stream(MEMBERS)
            .anyMatch(
                each -> each.allowsDuplicates() && rank(name, each) >= 0 && each.canBe(value));
  }

  private int rank(String name, Member member) {
    return ranks
        .computeIfAbsent(name, unused -> new EnumMap<>(Member.class))
        .computeIfAbsent(member, each -> each.rank(name));
  }
}
