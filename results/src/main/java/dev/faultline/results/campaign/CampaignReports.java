package dev.faultline.results.campaign;

import dev.faultline.results.JunitXml;
import dev.faultline.results.TestCase;
import dev.faultline.results.TestCase.Result;
import dev.faultline.results.campaign.PlaceTrend.Tally;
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

  private static final int MAX_ON_SCREEN = 10;

  /**
   * The maximum length of lists and tables. GitHub discards a job summary larger than 1 MiB, and
   * longer tables are not useful.
   */
  private static final int MAX_ROWS = 200;

  private CampaignReports() {}

  public static void write(CampaignComparison comparison) throws IOException {
    CampaignDirectory directory = comparison.now().directory();
    Campaign campaign = comparison.now().campaign();
    Files.writeString(
        directory.junitXml(),
        JunitXml.render(
            campaign.name(),
            campaign.shardCells().stream().map(cell -> testCase(comparison.now(), cell)).toList()),
        StandardCharsets.UTF_8);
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
    Campaign campaign = comparison.now().campaign();
    List<CampaignFinding> findings = comparison.findings();
    ResultScreen screen =
        new ResultScreen(style, CampaignText.verdict(campaign), CampaignText.line(comparison));
    screen.text("cause", CommonCause.of(campaign));
    findings.stream().limit(MAX_ON_SCREEN).forEach(finding -> finding(screen, finding));
    if (findings.size() > MAX_ON_SCREEN) {
      screen.text("…", "and " + (findings.size() - MAX_ON_SCREEN) + " more, in campaign.html");
    }
    comparison.broadAcceptances().forEach(warning -> screen.text("warning", warning));
    comparison
        .acceptedUnseen()
        .forEach((name, why) ->
            screen.text(
                "not seen", name + " is accepted (" + why + "), but no stored campaign has it"));
    CampaignText.undecided(campaign)
        .forEach((why, runs) -> screen.text("unknown", NumberText.count(runs, "run") + ": " + why));
    screen.text("replaced", CampaignText.replaced(campaign));
    screen.text("skipped", CampaignText.missing(campaign));
    campaign.skipped().forEach(group -> screen.text("skipped", group));
    screen.text("assertions", CampaignText.neverReached(campaign));
    screen.text("label", Objects.requireNonNullElse(campaign.label(), ""));
    int earlier = comparison.campaigns().size() - 1;
    screen.text(
        "baseline",
        earlier == 0
            ? "none: no earlier campaign with this name was found"
            : NumberText.count(earlier, "earlier campaign"));
    List<String> toAccept = CampaignText.toAccept(comparison);
    if (!toAccept.isEmpty()) {
      screen.text(
          "accept",
          "To accept a finding, copy its line to %s and write the reason after the colon:"
              .formatted(acceptedFile));
      screen.lines(toAccept);
    }
    return screen.endWith("report", ShellCommand.portable(comparison.now().directory().html()));
  }

  private static void finding(ResultScreen screen, CampaignFinding finding) {
    screen.text(
        finding.status().word(),
        finding.identity().shortName() + " " + CampaignText.claim(finding));
    screen.text("", CampaignText.where(finding));
    screen.text("", CampaignText.since(finding));
    commands(finding).forEach(command -> screen.verbatim("", command));
  }

  /** Returns the commands that reproduce and minimize an open finding. */
  private static List<String> commands(CampaignFinding finding) {
    List<String> commands = new ArrayList<>();
    if (finding.status().open() && finding.foundWith().isEmpty()) {
      Optional.ofNullable(CampaignText.outcome(finding).again()).ifPresent(commands::add);
      finding
          .directory()
          .map(run -> ShellCommand.of(List.of("shrink", ShellCommand.portable(run))))
          .ifPresent(commands::add);
    }
    return commands;
  }

  private static String markdown(CampaignComparison comparison) {
    Campaign campaign = comparison.now().campaign();
    List<CampaignFinding> findings = comparison.findings();
    MarkdownDocument document =
        new MarkdownDocument(
            "%s %s: %s"
                .formatted(
                    CampaignText.verdict(campaign),
                    campaign.name(),
                    CampaignText.sentence(campaign, findings)));
    String tested = CampaignText.tested(campaign);
    if (!tested.isEmpty()) {
      document.paragraph("Tested: " + tested);
    }
    String missing = CampaignText.missing(campaign);
    document.paragraph(
        "Runs: " + CampaignText.runs(campaign) + (missing.isEmpty() ? "." : "; " + missing + "."));
    CampaignText.notes(campaign).forEach(document::paragraph);
    String untested = CampaignText.neverReached(campaign);
    if (!untested.isEmpty()) {
      document.paragraph("Assertions " + untested);
    }
    comparison.broadAcceptances().forEach(warning -> document.paragraph("Warning: " + warning));
    document.link("Campaign report", "campaign.html");
    String cause = CommonCause.sentence(campaign);
    if (!cause.isEmpty()) {
      document.paragraph(cause);
    }
    findings.stream().limit(MAX_ROWS).forEach(finding -> finding(document, comparison, finding));
    List<String> toAccept = CampaignText.toAccept(comparison);
    if (!toAccept.isEmpty()) {
      document.heading("Accepting findings");
      document.paragraph(
          "To accept a finding, copy its line to accepted.yaml and write the reason after the colon.");
      document.code(String.join("\n", toAccept.stream().limit(MAX_ROWS).toList()));
    }
    List<List<String>> unknown = new ArrayList<>();
    CampaignText.undecided(campaign)
        .forEach((why, runs) -> unknown.add(List.of(why, NumberText.count(runs))));
    if (!unknown.isEmpty()) {
      document.heading("Inconclusive runs");
      document.table(List.of("reason", "runs"), unknown.stream().limit(MAX_ROWS).toList());
    }
    document.heading("Configurations");
    document.table(
        List.of("configuration", "passed", "median recovery", "last passed"),
        comparison.places().stream().limit(MAX_ROWS).map(CampaignReports::row).toList());
    return document.toString();
  }

  private static void finding(
      MarkdownDocument document, CampaignComparison comparison, CampaignFinding finding) {
    document.heading(finding.identity().shortName() + " (" + finding.status().word() + ")");
    document.paragraph(CampaignText.claim(finding));
    document.paragraph(CampaignText.where(finding) + "; " + CampaignText.since(finding));
    CampaignPage.report(comparison, finding.shownIn(), finding.example())
        .ifPresent(link -> document.link("Run report", link));
    List<String> commands = commands(finding);
    if (!commands.isEmpty()) {
      document.code(String.join("\n", commands));
    }
  }

  private static List<String> row(PlaceTrend place) {
    Tally tally = place.now().tally();
    return List.of(
        place.cells().getFirst().place(),
        tally.passed() + " of " + tally.runs(),
        tally.recovery(),
        place.lastGood().map(night -> CampaignText.campaign(night.kept())).orElse("–"));
  }

  private static TestCase testCase(CampaignDirectory.Kept kept, Cell cell) {
    Campaign campaign = kept.campaign();
    RunOutcome outcome = cell.outcome();
    boolean accepted = campaign.accepts(cell);
    Map<String, String> properties = new LinkedHashMap<>(Map.of("seed", cell.seed()));
    StringBuilder text = new StringBuilder("seed ").append(cell.seed()).append('\n');
    if (outcome != null && outcome.again() != null) {
      properties.put("again", outcome.again());
      text.append("reproduce ").append(outcome.again()).append('\n');
    }
    if (outcome != null && outcome.directory() != null) {
      String directory =
          ShellCommand.portable(kept.directory().path().resolve(outcome.directory()));
      properties.put("directory", directory);
      text.append("directory ").append(directory).append('\n');
    }
    if (outcome != null) {
      text.append('\n').append(outcome.screen() == null ? outcome.sentence() : outcome.screen());
    }
    return new TestCase(
        "faultline." + campaign.name() + "." + cell.system(),
        cell.place() + " run " + cell.repetition(),
        outcome == null ? campaign.started() : outcome.started(),
        outcome == null ? 0 : outcome.durationNanos(),
        outcome == null || accepted
            ? Result.SKIPPED
            : Result.of(outcome.verdict(), outcome.exitCode()),
        outcome == null ? "" : outcome.verdict(),
        outcome == null
            ? CampaignText.whyNot(campaign)
            : accepted ? CampaignText.accepted(campaign, cell) : outcome.sentence(),
        text.toString(),
        properties);
  }
}
