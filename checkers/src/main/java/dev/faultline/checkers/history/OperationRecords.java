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
import java.util.Optional;
import java.util.OptionalLong;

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

  private static final EventMember[] COMPLETION_MEMBERS = {
    EventMember.SUCCESS, EventMember.UNKNOWN, EventMember.ERROR, EventMember.META
  };
  private static final Json PLACEHOLDER_PROCESS = Json.of(0);
  private static final Json INVOKE = Json.of("invoke");
  private static final Json OK = Json.of("ok");

  /** Functions that take no argument, so that a single value in their record is the result. */
  private static final List<String> NO_ARGUMENT_FUNCTIONS =
      List.of("read", "dequeue", "pop", "drain", "generate");

  private final OperationTimeline timeline = new OperationTimeline();
  private final JsonReader json = new JsonReader();
  private final Map<String, FunctionInfo> functions = new HashMap<>();
  private final MemberResolver memberResolver;
  private final LayoutCache layouts;
  private final EventFactory eventFactory;
  private final EtcdRecord etcd;

  /** Whether any time has a fraction, in which case integers are seconds too. */
  private final boolean hasFractionalTimes;

  /** A function's name in lower case, and whether it is among {@link #NO_ARGUMENT_FUNCTIONS}. */
  private record FunctionInfo(Json.Text f, boolean takesNoArgument) {
    static FunctionInfo named(String name) {
      String f = name.toLowerCase(Locale.ROOT);
      return new FunctionInfo(
          new Json.Text(f), NO_ARGUMENT_FUNCTIONS.contains(Synonyms.canonical(f)));
    }
  }

  private OperationRecords(Map<String, EventMember> memberMapping, boolean hasFractionalTimes) {
    this.hasFractionalTimes = hasFractionalTimes;
    memberResolver = new MemberResolver(memberMapping);
    layouts = new LayoutCache(this::resolveRecordMembers);
    eventFactory =
        new EventFactory(memberMapping, IndependentKeys::name, EventSyntax::normalize, true);
    etcd =
        new EtcdRecord(
            eventFactory.ambiguities(), name -> memberMapping.get(name) == EventMember.IGNORED);
  }

  /**
   * Reads the history in {@code file}, or returns empty if its first object is not an operation
   * record.
   */
  static Optional<History> read(Path file, Map<String, EventMember> memberMapping)
      throws IOException {
    return new OperationRecords(memberMapping, false).readAll(file, memberMapping);
  }

  private Optional<History> readAll(Path file, Map<String, EventMember> memberMapping)
      throws IOException {
    try (HistoryInput in = HistoryReader.open(file)) {
      LineInput objects = new LineInput(in);
      boolean found = objects.nextObject(file);
      if (!found || !isRecord(objects)) {
        return Optional.empty();
      }
      for (; found; found = objects.nextObject(file)) {
        try {
          if (!add(layouts.resolve(parse(objects)))) {
            return new OperationRecords(memberMapping, true).readAll(file, memberMapping);
          }
        } catch (SyntaxException e) {
          throw objects.malformed(file, e, "each event must be a JSON object");
        } catch (IllegalHistoryException e) {
          throw objects.malformed(file, 1, 1, e.problem(), e.remedy());
        }
      }
      return Optional.of(buildHistory(file, objects.isTruncated() || in.isTruncated()));
    }
  }

  private History buildHistory(Path file, boolean truncated) throws HistoryFormatException {
    if (truncated) {
      eventFactory.ambiguities().add(Ambiguities.TRUNCATED);
    }
    Doubt ambiguity = eventFactory.ambiguity().orElse(null);
    HistoryBuilder builder = new HistoryBuilder();
    timeline.forEachEvent(builder::append);
    History history = builder.build(truncated, null, Map.of(), ambiguity);
    if (!IndependentKeys.areEmbeddedIn(history)) {
      return history;
    }
    List<LocatedEvent> events = new ArrayList<>();
    timeline.forEachEvent(event -> events.add(new LocatedEvent(event, 1, 1)));
    return HistoryImport.ofJson(
        file, events, truncated, Map.of(), ambiguity, Optional.of(EventOrder.FILE));
  }

  private Map<String, Json> parse(LineInput object) {
    json.reset(object.bytes(), 0, object.length());
    return json.readMembers();
  }

  private boolean isRecord(LineInput object) {
    try {
      EventFields members = memberResolver.resolve(parse(object), true);
      return members.has(EventMember.CALL)
          && !EventMember.TYPE.accepts(members.get(EventMember.TYPE));
    } catch (SyntaxException unused) {
      return false; // The event parser will report the error.
    }
  }

  private EventFields resolveRecordMembers(Map<String, Json> record) {
    Map<String, Json> rawMembers = new LinkedHashMap<>(record);
    Json input = removeIgnoringCase(rawMembers, "input");
    Json output = removeIgnoringCase(rawMembers, "output");
    if (!EtcdRecord.isRequest(input)) {
      mergeInputAndOutput(rawMembers, input, output);
      return memberResolver.resolve(rawMembers, true);
    }
    EventFields members = memberResolver.resolve(rawMembers, true);
    members.put(EventMember.VALUE, input);
    members.put(EventMember.RESULT, output);
    return members;
  }

  /**
   * Adds a record. Returns false if its times show that the file must be read with {@link
   * #hasFractionalTimes}.
   */
  private boolean add(EventFields members) {
    Json called = members.find(EventMember.CALL);
    if (called == null) {
      throw malformed("the operation has no Call", "give the time of its invocation");
    }
    Json returned = members.get(EventMember.RETURN);
    if (!hasFractionalTimes && (hasFraction(called) || hasFraction(returned))) {
      return false;
    }
    long call = parseTimeOrThrow("Call", called);
    boolean isPending =
        returned instanceof Json.Null
            || (returned instanceof Json.Int(long time)
                && (time == Long.MAX_VALUE || ((time == -1 || time == 0) && call > time)));
    long end = isPending ? OperationTimeline.NEVER : parseTimeOrThrow("Return", returned);
    if (end < call) {
      throw malformed(
          "the operation returned at " + end + ", before its call at " + call,
          "take both times from one monotonic clock");
    }
    Json input = members.get(EventMember.VALUE);
    EventPair pair =
        EtcdRecord.isRequest(input)
            ? etcd.toEvents(input, members.get(EventMember.RESULT))
            : toEvents(members);
    if (pair != null) {
      timeline.add(members.get(EventMember.PROCESS), call, end, pair);
    }
    return true;
  }

  private static boolean hasFraction(Json time) {
    return time instanceof Json.Real || time instanceof Json.Decimal;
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

  /** Merges an operation's input and output into its top-level members. */
  private static void mergeInputAndOutput(Map<String, Json> members, Json input, Json output) {
    if (input instanceof Json.Obj(Map<String, Json> inputMembers)) {
      inputMembers.forEach(members::put);
    } else if (input instanceof Json.Text
        && members.keySet().stream().noneMatch(name -> EventMember.F.rank(name) >= 0)) {
      members.put("f", input);
    } else if (!(input instanceof Json.Null)) {
      members.put("value", input);
    }
    if (!(output instanceof Json.Null && input instanceof Json.Null)) {
      // Set even a null output, so that the input is not mistaken for the result.
      members.put("answer", output);
    }
  }

  private long parseTimeOrThrow(String member, Json time) {
    OptionalLong nanos = TimeScale.toNanos(time, hasFractionalTimes);
    if (nanos.isEmpty()) {
      throw malformed(
          member + " is " + JsonWriter.toString(time), "it must be a time, such as an integer");
    }
    return nanos.getAsLong();
  }

  /**
   * Splits a record into an invocation and a completion, and parses them like events of any foreign
   * format.
   */
  private EventPair toEvents(EventFields members) {
    if (!(members.get(EventMember.F) instanceof Json.Text(String reported))) {
      throw malformed(
          "the input does not name an operation",
          "expected an input such as {\"op\":\"write\",\"key\":\"x\",\"value\":3}");
    }
    FunctionInfo operation = functions.computeIfAbsent(reported, FunctionInfo::named);
    boolean takesNoArgument = operation.takesNoArgument();
    Json value = members.get(EventMember.VALUE);
    boolean valueIsResult = takesNoArgument && !members.has(EventMember.RESULT);
    boolean valueIsPlaceholder =
        takesNoArgument && (members.has(EventMember.KEY) || value.equals(Json.of("")));
    Json argument = valueIsResult || valueIsPlaceholder ? Json.NULL : value;
    EventFields invoked = eventFieldsFromRecord(members, operation.f(), INVOKE, argument);
    EventFields completed =
        eventFieldsFromRecord(members, operation.f(), OK, valueIsResult ? value : argument);
    completed.put(EventMember.RESULT, valueIsResult ? null : members.get(EventMember.RESULT));
    for (EventMember member : COMPLETION_MEMBERS) {
      completed.put(member, members.find(member));
    }
    Event invocation = eventFactory.create(invoked);
    Event completion = eventFactory.create(completed);
    if (completion.value() instanceof Json.Null && !takesNoArgument) {
      completion = completion.withValue(invocation.value());
    }
    // After a timeout, false is only the zero value of the result.
    OperationError error = completion.error();
    boolean refused =
        invocation.f().equals("cas")
            && completion.value().equals(Json.of(false))
            && (completion.type() == EventType.OK
                || (error != null && error.code().equals(OperationError.COMPARE_FAILED)));
    return new EventPair(
        invocation,
        refused
            ? invocation.fail(
                new OperationError(OperationError.COMPARE_FAILED, "another value was there", true))
            : completion);
  }

  private static EventFields eventFieldsFromRecord(
      EventFields record, Json.Text f, Json type, Json value) {
    EventFields event =
        new EventFields(
            record.unrecognized().isEmpty()
                ? record.unrecognized()
                : new LinkedHashMap<>(record.unrecognized()));
    event.put(EventMember.PROCESS, PLACEHOLDER_PROCESS);
    event.put(EventMember.TYPE, type);
    event.put(EventMember.F, f);
    event.put(EventMember.KEY, record.find(EventMember.KEY));
    event.put(EventMember.VALUE, value);
    if (MemberResolver.hasOldAndNew(f.value())) {
      event.put(EventMember.OLD, record.get(EventMember.OLD));
      event.put(EventMember.NEW, record.get(EventMember.NEW));
    }
    return event;
  }

  private static SyntaxException malformed(String problem, String remedy) {
    return new SyntaxException(1, 1, problem, remedy);
  }
}
