package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether unrecognized members of events could affect a verdict.
 *
 * <p>A member is harmless if it cannot be a key, an argument, a result or a failure indicator. That
 * is assumed if it is constant, unique to each operation, or a measurement, provided that the
 * result was recorded elsewhere.
 */
final class UnrecognizedMembers {

  /**
   * A member with at least this many values, none of them repeated, is taken for an identifier
   * rather than a key.
   */
  private static final int MIN_IDENTIFIER_VALUES = 10;

  /** The lowest HTTP status code that denotes an error. */
  private static final int MIN_HTTP_ERROR_STATUS = 400;

  /** Plausible initial values of a key that was never written. */
  private static final List<Json> INITIAL_VALUES =
      List.of(Json.NULL, Json.of(0), Json.of(""), Json.of(false));

  /** The maximum number of distinct values that are tracked. */
  private static final int MAX_VALUES = 10_000;

  /** The observed values of one member, in either invocations or completions. */
  private static final class Values {
    private final Set<Json> distinct = new HashSet<>();
    private boolean hasRepeatedValue;

    void add(Json value) {
      hasRepeatedValue |= distinct.size() < MAX_VALUES && !distinct.add(value);
    }

    /**
     * Returns whether these values divide the operations into groups, as a key or a status would.
     */
    boolean groupsOperations() {
      return distinct.size() > 1 && (hasRepeatedValue || distinct.size() < MIN_IDENTIFIER_VALUES);
    }
  }

  private static final class MemberStats {
    private final Values inInvocations = new Values();
    private final Values inCompletions = new Values();

    /** The functions whose missing argument or result this member might hold. */
    private final Set<String> incompleteFunctions = new HashSet<>();

    /** For each written value, the values that this member had in those writes. */
    private final Map<Json, Set<Json>> written = new HashMap<>();

    /**
     * Whether a value was read with a different value of this member than it was ever written with.
     * If so, the member is not a key.
     */
    private boolean isRuledOutAsKey;

    void recordWrite(Json writtenValue, Json memberValue) {
      if (written.size() < MAX_VALUES) {
        written.computeIfAbsent(writtenValue, unused -> new HashSet<>()).add(memberValue);
      }
    }

    void ruleOutAsKeyIfReadElsewhere(Json readValue, Json memberValue) {
      if (readValue instanceof Json.Array(List<Json> elements)) {
        elements.forEach(element -> ruleOutAsKeyIfReadElsewhere(element, memberValue));
        return;
      }
      Set<Json> all = written.getOrDefault(readValue, Set.of());
      isRuledOutAsKey |=
          !all.isEmpty() && !all.contains(memberValue) && !INITIAL_VALUES.contains(readValue);
    }
  }

  private final Map<String, MemberStats> members = new LinkedHashMap<>();
  private final boolean fromRecords;
  private final Map<Integer, Map<String, Json>> invocationMembersByProcess = new LinkedHashMap<>();
  private final Set<String> functionsWithRecognizedValue = new HashSet<>();

  /**
   * Creates a tracker.
   *
   * @param fromRecords whether each record describes a whole operation, so that any member may be
   *     the result. Otherwise a member that repeats the invocation's is not a result.
   */
  UnrecognizedMembers(boolean fromRecords) {
    this.fromRecords = fromRecords;
  }

  /** Records an invocation and its unrecognized members. */
  void onInvocation(Event invocation, Map<String, Json> unrecognized) {
    invocationMembersByProcess.put(invocation.process(), unrecognized);
    boolean hasValue = !(invocation.value() instanceof Json.Null);
    if (hasValue) {
      markRecognized(invocation.f());
    }
    unrecognized.forEach((name, value) -> {
      MemberStats member = members.computeIfAbsent(name, unused -> new MemberStats());
      if (!hasValue && EventFactory.needsArgument(invocation.f())) {
        member.incompleteFunctions.add(invocation.f());
      }
      if (mayBeKeyOrStatus(value)) {
        member.inInvocations.add(value);
        member.recordWrite(invocation.value(), value);
      }
    });
  }

  /** Records an {@code ok} completion and its unrecognized members. */
  void onCompletion(Event completion, Map<String, Json> unrecognized) {
    Map<String, Json> before =
        invocationMembersByProcess.getOrDefault(completion.process(), Map.of());
    boolean returnsResult = !EventFactory.needsArgument(completion.f());
    before.forEach((name, memberValue) -> {
      MemberStats member = members.get(name);
      if (member != null && returnsResult) {
        member.ruleOutAsKeyIfReadElsewhere(completion.value(), memberValue);
      }
    });
    unrecognized.forEach((name, value) -> {
      MemberStats member = members.computeIfAbsent(name, unused -> new MemberStats());
      if (!fromRecords && value.equals(before.get(name))) {
        return;
      }
      if (returnsResult && completion.value() instanceof Json.Null) {
        member.incompleteFunctions.add(completion.f());
      }
      if (value instanceof Json.Int(long code)
          && name.toLowerCase(Locale.ROOT).contains("status")) {
        member.inCompletions.add(Json.of(code < MIN_HTTP_ERROR_STATUS));
      } else if (mayBeKeyOrStatus(value) && (isKeyLikeName(name) || !(value instanceof Json.Int))) {
        member.inCompletions.add(value); // Other integers are sizes, counts or revisions.
      }
    });
  }

  /** Records that an operation with the function {@code f} had a recognized argument or result. */
  void markRecognized(String f) {
    functionsWithRecognizedValue.add(f);
  }

  /**
   * Returns the ambiguity that unrecognized members cause, if it may affect the verdict. A member
   * across whose values data flowed is not a key, so it does not put a VALID verdict in doubt.
   */
  Optional<Doubt> ambiguity() {
    List<String> names = new ArrayList<>();
    boolean affectsValid = false;
    for (Map.Entry<String, MemberStats> each : members.entrySet()) {
      MemberStats member = each.getValue();
      boolean isAnnotation = EventMember.isAnnotation(each.getKey());
      boolean mayHoldResult =
          (!isAnnotation && member.inCompletions.groupsOperations())
              || !functionsWithRecognizedValue.containsAll(member.incompleteFunctions);
      if (mayHoldResult || (!isAnnotation && member.inInvocations.groupsOperations())) {
        names.add('"' + each.getKey() + '"');
        affectsValid |= mayHoldResult || !member.isRuledOutAsKey;
      }
    }
    if (names.isEmpty()) {
      return Optional.empty();
    }
    boolean isSingular = names.size() == 1;
    String description =
        (isSingular ? "member " : "members ")
            + String.join(", ", names)
            + (isSingular ? " differs" : " differ")
            + " between operations, and "
            + (isSingular ? "its" : "their")
            + " meaning is unknown; specify it with --member "
            + names.getFirst().replace("\"", "")
            + "=key, or =value, =answer, =success, =error, =nothing";
    return Optional.of(new Doubt(description, affectsValid));
  }

  private static boolean isKeyLikeName(String name) {
    return EventMember.KEY.rank(name) >= 0;
  }

  /**
   * Returns whether the value could be a key or a status. Fractions, timestamps, lists and maps
   * cannot.
   */
  private static boolean mayBeKeyOrStatus(Json value) {
    return value instanceof Json.Int
        || value instanceof Json.Bool
        || (value instanceof Json.Text && TimeScale.toNanos(value, false).isEmpty());
  }
}
