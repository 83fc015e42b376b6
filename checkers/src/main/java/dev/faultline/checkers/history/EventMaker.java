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
  private final LayoutCache layouts;
  private final boolean isSuccessDeclared;
  private final Doubts doubts = new Doubts();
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

  private boolean hasNamedProcess;
  private int lastAnonymous = -1;
  private String lastFunction = "";
  private String lastUsual = "";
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
    this.layouts = new LayoutCache(members -> names.understood(members, true));
    this.isSuccessDeclared = memberMapping.containsValue(Member.SUCCESS);
    this.keys = keys;
    this.words = words;
    this.unread = new UnreadMembers(ofRecords);
  }

  /** Returns whether {@code given} has any member of an event. A line of run metadata has none. */
  boolean isEvent(Map<String, Json> given) {
    EventFields members = layouts.resolve(given);
    return Stream.of(Member.PROCESS, Member.F, Member.VALUE).anyMatch(members::has)
        || Member.TYPE.canBe(members.get(Member.TYPE));
  }

  /**
   * Builds the event with the members {@code given}.
   *
   * @throws IllegalHistoryException if they do not form a valid event
   */
  Event make(Map<String, Json> given) {
    EventFields canonical = names.canonical(given);
    return canonical == null
        ? make(layouts.resolve(given), false, given)
        : make(canonical, true, given);
  }

  /** Builds the invocation or the completion of a record whose members are already resolved. */
  Event make(EventFields members) {
    return make(members, false, Map.of());
  }

  private Event make(EventFields members, boolean own, Map<String, Json> given) {
    Json kind = members.get(Member.TYPE);
    EventType type = kind instanceof Json.Text(String word) ? EventType.named(word) : null;
    int process = process(members, type);
    if (process == Event.NEMESIS) {
      noteIfClient(members);
      type = EventType.INFO;
    } else if (type == null) {
      throw kind instanceof Json.Null
          ? missing("type")
          : expected("type", "invoke, ok, fail or info", kind);
    } else if (!own && !(members.get(Member.ID) instanceof Json.Null)) {
      process = lane(process, type, members.get(Member.ID));
    }
    long nanos = time(members.get(Member.TIME));
    Event invocation = type == EventType.INVOKE ? null : open.take(process);
    String key = keys.apply(members.get(Member.KEY));
    if (!own && invocation != null && key != null && !key.equals(invocation.key())) {
      members = names.understood(given, false); // For example, the partition that the server chose.
      key = null;
    }
    Json reported = members.find(Member.VALUE);
    Json value = reported == null ? Json.NULL : EventWords.withWholeReads(reported);
    String f = function(members.find(Member.F), process, type, reported, invocation);
    String usual = own && !hasObject(value) ? f : usual(f);
    if (!own) {
      value = value(f, value, members, invocation);
    }
    if (process != Event.NEMESIS && (!own || hasObject(value))) {
      value = plain(usual, type, value, members.unread());
    }
    Json reportedError = members.get(Member.ERROR);
    OperationError error = isError(reportedError) ? error(reportedError, type) : null;
    if (type == EventType.OK
        && (error != null
            || (!own && isFlagged(usual, members))
            || isDenied(f, value, invocation))) {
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
            node(members.get(Member.NODE)),
            error,
            members.find(Member.META) instanceof Json.Obj meta ? meta : null);
    if (process != Event.NEMESIS) {
      note(event, invocation, members.unread(), reported == null);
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

  /** After the last event, returns an ambiguity that may affect the verdict, if there is one. */
  Optional<Doubt> doubt() {
    long values = indeterminateCount + withoutValue.size();
    unread.doubt().ifPresent(doubts::add);
    if (values > 0) {
      doubts.add(Doubt.ofArguments(values));
    }
    return doubts.strongest();
  }

  /** Returns the collector to which the importer of this file reports. */
  Doubts doubts() {
    return doubts;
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
   * Returns the process of an event. If no event names one, operations must not overlap, and each
   * gets its own process so that no session order is assumed.
   */
  private int process(EventFields members, @Nullable EventType type) {
    Json named = members.get(Member.PROCESS);
    if (!(named instanceof Json.Null) && lastAnonymous < 0) {
      hasNamedProcess = true;
      return process(named, type);
    }
    boolean isPending = lastAnonymous >= 0 && open.has(lastAnonymous);
    if (!(named instanceof Json.Null)) {
      throw new IllegalHistoryException(
          "process",
          "member \"process\" is missing from the earlier events",
          "give every event a process");
    }
    if (hasNamedProcess
        || type == null
        || (isPending && type == EventType.INVOKE)
        || !(members.has(Member.F) || members.has(Member.VALUE))) {
      throw missing("process");
    }
    return isPending ? lastAnonymous : ++lastAnonymous;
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
  private Json value(String f, Json value, EventFields members, @Nullable Event invocation) {
    Json old = members.find(Member.OLD);
    Json next = members.find(Member.NEW);
    Json whole = value;
    if (value instanceof Json.Null && old != null && next != null) {
      Json amount = members.unread().remove("amount");
      whole =
          f.equals("transfer") && amount != null
              ? new Json.Obj(Map.of()).with("from", old).with("to", next).with("amount", amount)
              : Json.array(old, next);
    }
    if (invocation != null && isRefused(members) && REFUSED.contains(Synonyms.usual(f))) {
      return Json.of(false);
    }
    Json answer = members.find(Member.ANSWER);
    boolean repeats =
        invocation != null && (whole instanceof Json.Null || whole.equals(invocation.value()));
    if (answer == null || !repeats) {
      if (answer != null
          && invocation != null
          && !isAcknowledgement(answer)
          && !answer.equals(whole)
          && usual(f).equals("read")) {
        doubts.unchecked(
            "the second of two different results of a read; ignore one with --member NAME=nothing");
      }
      return whole;
    }
    // A bare acknowledgement is not a result, but null and true are valid results of a read.
    boolean hasResult =
        needsArgument(f)
            ? !isAcknowledgement(answer)
            : !(answer instanceof Json.Text
                && isAcknowledgement(answer)
                && members.has(Member.VALUE));
    return hasResult ? EventWords.withWholeReads(answer) : whole;
  }

  private static boolean hasObject(Json value) {
    return value instanceof Json.Obj
        || (value instanceof Json.Array(List<Json> pair)
            && pair.size() == 2
            && pair.getLast() instanceof Json.Obj);
  }

  /** Converts a {@linkplain StructuredValues structured value} of the function {@code f}. */
  private Json plain(String f, EventType type, Json value, Map<String, Json> others) {
    writesObjects |= f.equals("write") && type == EventType.INVOKE && hasObject(value);
    if (f.equals("cas")) {
      return StructuredValues.casArgument(value);
    }
    if (!f.equals("read")) {
      return value;
    }
    String flag = others.isEmpty() ? null : StructuredValues.presenceFlag(others);
    if (flag != null && Json.of(false).equals(others.remove(flag))) {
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

  private static boolean isRefused(EventFields members) {
    return isFlag(members.get(Member.SUCCESS), false);
  }

  /**
   * Returns whether {@code flag} is {@code expected}, written as a boolean, a string, or 0 or 1.
   */
  private static boolean isFlag(Json flag, boolean expected) {
    return (flag instanceof Json.Bool(boolean bool) && bool == expected)
        || (flag instanceof Json.Int(long number) && number == (expected ? 1 : 0))
        || (flag instanceof Json.Text(String text)
            && text.equalsIgnoreCase(String.valueOf(expected)));
  }

  /** Returns whether the flags of an {@code ok} completion say that its outcome is unknown. */
  private boolean isFlagged(String f, EventFields members) {
    if (!members.has(Member.SUCCESS) && !members.has(Member.UNKNOWN)) {
      return false;
    }
    for (Member member : List.of(Member.SUCCESS, Member.UNKNOWN)) {
      Json flag = members.get(member);
      if (!(flag instanceof Json.Null || isFlag(flag, true) || isFlag(flag, false))) {
        doubts.unchecked(
            "the flag "
                + member.word()
                + "="
                + JsonWriter.toString(flag)
                + ", which is neither true nor false");
      }
    }
    if (isFlag(members.get(Member.UNKNOWN), true)) {
      return true;
    }
    boolean failed = isRefused(members) && !REFUSED.contains(f);
    if (failed
        && f.equals("read")
        && !isSuccessDeclared
        && !(members.get(Member.ANSWER) instanceof Json.Null)) {
      doubts.unchecked(
          "the result of a read whose success flag is false; use --member NAME=success if the read failed, or --member NAME=nothing if the key was absent");
    }
    return failed;
  }

  /** Returns the canonical name of {@code f}. Consecutive events often have the same function. */
  private String usual(String f) {
    if (!f.equals(lastFunction)) {
      lastFunction = f;
      lastUsual = Synonyms.usual(f);
    }
    return lastUsual;
  }

  /** Reports an event that was taken for a fault although it has the function of a client. */
  private void noteIfClient(EventFields members) {
    String process = JsonWriter.toString(members.get(Member.PROCESS));
    if (!process.toLowerCase(Locale.ROOT).contains(HistoryLines.NEMESIS)
        && members.get(Member.F) instanceof Json.Text(String f)
        && Synonyms.names().contains(Synonyms.usual(words.apply(f)))) {
      doubts.unchecked("a " + f + " of process " + process + ", which has no event of type invoke");
    }
  }

  private static boolean isError(Json error) {
    if (error instanceof Json.Null) {
      return false;
    }
    return switch (error) {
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
    if (node instanceof Json.Text(String text)) {
      return text;
    }
    return node instanceof Json.Int(long number) ? Long.toString(number) : null;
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
