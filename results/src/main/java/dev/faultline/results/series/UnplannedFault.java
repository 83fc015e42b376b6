package dev.faultline.results.series;

import dev.faultline.checkers.faults.BackgroundFault;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.results.PowerFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A fault that a simulator injected outside the plan. A replay can make it a planned one, and so
 * keep it while leaving out others.
 *
 * @param kind a name of {@link Conditions}
 * @param nanos how long it lasted; 0 if no end was recorded
 */
public record UnplannedFault(String kind, List<String> nodes, long timeNanos, long nanos) {

  static List<UnplannedFault> allIn(History history) {
    List<UnplannedFault> all = new ArrayList<>();
    for (PowerFailure each : PowerFailure.allIn(FaultWindows.of(history))) {
      all.add(new UnplannedFault(Conditions.POWER_LOSS, each.nodes(), each.timeNanos(), 0));
    }
    Map<List<String>, Integer> open = new HashMap<>();
    factsIn(history)
        .forEach((event, fact) -> {
          long now = history.event(event).timeNanos();
          List<String> key = List.of(fact.kind(), fact.node());
          Integer begun = fact.isEnd() ? open.remove(key) : open.put(key, all.size());
          if (!fact.isEnd()) {
            all.add(new UnplannedFault(fact.kind(), List.of(fact.node()), now, 0));
          } else if (begun != null) {
            UnplannedFault start = all.get(begun);
            all.set(
                begun,
                new UnplannedFault(
                    start.kind, start.nodes, start.timeNanos, now - start.timeNanos));
          }
        });
    return all;
  }

  /** Returns the facts about background faults, by the index of their event. */
  static Map<Integer, BackgroundFault> factsIn(History history) {
    Map<Integer, BackgroundFault> facts = new LinkedHashMap<>();
    for (int index = 0; index < history.size(); index++) {
      int event = index;
      if (history.process(event) < 0 && history.f(event).equals(Fact.FUNCTION)) {
        Fact.read(history.value(event), BackgroundFault.class)
            .ifPresent(fact -> facts.put(event, fact));
      }
    }
    return facts;
  }
}
