package dev.faultline.harness.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.SimulatorFeature;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.PlanJson;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LateFaultsTest {

  /** This run violates an invariant just before 7 s, because of the early fault. */
  private static final Path SCENARIO =
      Path.of("src/test/resources/stories/expire-by-own-clock/scenario.yaml");

  private static final String PLAN =
      """
      {"version": 1, "steps": [
        {"id": "early", "at": "200ms", "for": "2700ms", "fault": "partition:halves", "nodes": ["n3", "n2"]},
        {"id": "late", "at": "9s", "for": "100ms", "fault": "disk:slow", "nodes": ["n2"], "latency": "50ms"},
        {"id": "next", "after": {"event": "fault-stopped", "step": "late"}, "for": "100ms", "fault": "pause:one", "nodes": ["n2"]}]}
      """;

  private static Candidate candidate() throws Exception {
    return new Candidate(GivenOptions.read(SCENARIO), new PlanJson().read(PLAN, "plan"))
        .with(LoadSettings.DURATION, Duration.ofSeconds(10));
  }

  @Test
  void faultsAfterTheViolationAreRemovedFirst() throws Exception {
    Candidate candidate = candidate();
    SimulatedRun run = ShrunkRuns.again(candidate, NodeWatch.NONE);
    Reproduction first = new Reproduction(RunOutcome.of(candidate, run, Optional.empty()));
    TimeLimit limit = new TimeLimit(Duration.ofDays(1));
    var matcher = new FindingMatcher(run.history(), run.results());
    var reproducer =
        new Reproducer(
            matcher,
            candidate,
            new ExperimentRunner(Optional.empty(), Workers.single(), limit.expiration()));

    Reproduction smallest =
        new ShrinkSearch(
                first, reproducer, new ShrinkSearch.Attempts(1, 1), limit, _ -> limit.stop())
            .search();

    assertThat(smallest.candidate().plan().steps()).map(FaultStep::id).containsExactly("early");
    assertThat(smallest.violation().nanos()).isEqualTo(first.violation().nanos());
  }

  @Test
  void removingStepsKeepsTheFeaturesOfTheSimulatorThatTheyEnabled() throws Exception {
    Candidate withoutDisk = candidate().withoutStepsInSameSetup(List.of("late"));
    Candidate empty = withoutDisk.withoutStepsInSameSetup(List.of("early"));

    assertThat(withoutDisk.plan().steps()).map(FaultStep::id).containsExactly("early");
    assertThat(withoutDisk.scenario().simulatorFaults().forcedFeatures())
        .containsExactly(SimulatorFeature.WRITE_TRACKING);
    assertThat(empty.scenario().simulatorFaults().forcedFeatures())
        .containsExactlyInAnyOrder(SimulatorFeature.values());
  }
}
