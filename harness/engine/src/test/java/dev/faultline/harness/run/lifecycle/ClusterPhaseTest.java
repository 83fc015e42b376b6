package dev.faultline.harness.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.Seed;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.CheckerSuite;
import dev.faultline.harness.run.report.ExecutionCheck;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.model.SystemAdapter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole runs, from the start of a cluster to its end, in virtual time and on this thread: nothing
 * here needs a file, a port or a wait.
 */
class ClusterPhaseTest {

  private final List<MemoryCluster> clusters = new ArrayList<>();

  @Test
  void clientsFaultsAndRecoveryAreRecordedAndJudged() throws Exception {
    RunRequest request = request(1);
    VirtualEnvironment environment = run(request);

    History history = environment.history();
    CheckerSuite checkers = CheckerSuite.of(request.workload().checker(), request.scenario());
    List<CheckResult> results =
        checkers.check(new Recording(history, null), ExecutionCheck.OF_HISTORY);
    assertThat(results).extracting(CheckResult::verdict).containsOnly(Verdict.valid());
    assertThat(environment.lines)
        .contains("\"fault\":\"partition\"", "\"fault\":\"kill\"", "\"fault\":\"pause\"")
        .contains("\"phase\":\"recovered\"")
        .contains("\"phase\":\"end\"");
    assertThat(IntStream.range(0, history.size()).mapToObj(history::type))
        .as("some answers are lost to the faults")
        .contains(EventType.OK, EventType.INFO);
    assertThat(clusters).singleElement().matches(cluster -> cluster.closed);
  }

  @Tag("nightly")
  @Test
  void aSeedGivesTheSameHistoryToTheByte() throws Exception {
    String first = run(request(7)).lines.toString();
    assertThat(run(request(7)).lines).hasToString(first);
    assertThat(run(request(8)).lines).doesNotHaveToString(first);
  }

  private VirtualEnvironment run(RunRequest request) {
    Seed seed = request.scenario().seed();
    VirtualEnvironment environment =
        new VirtualEnvironment((scheduler, _) -> {
          clusters.add(new MemoryCluster(scheduler, seed.fork("cluster").random()));
          return clusters.getLast();
        });
    ClusterPhase phase =
        new ClusterPhase(
            request,
            environment,
            () -> environment::record,
            RunListener.SILENT,
            new Interruptions(),
            null);
    assertThat(environment.play(phase.execute())).isCompleted();
    return environment;
  }

  private static RunRequest request(long seed) {
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(
                    Scenario.SEED, new Seed(seed).toString(),
                    ClusterSettings.NODES, "3",
                    LoadSettings.DURATION, "30s",
                    FaultSettings.FAULTS, "partition,kill,pause")));
    try (RunSetup prepared = RunSetup.of(scenario)) {
      RunRequest request = prepared.request();
      return new RunRequest(
          scenario,
          SystemAdapter.describe(new MemorySystem()),
          request.simulator(),
          List.of(),
          request.links(),
          request.workload(),
          request.plan(),
          request.upgrade(),
          request.runsDirectory(),
          request.reproduceCommands(),
          request.certificates(),
          request.keepData(),
          request.watch());
    }
  }
}
