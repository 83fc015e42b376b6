package dev.faultline.results.campaign;

import dev.faultline.results.ExitCode;
import dev.faultline.results.JunitXml;
import dev.faultline.results.PropertyText;
import dev.faultline.results.TestCase;
import dev.faultline.results.TestCase.Result;
import dev.faultline.results.campaign.ConfigurationTrend.Tally;
import dev.faultline.results.text.MarkdownDocument;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Renders a campaign as terminal text, JUnit XML, Markdown and HTML. */
public final class CampaignReports {

  private static final int MAX_FINDINGS_ON_SCREEN = 10;

  /**
   * The maximum length of lists and tables. GitHub discards a job summary larger than 1 MiB, and
   * longer tables are not useful.
   */
  private static final int MAX_ROWS = 200;

  private CampaignReports() {}

  public static void write(CampaignComparison comparison) throws IOException {
    CampaignDirectory directory = comparison.current().directory();
    Campaign campaign = comparison.current().campaign();
    List<TestCase> cases = new ArrayList<>();
    campaign.shardCells().forEach(cell -> cases.add(testCase(comparison.current(), cell)));
    campaign.describeGap().ifPresent(gap -> cases.add(gapCase(campaign, gap)));
    Files.writeString(
        directory.junitXml(), JunitXml.render(campaign.name(), cases), StandardCharsets.UTF_8);
    Files.writeString(directory.summaryMarkdown(), markdown(comparison), StandardCharsets.UTF_8);
    Files.writeString(
        directory.html(), new CampaignPage(comparison).render(), StandardCharsets.UTF_8);
  }

  /** Returns the text that ends a campaign. It refers to accepted.yaml by that name only. */
  public static String screen(CampaignComparison comparison, ScreenStyle style) {
    return screen(comparison, style, Path.of("accepted.yaml"));
  }

  /** Returns the text that ends a campaign whose accepted findings are in {@code acceptedFile}. */
  public static String screen(CampaignComparison comparison, ScreenStyle style, Path acceptedFile) {
    Campaign campaign = comparison.current().campaign();
    List<CampaignFinding> findings = comparison.findings();
    ResultScreen screen =
        new ResultScreen(
            style, CampaignText.verdict(campaign), CampaignText.summaryLine(comparison));
    screen.text("cause", CommonCause.of(campaign));
    findings.stream().limit(MAX_FINDINGS_ON_SCREEN).forEach(finding -> addFinding(screen, finding));
    if (findings.size() > MAX_FINDINGS_ON_SCREEN) {
      screen.text(
          "…", "and " + (findings.size() - MAX_FINDINGS_ON_SCREEN) + " more, in campaign.html");
    }
    comparison.broadAcceptances().forEach(warning -> screen.text("warning", warning));
    comparison
        .acceptedUnseen()
        .forEach((name, reason) ->
            screen.text(
                "not seen", name + " is accepted (" + reason + "), but no stored campaign has it"));
    CampaignText.inconclusiveReasons(campaign)
        .forEach((reason, runs) ->
            screen.text("unknown", NumberText.count(runs, "run") + ": " + reason));
    screen.text("not shown", PropertyText.describeRare(campaign.properties()));
    screen.text("replaced", CampaignText.describeReplacedRuns(campaign));
    screen.text("skipped", CampaignText.describeUnstartedRuns(campaign));
    campaign.skipped().forEach(group -> screen.text("skipped", group));
    screen.text("assertions", CampaignText.describeUnreachedAssertions(campaign));
    screen.text("label", Objects.requireNonNullElse(campaign.label(), ""));
    int earlier = comparison.campaigns().size() - 1;
    screen.text(
        "baseline",
        earlier == 0
            ? "none: no earlier campaign with this name was found"
            : NumberText.count(earlier, "earlier campaign"));
    List<String> acceptanceLines = CampaignText.acceptanceLines(comparison);
    if (!acceptanceLines.isEmpty()) {
      screen.text(
          "accept",
          "To accept a finding, copy its line to %s and write the reason after the colon:"
              .formatted(acceptedFile));
      screen.lines(acceptanceLines);
    }
    return screen.endWith(
        "report", ShellCommand.portablePath(comparison.current().directory().html()));
  }

  private static void addFinding(ResultScreen screen, CampaignFinding finding) {
    screen.text(
        finding.status().label(),
        finding.identity().shortName() + " " + CampaignText.claim(finding));
    screen.text("", CampaignText.describeOccurrences(finding));
    screen.text("", CampaignText.describeHistory(finding));
    commands(finding).forEach(command -> screen.verbatim("", command));
  }

  /** Returns the commands that reproduce and minimize an open finding. */
  private static List<String> commands(CampaignFinding finding) {
    List<String> commands = new ArrayList<>();
    if (finding.status().isOpen()
        && finding.otherMainFinding().isEmpty()
        && !finding.identity().isDifference()) {
      Optional.ofNullable(CampaignText.exampleOutcome(finding).reproduceCommand())
          .ifPresent(commands::add);
      finding
          .directory()
          .map(run -> ShellCommand.of(List.of("shrink", ShellCommand.portablePath(run))))
          .ifPresent(commands::add);
    }
    return commands;
  }

  private static String markdown(CampaignComparison comparison) {
    Campaign campaign = comparison.current().campaign();
    List<CampaignFinding> findings = comparison.findings();
    MarkdownDocument document =
        new MarkdownDocument(
            "%s %s: %s"
                .formatted(
                    CampaignText.verdict(campaign),
                    campaign.name(),
                    CampaignText.headline(campaign, findings)));
    String tested = CampaignText.testedVersions(campaign);
    if (!tested.isEmpty()) {
      document.paragraph("Tested: " + tested);
    }
    String missing = CampaignText.describeUnstartedRuns(campaign);
    document.paragraph(
        "Runs: "
            + CampaignText.describeRuns(campaign)
            + (missing.isEmpty() ? "." : "; " + missing + "."));
    CampaignText.notes(campaign).forEach(document::paragraph);
    String untested = CampaignText.describeUnreachedAssertions(campaign);
    if (!untested.isEmpty()) {
      document.paragraph("Assertions " + untested);
    }
    comparison.broadAcceptances().forEach(warning -> document.paragraph("Warning: " + warning));
    document.link("Campaign report", "campaign.html");
    String cause = CommonCause.sentence(campaign);
    if (!cause.isEmpty()) {
      document.paragraph(cause);
    }
    findings.stream().limit(MAX_ROWS).forEach(finding -> addFinding(document, comparison, finding));
    List<String> acceptanceLines = CampaignText.acceptanceLines(comparison);
    if (!acceptanceLines.isEmpty()) {
      document.heading("Accepting findings");
      document.paragraph(
          "To accept a finding, copy its line to accepted.yaml and write the reason after the colon.");
      document.code(String.join("\n", acceptanceLines.stream().limit(MAX_ROWS).toList()));
    }
    List<List<String>> unknown = new ArrayList<>();
    CampaignText.inconclusiveReasons(campaign)
        .forEach((reason, runs) -> unknown.add(List.of(reason, NumberText.count(runs))));
    if (!unknown.isEmpty()) {
      document.heading("Inconclusive runs");
      document.table(List.of("reason", "runs"), unknown.stream().limit(MAX_ROWS).toList());
    }
    document.heading("Configurations");
    document.table(
        List.of("configuration", "passed", "median recovery", "last passed"),
        comparison.configurationTrends().stream()
            .limit(MAX_ROWS)
            .map(CampaignReports::configurationRow)
            .toList());
    return document.toString();
  }

  private static void addFinding(
      MarkdownDocument document, CampaignComparison comparison, CampaignFinding finding) {
    document.heading(finding.identity().shortName() + " (" + finding.status().label() + ")");
    document.paragraph(CampaignText.claim(finding));
    document.paragraph(
        CampaignText.describeOccurrences(finding) + "; " + CampaignText.describeHistory(finding));
    CampaignPage.reportUrl(comparison, finding.exampleCampaign(), finding.example())
        .ifPresent(link -> document.link("Run report", link));
    List<String> commands = commands(finding);
    if (!commands.isEmpty()) {
      document.code(String.join("\n", commands));
    }
  }

  private static List<String> configurationRow(ConfigurationTrend trend) {
    Tally tally = trend.current().tally();
    return List.of(
        trend.cells().getFirst().configuration(),
        tally.passed() + " of " + tally.runs(),
        tally.formatRecovery(),
        trend
            .lastPassed()
            .map(totals -> CampaignText.describeCampaign(totals.stored()))
            .orElse("–"));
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
    boolean accepted = campaign.accepts(cell);
    Map<String, String> properties = new LinkedHashMap<>(Map.of("seed", cell.seed()));
    StringBuilder text = new StringBuilder("seed ").append(cell.seed()).append('\n');
    if (outcome != null && outcome.reproduceCommand() != null) {
      properties.put("again", outcome.reproduceCommand());
      text.append("reproduce ").append(outcome.reproduceCommand()).append('\n');
    }
    if (outcome != null && outcome.directory() != null) {
      String directory =
          ShellCommand.portablePath(stored.directory().path().resolve(outcome.directory()));
      properties.put("directory", directory);
      text.append("directory ").append(directory).append('\n');
    }
    if (outcome != null && outcome.evidence() != null) {
      properties.putAll(PropertyText.forJunit(outcome.evidence().properties()));
    }
    if (outcome != null) {
      text.append('\n')
          .append(outcome.terminalOutput() == null ? outcome.headline() : outcome.terminalOutput());
    }
    return new TestCase(
        "faultline." + campaign.name() + "." + cell.system(),
        cell.configuration() + " run " + cell.repetition(),
        outcome == null ? campaign.started() : outcome.started(),
        outcome == null ? 0 : outcome.durationNanos(),
        outcome == null || accepted
            ? Result.SKIPPED
            : Result.of(outcome.verdict(), outcome.exitCode()),
        outcome == null ? "" : outcome.verdict(),
        outcome == null
            ? CampaignText.notStartedReason(campaign)
            : accepted ? CampaignText.accepted(campaign, cell) : outcome.headline(),
        text.toString(),
        properties);
  }
}
