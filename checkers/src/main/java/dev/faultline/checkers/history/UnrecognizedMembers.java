package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether the members without a meaning could affect a verdict.
 *
 * <p>One is metadata if all operations have it, and it is constant, an identifier, or a further
 * time. Any other may be a key, a condition or a result.
 */
final class UnrecognizedMembers {
  /** The prefix of the members of a result object. */
  static final String IN_OUTPUT = "output.";

  /** A member with at least this many values, none of them repeated, is taken for an identifier. */
  private static final int MIN_IDENTIFIER_VALUES = 10;

  private static final int MAX_VALUES = 10_000;
  private static final Pattern ERROR_NAME = Pattern.compile("(?i)err|reason|fail|exception|detail");
  private static final Pattern TRANSACTION_ID = Pattern.compile("(?i)(txn?|transaction)_?id");
  private static final Pattern TIME_NAME =
      Pattern.compile("(?i:.*[_-](ms|us|ns|secs?|time|at|ts))|.*[a-z](Ms|Ns|Time|At)");

  /** The values of one member, in either invocations or successful completions. */
  private static final class Values {
    final Set<Json> distinct = new HashSet<>();
    final Set<String> functionsWithoutValue = new HashSet<>();
    long count;
  }

  /** Either the invocations or the successful completions. */
  private static final class Side {
    final Map<String, Values> members = new LinkedHashMap<>();
    long events;
  }

  private final Set<String> doubtfulInFailures = new LinkedHashSet<>();
  private final Set<String> inFailures = new LinkedHashSet<>();
  private final Side invocations = new Side();
  private final Side completions = new Side();
  private final Set<String> functionsWithValue = new HashSet<>();

  /** Records an event, or the completion of a record. */
  void add(Event event, RecordedFunction function, Map<String, Json> unrecognized) {
    if (event.type() == EventType.FAIL || event.type() == EventType.INFO) {
      // A flag with an unreadable value may be why it does not count as a success.
      unrecognized.keySet().stream()
          .map(UnrecognizedMembers::plainName)
          .filter(
              name -> EventMember.SUCCESS.rank(name) >= 0 || EventMember.UNKNOWN.rank(name) >= 0)
          .forEach(doubtfulInFailures::add);
      unrecognized.keySet().forEach(name -> inFailures.add(plainName(name)));
      return;
    }
    Side side = event.type() == EventType.INVOKE ? invocations : completions;
    side.events++;
    if (unrecognized.isEmpty() && side.members.isEmpty()) {
      return;
    }
    boolean carriesValue =
        function.role
            == (event.type() == EventType.INVOKE
                ? RecordedFunction.Role.WRITE
                : RecordedFunction.Role.READ);
    if (!StructuredValues.isZero(event.value())) {
      functionsWithValue.add(function.name);
    }
    unrecognized.forEach((name, value) -> {
      Values values = side.members.computeIfAbsent(name, unused -> new Values());
      if (values.count++ < MAX_VALUES || values.distinct.size() == 1) {
        values.distinct.add(value);
      }
      if (carriesValue) {
        values.functionsWithoutValue.add(function.name);
      }
    });
  }

  /**
   * Adds the members of a record with an unknown outcome, apart from those that describe its error.
   */
  void addPossibleArguments(Map<String, Json> unrecognized) {
    unrecognized.keySet().stream()
        .filter(name ->
            !name.startsWith(IN_OUTPUT)
                && !EventMember.isAnnotation(name)
                && !ERROR_NAME.matcher(name).find())
        .forEach(doubtfulInFailures::add);
  }

  private static String plainName(String name) {
    return name.startsWith(IN_OUTPUT) ? name.substring(IN_OUTPUT.length()) : name;
  }

  /** Lists the harmless members in {@code usage}, and returns the doubt that the others cause. */
  Optional<Doubt> ambiguity(FieldUsage usage, boolean hasTimes) {
    Set<String> doubtful = new LinkedHashSet<>();
    for (Side side : List.of(invocations, completions)) {
      side.members.forEach((qualified, values) -> {
        String name = plainName(qualified);
        doubtfulInFailures.remove(name);
        if (isHarmless(name, values, side.events, hasTimes)) {
          usage.add(name, EventMember.IGNORED);
        } else {
          doubtful.add(name);
        }
      });
    }
    doubtful.addAll(doubtfulInFailures);
    inFailures.stream()
        .filter(name -> !doubtful.contains(name))
        .forEach(name -> usage.add(name, EventMember.IGNORED));
    if (!hasTimes && invocations.events == 0) {
      usage.namesOf(EventMember.IGNORED).stream()
          .filter(
              name -> EventMember.isDuration(name) && !usage.mapping.meanings().containsKey(name))
          .forEach(doubtful::add);
    }
    return doubtful.stream()
        .findFirst()
        .map(first ->
            new Doubt(
                "nothing has used the %s \"%s\"; give a meaning with --member %s=key, or =value, =answer, =outcome, =success, =old, =call, =return, =nothing"
                    .formatted(
                        doubtful.size() == 1 ? "member" : "members",
                        String.join("\", \"", doubtful),
                        first),
                true));
  }

  private boolean isHarmless(String name, Values values, long events, boolean hasTimes) {
    if (values.distinct.stream()
        .allMatch(value ->
            StructuredValues.isZero(value)
                && !(value instanceof Json.Int
                    || value instanceof Json.Bool
                    || value instanceof Json.Obj))) {
      return true;
    }
    if (!functionsWithValue.containsAll(values.functionsWithoutValue)) {
      return false;
    }
    boolean isUnique =
        values.distinct.size() >= Math.clamp(values.count, MIN_IDENTIFIER_VALUES, MAX_VALUES);
    boolean isTime =
        values.distinct.stream()
            .allMatch(value -> EventMember.TIME.accepts(value) && !StructuredValues.isZero(value));
    boolean hasTimeName = TIME_NAME.matcher(name).matches() || EventMember.TIME.rank(name) >= 0;
    return EventMember.isAnnotation(name)
        || (TRANSACTION_ID.matcher(name).matches()
            && values.distinct.size() >= Math.min(values.count, MAX_VALUES))
        || (values.count == events
            && (values.distinct.size() == 1
                || (isTime ? hasTimes && (hasTimeName || isUnique) : isUnique)));
  }
}
