package dev.faultline.checkers.rules;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.rules.RulesChecker.RuleAnomaly;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks lists against the operations of a history, for one {@link Occurrences} condition.
 *
 * <p>An operation takes effect at most once: never if it failed, before its completion if it
 * succeeded, and at any later time or never if its outcome is unknown. A query sees each value at
 * some time between its invocation and its completion; it need not read a snapshot. Each list is
 * checked on its own. Values that no earlier operation has used are ignored, because they may be
 * initial data.
 *
 * <p>A value that the system generates appears only in the completion of a successful operation, so
 * the other operations are not checked. Operations may share a value, as when a system reuses ids
 * after losing data. An occurrence of it could belong to any of them, so only its absence after an
 * acknowledgment is a violation.
 */
final class OccurrenceCheck {

  private static final int MAX_OTHERS_NAMED = 5;

  /** A value that a list contains too often or too rarely. */
  private record Offender(RuleAnomaly kind, String value, int invocation, int occurrenceCount) {}

  private final History history;
  private final FindingFactory findingFactory;
  private final Occurrences condition;

  /**
   * The invocation of each value's operation, in the order of first use. Of several operations, it
   * is the one that was acknowledged first.
   */
  private final Map<String, Integer> invocations = new LinkedHashMap<>();

  /** The values that several operations have, each with the invocation of the second one. */
  private final Map<String, Integer> reusedValues = new LinkedHashMap<>();

  /**
   * Indexes the operations.
   *
   * @throws IllegalArgumentException if an operation lacks the argument
   */
  OccurrenceCheck(History history, Occurrences condition) {
    this.history = history;
    this.findingFactory = new FindingFactory(history);
    this.condition = condition;
    for (int event = 0; event < history.size(); event++) {
      if (history.type(event) == EventType.INVOKE
          && history.process(event) != Event.NEMESIS
          && history.f(event).equals(condition.operation())) {
        Json value = valueOf(event);
        if (value instanceof Json.Null && outcome(event) != EventType.OK) {
          continue;
        }
        if (value instanceof Json.Null) {
          throw new IllegalArgumentException(describeNotUnique(event));
        }
        String text = Condition.formatResult(value);
        Integer earlier = invocations.putIfAbsent(text, event);
        if (earlier != null) {
          reusedValues.putIfAbsent(text, event);
          if (acknowledgmentOrMax(event) < acknowledgmentOrMax(earlier)) {
            invocations.put(text, event);
          }
        }
      }
    }
  }

  private int acknowledgmentOrMax(int invocation) {
    return outcome(invocation) == EventType.OK
        ? history.counterpart(invocation)
        : Integer.MAX_VALUE;
  }

  private String describeNotUnique(int invocation) {
    return "%s #%d has no unique '%s'"
        .formatted(condition.operation(), history.place(invocation), condition.argument());
  }

  /**
   * Describes the operations that are not fully checked because they share a value, if there are
   * any.
   */
  Optional<String> uncheckedReason() {
    return reusedValues.entrySet().stream()
        .findFirst()
        .map(first ->
            "%s: an earlier one also has %s. Operations that share a value were not fully checked"
                .formatted(describeNotUnique(first.getValue()), first.getKey()));
  }

  /** Returns the value that identifies an operation: an argument, or else a part of its result. */
  private Json valueOf(int invocation) {
    Json argument = Members.member(history.value(invocation), condition.argument());
    return argument instanceof Json.Null && outcome(invocation) == EventType.OK
        ? Members.member(history.value(history.counterpart(invocation)), condition.argument())
        : argument;
  }

  /** Returns whether any of the operations succeeded, without which a list shows nothing. */
  boolean hasAcknowledged() {
    return invocations.values().stream().anyMatch(each -> outcome(each) == EventType.OK);
  }

  /**
   * Returns one finding for each kind of violation in the list that a query returned. It names the
   * earliest offending operation.
   *
   * @param queryCompletion the completion of the query
   * @throws IllegalArgumentException if its result is not a list
   */
  List<Finding> findings(String rule, int queryCompletion) {
    Map<RuleAnomaly, List<Offender>> byKind = new LinkedHashMap<>();
    for (Offender offender : offenders(queryCompletion)) {
      byKind.computeIfAbsent(offender.kind(), _ -> new ArrayList<>()).add(offender);
    }
    return byKind.values().stream()
        .map(sameKind -> finding(rule, queryCompletion, sameKind))
        .toList();
  }

  private List<Offender> offenders(int queryCompletion) {
    if (!(history.value(queryCompletion) instanceof Json.Array(List<Json> list))) {
      throw new IllegalArgumentException(
          "the result at " + findingFactory.timeOf(queryCompletion) + " is not a list");
    }
    Map<String, Integer> counts = new HashMap<>();
    list.forEach(element -> counts.merge(Condition.formatResult(element), 1, Integer::sum));
    int queryInvocation = history.counterpart(queryCompletion);
    List<Offender> offenders = new ArrayList<>();
    for (Map.Entry<String, Integer> operation : invocations.entrySet()) {
      int invocation = operation.getValue();
      int count = counts.getOrDefault(operation.getKey(), 0);
      if (invocation > queryCompletion
          || (count > 0 && reusedValues.containsKey(operation.getKey()))) {
        continue;
      }
      EventType outcome = outcome(invocation);
      boolean isAcknowledgedLater =
          outcome == EventType.OK && history.counterpart(invocation) > queryInvocation;
      RuleAnomaly kind = condition.anomaly(isAcknowledgedLater ? EventType.INFO : outcome, count);
      if (kind != null) {
        offenders.add(new Offender(kind, operation.getKey(), invocation, count));
      }
    }
    return offenders;
  }

  private EventType outcome(int invocation) {
    int completion = history.counterpart(invocation);
    return completion < 0 ? EventType.INFO : history.type(completion);
  }

  private Finding finding(String rule, int queryCompletion, List<Offender> offenders) {
    Offender first = offenders.getFirst();
    int invocation = first.invocation();
    int completion = history.counterpart(invocation);
    String outcomeText =
        switch (outcome(invocation)) {
          case OK -> "was acknowledged at " + findingFactory.timeOf(completion);
          case FAIL -> "was refused at " + findingFactory.timeOf(completion);
          case INFO, INVOKE -> "was sent once at " + findingFactory.timeOf(invocation);
        };
    String resultText =
        switch (first.occurrenceCount()) {
          case 0 -> "did not return it";
          case 1 -> "returned it";
          case 2 -> "returned it twice";
          default -> "returned it " + first.occurrenceCount() + " times";
        };
    String sentence =
        "%s with %s=%s %s, but %s %s at %s (rule %s)"
            .formatted(
                condition.operation(),
                condition.argument(),
                first.value(),
                outcomeText,
                RulesChecker.request(history, queryCompletion),
                resultText,
                findingFactory.timeOf(queryCompletion),
                rule);
    return findingFactory
        .finding(first.kind(), rule, first.kind().headline(sentence), invocation, queryCompletion)
        .withLines(describeOthers(offenders.subList(1, offenders.size())))
        .with(About.NOTHING.withWhich(rule).withValue(condition.argument(), valueOf(invocation)));
  }

  private List<String> describeOthers(List<Offender> others) {
    if (others.isEmpty()) {
      return List.of();
    }
    String named =
        others.stream()
            .limit(MAX_OTHERS_NAMED)
            .map(other ->
                "%s=%s (#%d)"
                    .formatted(
                        condition.argument(), other.value(), history.place(other.invocation())))
            .collect(Collectors.joining(", "));
    return List.of(
        "The same result shows this for %s: %s%s"
            .formatted(
                Plurals.of(others.size(), "more operation"),
                named,
                others.size() > MAX_OTHERS_NAMED ? ", ..." : "."));
  }
}
