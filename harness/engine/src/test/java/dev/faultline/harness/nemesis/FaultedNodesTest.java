package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.nemeses.NodeCondition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is done to nodes, one fault after the other and several at a time. */
class FaultedNodesTest extends PlansOnACluster {

  @Test
  void aKilledNodeIsSeenDownAndStartedAgain() {
    List<FaultRecord> records = run(at("f1", 2, 5, kill("n2", "n4")));
    assertThat(records).extracting(FaultRecord::effect).containsExactly(Effect.EFFECTIVE);
    assertThat(cluster.acts).containsExactly("kill n2", "kill n4", "start n2", "start n4");
    assertThat(story)
        .containsExactly(
            "2000 start f1 [n2, n4] pending", "7001 stop f1 [n2, n4] effective", "7001 healed f1");
    assertThat(actsBefore.get("f1")).as("nothing is done before it is told").isEmpty();
    assertAllIsWell();
  }

  @Test
  void aNodeLeavesTheMembersAndJoinsThemAgain() {
    List<FaultRecord> records = run(at("f1", 2, 5, replace("n2", "n4")));
    assertThat(records).extracting(FaultRecord::effect).containsExactly(Effect.EFFECTIVE);
    assertThat(cluster.acts)
        .containsExactly(
            "leave n2",
            "leave n4",
            "join n2",
            "join n4",
            "start n2",
            "start n4",
            "resume n2",
            "resume n4");
    assertAllIsWell();
  }

  @Test
  void aDeadNodeIsReplacedAndComesBackWhenNothingKeepsItDown() {
    List<FaultRecord> records = run(at("dead", 1, 9, kill("n1")), at("away", 3, 2, replace("n1")));
    assertThat(records)
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.EFFECTIVE);
    assertThat(cluster.acts)
        .containsExactly("kill n1", "leave n1", "join n1", "start n1", "resume n1");
    assertAllIsWell();
  }

  @Test
  void aNodeThatIsNoMemberIsNeitherKilledNorStarted() {
    List<FaultRecord> records = run(at("away", 1, 9, replace("n1")), at("dead", 3, 2, kill("n1")));
    assertThat(records)
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
    assertThat(cluster.acts).containsExactly("leave n1", "join n1", "start n1", "resume n1");
    assertAllIsWell();
  }

  @Test
  void aNodeThatTheOthersDoNotLetGoHadNoFaultAndIsAMemberForCertainAfterwards() {
    cluster.failing.add("leave");
    List<FaultRecord> records = run(at("f1", 2, 5, replace("n2")));
    assertThat(records).extracting(FaultRecord::effect).containsExactly(Effect.SKIPPED);
    assertThat(cluster.acts).containsExactly("leave n2", "join n2", "start n2", "resume n2");
    assertAllIsWell();
  }

  @Test
  void aRemovalThatIsAgreedAfterItsDurationIsEffective() {
    cluster.actTime = Duration.ofSeconds(3);
    cluster.hanging.add("condition");
    assertThat(run(at("f1", 2, 1, replace("n2"))))
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE);
  }

  @Test
  void aNodeThatTheOthersDoNotTakeInIsNoFaultOfTheHarness() {
    cluster.hanging.add("join");
    PlanRunner runner = runner(at("f1", 2, 5, replace("n2")));
    result(runner);
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(5));
    assertThat(healed.join()).contains("n2 is not confirmed to be running");
    assertThat(runner.failedActions()).isEmpty();
  }

  @Test
  void aNodeKilledWhileItIsPausedComesBackPaused() {
    PlanRunner runner = runner(at("p", 1, 20, pause("n1")), at("k", 5, 5, kill("n1")));
    runner.begin();
    loop.runFor(Duration.ofSeconds(15));
    assertThat(cluster.acts).containsExactly("pause n1", "kill n1", "start n1", "pause n1");
    assertThat(cluster.conditionNow("n1")).isEqualTo(NodeCondition.PAUSED);
    loop.runFor(Duration.ofSeconds(60));
    assertThat(runner.records()).extracting(FaultRecord::effect).containsOnly(Effect.EFFECTIVE);
    assertAllIsWell();
  }

  @Test
  void anUnpluggedNodeStaysSoWhileItIsKilledAndStartedAndPaused() {
    cluster.lead("n1", 1);
    PlanRunner runner =
        runner(
            at("d", 1, 30, disconnect("n1")),
            at("k", 5, 5, kill("n1")),
            at("p", 15, 5, pause("n1")));
    runner.begin();
    loop.runFor(Duration.ofSeconds(25));
    assertThat(cluster.acts)
        .containsExactly("unplug n1", "kill n1", "start n1", "pause n1", "resume n1");
    assertThat(cluster.unplugged).containsExactly("n1");
    loop.runFor(Duration.ofSeconds(60));
    assertThat(runner.records()).extracting(FaultRecord::effect).containsOnly(Effect.EFFECTIVE);
    assertThat(story).noneMatch(line -> line.contains("trouble"));
    assertAllIsWell();
  }

  @Test
  void healingPlugsEveryNodeIn() {
    cluster.lead("n1", 1);
    PlanRunner runner = runner(at("d", 1, 100, disconnect("n1")));
    runner.begin();
    loop.runFor(Duration.ofSeconds(10));
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofSeconds(60));
    assertThat(healed.join()).isEmpty();
    assertAllIsWell();
  }

  @Test
  void aTargetThatIsDownAlreadyIsSkipped() {
    List<FaultRecord> records =
        run(at("k", 1, 20, kill("n1")), at("k2", 5, 5, kill("n1")), at("p", 6, 5, pause("n1")));
    assertThat(records)
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.SKIPPED, Effect.SKIPPED);
    assertThat(cluster.acts).containsExactly("kill n1", "start n1");
  }

  @Test
  void aNodeThatEndedByItselfIsReportedAndNotStarted() {
    cluster.conditions.put("n1", NodeCondition.EXITED);
    PlanRunner runner = runner(at("k", 1, 5, kill("n1", "n2")));
    List<FaultRecord> records = result(runner);
    assertThat(records.getFirst().targets()).containsExactly("n2");
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(1));
    assertThat(healed.join()).containsExactly("n1 has exited");
    assertThat(story).filteredOn(line -> line.endsWith("exited n1")).hasSize(1);
    assertThat(cluster.acts).noneMatch(act -> act.endsWith("n1"));
  }
}
