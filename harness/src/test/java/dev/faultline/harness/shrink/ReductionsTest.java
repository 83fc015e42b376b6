package dev.faultline.harness.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.workloads.Option;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReductionsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "run: {cas: 0} | [3]",
        "run: {nodes: 1} | []",
        "run: {nodes: 6} | [6]",
        "variants: {nodes: [9, 1, 6, 6]} | [6, 9]"
      })
  void aClusterShrinksOnlyToDeclaredSizes(String line, String sizes, @TempDir Path directory)
      throws Exception {
    String yaml =
        Files.readString(Path.of("src/test/resources/confirm/kv.yaml")).replaceAll("run: .*", line);
    Path file = Files.writeString(directory.resolve("kv.yaml"), yaml);
    Scenario scenario =
        Scenario.resolve(GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString()));

    assertThat(ShrinkSearch.nodeCounts(scenario)).hasToString(sizes);
  }

  @Tag("nightly")
  @Test
  void aCandidateThatNoLongerNeedsTheFaultsHasAnotherCause() throws Exception {
    Path story = Path.of("src/test/resources/stories/apply-twice");
    Candidate found =
        new Candidate(
            GivenOptions.read(story.resolve("scenario.yaml")),
            new PlanSource.InFile(story.resolve("plan.json")).plan());
    SimulatedRun run = ShrunkRuns.again(found, NodeWatch.NONE);
    // The story only supplies a stale read after a fault. These runs are shorter.
    Candidate original =
        new Candidate(GivenOptions.NONE, found.plan())
            .with(ClusterSettings.NODES, 3)
            .with(ClusterSettings.CLUSTER, ClusterKind.SIMULATED)
            .with(ClusterSettings.DEVIATION, Optional.of("leader-local-read"))
            .with(Workloads.keyOf(Option.KEYS), 1)
            .with(LoadSettings.DURATION, Duration.ofSeconds(1))
            .with(Scenario.SEED, new Seed(1));
    var reproducer =
        new Reproducer(
            new FindingMatcher(run.history(), run.results()),
            original,
            new ExperimentRunner(Optional.empty(), Workers.single(), new CompletableFuture<>()));

    assertThat(reproducer.hasOtherCause(original)).isFalse();
    assertThat(
            reproducer.hasOtherCause(
                original.with(ClusterSettings.DEVIATION, Optional.of("follower-local-read"))))
        .isTrue();
  }
}
