package dev.faultline.results.campaign;

import dev.faultline.results.ExitCode;
import dev.faultline.results.JunitXml;
import dev.faultline.results.PropertyText;
import dev.faultline.results.TestCase;
import dev.faultline.results.TestCase.Result;
import dev.faultline.results.series.SeriesFinding.Status;
import dev.faultline.results.series.SeriesReport;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders a campaign as terminal text, JUnit XML, Markdown and HTML. */
public final class CampaignReports {

  private CampaignReports() {}

  public static void write(CampaignComparison comparison) throws IOException {
    CampaignDirectory directory = comparison.current().directory();
    Campaign campaign = comparison.current().campaign();
    SeriesReport report = of(comparison);
    List<TestCase> cases = new ArrayList<>();
    campaign.shardCells().forEach(cell -> cases.add(testCase(comparison.current(), cell)));
    for (SkippedConfiguration skipped : campaign.skipped()) {
      cases.add(
          TestCase.skipped(
              "faultline." + campaign.name(),
              skipped.name(),
              campaign.started(),
              CampaignText.reason(skipped)));
    }
    // A finding can be worse although each of its runs is accepted, or open although it had none.
    boolean hasFailedRun = cases.stream().anyMatch(each -> each.result() == Result.FAILED);
    cases.addAll(
        report.testCases(
            status -> status == Status.NOT_SEEN || (status.isOpen() && !hasFailedRun)));
    campaign.describeGap().ifPresent(gap -> cases.add(gapCase(campaign, gap)));
    Files.writeString(
        directory.junitXml(), JunitXml.render(campaign.name(), cases), StandardCharsets.UTF_8);
    Files.writeString(directory.summaryMarkdown(), report.markdown(), StandardCharsets.UTF_8);
    Files.writeString(
        directory.html(),
        report.html(page -> new CampaignPage(comparison, page).addSections()),
        StandardCharsets.UTF_8);
  }

  public static SeriesReport of(CampaignComparison comparison) {
    Campaign campaign = comparison.current().campaign();
    List<Map.Entry<String, String>> notes = new ArrayList<>();
    CampaignText.inconclusiveReasons(campaign)
        .forEach((reason, runs) ->
            notes.add(Map.entry("unknown", NumberText.count(runs, "run") + ": " + reason)));
    notes.add(Map.entry("skipped", CampaignText.describeUnstartedRuns(campaign)));
    CampaignText.describeSkipped(campaign.skipped())
        .forEach(group -> notes.add(Map.entry("skipped", group)));
    campaign
        .evidenceGaps(/* areCutShort= */ true)
        .forEach(gap -> notes.add(Map.entry("cut short", gap)));
    notes.add(Map.entry("not shown", PropertyText.describeRare(campaign.properties())));
    notes.add(Map.entry("unchecked", PropertyText.describeUnchecked(campaign.properties())));
    notes.add(Map.entry("replaced", CampaignText.describeReplacedRuns(campaign)));
    notes.add(Map.entry("assertions", CampaignText.describeUnreachedAssertions(campaign)));
    notes.add(
        Map.entry("tested", campaign.label() == null ? CampaignText.testedVersions(campaign) : ""));
    notes.removeIf(note -> note.getValue().isEmpty());
    return new SeriesReport(
        campaign.name(),
        CampaignText.verdict(campaign),
        CampaignText.outcome(campaign),
        comparison.assessment(),
        notes,
        campaign.properties(),
        campaign.untestedConfigurations().stream().map("Configuration "::concat).toList(),
        comparison.current().directory().html());
  }

  /** CI servers count skipped runs as a success, so an incomplete campaign needs its own error. */
  private static TestCase gapCase(Campaign campaign, String gap) {
    return new TestCase(
        "faultline." + campaign.name(),
        "the campaign is complete",
        campaign.started(),
        0,
        Result.INCONCLUSIVE,
        ExitCode.UNKNOWN.label(),
        gap,
        gap,
        Map.of());
  }

  private static TestCase testCase(CampaignDirectory.StoredCampaign stored, CampaignCell cell) {
    Campaign campaign = stored.campaign();
    RunOutcome outcome = cell.outcome();
    Map<String, String> properties = new LinkedHashMap<>(Map.of("seed", cell.seed()));
    StringBuilder text = new StringBuilder("seed ").append(cell.seed()).append('\n');
    String className = "faultline." + campaign.name() + "." + cell.system();
    String name = cell.configuration() + " run " + cell.repetition();
    if (outcome == null) {
      String reason = CampaignText.notStartedReason(campaign);
      return new TestCase(
          className,
          name,
          campaign.started(),
          0,
          Result.SKIPPED,
          "",
          reason,
          text.toString(),
          properties);
    }
    if (outcome.reproduceCommand() != null) {
      properties.put("again", outcome.reproduceCommand());
      text.append("reproduce ").append(outcome.reproduceCommand()).append('\n');
    }
    if (outcome.directory() != null) {
      String directory =
          ShellCommand.portablePath(stored.directory().path().resolve(outcome.directory()));
      properties.put("directory", directory);
      text.append("directory ").append(directory).append('\n');
    }
    if (outcome.evidence() != null) {
      properties.putAll(PropertyText.forJunit(outcome.evidence().properties()));
    }
    text.append('\n')
        .append(outcome.terminalOutput() == null ? outcome.headline() : outcome.terminalOutput());
    boolean accepted = campaign.accepts(cell);
    return new TestCase(
        className,
        name,
        outcome.started(),
        outcome.durationNanos(),
        accepted ? Result.SKIPPED : Result.of(outcome.verdict(), outcome.exitCode()),
        outcome.verdict(),
        accepted ? CampaignText.accepted(campaign, cell) : outcome.headline(),
        text.toString(),
        properties);
  }
}
