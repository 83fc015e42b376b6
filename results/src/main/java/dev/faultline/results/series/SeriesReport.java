package dev.faultline.results.series;

import dev.faultline.checkers.Property;
import dev.faultline.results.ExitCode;
import dev.faultline.results.TestCase;
import dev.faultline.results.page.HtmlPage;
import dev.faultline.results.series.SeriesFinding.Status;
import dev.faultline.results.text.MarkdownDocument;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The result of a night of a hunt or a campaign, for the terminal and for CI servers.
 *
 * @param outcome a clause on how its runs ended, and on what else keeps it from passing
 * @param notes labelled remarks, the most important first
 * @param unexercised what no run has reached or tried
 * @param page the path of its page, in the night's directory
 */
public record SeriesReport(
    String name,
    String verdict,
    String outcome,
    Assessment assessment,
    List<Map.Entry<String, String>> notes,
    List<Property> properties,
    List<String> unexercised,
    Path page) {
  /** With the prompt, this fills a terminal of the classic size. */
  private static final int MAX_ROWS = 23;

  private static final int MAX_ROWS_IN_MARKDOWN = 19;

  /** Counts findings by their status: {@code 1 new finding, 2 accepted}. */
  public static String count(List<SeriesFinding.Summary> findings) {
    List<String> parts = new ArrayList<>();
    for (Status status : Status.values()) {
      long count = findings.stream().filter(each -> each.status() == status).count();
      if (count > 0) {
        parts.add(
            parts.isEmpty() && status != Status.NOT_SEEN
                ? NumberText.count(count, status.label() + " finding")
                : count + " " + status.label());
      }
    }
    return String.join(", ", parts);
  }

  String headline() {
    return assessment.findings().isEmpty()
        ? outcome
        : count(assessment.summaries()) + "; " + outcome;
  }

  Path directory() {
    return page.resolveSibling("");
  }

  String describeBaseline() {
    int nights = assessment.earlier.nights().size();
    Observations all = assessment.observations;
    return (nights == 0
            ? "none, so this series starts afresh"
            : NumberText.count(nights, "earlier night"))
        + (all.replays() == 0 ? "" : "; " + NumberText.count(all.replays(), "replay"))
        + (all.retestRuns() == 0 ? "" : "; " + NumberText.count(all.retestRuns(), "retest"));
  }

  /** Returns the text that ends the command. */
  public String screen(ScreenStyle style, Path acceptedFile) {
    return fit(style, acceptedFile, MAX_ROWS);
  }

  public String markdown() {
    MarkdownDocument document =
        new MarkdownDocument(verdict + " " + name + ", build " + assessment.night.describeBuild());
    document.code(fit(ScreenStyle.STORED, Path.of("accepted.yaml"), MAX_ROWS_IN_MARKDOWN));
    document.link("Report", String.valueOf(page.getFileName()));
    return document.toString();
  }

  /**
   * Omits details until the text fits. Each open finding always keeps its line for accepting it.
   */
  private String fit(ScreenStyle style, Path acceptedFile, int maxRows) {
    ScreenStyle tall = new ScreenStyle(style.width(), Integer.MAX_VALUE, style.colour());
    int items = Math.min(maxRows, listed().size() + notes.size());
    String text = render(tall, acceptedFile, items, /* withHeadlines= */ true);
    while (items > 0
        && text.lines()
                .mapToInt(line -> Math.ceilDiv(ScreenText.displayWidth(line), style.width()))
                .sum()
            > maxRows) {
      text = render(tall, acceptedFile, items--, /* withHeadlines= */ false);
    }
    return text;
  }

  List<SeriesFinding> listed() {
    return assessment.findings().stream().filter(each -> each.status() != Status.ACCEPTED).toList();
  }

  /** Names the system too, if the findings are about several. */
  String title(SeriesFinding finding) {
    boolean hasSeveral =
        assessment.findings().stream()
            .anyMatch(each -> !each.signature().system().equals(finding.signature().system()));
    return (hasSeveral ? finding.signature().system() + ": " : "") + finding.title();
  }

  private String render(ScreenStyle style, Path acceptedFile, int items, boolean withHeadlines) {
    ResultScreen screen = new ResultScreen(style, verdict, headline());
    for (SeriesFinding finding : listed().stream().limit(items).toList()) {
      screen.text(finding.status().label(), finding.signature().id() + " " + title(finding));
      if (withHeadlines) {
        finding.example(directory()).ifPresent(each -> screen.text("", each.example().headline()));
      }
      screen.text("", finding.describe());
      finding.explainCommand(directory()).ifPresent(command -> screen.verbatim("", command));
    }
    for (Map.Entry<String, String> note :
        notes.stream().limit(Math.max(0, items - listed().size())).toList()) {
      if (note.getKey().equals("continue")) {
        screen.verbatim(note.getKey(), note.getValue());
      } else {
        screen.text(note.getKey(), note.getValue());
      }
    }
    renamings().forEach(text -> screen.text("accepted", text));
    screen.text("…", items < listed().size() + notes.size() ? "the report has more" : "");
    screen.text("baseline", describeBaseline());
    if (!assessment.openFindings().isEmpty()) {
      screen.text(
          "accept",
          "copy a line to %s, with a reason after the colon:"
              .formatted(ShellCommand.portablePath(acceptedFile)));
      screen.lines(
          assessment.openFindings().stream()
              .map(each -> ScreenText.truncate(each.acceptanceLine(), style.width()))
              .toList());
    }
    return screen.endWith("report", ShellCommand.portablePath(page));
  }

  /** Names the current identifier of each finding that only one of an earlier release accepts. */
  List<String> renamings() {
    return assessment.findings().stream()
        .filter(each -> each.status() == Status.ACCEPTED)
        .filter(each -> !each.acceptingId().equals(each.signature().id()))
        .map(each ->
            "%s is now %s %s%s"
                .formatted(
                    each.acceptingId(),
                    each.signature().id(),
                    title(each),
                    assessment.isOfSymptom(each.acceptingId())
                        ? "; the old identifier may accept other bugs too"
                        : ""))
        .toList();
  }

  /** Returns a test case for each finding whose status {@code isIncluded}. */
  public List<TestCase> testCases(Predicate<Status> isIncluded) {
    return assessment.findings().stream()
        .filter(finding -> isIncluded.test(finding.status()))
        .map(finding ->
            new TestCase(
                "faultline." + name + ".findings",
                finding.signature().id() + " " + title(finding),
                assessment.night.started(),
                0,
                finding.status().isOpen()
                    ? TestCase.Result.FAILED
                    : finding.status() == Status.FIXED
                        ? TestCase.Result.PASSED
                        : TestCase.Result.SKIPPED,
                ExitCode.INVALID.label(),
                finding.status().label() + ": " + finding.describe(),
                String.join("\n", finding.symptoms())
                    + "\n"
                    + finding.explainCommand(directory()).orElse(""),
                Map.of()))
        .toList();
  }

  /** Returns the page, to which {@code sections} adds those of the command. */
  public String html(Consumer<HtmlPage> sections) {
    return new SeriesPage(this).render(sections);
  }
}
