package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Reads histories that have one record per operation, with its call and return times, as in
 * Porcupine:
 *
 * <pre>{@code
 * {"ClientId":1,"Input":{"op":"write","key":"x","value":3},"Call":1200,"Output":null,"Return":1900}
 * }</pre>
 *
 * <p>Only the timestamps determine the order, and member names are case-insensitive. Porcupine
 * leaves the input and output types to its user. This class supports those of {@linkplain
 * EtcdRecord etcd's robustness tests}, and objects with a function, a key and a value. An operation
 * whose return time is missing, -1, 0 (Go's zero value) or {@code Long.MAX_VALUE} never returned.
 * Overlapping operations of one client are assigned separate processes.
 */
final class OperationRecords {

  /** The invocation and completion of an operation, before their process and times are assigned. */
  record EventPair(Event invocation, Event completion) {}

  private final OperationTimeline timeline = new OperationTimeline();
  private final JsonReader json = new JsonReader();
  private final Map<String, RecordedFunction> functions = new HashMap<>();
  private final MemberResolver memberResolver;
  private final LayoutCache layouts;
  private final FieldUsage usage;
  private final Ambiguities ambiguities = new Ambiguities();
  private final JsonKeys keys = new JsonKeys(ambiguities);
  private final UnrecognizedMembers unrecognized = new UnrecognizedMembers();
  private final OperationReader reader;
  private final EtcdRecord etcd;
  private final RunIds runIds;

  private boolean hasReturnTimes;

  private OperationRecords(FieldUsage usage) {
    memberResolver = new MemberResolver(usage);
    layouts = new LayoutCache(this::resolveRecordMembers);
    this.usage = usage;
    reader = new OperationReader(usage, ambiguities);
    runIds = new RunIds(usage.mapping, ambiguities);
    etcd =
        new EtcdRecord(
            ambiguities, name -> usage.mapping.meanings().get(name) == EventMember.IGNORED);
  }

  /**
   * Reads the history in {@code file}, or returns empty if its first object is not an operation
   * record.
   */
  static Optional<History> read(Path file, Optional<EventOrder> order, FieldUsage usage)
      throws IOException {
    return new OperationRecords(usage).readAll(file, order);
  }

  private Optional<History> readAll(Path file, Optional<EventOrder> order) throws IOException {
    try (HistoryInput in = HistoryReader.open(file)) {
      LineInput objects = new LineInput(in);
      boolean found = objects.nextObject(file);
      if (found && isHeader(objects)) {
        found = objects.nextObject(file);
      }
      if (!found || !isRecord(objects)) {
        return Optional.empty();
      }
      for (; found; found = objects.nextObject(file)) {
        try {
          Map<String, Json> record = parse(objects);
          runIds.add(record);
          if (!add(layouts.resolve(record))) {
            usage.hasFractionalTimes = true;
            return new OperationRecords(usage).readAll(file, order);
          }
        } catch (SyntaxException e) {
          throw objects.malformed(file, e, "each event must be a JSON object");
        } catch (IllegalHistoryException e) {
          throw objects.malformed(file, 1, 1, e.problem(), e.remedy());
        }
      }
      return Optional.of(buildHistory(file, order, objects.isTruncated() || in.isTruncated()));
    }
  }

  private History buildHistory(Path file, Optional<EventOrder> order, boolean truncated)
      throws HistoryFormatException {
    if (truncated) {
      ambiguities.add(Ambiguities.TRUNCATED);
    }
    reader.finish();
    String call = usage.nameOf(EventMember.CALL);
    String end = usage.nameOf(EventMember.RETURN);
    if (TimeScale.nameDifferentUnits(call, end)) {
      ambiguities.add(
          new Doubt(
              "%s and %s have different units; use one".formatted(call, end), /* ofValid= */ true));
    }
    if (order.isEmpty() && timeline.seemsToHaveTwoClocks()) {
      ambiguities.add(
          new Doubt(
              "%s and %s seem to come from different clocks; use one, or trust them with --ordered-by time"
                  .formatted(call, end),
              /* ofValid= */ true));
    }
    unrecognized.ambiguity(usage, hasReturnTimes).ifPresent(ambiguities::replaceWith);
    Doubt ambiguity = ambiguities.strongest().orElse(null);
    boolean keepsClientOrder = !order.equals(Optional.of(EventOrder.TIME));
    HistoryBuilder builder = new HistoryBuilder();
    boolean hasTwoOrders =
        timeline.forEachEvent(keepsClientOrder, builder::append) && order.isEmpty();
    History history = builder.build(truncated, null, Map.copyOf(timeline.processNames), ambiguity);
    if (!usage.mapping.isVerbatim() && IndependentKeys.areEmbeddedIn(history)) {
      List<LocatedEvent> events = new ArrayList<>();
      boolean unused =
          timeline.forEachEvent(
              keepsClientOrder, event -> events.add(new LocatedEvent(event, 1, 1)));
      Doubt doubt = ambiguity == null && hasTwoOrders ? EqualTimes.DOUBT : ambiguity;
      return HistoryImport.ofJson(
          file, events, truncated, timeline.processNames, doubt, Optional.empty());
    }
    if (!hasTwoOrders) {
      return history;
    }
    HistoryBuilder concurrent = new HistoryBuilder();
    boolean unused = timeline.forEachEvent(/* keepsClientOrder= */ false, concurrent::append);
    OtherOrder inClientOrder =
        OtherOrder.ofClients(
            history, "record finer times, or choose with --ordered-by time or --ordered-by file");
    return concurrent.build(truncated, inClientOrder, timeline.processNames, ambiguity);
  }

  private Map<String, Json> parse(LineInput object) {
    json.reset(object.bytes(), 0, object.length());
    return usage.mapping.replaceValues(json.readMembers());
  }

  private boolean isHeader(LineInput object) {
    return tryResolve(object)
        .filter(members ->
            Stream.of(EventMember.PROCESS, EventMember.KEY, EventMember.VALUE, EventMember.RETURN)
                .noneMatch(members::has))
        .isPresent();
  }

  private boolean isRecord(LineInput object) {
    return tryResolve(object)
        .filter(members ->
            members.has(EventMember.CALL)
                && ReportedOutcome.of(members.get(EventMember.TYPE)) != ReportedOutcome.INVOKED)
        .isPresent();
  }

  private Optional<EventFields> tryResolve(LineInput object) {
    try {
      return Optional.of(
          new MemberResolver(new FieldUsage(usage.mapping)).resolve(parse(object), true));
    } catch (SyntaxException unused) {
      return Optional.empty(); // The event parser will report the error.
    }
  }

  private EventFields resolveRecordMembers(Map<String, Json> record) {
    Map<String, Json> rawMembers = new LinkedHashMap<>(record);
    Json input = removeIgnoringCase(rawMembers, "input");
    Json output = removeIgnoringCase(rawMembers, "output");
    if (!EtcdRecord.isRequest(input)) {
      EventFields members = memberResolver.resolve(record, true);
      if (input instanceof Json.Text && !members.has(EventMember.F)) {
        members.put(EventMember.F, input);
        members.put(EventMember.VALUE, null);
      }
      Stream<String> inputNames =
          input instanceof Json.Obj(Map<String, Json> parts)
              ? parts.keySet().stream()
              : record.keySet().stream().filter(name -> name.matches("(?i)(input|arg|param).*"));
      if (inputNames.anyMatch(name -> EventMember.VALUE.rank(name) >= 0)) {
        members.putIfAbsent(
            EventMember.RESULT, Json.NULL); // The input must not be mistaken for the result.
      }
      return members;
    }
    EventFields members = memberResolver.resolve(rawMembers, true);
    members.put(EventMember.VALUE, input);
    members.put(EventMember.RESULT, output);
    return members;
  }

  /**
   * Adds a record. Returns false if its times show that the file must be read again with fractional
   * times.
   */
  private boolean add(EventFields members) {
    Json called = members.find(EventMember.CALL);
    if (called == null) {
      throw malformed("the operation has no Call", "give the time of its invocation");
    }
    Json returned = members.get(EventMember.RETURN);
    if (!usage.hasFractionalTimes
        && (TimeScale.hasFraction(called) || TimeScale.hasFraction(returned))) {
      return false;
    }
    long call = parseTimeOrThrow("Call", called);
    boolean isPending = isPending(members);
    long end = isPending ? OperationTimeline.NEVER : parseTimeOrThrow("Return", returned);
    if (end < call) {
      throw malformed(
          "the operation returned at " + end + ", before its call at " + call,
          "take both times from one monotonic clock, or name them with --member NAME=call,NAME=return");
    }
    Json input = members.get(EventMember.VALUE);
    hasReturnTimes |= !isPending;
    EventPair pair =
        EtcdRecord.isRequest(input) && !usage.mapping.isVerbatim()
            ? etcd.toEvents(input, members.get(EventMember.RESULT))
            : toEvents(members);
    if (pair != null) {
      timeline.add(members.get(EventMember.PROCESS), call, end, pair);
    }
    return true;
  }

  /** Returns whether {@code members} are those of a record whose return time means no response. */
  static boolean isPending(EventFields members) {
    Json returned = members.get(EventMember.RETURN);
    if (returned instanceof Json.Int(long time) && (time == -1 || time == 0)) {
      // A clock with negative times can also show these values.
      return TimeScale.toNanos(members.get(EventMember.CALL), /* hasFractionalTimes= */ false)
              .orElse(time)
          > time;
    }
    return members.has(EventMember.CALL)
        && (returned instanceof Json.Null
            || (returned instanceof Json.Int(long time) && time == Long.MAX_VALUE));
  }

  private static Json removeIgnoringCase(Map<String, Json> members, String name) {
    for (String each : members.keySet()) {
      if (each.equalsIgnoreCase(name)) {
        Json value = members.get(each);
        members.remove(each);
        return value == null ? Json.NULL : value;
      }
    }
    return Json.NULL;
  }

  private long parseTimeOrThrow(String member, Json time) {
    OptionalLong nanos = usage.parseTime(time);
    if (nanos.isEmpty()) {
      throw malformed(
          member + " is " + JsonWriter.toString(time), "it must be a time, such as an integer");
    }
    return nanos.getAsLong();
  }

  /** Splits a record into an invocation and a completion. */
  private EventPair toEvents(EventFields members) {
    RecordedFunction function = functionOf(members);
    Json value = reader.value(function, members, true);
    boolean isVerbatim = usage.mapping.isVerbatim();
    boolean isResult =
        !members.has(EventMember.RESULT) || reader.hasOutcomeAsResult(function, members);
    boolean isPlaceholder =
        members.has(EventMember.KEY) ? StructuredValues.isZero(value) : value.equals(Json.of(""));
    Json argument =
        function.role == RecordedFunction.Role.READ && !isVerbatim && (isResult || isPlaceholder)
            ? Json.NULL
            : value;
    if ((function.role == RecordedFunction.Role.WRITE || function.name.equals("add"))
        && !members.has(EventMember.VALUE)
        && value instanceof Json.Null) {
      ambiguities.add(
          new Doubt(
              "a " + function.name + " has no value; name its member with --member NAME=value",
              true));
    }
    String key = keys.name(members.get(EventMember.KEY));
    Event completion =
        reader.complete(
            new Event(
                0,
                0,
                EventType.OK,
                function.name,
                key,
                value,
                EventFactory.parseNodeName(members.get(EventMember.NODE)),
                OperationReader.error(members.get(EventMember.ERROR), EventType.OK),
                members.find(EventMember.META) instanceof Json.Obj meta ? meta : null),
            argument,
            function,
            members);
    unrecognized.add(completion, function, members.unrecognized());
    if (completion.type() == EventType.INFO) {
      unrecognized.addPossibleArguments(members.unrecognized());
    }
    boolean isRefused =
        !isVerbatim
            && function.canonical.equals("cas")
            && completion.type() == EventType.OK
            && completion.value().equals(Json.of(false));
    return new EventPair(
        Event.invoke(0, function.name, key, argument),
        isRefused ? OperationReader.refused(completion, argument) : completion);
  }

  private RecordedFunction functionOf(EventFields members) {
    if (usage.mapping.isVerbatim()) {
      return usage.function(
          Objects.requireNonNullElse(IndependentKeys.name(members.get(EventMember.F)), "call"));
    }
    String name =
        members.get(EventMember.F) instanceof Json.Text(String reported)
            ? reported
            : members.has(EventMember.F)
                ? null
                : EventSyntax.functionOf(EventType.INVOKE, members.find(EventMember.VALUE));
    if (name == null) {
      EventFactory.rejectNumberedFunction(members);
      throw malformed(
          "the input does not name an operation",
          "expected an input such as {\"op\":\"write\",\"key\":\"x\",\"value\":3}; for another name, use --member NAME=f");
    }
    return functions.computeIfAbsent(
        name, each -> usage.function(EventSyntax.normalize(each).toLowerCase(Locale.ROOT)));
  }

  private static SyntaxException malformed(String problem, String remedy) {
    return new SyntaxException(1, 1, problem, remedy);
  }
}
