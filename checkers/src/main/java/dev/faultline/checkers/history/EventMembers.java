package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps the member names of events to Faultline's canonical names.
 *
 * <p>The user's mapping takes precedence over the table in {@link Member}. Remaining members that
 * are not clearly descriptive are kept for {@link UnreadMembers}.
 */
final class EventMembers {

  private static final Set<String> OWN =
      Set.of("index", "time", "process", "type", "f", "key", "value", "node", "error", "meta");

  /** Functions whose arguments may be split over two members, for the old and the new value. */
  private static final List<String> HAVE_TWO = List.of("cas", "transfer");

  private static final Member[] MEMBERS = Member.values();

  private final Map<String, Member> memberMapping;
  private final Map<String, Map<Member, Integer>> ranks = new HashMap<>();
  private final Map<String, Boolean> describing = new HashMap<>();
  private Map<String, Json> unread = Map.of();

  /**
   * Creates a mapper.
   *
   * @param memberMapping the user's mapping from member names to meanings
   */
  EventMembers(Map<String, Member> memberMapping) {
    this.memberMapping = memberMapping;
  }

  /** Returns whether {@code members} uses only canonical names, so that no mapping is needed. */
  boolean areOwn(Map<String, Json> members) {
    return memberMapping.isEmpty() && OWN.containsAll(members.keySet());
  }

  /** Returns the recognized members under their {@linkplain Member#word canonical names}. */
  Map<String, Json> understood(Map<String, Json> members) {
    return understood(members, true);
  }

  /**
   * Returns the recognized members. Key-like names are recognized only if {@code mayHaveKey} is
   * set.
   */
  Map<String, Json> understood(Map<String, Json> members, boolean mayHaveKey) {
    Map<String, Json> left = unfolded(members);
    Map<String, Json> found = new LinkedHashMap<>();
    List<Json> keys = new ArrayList<>();
    memberMapping.forEach((name, member) -> {
      Json value = left.remove(name);
      if (value != null && member == Member.KEY) {
        keys.add(value);
      } else if (value != null && member != Member.NOTHING) {
        found.putIfAbsent(member.word(), value);
      }
    });
    for (Member member : MEMBERS) {
      if (member == Member.KEY) {
        takeKeys(mayHaveKey ? left : new HashMap<>(), keys);
      } else if (isMeant(member, found) && !found.containsKey(member.word())) {
        take(member, left, found);
      }
    }
    // A second process-like member identifies a thread of the client.
    String thread = best(Member.PROCESS, left);
    Json id = thread == null ? null : left.get(thread);
    if (id != null) {
      found.putIfAbsent(Member.ID.word(), id);
    }
    if (!keys.isEmpty()) {
      found.put(
          Member.KEY.word(),
          keys.size() == 1 ? keys.getFirst() : Json.of(JsonWriter.toString(new Json.Array(keys))));
    }
    Json type = found.getOrDefault(Member.TYPE.word(), Json.NULL);
    if (!found.containsKey(Member.F.word()) && !Member.TYPE.canBe(type) && Member.F.canBe(type)) {
      found.put(Member.F.word(), type);
      found.remove(Member.TYPE.word());
    }
    if (found.get(Member.ANSWER.word()) instanceof Json.Obj(Map<String, Json> parts)) {
      open(parts, found);
    }
    left.entrySet().removeIf(member -> describes(member.getKey(), member.getValue()));
    unread = left;
    return found;
  }

  private void take(Member member, Map<String, Json> left, Map<String, Json> found) {
    String name = best(member, left);
    Json value = name == null ? null : left.remove(name);
    if (value != null) {
      found.put(member.word(), value);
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
  private void open(Map<String, Json> parts, Map<String, Json> found) {
    Map<String, Json> left = new LinkedHashMap<>(parts);
    Map<String, Json> inside = new HashMap<>();
    for (Member member : List.of(Member.VALUE, Member.SUCCESS, Member.ERROR)) {
      take(member, left, inside);
    }
    if (!inside.isEmpty()
        && left.entrySet().stream().allMatch(each -> describes(each.getKey(), each.getValue()))) {
      Json value = inside.remove(Member.VALUE.word());
      found.put(Member.ANSWER.word(), value == null ? Json.NULL : value);
      inside.forEach(found::putIfAbsent);
    }
  }

  /** Returns the unrecognized members of the most recently mapped event. */
  Map<String, Json> unread() {
    return unread;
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
  private static boolean isMeant(Member member, Map<String, Json> found) {
    return switch (member) {
      case NOTHING -> false;
      case CALL -> !Member.TYPE.canBe(found.getOrDefault(Member.TYPE.word(), Json.NULL));
      case RETURN -> found.containsKey(Member.CALL.word());
      case OLD, NEW ->
          !(found.get(Member.F.word()) instanceof Json.Text(String f)) || HAVE_TWO.contains(f);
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
