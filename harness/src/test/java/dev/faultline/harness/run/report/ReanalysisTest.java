package dev.faultline.harness.run.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Property;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.StoredData;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.ExitCode;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import dev.faultline.results.RunSummary;
import dev.faultline.results.WallClockAnchor;
import dev.faultline.results.text.ScreenStyle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs that were stored before are opened, judged and stored again. */
class ReanalysisTest {

  @TempDir Path scratch;

  @Test
  void aValidRunOfTheFirstReleaseIsJudgedAsItWas() throws Exception {
    Path run = unpack("run-valid");
    RunSummary before = RunSummary.read(run.resolve("run.json"));

    RunReport report = Reanalysis.of(run);
    report.store();

    assertThat(report.exitCode()).isEqualTo(ExitCode.VALID);
    RunSummary after = RunSummary.read(run.resolve("run.json"));
    assertThat(after)
        .usingRecursiveComparison()
        .ignoringFields("recheckCommand", "measurements.recoveryNanos", "properties")
        .isEqualTo(before);
    // The first release omitted the time that healing itself took.
    assertThat(after.measurements().recoveryNanos())
        .isEqualTo(90_325_287L)
        .isGreaterThan(before.measurements().recoveryNanos());
    assertThat(RunResults.read(run.resolve("results.json")).errorTable()).isNotEmpty();
  }

  @Test
  void aViolationOfTheFirstReleaseUsesTheCurrentWording() throws Exception {
    RunReport report = Reanalysis.of(unpack("run-invalid"));
    report.store();

    assertThat(report.exitCode()).isEqualTo(ExitCode.INVALID);
    assertThat(report.screen(ScreenStyle.STORED))
        .contains("n2 cut off from the others from 55.5 s")
        .contains("leader: n2, term 20")
        .doesNotContain("in the nodes' logs");
  }

  @Test
  void aRunThatWasKilledIsRepeatedFromItsOwnScenario() throws Exception {
    Path run = killed();
    RunSummary summary = Reanalysis.of(run).summary();

    assertThat(summary.reproduceCommands())
        .containsExactly("./faultline run -f '" + run.resolve("scenario.yaml") + "'");

    assertThat(summary.recheckCommand()).isEqualTo("./faultline analyze '" + run + "'");
    summary.write(run.resolve("run.json"));
    Path moved = Files.move(run, scratch.resolve("elsewhere"));
    assertThat(Reanalysis.of(moved).summary().reproduceCommands().getFirst())
        .as("a run that was moved, or fetched from another machine")
        .startsWith("./faultline run -f " + moved.resolve("scenario.yaml"));
    assertThat(summary.clock())
        .isEqualTo(new WallClockAnchor(Instant.parse("2026-11-23T02:14:07Z"), 5));
  }

  @Test
  @Tag("nightly")
  void thePropertiesOfARunFollowFromItsHistoryAndItsFactsAlone() throws Exception {
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(
                    Scenario.SEED,
                    "1",
                    ClusterSettings.CLUSTER,
                    "simulated",
                    ClusterSettings.NODES,
                    "3",
                    LoadSettings.DURATION,
                    "3s",
                    LoadSettings.RATE,
                    "50",
                    FaultSettings.FAULTS,
                    "none")));
    RunDirectory run;
    try (RunSetup setup = RunSetup.of(scenario, scratch, List.of())) {
      run = new Run(setup.request(), RunListener.SILENT).execute().directory();
    }
    List<Property> original = RunSummary.read(run.runJson()).properties();
    String facts = Files.readString(run.executionJson());
    Files.writeString(
        run.executionJson(),
        facts
            .replace(
                "\"abort\" : null", "\"abort\" : {\"cause\": \"machine\", \"reason\": \"no disk\"}")
            .replace("\"ignoredFeatures\" : [ ]", "\"ignoredFeatures\" : [\"SO_LINGER\"]")
            .replace("\"nondeterminism\" : [ ]", "\"nondeterminism\" : [\"n1 used rdrand\"]"));

    RunReport changed = Reanalysis.of(run.path());
    changed.store();
    assertThat(changed.verdict()).isEqualTo(Verdict.unknown("no disk"));
    assertThat(changed.screen(ScreenStyle.STORED)).contains("rdrand");
    assertThat(changed.summary().properties())
        .anyMatch(each -> each.detail().contains("SO_LINGER"));

    // The conclusions that were just stored must not outlive the facts.
    Files.writeString(run.executionJson(), facts);
    RunReport restored = Reanalysis.of(run.path());
    assertThat(restored.summary().properties()).isEqualTo(original);
    assertThat(restored.screen(ScreenStyle.STORED)).doesNotContain("rdrand");

    // The conclusions are all that a run of an earlier release has.
    Files.delete(run.executionJson());
    RunReport earlier = Reanalysis.of(run.path());
    assertThat(earlier.summary().properties()).isEqualTo(changed.summary().properties());
    assertThat(earlier.screen(ScreenStyle.STORED)).contains("rdrand");
  }

  private Path killed() throws IOException {
    Path run = Files.createDirectory(scratch.resolve("a killed run"));
    Files.writeString(run.resolve("scenario.yaml"), "seed: '0x2a'\nplan: '/elsewhere/plan.json'\n");
    Files.writeString(run.resolve("plan.json"), "{\"version\": 1, \"steps\": []}");
    Files.writeString(
        run.resolve("history.ndjson"),
        """
        {"time":5,"process":"nemesis","type":"info","f":"clock","value":{"wall":"2026-11-23T02:14:07Z"}}
        {"time":9,"process":0,"type":"invoke","f":"read","key":"k","value":null,"node":"n1"}
        """);
    return run;
  }

  private Path unpack(String name) throws IOException, InterruptedException {
    return StoredData.unpack("1/" + name, scratch).resolve(name);
  }
}
