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
  record Outcome(Event invocation, Event completion) {}

  private static final Member[] IN_COMPLETION = {
    Member.SUCCESS, Member.UNKNOWN, Member.ERROR, Member.META
  };
  private static final Json PROCESS = Json.of(0);
  private static final Json INVOKE = Json.of("invoke");
  private static final Json OK = Json.of("ok");

  /** Functions that take no argument, so that a single value in their record is the result. */
  private static final List<String> ASKING = List.of("read", "dequeue", "pop", "drain", "generate");

  private final OperationTimeline timeline = new OperationTimeline();
  private final JsonReader json = new JsonReader();
  private final Map<String, Operation> functions = new HashMap<>();
  private final EventMembers names;
  private final LayoutCache layouts;
  private final EventMaker maker;
  private final EtcdRecord etcd;

  /** Whether any time has a fraction, in which case integers are seconds too. */
  private final boolean fractions;

  /** A function's name in lower case, and whether it is among {@link #ASKING}. */
  private record Operation(Json.Text f, boolean asks) {
    static Operation named(String name) {
      String f = name.toLowerCase(Locale.ROOT);
      return new Operation(new Json.Text(f), ASKING.contains(Synonyms.usual(f)));
    }
  }

  private OperationRecords(Map<String, Member> memberMapping, boolean fractions) {
    this.fractions = fractions;
    names = new EventMembers(memberMapping);
    layouts = new LayoutCache(this::resolve);
    maker = new EventMaker(memberMapping, IndependentKeys::name, EventWords::plain, true);
    etcd = new EtcdRecord(maker.doubts(), name -> memberMapping.get(name) == Member.NOTHING);
  }

  /**
   * Reads the history in {@code file}, or returns empty if its first object is not an operation
   * record.
   */
  static Optional<History> read(Path file, Map<String, Member> memberMapping) throws IOException {
    return new OperationRecords(memberMapping, false).readAll(file, memberMapping);
  }

  private Optional<History> readAll(Path file, Map<String, Member> memberMapping)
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
      return Optional.of(history(file, objects.isCutOff() || in.isCutOff()));
    }
  }

  private History history(Path file, boolean truncated) throws HistoryFormatException {
    if (truncated) {
      maker.doubts().add(Doubts.TRUNCATED);
    }
    Doubt doubt = maker.doubt().orElse(null);
    HistoryBuilder builder = new HistoryBuilder();
    timeline.forEachEvent(builder::append);
    History history = builder.build(truncated, null, Map.of(), doubt);
    if (!IndependentKeys.areIn(history)) {
      return history;
    }
    List<PlacedEvent> events = new ArrayList<>();
    timeline.forEachEvent(event -> events.add(new PlacedEvent(event, 1, 1)));
    return HistoryImport.ofJson(
        file, events, truncated, Map.of(), doubt, Optional.of(EventOrder.FILE));
  }

  private Map<String, Json> parse(LineInput object) {
    json.reset(object.bytes(), 0, object.length());
    return json.readMembers();
  }

  private boolean isRecord(LineInput object) {
    try {
      EventFields members = names.understood(parse(object), true);
      return members.has(Member.CALL) && !Member.TYPE.canBe(members.get(Member.TYPE));
    } catch (SyntaxException unused) {
      return false; // The event parser will report the error.
    }
  }

  private EventFields resolve(Map<String, Json> record) {
    Map<String, Json> given = new LinkedHashMap<>(record);
    Json input = remove(given, "input");
    Json output = remove(given, "output");
    if (!EtcdRecord.isRequest(input)) {
      unite(given, input, output);
      return names.understood(given, true);
    }
    EventFields members = names.understood(given, true);
    members.put(Member.VALUE, input);
    members.put(Member.ANSWER, output);
    return members;
  }

  /**
   * Adds a record. Returns false if its times show that the file must be read with {@link
   * #fractions}.
   */
  private boolean add(EventFields members) {
    Json called = members.find(Member.CALL);
    if (called == null) {
      throw malformed("the operation has no Call", "give the time of its invocation");
    }
    Json returned = members.get(Member.RETURN);
    if (!fractions && (hasFraction(called) || hasFraction(returned))) {
      return false;
    }
    long call = nanos("Call", called);
    boolean isPending =
        returned instanceof Json.Null
            || (returned instanceof Json.Int(long time)
                && (time == Long.MAX_VALUE || ((time == -1 || time == 0) && call > time)));
    long end = isPending ? OperationTimeline.NEVER : nanos("Return", returned);
    if (end < call) {
      throw malformed(
          "the operation returned at " + end + ", before its call at " + call,
          "take both times from one monotonic clock");
    }
    Json input = members.get(Member.VALUE);
    Outcome outcome =
        EtcdRecord.isRequest(input)
            ? etcd.outcome(input, members.get(Member.ANSWER))
            : outcome(members);
    if (outcome != null) {
      timeline.add(members.get(Member.PROCESS), call, end, outcome);
    }
    return true;
  }

  private static boolean hasFraction(Json time) {
    return time instanceof Json.Real || time instanceof Json.Decimal;
  }

  private static Json remove(Map<String, Json> members, String name) {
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
  private static void unite(Map<String, Json> members, Json input, Json output) {
    if (input instanceof Json.Obj(Map<String, Json> asked)) {
      asked.forEach(members::put);
    } else if (input instanceof Json.Text
        && members.keySet().stream().noneMatch(name -> Member.F.rank(name) >= 0)) {
      members.put("f", input);
    } else if (!(input instanceof Json.Null)) {
      members.put("value", input);
    }
    if (!(output instanceof Json.Null && input instanceof Json.Null)) {
      // Set even a null output, so that the input is not mistaken for the result.
      members.put("answer", output);
    }
  }

  private long nanos(String member, Json time) {
    OptionalLong nanos = TimeScale.nanos(time, fractions);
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
  private Outcome outcome(EventFields members) {
    if (!(members.get(Member.F) instanceof Json.Text(String reported))) {
      throw malformed(
          "the input does not name an operation",
          "expected an input such as {\"op\":\"write\",\"key\":\"x\",\"value\":3}");
    }
    Operation operation = functions.computeIfAbsent(reported, Operation::named);
    boolean asks = operation.asks();
    Json value = members.get(Member.VALUE);
    boolean isAnswer = asks && !members.has(Member.ANSWER);
    boolean isNothing = asks && (members.has(Member.KEY) || value.equals(Json.of("")));
    Json argument = isAnswer || isNothing ? Json.NULL : value;
    EventFields invoked = event(members, operation.f(), INVOKE, argument);
    EventFields completed = event(members, operation.f(), OK, isAnswer ? value : argument);
    completed.put(Member.ANSWER, isAnswer ? null : members.get(Member.ANSWER));
    for (Member member : IN_COMPLETION) {
      completed.put(member, members.find(member));
    }
    Event invocation = maker.make(invoked);
    Event completion = maker.make(completed);
    if (completion.value() instanceof Json.Null && !asks) {
      completion = completion.withValue(invocation.value());
    }
    // After a timeout, false is only the zero value of the result.
    OperationError error = completion.error();
    boolean refused =
        invocation.f().equals("cas")
            && completion.value().equals(Json.of(false))
            && (completion.type() == EventType.OK
                || (error != null && error.code().equals(OperationError.COMPARE_FAILED)));
    return new Outcome(
        invocation,
        refused
            ? invocation.fail(
                new OperationError(OperationError.COMPARE_FAILED, "another value was there", true))
            : completion);
  }

  private static EventFields event(EventFields record, Json.Text f, Json type, Json value) {
    EventFields event =
        new EventFields(
            record.unread().isEmpty() ? record.unread() : new LinkedHashMap<>(record.unread()));
    event.put(Member.PROCESS, PROCESS);
    event.put(Member.TYPE, type);
    event.put(Member.F, f);
    event.put(Member.KEY, record.find(Member.KEY));
    event.put(Member.VALUE, value);
    if (EventMembers.hasOldAndNew(f.value())) {
      event.put(Member.OLD, record.get(Member.OLD));
      event.put(Member.NEW, record.get(Member.NEW));
    }
    return event;
  }

  private static SyntaxException malformed(String problem, String remedy) {
    return new SyntaxException(1, 1, problem, remedy);
  }
}
