package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.fault.StandardFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class FailoverTuningTest {
  private static final String LEADS = "  leads: GET /leader\n";

  @TempDir Path directory;

  private SearchSpace space(String moreKeys) throws IOException {
    Path file =
        Files.writeString(
            Files.createTempFile(directory, "store", ".yaml"),
            """
            name: store
            program: sh
            peers: direct
            http:
              read: GET /{key}
              write: PUT /{key} {value}
            """
                + moreKeys);
    SearchSpace space =
        SearchSpace.of(GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString()));
    assumeTrue(space.isLinuxProgram(), "Linux programs cannot be simulated");
    return space;
  }

  private List<RunDraft> runs(String moreKeys) throws IOException {
    SearchSpace space = space(moreKeys);
    List<RunDraft> runs =
        LongStream.range(0, 200).mapToObj(seed -> new RunDraft(space, new Seed(seed))).toList();
    ScenarioGenerator.strategies(space).forEach(strategy -> runs.forEach(strategy::apply));
    return runs;
  }

  @Test
  void sequencesGetALightLoadUnlessThreadsAreStalled() throws IOException {
    assertThat(runs(LEADS))
        .filteredOn(RunDraft::hasSequences)
        .hasSizeGreaterThan(115)
        .filteredOn(run -> run.options().value(LoadSettings.RATE) < 100)
        .hasSizeGreaterThan(30)
        .noneMatch(run ->
            run.options().value(SimulatorFaultOptions.WITH).contains(SimulatorFault.LOCK_STALLS));
  }

  @Test
  void pausesOutlastAnElection() throws IOException {
    assertThat(runs(LEADS))
        .filteredOn(run -> run.faults().contains(StandardFault.PAUSE.any()))
        .map(RunDraft::options)
        .allMatch(run -> run.value(ClusterSettings.ELECTION).equals(Duration.ofMillis(500)))
        .anyMatch(run -> run.value(FaultSettings.FAULT_DURATION).equals(Duration.ofMillis(1_500)));
  }

  @Test
  void faultsAreNotExtendedBeyondTheRun() throws IOException {
    assertThat(runs(LEADS + "run: {election: 5s}"))
        .filteredOn(run -> !run.hasSequences())
        .isNotEmpty()
        .allMatch(run -> run.options().value(FaultSettings.FAULT_DURATION).toSeconds() <= 2);
  }

  @Test
  void systemsWithoutALeaderOrWithTheirOwnTuningAreLeftAlone() throws IOException {
    assertThat(FailoverTuning.appliesTo(space(""))).isFalse();
    assertThat(FailoverTuning.appliesTo(space(LEADS + "hunt: {rates: [300]}"))).isFalse();
  }
}
