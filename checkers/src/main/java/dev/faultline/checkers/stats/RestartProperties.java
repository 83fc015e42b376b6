package dev.faultline.checkers.stats;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.RulesChecker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Finds the checks that a restart or a rollback has preempted, from the facts of a history. */
public final class RestartProperties {

  /**
   * The last round of reads before a restart, with no fault active.
   *
   * @param unanswered the reads that no node answered
   * @param timedOut whether the round ended because no answer arrived
   */
  public record Reads(long answered, List<String> unanswered, boolean timedOut) implements Fact {
    public boolean isComplete() {
      return unanswered.isEmpty() && (answered > 0 || !timedOut);
    }
  }

  /** The rules have been queried since {@code sinceNanos}, such as "before a restart". */
  public record RulesQueried(String occasion, long sinceNanos) implements Fact {}

  /** A final test command was not run before a rollback, because it is not repeatable. */
  public record CommandDeferred(String command, String file) implements Fact {}

  /** The fault plan ended before a fault, which would have hidden the {@code failing} requests. */
  public record PlanAbandoned(String failing) implements Fact {}

  private RestartProperties() {}

  /** Returns the properties that the fact in {@code event} leaves unshown. */
  static List<Property> of(History history, int event) {
    Json value = history.value(event);
    List<Property> properties = new ArrayList<>();
    if (Fact.read(value, Reads.class).filter(reads -> !reads.isComplete()).isPresent()) {
      String detail = "some keys could not be read before a restart, with no fault active";
      properties.add(Property.notShown("data before a restart", Cause.UNREADABLE, detail));
    }
    abandonment(value)
        .map(detail -> Property.notShown("fault plan completes", Cause.PLAN, detail))
        .ifPresent(properties::add);
    Fact.read(value, RulesQueried.class)
        .ifPresent(queried -> {
          for (String rule : unansweredRules(history, queried.sinceNanos, event)) {
            String name = "rule " + rule + " " + queried.occasion;
            properties.add(
                Property.notShown(name, Cause.UNREADABLE, "no query succeeded for " + name));
          }
        });
    Fact.read(value, CommandDeferred.class)
        .map(deferred ->
            "%s runs after the rollback, so it does not check the new version; if it leaves the data usable, rename it to %s"
                .formatted(deferred.command, deferred.file.replaceFirst("_", "_repeatable_")))
        .map(detail ->
            Property.notShown("final commands succeed on the new version", Cause.COMMAND, detail))
        .ifPresent(properties::add);
    return properties;
  }

  /** Returns a sentence if the fault plan was abandoned during an outage. */
  public static List<String> abandonments(History history) {
    return IntStream.range(0, history.size())
        .filter(event -> history.process(event) < 0)
        .mapToObj(event -> abandonment(history.value(event)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> abandonment(Json fact) {
    return Fact.read(fact, PlanAbandoned.class)
        .map(plan ->
            "the remaining faults were skipped, because %s kept failing with no fault active"
                .formatted(plan.failing));
  }

  private static Set<String> unansweredRules(History history, long sinceNanos, int end) {
    Map<String, Boolean> wasAnswered = new LinkedHashMap<>();
    for (int event = 0; event < end; event++) {
      if (history.f(event).equals(RulesChecker.EXPECT)
          && history.type(event) == EventType.INVOKE
          && history.timeNanos(event) >= sinceNanos) {
        int completion = history.counterpart(event);
        boolean isOk = completion >= 0 && history.type(completion) == EventType.OK;
        wasAnswered.merge(String.valueOf(history.key(event)), isOk, Boolean::logicalOr);
      }
    }
    wasAnswered.values().removeIf(answered -> answered);
    return wasAnswered.keySet();
  }
}
