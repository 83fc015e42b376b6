package dev.faultline.results.campaign;

import dev.faultline.results.RunDirectory;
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
 * Adds the sections of {@code campaign.html} that follow the findings: the trend of each
 * configuration, and every run with its seed.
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

  private final HtmlPage page;

  CampaignPage(CampaignComparison comparison, HtmlPage page) {
    this.comparison = comparison;
    this.campaign = comparison.current().campaign();
    this.page = page;
  }

  void addSections() {
    addSystemsSection();
    addConfigurationsSection();
    if (comparison.campaigns().size() > 1) {
      openSection("Trend across campaigns");
      new TrendChart(comparison.totals(), page).draw();
      page.close();
    }
    addRunsSection();
  }

  /** Renders a table that compares the systems, if there are several. */
  private void addSystemsSection() {
    Map<String, List<CampaignCell>> systems = new LinkedHashMap<>();
    campaign
        .shardCells()
        .forEach(cell ->
            systems.computeIfAbsent(cell.describeSystem(), _ -> new ArrayList<>()).add(cell));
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
    Optional<String> link = reportUrl(cell);
    page.open(link.isPresent() ? "a" : "i", "class", mark.cssClass(), "title", title);
    link.ifPresent(address -> page.attributes("href", address, "aria-label", title));
    page.text(mark.symbol).close();
  }

  private void addRunsSection() {
    List<CampaignCell> cells = campaign.shardCells();
    page.open("section").open("details").leaf("summary", "All runs and their seeds");
    page.note(campaign.seed() == null ? "" : "The campaign has the seed " + campaign.seed() + ".");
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
  private Optional<String> reportUrl(CampaignCell cell) {
    RunOutcome outcome = cell.outcome();
    if (outcome == null || outcome.directory() == null) {
      return Optional.empty();
    }
    Path currentDirectory = comparison.current().directory().path().toAbsolutePath().normalize();
    Path run = currentDirectory.resolve(outcome.directory()).normalize();
    Path report = cell.hunts() ? run.resolve("hunt.html") : new RunDirectory(run).reportHtml();
    return report.startsWith(currentDirectory) && Files.isRegularFile(report)
        ? Optional.of(
            StreamSupport.stream(currentDirectory.relativize(report).spliterator(), false)
                .map(name -> MarkupWriter.urlEncode(name.toString()))
                .collect(Collectors.joining("/")))
        : Optional.empty();
  }
}
