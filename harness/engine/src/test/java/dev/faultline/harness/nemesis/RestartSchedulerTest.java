package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Upgrades and corruptions on a fake cluster, of which n1 and n2 are upgraded. */
class RestartSchedulerTest extends PlansOnACluster {
  private static final RestartSettings SETTINGS =
      new RestartSettings(false, new Seed(1), file -> true, List.of("n1", "n2"));

  @BeforeEach
  void electALeader() {
    cluster
        .nodes()
        .forEach(node -> cluster.statuses.put(node, NodeStatus.of(node, node.equals("n5"))));
  }

  private static Fault upgrade(String node) {
    return new Fault(StandardFault.UPGRADE, UpgradeShape.FORWARD, List.of(node));
  }

  private static Fault rollBack(String node) {
    return new Fault(StandardFault.UPGRADE, UpgradeShape.ROLLBACK, List.of(node));
  }

  private static Fault corrupt(CorruptionShape shape, String node) {
    return new Fault(StandardFault.CORRUPT, shape, List.of(node));
  }

  /** Makes a node exit, and returns whether the runner will have taken that for a refusal. */
  private CompletableFuture<Boolean> exitAt(int seconds, String node, PlanRunner runner) {
    return exitAt(seconds, node, 1, runner);
  }

  private CompletableFuture<Boolean> exitAt(int seconds, String node, int code, PlanRunner runner) {
    CompletableFuture<Boolean> isRefusal = new CompletableFuture<>();
    loop.after(
        Duration.ofSeconds(seconds).toNanos(),
        () -> {
          cluster.conditions.put(node, NodeCondition.EXITED);
          isRefusal.complete(
              runner
                  .restarts()
                  .handleExit(node, AllowedExit.ORDERLY.includes(code, Path.of("/nonexistent"))));
        });
    return isRefusal;
  }

  private long startMillis(String id) {
    String line =
        story.stream().filter(each -> each.contains("start " + id)).findFirst().orElseThrow();
    return Long.parseLong(line.substring(0, line.indexOf(' ')));
  }

  @Test
  void anUpgradeShutsTheNodeDownBeforeItChangesTheVersion() {
    assertThat(result(runner(SETTINGS, at("u1", 1, 1, upgrade("n1")))))
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE);
    assertThat(cluster.acts).containsExactly("terminate n1", "kill n1", "upgrade n1", "start n1");
    assertAllIsWell();
  }

  @Test
  void aNodeThatIgnoresSigtermIsKilled() {
    cluster.pretending.add("terminate");
    assertThat(result(runner(SETTINGS, at("u1", 1, 1, upgrade("n1")))).getFirst().detail())
        .contains("did not shut down");
    assertThat(cluster.acts).containsExactly("terminate n1", "kill n1", "upgrade n1", "start n1");
  }

  @Test
  void theNextNodeWaitsUntilThePreviousOneServes() {
    cluster.boot = Duration.ofSeconds(8);
    PlanRunner runner =
        runner(SETTINGS, at("u1", 1, 1, upgrade("n1")), at("u2", 2, 1, upgrade("n2")));
    CompletableFuture<Long> idleNanos = new CompletableFuture<>();
    loop.after(
        Duration.ofSeconds(3).toNanos(),
        () -> runner.restarts().whenIdle().thenRun(() -> idleNanos.complete(loop.nowNanos())));
    result(runner);
    assertThat(startMillis("u2")).isBetween(10_000L, 11_000L);
    assertThat(Duration.ofNanos(idleNanos.join()).toSeconds()).isEqualTo(19);
  }

  @Test
  void aNodeThatNeverServesDoesNotHoldUpTheOthersForever() {
    cluster.boot = Duration.ofDays(1);
    assertThat(
            result(runner(SETTINGS, at("u1", 1, 1, upgrade("n1")), at("u2", 2, 1, upgrade("n2")))))
        .extracting(FaultRecord::effect)
        .containsOnly(Effect.EFFECTIVE);
  }

  @Test
  void aNodeIsUpgradedWhileAnotherFaultKeepsItDown() {
    result(runner(SETTINGS, at("k", 1, 10, kill("n1")), at("u1", 2, 1, upgrade("n1"))));
    assertThat(cluster.acts).containsExactly("kill n1", "upgrade n1", "start n1");
  }

  @Test
  void aCorruptionWaitsForTheUpgradeOfItsNodeButNotOfOthers() {
    result(
        runner(
            SETTINGS,
            at("u1", 1, 5, upgrade("n1")),
            at("c1", 2, 1, corrupt(CorruptionShape.BIT_FLIP, "n1")),
            at("c2", 3, 1, corrupt(CorruptionShape.BIT_FLIP, "n2"))));
    assertThat(cluster.acts).containsSubsequence("corrupt n2", "start n1", "kill n1", "corrupt n1");
  }

  @Test
  void aPauseDoesNotTargetANodeThatIsShuttingDown() {
    cluster.pretending.add("terminate");
    assertThat(result(runner(SETTINGS, at("u1", 1, 1, upgrade("n1")), at("p", 2, 1, pause("n1")))))
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.SKIPPED);
  }

  @Test
  void healingRestartsANodeThatIsShuttingDown() {
    cluster.pretending.add("terminate");
    PlanRunner runner = runner(SETTINGS, at("u1", 1, 1, upgrade("n1")));
    loop.after(Duration.ofSeconds(2).toNanos(), runner::healAll);
    assertThat(result(runner)).extracting(FaultRecord::effect).containsExactly(Effect.SKIPPED);
    assertThat(cluster.acts)
        .containsSubsequence("kill n1", "start n1")
        .doesNotContain("upgrade n1");
    assertAllIsWell();
  }

  @Test
  void aCrashCallsTheUpgradeOff() {
    PlanRunner runner =
        runner(SETTINGS, at("u1", 1, 1, upgrade("n1")), at("u2", 9, 1, upgrade("n2")));
    CompletableFuture<Boolean> isRefusal = exitAt(5, "n1", runner);
    assertThat(result(runner).getLast().detail()).isEqualTo("n1 has crashed");
    assertThat(isRefusal).isCompletedWithValue(false);
  }

  @Test
  void anExitAfterTheRollbackOfAMixedClusterIsACrash() {
    PlanRunner runner =
        runner(SETTINGS, at("u1", 1, 1, upgrade("n1")), at("u2", 5, 1, rollBack("n1")));
    CompletableFuture<Boolean> isRefusal = exitAt(8, "n1", runner);
    result(runner);
    assertThat(isRefusal).isCompletedWithValue(false);
  }

  @Test
  void aNodeThatRefusesAFullRollbackIsUpgradedAgain() {
    PlanRunner runner =
        runner(
            SETTINGS,
            at("u1", 1, 1, upgrade("n1")),
            at("u2", 3, 1, upgrade("n2")),
            at("u3", 5, 1, rollBack("n1")),
            at("u4", 12, 1, rollBack("n2")));
    CompletableFuture<Boolean> isRefusal = exitAt(8, "n1", runner);
    CompletableFuture<Boolean> isLaterExitARefusal = exitAt(20, "n1", runner);
    assertThat(result(runner).getLast().detail()).isEqualTo("n1 refused its rollback");
    assertThat(cluster.acts)
        .containsSubsequence("roll back n1", "start n1", "upgrade n1", "start n1")
        .doesNotContain("roll back n2");
    assertThat(isRefusal).isCompletedWithValue(true);
    assertThat(isLaterExitARefusal).isCompletedWithValue(false);
  }

  @Test
  void aSegmentationFaultIsNoRefusal() {
    PlanRunner runner =
        runner(
            SETTINGS,
            at("u1", 1, 1, upgrade("n1")),
            at("u2", 3, 1, upgrade("n2")),
            at("u3", 5, 1, rollBack("n1")),
            at("u4", 12, 1, rollBack("n2")));
    CompletableFuture<Boolean> isRefusal = exitAt(8, "n1", 139, runner);

    assertThat(result(runner).getLast().detail()).isEqualTo("n1 has crashed");
    assertThat(isRefusal).isCompletedWithValue(false);
  }

  private PlanRunner fullRollbackAfterAWrite() {
    PlanRunner runner =
        runner(
            SETTINGS,
            at("u1", 1, 1, upgrade("n1")),
            at("u2", 3, 1, upgrade("n2")),
            at("u3", 5, 1, rollBack("n1")));
    runner.writeAcknowledged();
    return runner;
  }

  @Test
  void aFullRollbackWaitsForAWriteOnTheNewVersion() {
    PlanRunner runner = fullRollbackAfterAWrite();
    loop.after(Duration.ofSeconds(9).toNanos(), runner::writeAcknowledged);

    assertThat(result(runner).getLast().effect()).isEqualTo(Effect.EFFECTIVE);
    assertThat(startMillis("u3")).isBetween(9_000L, 9_500L);
  }

  @Test
  void aVersionThatReturnsNoValueIsNotRolledBack() {
    PlanRunner runner = fullRollbackAfterAWrite();
    runner.restarts().valueRead();
    loop.after(Duration.ofSeconds(9).toNanos(), runner::writeAcknowledged);

    assertThat(result(runner).getLast().effect()).isEqualTo(Effect.INEFFECTIVE);
  }

  @Test
  void aVersionThatTakesNoWriteIsNotRolledBack() {
    assertThat(result(fullRollbackAfterAWrite()).getLast().effect()).isEqualTo(Effect.INEFFECTIVE);
    assertThat(cluster.acts).doesNotContain("roll back n1");
  }

  @Test
  void otherFaultsAreRepeatedWhileAnUpgradeOutlastsThePlan() {
    cluster.boot = Duration.ofSeconds(8);
    PlanRunner runner = runner(SETTINGS, at("u1", 1, 1, upgrade("n1")), at("p", 1, 1, pause("n3")));
    Duration period = Duration.ofSeconds(3);
    loop.after(period.toNanos(), () -> runner.repeatFaults(period));
    loop.after(Duration.ofSeconds(9).toNanos(), runner::healAll);

    result(runner);

    assertThat(startMillis("p#3")).isBetween(7_000L, 7_500L);
    assertThat(cluster.acts).containsOnlyOnce("upgrade n1");
  }

  @Test
  void aPostponedPlanKeepsItsIntervals() {
    PlanRunner runner = runner(at("a", 1, 1, pause("n1")), at("b", 3, 1, pause("n2")));
    runner.postponeWhile(() -> true, Duration.ofSeconds(4));

    result(runner);

    assertThat(startMillis("a")).isBetween(5_000L, 5_100L);
    assertThat(startMillis("b")).isBetween(7_000L, 7_100L);
  }

  @Test
  void onlyADamagedNodeMayExitAndItStaysDown() {
    PlanRunner runner =
        runner(
            at("c1", 2, 1, corrupt(CorruptionShape.RESTORE, "n1")),
            at("k", 9, 1, kill("n1")),
            at("c2", 12, 1, corrupt(CorruptionShape.BIT_FLIP, "n1")));
    CompletableFuture<Boolean> ofDamaged = exitAt(5, "n1", runner);
    CompletableFuture<Boolean> ofOther = exitAt(6, "n2", runner);
    assertThat(result(runner))
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE, Effect.SKIPPED, Effect.SKIPPED);
    assertThat(cluster.acts).containsExactly("back up n1", "kill n1", "corrupt n1", "start n1");
    assertThat(ofDamaged).isCompletedWithValue(true);
    assertThat(ofOther).isCompletedWithValue(false);
  }

  @Test
  void aNodeWithoutDataFilesIsNotExcused() {
    cluster.pretending.add("corrupt");
    PlanRunner runner = runner(at("c1", 2, 1, corrupt(CorruptionShape.BIT_FLIP, "n1")));
    CompletableFuture<Boolean> isRefusal = exitAt(5, "n1", runner);
    assertThat(result(runner)).extracting(FaultRecord::effect).containsExactly(Effect.SKIPPED);
    assertThat(isRefusal).isCompletedWithValue(false);
  }

  @Test
  void aPlanMayNotCorruptAMajority() {
    assertThatThrownBy(() ->
            runner(
                at("a", 1, 1, corrupt(CorruptionShape.BIT_FLIP, "n1")),
                at("b", 2, 1, corrupt(CorruptionShape.BIT_FLIP, "n2")),
                at("c", 3, 1, corrupt(CorruptionShape.TRUNCATE, "n3"))))
        .hasMessageContaining("not a minority of n1, n2, n3, n4, n5");
  }
}
