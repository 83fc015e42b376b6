package dev.faultline.harness.hunt;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.confirm.Confirmation;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.run.SimulationResult;
import dev.faultline.harness.run.SimulationTask;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.series.FixProgress;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether another version of the system has a hunt's finding too.
 *
 * @param baseline that version, as a value of {@code --system}
 */
record BaselineComparison(String baseline, Workers workers, CompletableFuture<?> stopSignal) {
  /** The number of variations of a finding that are run on each version. */
  private static final int VARIATIONS = 10;

  /** The checker name under which a stored run keeps the outcome. */
  private static final String NOTE_SOURCE = "beside";

  /**
   * Repeats {@code run} on the baseline, and variations of it if the same seed does not fail there.
   *
   * @param hunted all options of the run
   * @return the run with the outcome, which is also added to its stored report; unchanged if the
   *     hunt ended first
   */
  HuntedRun compare(HuntedRun run, GivenOptions hunted) throws IOException, EnvironmentException {
    FindingKind kind = FindingKinds.parse(run.kind());
    // --program and --image name the hunted build.
    GivenOptions other =
        hunted
            .with(ClusterSettings.SYSTEM, baseline)
            .without(ClusterSettings.IMAGE)
            .withValue(ClusterSettings.PROGRAM, Optional.empty());
    SimulationResult sameSeed;
    try (RunSetup setup = RunSetup.of(Scenario.resolve(other))) {
      sameSeed = workers.simulate(SimulationTask.unstored(setup.request()), stopSignal);
    }
    if (sameSeed instanceof SimulationResult.Abandoned) {
      return run;
    }
    String outcome =
        sameSeed instanceof SimulationResult.Checked checked
                && FindingKinds.allIn(checked.run().results()).contains(kind)
            ? "not a regression: " + baseline + " has the same violation with this seed"
            : compareVariations(kind, hunted, other.without(ClusterSettings.PROGRAM));
    if (run.storedDirectory().isPresent()) {
      Reanalysis.asStored(run.storedDirectory().get(), Scenario.resolve(hunted))
          .withWarning(NOTE_SOURCE, outcome)
          .store();
    }
    return run.storedIn(run.storedDirectory(), Optional.of(outcome));
  }

  /** A cluster that does not start must not end the hunt before the finding is reported. */
  private String compareVariations(FindingKind kind, GivenOptions hunted, GivenOptions other)
      throws IOException {
    try (RunSetup setup = RunSetup.of(Scenario.resolve(hunted))) {
      NearbyRuns nearby = new NearbyRuns(setup.request().scenario(), setup.request().plan());
      return new Confirmation(
              kind, _ -> false, nearby, FixProgress.NONE, Optional.empty(), workers, stopSignal)
          .compare(Optional.of(hunted), Optional.of(other), VARIATIONS, _ -> {})
          .describeBaseline(baseline);

    } catch (EnvironmentException e) {
      return "not compared with " + baseline + ", because a cluster did not start: " + e.what();
    }
  }
}
