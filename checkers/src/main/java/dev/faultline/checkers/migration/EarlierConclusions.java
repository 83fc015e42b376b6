package dev.faultline.checkers.migration;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the outcomes of waits, which earlier releases stored instead of the answers behind them.
 */
public final class EarlierConclusions {

  private EarlierConclusions() {}

  /** Returns the conclusions by event index. The member {@code type} names the record of each. */
  public static Map<Integer, Json> in(History history) {
    Map<Integer, Json> conclusions = new LinkedHashMap<>();
    for (int event = 0; event < history.size(); event++) {
      if (history.process(event) < 0 && history.value(event) instanceof Json.Obj value) {
        String function = history.f(event);
        String type =
            switch (function.equals("phase") ? Members.text(value, "phase") : function) {
              case "recovered" -> "Recovery";
              case "unrecovered", "final", "end" -> "Shortfall";
              case "stalled-majority" -> "StalledMajority";
              case "progress-check" -> "ProgressCheck";
              case "replica-lag" -> "ReplicaLag";
              case "stale-members" -> "StaleMemberList";
              default -> "";
            };
        if (!type.isEmpty()) {
          conclusions.put(event, translate(value, type).with("type", Json.of(type)));
        }
      }
    }
    return conclusions;
  }

  /** Returns the stored properties that the run could not show. */
  public static Stream<Json> properties(History history) {
    return IntStream.range(0, history.size())
        .filter(event -> history.process(event) < 0 && history.f(event).equals("property"))
        .mapToObj(history::value);
  }

  private static Json.Obj translate(Json.Obj value, String type) {
    String unmet = Members.text(value, "missing");
    if (!value.members().containsKey("nodes")) { // The first release named them only in a sentence.
      value =
          value.with(
              "nodes",
              new Json.Array(Stream.of(unmet.split("[\\s,;:()]+")).map(Json::of).toList()));
    }
    String detail = Members.text(value, "doubt") + Members.text(value, "inconclusive");
    Json kind = Members.member(value, "excuse");
    // It also stored an excuse, without a kind, for a node that needed none.
    boolean isNeedless =
        type.equals("ReplicaLag")
            && Members.number(value, "stuckNanos") == 0
            && Members.isZero(kind);
    Json excuse = new Json.Obj(Map.of("kind", kind)).with("detail", Json.of(detail));
    return value
        .with("description", Json.of(unmet))
        .with("excuse", detail.isEmpty() || isNeedless ? Json.NULL : excuse);
  }
}
