package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Detects results that may stand for none: -1 or {@code "empty"} from a queue to which it was never
 * added, or 0 from a lock that has handed out positive tokens.
 */
final class Sentinels {

  private final Set<Json> added = new HashSet<>();
  private final Map<Json, EventMember> memberByRemoved = new LinkedHashMap<>();
  private boolean hasPositiveToken;
  private Json doubtfulToken = Json.NULL;

  void addArgument(Json value) {
    if (isSentinel(value)) {
      added.add(value);
    }
  }

  /** Adds the result of a successful operation with the given fields. */
  void addResult(RecordedFunction function, Json result, EventFields fields) {
    boolean isSeparate = fields.has(EventMember.RESULT);
    if (function.removesElement()
        && (isSeparate || fields.has(EventMember.CALL))
        && isSentinel(result)) {
      memberByRemoved.putIfAbsent(result, isSeparate ? EventMember.RESULT : EventMember.VALUE);
    } else if (function.canonical.equals("acquire")
        && isSeparate
        && result instanceof Json.Int(long token)) {
      doubtfulToken = token == -1 || (token == 0 && hasPositiveToken) ? result : doubtfulToken;
      hasPositiveToken |= token > 0;
    }
  }

  private static boolean isSentinel(Json value) {
    return (StructuredValues.isZero(value) && !(value instanceof Json.Null))
        || (value instanceof Json.Int(long number) && number == -1)
        || (value instanceof Json.Text(String text) && text.equalsIgnoreCase("empty"));
  }

  Optional<Doubt> doubt(FieldUsage usage) {
    if (doubtfulToken instanceof Json.Int(long token)) {
      return Optional.of(
          new Doubt(
              "a lock returned %1$d; if that is a refusal, use --member %2$s:%1$d=false"
                  .formatted(token, usage.nameOf(EventMember.RESULT)),
              /* ofValid= */ false));
    }
    return memberByRemoved.entrySet().stream()
        .filter(removed -> !added.contains(removed.getKey()))
        .findFirst()
        .map(removed ->
            new Doubt(
                "a value was removed but never added; if it means none, use --member %s:%s=null"
                    .formatted(
                        usage.nameOf(removed.getValue()), IndependentKeys.name(removed.getKey())),
                /* ofValid= */ false));
  }
}
