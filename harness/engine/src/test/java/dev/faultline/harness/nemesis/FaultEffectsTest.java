package dev.faultline.harness.nemesis;

import static dev.faultline.nemeses.fault.StandardFault.DISCONNECT;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction.Delay;
import dev.faultline.nemeses.fault.FaultAction.DropPackets;
import dev.faultline.nemeses.fault.FaultAction.Fragment;
import dev.faultline.nemeses.fault.FaultAction.Reset;
import dev.faultline.nemeses.fault.FaultAction.Throttle;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultStep;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is seen of a fault, also where another one hides it. */
class FaultEffectsTest extends PlansOnACluster {

  @Test
  void everyKindIsSeenToHaveItsEffect() {
    cluster.lead("n3", 4);
    List<FaultRecord> records =
        run(
            at(
                "cut",
                1,
                8,
                new Fault(StandardFault.PARTITION, PartitionShape.ISOLATE_LEADER, List.of())),
            at("pause", 20, 5, new Fault(PAUSE, Target.LEADER, List.of())),
            at("slow", 30, 5, slow()),
            at(
                "lossy",
                40,
                5,
                new Fault(
                    new DropPackets(0.2, Duration.ofMillis(200), Duration.ZERO),
                    Target.ONE,
                    List.of("n1"),
                    "")),
            at(
                "reset",
                50,
                5,
                new Fault(new Reset(Duration.ofSeconds(1)), Target.LEADER, List.of(), "")),
            at("kill", 60, 5, new Fault(KILL, Target.ALL, List.of())),
            at("narrow", 70, 5, new Fault(new Throttle(16_000), Target.ALL, List.of(), "")),
            at(
                "slice",
                80,
                5,
                new Fault(new Fragment(64, Duration.ofMillis(2)), Target.ONE, List.of("n2"), "")),
            at("disconnect", 90, 5, new Fault(DISCONNECT, Target.LEADER, List.of())));
    assertThat(records).extracting(FaultRecord::effect).containsOnly(Effect.EFFECTIVE);
    assertThat(records.getFirst().targets()).containsExactly("n3");
    assertThat(records.getFirst().detail()).contains("leader n3 of term 4");
    assertThat(story).noneMatch(line -> line.contains("trouble"));
    assertAllIsWell();
  }

  @Test
  void aFaultThatDoesNothingIsIneffective() {
    cluster.pretending.addAll(List.of("shape", "kill", "pause", "unplug"));
    cluster.lead("n1", 1);
    List<FaultRecord> records =
        run(
            at("cut", 1, 5, isolate("n1")),
            at("slow", 10, 5, slow()),
            at(
                "reset",
                20,
                5,
                new Fault(new Reset(Duration.ofSeconds(1)), Target.ALL, List.of(), "")),
            at("kill", 30, 5, kill("n1")),
            at("pause", 40, 5, pause("n1")),
            at("narrow", 50, 5, new Fault(new Throttle(16_000), Target.ALL, List.of(), "")),
            at(
                "slice",
                60,
                5,
                new Fault(new Fragment(64, Duration.ofMillis(2)), Target.ALL, List.of(), "")),
            at("disconnect", 70, 5, disconnect("n1")));
    assertThat(records).extracting(FaultRecord::effect).containsOnly(Effect.INEFFECTIVE);
    assertThat(records.getFirst().detail()).contains("still answered");
  }

  @Test
  void aFaultThatCannotBeAppliedIsIneffectiveWithAReason() {
    cluster.failing.add("kill");
    List<FaultRecord> records = run(at("f1", 1, 5, kill("n1")));
    assertThat(records.getFirst().effect()).isEqualTo(Effect.INEFFECTIVE);
    assertThat(story).anyMatch(line -> line.contains("trouble f1: n1: kill failed: no permission"));
  }

  @Test
  void aKillTooShortToBeProbedShowsByTheNodeThatHasToBeStartedAgain() {
    cluster.hanging.add("condition");
    PlanRunner runner = runner(at("f1", 1, 1, kill("n1")));
    CompletableFuture<List<FaultRecord>> records = runner.begin().toCompletableFuture();
    loop.runFor(Duration.ofMillis(1900));
    cluster.hanging.remove("condition");
    loop.runFor(Duration.ofMinutes(1));
    assertThat(records.join().getFirst().effect()).isEqualTo(Effect.EFFECTIVE);
    assertAllIsWell();
  }

  @Test
  void aFaultThatIsLateInPlaceStaysUntilItIsSeen() {
    cluster.pretending.add("shape");
    PlanRunner runner = runner(at("f1", 1, 4, isolate("n1")));
    CompletableFuture<List<FaultRecord>> records = runner.begin().toCompletableFuture();
    loop.runFor(Duration.ofMillis(4500));
    cluster.links = cutOff("n1");
    loop.runFor(Duration.ofMillis(3500));
    cluster.pretending.remove("shape");
    loop.runFor(Duration.ofMinutes(1));
    assertThat(records.join().getFirst().effect()).isEqualTo(Effect.EFFECTIVE);
  }

  @Test
  void aFaultThatTakesMuchLongerToApplyThanItLastsIsEffective() {
    cluster.actTime = Duration.ofSeconds(4);
    List<FaultRecord> records = run(at("f1", 1, 1, kill("n1")), at("f2", 20, 1, pause("n2")));
    assertThat(records).extracting(FaultRecord::effect).containsOnly(Effect.EFFECTIVE);
    assertThat(records).noneMatch(record -> record.detail().contains("not in place"));
    assertAllIsWell();
  }

  @Test
  void aLatePowerLossIsEffective() {
    cluster.actTime = Duration.ofSeconds(4);
    Fault powerLoss = new Fault(StandardFault.DISK, DiskShape.LOST_WRITES, List.of("n1"));
    assertThat(run(at("f1", 1, 1, powerLoss)).getFirst().detail()).doesNotContain("not in place");
    assertThat(story).anyMatch(line -> line.endsWith("stop f1 [n1] effective"));
    assertAllIsWell();
  }

  private Map<Link, LinkState> cutOff(String node) {
    Map<Link, LinkState> links = new HashMap<>();
    isolate(node).resolve("f", cluster.nodes(), null).links().forEach(links::put);
    return links;
  }

  @Test
  void anUnpluggedNodeHidesWhatIsOnItsLinks() {
    cluster.lead("n1", 1);
    Fault slowOfOne =
        new Fault(
            new Delay(Duration.ofMillis(100), Duration.ofMillis(20)),
            Target.ONE,
            List.of("n1"),
            "");
    PlanRunner runner =
        runner(
            at("d", 1, 30, disconnect("n1")),
            at("s", 5, 5, slowOfOne),
            at("c", 12, 5, isolate("n1")));
    runner.begin();
    loop.runFor(Duration.ofSeconds(90));
    assertThat(runner.records())
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.SKIPPED, Effect.SKIPPED);
    assertThat(story).noneMatch(line -> line.contains("trouble"));
    assertAllIsWell();
  }

  @Test
  void anUnpluggedNodeThatStillAnswersItsPeersIsNotTakenForAbsent() {
    cluster.pretending.add("unplug");
    List<FaultRecord> records = run(at("d", 1, 5, disconnect("n1")));
    assertThat(records.getFirst().effect()).isEqualTo(Effect.INEFFECTIVE);
    assertThat(records.getFirst().detail()).contains("still answered");
  }

  @Test
  void aHealedLinkIsNotBlamedForTheWayBackThatAnotherFaultCuts() {
    cluster.answersTravelOnLinks = true;
    Fault mute = new Fault(StandardFault.PARTITION, PartitionShape.MUTE, List.of("n1"));
    Fault deaf = new Fault(StandardFault.PARTITION, PartitionShape.DEAF, List.of("n1"));
    // Two probes of a second each show the first one before the second comes and hides it.
    PlanRunner runner = runner(at("m", 1, 5, mute), at("d", 4, 40, deaf));
    runner.begin();
    loop.runFor(Duration.ofSeconds(30));
    assertThat(cluster.links).hasSize(4);
    assertThat(story).noneMatch(line -> line.contains("trouble"));
    assertThat(story).anyMatch(line -> line.contains("healed m"));
    loop.runFor(Duration.ofSeconds(90));
    // Once the first one is over nothing hides the second.
    assertThat(runner.records()).extracting(FaultRecord::effect).containsOnly(Effect.EFFECTIVE);
  }

  @Test
  void silenceOnAWayBackThatAnotherFaultCutsProvesNothing() {
    cluster.answersTravelOnLinks = true;
    Fault mute = new Fault(StandardFault.PARTITION, PartitionShape.MUTE, List.of("n1"));
    Fault deaf = new Fault(StandardFault.PARTITION, PartitionShape.DEAF, List.of("n1"));
    List<FaultRecord> records = run(at("d", 1, 40, deaf), at("m", 10, 5, mute));
    assertThat(records)
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
  }

  @Test
  void aSlowWayBackCountsForAProbeThatTravelsOnBothLinks() {
    cluster.answersTravelOnLinks = true;
    // 100 ms give or take 20 there and back: what takes less than 160 ms is no proof.
    assertThat(run(at("s", 1, 5, slow())).getFirst().effect()).isEqualTo(Effect.EFFECTIVE);
    cluster.pretending.add("shape");
    cluster.links = Map.of(new Link("n2", "n1"), slow100());
    FaultStep one =
        at(
            "s",
            1,
            5,
            new Fault(
                new Delay(Duration.ofMillis(100), Duration.ofMillis(20)),
                Target.ONE,
                List.of("n1"),
                ""));
    assertThat(run(one).getFirst().effect()).isEqualTo(Effect.INEFFECTIVE);
  }

  private static LinkState slow100() {
    return LinkState.slow(Duration.ofMillis(100), Duration.ZERO);
  }
}
