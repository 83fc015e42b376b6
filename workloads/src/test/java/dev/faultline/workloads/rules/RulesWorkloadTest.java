package dev.faultline.workloads.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.Condition;
import dev.faultline.checkers.rules.RuleMonitor;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorSimulation;
import dev.faultline.workloads.generator.GeneratorSimulation.Performed;
import dev.faultline.workloads.rules.RulesWorkload.Argument;
import dev.faultline.workloads.rules.RulesWorkload.ChangeType;
import dev.faultline.workloads.rules.RulesWorkload.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RulesWorkloadTest {

  private static final Condition ONCE = new Condition("each order.id exactly once");
  private static final Condition AT_LEAST_ONCE = new Condition("each order.id at least once");

  private final RulesWorkload workload =
      new RulesWorkload(
          List.of(
              new ChangeType("order", Map.of("id", Argument.UNIQUE)),
              new ChangeType("refund", Map.of("id", Argument.UNIQUE))),
          List.of(
              new Rule("late", ONCE, false, RuleWait.within(Duration.ofSeconds(7)), "db"),
              new Rule("stored", ONCE, true, RuleWait.NONE, "")));

  private static List<Performed> run(Generator generator) {
    return new GeneratorSimulation(
            4, new SplittableRandom(1), GeneratorSimulation.answeringAfter(1_000_000))
        .run(generator);
  }

  @Test
  void uniqueValuesDifferAcrossOperationsAndListsAreRequestedRarely() {
    List<Performed> performed =
        run(workload.mainPhase(List.of("n1"), 4).stagger(200).timeLimit(Duration.ofSeconds(5)));

    assertThat(performed)
        .filteredOn(each -> !each.operation().isReadOnly())
        .map(each -> each.operation().value())
        .hasSizeGreaterThan(800)
        .doesNotHaveDuplicates();
    assertThat(performed).filteredOn(each -> each.operation().isReadOnly()).hasSizeBetween(5, 10);
  }

  @Test
  void anEventualRuleIsQueriedOnlyAfterItsTime() {
    assertThat(run(workload.finalPhase(List.of("n1"), List.of())))
        .map(each ->
            each.operation().key()
                + " at "
                + Duration.ofNanos(each.invocation().timeNanos()).toSeconds())
        .containsExactly("stored at 0", "late at 7");
  }

  @Test
  void aQueryToAnotherRoleDoesNotProbeTheClientsNodes() {
    assertThat(workload.probe()).contains(new NamedOperation.RuleQuery("stored", ONCE.text(), ""));
  }

  @Test
  void theFinalQueriesReachEveryNodeOfARole() {
    RulesWorkload bound = workload.withNodesByRole(Map.of("db", List.of("db1", "db2", "db3")));

    assertThat(run(bound.finalPhase(List.of("app1"), List.of())))
        .map(each -> ((NamedOperation.RuleQuery) each.operation()).node())
        .containsExactly("", "db1", "db2", "db3");
  }

  /** Returns the final queries if every result lacks the one order, which had {@code outcome}. */
  private static List<String> polls(RuleWait waiting, EventType outcome) {
    return polls(AT_LEAST_ONCE, waiting, outcome, /* isVirtualTime= */ false);
  }

  private static List<String> polls(
      Condition condition, RuleWait waiting, EventType outcome, boolean isVirtualTime) {
    RuleMonitor monitor = new RuleMonitor();
    monitor.add("order", outcome, new Json.Obj(Map.of("id", Json.of(1))));
    RulesWorkload late =
        new RulesWorkload(List.of(), List.of(new Rule("late", condition, false, waiting, "")));
    return run(late.finalPhase(List.of("n1"), monitor, isVirtualTime)).stream()
        .map(each ->
            ((NamedOperation.RuleQuery) each.operation()).stage()
                + " at "
                + Duration.ofNanos(each.invocation().timeNanos()).toSeconds())
        .toList();
  }

  @Test
  void aLongWaitEndsWhenTheRuleHoldsOrAtItsLimit() {
    RuleWait longest = RuleWait.within(RuleWait.MAX_LIMIT);

    assertThat(polls(longest, EventType.INFO)).containsExactly("WAITING at 10");
    assertThat(polls(longest, EventType.OK))
        .startsWith("WAITING at 10", "WAITING at 12")
        .endsWith("DUE at 1800")
        .hasSizeLessThan(35);
    assertThat(polls(RuleWait.DEFAULT, EventType.OK)).endsWith("AT_DEFAULT_LIMIT at 180");
  }

  @Test
  void inVirtualTimeARuleThatHoldsIsCheckedAgainAtItsLimit() {
    assertThat(polls(AT_LEAST_ONCE, RuleWait.DEFAULT, EventType.INFO, /* isVirtualTime= */ true))
        .containsExactly("WAITING at 10", "AT_DEFAULT_LIMIT at 180");
  }

  @ParameterizedTest
  @ValueSource(strings = {"each order.id exactly once", "each order.id at most once", "!= 1"})
  void aRuleThatALateDuplicateCanViolateIsAlwaysCheckedAtItsLimit(String condition) {
    assertThat(
            polls(
                new Condition(condition),
                RuleWait.within(Duration.ofMinutes(1)),
                EventType.INFO,
                /* isVirtualTime= */ false))
        .containsExactly("WAITING at 10", "DUE at 60");
  }
}
