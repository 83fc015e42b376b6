package dev.faultline.results.campaign;

import dev.faultline.results.PropertyText;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.ConfigurationTrend.Tally;
import dev.faultline.results.page.HtmlPage;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Renders {@code campaign.html}: new, known and fixed findings, the trend of each configuration,
 * and every run with its seed. The page is a single file without scripts.
 */
final class CampaignPage {

  /** The maximum number of runs in the table. {@code campaign.json} has all of them. */
  private static final int MAX_RUNS = 2_000;

  /**
   * The marker of a run's outcome. It has a symbol and a label, so that no information depends on
   * colour.
   */
  private enum Mark {
    PASSED("✓", "passed"),
    BROKEN("✕", "failed"),
    ACCEPTED("~", "only accepted findings"),
    UNDECIDED("?", "inconclusive"),
    ABSENT("·", "not run");

    private final String symbol;
    private final String meaning;

    Mark(String symbol, String meaning) {
      this.symbol = symbol;
      this.meaning = meaning;
    }

    static Mark of(Campaign campaign, CampaignCell cell) {
      RunOutcome outcome = cell.outcome();
      if (outcome == null) {
        return ABSENT;
      }
      if (outcome.passed()) {
        return PASSED;
      }
      return campaign.accepts(cell) ? ACCEPTED : outcome.failed() ? BROKEN : UNDECIDED;
    }

    private String cssClass() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final CampaignComparison comparison;
  private final Campaign campaign;
  private final List<CampaignFinding> findings;
  private final HtmlPage page;

  CampaignPage(CampaignComparison comparison) {
    this.comparison = comparison;
    this.campaign = comparison.current().campaign();
    this.findings = comparison.findings();
    this.page = new HtmlPage(CampaignText.verdict(campaign) + " " + campaign.name());
  }

  String render() {
    addHeader();
    if (!findings.isEmpty()) {
      openSection("Findings");
      String cause = CommonCause.sentence(campaign);
      if (!cause.isEmpty()) {
        page.leaf("p", cause);
      }
      findings.forEach(this::addFinding);
      addAcceptanceSection();
      page.close();
    }
    addInconclusiveSection();
    addSystemsSection();
    addConfigurationsSection();
    if (comparison.campaigns().size() > 1) {
      openSection("Trend across campaigns");
      new TrendChart(comparison.totals(), page).draw();
      page.close();
    }
    if (!campaign.properties().isEmpty()) {
      openSection("Properties");
      page.table(PropertyText.COLUMNS, PropertyText.rows(campaign.properties()));
      page.close();
    }
    addRunsSection();
    return page.document();
  }

  private void addHeader() {
    page.open("header");
    String subtitle =
        campaign.name() + " · " + CampaignText.formatUtcToMinute(campaign.started()) + " UTC";
    page.leaf("p", subtitle, "class", "about");
    page.verdict(CampaignText.verdict(campaign));
    String sentence = CampaignText.headline(campaign, findings);
    page.leaf("h1", sentence.substring(0, 1).toUpperCase(Locale.ROOT) + sentence.substring(1));
    page.open("p", "class", "facts");
    String runs = CampaignText.describeRuns(campaign);
    if (!sentence.startsWith(runs)) {
      addHeaderItem(runs, "");
    }
    addHeaderItem(CampaignText.describeUnstartedRuns(campaign), "unsure");
    addHeaderItem(CampaignText.describeUnreachedAssertions(campaign), "unsure");
    CampaignText.notes(campaign).forEach(note -> addHeaderItem(note, "unsure"));
    String tested = CampaignText.testedVersions(campaign);
    addHeaderItem(tested.isEmpty() ? "" : "tested: " + tested, "");
    int earlier = comparison.campaigns().size() - 1;
    addHeaderItem(
        earlier == 0
            ? "no earlier campaign to compare with"
            : "compared with " + NumberText.count(earlier, "earlier campaign"),
        "");
    addHeaderItem(campaign.seed() == null ? "" : "seed " + campaign.seed(), "");
    page.close().close();
  }

  private void addHeaderItem(String text, String cssClass) {
    if (!text.isEmpty()) {
      page.leaf("span", text, "class", cssClass);
    }
  }

  private void addFinding(CampaignFinding finding) {
    String status = finding.status().name().toLowerCase(Locale.ROOT);
    page.open("article", "class", status, "id", finding.identity().shortName());
    page.leaf("p", finding.status().label(), "class", "status").open("div");
    page.open("h3").leaf("code", finding.identity().shortName());
    page.text(" " + CampaignText.claim(finding)).close();
    page.leaf("p", CampaignText.describeOccurrences(finding));
    page.leaf("p", CampaignText.describeHistory(finding));
    reportUrl(comparison, finding.exampleCampaign(), finding.example())
        .ifPresent(link -> page.open("p").link("Open the run's report", link).close());
    String reproduceCommand = CampaignText.exampleOutcome(finding).reproduceCommand();
    if (reproduceCommand != null
        && finding.status().isOpen()
        && finding.otherMainFinding().isEmpty()) {
      page.leaf("pre", reproduceCommand, "class", "command");
    }
    page.close().close();
  }

  private void addAcceptanceSection() {
    List<String> lines = CampaignText.acceptanceLines(comparison);
    if (!lines.isEmpty()) {
      page.open("details").leaf("summary", "Accept findings");
      page.leaf(
          "p",
          "An accepted finding does not fail the campaign. To accept one, copy its line to"
              + " accepted.yaml and write the reason after the colon.");
      page.leaf("pre", String.join("\n", lines), "class", "command").close();
    }
  }

  private void addInconclusiveSection() {
    List<List<String>> rows = new ArrayList<>();
    CampaignText.inconclusiveReasons(campaign)
        .forEach((reason, runs) -> rows.add(List.of(NumberText.count(runs), reason)));
    if (!rows.isEmpty()) {
      openSection("Inconclusive runs");
      page.table(List.of("runs", "reason"), rows);
      page.close();
    }
  }

  /** Renders a table that compares the systems, if there are several. */
  private void addSystemsSection() {
    Map<String, List<CampaignCell>> systems = new LinkedHashMap<>();
    campaign
        .shardCells()
        .forEach(cell ->
            systems.computeIfAbsent(cell.describeSystem(), unused -> new ArrayList<>()).add(cell));
    if (systems.size() < 2) {
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    systems.forEach((system, cells) -> {
      Tally tally = Tally.of(cells);
      rows.add(
          List.of(
              system,
              NumberText.count(tally.runs()),
              NumberText.count(tally.passed()),
              NumberText.count(tally.failed()),
              NumberText.count(tally.inconclusive()),
              tally.formatRecovery()));
    });
    openSection("Systems");
    page.table(
        List.of("system", "runs", "passed", "failed", "inconclusive", "median recovery"), rows);
    page.close();
  }

  private void addConfigurationsSection() {
    openSection("Configurations");
    page.open("p", "class", "legend");
    for (Mark mark : Mark.values()) {
      page.open("span")
          .leaf("i", mark.symbol, "class", mark.cssClass())
          .text(" " + mark.meaning)
          .close();
    }
    page.close().open("div", "class", "wide").open("table", "class", "places").open("tr");
    Stream.of(
            "configuration",
            "runs (click for the report)",
            "median recovery",
            "earlier runs passed")
        .forEach(head -> page.leaf("th", head));
    page.leaf("th", "last passed");
    page.close();
    List<ConfigurationTrend> trends = comparison.configurationTrends();
    List<ConfigurationTrend> withRuns =
        trends.stream().filter(trend -> trend.current().tally().runs() > 0).toList();
    withRuns.forEach(this::addConfigurationRow);
    page.close().close();
    if (withRuns.size() < trends.size()) {
      String omitted = NumberText.count(trends.size() - withRuns.size(), "configuration");
      page.note("Not shown: " + omitted + " without a finished run.");
    }
    page.close();
  }

  private void addConfigurationRow(ConfigurationTrend trend) {
    CampaignCell first = trend.cells().getFirst();
    page.open("tr").open("td").leaf("b", first.configuration());
    page.leaf(
        "small",
        "%s, %s, %s, %s, %s"
            .formatted(
                first.describeSystem(),
                NumberText.count(first.nodes(), "node"),
                first.cluster(),
                first.workload(),
                first.describeFaults()));
    page.close().open("td", "class", "strip");
    trend.cells().forEach(this::addRunMarker);
    page.close().leaf("td", trend.current().tally().formatRecovery());
    page.leaf("td", earlierPassCount(trend));
    page.leaf(
        "td",
        trend
            .lastPassed()
            .map(totals -> CampaignText.describeCampaign(totals.stored()))
            .orElse("–"));
    page.close();
  }

  /**
   * Returns how many of the configuration's runs passed in all earlier campaigns, as in {@code 5 of
   * 6}.
   */
  private static String earlierPassCount(ConfigurationTrend trend) {
    List<ConfigurationTrend.CampaignTotals> earlier =
        trend.totals().subList(0, trend.totals().size() - 1);
    int runs = earlier.stream().mapToInt(totals -> totals.tally().runs()).sum();
    int passed = earlier.stream().mapToInt(totals -> totals.tally().passed()).sum();
    return runs == 0 ? "–" : passed + " of " + runs;
  }

  private void addRunMarker(CampaignCell cell) {
    Mark mark = Mark.of(campaign, cell);
    RunOutcome outcome = cell.outcome();
    String summary = outcome == null ? mark.meaning : outcome.headline();
    String title = cell.name() + ", seed " + cell.seed() + ": " + summary;
    Optional<String> link = reportUrl(comparison, comparison.current(), cell);
    page.open(link.isPresent() ? "a" : "i", "class", mark.cssClass(), "title", title);
    link.ifPresent(address -> page.attributes("href", address, "aria-label", title));
    page.text(mark.symbol).close();
  }

  private void addRunsSection() {
    List<CampaignCell> cells = campaign.shardCells();
    page.open("section").open("details").leaf("summary", "All runs and their seeds");
    page.table(
        List.of("run", "seed", "verdict", "summary"),
        cells.stream()
            .limit(MAX_RUNS)
            .map(cell -> {
              RunOutcome outcome = cell.outcome();
              return List.of(
                  cell.name(),
                  cell.seed(),
                  outcome == null ? "not run" : outcome.verdict(),
                  outcome == null ? "" : outcome.headline());
            })
            .toList());
    if (cells.size() > MAX_RUNS) {
      page.note("The remaining runs are listed in campaign.json.");
    }
    page.close().close();
  }

  private void openSection(String title) {
    page.open("section").leaf("h2", title);
  }

  /** Returns the URL of a run's report relative to the current campaign, if the report exists. */
  static Optional<String> reportUrl(
      CampaignComparison comparison, StoredCampaign stored, CampaignCell cell) {
    RunOutcome outcome = cell.outcome();
    if (outcome == null || outcome.directory() == null) {
      return Optional.empty();
    }
    Path currentDirectory = comparison.current().directory().path().toAbsolutePath().normalize();
    Path campaignDirectory = stored.directory().path().toAbsolutePath().normalize();
    Path report =
        new RunDirectory(campaignDirectory.resolve(outcome.directory()).normalize()).reportHtml();
    return report.startsWith(campaignDirectory) && Files.isRegularFile(report)
        ? Optional.of(
            StreamSupport.stream(currentDirectory.relativize(report).spliterator(), false)
                .map(name -> MarkupWriter.urlEncode(name.toString()))
                .collect(Collectors.joining("/")))
        : Optional.empty();
  }
}
