package dev.faultline.checkers.history;

import static dev.faultline.checkers.history.OperationError.COMPARE_FAILED;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.mapping.Condition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link Event}s of one file from their fields, whatever its syntax.
 *
 * <p>A completion is interpreted together with its invocation, and may omit its function, its key
 * and a value that would repeat the argument.
 */
final class EventFactory {
  static final String REQUIRED_MEMBERS_HINT =
      "an event has process, type, f and value, and any other layout needs a mapping";

  /** Functions that require an argument. */
  private static final Set<String> WITH_ARGUMENT =
      Set.of(
          "write cas put set append add remove enqueue push publish produce send broadcast txn"
              .split(" "));

  /** Maelstrom's error 20, which answers a read or a compare-and-set of an absent key. */
  private static final String KEY_IS_ABSENT = "key-does-not-exist";

  /** The errors with which Maelstrom and Jepsen's tests say why a compare-and-set was refused. */
  private static final Map<String, String> CODE_BY_CAS_ERROR =
      Map.of(
          "precondition-failed",
          COMPARE_FAILED,
          "cas-failed",
          COMPARE_FAILED,
          "cas-mismatch",
          COMPARE_FAILED,
          "mismatch",
          COMPARE_FAILED,
          COMPARE_FAILED,
          COMPARE_FAILED,
          KEY_IS_ABSENT,
          OperationError.KEY_ABSENT);

  /** The first element of a list that was printed as text, in EDN or by Python. */
  private static final Pattern LISTED_CODE = Pattern.compile("[\\[(][\\s'\":]*([\\w-]+)");

  private static final Pattern PROCESS_NUMBER = Pattern.compile("\\d{1,9}");

  private final Ambiguities ambiguities;
  private final Clock clock;
  private final JsonKeys keys;
  private final ProcessNames processes = new ProcessNames();
  private final PendingInvocations pending = new PendingInvocations();

  /** Sees the events whose order no index states. */
  private final EqualTimes equalTimes = new EqualTimes();

  /** Processes whose pending invocation lacks a required argument. */
  private final Set<Integer> withoutValue = new HashSet<>();

  private boolean hasNamedProcess;

  /** The process number last assigned to an operation that names no process, or -1. */
  private int lastAnonymousProcess = -1;

  private boolean someHaveTimes;
  private boolean someLackTimes;
  private boolean timesDecrease;
  private long timeNanos;
  private long indeterminateWithoutArgumentCount;

  EventFactory(Ambiguities ambiguities, Clock clock) {
    this.ambiguities = ambiguities;
    this.clock = clock;
    this.keys = new JsonKeys(ambiguities);
  }

  /**
   * Builds the next event.
   *
   * @throws IllegalHistoryException if the fields do not form a valid event
   */
  Event create(EventFields fields) {
    EventType type = fields.eventType();
    int process = process(fields, type);
    if (process == Event.NEMESIS) {
      type = EventType.INFO;
    } else if (type == null) {
      throw fields.type instanceof Json.Null
          ? missingMemberError("type")
          : invalidMemberError("type", "invoke, ok, fail or info", fields.type).needingMapping();
    }
    Event invocation = type == EventType.INVOKE ? null : pending.remove(process);
    // The time of a fault or of a timeout orders no operations.
    long nanos =
        type == EventType.INFO && someHaveTimes && fields.time instanceof Json.Null
            ? Math.max(timeNanos, invocation == null ? 0 : invocation.timeNanos())
            : parseOrInheritTime(fields.time);
    timesDecrease |= nanos < timeNanos;
    timeNanos = nanos;
    String f = function(fields, process, type, invocation);
    Json key = fields.key;
    Json value = fields.value;
    if (value != null && fields.explicitKey != null && !(fields.explicitKey instanceof Json.Null)) {
      key = fields.explicitKey;
      value = IndependentKeys.parts(value).getLast();
    }
    if (value == null) {
      value = invocation == null || f.equals("txn") ? Json.NULL : invocation.value();
    }
    OperationError error = error(fields.error, type);
    if (type == EventType.FAIL && error != null && !(fields.error instanceof Json.Obj)) {
      // Faultline's own clients record an object, and have already classified their errors.
      Matcher listed = LISTED_CODE.matcher(error.code());
      String code = EventSyntax.normalize(listed.lookingAt() ? listed.group(1) : error.code());
      if (f.equals("read") && code.equals(KEY_IS_ABSENT)) {
        type = EventType.OK;
        error = null;
      } else if (f.equals("cas") && CODE_BY_CAS_ERROR.containsKey(code)) {
        error = new OperationError(CODE_BY_CAS_ERROR.get(code), error.message(), true);
      }
    }
    Json.Obj meta = fields.meta instanceof Json.Obj members ? members : null;
    Event event =
        new Event(
            nanos,
            process,
            type,
            f,
            keys.name(key),
            EventSyntax.padShortReads(value),
            nodeName(fields.node),
            error,
            meta);
    if (process == Event.NEMESIS) {
      return event;
    }
    if (fields.index instanceof Json.Null && nanos != 0) {
      equalTimes.add(event, process);
    }
    track(event, fields.value == null);
    return EarlierExports.migrate(event, ambiguities);
  }

  /** Returns whether only some events so far had timestamps, so that the others were filled in. */
  boolean hasPartialTimes() {
    return someHaveTimes && someLackTimes;
  }

  /** Returns the time of the last event, which the next event inherits if it has no timestamp. */
  long timeNanos() {
    return timeNanos;
  }

  Map<Integer, String> processNames() {
    return processes.byNumber();
  }

  /** After the last event, returns an ambiguity that may affect the verdict, if there is one. */
  Optional<Doubt> ambiguity() {
    long missingArguments = indeterminateWithoutArgumentCount + withoutValue.size();
    if (hasPartialTimes() && timesDecrease) {
      ambiguities.addUnchecked("times that go backwards, and that some events lack; remove them");
    }
    if (missingArguments > 0) {
      ambiguities.add(Doubt.ofMissingArguments(missingArguments));
    }
    boolean hasUncertainOrder = equalTimes.ordersClients() && !timesDecrease && !someLackTimes;
    return ambiguities
        .strongest()
        .or(() -> hasUncertainOrder ? Optional.of(EqualTimes.DOUBT_OF_LINES) : Optional.empty());
  }

  static boolean needsArgument(String f) {
    return WITH_ARGUMENT.contains(f);
  }

  /** Tracks pending invocations and missing arguments. */
  private void track(Event event, boolean lacksValue) {
    if (event.type() == EventType.INVOKE) {
      pending.put(event);
      if (lacksValue && needsArgument(event.f())) {
        withoutValue.add(event.process());
      }
    } else if (!withoutValue.isEmpty() && withoutValue.remove(event.process())) {
      indeterminateWithoutArgumentCount += event.type() == EventType.INFO ? 1 : 0;
      if (event.type() == EventType.OK && event.value() instanceof Json.Null) {
        throw missingMemberError("value");
      }
    }
    if (event.type() == EventType.OK && event.error() != null) {
      ambiguities.add(
          new Doubt(
              "an event of type ok has an error; give it the type info, or map its outcome",
              /* ofValid= */ false));
    }
  }

  private long parseOrInheritTime(Json time) {
    someLackTimes |= time instanceof Json.Null;
    someHaveTimes |= !(time instanceof Json.Null);
    return time instanceof Json.Null ? timeNanos : clock.parse(time, "time");
  }

  /**
   * Returns the process of an event. If no event names one, operations must not overlap, and each
   * gets its own process so that no session order is assumed.
   */
  private int process(EventFields fields, @Nullable EventType type) {
    if (!(fields.process instanceof Json.Null)) {
      if (lastAnonymousProcess >= 0) {
        throw new IllegalHistoryException(
            "process",
            "member \"process\" is missing from the earlier events",
            "give every event a process");
      }
      hasNamedProcess = true;
      return process(fields.process, type);
    }
    boolean isPending = lastAnonymousProcess >= 0 && pending.has(lastAnonymousProcess);
    if (hasNamedProcess || type == null || (isPending && type == EventType.INVOKE)) {
      throw missingMemberError("process");
    }
    return isPending ? lastAnonymousProcess : ++lastAnonymousProcess;
  }

  /**
   * Returns the number of a process. As in Jepsen, one that has a name instead of a number, and
   * invokes no operations, is the nemesis.
   */
  private int process(Json json, @Nullable EventType type) {
    if (json instanceof Json.Int(long number) && number >= 0 && number <= Integer.MAX_VALUE) {
      return processes.getOrAssignNumber((int) number);
    }
    if (json instanceof Json.Int || json instanceof Json.Real) {
      throw invalidMemberError("process", "a number from 0 to 2147483647, or a name", json);
    }
    String name = EventSyntax.normalize(Condition.text(json));
    if (EventFields.isNemesis(json)) {
      return Event.NEMESIS;
    }
    if (PROCESS_NUMBER.matcher(name).matches()) {
      return processes.getOrAssignNumber(Integer.parseInt(name));
    }
    return type != EventType.INFO || processes.contains(name)
        ? processes.getOrAssignNumber(name)
        : Event.NEMESIS;
  }

  private static String function(
      EventFields fields, int process, EventType type, @Nullable Event invocation) {
    if (fields.f instanceof Json.Text(String name)) {
      return EventSyntax.normalize(name);
    }
    if (!(fields.f instanceof Json.Null)) {
      throw invalidMemberError("f", "a string", fields.f).needingMapping();
    }
    String f = invocation == null ? EventSyntax.functionOf(type, fields.value) : invocation.f();
    if (f == null || process == Event.NEMESIS) {
      throw missingMemberError("f");
    }
    return f;
  }

  /** Converts an error, which Jepsen's tests write as a keyword, a string or a vector. */
  private static @Nullable OperationError error(Json error, EventType type) {
    if (error instanceof Json.Null || error.equals(Json.of(""))) {
      return null;
    }
    boolean definite = type == EventType.FAIL;
    return switch (error) {
      case Json.Text(String text) -> new OperationError(text, text, definite);
      case Json.Obj(Map<String, Json> parts)
          when parts.get("code") instanceof Json.Text(var code) ->
          new OperationError(
              code, Members.text(error, "message"), Json.of(true).equals(parts.get("definite")));
      case Json.Array(List<Json> parts)
          when !parts.isEmpty() && parts.getFirst() instanceof Json.Text(String code) ->
          new OperationError(
              code,
              parts.size() == 2 && parts.get(1) instanceof Json.Text(String message)
                  ? message
                  : JsonWriter.toString(error),
              definite);
      default -> new OperationError(type.word(), JsonWriter.toString(error), definite);
    };
  }

  static @Nullable String nodeName(Json node) {
    return node instanceof Json.Text || node instanceof Json.Int ? Condition.text(node) : null;
  }

  static IllegalHistoryException missingMemberError(String member) {
    return new IllegalHistoryException(
            member, "member \"" + member + "\" is missing", REQUIRED_MEMBERS_HINT)
        .needingMapping();
  }

  private static IllegalHistoryException invalidMemberError(
      String name, String expectation, Json found) {
    return new IllegalHistoryException(
        name, name + " is " + JsonWriter.toString(found), "it must be " + expectation);
  }

  /** The pending invocations, by process. */
  private static final class PendingInvocations {
    private static final int ARRAY_SIZE = 1 << 12;

    private final @Nullable Event[] byProcess = new @Nullable Event[ARRAY_SIZE];
    private final Map<Integer, Event> byLargeProcessNumber = new HashMap<>();

    void put(Event invocation) {
      if (invocation.process() < ARRAY_SIZE) {
        byProcess[invocation.process()] = invocation;
      } else {
        byLargeProcessNumber.put(invocation.process(), invocation);
      }
    }

    boolean has(int process) {
      return process < ARRAY_SIZE
          ? byProcess[process] != null
          : byLargeProcessNumber.containsKey(process);
    }

    @Nullable Event remove(int process) {
      if (process < 0 || process >= ARRAY_SIZE) {
        return byLargeProcessNumber.remove(process);
      }
      Event invocation = byProcess[process];
      byProcess[process] = null;
      return invocation;
    }
  }
}
