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
 * Finds out whether members that were not understood may carry something on which a verdict
 * depends.
 *
 * <p>Such a member is harmless if it could be neither a key, nor an argument or an answer, nor say
 * that an operation was not done. So it is if it is the same everywhere, or another one for each
 * operation, or a measure; and if an answer was told without it.
 */
final class UnreadMembers {

  /** So many operations do not each have a key of their own. */
  private static final int MANY = 10;

  /** Of the status codes of HTTP. */
  private static final int FIRST_REFUSAL = 400;

  /** What a key may hold that was never written. */
  private static final List<Json> INITIAL =
      List.of(Json.NULL, Json.of(0), Json.of(""), Json.of(false));

  /** More different values are not remembered. */
  private static final int MOST_VALUES = 10_000;

  /** What was seen of one member, in one kind of event. */
  private static final class Values {
    private final Set<Json> different = new HashSet<>();
    private boolean repeats;

    void add(Json value) {
      repeats |= different.size() < MOST_VALUES && !different.add(value);
    }

    /** Tells whether these may say what is meant by an operation. */
    boolean divide() {
      return different.size() > 1 && (repeats || different.size() < MANY);
    }
  }

  private static final class Seen {
    private final Values invoked = new Values();
    private final Values done = new Values();

    /** The functions whose arguments or answers it may tell. */
    private final Set<String> unsaid = new HashSet<>();

    /** What was written, with the values that this member had then. */
    private final Map<Json, Set<Json>> written = new HashMap<>();

    /** Whether something was read under another value than it was ever written under. */
    private boolean crosses;

    void wrote(Json what, Json under) {
      if (written.size() < MOST_VALUES) {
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
  private final Set<String> said = new HashSet<>();

  /**
   * Begins.
   *
   * @param ofRecords whether one record tells a whole operation, so that any member may be the
   *     answer; else one that the invocation has too is none
   */
  UnreadMembers(boolean ofRecords) {
    this.ofRecords = ofRecords;
  }

  /** Takes an invocation, which has {@code unread} beside what was understood. */
  void invoked(Event invocation, Map<String, Json> unread) {
    open.put(invocation.process(), unread);
    boolean isSaid = !(invocation.value() instanceof Json.Null);
    if (isSaid) {
      said(invocation.f());
    }
    unread.forEach((name, value) -> {
      Seen member = members.computeIfAbsent(name, unused -> new Seen());
      if (!isSaid && EventMaker.needsArgument(invocation.f())) {
        member.unsaid.add(invocation.f());
      }
      if (mayDivide(value)) {
        member.invoked.add(value);
        member.wrote(invocation.value(), value);
      }
    });
  }

  /** Takes the completion of an operation that was done. */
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
        member.unsaid.add(completion.f());
      }
      if (value instanceof Json.Int(long code)
          && name.toLowerCase(Locale.ROOT).contains("status")) {
        member.done.add(Json.of(code < FIRST_REFUSAL));
      } else if (mayDivide(value) && (isKey(name) || !(value instanceof Json.Int))) {
        member.done.add(value); // Other numbers are sizes, counts, revisions.
      }
    });
  }

  /** Notes that an operation called {@code f} was answered, or called with an argument. */
  void said(String f) {
    said.add(f);
  }

  /**
   * Returns what is not known for want of these members, if a verdict may depend on it. Where a
   * value went from one key to another the member named no key, and what is valid is so.
   */
  Optional<Doubt> doubt() {
    List<String> names = new ArrayList<>();
    boolean ofValid = false;
    for (Map.Entry<String, Seen> each : members.entrySet()) {
      Seen member = each.getValue();
      boolean remarks = Member.remarks(each.getKey());
      boolean says = (!remarks && member.done.divide()) || !said.containsAll(member.unsaid);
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

  /** Fractions measure something, and lists and maps name no object. */
  private static boolean mayDivide(Json value) {
    return value instanceof Json.Int
        || value instanceof Json.Bool
        || (value instanceof Json.Text && TimeScale.nanos(value, false).isEmpty());
  }
}
