package dev.faultline.harness.nemesis;

import static dev.faultline.nemeses.fault.StandardFault.DISCONNECT;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction.DegradeDisk;
import dev.faultline.nemeses.fault.FaultAction.Delay;
import dev.faultline.nemeses.fault.FaultAction.Reset;
import dev.faultline.nemeses.fault.FaultAction.SkewClock;
import dev.faultline.nemeses.fault.FaultAction.Throttle;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What must not be taken for the effect of a fault, though it looks like it. */
class EffectVerifierTest {

  private final VirtualScheduler loop = new VirtualScheduler();
  private final FakeCluster cluster = new FakeCluster(loop, 5);
  private final List<String> troubles = new ArrayList<>();
  private final List<String> starts = new ArrayList<>();

  private final class Listening implements FaultLog {
    @Override
    public void started(FaultRecord fault) {
      starts.add(loop.nowNanos() / 1_000_000 + " " + fault.id());
    }

    @Override
    public void stopped(FaultRecord fault) {}

    @Override
    public void nodeExited(String node) {}

    @Override
    public void reportProblem(String what) {
      troubles.add(what);
    }
  }

  private PlanRunner begin(FaultStep... steps) {
    PlanRunner runner =
        new PlanRunner(loop, cluster, new FaultPlan(List.of(steps)), new Listening());
    runner.begin();
    return runner;
  }

  /** Lets a minute pass and returns what became of every step. */
  private List<Effect> effects(PlanRunner runner) {
    loop.runFor(Duration.ofMinutes(1));
    return runner.records().stream().map(FaultRecord::effect).toList();
  }

  private static FaultStep at(String id, int seconds, int duration, Fault fault) {
    return new FaultStep(
        id, new Trigger.At(Duration.ofSeconds(seconds)), Duration.ofSeconds(duration), fault);
  }

  private static FaultStep onceRestarted(String id, int duration, Fault fault) {
    return new FaultStep(
        id,
        new Trigger.After(new Trigger.NodeRestarted("n1"), Duration.ofMillis(2)),
        Duration.ofSeconds(duration),
        fault);
  }

  private static Fault kill() {
    return new Fault(KILL, Target.ONE, List.of("n1"));
  }

  private static Fault deaf() {
    return new Fault(StandardFault.PARTITION, PartitionShape.DEAF, List.of("n1"));
  }

  private static Fault isolate() {
    return new Fault(StandardFault.PARTITION, PartitionShape.ISOLATE_ONE, List.of("n1"));
  }

  private static Fault slow(int millis) {
    return new Fault(
        new Delay(Duration.ofMillis(millis), Duration.ZERO), Target.ALL, List.of(), "");
  }

  private static Fault reset() {
    return new Fault(new Reset(Duration.ofSeconds(1)), Target.ONE, List.of("n1"), "");
  }

  private static Fault disconnect() {
    return new Fault(DISCONNECT, Target.ONE, List.of("n1"));
  }

  @Test
  void aNodeThatRefusesBecauseItStillStartsProvesNoPartition() {
    cluster.boot = Duration.ofSeconds(20);
    cluster.refusesWhileItBoots = true;
    cluster.pretending.add("shape");
    PlanRunner runner = begin(at("k", 1, 3, kill()), onceRestarted("p", 5, deaf()));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
    assertThat(runner.records().getLast().detail())
        .as("no other fault is there to blame")
        .matches(".*; none of \\d+ probes gave a conclusive result");
  }

  @Test
  void aNodeThatRefusesBecauseItStillStartsProvesNoResets() {
    cluster.boot = Duration.ofSeconds(20);
    cluster.refusesWhileItBoots = true;
    cluster.pretending.add("shape");
    PlanRunner runner = begin(at("k", 1, 3, kill()), onceRestarted("r", 5, reset()));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.INEFFECTIVE);
  }

  @Test
  void resetsOfANodeThatHasAnsweredSinceItsRestartAreSeen() {
    PlanRunner runner = begin(at("k", 1, 3, kill()), onceRestarted("r", 5, reset()));
    assertThat(effects(runner)).containsOnly(Effect.EFFECTIVE);
  }

  @Test
  void aLinkThatAnotherFaultMakesSlowIsNotSilent() {
    PlanRunner runner = begin(at("s", 1, 40, slow(900)), at("p", 10, 8, deaf()));
    loop.runFor(Duration.ofSeconds(5));
    cluster.pretending.add("shape");
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.INEFFECTIVE);
  }

  @Test
  void aFaultTooShortForTwoProbesThatGetNoAnswerIsSkipped() {
    PlanRunner runner = begin(at("s", 1, 40, slow(900)), at("p", 10, 2, deaf()));
    loop.runFor(Duration.ofSeconds(5));
    cluster.pretending.add("shape");
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
    assertThat(runner.records().getLast().detail()).endsWith("it was too short to verify");
  }

  @Test
  void twoFaultsThatDelayTheSameLinksDoNotProveOneAnother() {
    PlanRunner runner =
        begin(
            at("s", 1, 40, slow(100)),
            at("again", 10, 5, slow(50)),
            at("narrow", 20, 5, new Fault(new Throttle(16_000), Target.ALL, List.of(), "")));
    loop.runFor(Duration.ofSeconds(5));
    cluster.pretending.add("shape");
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.SKIPPED, Effect.SKIPPED);
  }

  @Test
  void aLinkThatIsCutAlreadyProvesNoSecondPartition() {
    PlanRunner runner = begin(at("a", 1, 40, isolate()), at("b", 10, 5, isolate()));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
    assertThat(runner.records().getLast().detail()).endsWith("other faults masked its effect");
  }

  @Test
  void aNodeThatIsOffItsNetworkAlreadyProvesNoSecondDisconnection() {
    PlanRunner runner = begin(at("a", 1, 40, disconnect()), at("b", 10, 5, disconnect()));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
  }

  @Test
  void nodesWithoutAStatusAreNotQueried() {
    cluster.capabilities.remove(Capability.LEADER);
    cluster.failing.add("status");
    PlanRunner runner = begin(at("d", 1, 5, disconnect()));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE);
    assertThat(starts).containsExactly("1000 d");
    assertThat(troubles).isEmpty();
  }

  @Test
  void aFaultCutShortBeforeItWasInPlaceIsSkipped() {
    cluster.hanging.add("kill");
    PlanRunner runner = begin(at("k", 1, 30, kill()));
    loop.runFor(Duration.ofSeconds(2));
    runner.healAll();
    assertThat(effects(runner)).containsExactly(Effect.SKIPPED);
  }

  @Test
  void aFailureAfterTheFaultEndedIsStillReported() {
    cluster.hanging.add("kill");
    PlanRunner runner = begin(at("k", 1, 3, kill()));
    assertThat(effects(runner)).containsExactly(Effect.INEFFECTIVE);
    assertThat(troubles).contains("k: n1: kill failed: no answer within 10000 ms");
  }

  @Test
  void theFirstFaultOfAKindWaitsLongerForALeaderThanLaterOnes() {
    cluster.nodes().forEach(node -> cluster.conditions.put(node, NodeCondition.PAUSED));
    PlanRunner runner =
        begin(
            at("first", 1, 3, new Fault(DISCONNECT, Target.LEADER, List.of())),
            at("kill", 1, 3, kill()),
            at("later", 5, 3, new Fault(KILL, Target.LEADER, List.of())));
    loop.runFor(Duration.ofSeconds(11));
    assertThat(runner.records().getLast().detail()).isEqualTo("no leader was found");
    assertThat(runner.records().getFirst().detail()).isEqualTo("not begun");
    loop.runFor(Duration.ofSeconds(7));
    assertThat(runner.records().getFirst().detail()).isEqualTo("no leader was found");
  }

  @Test
  void aLinkIsNotAskedAgainWhileAProbeIsUnderWay() {
    cluster.pretending.add("shape");
    Link link = new Link("n2", "n1");
    cluster.links = Map.of(link, LinkState.slow(Duration.ofMillis(900), Duration.ZERO));
    var _ = effects(begin(at("s", 1, 5, slow(2000))));
    assertThat(cluster.mostOpenProbes).isEqualTo(1);
  }

  @Test
  void clocksThatAreWrongAsMeantAreSeenAndPutRight() {
    PlanRunner runner =
        begin(
            at("o", 1, 5, clock(ClockShape.OFFSET, ClockState.offsetBy(Duration.ofSeconds(-30)))),
            at("r", 10, 5, clock(ClockShape.RATE, ClockState.runningAt(0.9))));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.EFFECTIVE);
    assertThat(cluster.clocks).containsOnly(Map.entry("n1", ClockState.NORMAL));
    assertThat(troubles).isEmpty();
  }

  @Test
  void unchangedClocksAreReportedAsIneffective() {
    cluster.pretending.add("clock");
    PlanRunner runner =
        begin(
            at("o", 1, 5, clock(ClockShape.OFFSET, ClockState.offsetBy(Duration.ofSeconds(30)))),
            at("r", 10, 5, clock(ClockShape.RATE, ClockState.runningAt(2))));
    assertThat(effects(runner)).containsExactly(Effect.INEFFECTIVE, Effect.INEFFECTIVE);
    assertThat(runner.records())
        .extracting(FaultRecord::detail)
        .anyMatch(detail -> detail.contains("the wall clock of n1 was 0 ms ahead"))
        .anyMatch(detail -> detail.contains("the clock of n1 went 1.00 times as fast"));
  }

  @Test
  void clocksThatAnotherFaultPutsWrongTooProveNothing() {
    PlanRunner runner =
        begin(
            at("a", 1, 40, clock(ClockShape.RATE, ClockState.runningAt(1.5))),
            at("b", 10, 5, clock(ClockShape.RATE, ClockState.runningAt(1.1))));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
  }

  @Test
  void disksThatFailAsMeantAreSeenAndMendedBeforeTheirNodesAreStarted() {
    PlanRunner runner =
        begin(
            at("s", 1, 5, disk(DiskShape.SLOW)),
            at("f", 10, 5, disk(DiskShape.FULL)),
            at("l", 20, 5, disk(DiskShape.LOST_WRITES)));
    loop.runFor(Duration.ofSeconds(12));
    cluster.conditions.put("n1", NodeCondition.DOWN); // It cannot go on without its disk.
    assertThat(effects(runner)).containsOnly(Effect.EFFECTIVE);
    assertThat(cluster.acts)
        .containsExactly(
            "disk n1",
            "disk n1",
            "disk n1",
            "disk n1",
            "start n1",
            "disk n1",
            "kill n1",
            "disk n1",
            "start n1");
    assertThat(cluster.disks).containsOnly(Map.entry("n1", DiskState.HEALTHY));
    assertThat(troubles).isEmpty();
  }

  @Test
  void aPowerCutStopsANodeWhoseDiskIsFullAndItWaitsForRoom() {
    PlanRunner runner =
        begin(at("f", 1, 9, disk(DiskShape.FULL)), at("l", 4, 2, disk(DiskShape.LOST_WRITES)));
    assertThat(effects(runner)).containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
    assertThat(cluster.acts)
        .containsExactly("disk n1", "disk n1", "kill n1", "disk n1", "disk n1", "start n1");
    assertThat(troubles).isEmpty();
  }

  @Test
  void unaffectedDisksAreReportedAsIneffective() {
    cluster.pretending.add("disk");
    PlanRunner runner =
        begin(at("e", 1, 5, disk(DiskShape.ERROR)), at("l", 20, 5, disk(DiskShape.LOST_WRITES)));
    assertThat(effects(runner)).containsExactly(Effect.INEFFECTIVE, Effect.INEFFECTIVE);
  }

  private static Fault disk(DiskShape shape) {
    return new Fault(new DegradeDisk(shape, Duration.ofMillis(300)), shape, List.of("n1"), "");
  }

  private static Fault clock(ClockShape shape, ClockState state) {
    return new Fault(new SkewClock(shape, state), shape, List.of("n1"), "");
  }
}
