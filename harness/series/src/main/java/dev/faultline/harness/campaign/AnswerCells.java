package dev.faultline.harness.campaign;

import static java.util.Objects.requireNonNull;

import dev.faultline.harness.UserError;
import dev.faultline.harness.compare.AnswerStep;
import dev.faultline.harness.compare.ComparedSystem;
import dev.faultline.harness.compare.ComparisonPlan;
import dev.faultline.harness.differential.AnswerComparator;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.results.page.ComparePage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Executes the runs of a campaign that compare a system's answers with another's, as {@code compare
 * --runs 0 --fail-if-different} does. They have no time limit, because the machine's load would
 * then decide which findings are new or gone.
 */
final class AnswerCells {

  /** The key of a matrix entry, and of a cell's options, that names the reference. */
  static final String KEY = "same-answers-as";

  static final String WORKLOAD = "answers";

  /** The options that describe the tested build, and so do not apply to the reference. */
  private static final List<ScenarioKey<?>> BUILD_KEYS =
      List.of(
          ClusterSettings.DEVIATION,
          ClusterSettings.PROGRAM,
          ClusterSettings.IMAGE,
          ClusterSettings.ARGUMENTS);

  private AnswerCells() {}

  static boolean comparesAnswers(CampaignCell cell) {
    return cell.options().containsKey(KEY);
  }

  static void validate(CampaignCell cell, String location) {
    ComparisonPlan plan = plan(cell);
    AnswerStep.unsupportedReason(plan)
        .ifPresent(reason -> {
          throw new UserError(location, "the answers cannot be compared, because " + reason);
        });
  }

  /** Compares the answers, and stores the reports in the directory of the cell's run. */
  static RunOutcome execute(
      CampaignCell cell,
      Map<String, String> accepted,
      CampaignDirectory campaign,
      Interruptions interruptions)
      throws IOException {
    Instant started = Instant.now();
    Path directory = Files.createDirectories(campaign.runs().resolve(cell.name()));
    AnswerComparison answers =
        new AnswerStep(
                plan(cell), OptionalInt.of(AnswerComparator.DEFAULT_REQUESTS), accepted, true)
            .execute(directory.resolve(WORKLOAD), interruptions);
    SystemComparison comparison = SystemComparison.of(answers);
    comparison.write(directory.resolve("compare.json"));
    new ComparePage().write(directory.resolve("compare.html"), comparison);
    // A campaign's page links to this name.
    new ComparePage().write(new RunDirectory(directory).reportHtml(), comparison);
    return RunOutcome.of(answers, accepted.keySet(), campaign.path(), directory, started);
  }

  private static ComparisonPlan plan(CampaignCell cell) {
    GivenOptions options = CampaignRunner.options(cell);
    ComparedSystem tested =
        new ComparedSystem(
            Optional.empty(),
            Scenario.resolve(options).cluster().system(),
            options.text(ClusterSettings.DEVIATION),
            options.text(ClusterSettings.IMAGE).or(() -> options.text(ClusterSettings.PROGRAM)),
            options.text(ClusterSettings.ARGUMENTS));
    return ComparisonPlan.of(
        List.of(ComparedSystem.parse(requireNonNull(cell.options().get(KEY))), tested),
        options.withoutAll(BUILD_KEYS::contains).withValue(FaultSettings.FAULTS, List.of()));
  }
}
