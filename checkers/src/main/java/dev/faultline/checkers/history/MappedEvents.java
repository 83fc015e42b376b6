package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.mapping.Condition;
import dev.faultline.checkers.mapping.Mapping;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies a mapping to a file with two events per operation, and so converts them to Jepsen's
 * layout. Without the key {@code events}, they already have that layout, and the mapping only
 * replaces the parts that it names.
 */
final class MappedEvents {
  private static final Json INVOKE = Json.of(EventType.INVOKE.word());

  private record Invocation(
      MappedRow row, Json process, Mapping.@Nullable FunctionRule rule, String f, Json argument) {}

  final UnseenResults unseenResults;

  private final Mapping mapping;

  /** The pending invocations, by their client and the field that pairs events. */
  private final Map<List<Json>, Invocation> pending = new HashMap<>();

  private final Set<Json> busyProcesses = new HashSet<>();
  private long anonymousCount;

  MappedEvents(Mapping mapping, Rows rows) {
    this.unseenResults = new UnseenResults(mapping, rows);
    this.mapping = mapping;
  }

  /** Returns the fields of the event in {@code members}, or null if the mapping skips it. */
  @Nullable EventFields convert(Map<String, Json> members) {
    Condition invoke = mapping.invoke();
    MappedRow row =
        invoke == null
            ? new MappedRow(mapping, mapping.fields().extract(members, _ -> {}))
            : MappedRow.of(mapping, members);
    if (row == null || mapping.skips(row.fields())) {
      return null;
    }
    EventFields event = invoke == null ? EventFields.of(members) : new EventFields();
    event.process = mapping.client() == null ? event.process : row.get(mapping.client());
    event.node = mapping.node() == null ? event.node : row.get(mapping.node());
    event.time = mapping.times().at() == null ? event.time : row.get(mapping.times().at());
    if (invoke == null && (event.isOfNemesis() || !event.isEvent())) {
      return event;
    }
    event.value =
        event.value != null && mapping.absent().contains(event.value) ? Json.NULL : event.value;
    List<Json> id = List.of(event.process, row.get(mapping.pair()));
    if (invoke == null
        ? event.eventType() == EventType.INVOKE
        : invoke.holds(row.fields(), mapping.absent())) {
      start(row, id, event);
    } else {
      complete(row, id, event);
    }
    return event;
  }

  private void start(MappedRow row, List<Json> id, EventFields event) {
    event.type = INVOKE;
    event.time = mapping.times().call() == null ? event.time : row.get(mapping.times().call());
    event.key = mapping.key() == null ? event.key : row.get(mapping.key());
    Mapping.FunctionRule rule = mapping.functions().isEmpty() ? null : row.rule();
    if (rule != null) {
      String f = row.function(rule);
      event.f = Json.of(f);
      event.key = rule.key() == null ? event.key : row.key(rule);
      event.value = row.argument(rule, f);
      event.explicitKey = Json.NULL;
    }
    if (mapping.pair() != null) {
      event.process = idleProcess(event.process);
    }
    Json argument = Objects.requireNonNullElse(event.value, Json.NULL);
    if (pending.put(id, new Invocation(row, event.process, rule, Condition.text(event.f), argument))
        != null) {
      throw new IllegalHistoryException(
          "",
          "an earlier invocation of this client has not completed",
          "name the field that pairs their events in events.pair");
    }
  }

  /** Overlapping operations of one client get separate processes. */
  private Json idleProcess(Json client) {
    Json process = client instanceof Json.Null ? Json.of(anonymousCount++) : client;
    for (int i = 2; !busyProcesses.add(process); i++) {
      process = Json.of(Condition.text(client) + " (" + i + ")");
    }
    return process;
  }

  private void complete(MappedRow row, List<Json> id, EventFields event) {
    Invocation invocation = pending.remove(id);
    if (invocation == null) {
      if (mapping.invoke() == null && mapping.functions().isEmpty()) {
        event.key = mapping.key() == null ? event.key : row.get(mapping.key());
        return; // Jepsen's layout allows a history of completions.
      }
      throw new IllegalHistoryException(
          "", "this event completes no invocation", "check events and client in the mapping");
    }
    busyProcesses.remove(invocation.process());
    event.process = invocation.process();
    event.time = mapping.times().end() == null ? event.time : row.get(mapping.times().end());
    event.key = mapping.key() == null ? event.key : Json.NULL;
    Mapping.Outcome outcome =
        event.eventType() == EventType.OK ? Mapping.Outcome.OK : Mapping.Outcome.INFO;
    if (mapping.invoke() != null || !mapping.outcomes().isEmpty()) {
      outcome = row.over(invocation.row()).outcome();
      event.type = Json.of(row.typeOf(outcome, invocation.f()).word());
      OperationError error = row.errorOf(outcome, invocation.f());
      event.error = error == null ? Json.NULL : Json.of(error.code());
      event.value = Optional.ofNullable(row.resultOf(outcome, invocation.f())).orElse(event.value);
    }
    if (invocation.rule() != null) {
      unseenResults.add(row, invocation.rule(), outcome);
      event.f = Json.NULL;
      event.key = Json.NULL;
      event.explicitKey = Json.NULL;
      event.value = row.result(invocation.rule(), invocation.f(), invocation.argument(), outcome);
    }
  }
}
