package dev.faultline.checkers.rules;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Evaluates conditions during a run, after all changes have ended. It decides only how long to wait
 * for a rule; the verdict comes from {@link RulesChecker}. Not thread-safe.
 */
public final class RuleMonitor {
  private record EndedChange(String function, EventType outcome, Json value) {}

  private final List<EndedChange> changes = new ArrayList<>();

  /** Adds a change, given the type and the value of its completion. */
  public void add(String function, EventType outcome, Json value) {
    changes.add(new EndedChange(function, outcome, value));
  }

  /** Returns whether the {@code result} of a query satisfies {@code condition}. */
  public boolean holds(Condition condition, Json result) {
    return Occurrences.parse(condition.text())
        .map(each -> holds(each, result))
        .orElseGet(() -> condition.holdsFor(result));
  }

  private boolean holds(Occurrences condition, Json list) {
    Map<String, Integer> counts = new HashMap<>();
    Members.elements(list)
        .forEach(element -> counts.merge(Condition.formatResult(element), 1, Integer::sum));
    Map<String, List<EventType>> outcomes = new LinkedHashMap<>();
    for (EndedChange change : changes) {
      Json value = Members.member(change.value, condition.argument());
      if (change.function.equals(condition.operation()) && !(value instanceof Json.Null)) {
        outcomes
            .computeIfAbsent(Condition.formatResult(value), _ -> new ArrayList<>())
            .add(change.outcome);
      }
    }
    // Like the checker, this checks a value that several operations share only if it is absent.
    return outcomes.entrySet().stream()
        .filter(each -> each.getValue().size() == 1 || !counts.containsKey(each.getKey()))
        .allMatch(each ->
            each.getValue().stream()
                .allMatch(outcome ->
                    condition.anomaly(outcome, counts.getOrDefault(each.getKey(), 0)) == null));
  }
}
