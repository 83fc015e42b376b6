package dev.faultline.harness.run.lifecycle;

import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.linearizability.WriteOnceChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.harness.run.events.RunEvent.ExitReported;
import dev.faultline.harness.run.events.RunEvent.StopRequested;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.report.CheckerSuite;
import dev.faultline.harness.run.report.Checkers;
import dev.faultline.harness.run.report.ExecutionCheck;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.LeaderTimeline;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The life of a run in virtual time, against a cluster and clients in memory. */
class RunLifecycleTest {

  private static final FaultPlan KILL_ONE =
      new FaultPlan(
          List.of(
              new FaultStep(
                  "f1",
                  new Trigger.At(Duration.ofSeconds(2)),
                  Duration.ofSeconds(2),
                  new Fault(KILL, Target.ONE, List.of("n2")))));

  private final VirtualEnvironment environment =
      new VirtualEnvironment((_, _) -> {
        throw new AssertionError("its cluster is up");
      });
  private final VirtualScheduler scheduler = environment.scheduler;
  private final HealthyCluster cluster = new HealthyCluster();
  private final HistoryBuilder history = new HistoryBuilder();
  private final RunLog log = new RunLog(scheduler, history::append);
  private final Memory clients = new Memory();
  private GivenOptions options = GivenOptions.NONE;

  @Test
  void leadsFromTheMainPhaseToTheEnd() throws Exception {
    lead(KILL_ONE);
    assertThat(phases()).containsExactly("main", "leader", "heal", "recovered", "final", "end");
    assertThat(verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void clientsGoOnWhileTheClusterRecovers() throws Exception {
    cluster.appliedByThird = 3;
    CompletableFuture<?> result = life(KILL_ONE).run().toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(12));
    assertThat(phases()).endsWith("heal");
    cluster.appliedByThird = Long.MAX_VALUE;
    scheduler.runUntilIdle();
    assertThat(result).isCompleted();
    assertThat(readsAfter("heal")).isGreaterThan(readsAfter("recovered"));
    assertThat(readsAfter("recovered")).isGreaterThan(readsAfter("final"));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void anOverloadedClusterDrainsItsQueueAndRecovers(boolean tellsStatus) throws Exception {
    options = options.with(LoadSettings.TIMEOUT, "100ms");
    cluster.tellsStatus = tellsStatus;
    cluster.namesLeader = false;
    AtomicLong idleNanos = new AtomicLong();
    Executor queue =
        response -> {
          long now = scheduler.nowNanos();
          idleNanos.set(
              Math.max(now, idleNanos.get())
                  + Duration.ofMillis(phases().contains("recovered") ? 0 : 200).toNanos());
          scheduler.after(idleNanos.get() - now, response);
        };
    scheduler.after(
        Duration.ofSeconds(5).toNanos(),
        () -> {
          idleNanos.set(scheduler.nowNanos() + Duration.ofSeconds(8).toNanos());
          clients.responder = queue;
        });

    lead(KILL_ONE);

    assertThat(verdict()).isEqualTo(Verdict.valid());
    assertThat(readsAfter("recovered")).isGreaterThan(readsAfter("final"));
  }

  @ParameterizedTest
  @CsvSource({"-20, UNKNOWN", "2, VALID"})
  void onlyARecentSimulatorFaultExcusesAnOutage(int faultEndSeconds, String verdict)
      throws Exception {
    environment.backgroundFaultsUntilNanos = Duration.ofSeconds(faultEndSeconds).toNanos();
    scheduler.after(Duration.ofMillis(7_500).toNanos(), () -> clients.behavior = "WWW");

    leadWithChange(FaultPlan.EMPTY, "WWW", Duration.ofSeconds(1), "EEE");

    assertThat(verdict().word()).isEqualTo(verdict);
  }

  @Test
  void aFinalReadThatFailsThroughEveryNodeIsRepeated() {
    options = options.with(Workloads.WORKLOAD, "write-once");
    AtomicLong attempts = new AtomicLong();
    int firstRound = 3 * 5;
    clients.rejects =
        operation ->
            "k0".equals(operation.key())
                && phases().contains("final")
                && attempts.incrementAndGet() <= firstRound;

    lead(FaultPlan.EMPTY);

    // From the second round on, it must succeed ten times in a row through one node.
    assertThat(attempts).hasValue(firstRound + 3 + 9);
    assertThat(new WriteOnceChecker().check(history.build(), Budget.standard()).verdict())
        .isEqualTo(Verdict.valid());
  }

  @ParameterizedTest
  @CsvSource({"WEE, true", "EWE, false", "WWE, false"})
  @Tag("nightly")
  void finalReadsSkipRefusingFollowersUnlessTheRolesChange(String later, boolean skips) {
    options = options.with(Workloads.WORKLOAD, "write-once");
    cluster.tellsStatus = false;
    clients.behavior = "WEE";
    clients.rejects =
        _ -> {
          if (phases().contains("final") && readsAfter("final") > 20) {
            clients.behavior = later;
          }
          return false;
        };

    lead(FaultPlan.EMPTY);

    assertThat(readsAfter("final") < 2L * keysInHistory().size()).isEqualTo(skips);
    assertThat(new WriteOnceChecker().check(history.build(), Budget.standard()).verdict())
        .isEqualTo(Verdict.valid());
  }

  @Test
  void aClusterThatAnswersOnlyAfterTheShortTimeoutRecovers() {
    scheduler.after(
        Duration.ofSeconds(5).toNanos(),
        () ->
            clients.responder =
                response -> scheduler.after(Duration.ofSeconds(3).toNanos(), response));
    cluster.tellsStatus = false;

    lead(KILL_ONE);

    assertThat(recovery().verdict()).isEqualTo(Verdict.valid());
  }

  @ParameterizedTest
  @CsvSource({"0, false", "5, true"})
  void aSilentLeaderThatKeepsApplyingEntriesMayBeOverloaded(
      int entriesPerSecond, boolean isUnknown) {
    cluster.position =
        () -> 1 + entriesPerSecond * Duration.ofNanos(scheduler.nowNanos()).toSeconds();
    scheduler.after(Duration.ofSeconds(5).toNanos(), () -> clients.behavior = "---");

    lead(KILL_ONE);

    assertThat(recovery().verdict())
        .isInstanceOf(isUnknown ? Verdict.Unknown.class : Verdict.Invalid.class);
  }

  @Test
  void theFirstFaultWaitsUntilProgressCanBeRequired() {
    requireProgress();
    Duration applyInterval = Duration.ofSeconds(11); // The wait exceeds the run's duration.
    cluster.position = () -> 1 + scheduler.nowNanos() / applyInterval.toNanos();

    lead(KILL_ONE);

    assertThat(FaultWindows.of(history.build()).windows().getFirst().startNanos())
        .isBetween(applyInterval.toNanos(), applyInterval.plusSeconds(1).toNanos());
  }

  @Test
  void aLinkProbeThatFailsWithoutFaultsGetsAWarning() {
    cluster.linksAnswer = false;

    lead(FaultPlan.EMPTY);

    assertThat(new StatsChecker().check(history.build(), Budget.standard()).findings())
        .anyMatch(warning -> warning.claim().contains("peer-health"));
  }

  @Test
  void aNodeThatStaysBehindIsNoRecovery() throws Exception {
    cluster.appliedByThird = 3;
    lead(KILL_ONE);
    assertThat(phases()).containsExactly("main", "leader", "heal", "unrecovered", "final", "end");
    assertThat(verdict()).isEqualTo(Verdict.invalid());
    assertThat(new RecoveryChecker().check(new Recording(history.build(), null), Budget.standard()))
        .extracting(CheckResult::summary)
        .asString()
        .contains("did not recover within 30")
        .endsWith("n3 has applied 3 of 10 entries");
    assertThat(readsAfter("final")).isPositive();
  }

  @Test
  void withoutStatusRecoveryIsAWriteThroughEachNode() throws Exception {
    cluster.tellsStatus = false;
    lead(KILL_ONE);
    assertThat(phases()).containsExactly("main", "heal", "recovered", "final", "end");
    assertThat(clients.opened).contains("n1", "n2", "n3");
    assertThat(clients.registers.values).containsKey("faultline-recovery");
    assertThat(keysInHistory()).doesNotContain("faultline-recovery");
    assertThat(verdict()).isEqualTo(Verdict.valid());
  }

  /**
   * Each letter is the behavior of one node: it accepts writes (W), serves only reads (R), answers
   * every request with an error (E), is silent (-), or triggers a bug in the client (!).
   */
  @ParameterizedTest
  @CsvSource({
    "WWW, W-W, the last probe could not write through n2 (no answer in time)",
    "WWW, WRW, the last probe could not write through n2 (it only follows)",
    "WRR, RWR,",
    "WRR, RW-, the last probe could not read through n3 (no answer in time)",
    "WRR, RRR, the last probe could not write through n1 (it only follows)",
    "WEE, WEE,",
    "WEE, EEW,",
    "WEE, EEE, the last probe could not write through n1 (it only follows)",
    "WEE, -WE, the last probe could not read through n1 (no answer in time)",
    "WEE, WE-, the last probe could not read through n3 (no answer in time)",
    "-WW, -WE, the last probe could not write through n3 (it only follows)",
    "W--, -W-,"
  })
  void withoutStatusAsManyNodesMustServeAsBeforeTheFaults(
      String before, String after, @Nullable String missing) throws Exception {
    leadWithChange(KILL_ONE, before, Duration.ofSeconds(5), after);
    if (missing == null) {
      assertThat(verdict()).isEqualTo(Verdict.valid());
    } else {
      assertThat(said(Phase.UNRECOVERED, Phase.UNMET_CONDITION)).isEqualTo(Json.of(missing));
      assertThat(verdict()).isEqualTo(Verdict.invalid());
    }
  }

  @Test
  void aNodeThatNeverServesNeedNotRecoverButIsReported() throws Exception {
    leadWithChange(KILL_ONE, "-WW", Duration.ofSeconds(5), "-WW");
    assertThat(phases()).contains("recovered");
    assertThat(verdict())
        .isInstanceOf(Verdict.Unknown.class)
        .asString()
        .contains("through n1 never succeeded", "list the node under 'witnesses'");
  }

  @Test
  void aDriverThatFailsByItselfMakesTheRecoveryInconclusive() throws Exception {
    clients.driverError = Optional.of("the pool is empty");
    leadWithChange(KILL_ONE, "WWW", Duration.ofSeconds(5), "EEE");
    assertThat(recovery().summary()).contains("inconclusive because the pool is empty");
    assertThat(verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aPoolThatAHungNodeExhaustsIsNoExcuse() throws Exception {
    clients.driverError = Optional.of("the pool is empty");
    scheduler.after(
        Duration.ofSeconds(5).toNanos(),
        () -> clients.rejects = each -> "faultline-recovery".equals(each.key()));
    leadWithChange(KILL_ONE, "WWW", Duration.ofSeconds(5), "---");
    assertThat(verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void theDriverIsNotDiagnosedIfTheClusterRecoversLate() throws Exception {
    scheduler.after(Duration.ofSeconds(36).toNanos(), () -> clients.behavior = "WWW");
    leadWithChange(KILL_ONE, "WWW", Duration.ofSeconds(5), "EEE");
    assertThat(phases()).contains("recovered");
    assertThat(clients.wasDiagnosed).isFalse();
  }

  @Test
  void twoSuccessiveLeadersBeforeTheFaultsAreOneWriter() throws Exception {
    leadWithChange(FaultPlan.EMPTY, "WEE", Duration.ofSeconds(4), "EWE");
    assertThat(verdict()).isEqualTo(Verdict.valid());
    assertThat(recovery().summary()).contains("without n1, n3");
  }

  @Test
  void aNodeThatWasSlowToStartMustRecoverToo() throws Exception {
    scheduler.after(Duration.ofMillis(4_500).toNanos(), () -> clients.behavior = "WWW");
    leadWithChange(KILL_ONE, "WWE", Duration.ofSeconds(7), "WWE");
    assertThat(verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void aProbeThatNeverWorkedIsReplacedByTheWorkload() throws Exception {
    clients.rejectsProbes = true;
    leadWithChange(KILL_ONE, "WWW", Duration.ofSeconds(5), "WWW");
    assertThat(verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aNodeThatStopsServingIsFoundWithoutAWorkingProbe() throws Exception {
    clients.rejectsProbes = true;
    leadWithChange(KILL_ONE, "WWW", Duration.ofSeconds(5), "WWE");
    assertThat(verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void aBugInTheClientIsNoFailureToRecover() throws Exception {
    leadWithChange(KILL_ONE, "WWW", Duration.ofSeconds(5), "W!W");
    assertThat(recovery().summary()).contains("inconclusive", "NullPointerException");
    assertThat(verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aBugInTheStatusQueryIsNoFailureToRecover() throws Exception {
    scheduler.after(
        Duration.ofSeconds(5).toNanos(), () -> cluster.statusDefect = new ClassCastException());
    lead(KILL_ONE);
    assertThat(recovery().summary()).contains("inconclusive", "ClassCastException");
    assertThat(verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aFailedKillStopsTheRunAndLaterExitsAreNoFindings() throws Exception {
    cluster.killFails = true;
    RunLifecycle life = life(KILL_ONE);
    scheduler.after(
        Duration.ofMillis(2_051).toNanos(),
        () -> log.post(new ExitReported(new NodeExit("n2", 1))));
    var _ = life.run();
    scheduler.runUntilIdle();
    assertThat(verdict())
        .isEqualTo(
            Verdict.unknown(
                "the run was cut short: a fault could not be injected: n2: kill failed: no such file"));
  }

  @Test
  void noRecoveryAfterAFaultThatCouldNotBeRemovedIsInconclusive() throws Exception {
    cluster.startable = false;
    cluster.appliedByThird = 3;
    scheduler.after(Duration.ofSeconds(6).toNanos(), () -> cluster.startable = true);
    lead(KILL_ONE);
    assertThat(recovery().summary()).contains("a fault could not be removed: n2: start failed");
    assertThat(verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aKillIsIneffectiveIfTheNodeKeepsAnswering() throws Exception {
    clients.dependsOnNode = true;
    lead(KILL_ONE);
    assertThat(verdict())
        .isInstanceOfSatisfying(
            Verdict.Unknown.class,
            unknown ->
                assertThat(unknown.reason())
                    .containsPattern("had no effect: n2 answered \\d+ operations while killed"));
    History all = history.build();
    Json stop = all.value(FaultWindows.of(all).windows().getFirst().stopEvent());
    assertThat(Members.member(stop, FaultWindows.KEPT_ANSWERING)).isEqualTo(Json.of(true));
  }

  @Test
  void overlappingKillsAndPausesAreCheckedToo() throws Exception {
    clients.dependsOnNode = true;
    Fault pause = new Fault(StandardFault.PAUSE, Target.ONE, List.of("n2"));
    lead(
        new FaultPlan(
            List.of(
                KILL_ONE.steps().getFirst(),
                new FaultStep(
                    "f2", new Trigger.At(Duration.ofSeconds(1)), Duration.ofSeconds(4), pause))));
    assertThat(FaultWindows.of(history.build()).windows())
        .extracting(FaultWindow::effect)
        .containsExactly(FaultWindow.Effect.INEFFECTIVE, FaultWindow.Effect.INEFFECTIVE);
  }

  @Test
  void aKillIsEffectiveIfTheNodeAnswersOnlyBeforeAndAfterIt() throws Exception {
    clients.dependsOnNode = true;
    clients.isDown = node -> cluster.now(node) == NodeCondition.DOWN;
    lead(KILL_ONE);
    assertThat(verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aCompletionNamesTheNodeThatAnswered() {
    clients.redirectsTo = Optional.of("n1");
    lead(FaultPlan.EMPTY);
    History all = history.build();
    assertThat(nodesOf(all, EventType.INVOKE)).containsOnly("n1", "n2", "n3");
    assertThat(nodesOf(all, EventType.OK)).containsOnly("n1");
  }

  private static List<String> nodesOf(History all, EventType type) {
    return IntStream.range(0, all.size())
        .filter(i -> all.type(i) == type)
        .mapToObj(i -> String.valueOf(all.node(i)))
        .toList();
  }

  /** A new etcd leader reports the previous term until it has applied an entry of its own. */
  @Test
  void aNewLeaderIsNotRecordedWithItsPredecessorsTerm() {
    cluster.term = 2;
    scheduler.after(Duration.ofSeconds(3).toNanos(), () -> cluster.leader = "n3");
    scheduler.after(Duration.ofSeconds(4).toNanos(), () -> cluster.term = 3);
    lead(FaultPlan.EMPTY);
    assertThat(LeaderTimeline.of(FaultWindows.of(history.build())).terms())
        .extracting(term -> term.node() + "@" + term.number())
        .containsExactly("n1@2", "n3@3");
  }

  @Test
  void recoveryTimeIncludesTheWaitForRestartedNodes() {
    RunLifecycle life = life(FaultPlan.EMPTY);
    scheduler.after(Duration.ofSeconds(7).toNanos(), () -> cluster.linksAnswer = false);
    scheduler.after(Duration.ofSeconds(14).toNanos(), () -> cluster.linksAnswer = true);
    var _ = life.run();
    scheduler.runUntilIdle();
    assertThat(recovery().summary()).matches("recovered 6\\.\\d s after healing");
    assertThat(said(Phase.RECOVERED, "nanos"))
        .isEqualTo(recovery().details().members().get("recoveryNanos"));
  }

  private void requireProgress() {
    options =
        options
            .with(FaultSettings.REQUIRE_PROGRESS, "true")
            .with(ClusterSettings.SYSTEM, "raft-server")
            .with(ClusterSettings.CLUSTER, "simulated");
  }

  private CheckResult recovery() {
    return new RecoveryChecker().check(new Recording(history.build(), null), Budget.standard());
  }

  private void leadWithChange(FaultPlan plan, String before, Duration at, String after) {
    cluster.tellsStatus = false;
    clients.behavior = before;
    scheduler.after(at.toNanos(), () -> clients.behavior = after);
    lead(plan);
  }

  @Test
  void aFollowerThatTakesNoWritesHasRecoveredOnceItAnswersReads() throws Exception {
    cluster.tellsStatus = false;
    clients.behavior = "WRW";
    lead(KILL_ONE);
    assertThat(phases()).containsExactly("main", "heal", "recovered", "final", "end");
  }

  @Test
  void followersThatCannotNameTheirLeaderHaveRecoveredWithIt() throws Exception {
    cluster.namesLeader = false;
    lead(KILL_ONE);
    assertThat(phases()).containsExactly("main", "leader", "heal", "recovered", "final", "end");
    assertThat(clients.registers.values).containsKey("faultline-recovery");
  }

  @Test
  void aLeaderThatIsReplacedNeedNotTakeWritesAnyMore() throws Exception {
    cluster.namesLeader = false;
    clients.behavior = "RWW";
    CompletableFuture<?> result = life(KILL_ONE).run().toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(12));
    assertThat(phases()).endsWith("heal");
    cluster.leader = "n3";
    scheduler.runUntilIdle();
    assertThat(result).isCompleted();
    assertThat(phases()).contains("recovered");
  }

  @Test
  void aFailureToHealIsUnknownNotInvalid() throws Exception {
    cluster.startable = false;
    lead(KILL_ONE);
    assertThat(phases()).endsWith("heal", "stopped");
    assertThat(verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aRunThatIsStoppedIsHealedAndUnknown() throws Exception {
    RunLifecycle life = life(KILL_ONE);
    CompletableFuture<?> result = life.run().toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(3));
    log.post(new StopRequested(Cause.UNFINISHED, "interrupted"));
    scheduler.runUntilIdle();
    assertThat(result).isCompleted();
    assertThat(said("stopped", "reason")).isEqualTo(Json.of("interrupted"));
    assertThat(phases()).containsExactly("main", "leader", "stopped", "heal");
    assertThat(cluster.condition("n2").toCompletableFuture().join()).hasToString("RUNNING");
    assertThat(verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void stoppingEndsTheWaitForRecovery() throws Exception {
    cluster.appliedByThird = 3;
    RunLifecycle life = life(KILL_ONE);
    CompletableFuture<?> result = life.run().toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(12));
    assertThat(phases()).endsWith("heal");
    log.post(new StopRequested(Cause.UNFINISHED, "interrupted"));
    scheduler.runFor(Duration.ofSeconds(7));
    assertThat(result).isCompleted();
    assertThat(verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aNodeThatEndsUnaskedIsTakenDownOnce() throws Exception {
    RunLifecycle life = life(FaultPlan.EMPTY);
    CompletableFuture<?> result = life.run().toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(3));
    log.post(new ExitReported(new NodeExit("n2", 137)));
    log.post(new ExitReported(new NodeExit("n2", 137)));
    scheduler.runUntilIdle();
    assertThat(result).isCompleted();
    assertThat(phases()).containsOnlyOnce("exited");
    assertThat(verdict()).isEqualTo(Verdict.invalid());
  }

  private static FaultPlan corrupt(String node) {
    Fault flip = new Fault(StandardFault.CORRUPT, CorruptionShape.BIT_FLIP, List.of(node));
    return new FaultPlan(
        List.of(
            new FaultStep(
                "f1", new Trigger.At(Duration.ofSeconds(2)), Duration.ofSeconds(1), flip)));
  }

  @Test
  void aDamagedNodeMayExit() throws Exception {
    RunLifecycle life = life(corrupt("n3"));
    scheduler.after(
        Duration.ofSeconds(4).toNanos(),
        () -> {
          var _ = cluster.kill("n3");
          log.post(new ExitReported(new NodeExit("n3", 2)));
        });
    var _ = life.run();
    scheduler.runUntilIdle();
    assertThat(phases())
        .containsSubsequence("corrupted", "refused", "recovered")
        .doesNotContain("exited");
    assertThat(said(Phase.CORRUPTED, "file")).isEqualTo(Json.of("log"));
    assertThat(verdict()).isEqualTo(Verdict.valid());
  }

  @ParameterizedTest
  @CsvSource({"n1, INVALID", "n2, INVALID", "n3, VALID"})
  void onlyADamagedNodeMayStayBehind(String damaged, String verdict) throws Exception {
    cluster.appliedByThird = 3;
    lead(corrupt(damaged));
    assertThat(verdict().word()).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "WWW, W-W, VALID",
    "WWW, --W, INVALID",
    "WWW, -WW, INVALID",
    "WRR, R-W, VALID",
    "RWR, R-R, INVALID"
  })
  void withoutStatusOnlyADamagedNodeMayStopServing(String before, String after, String verdict)
      throws Exception {
    leadWithChange(corrupt("n2"), before, Duration.ofSeconds(5), after);
    assertThat(verdict().word()).isEqualTo(verdict);
  }

  private void lead(FaultPlan plan) {
    CompletableFuture<Void> result = life(plan).run().toCompletableFuture();
    scheduler.runUntilIdle();
    result.join();
  }

  private RunLifecycle life(FaultPlan plan) {
    Scenario scenario =
        Scenario.resolve(
            options
                .with(ClusterSettings.NODES, "3")
                .with(LoadSettings.CONCURRENCY, "6")
                .with(LoadSettings.RATE, "50")
                .with(LoadSettings.DURATION, "8s")
                .with(Scenario.RECOVERY, "30s")
                .with(FaultSettings.FAULTS, "none")
                .with(Scenario.SEED, "1"));
    RunRequest request;
    try (RunSetup prepared = RunSetup.of(scenario)) {
      request = prepared.request().with(plan);
    }
    return new RunLifecycle(
        new RunContext(request, environment, cluster, log, clients, clients),
        RunListener.SILENT,
        List.of(),
        () -> CompletableFuture.completedFuture(null));
  }

  private List<String> phases() {
    History all = history.build();
    return IntStream.range(0, all.size())
        .filter(i -> all.process(i) == Event.NEMESIS && all.f(i).equals("phase"))
        .mapToObj(i -> ((Json.Obj) all.value(i)).members().get("phase"))
        .map(phase -> ((Json.Text) Objects.requireNonNull(phase)).value())
        .toList();
  }

  /** Returns what the history says of the beginning of {@code phase}. */
  private @Nullable Json said(String phase, String member) {
    return FaultWindows.of(history.build())
        .phase(phase)
        .orElseThrow()
        .value()
        .members()
        .get(member);
  }

  /** Returns how many reads were invoked after the run had reached {@code phase}. */
  private long readsAfter(String phase) {
    History all = history.build();
    int from = FaultWindows.of(all).phase(phase).orElseThrow().event();
    return IntStream.range(from, all.size())
        .filter(i -> all.type(i) == EventType.INVOKE && all.f(i).equals("read"))
        .count();
  }

  private Set<String> keysInHistory() {
    History all = history.build();
    return IntStream.range(0, all.size())
        .mapToObj(all::key)
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  private Verdict verdict() throws Exception {
    History all = history.build();
    List<CheckResult> results =
        new CheckerSuite(
                new LinearizabilityChecker(Models.named("cas-register").orElseThrow()),
                Checkers.generalCheckers(List.of()),
                Duration.ofSeconds(20))
            .check(new Recording(all, null), ExecutionCheck.OF_HISTORY);
    return RunProperties.of(results).verdict();
  }

  /** A register for each key, whose clients answer at once. */
  private static final class Memory implements ClientFactory {

    private final Registers registers = new Registers();
    private final Set<String> opened = new HashSet<>();

    /**
     * One letter for each node; see {@link #withoutStatusAsManyNodesMustServeAsBeforeTheFaults}.
     */
    private String behavior = "WWW";

    private boolean rejectsProbes;
    private Executor responder = Runnable::run;
    private Predicate<Operation> rejects = _ -> false;
    private boolean dependsOnNode;
    private Predicate<String> isDown = _ -> false;
    private Optional<String> redirectsTo = Optional.empty();
    private Optional<String> driverError = Optional.empty();
    private boolean wasDiagnosed;

    @Override
    public CompletionStage<Optional<String>> diagnose(String node, Operation probe) {
      wasDiagnosed = true;
      return CompletableFuture.completedFuture(driverError);
    }

    @Override
    public boolean dependsOnNode() {
      return dependsOnNode;
    }

    @Override
    public Set<Class<? extends Operation>> supports() {
      return Registers.OPERATIONS;
    }

    @Override
    public CompletionStage<Client> open(String node) {
      opened.add(node);
      return CompletableFuture.completedFuture(
          new Client() {
            @Override
            public CompletionStage<Outcome> invoke(Operation operation) {
              char letter = behavior.charAt(node.charAt(1) - '1');
              if (letter == '!') {
                throw new NullPointerException("read");
              }
              if (rejects.test(operation)
                  || letter == 'E'
                  || (letter == 'R' && !operation.isReadOnly())
                  || (rejectsProbes && "faultline-recovery".equals(operation.key()))) {
                return CompletableFuture.completedFuture(
                    new Outcome.Fail(new OperationError("read-only", "it only follows", true)));
              }
              return letter == '-' || isDown.test(node)
                  ? new CompletableFuture<>()
                  : CompletableFuture.completedFuture(registers.perform(operation))
                      .thenApplyAsync(outcome -> outcome, responder);
            }

            @Override
            public Optional<String> redirectedTo() {
              return redirectsTo;
            }

            @Override
            public CompletionStage<Void> close() {
              return CompletableFuture.completedFuture(null);
            }
          });
    }

    @Override
    public void close() {}
  }
}
