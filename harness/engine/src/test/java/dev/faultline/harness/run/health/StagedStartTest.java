package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.lifecycle.RestartSetup;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.StartStage;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFaults;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests the order of stages, setup steps and restarts against a cluster in memory. */
class StagedStartTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final RunLog runLog = new RunLog(scheduler, _ -> {});
  private final List<String> events = new ArrayList<>();
  private final Set<String> down = new HashSet<>();

  /** The number of commands that will fail before one succeeds. */
  private int failures;

  private boolean crashes;
  private boolean mayExit;

  private final ManagedCluster cluster =
      new HealthyCluster() {
        @Override
        public CompletionStage<Void> start(String node) {
          events.add("start " + node);
          return super.start(node);
        }

        @Override
        public CompletionStage<NodeCondition> condition(String node) {
          return crashes
              ? CompletableFuture.completedFuture(
                  mayExit ? NodeCondition.DOWN : NodeCondition.EXITED)
              : super.condition(node);
        }

        @Override
        public CompletionStage<Void> setExitAllowed(String node, String fault, boolean may) {
          mayExit = may;
          return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> checkHealth(String node) {
          return down.contains(node)
              ? CompletableFuture.failedFuture(new ConnectException("refused"))
              : super.checkHealth(node);
        }

        @Override
        public CompletionStage<FaultedNode> faultTarget(String node) {
          InetSocketAddress any = Loopback.at(1);
          NodeAddresses addresses =
              new NodeAddresses(node, any, any, any, any, Map.of(), Optional.empty(), "");
          return CompletableFuture.completedFuture(
              new FaultedNode(addresses, Map.of(), true, Optional.empty()));
        }

        @Override
        public CompletionStage<ExternalCommand.Result> run(
            List<String> words, Path directory, Duration timeout) {
          events.add(String.join(" ", words));
          return words.contains("hang")
              ? new CompletableFuture<>()
              : CompletableFuture.completedFuture(
                  new ExternalCommand.Result(failures-- > 0 ? 3 : 0, "no table", ""));
        }
      };

  private final ClusterWatch watch = new ClusterWatch(scheduler, cluster);

  private record Command(String name) implements SetupStep.Command {

    @Override
    public List<String> words(FaultedNode node) {
      return List.of(name, node.name());
    }

    @Override
    public Path directory() {
      return Path.of("");
    }

    @Override
    public Optional<String> refusal(String cluster) {
      return Optional.empty();
    }
  }

  private static SetupStep step(String command, String... nodes) {
    return new SetupStep("f.yaml:9:3", new Command(command), List.of(nodes), true, MINUTE, 3);
  }

  private <T> CompletableFuture<T> play(CompletionStage<T> stage) {
    while (!stage.toCompletableFuture().isDone() && scheduler.runNext()) {
      // Each call runs one task.
    }
    return stage.toCompletableFuture();
  }

  private CompletableFuture<?> start(SetupStep... ofDatabase) {
    return play(
        new StagedStart(scheduler, cluster, watch, MINUTE)
            .run(
                List.of(
                    new StartStage(
                        "db", "f.yaml:3:3", List.of("n1", "n2"), List.of(), List.of(ofDatabase)),
                    new StartStage("app", "f.yaml:4:3", List.of("n3"), List.of("db"), List.of()))));
  }

  @Test
  void aRoleStartsAfterTheSetupOfItsDependencies() {
    failures = 1;
    assertThat(start(step("init", "n1"), step("unseal", "n1", "n2"))).isCompleted();
    assertThat(events)
        .containsExactly(
            "start n1", "start n2", "init n1", "init n1", "unseal n1", "unseal n2", "start n3");
  }

  @Test
  void aRoleThatNeverComesUpIsNamedWithItsLine() {
    down.add("n2");
    assertThat(start().exceptionNow())
        .hasMessage(
            "f.yaml:3:3: the role 'db' was not ready after 60 s: n2 is not healthy: refused");
    assertThat(events).doesNotContain("start n3");
  }

  @Test
  void aStepFailsAfterItsAttempts() {
    failures = 3;
    assertThat(start(step("init", "n1")).exceptionNow())
        .hasMessage("f.yaml:9:3: the setup step for n1 failed 3 times: exit code 3\n    no table");
  }

  @Test
  void aStepThatTimesOutIsNotRepeated() {
    assertThat(start(step("hang", "n1")).exceptionNow())
        .hasMessageContaining("did not finish within its timeout");
    assertThat(events).containsOnlyOnce("hang n1");
  }

  /** Supervises n3, which exits whenever it is started, for a minute. */
  private void superviseCrashingNode() {
    List<StartStage> stages =
        List.of(
            new StartStage("db", "", List.of("n1"), List.of(), List.of()),
            new StartStage("app", "", List.of("n3"), List.of("db"), List.of()));
    crashes = true;
    var _ = new Supervisor(stages, runLog, cluster, watch, () -> ActiveFaults.NONE);
    runLog.append(new Restarting("n3"));
    var _ = play(cluster.start("n3"));
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    scheduler.after(MINUTE.toNanos(), () -> over.complete(true));
    assertThat(play(over)).isCompleted();
  }

  @Test
  void aNodeWaitsForItsDependenciesAfterItHasExited() {
    down.add("n1");
    superviseCrashingNode();
    assertThat(events).containsExactly("start n3");
    assertThat(mayExit).isTrue();
  }

  @Test
  void aNodeThatKeepsExitingWithoutCauseIsNotExcused() {
    superviseCrashingNode();
    assertThat(events).hasSize(6).containsOnly("start n3");
    assertThat(mayExit).isFalse();
  }

  private RestartSetup afterRestarts() {
    return new RestartSetup(
        List.of(step("unseal", "n1")), MINUTE, new SetupRunner(scheduler, cluster, watch), runLog);
  }

  @Test
  void failuresDuringFaultsAreNoError() {
    RestartSetup setup = afterRestarts();
    failures = 20;
    runLog.append(new Restarting("n1"));
    runLog.append(new Restarting("n2"));
    while (failures > 1 && scheduler.runNext()) {
      // Each call runs one task.
    }
    assertThat(play(setup.finish())).isCompletedWithValue(Optional.empty());
    assertThat(events).hasSize(21).containsOnly("unseal n1");
  }

  @Test
  void aStepThatStillFailsAfterHealingIsAnError() {
    RestartSetup setup = afterRestarts();
    failures = Integer.MAX_VALUE;
    runLog.append(new Restarting("n1"));
    assertThat(play(setup.finish()).join().orElseThrow())
        .startsWith("f.yaml:9:3: the setup step for n1 failed");
  }

  @Test
  void aNodeThatStaysDownIsLeftToTheRecoveryCheck() {
    RestartSetup setup = afterRestarts();
    down.add("n1");
    runLog.append(new Restarting("n1"));
    assertThat(play(setup.finish())).isCompletedWithValue(Optional.empty());
    assertThat(events).isEmpty();
  }
}
