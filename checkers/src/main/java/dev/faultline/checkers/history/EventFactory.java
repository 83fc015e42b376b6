package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
 * have its result in a separate member next to the argument. Concurrent operations of one process
 * are distinguished by their {@link EventMember#ID}.
 */
final class EventFactory {

  static final String REQUIRED_MEMBERS_HINT = "process, type, f and value are required";

  private static final String VALUE = EventMember.VALUE.label();

  /** Functions that require an argument. */
  private static final Set<String> WITH_ARGUMENT =
      Set.of(
          "write cas put set append add remove enqueue push publish produce send broadcast txn"
              .split(" "));

  private static final Pattern PROCESS_NUMBER = Pattern.compile("\\d{1,9}");

  private final MemberResolver memberResolver;
  private final LayoutCache layouts;

  private final Ambiguities ambiguities;
  private final Function<Json, @Nullable String> keyNamer;
  private final UnaryOperator<String> nameNormalizer;
  private final UnrecognizedMembers unrecognized = new UnrecognizedMembers();
  private final FieldUsage usage;
  private final RunIds runIds;

  /** Sees the events whose order no index states. */
  private final EqualTimes equalTimes = new EqualTimes();

  private final OperationReader reader;
  private final ProcessNames processes = new ProcessNames();
  private final PendingInvocations pending = new PendingInvocations();

  /** Processes whose pending invocation lacks a required argument. */
  private final Set<Integer> withoutValue = new HashSet<>();

  /**
   * The process numbers assigned to concurrent operations, by original process and operation ID.
   */
  private final Map<Integer, Map<Json, Integer>> virtualProcesses = new HashMap<>();

  private boolean hasNamedProcess;
  private boolean hasInvocations;

  /** The process number last assigned to an operation that names no process, or -1. */
  private int lastAnonymousProcess = -1;

  private boolean someHaveTimes;
  private boolean someLackTimes;
  private boolean timesDecrease;

  private long timeNanos;
  private long indeterminateWithoutArgumentCount;

  /**
   * Creates a builder for the events of one file.
   *
   * @param keyNamer converts a JSON value to a key name
   * @param nameNormalizer normalizes the name of a function or process
   */
  EventFactory(
      FieldUsage usage,
      Ambiguities ambiguities,
      Function<Json, @Nullable String> keyNamer,
      UnaryOperator<String> nameNormalizer) {
    this.memberResolver = new MemberResolver(usage);
    this.layouts = new LayoutCache(members -> memberResolver.resolve(members, true));
    this.usage = usage;
    this.ambiguities = ambiguities;
    this.runIds = new RunIds(usage.mapping, ambiguities);
    this.reader = new OperationReader(usage, ambiguities);
    this.keyNamer = keyNamer;
    this.nameNormalizer = nameNormalizer;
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
  Event create(Map<String, Json> recorded) {
    Map<String, Json> rawMembers = usage.mapping.replaceValues(fromPorcupineEvent(recorded));
    EventFields canonical = memberResolver.canonical(rawMembers);
    if (canonical != null) {
      return create(canonical, true, rawMembers);
    }
    runIds.add(rawMembers);
    return create(layouts.resolve(rawMembers), false, rawMembers);
  }

  /**
   * Porcupine's events have a {@code Kind} that is true for a return, and an input or output as
   * their {@code Value}.
   */
  private static Map<String, Json> fromPorcupineEvent(Map<String, Json> members) {
    if (!(members.get("Kind") instanceof Json.Bool(boolean isReturn))) {
      return members;
    }
    Map<String, Json> event = new LinkedHashMap<>(members);
    event.put("Kind", Json.of(isReturn ? "ok" : "invoke"));
    event.put(
        isReturn ? "Output" : "Input",
        Objects.requireNonNullElse(event.remove("Value"), Json.NULL));
    return event;
  }

  private Event create(EventFields members, boolean hasNativeLayout, Map<String, Json> rawMembers) {
    Json kind = members.get(EventMember.TYPE);
    EventType type = kind instanceof Json.Text(String text) ? EventType.fromLabel(text) : null;
    ReportedOutcome word = type == null ? ReportedOutcome.of(kind) : null;
    if (word != null) {
      type = word == ReportedOutcome.INVOKED ? EventType.INVOKE : EventType.OK;
    }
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
    Json time =
        members.get(
            members.has(EventMember.TIME)
                ? EventMember.TIME
                : type == EventType.INVOKE ? EventMember.CALL : EventMember.RETURN);
    boolean isUntimedMarker =
        process == Event.NEMESIS && someHaveTimes && time instanceof Json.Null;
    long nanos = isUntimedMarker ? timeNanos : parseOrInheritTimeNanos(time);
    timesDecrease |= nanos < timeNanos;
    Event invocation = type == EventType.INVOKE ? null : pending.remove(process);
    String key = keyNamer.apply(members.get(EventMember.KEY));
    if (!hasNativeLayout && invocation != null && key != null && !key.equals(invocation.key())) {
      members =
          memberResolver.resolve(
              rawMembers, false); // For example, the partition that the server chose.
      key = null;
    }
    Json reported = members.find(EventMember.VALUE);

    String f = parseOrInferFunction(members, process, type, reported, invocation);
    RecordedFunction function = usage.function(f);
    Json value =
        process == Event.NEMESIS
            ? members.get(EventMember.VALUE)
            : reader.value(function, members, type == EventType.INVOKE);
    OperationError error = OperationReader.error(members.get(EventMember.ERROR), type);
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
      hasInvocations |= type == EventType.INVOKE;
      if (type != EventType.INVOKE) {
        event =
            reader.complete(
                event, invocation == null ? Json.NULL : invocation.value(), function, members);
      }
      if (!hasInvocations && members.has(EventMember.CALL)) {
        ambiguities.addUnchecked(
            "the time \""
                + usage.nameOf(EventMember.CALL)
                + "\"; write records of whole operations as JSON, without other events");
      }
      if (!members.has(EventMember.INDEX) && nanos != 0) {
        equalTimes.add(event, process);
      }
      unrecognized.add(event, function, members.unrecognized());
      track(event, members.unrecognized(), reported == null);
    } else {
      members.unrecognized().keySet().forEach(name -> usage.add(name, EventMember.IGNORED));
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
    reader.finish();
    if (hasPartialTimes() && timesDecrease) {
      ambiguities.addUnchecked(
          "times that go backwards, and that some events lack; to trust the order of the file, use --member "
              + usage.nameOf(EventMember.TIME)
              + "=nothing");
    }
    unrecognized
        .ambiguity(usage, someHaveTimes && hasInvocations)
        .ifPresent(ambiguities::replaceWith);
    if (missingArguments > 0) {
      ambiguities.add(Doubt.ofMissingArguments(missingArguments));
    }
    boolean hasUncertainOrder = equalTimes.ordersClients() && !timesDecrease && !someLackTimes;
    return ambiguities
        .strongest()
        .or(() -> hasUncertainOrder ? Optional.of(EqualTimes.DOUBT_OF_LINES) : Optional.empty());
  }

  /** Returns the collector to which the importer of this file reports. */
  Ambiguities ambiguities() {
    return ambiguities;
  }

  /** Reads what an export has recorded about the whole history, if {@code members} have it. */
  void readExported(Map<String, Json> members) {
    ambiguities.readLine(members);
    usage.readInitialState(members);
  }

  static boolean needsArgument(String f) {
    return WITH_ARGUMENT.contains(f);
  }

  /** Tracks pending invocations and missing arguments. */
  private void track(Event event, Map<String, Json> unrecognizedMembers, boolean lacksValue) {
    boolean hasValue = !(event.value() instanceof Json.Null);
    if (event.type() == EventType.INVOKE) {
      pending.put(event);
      if (lacksValue && !hasValue && needsArgument(event.f())) {
        withoutValue.add(event.process());
      }

      return;
    }
    if (!withoutValue.isEmpty() && withoutValue.remove(event.process())) {
      indeterminateWithoutArgumentCount += event.type() == EventType.INFO ? 1 : 0;
      if (event.type() == EventType.OK && !hasValue && unrecognizedMembers.isEmpty()) {
        throw missingMemberError(VALUE);
      }
    }
  }

  private long parseOrInheritTimeNanos(Json json) {
    if (json instanceof Json.Null) {
      someLackTimes = true;
      return timeNanos;
    }
    usage.hasUnscaledTimes |=
        someHaveTimes && !usage.hasFractionalTimes && TimeScale.hasFraction(json);
    someHaveTimes = true;
    if (json instanceof Json.Int(long nanos) && !usage.hasFractionalTimes) {
      return nanos;
    }
    usage.hasFractionalTimes |= TimeScale.hasFraction(json);
    OptionalLong nanos = usage.parseTime(json);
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
    if (type == EventType.INFO && hasNamedProcess && isMarker(members)) {
      return Event.NEMESIS;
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
   * Returns whether an event without a process only marks a moment, such as the start of a phase.
   */
  private static boolean isMarker(EventFields members) {
    return Stream.of(EventMember.KEY, EventMember.VALUE, EventMember.ERROR)
        .allMatch(each -> members.get(each) instanceof Json.Null);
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
      EventFields members,
      int process,
      EventType type,
      @Nullable Json value,
      @Nullable Event invocation) {
    Json reported = members.find(EventMember.F);
    if (reported instanceof Json.Int(long number) && usage.mapping.isVerbatim()) {
      return Long.toString(number);
    }
    if (reported instanceof Json.Text(String name)) {
      return nameNormalizer.apply(name);
    }
    if (reported != null && !(reported instanceof Json.Null)) {
      throw invalidMemberError("f", "a string", reported);
    }
    String f = invocation != null ? invocation.f() : null;
    if (f == null) {
      f =
          process != Event.NEMESIS
              ? EventSyntax.functionOf(type, value)
              : members.has(EventMember.PROCESS) ? null : "marker";
    }
    if (f == null) {
      rejectNumberedFunction(members);
      throw missingMemberError("f");
    }
    return f;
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

  static void rejectNumberedFunction(EventFields members) {
    members
        .unrecognized()
        .forEach((name, value) -> {
          if (value instanceof Json.Int && EventMember.F.rank(name) >= 0) {
            throw new IllegalHistoryException(
                name,
                "the number \"" + name + "\" does not name an operation",
                "name each one, as in --member %s:0=get,%s:1=put".formatted(name, name));
          }
        });
  }

  static @Nullable String parseNodeName(Json node) {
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
            + member
            + (member.equals("type")
                ? "; for one record per operation, name its times with --member NAME=call,NAME=return"
                : ""));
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
