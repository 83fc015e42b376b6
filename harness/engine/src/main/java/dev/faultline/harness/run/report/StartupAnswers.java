package dev.faultline.harness.run.report;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.results.text.NumberText;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The answers "no such key" that may only mean "not started yet".
 *
 * <p>Many web servers and proxies answer every request with 404 until the application is up. A
 * history shows that if a write got this status too. An empty answer then counts only if its node
 * had no error or fault between the successes around it, or if the cluster has recovered. Lost data
 * is still found, unless it is overwritten before then.
 *
 * @param events the indexes of the completions that do not count
 */
record StartupAnswers(History history, BitSet events) {

  private static final OperationError NOT_FOUND = new OperationError("http-404", "HTTP 404", true);

  static StartupAnswers in(History history) {
    BitSet events = new BitSet();
    if (IntStream.range(0, history.size()).noneMatch(i -> hasError(history, i, NOT_FOUND.code()))) {
      return new StartupAnswers(history, events);
    }
    int end = FaultWindows.of(history).phase(Phase.FINAL).map(Phase::event).orElse(history.size());
    Map<String, Integer> lastDisruption = new HashMap<>();
    Map<String, Integer> servingSince = new HashMap<>();
    Multimap<String, Integer> emptySinceSuccess = ArrayListMultimap.create();
    for (int i = 0; i < end; i++) {
      String node = history.node(i);
      int invocation = history.counterpart(i);
      List<String> disrupted = List.of();
      if (history.process(i) < 0) {
        disrupted = Members.texts(history.value(i), "targets");
      } else if (node == null || history.type(i) == EventType.INVOKE) {
        continue;
      } else if (mayBeNotFound(history, i)) {
        events.set(i, invocation < servingSince.getOrDefault(node, Integer.MAX_VALUE));
        emptySinceSuccess.put(node, i);
      } else if (history.type(i) != EventType.OK) {
        disrupted = List.of(node);
      } else if (invocation > lastDisruption.getOrDefault(node, -1)) {
        servingSince.putIfAbsent(node, i);
        emptySinceSuccess.removeAll(node);
      }
      for (String each : disrupted) {
        lastDisruption.put(each, i);
        servingSince.remove(each);
        emptySinceSuccess.removeAll(each).forEach(events::set); // A fast restart is noticed late.
      }
    }
    return new StartupAnswers(history, events);
  }

  private static boolean hasError(History history, int event, String code) {
    OperationError error = history.error(event);
    return error != null && error.code().equals(code);
  }

  /** Returns whether a completion is what the HTTP driver records for a missing key. */
  private static boolean mayBeNotFound(History history, int event) {
    if (history.type(event) != EventType.OK) {
      return hasError(history, event, OperationError.COMPARE_FAILED);
    }
    Json value = history.value(event);
    return switch (history.f(event)) {
      case RulesChecker.EXPECT -> value.equals(Json.NULL);
      case "read" -> List.of(Json.NULL, Json.array(), Json.of(0)).contains(value);
      case "txn" ->
          value instanceof Json.Array(List<Json> steps)
              && steps.size() == 1
              && steps.getFirst() instanceof Json.Array(List<Json> step)
              && step.contains(Json.array());
      default -> false;
    };
  }

  /** Returns the history with these answers as failures. All events keep their indexes. */
  History asFailures() {
    HistoryBuilder copy = new HistoryBuilder();
    for (int i = 0; i < history.size(); i++) {
      Event event = history.event(i);
      copy.append(
          events.get(i)
              ? history.event(history.counterpart(i)).fail(NOT_FOUND).at(event.timeNanos())
              : event);
    }
    return copy.build();
  }

  Property property() {
    return Property.notShown(
        "empty answers of starting nodes",
        Cause.UNCHECKED,
        NumberText.count(events.cardinality()) + " were ignored, because writes got 404 too");
  }
}
