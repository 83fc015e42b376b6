package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.mapping.Condition;
import dev.faultline.checkers.mapping.Mapping;
import dev.faultline.checkers.mapping.Template;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Applies a mapping to a file with one row per operation. Only the times determine the order. */
final class MappedOperations {

  private final Mapping mapping;
  private final Template call;
  private final Template end;
  private final Clock clock;
  private final Clock endClock;
  private final JsonKeys keys;
  private final UnseenResults unseenResults;
  private final OperationTimeline timeline = new OperationTimeline();

  private MappedOperations(Mapping mapping, Clock clock, Rows rows) {
    this.mapping = mapping;
    this.call = Objects.requireNonNull(mapping.times().call());
    this.end = Objects.requireNonNull(mapping.times().end());
    this.clock = clock;
    long durationUnit = mapping.times().nanosPerDurationUnit();
    this.endClock = durationUnit == 0 ? clock : new Clock(durationUnit);
    this.keys = new JsonKeys(rows.ambiguities);
    this.unseenResults = new UnseenResults(mapping, rows);
  }

  /**
   * Reads all of {@code rows}. The mapping must have {@code time.call} and {@code time.return}.
   *
   * @param declared the part of {@code mapping} that the user has written
   */
  static History read(
      Rows rows, Mapping mapping, Clock clock, Optional<EventOrder> order, Mapping declared)
      throws IOException {
    MappedOperations operations = new MappedOperations(mapping, clock, rows);
    for (Map<String, Json> members = rows.next(); members != null; members = rows.next()) {
      try {
        MappedRow row = MappedRow.of(mapping, members);
        if (row != null) {
          Event completion = operations.add(row);
          if (declared.isEmpty() && completion.value() instanceof Json.Null) {
            requireValue(
                row, completion, rows.columns().isEmpty() ? members.keySet() : rows.columns());
          }
        }
      } catch (IllegalHistoryException e) {
        throw rows.malformed(e);
      }
    }
    if (declared.declares("functions")) {
      operations.unseenResults.reject(rows.in.file);
    }
    return operations.timeline.build(order, rows.isTruncated(), rows.ambiguities);
  }

  /** Some encoders omit every zero value, so that a missing argument or result need not be null. */
  private static void requireValue(MappedRow row, Event completion, Collection<String> names) {
    Template needed =
        EventFactory.needsArgument(completion.f())
            ? row.rule().argument()
            : completion.type() == EventType.OK && Synonyms.canonical(completion.f()).equals("read")
                ? row.rule().result()
                : null;
    if (needed instanceof Template.Field field
        && row.get(field) instanceof Json.Null
        && (field.path().lastIndexOf('.') > 0
            || (!names.contains(field.fieldName())
                && names.stream().noneMatch(field.fieldName()::equalsIgnoreCase)))) {
      throw new IllegalHistoryException(
              "",
              "this " + completion.f() + " has no " + field.path(),
              "record it, or use a mapping")
          .needingMapping();
    }
  }

  /** Adds the operation of a row, and returns its completion. */
  private Event add(MappedRow row) {
    long callTime = clock.parse(row.get(call), call.fieldName());
    Mapping.FunctionRule rule = row.rule();
    long returnTime = returnTime(row, rule, callTime);
    String f = row.function(rule);
    Json argument = row.argument(rule, f);
    Mapping.Outcome outcome =
        returnTime == OperationTimeline.NEVER ? Mapping.Outcome.INFO : row.outcome();
    unseenResults.add(row, rule, outcome);
    Event completion =
        new Event(
            0,
            0,
            row.typeOf(outcome, f),
            f,
            keys.name(row.key(rule)),
            row.result(rule, f, argument, outcome),
            EventFactory.nodeName(row.get(mapping.node())),
            row.errorOf(outcome, f),
            null);
    timeline.add(row.get(mapping.client()), callTime, returnTime, argument, completion);
    return completion;
  }

  private long returnTime(MappedRow row, Mapping.FunctionRule rule, long callTime) {
    Json returned = end.in(row.fields());
    if (returned instanceof Json.Null
        || (returned instanceof Json.Int(long time) && time == OperationTimeline.NEVER)
        || mapping.times().never().contains(returned)) {
      Json result = row.get(rule.result());
      if (returned instanceof Json.Null
          && !Members.isZero(result)
          && !result.equals(row.get(rule.argument()))
          && mapping.outcomeOf(row.fields()) == Mapping.Outcome.OK) {
        throw new IllegalHistoryException(
            end.fieldName(),
            "%s is missing, although the operation returned %s"
                .formatted(end.fieldName(), JsonWriter.toString(result)),
            "add the time, or remove the result");
      }
      return OperationTimeline.NEVER;
    }
    long returnTime =
        endClock.parse(returned, end.fieldName()) + (mapping.times().isDuration() ? callTime : 0);
    if (returnTime < callTime) {
      throw new IllegalHistoryException(
              end.fieldName(),
              "the operation returned at %s, before its call at %s"
                  .formatted(Condition.text(returned), Condition.text(row.get(call))),
              "take both times from one monotonic clock, or list a time that means no response in time.never")
          .needingMapping();
    }
    return returnTime;
  }
}
