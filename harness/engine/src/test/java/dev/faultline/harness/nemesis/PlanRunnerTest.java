package dev.faultline.harness.nemesis;

import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.MemberRequest;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.PlanGenerator;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When faults begin and end, and what is left of them. */
class PlanRunnerTest extends PlansOnACluster {

  @Test
  void ofTwoClaimantsTheOneInTheHigherTermIsTheLeader() {
    cluster.lead("n1", 6);
    cluster.lead("n5", 7);
    cluster.lead("n2", 3);
    cluster.statuses.put("n3", new NodeStatus("n3", "n5", 7, 0, 0));
    List<FaultRecord> records = run(at("f1", 1, 5, new Fault(KILL, Target.LEADER, List.of())));
    assertThat(records.getFirst().targets()).containsExactly("n5");
  }

  @Test
  void aFaultForTheLeaderIsSkippedWhereNobodyLeads() {
    List<FaultRecord> records = run(at("f1", 1, 5, new Fault(KILL, Target.LEADER, List.of())));
    assertThat(records.getFirst().effect()).isEqualTo(Effect.SKIPPED);
    assertThat(records.getFirst().detail()).isEqualTo("no leader was found");
    assertThat(cluster.acts).isEmpty();
    assertThat(story).hasSize(2);
  }

  @Test
  void anActThatHangsHoldsUpNothing() {
    cluster.hanging.add("pause");
    List<FaultRecord> records = run(at("f1", 1, 3, pause("n1")), at("f2", 2, 3, kill("n2")));
    assertThat(records)
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.INEFFECTIVE, Effect.EFFECTIVE);
    assertThat(story).anyMatch(line -> line.startsWith("5001 stop f2"));
    assertAllIsWell();
  }

  @Test
  void healingOneFaultDoesNotUndoAnother() {
    PlanRunner runner =
        runner(at("a", 1, 10, isolate("n1")), at("b", 2, 4, isolate("n2")), at("c", 3, 2, slow()));
    runner.begin();
    loop.runFor(Duration.ofSeconds(8));
    assertThat(cluster.links)
        .hasSize(8)
        .containsEntry(new Link("n1", "n2"), LinkState.CUT)
        .doesNotContainKey(new Link("n2", "n3"));
    loop.runFor(Duration.ofSeconds(60));
    assertThat(runner.records()).extracting(FaultRecord::effect).containsOnly(Effect.EFFECTIVE);
    assertAllIsWell();
  }

  @Test
  void theFirstFaultOfAKindWaitsUntilWhatItTouchesAnswers() {
    cluster.boot = Duration.ofSeconds(2);
    List<FaultRecord> records =
        run(
            at("k", 1, 4, new Fault(KILL, Target.ALL, List.of())),
            at("s", 6, 3, slow()),
            at("k2", 20, 4, new Fault(KILL, Target.ALL, List.of())),
            at("s2", 25, 3, slow()));
    assertThat(records.get(1).effect()).isEqualTo(Effect.EFFECTIVE);
    assertThat(story)
        .contains("5001 stop k [n1, n2, n3, n4, n5] effective")
        // Nodes answer from 7000 on; the round of probes after that finds out.
        .anyMatch(line -> line.matches("7[0-4]\\d\\d start s .*"))
        // It stays for as long as was planned, and a later one of its kind strikes on time.
        .anyMatch(line -> line.matches("10[0-4]\\d\\d stop s .*"))
        .anyMatch(line -> line.startsWith("25000 start s2 "));
  }

  @Test
  void theFirstFaultOfAKindStaysUntilNothingHidesIt() {
    FaultStep all = at("k", 2, 4, new Fault(KILL, Target.ALL, List.of()));
    FaultStep again = at("k2", 21, 4, new Fault(KILL, Target.ALL, List.of()));
    List<FaultRecord> records =
        run(at("c", 1, 4, isolate("n1")), all, at("c2", 20, 4, isolate("n1")), again);
    assertThat(records)
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.EFFECTIVE, Effect.SKIPPED, Effect.EFFECTIVE);
    assertThat(story).anyMatch(line -> line.startsWith("24001 stop c2 "));
  }

  @Test
  void theWaitIsNoLongerThanTheFaultWasToStay() {
    cluster.boot = Duration.ofSeconds(30);
    run(at("k", 1, 4, kill("n1")), at("s", 6, 3, slow()));
    assertThat(story)
        .anyMatch(line -> line.matches("9[0-2]\\d\\d start s .*"))
        .anyMatch(line -> line.matches("12[0-2]\\d\\d stop s .*"));
  }

  @Test
  void aWaitingFaultIsSkippedWhenTheMainPhaseEnds() {
    cluster.boot = Duration.ofSeconds(30);
    PlanRunner runner = runner(at("k", 1, 4, kill("n1")), at("s", 6, 10, slow()));
    runner.begin();
    loop.runFor(Duration.ofSeconds(8));
    runner.healAll();
    loop.runFor(Duration.ofSeconds(60));
    assertThat(runner.records().get(1).effect()).isEqualTo(Effect.SKIPPED);
    assertThat(cluster.links).isEmpty();
    assertThat(story).filteredOn(line -> line.contains("start s ")).hasSize(1);
  }

  @Test
  void aFaultThatFollowsAnEventDoesNotWait() {
    cluster.boot = Duration.ofSeconds(2);
    run(at("k", 1, 4, kill("n1")), after("s", new Trigger.NodeRestarted("n1"), 3, slow()));
    assertThat(story).anyMatch(line -> line.startsWith("5003 start s "));
  }

  @Test
  void aStepFollowsARequestForTheNodeThatItsPredecessorReplaces() {
    requestAt(2, "n4", MemberRequest.ADD);
    requestAt(3, "n3", MemberRequest.REMOVE);
    requestAt(4, "n3", MemberRequest.ADD);
    run(
        at("m", 1, 5, replace("n3")),
        after("p", new Trigger.MemberRequested(MemberRequest.ADD, "m"), 1, pause("n2")));
    assertThat(story).contains("4002 start p [n2] pending");
  }

  private void requestAt(int seconds, String node, MemberRequest request) {
    loop.after(
        Duration.ofSeconds(seconds).toNanos(), () -> cluster.memberRequests.accept(node, request));
  }

  @Test
  void stepsFollowEvents() {
    List<FaultRecord> records =
        run(
            at("first", 1, 5, kill("n1")),
            after("second", new Trigger.FaultStarted("first"), 1, pause("n2")),
            after("third", new Trigger.NodeRestarted(null), 1, pause("n3")),
            after("fourth", new Trigger.FaultStopped("third"), 1, pause("n4")));
    assertThat(records).extracting(FaultRecord::effect).containsOnly(Effect.EFFECTIVE);
    assertThat(story)
        .contains(
            "1003 start second [n2] pending",
            "6003 start third [n3] pending",
            "7006 start fourth [n4] pending");
  }

  @Test
  void aStepStrikesTwoMillisecondsAfterAChangeOfLeaderWasSeen() {
    cluster.statuses.put("n2", new NodeStatus("n2", "n1", 1, 0, 0));
    cluster.statuses.put("n4", new NodeStatus("n4", "n1", 1, 0, 0));
    cluster.lead("n1", 1);
    PlanRunner runner =
        runner(
            after("f", new Trigger.LeaderChanged(), 3, new Fault(PAUSE, Target.LEADER, List.of())));
    runner.begin();
    loop.runFor(Duration.ofSeconds(5));
    assertThat(story).isEmpty();
    // Who elects a leader knows its term.
    cluster.statuses.put("n2", new NodeStatus("n2", "n5", 2, 0, 0));
    cluster.statuses.put("n4", new NodeStatus("n4", "n5", 2, 0, 0));
    cluster.lead("n5", 2);
    loop.runFor(Duration.ofMillis(100));
    assertThat(story).anyMatch(line -> line.contains("start f [n5] pending"));
  }

  @Test
  void healAllEndsEverythingAndCanBeCalledAgain() {
    PlanRunner runner =
        runner(at("a", 1, 100, isolate("n1")), at("b", 2, 100, kill("n2")), at("c", 90, 5, slow()));
    CompletableFuture<List<FaultRecord>> records = runner.begin().toCompletableFuture();
    loop.runFor(Duration.ofSeconds(30));
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    CompletableFuture<List<String>> again = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofSeconds(60));
    assertThat(healed.join()).isEmpty();
    assertThat(again.join()).isEmpty();
    assertAllIsWell();
    assertThat(records.join())
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.EFFECTIVE, Effect.SKIPPED);
    assertThat(story).filteredOn(line -> line.contains(" stop ")).hasSize(2);

    cluster.conditions.put("n3", NodeCondition.PAUSED);
    CompletableFuture<List<String>> later = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofSeconds(60));
    assertThat(later.join()).isEmpty();
    assertAllIsWell();
  }

  @Test
  void aFailureToHealIsReportedNotThrown() {
    PlanRunner runner = runner(at("a", 1, 5, isolate("n1")), at("k", 1, 5, kill("n2")));
    runner.begin();
    loop.runFor(Duration.ofSeconds(3));
    cluster.failing.add("shape");
    cluster.hanging.add("start");
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(2));
    assertThat(healed.join())
        .contains(
            "links could not be shaped: proxy gone",
            "n2: start failed: no answer within 10000 ms",
            "n2 is not confirmed to be running",
            "n1->n3 does not answer");
    assertThat(story).noneMatch(line -> line.contains("healed"));
  }

  @Test
  void aClusterThatNeverAnswersHangsNothing() {
    cluster.hanging.addAll(List.of("shape", "kill", "start", "pause", "resume", "condition"));
    PlanRunner runner = runner(at("a", 1, 5, isolate("n1")), at("k", 1, 5, kill("n2")));
    assertThat(result(runner)).extracting(FaultRecord::effect).containsOnly(Effect.INEFFECTIVE);
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(5));
    assertThat(healed.join()).isNotEmpty();
  }

  @Test
  void aPlanThatDoesNotSuitTheClusterIsRefusedBeforeAnythingHappens() {
    assertThatThrownBy(() -> runner(at("a", 1, 5, kill("n9"))))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining("step a: kill:one names node 'n9'");
    assertThat(cluster.acts).isEmpty();
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void afterAnyDrawnPlanEverythingIsBackAndEveryStartHasItsStop(long seed) {
    cluster.lead("n1", 1);
    FaultPlan plan =
        PlanGenerator.generate(
                new SplittableRandom(seed),
                new PlanGenerator.Settings(
                    cluster.nodes(),
                    new SupportedFaults(cluster.nodes().size(), cluster.capabilities()),
                    Stream.of(
                            "partition,kill,pause,slow,lossy,reset,bandwidth,slice,disconnect,disk"
                                .split(","))
                        .map(FaultSpec::parse)
                        .toList(),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(6),
                    Duration.ofSeconds(120),
                    false))
            .plan();
    List<FaultRecord> records = run(plan.steps().toArray(FaultStep[]::new));
    assertAllIsWell();
    assertThat(records)
        .allMatch(r -> r.effect() == Effect.EFFECTIVE || r.effect() == Effect.SKIPPED);
    assertThat(story).noneMatch(line -> line.contains("trouble"));
    for (FaultStep step : plan.steps()) {
      assertThat(story).filteredOn(line -> line.contains("start " + step.id() + " ")).hasSize(1);
      assertThat(story).filteredOn(line -> line.contains("stop " + step.id() + " ")).hasSize(1);
    }
    List<String> firstStory = List.copyOf(story);
    createACluster();
    cluster.lead("n1", 1);
    run(plan.steps().toArray(FaultStep[]::new));
    assertThat(story).isEqualTo(firstStory);
  }
}
