package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link Event} from a map of members, independently of the file format.
 *
 * <p>A completion is interpreted together with its invocation. It may omit the function, and may
 * have its result in a separate member next to the argument. An {@code ok} completion with an
 * error, or a write that returned {@code false}, is treated as indeterminate. Concurrent operations
 * of one process are distinguished by their {@link Member#ID}.
 */
final class EventMaker {

  static final String REQUIRED = "process, type, f and value are required";

  private static final String VALUE = Member.VALUE.word();

  /** Functions that require an argument. */
  private static final Set<String> WITH_ARGUMENT =
      Set.of(
          "write cas put set append add remove enqueue push publish produce send broadcast txn"
              .split(" "));

  /** Functions for which the result {@code false} means that the outcome is unknown. */
  private static final List<String> WRITES =
      List.of(
          "write", "put", "set", "append", "enqueue", "push", "publish", "produce", "send", "txn");

  /** Functions for which the result {@code false} is a definite, meaningful rejection. */
  private static final List<String> REFUSED = List.of("cas", "acquire");

  private static final List<String> NO_ERROR = List.of("", "null", "nil", "none", "ok", "<nil>");

  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private final EventMembers names;
  private final Function<Json, @Nullable String> keys;
  private final UnaryOperator<String> words;
  private final UnreadMembers unread;
  private final ProcessNames processes = new ProcessNames();
  private final OpenInvocations open = new OpenInvocations();

  /** Processes whose pending invocation lacks a required argument. */
  private final Set<Integer> withoutValue = new HashSet<>();

  /**
   * The process numbers assigned to concurrent operations, by original process and operation ID.
   */
  private final Map<Integer, Map<Json, Integer>> lanes = new HashMap<>();

  /** Whether objects were written, so that one which a read returns may be the stored value. */
  private boolean writesObjects;

  private boolean someHaveTimes;
  private boolean someLackTimes;
  private boolean fractions;
  private long timeNanos;
  private long indeterminateCount;
  private @Nullable String lastRecognizedFunction;

  /**
   * Creates a builder for the events of one file.
   *
   * @param memberMapping the user's mapping from member names to meanings
   * @param keys converts a JSON value to a key name
   * @param words normalizes the name of a function or process
   * @param ofRecords whether an invocation and its completion come from one record, and so have the
   *     same members
   */
  EventMaker(
      Map<String, Member> memberMapping,
      Function<Json, @Nullable String> keys,
      UnaryOperator<String> words,
      boolean ofRecords) {
    this.names = new EventMembers(memberMapping);
    this.keys = keys;
    this.words = words;
    this.unread = new UnreadMembers(ofRecords);
  }

  /** Returns whether {@code given} has any member of an event. A line of run metadata has none. */
  boolean isEvent(Map<String, Json> given) {
    Map<String, Json> members = names.understood(given);
    return Stream.of("process", "f", VALUE).anyMatch(members::containsKey)
        || Member.TYPE.canBe(members.getOrDefault("type", Json.NULL));
  }

  /**
   * Builds the event with the members {@code given}.
   *
   * @throws IllegalHistoryException if they do not form a valid event
   */
  Event make(Map<String, Json> given) {
    boolean own = names.areOwn(given);
    Map<String, Json> members = own ? given : names.understood(given);
    Json kind = members.getOrDefault("type", Json.NULL);
    EventType type = kind instanceof Json.Text(String word) ? EventType.named(word) : null;
    int process = process(required(members, "process"), type);
    if (process == Event.NEMESIS) {
      type = EventType.INFO;
    } else if (type == null) {
      throw kind instanceof Json.Null
          ? missing("type")
          : expected("type", "invoke, ok, fail or info", kind);
    } else if (!own && !(members.getOrDefault("id", Json.NULL) instanceof Json.Null)) {
      process = lane(process, type, members.getOrDefault("id", Json.NULL));
    }
    long nanos = time(members.getOrDefault("time", Json.NULL));
    Event invocation = type == EventType.INVOKE ? null : open.take(process);
    String key = keys.apply(members.getOrDefault("key", Json.NULL));
    if (!own && invocation != null && key != null && !key.equals(invocation.key())) {
      members = names.understood(given, false); // For example, the partition that the server chose.
      key = null;
    }
    Json reported = members.get(VALUE);
    Json value = reported == null ? Json.NULL : EventWords.withWholeReads(reported);
    String f = function(members.get("f"), process, type, reported, invocation);
    if (!own) {
      value = value(f, value, members, invocation);
    }
    if (process != Event.NEMESIS && (!own || hasObject(value))) {
      value = plain(Synonyms.usual(f), type, value, own);
    }
    Json reportedError = members.getOrDefault("error", Json.NULL);
    OperationError error = isError(reportedError) ? error(reportedError, type) : null;
    boolean refused = !own && isRefused(members) && !REFUSED.contains(Synonyms.usual(f));
    if (type == EventType.OK && (error != null || refused || isDenied(f, value, invocation))) {
      type = EventType.INFO;
    }
    Event event =
        new Event(
            nanos,
            process,
            type,
            f,
            key,
            value,
            node(members.getOrDefault("node", Json.NULL)),
            error,
            members.get("meta") instanceof Json.Obj meta ? meta : null);
    if (process != Event.NEMESIS) {
      note(event, invocation, own ? Map.of() : names.unread(), reported == null);
    }
    timeNanos = nanos;
    return event;
  }

  /** Returns whether only some events so far had timestamps, so that the others were filled in. */
  boolean inventsTimes() {
    return someHaveTimes && someLackTimes;
  }

  /** Returns the time of the last event, which the next event inherits if it has no timestamp. */
  long timeNanos() {
    return timeNanos;
  }

  Map<Integer, String> processNames() {
    return processes.byNumber();
  }

  /** Returns an ambiguity in the events so far that may affect the verdict, if there is one. */
  Optional<Doubt> doubt() {
    long values = indeterminateCount + withoutValue.size();
    return unread
        .doubt()
        .or(() -> values == 0 ? Optional.empty() : Optional.of(Doubt.ofArguments(values)));
  }

  static boolean needsArgument(String f) {
    return WITH_ARGUMENT.contains(f);
  }

  /** Tracks pending invocations, missing arguments and unrecognized members. */
  private void note(
      Event event, @Nullable Event invocation, Map<String, Json> left, boolean lacksValue) {
    boolean hasValue = !(event.value() instanceof Json.Null);
    if (event.type() == EventType.INVOKE) {
      open.put(event);
      if (lacksValue && !hasValue && needsArgument(event.f())) {
        withoutValue.add(event.process());
      }
      if (!left.isEmpty()) {
        unread.invoked(event, left);
      }
      return;
    }
    if (!withoutValue.isEmpty() && withoutValue.remove(event.process())) {
      indeterminateCount += event.type() == EventType.INFO ? 1 : 0;
      if (event.type() == EventType.OK && !hasValue && left.isEmpty()) {
        throw missing(VALUE);
      }
    }
    if (event.type() != EventType.OK) {
      return;
    }
    // Skip a repeated function: a set lookup per event would cost more than parsing.
    if (hasValue
        && !event.f().equals(lastRecognizedFunction)
        && invocation != null
        && invocation.value() instanceof Json.Null) {
      lastRecognizedFunction = event.f();
      unread.markRecognized(event.f());
    }
    if (!left.isEmpty()) {
      unread.done(event, left);
    }
  }

  private long time(Json json) {
    if (json instanceof Json.Null) {
      someLackTimes = true;
      return timeNanos;
    }
    someHaveTimes = true;
    if (json instanceof Json.Int(long nanos) && !fractions) {
      return nanos;
    }
    fractions |= json instanceof Json.Real || json instanceof Json.Decimal;
    OptionalLong nanos = TimeScale.nanos(json, fractions);
    if (nanos.isEmpty()) {
      throw expected("time", "an integer, in nanoseconds, or a date", json);
    }
    return nanos.getAsLong();
  }

  /**
   * Returns the number of a process. A process that has a non-numeric name and invokes no
   * operations is treated as the nemesis.
   */
  private int process(Json json, @Nullable EventType type) {
    if (json instanceof Json.Int(long number) && number >= 0 && number <= Integer.MAX_VALUE) {
      return processes.number((int) number);
    }
    if (json instanceof Json.Int || json instanceof Json.Real) {
      throw expected("process", "a number from 0 to 2147483647, or a name", json);
    }
    String name =
        json instanceof Json.Text(String text) ? words.apply(text) : JsonWriter.toString(json);
    if (name.equalsIgnoreCase(HistoryLines.NEMESIS)) {
      return Event.NEMESIS;
    }
    if (NUMBER.matcher(name).matches()) {
      return processes.number(Integer.parseInt(name));
    }
    boolean asks = type != null && type != EventType.INFO;
    return asks || processes.knows(name) ? processes.number(name) : Event.NEMESIS;
  }

  /**
   * Returns the process number for operation {@code id} of {@code process}. Overlapping operations
   * get separate numbers.
   */
  private int lane(int process, EventType type, Json id) {
    Map<Json, Integer> own = lanes.computeIfAbsent(process, unused -> new HashMap<>());
    if (type != EventType.INVOKE) {
      Integer lane = own.remove(id);
      return lane == null ? process : lane;
    }
    int free = process;
    for (int i = 2; open.has(free); i++) {
      free = processes.number(process + " (" + i + ")");
    }
    own.put(id, free);
    return free;
  }

  private String function(
      @Nullable Json reported,
      int process,
      EventType type,
      @Nullable Json value,
      @Nullable Event invocation) {
    if (reported instanceof Json.Text(String name)) {
      return words.apply(name);
    }
    if (reported != null && !(reported instanceof Json.Null)) {
      throw expected("f", "a string", reported);
    }
    String f = invocation != null ? invocation.f() : null;
    f = f == null && process != Event.NEMESIS ? EventWords.functionOf(type, value) : f;
    if (f == null) {
      throw missing("f");
    }
    return f;
  }

  /** Returns the value of an event in a foreign format, which may store it in other members. */
  private Json value(String f, Json value, Map<String, Json> members, @Nullable Event invocation) {
    Json old = members.get("old");
    Json next = members.get("new");
    Json whole = value;
    if (value instanceof Json.Null && old != null && next != null) {
      Json amount = names.unread().remove("amount");
      whole =
          f.equals("transfer") && amount != null
              ? new Json.Obj(Map.of()).with("from", old).with("to", next).with("amount", amount)
              : Json.array(old, next);
    }
    if (invocation != null && isRefused(members) && REFUSED.contains(Synonyms.usual(f))) {
      return Json.of(false);
    }
    Json answer = members.get("answer");
    boolean repeats =
        invocation != null && (whole instanceof Json.Null || whole.equals(invocation.value()));
    if (answer == null || !repeats) {
      return whole;
    }
    // A bare acknowledgement is not a result, but null and true are valid results of a read.
    boolean hasResult =
        needsArgument(f)
            ? !isAcknowledgement(answer)
            : !(answer instanceof Json.Text
                && isAcknowledgement(answer)
                && members.containsKey(VALUE));
    return hasResult ? EventWords.withWholeReads(answer) : whole;
  }

  private static boolean hasObject(Json value) {
    return value instanceof Json.Obj
        || (value instanceof Json.Array(List<Json> pair)
            && pair.size() == 2
            && pair.getLast() instanceof Json.Obj);
  }

  /** Converts a {@linkplain StructuredValues structured value} of the function {@code f}. */
  private Json plain(String f, EventType type, Json value, boolean hasOnlyOwnMembers) {
    writesObjects |= f.equals("write") && type == EventType.INVOKE && hasObject(value);
    if (f.equals("cas")) {
      return StructuredValues.casArgument(value);
    }
    if (!f.equals("read")) {
      return value;
    }
    String flag = hasOnlyOwnMembers ? null : StructuredValues.presenceFlag(names.unread());
    if (flag != null && Json.of(false).equals(names.unread().remove(flag))) {
      return Json.NULL;
    }
    return type == EventType.OK && !writesObjects ? StructuredValues.readResult(value) : value;
  }

  private static boolean isAcknowledgement(Json answer) {
    return answer instanceof Json.Null
        || answer.equals(Json.of(true))
        || (answer instanceof Json.Text(String word)
            && NO_ERROR.contains(word.toLowerCase(Locale.ROOT)));
  }

  /** Returns whether a write returned {@code false} although that was not the value it wrote. */
  private static boolean isDenied(String f, Json value, @Nullable Event invocation) {
    return value instanceof Json.Bool(boolean done)
        && !done
        && invocation != null
        && !value.equals(invocation.value())
        && WRITES.contains(f);
  }

  private static boolean isRefused(Map<String, Json> members) {
    return Json.of(false).equals(members.get("success"));
  }

  private static boolean isError(Json error) {
    return switch (error) {
      case Json.Null() -> false;
      case Json.Bool(boolean wrong) -> wrong;
      case Json.Text(String text) -> !NO_ERROR.contains(text.toLowerCase(Locale.ROOT));
      case Json.Int(long code) -> code != 0;
      case Json.Obj(Map<String, Json> members) -> !members.isEmpty();
      default -> true;
    };
  }

  /** Converts the error member of a completion or a nemesis event. */
  private static OperationError error(Json error, EventType type) {
    String reported = JsonWriter.toString(error);
    boolean definite = type == EventType.FAIL;
    return switch (error) {
      // Other tools write an error as a plain string, which then also serves as its code.
      case Json.Text(String word) -> new OperationError(word, word, definite);
      case Json.Obj(Map<String, Json> parts)
          when parts.get("code") instanceof Json.Text(var code) ->
          new OperationError(
              code,
              parts.get("message") instanceof Json.Text(String message) ? message : "",
              Json.of(true).equals(parts.get("definite")));
      case Json.Array(List<Json> parts)
          when !parts.isEmpty() && parts.getFirst() instanceof Json.Text(String code) ->
          new OperationError(
              code,
              parts.size() == 2 && parts.get(1) instanceof Json.Text(String message)
                  ? message
                  : reported,
              definite);
      default -> new OperationError(type.word(), reported, definite);
    };
  }

  private static @Nullable String node(Json node) {
    return switch (node) {
      case Json.Text(String text) -> text;
      case Json.Int(long number) -> Long.toString(number);
      default -> null;
    };
  }

  private static Json required(Map<String, Json> members, String member) {
    Json value = members.getOrDefault(member, Json.NULL);
    if (value instanceof Json.Null) {
      throw missing(member);
    }
    return value;
  }

  private static IllegalHistoryException missing(String member) {
    return new IllegalHistoryException(
        member,
        "member \"" + member + "\" is missing",
        REQUIRED + "; if it has another name in this file, use --member NAME=" + member);
  }

  private static IllegalHistoryException expected(String name, String what, Json found) {
    return new IllegalHistoryException(
        name, name + " is " + JsonWriter.toString(found), "it must be " + what);
  }

  /** The pending invocations, by process. */
  private static final class OpenInvocations {

    private static final int FEW = 1 << 12;

    private final @Nullable Event[] first = new @Nullable Event[FEW];
    private final Map<Integer, Event> others = new HashMap<>();

    void put(Event invocation) {
      if (invocation.process() < FEW) {
        first[invocation.process()] = invocation;
      } else {
        others.put(invocation.process(), invocation);
      }
    }

    boolean has(int process) {
      return process < FEW ? first[process] != null : others.containsKey(process);
    }

    @Nullable Event take(int process) {
      if (process < 0 || process >= FEW) {
        return others.remove(process);
      }
      Event invocation = first[process];
      first[process] = null;
      return invocation;
    }
  }
}
