package dev.faultline.results.series;

import dev.faultline.results.PropertyText;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.page.HtmlPage;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Renders the page of a night, which begins with what has changed. It has no scripts. */
final class SeriesPage {
  private static final int MAX_OPEN_GAPS = 8;

  private final SeriesReport report;
  private final Assessment assessment;
  private final HtmlPage page;

  SeriesPage(SeriesReport report) {
    this.report = report;
    this.assessment = report.assessment();
    this.page = new HtmlPage(report.verdict() + " " + report.name());
  }

  String render(Consumer<HtmlPage> sections) {
    addHeader();
    report.listed().forEach(this::addFinding);
    addAcceptance();
    report.notes().forEach(note -> page.note(note.getKey() + ": " + note.getValue()));
    if (!report.properties().isEmpty()) {
      page.open("section").leaf("h2", "Properties");
      page.table(PropertyText.COLUMNS, PropertyText.rows(report.properties()));
      page.close();
    }
    addUnexercised();
    if (assessment.observations.coverage.size() > 1) {
      page.open("section").leaf("h2", "Coverage over time");
      SeriesCharts.drawCoverage(assessment.observations.coverage, page);
      page.close();
    }
    sections.accept(page);
    return page.document();
  }

  private void addHeader() {
    page.open("header")
        .leaf("p", report.name() + " · build " + assessment.night.describe(), "class", "about");
    page.verdict(report.verdict());
    boolean hasFindings = !assessment.findings().isEmpty();
    String title = hasFindings ? SeriesReport.count(assessment.summaries()) : report.outcome();
    page.leaf("h1", title.substring(0, 1).toUpperCase(Locale.ROOT) + title.substring(1))
        .open("p", "class", "facts");
    if (hasFindings) {
      page.leaf("span", report.outcome());
    }
    page.leaf("span", "baseline: " + report.describeBaseline()).close().close();
  }

  private void addFinding(SeriesFinding finding) {
    Path directory = report.directory();
    page.open(
        "article",
        "class",
        finding.status().name().toLowerCase(Locale.ROOT),
        "id",
        finding.signature().id());
    page.leaf("p", finding.status().label(), "class", "status").open("div");
    page.open("h3")
        .leaf("code", finding.signature().id())
        .text(" " + report.title(finding))
        .close();
    page.leaf("p", finding.describe());
    finding
        .example(directory)
        .ifPresent(failure -> {
          page.open("p").text(failure.example().headline() + " ");
          failure
              .directoryIn(directory)
              .map(run -> new RunDirectory(run).reportHtml())
              .filter(Files::isRegularFile)
              .ifPresent(file ->
                  page.link(
                      "Open the run's report",
                      MarkupWriter.urlEncode(directory.relativize(file).toString())));
          page.close()
              .leaf(
                  "small",
                  (finding.symptoms().isEmpty() ? "" : "Symptoms by workload: ")
                      + String.join("; ", finding.symptoms()));
        });
    finding
        .explainCommand(directory)
        .ifPresent(command -> page.leaf("pre", command, "class", "command"));
    page.close();
    SeriesCharts.drawRates(assessment.ledger().nights(), finding.rates(), page);
    page.close();
  }

  private void addAcceptance() {
    List<SeriesFinding> accepted =
        assessment.findings().stream()
            .filter(each -> each.status() == SeriesFinding.Status.ACCEPTED)
            .toList();
    List<String> unused = assessment.unusedAcceptances();
    if (!accepted.isEmpty() || !unused.isEmpty()) {
      page.open("details").leaf("summary", NumberText.count(accepted.size(), "accepted finding"));
      accepted.forEach(this::addFinding);
      report.renamings().forEach(page::note);
      if (!unused.isEmpty()) {
        page.note("Accepted, but not seen lately: " + String.join(", ", unused));
      }
      page.close();
    }
    if (!assessment.openFindings().isEmpty()) {
      page.open("details").leaf("summary", "Accept findings");
      page.leaf(
          "p",
          "Copy a line to accepted.yaml, and write the reason after the colon. The finding fails a night again if it gets worse.");
      page.leaf(
              "pre",
              assessment.openFindings().stream()
                  .map(SeriesFinding::acceptanceLine)
                  .collect(Collectors.joining("\n")),
              "class",
              "command")
          .close();
    }
  }

  private void addUnexercised() {
    List<String> gaps = report.unexercised();
    if (!gaps.isEmpty()) {
      page.open("section").leaf("h2", "Never exercised");
      gaps.stream().limit(MAX_OPEN_GAPS).forEach(page::note);
      if (gaps.size() > MAX_OPEN_GAPS) {
        page.open("details").leaf("summary", (gaps.size() - MAX_OPEN_GAPS) + " more");
        gaps.stream().skip(MAX_OPEN_GAPS).forEach(page::note);
        page.close();
      }
      page.close();
    }
  }
}
