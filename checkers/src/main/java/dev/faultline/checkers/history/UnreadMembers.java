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
final class UnreadMembers {

  /**
   * A member with at least this many values, none of them repeated, is taken for an identifier
   * rather than a key.
   */
  private static final int MANY = 10;

  /** The lowest HTTP status code that denotes an error. */
  private static final int FIRST_REFUSAL = 400;

  /** Plausible initial values of a key that was never written. */
  private static final List<Json> INITIAL =
      List.of(Json.NULL, Json.of(0), Json.of(""), Json.of(false));

  /** The maximum number of distinct values that are tracked. */
  private static final int MAX_VALUES = 10_000;

  /** The observed values of one member, in either invocations or completions. */
  private static final class Values {
    private final Set<Json> different = new HashSet<>();
    private boolean repeats;

    void add(Json value) {
      repeats |= different.size() < MAX_VALUES && !different.add(value);
    }

    /**
     * Returns whether these values divide the operations into groups, as a key or a status would.
     */
    boolean divide() {
      return different.size() > 1 && (repeats || different.size() < MANY);
    }
  }

  private static final class Seen {
    private final Values invoked = new Values();
    private final Values done = new Values();

    /** The functions whose missing argument or result this member might hold. */
    private final Set<String> incompleteFunctions = new HashSet<>();

    /** For each written value, the values that this member had in those writes. */
    private final Map<Json, Set<Json>> written = new HashMap<>();

    /**
     * Whether a value was read with a different value of this member than it was ever written with.
     * If so, the member is not a key.
     */
    private boolean crosses;

    void wrote(Json what, Json under) {
      if (written.size() < MAX_VALUES) {
        written.computeIfAbsent(what, unused -> new HashSet<>()).add(under);
      }
    }

    void read(Json what, Json under) {
      if (what instanceof Json.Array(List<Json> elements)) {
        elements.forEach(element -> read(element, under));
        return;
      }
      Set<Json> all = written.getOrDefault(what, Set.of());
      crosses |= !all.isEmpty() && !all.contains(under) && !INITIAL.contains(what);
    }
  }

  private final Map<String, Seen> members = new LinkedHashMap<>();
  private final boolean ofRecords;
  private final Map<Integer, Map<String, Json>> open = new LinkedHashMap<>();
  private final Set<String> recognized = new HashSet<>();

  /**
   * Creates a tracker.
   *
   * @param ofRecords whether each record describes a whole operation, so that any member may be the
   *     result. Otherwise a member that repeats the invocation's is not a result.
   */
  UnreadMembers(boolean ofRecords) {
    this.ofRecords = ofRecords;
  }

  /** Records an invocation and its unrecognized members. */
  void invoked(Event invocation, Map<String, Json> unread) {
    open.put(invocation.process(), unread);
    boolean hasValue = !(invocation.value() instanceof Json.Null);
    if (hasValue) {
      markRecognized(invocation.f());
    }
    unread.forEach((name, value) -> {
      Seen member = members.computeIfAbsent(name, unused -> new Seen());
      if (!hasValue && EventMaker.needsArgument(invocation.f())) {
        member.incompleteFunctions.add(invocation.f());
      }
      if (mayDivide(value)) {
        member.invoked.add(value);
        member.wrote(invocation.value(), value);
      }
    });
  }

  /** Records an {@code ok} completion and its unrecognized members. */
  void done(Event completion, Map<String, Json> unread) {
    Map<String, Json> before = open.getOrDefault(completion.process(), Map.of());
    boolean answers = !EventMaker.needsArgument(completion.f());
    before.forEach((name, under) -> {
      Seen member = members.get(name);
      if (member != null && answers) {
        member.read(completion.value(), under);
      }
    });
    unread.forEach((name, value) -> {
      Seen member = members.computeIfAbsent(name, unused -> new Seen());
      if (!ofRecords && value.equals(before.get(name))) {
        return;
      }
      if (answers && completion.value() instanceof Json.Null) {
        member.incompleteFunctions.add(completion.f());
      }
      if (value instanceof Json.Int(long code)
          && name.toLowerCase(Locale.ROOT).contains("status")) {
        member.done.add(Json.of(code < FIRST_REFUSAL));
      } else if (mayDivide(value) && (isKey(name) || !(value instanceof Json.Int))) {
        member.done.add(value); // Other integers are sizes, counts or revisions.
      }
    });
  }

  /** Records that an operation with the function {@code f} had a recognized argument or result. */
  void markRecognized(String f) {
    recognized.add(f);
  }

  /**
   * Returns the ambiguity that unrecognized members cause, if it may affect the verdict. A member
   * across whose values data flowed is not a key, so it does not put a VALID verdict in doubt.
   */
  Optional<Doubt> doubt() {
    List<String> names = new ArrayList<>();
    boolean ofValid = false;
    for (Map.Entry<String, Seen> each : members.entrySet()) {
      Seen member = each.getValue();
      boolean remarks = Member.remarks(each.getKey());
      boolean says =
          (!remarks && member.done.divide()) || !recognized.containsAll(member.incompleteFunctions);
      if (says || (!remarks && member.invoked.divide())) {
        names.add('"' + each.getKey() + '"');
        ofValid |= says || !member.crosses;
      }
    }
    if (names.isEmpty()) {
      return Optional.empty();
    }
    boolean one = names.size() == 1;
    String what =
        (one ? "member " : "members ")
            + String.join(", ", names)
            + (one ? " differs" : " differ")
            + " between operations, and "
            + (one ? "its" : "their")
            + " meaning is unknown; specify it with --member "
            + names.getFirst().replace("\"", "")
            + "=key, or =value, =answer, =success, =error, =nothing";
    return Optional.of(new Doubt(what, ofValid));
  }

  private static boolean isKey(String name) {
    return Member.KEY.rank(name) >= 0;
  }

  /**
   * Returns whether the value could be a key or a status. Fractions, timestamps, lists and maps
   * cannot.
   */
  private static boolean mayDivide(Json value) {
    return value instanceof Json.Int
        || value instanceof Json.Bool
        || (value instanceof Json.Text && TimeScale.nanos(value, false).isEmpty());
  }
}
