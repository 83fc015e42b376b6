package dev.faultline.results.web;

import dev.faultline.checkers.Times;
import dev.faultline.results.RunSummary;
import dev.faultline.results.page.HtmlPage;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import dev.faultline.results.web.RunIndex.Content;
import dev.faultline.results.web.RunIndex.Entry;
import dev.faultline.results.web.RunIndex.Overview;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Renders the filterable, paginated list of runs, from which they can be opened, compared and
 * downloaded.
 */
final class IndexPage {

  private static final int RUNS_PER_PAGE = 100;

  private final Content content;
  private final String searchText;
  private final String verdictFilter;
  private final int pageNumber;
  private final HtmlPage page = new HtmlPage("Results");

  IndexPage(Content content, Query query) {
    this.content = content;
    this.searchText = query.firstValueOrEmpty("q");
    this.verdictFilter = query.firstValueOrEmpty("verdict");
    this.pageNumber =
        query.firstValueOrEmpty("page").matches("\\d{1,6}")
            ? Math.max(1, Integer.parseInt(query.firstValueOrEmpty("page")))
            : 1;
  }

  String render() {
    List<Entry> matchingRuns = content.runs().stream().filter(this::matchesFilter).toList();
    page.leaf("h1", "Results");
    addOverviewSection("Campaigns", content.campaigns(), "campaign.html");
    addOverviewSection("Comparisons", content.comparisons(), "compare.html");
    page.open("section").leaf("h2", "Runs");
    addFilterForm(matchingRuns.size());
    if (matchingRuns.isEmpty()) {
      page.note("No run matches.");
    } else {
      addRunTable(matchingRuns);
      addPaginationLinks(matchingRuns.size());
    }
    if (content.unreadable() > 0) {
      String analyze = ShellCommand.of(List.of("analyze", "DIRECTORY"));
      page.note(
          NumberText.count(content.unreadable(), "run")
              + " without a summary: still running, killed, or written by another version of"
              + " Faultline. Use '%s' to check a recorded history.".formatted(analyze));
    }
    return page.close().document();
  }

  private boolean matchesFilter(Entry run) {
    String text = (run.path() + " " + searchableText(run.summary())).toLowerCase(Locale.ROOT);
    return (verdictFilter.isEmpty() || run.summary().verdict().equals(verdictFilter))
        && Arrays.stream(searchText.toLowerCase(Locale.ROOT).split("\\s+"))
            .allMatch(text::contains);
  }

  private static String searchableText(RunSummary run) {
    return String.join(
        " ",
        run.name(),
        run.describeSystem(),
        run.workload(),
        run.seed(),
        String.join(" ", run.faults()),
        String.valueOf(run.deployment().deviation()),
        String.valueOf(run.reason()));
  }

  private void addOverviewSection(String title, List<Overview> overviews, String pageFileName) {
    if (overviews.isEmpty()) {
      return;
    }
    page.open("section").leaf("h2", title).open("div", "class", "wide").open("table");
    for (Overview overview : overviews) {
      page.open("tr").open("td");
      page.verdict(overview.verdict());
      page.close().open("td");
      page.link(
          overview.path().substring(overview.path().lastIndexOf('/') + 1),
          "/files/" + MarkupWriter.urlEncode(overview.path()) + "/" + pageFileName);
      page.close().leaf("td", overview.headline()).close();
    }
    page.close().close().close();
  }

  private void addFilterForm(int matchCount) {
    page.open("form", "class", "filter", "action", "/");
    page.open("label").text("Search ");
    page.emptyElement("input", "name", "q", "value", searchText, "type", "search");
    page.attributes("placeholder", "system, workload, fault, seed, reason");
    page.close().open("label").text("Verdict ").open("select", "name", "verdict");
    for (String option : List.of("", "INVALID", "UNKNOWN", "VALID")) {
      page.open("option", "value", option);
      if (option.equals(verdictFilter)) {
        page.attributes("selected", "selected");
      }
      page.text(option.isEmpty() ? "any" : option).close();
    }
    page.close().close().leaf("button", "Filter");
    String all = NumberText.count(content.runs().size(), "run");
    String shown =
        matchCount == content.runs().size() ? all : NumberText.count(matchCount) + " of " + all;
    page.leaf("span", shown, "class", "soft");
    page.close();
  }

  private void addRunTable(List<Entry> matchingRuns) {
    int from = Math.min(matchingRuns.size(), (pageNumber - 1) * RUNS_PER_PAGE);
    page.open("form", "action", "/compare").open("div", "class", "wide").open("table");
    page.open("tr");
    for (String head :
        List.of("", "verdict", "run", "system", "faults", "operations", "recovery", "")) {
      page.leaf("th", head);
    }
    page.close();
    matchingRuns
        .subList(from, Math.min(matchingRuns.size(), from + RUNS_PER_PAGE))
        .forEach(this::addRunRow);
    page.close().close().open("p").leaf("button", "Compare the selected runs").close().close();
  }

  private void addRunRow(Entry entry) {
    RunSummary run = entry.summary();
    page.open("tr").open("td");
    page.emptyElement("input", "type", "checkbox", "name", "run", "value", entry.path());
    page.attributes("aria-label", "compare " + entry.path());
    page.close().open("td");
    page.verdict(run.verdict());
    page.close().open("td");
    String address = MarkupWriter.urlEncode(entry.path());
    page.link(run.name(), "/files/" + address + "/report.html");
    String startTime = run.started().toString().replaceAll("\\..*|Z$", "").replace('T', ' ');
    page.leaf("small", startTime + ", seed " + run.seed());
    int runsIndex = entry.path().lastIndexOf("/runs/");
    if (runsIndex > 0) {
      page.leaf("small", "part of " + entry.path().substring(0, runsIndex));
    }
    if (run.reason() != null) {
      page.leaf("small", run.reason(), "class", "reason", "title", run.reason());
    }
    page.close();
    String deviationSuffix =
        run.deployment().deviation() == null
            ? ""
            : ", with injected bug " + run.deployment().deviation();
    page.leaf("td", run.describeSystem() + deviationSuffix);
    page.leaf("td", run.faults().isEmpty() ? "none" : String.join(", ", run.faults()));
    page.leaf("td", NumberText.count(run.measurements().operations().total()));
    Long recovery = run.measurements().recoveryNanos();
    page.leaf("td", recovery == null ? "–" : Times.duration(recovery));
    page.open("td", "class", "links").link("files", "/files/" + address).text(" ");
    page.link("zip", "/archive/" + address + ".zip").close().close();
  }

  private void addPaginationLinks(int matchCount) {
    page.open("p", "class", "facts");
    if (pageNumber > 1) {
      page.open("span").link("Newer", pageUrl(pageNumber - 1)).close();
    }
    if (pageNumber * RUNS_PER_PAGE < matchCount) {
      page.open("span").link("Older", pageUrl(pageNumber + 1)).close();
    }
    page.close();
  }

  private String pageUrl(int targetPage) {
    return "/?q=%s&verdict=%s&page=%s"
        .formatted(
            MarkupWriter.urlEncode(searchText), MarkupWriter.urlEncode(verdictFilter), targetPage);
  }
}
