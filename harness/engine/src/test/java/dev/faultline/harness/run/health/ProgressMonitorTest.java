package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.Liveness;
import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.recovery.ProgressCheck;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.replicas.ReplicaChecker;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.nemesis.FaultLog;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.harness.run.events.RunEvent.Crashed;
import dev.faultline.harness.run.events.RunEvent.LoadReduced;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A partition of n3 from 2 s to 5 s, and another from 9 s to 12 s, in an otherwise idle cluster.
 */
class ProgressMonitorTest {
  private final VirtualScheduler loop = new VirtualScheduler();
  private final HistoryBuilder history = new HistoryBuilder();
  private final List<Long> faultChangeSeconds = new ArrayList<>();
  private PartitionShape shape = PartitionShape.ISOLATE_ONE;
  private long outageStartSeconds = 2;
  private long outageEndSeconds = Long.MAX_VALUE;
  private long maxPositionOfN2 = Long.MAX_VALUE;
  private long batchSizeOfN2 = 1;
  private LongPredicate interruptsOutage = _ -> false;
  private boolean hasCrashedNode;
  private boolean hasBacklog;
  private boolean hasLeakedPool;
  private long appliedPosition;
  private boolean isCausedByBackgroundFaults;
  private boolean isCausedByOverload;
  private boolean isLoadSuspended;
  private boolean hasViolation;
  private final MemberKinds members = new MemberKinds();
  private boolean declaresMembers = true;

  @Test
  void aStalledMajorityKeepsItsPartitionAndIsReported() {
    run();
    assertThat(new RecoveryChecker().check(history.build(), Budget.standard()).summary())
        .startsWith("Stalled majority: n1, n2 were running and connected")
        .endsWith("without n3");
    assertThat(faultChangeSeconds).containsExactly(2L, 29L, 33L, 36L);
    assertThat(isLoadSuspended).isFalse();
  }

  @Test
  void aSlowElectionOnlyDelaysThePlan() {
    outageEndSeconds = 13;
    run();
    assertThat(hasViolation).isFalse();
    assertThat(faultChangeSeconds).hasSize(4);
    assertThat(faultChangeSeconds.get(1)).isBetween(15L, 16L);
    assertThat(progress().evidence()).isPositive();
  }

  @Test
  void backgroundFaultsAreNotBlamedOnTheSystem() {
    isCausedByBackgroundFaults = true;
    run();
    assertThat(hasViolation).isFalse();
  }

  @Test
  void anOverloadedClusterGetsTimeToDrainItsQueue() {
    isCausedByOverload = true;

    run();

    assertThat(hasViolation).isFalse();
    assertThat(faultChangeSeconds).hasSize(4);
    assertThat(isLoadSuspended).isFalse();
  }

  @Test
  void aClusterThatIsStillDrainingItsQueueIsInconclusive() {
    hasBacklog = true;

    run();

    assertThat(new RecoveryChecker().check(history.build(), Budget.standard()).verdict())
        .isInstanceOfSatisfying(
            Verdict.Unknown.class, unknown -> assertThat(unknown.reason()).contains("overloaded"));
  }

  @Test
  void aDriverThatFailsByItselfMakesAStallInconclusive() {
    hasLeakedPool = true;
    run();
    assertThat(new RecoveryChecker().check(history.build(), Budget.standard()).verdict())
        .isInstanceOfSatisfying(
            Verdict.Unknown.class,
            unknown -> assertThat(unknown.reason()).contains("the pool is empty"));
    assertThat(faultChangeSeconds).hasSize(4);
  }

  @Test
  void aLazyFollowerDoesNotEndTheCheck() {
    batchSizeOfN2 = 50;
    outageStartSeconds = 80;

    run();

    assertThat(new RecoveryChecker().check(history.build(), Budget.standard()).summary())
        .startsWith("Stalled majority");
  }

  @ParameterizedTest
  @EnumSource(names = {"DEAF", "MUTE"})
  void aOneWayPartitionMayPreventProgress(PartitionShape oneWay) {
    shape = oneWay;
    outageEndSeconds = 6;
    run();
    assertThat(faultChangeSeconds).startsWith(2L, 5L);
  }

  @Test
  void aProbeThatNeverWorkedProvesNothing() {
    outageStartSeconds = 0;
    assertUndisturbedPlan();
    assertThat(progress().cause()).isEqualTo(Cause.PLAN);
    assertThat(progress().detail()).contains(Liveness.PROBE_KEY);
  }

  @Test
  void aCrashExplainsAStall() {
    hasCrashedNode = true;
    assertUndisturbedPlan();
  }

  @Test
  void aNodeThatNeverAppliedAnythingMayNotBeAMember() {
    maxPositionOfN2 = 0;
    assertUndisturbedPlan();
    assertThat(progress().cause()).isEqualTo(Cause.PLAN);
    assertThat(progress().detail()).contains("not applied new entries");
  }

  @Test
  void theNextFaultWaitsForAStuckFollower() {
    outageEndSeconds = 0;
    maxPositionOfN2 = 30;
    run();
    assertThat(new ReplicaChecker().check(history.build(), Budget.standard()).summary())
        .startsWith("Stuck replica: n2 stayed at position 30");
    assertThat(faultChangeSeconds.get(2)).isGreaterThan(30);
  }

  @Test
  void aPlanThatNoLongerWaitsLeavesProgressUnshown() {
    interruptsOutage = second -> second % 6 < 2 && second < 110;

    run();

    assertThat(hasViolation).isFalse();
    assertThat(progress().cause()).isEqualTo(Cause.PLAN);
    assertThat(progress().detail()).contains("used up its time");
  }

  @Test
  void aMajorityThatIncludesANonVoterNeedNotServe() {
    members.declare("n2", true, false);
    outageEndSeconds = 6;
    run();
    assertThat(faultChangeSeconds).startsWith(2L, 5L);
    assertThat(progress().status()).isEqualTo(Property.Status.HELD);
  }

  @Test
  void aStallOfNodesThatMayNotVoteIsInconclusive() {
    declaresMembers = false;
    run();
    assertThat(progress().cause()).isEqualTo(Cause.CONFIGURATION);
  }

  @Test
  void aWitnessDoesNotSuspendTheCheck() {
    declaresMembers = false;
    maxPositionOfN2 = 0;
    outageStartSeconds = 40;
    run();
    assertThat(progress().status()).isEqualTo(Property.Status.VIOLATED);
  }

  private Property progress() {
    return Property.allIn(new RecoveryChecker().check(history.build(), Budget.standard()))
        .getLast();
  }

  private void assertUndisturbedPlan() {
    run();
    assertThat(hasViolation).isFalse();
    assertThat(faultChangeSeconds).containsExactly(2L, 5L, 9L, 12L);
  }

  private void run() {
    RunLog log = new RunLog(loop, history::append);
    log.on(LoadReduced.class, load -> setLoadSuspended(load.isReduced()));
    if (hasCrashedNode) {
      log.append(new Crashed(new NodeExit("n1", 1)));
    }
    Nodes nodes = new Nodes();
    if (declaresMembers) {
      nodes.nodes().forEach(node -> members.declare(node, true, true));
    }
    PlanRunner nemesis =
        new PlanRunner(
            loop, nodes, new FaultPlan(List.of(partitionAt(2), partitionAt(9))), new Run());
    ProgressMonitor monitor =
        new ProgressMonitor(
            new ProgressMonitor.Settings(
                nodes.nodes(),
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                true),
            log,
            nemesis,
            new Clients(),
            members,
            new Trickle(loop),
            this::stopBackgroundFaults);
    monitor.watch();
    ClusterWatch watch = new ClusterWatch(loop, nodes);
    watch.watchLeader(log);
    var _ = nemesis.begin();
    monitor.start();
    loop.runFor(Duration.ofMinutes(2));
    monitor.stop();
    hasViolation =
        Liveness.conclusionsOf(history.build()).stream()
            .anyMatch(each -> !(each.value() instanceof ProgressCheck));
  }

  private FaultStep partitionAt(int seconds) {
    return new FaultStep(
        "f" + seconds,
        new Trigger.At(Duration.ofSeconds(seconds)),
        Duration.ofSeconds(3),
        new Fault(StandardFault.PARTITION, shape, List.of("n3")));
  }

  private long seconds() {
    return Duration.ofNanos(loop.nowNanos()).toSeconds();
  }

  private final class Nodes extends HealthyCluster {
    @Override
    public CompletionStage<Long> probe(Link link, int payloadBytes) {
      return state(link).cut() || state(link.reverse()).cut()
          ? new CompletableFuture<>()
          : super.probe(link, payloadBytes);
    }

    @Override
    public CompletionStage<NodeStatus> status(String node) {
      if (!isLoadSuspended || hasBacklog) {
        appliedPosition = Duration.ofNanos(loop.nowNanos()).toMillis() / (hasBacklog ? 250 : 100);
      }
      long position =
          Math.min(appliedPosition, node.equals("n2") ? maxPositionOfN2 : Long.MAX_VALUE);
      position -= node.equals("n2") ? position % batchSizeOfN2 : 0;
      return CompletableFuture.completedFuture(
          NodeStatus.of(node, NodeState.UNKNOWN.withApplied(position)));
    }
  }

  private void stopBackgroundFaults() {
    if (isCausedByBackgroundFaults) {
      outageEndSeconds = 0;
    }
  }

  private void setLoadSuspended(boolean isSuspended) {
    if (isCausedByOverload && isSuspended && !isLoadSuspended) {
      outageEndSeconds = seconds() + 5;
    }
    isLoadSuspended = isSuspended;
  }

  private final class Run implements FaultLog {
    @Override
    public void started(FaultRecord fault) {
      faultChangeSeconds.add(seconds());
    }

    @Override
    public void stopped(FaultRecord fault) {
      faultChangeSeconds.add(seconds());
    }

    @Override
    public void nodeExited(String node) {
      throw new AssertionError(node);
    }

    @Override
    public void reportProblem(String message) {
      throw new AssertionError(message);
    }
  }

  private final class Clients implements ClientFactory {
    @Override
    public CompletionStage<Optional<String>> diagnose(String node, Operation probe) {
      return CompletableFuture.completedFuture(
          hasLeakedPool ? Optional.of("the pool is empty") : Optional.empty());
    }

    @Override
    public Set<Class<? extends Operation>> supports() {
      return Set.of(Operation.Write.class);
    }

    @Override
    public CompletionStage<Client> open(String node) {
      return CompletableFuture.completedFuture(
          new Client() {
            @Override
            public CompletionStage<Outcome> invoke(Operation operation) {
              if (hasLeakedPool && seconds() >= outageStartSeconds) {
                return CompletableFuture.completedFuture(
                    new Outcome.Fail(new OperationError("SQLException", "failed", true)));
              }
              if (hasBacklog && !node.equals("n1")) {
                return CompletableFuture.completedFuture(
                    new Outcome.Fail(new OperationError("follower", "not the leader", true)));
              }
              return seconds() >= outageStartSeconds
                      && seconds() < outageEndSeconds
                      && !interruptsOutage.test(seconds())
                  ? new CompletableFuture<>()
                  : CompletableFuture.completedFuture(new Outcome.Ok(Json.NULL, null));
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
