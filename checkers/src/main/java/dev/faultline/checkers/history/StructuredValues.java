package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts arguments and results that other programs write as objects to their plain forms. */
public final class StructuredValues {

  /** Replaces the result of an update if the user has declared it irrelevant. */
  public static final Json IGNORED_RESULT = Json.of("(ignored)");

  private StructuredValues() {}

  /** Returns whether {@code value} is what many recorders write for a field that was never set. */
  public static boolean isZero(Json value) {
    return value instanceof Json.Null
        || (value instanceof Json.Text(String text) && text.isEmpty())
        || (value instanceof Json.Int(long number) && number == 0)
        || (value instanceof Json.Bool(boolean flag) && !flag)
        || (value instanceof Json.Array(List<Json> values) && values.isEmpty())
        || (value instanceof Json.Obj(Map<String, Json> members) && members.isEmpty());
  }

  /** Returns whether {@code result} only says that an operation succeeded, as {@code "OK"} does. */
  public static boolean isAcknowledgment(Json result) {
    return result.equals(Json.of(true))
        || result.equals(IGNORED_RESULT)
        || ReportedOutcome.of(result) == ReportedOutcome.OK;
  }

  /**
   * Returns the content of a result that is wrapped in an object with one member, such as {@code
   * {"messages": [1, 2]}}. Any other value is returned unchanged. Only models whose values are
   * never objects may use this.
   */
  public static Json unwrapped(Json result) {
    return result instanceof Json.Obj(Map<String, Json> members) && members.size() == 1
        ? members.values().iterator().next()
        : result;
  }

  /**
   * Converts the argument {@code {"old": 1, "new": 2}} of a compare-and-set to {@code [1, 2]}, also
   * within a key-value pair. Any other value is returned unchanged.
   */
  static Json casArgument(Json value) {
    if (value instanceof Json.Array(List<Json> pair)
        && pair.size() == 2
        && !(pair.getFirst() instanceof Json.Obj)
        && pair.getLast() instanceof Json.Obj) {
      return Json.array(pair.getFirst(), casArgument(pair.getLast()));
    }
    if (!(value instanceof Json.Obj(Map<String, Json> members))) {
      return value;
    }
    Json key = members.get("key");
    Json old = firstMemberWithMeaning(members, EventMember.OLD);
    Json next = firstMemberWithMeaning(members, EventMember.NEW);
    next = next == null ? members.get("value") : next;
    if (old == null || next == null || members.size() != (key == null ? 2 : 3)) {
      return value;
    }
    Json pair = Json.array(old, next);
    return key == null ? pair : new Json.Obj(Map.of("key", key)).with("value", pair);
  }

  /**
   * Converts the result {@code {"value": v, "exists": b}} of a read to {@code v}, or to null if the
   * key does not exist. Any other value is returned unchanged.
   */
  static Json readResult(Json result) {
    if (!(result instanceof Json.Obj(Map<String, Json> members))) {
      return result;
    }
    String flag = presenceFlag(members);
    Json value = firstMemberWithMeaning(members, EventMember.VALUE);
    long annotations = members.keySet().stream().filter(EventMember::isMetadata).count();
    if (flag == null || members.size() != annotations + (value == null ? 1 : 2)) {
      return result;
    }
    if (Json.of(false).equals(members.get(flag))) {
      return Json.NULL;
    }
    return value == null ? result : value;
  }

  /** Returns the name of the member that states whether a read found its key, or null. */
  private static @Nullable String presenceFlag(Map<String, Json> members) {
    for (Map.Entry<String, Json> member : members.entrySet()) {
      if (member.getValue() instanceof Json.Bool && EventMember.FOUND.rank(member.getKey()) >= 0) {
        return member.getKey();
      }
    }
    return null;
  }

  private static @Nullable Json firstMemberWithMeaning(
      Map<String, Json> members, EventMember meaning) {
    return members.entrySet().stream()
        .filter(member -> meaning.rank(member.getKey()) >= 0)
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }
}
