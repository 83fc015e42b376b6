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
 * of one process are distinguished by their {@link EventMember#ID}.
 */
final class EventFactory {

  static final String REQUIRED_MEMBERS_HINT = "process, type, f and value are required";

  private static final String VALUE = EventMember.VALUE.label();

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
  private static final List<String> REJECTABLE_FUNCTIONS = List.of("cas", "acquire");

  private static final List<String> NO_ERROR_TEXTS =
      List.of("", "null", "nil", "none", "ok", "<nil>");

  private static final Pattern PROCESS_NUMBER = Pattern.compile("\\d{1,9}");

  private final MemberResolver memberResolver;
  private final LayoutCache layouts;
  private final boolean userMappedSuccessMember;
  private final Ambiguities ambiguities = new Ambiguities();
  private final Function<Json, @Nullable String> keyNamer;
  private final UnaryOperator<String> nameNormalizer;
  private final UnrecognizedMembers unrecognized;
  private final ProcessNames processes = new ProcessNames();
  private final PendingInvocations pending = new PendingInvocations();

  /** Processes whose pending invocation lacks a required argument. */
  private final Set<Integer> withoutValue = new HashSet<>();

  /**
   * The process numbers assigned to concurrent operations, by original process and operation ID.
   */
  private final Map<Integer, Map<Json, Integer>> virtualProcesses = new HashMap<>();

  /** Whether objects were written, so that one which a read returns may be the stored value. */
  private boolean writesObjects;

  private boolean hasNamedProcess;

  /** The process number last assigned to an operation that names no process, or -1. */
  private int lastAnonymousProcess = -1;

  private String lastFunction = "";
  private String lastCanonicalFunction = "";
  private boolean someHaveTimes;
  private boolean someLackTimes;
  private boolean hasFractionalTimes;
  private long timeNanos;
  private long indeterminateWithoutArgumentCount;
  private @Nullable String lastRecognizedFunction;

  /**
   * Creates a builder for the events of one file.
   *
   * @param memberMapping the user's mapping from member names to meanings
   * @param keyNamer converts a JSON value to a key name
   * @param nameNormalizer normalizes the name of a function or process
   * @param fromRecords whether an invocation and its completion come from one record, and so have
   *     the same members
   */
  EventFactory(
      Map<String, EventMember> memberMapping,
      Function<Json, @Nullable String> keyNamer,
      UnaryOperator<String> nameNormalizer,
      boolean fromRecords) {
    this.memberResolver = new MemberResolver(memberMapping);
    this.layouts = new LayoutCache(members -> memberResolver.resolve(members, true));
    this.userMappedSuccessMember = memberMapping.containsValue(EventMember.SUCCESS);
    this.keyNamer = keyNamer;
    this.nameNormalizer = nameNormalizer;
    this.unrecognized = new UnrecognizedMembers(fromRecords);
  }

  /**
   * Returns whether {@code rawMembers} has any member of an event. A line of run metadata has none.
   */
  boolean isEvent(Map<String, Json> rawMembers) {
    EventFields members = layouts.resolve(rawMembers);
    return Stream.of(EventMember.PROCESS, EventMember.F, EventMember.VALUE).anyMatch(members::has)
        || EventMember.TYPE.accepts(members.get(EventMember.TYPE));
  }

  /**
   * Builds the event with the members {@code rawMembers}.
   *
   * @throws IllegalHistoryException if they do not form a valid event
   */
  Event create(Map<String, Json> rawMembers) {
    EventFields canonical = memberResolver.canonical(rawMembers);
    return canonical == null
        ? create(layouts.resolve(rawMembers), false, rawMembers)
        : create(canonical, true, rawMembers);
  }

  /** Builds the invocation or the completion of a record whose members are already resolved. */
  Event create(EventFields members) {
    return create(members, false, Map.of());
  }

  private Event create(EventFields members, boolean hasNativeLayout, Map<String, Json> rawMembers) {
    Json kind = members.get(EventMember.TYPE);
    EventType type = kind instanceof Json.Text(String text) ? EventType.fromLabel(text) : null;
    int process = process(members, type);
    if (process == Event.NEMESIS) {
      reportIfClient(members);
      type = EventType.INFO;
    } else if (type == null) {
      throw kind instanceof Json.Null
          ? missingMemberError("type")
          : invalidMemberError("type", "invoke, ok, fail or info", kind);
    } else if (!hasNativeLayout && !(members.get(EventMember.ID) instanceof Json.Null)) {
      process = virtualProcess(process, type, members.get(EventMember.ID));
    }
    long nanos = parseOrInheritTimeNanos(members.get(EventMember.TIME));
    Event invocation = type == EventType.INVOKE ? null : pending.remove(process);
    String key = keyNamer.apply(members.get(EventMember.KEY));
    if (!hasNativeLayout && invocation != null && key != null && !key.equals(invocation.key())) {
      members =
          memberResolver.resolve(
              rawMembers, false); // For example, the partition that the server chose.
      key = null;
    }
    Json reported = members.find(EventMember.VALUE);
    Json value = reported == null ? Json.NULL : EventSyntax.padShortReads(reported);
    String f =
        parseOrInferFunction(members.find(EventMember.F), process, type, reported, invocation);
    String canonicalFunction =
        hasNativeLayout && !isObjectOrKeyObjectPair(value) ? f : canonicalFunction(f);
    if (!hasNativeLayout) {
      value = value(f, value, members, invocation);
    }
    if (process != Event.NEMESIS && (!hasNativeLayout || isObjectOrKeyObjectPair(value))) {
      value = unwrap(canonicalFunction, type, value, members.unrecognized());
    }
    Json reportedError = members.get(EventMember.ERROR);
    OperationError error = isError(reportedError) ? error(reportedError, type) : null;
    if (type == EventType.OK
        && (error != null
            || (!hasNativeLayout && isFlaggedIndeterminate(canonicalFunction, members))
            || writeReturnedFalse(f, value, invocation))) {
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
            parseNodeName(members.get(EventMember.NODE)),
            error,
            members.find(EventMember.META) instanceof Json.Obj meta ? meta : null);
    if (process != Event.NEMESIS) {
      track(event, invocation, members.unrecognized(), reported == null);
    }
    timeNanos = nanos;
    return event;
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
    unrecognized.ambiguity().ifPresent(ambiguities::add);
    if (missingArguments > 0) {
      ambiguities.add(Doubt.ofMissingArguments(missingArguments));
    }
    return ambiguities.strongest();
  }

  /** Returns the collector to which the importer of this file reports. */
  Ambiguities ambiguities() {
    return ambiguities;
  }

  static boolean needsArgument(String f) {
    return WITH_ARGUMENT.contains(f);
  }

  /** Tracks pending invocations, missing arguments and unrecognized members. */
  private void track(
      Event event,
      @Nullable Event invocation,
      Map<String, Json> unrecognizedMembers,
      boolean lacksValue) {
    boolean hasValue = !(event.value() instanceof Json.Null);
    if (event.type() == EventType.INVOKE) {
      pending.put(event);
      if (lacksValue && !hasValue && needsArgument(event.f())) {
        withoutValue.add(event.process());
      }
      if (!unrecognizedMembers.isEmpty()) {
        unrecognized.onInvocation(event, unrecognizedMembers);
      }
      return;
    }
    if (!withoutValue.isEmpty() && withoutValue.remove(event.process())) {
      indeterminateWithoutArgumentCount += event.type() == EventType.INFO ? 1 : 0;
      if (event.type() == EventType.OK && !hasValue && unrecognizedMembers.isEmpty()) {
        throw missingMemberError(VALUE);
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
      unrecognized.markRecognized(event.f());
    }
    if (!unrecognizedMembers.isEmpty()) {
      unrecognized.onCompletion(event, unrecognizedMembers);
    }
  }

  private long parseOrInheritTimeNanos(Json json) {
    if (json instanceof Json.Null) {
      someLackTimes = true;
      return timeNanos;
    }
    someHaveTimes = true;
    if (json instanceof Json.Int(long nanos) && !hasFractionalTimes) {
      return nanos;
    }
    hasFractionalTimes |= json instanceof Json.Real || json instanceof Json.Decimal;
    OptionalLong nanos = TimeScale.toNanos(json, hasFractionalTimes);
    if (nanos.isEmpty()) {
      throw invalidMemberError("time", "an integer, in nanoseconds, or a date", json);
    }
    return nanos.getAsLong();
  }

  /**
   * Returns the process of an event. If no event names one, operations must not overlap, and each
   * gets its own process so that no session order is assumed.
   */
  private int process(EventFields members, @Nullable EventType type) {
    Json named = members.get(EventMember.PROCESS);
    if (!(named instanceof Json.Null) && lastAnonymousProcess < 0) {
      hasNamedProcess = true;
      return process(named, type);
    }
    boolean isPending = lastAnonymousProcess >= 0 && pending.has(lastAnonymousProcess);
    if (!(named instanceof Json.Null)) {
      throw new IllegalHistoryException(
          "process",
          "member \"process\" is missing from the earlier events",
          "give every event a process");
    }
    if (hasNamedProcess
        || type == null
        || (isPending && type == EventType.INVOKE)
        || !(members.has(EventMember.F) || members.has(EventMember.VALUE))) {
      throw missingMemberError("process");
    }
    return isPending ? lastAnonymousProcess : ++lastAnonymousProcess;
  }

  /**
   * Returns the number of a process. A process that has a non-numeric name and invokes no
   * operations is treated as the nemesis.
   */
  private int process(Json json, @Nullable EventType type) {
    if (json instanceof Json.Int(long number) && number >= 0 && number <= Integer.MAX_VALUE) {
      return processes.getOrAssignNumber((int) number);
    }
    if (json instanceof Json.Int || json instanceof Json.Real) {
      throw invalidMemberError("process", "a number from 0 to 2147483647, or a name", json);
    }
    String name =
        json instanceof Json.Text(String text)
            ? nameNormalizer.apply(text)
            : JsonWriter.toString(json);
    if (name.equalsIgnoreCase(HistoryLines.NEMESIS)) {
      return Event.NEMESIS;
    }
    if (PROCESS_NUMBER.matcher(name).matches()) {
      return processes.getOrAssignNumber(Integer.parseInt(name));
    }
    boolean isClientEvent = type != null && type != EventType.INFO;
    return isClientEvent || processes.contains(name)
        ? processes.getOrAssignNumber(name)
        : Event.NEMESIS;
  }

  /**
   * Returns the process number for operation {@code id} of {@code process}. Overlapping operations
   * get separate numbers.
   */
  private int virtualProcess(int process, EventType type, Json id) {
    Map<Json, Integer> byId = virtualProcesses.computeIfAbsent(process, unused -> new HashMap<>());
    if (type != EventType.INVOKE) {
      Integer virtualProcess = byId.remove(id);
      return virtualProcess == null ? process : virtualProcess;
    }
    int free = process;
    for (int i = 2; pending.has(free); i++) {
      free = processes.getOrAssignNumber(process + " (" + i + ")");
    }
    byId.put(id, free);
    return free;
  }

  private String parseOrInferFunction(
      @Nullable Json reported,
      int process,
      EventType type,
      @Nullable Json value,
      @Nullable Event invocation) {
    if (reported instanceof Json.Text(String name)) {
      return nameNormalizer.apply(name);
    }
    if (reported != null && !(reported instanceof Json.Null)) {
      throw invalidMemberError("f", "a string", reported);
    }
    String f = invocation != null ? invocation.f() : null;
    f = f == null && process != Event.NEMESIS ? EventSyntax.functionOf(type, value) : f;
    if (f == null) {
      throw missingMemberError("f");
    }
    return f;
  }

  /** Returns the value of an event in a foreign format, which may store it in other members. */
  private Json value(String f, Json value, EventFields members, @Nullable Event invocation) {
    Json old = members.find(EventMember.OLD);
    Json next = members.find(EventMember.NEW);
    Json combined = value;
    if (value instanceof Json.Null && old != null && next != null) {
      Json amount = members.unrecognized().remove("amount");
      combined =
          f.equals("transfer") && amount != null
              ? new Json.Obj(Map.of()).with("from", old).with("to", next).with("amount", amount)
              : Json.array(old, next);
    }
    if (invocation != null
        && hasFailureFlag(members)
        && REJECTABLE_FUNCTIONS.contains(Synonyms.canonical(f))) {
      return Json.of(false);
    }
    Json result = members.find(EventMember.RESULT);
    boolean repeats =
        invocation != null
            && (combined instanceof Json.Null || combined.equals(invocation.value()));
    if (result == null || !repeats) {
      if (result != null
          && invocation != null
          && !isBareAcknowledgement(result)
          && !result.equals(combined)
          && canonicalFunction(f).equals("read")) {
        ambiguities.addUnchecked(
            "the second of two different results of a read; ignore one with --member NAME=nothing");
      }
      return combined;
    }
    // A bare acknowledgement is not a result, but null and true are valid results of a read.
    boolean hasResult =
        needsArgument(f)
            ? !isBareAcknowledgement(result)
            : !(result instanceof Json.Text
                && isBareAcknowledgement(result)
                && members.has(EventMember.VALUE));
    return hasResult ? EventSyntax.padShortReads(result) : combined;
  }

  private static boolean isObjectOrKeyObjectPair(Json value) {
    return value instanceof Json.Obj
        || (value instanceof Json.Array(List<Json> pair)
            && pair.size() == 2
            && pair.getLast() instanceof Json.Obj);
  }

  /** Converts a {@linkplain StructuredValues structured value} of the function {@code f}. */
  private Json unwrap(String f, EventType type, Json value, Map<String, Json> unrecognizedMembers) {
    writesObjects |=
        f.equals("write") && type == EventType.INVOKE && isObjectOrKeyObjectPair(value);
    if (f.equals("cas")) {
      return StructuredValues.casArgument(value);
    }
    if (!f.equals("read")) {
      return value;
    }
    String flag =
        unrecognizedMembers.isEmpty() ? null : StructuredValues.presenceFlag(unrecognizedMembers);
    if (flag != null && Json.of(false).equals(unrecognizedMembers.remove(flag))) {
      return Json.NULL;
    }
    return type == EventType.OK && !writesObjects ? StructuredValues.readResult(value) : value;
  }

  private static boolean isBareAcknowledgement(Json result) {
    return result instanceof Json.Null
        || result.equals(Json.of(true))
        || (result instanceof Json.Text(String text)
            && NO_ERROR_TEXTS.contains(text.toLowerCase(Locale.ROOT)));
  }

  /** Returns whether a write returned {@code false} although that was not the value it wrote. */
  private static boolean writeReturnedFalse(String f, Json value, @Nullable Event invocation) {
    return value instanceof Json.Bool(boolean done)
        && !done
        && invocation != null
        && !value.equals(invocation.value())
        && WRITES.contains(f);
  }

  private static boolean hasFailureFlag(EventFields members) {
    return isFlag(members.get(EventMember.SUCCESS), false);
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

  /** Returns whether the flags of an {@code ok} completion indicate that its outcome is unknown. */
  private boolean isFlaggedIndeterminate(String f, EventFields members) {
    if (!members.has(EventMember.SUCCESS) && !members.has(EventMember.UNKNOWN)) {
      return false;
    }
    for (EventMember member : List.of(EventMember.SUCCESS, EventMember.UNKNOWN)) {
      Json flag = members.get(member);
      if (!(flag instanceof Json.Null || isFlag(flag, true) || isFlag(flag, false))) {
        ambiguities.addUnchecked(
            "the flag "
                + member.label()
                + "="
                + JsonWriter.toString(flag)
                + ", which is neither true nor false");
      }
    }
    if (isFlag(members.get(EventMember.UNKNOWN), true)) {
      return true;
    }
    boolean failed = hasFailureFlag(members) && !REJECTABLE_FUNCTIONS.contains(f);
    if (failed
        && f.equals("read")
        && !userMappedSuccessMember
        && !(members.get(EventMember.RESULT) instanceof Json.Null)) {
      ambiguities.addUnchecked(
          "the result of a read whose success flag is false; use --member NAME=success if the read failed, or --member NAME=nothing if the key was absent");
    }
    return failed;
  }

  /** Returns the canonical name of {@code f}. Consecutive events often have the same function. */
  private String canonicalFunction(String f) {
    if (!f.equals(lastFunction)) {
      lastFunction = f;
      lastCanonicalFunction = Synonyms.canonical(f);
    }
    return lastCanonicalFunction;
  }

  /** Reports an event that was taken for a fault although it has the function of a client. */
  private void reportIfClient(EventFields members) {
    String process = JsonWriter.toString(members.get(EventMember.PROCESS));
    if (!process.toLowerCase(Locale.ROOT).contains(HistoryLines.NEMESIS)
        && members.get(EventMember.F) instanceof Json.Text(String f)
        && Synonyms.names().contains(Synonyms.canonical(nameNormalizer.apply(f)))) {
      ambiguities.addUnchecked(
          "a " + f + " of process " + process + ", which has no event of type invoke");
    }
  }

  private static boolean isError(Json error) {
    if (error instanceof Json.Null) {
      return false;
    }
    return switch (error) {
      case Json.Bool(boolean failed) -> failed;
      case Json.Text(String text) -> !NO_ERROR_TEXTS.contains(text.toLowerCase(Locale.ROOT));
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
      case Json.Text(String text) -> new OperationError(text, text, definite);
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

  private static @Nullable String parseNodeName(Json node) {
    if (node instanceof Json.Text(String text)) {
      return text;
    }
    return node instanceof Json.Int(long number) ? Long.toString(number) : null;
  }

  private static IllegalHistoryException missingMemberError(String member) {
    return new IllegalHistoryException(
        member,
        "member \"" + member + "\" is missing",
        REQUIRED_MEMBERS_HINT
            + "; if it has another name in this file, use --member NAME="
            + member);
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
