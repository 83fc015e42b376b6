package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;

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

  /** An operation with its raw timestamps and its position in the file. */
  private record Operation(
      String client, Json call, Json end, Outcome outcome, long line, int column) {

    PlacedEvent placed(Event event, int process, long nanos) {
      return new PlacedEvent(event.withProcess(process).at(nanos), line, column);
    }
  }

  private record Timed(Operation operation, long call, long end) {}

  /** One of a client's processes, and the time at which its current operation ends. */
  private record Lane(int process, long busyUntil) {}

  /** Functions that take no argument, so that a single value in their record is the result. */
  private static final List<String> ASKING = List.of("read", "dequeue", "pop", "drain", "generate");

  private static final List<String> IN_BOTH = List.of("f", "key", "old", "new");

  private final List<Operation> operations = new ArrayList<>();
  private final EventMembers names;
  private final EventMaker maker;
  private boolean fractions;

  private OperationRecords(Map<String, Member> memberMapping) {
    names = new EventMembers(memberMapping);
    maker = new EventMaker(Map.of(), IndependentKeys::name, EventWords::plain, true);
  }

  /**
   * Reads the history in {@code file}, or returns empty if its first object is not an operation
   * record.
   */
  static Optional<History> read(Path file, Map<String, Member> memberMapping) throws IOException {
    try (HistoryInput in = HistoryReader.open(file)) {
      LineInput objects = new LineInput(in);
      OperationRecords records = new OperationRecords(memberMapping);
      boolean found = objects.nextObject(file);
      if (!found || !records.isRecord(objects)) {
        return Optional.empty();
      }
      for (; found; found = objects.nextObject(file)) {
        try {
          Json.Obj record = (Json.Obj) JsonReader.parse(objects.bytes(), 0, objects.length());
          records.add(record, objects.line(), objects.column());
        } catch (SyntaxException e) {
          throw objects.malformed(file, e, "each event must be a JSON object");
        } catch (IllegalHistoryException e) {
          throw objects.malformed(file, 1, 1, e.problem(), e.remedy());
        }
      }
      return Optional.of(
          HistoryImport.ofJson(
              file,
              records.events(file),
              objects.isCutOff() || in.isCutOff(),
              Map.of(),
              records.maker.doubt().orElse(null),
              Optional.of(EventOrder.TIME)));
    }
  }

  private boolean isRecord(LineInput object) {
    try {
      Json.Obj first = (Json.Obj) JsonReader.parse(object.bytes(), 0, object.length());
      Map<String, Json> members = names.understood(first.members());
      return members.containsKey("call")
          && !Member.TYPE.canBe(members.getOrDefault("type", Json.NULL));
    } catch (SyntaxException unused) {
      return false; // The event parser will report the error.
    }
  }

  private void add(Json.Obj record, long line, int column) {
    Map<String, Json> given = new LinkedHashMap<>(record.members());
    Json input = remove(given, "input");
    Json output = remove(given, "output");
    boolean isEtcds = EtcdRecord.isRequest(input);
    if (!isEtcds) {
      unite(given, input, output);
    }
    Map<String, Json> members = names.understood(given);
    Json call = members.get("call");
    if (call == null) {
      throw malformed("the operation has no Call", "give the time of its invocation");
    }
    Json reported = members.getOrDefault("return", Json.NULL);
    fractions |= call instanceof Json.Real || reported instanceof Json.Real;
    String client = IndependentKeys.name(members.getOrDefault("process", Json.of(0)));
    Optional<Outcome> outcome =
        isEtcds
            ? EtcdRecord.outcome((Json.Obj) input, output)
            : Optional.of(outcome(members, names.unread()));
    outcome.ifPresent(both ->
        operations.add(
            new Operation(client == null ? "0" : client, call, reported, both, line, column)));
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

  private Timed timed(Operation operation) {
    long call = nanos("Call", operation.call());
    Json returned = operation.end();
    boolean isPending =
        returned instanceof Json.Null
            || (returned.equals(Json.of(-1)) && call >= 0)
            || (returned.equals(Json.of(0)) && call > 0);
    long end = isPending ? Long.MAX_VALUE : nanos("Return", returned);
    if (end < call) {
      throw malformed(
          "the operation returned at " + end + ", before its call at " + call,
          "take both times from one monotonic clock");
    }
    return new Timed(operation, call, end);
  }

  private long nanos(String member, Json time) {
    return TimeScale.nanos(time, fractions)
        .orElseThrow(() ->
            malformed(
                member + " is " + JsonWriter.toString(time),
                "it must be a time, such as an integer"));
  }

  private List<PlacedEvent> events(Path file) throws HistoryFormatException {
    List<Timed> inTime = new ArrayList<>();
    for (Operation operation : operations) {
      try {
        inTime.add(timed(operation));
      } catch (SyntaxException e) {
        throw new HistoryFormatException(
            file, operation.line(), operation.column(), e.problem(), e.remedyOr(""));
      }
    }
    inTime.sort(Comparator.comparingLong(Timed::call));
    long first = inTime.isEmpty() ? 0 : Math.min(0, inTime.getFirst().call());
    Map<String, PriorityQueue<Lane>> lanes = new HashMap<>();
    ProcessNames processes = new ProcessNames();
    for (Timed each : inTime) {
      // Reserve the clients' own numbers before assigning additional processes.
      int unused = processes.number(each.operation().client());
    }
    List<PlacedEvent> events = new ArrayList<>();
    for (Timed each : inTime) {
      Operation operation = each.operation();
      PriorityQueue<Lane> own =
          lanes.computeIfAbsent(
              operation.client(),
              unused -> new PriorityQueue<>(Comparator.comparingLong(Lane::busyUntil)));
      Lane free = own.peek();
      int process =
          free == null || free.busyUntil() >= each.call()
              ? processes.number(operation.client() + "-".repeat(own.size()))
              : own.remove().process();
      Event completion = operation.outcome().completion();
      events.add(operation.placed(operation.outcome().invocation(), process, each.call() - first));
      if (each.end() != Long.MAX_VALUE) {
        events.add(operation.placed(completion, process, each.end() - first));
      }
      boolean isOver = completion.type() != EventType.INFO;
      own.add(new Lane(process, isOver ? each.end() : Long.MAX_VALUE));
    }
    return events;
  }

  /**
   * Splits a record into an invocation and a completion, and parses them like events of any foreign
   * format.
   */
  private Outcome outcome(Map<String, Json> members, Map<String, Json> unread) {
    if (!(members.get("f") instanceof Json.Text(String reported))) {
      throw malformed(
          "the input does not name an operation",
          "expected an input such as {\"op\":\"write\",\"key\":\"x\",\"value\":3}");
    }
    String f = reported.toLowerCase(Locale.ROOT);
    boolean asks = ASKING.contains(Synonyms.usual(f));
    Json value = members.getOrDefault("value", Json.NULL);
    Json answer = members.getOrDefault("answer", Json.NULL);
    Map<String, Json> invoked = new LinkedHashMap<>(unread);
    IN_BOTH.forEach(name -> invoked.put(name, members.getOrDefault(name, Json.NULL)));
    invoked.put("f", Json.of(f));
    invoked.put("process", Json.of(0));
    Map<String, Json> completed = new LinkedHashMap<>(invoked);
    invoked.put("type", Json.of("invoke"));
    boolean isAnswer = asks && !members.containsKey("answer");
    boolean isNothing = asks && (members.containsKey("key") || value.equals(Json.of("")));
    invoked.put("value", isAnswer || isNothing ? Json.NULL : value);
    completed.put("type", Json.of("ok"));
    completed.put("value", isAnswer ? value : invoked.getOrDefault("value", Json.NULL));
    if (!isAnswer) {
      completed.put("answer", answer);
    }
    completed.put("success", members.getOrDefault("success", Json.NULL));
    completed.put("error", members.getOrDefault("error", Json.NULL));
    Event invocation = maker.make(invoked);
    Event completion = maker.make(completed);
    if (completion.value() instanceof Json.Null && !asks) {
      completion = completion.withValue(invocation.value());
    }
    boolean refused = f.equals("cas") && completion.value().equals(Json.of(false));
    return new Outcome(
        invocation,
        refused
            ? invocation.fail(
                new OperationError(OperationError.COMPARE_FAILED, "another value was there", true))
            : completion);
  }

  private static SyntaxException malformed(String problem, String remedy) {
    return new SyntaxException(1, 1, problem, remedy);
  }
}
