package dev.faultline.results.web;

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

  private static final int PER_PAGE = 100;

  private final Content content;
  private final String searchText;
  private final String verdict;
  private final int pageNumber;
  private final HtmlPage page = new HtmlPage("Results");

  IndexPage(Content content, Query query) {
    this.content = content;
    this.searchText = query.first("q");
    this.verdict = query.first("verdict");
    this.pageNumber =
        query.first("page").matches("\\d{1,6}")
            ? Math.max(1, Integer.parseInt(query.first("page")))
            : 1;
  }

  String render() {
    List<Entry> found = content.runs().stream().filter(this::matchesFilter).toList();
    page.leaf("h1", "Results");
    overviews("Campaigns", content.campaigns(), "campaign.html");
    overviews("Comparisons", content.comparisons(), "compare.html");
    page.open("section").leaf("h2", "Runs");
    filterForm(found.size());
    if (found.isEmpty()) {
      page.note("No run matches.");
    } else {
      table(found);
      pagination(found.size());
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
    return (verdict.isEmpty() || run.summary().verdict().equals(verdict))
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

  private void overviews(String title, List<Overview> overviews, String file) {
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
          "/files/" + MarkupWriter.urlEncode(overview.path()) + "/" + file);
      page.close().leaf("td", overview.headline()).close();
    }
    page.close().close().close();
  }

  private void filterForm(int found) {
    page.open("form", "class", "filter", "action", "/");
    page.open("label").text("Search ");
    page.emptyElement("input", "name", "q", "value", searchText, "type", "search");
    page.attributes("placeholder", "system, workload, fault, seed, reason");
    page.close().open("label").text("Verdict ").open("select", "name", "verdict");
    for (String option : List.of("", "INVALID", "UNKNOWN", "VALID")) {
      page.open("option", "value", option);
      if (option.equals(verdict)) {
        page.attributes("selected", "selected");
      }
      page.text(option.isEmpty() ? "any" : option).close();
    }
    page.close().close().leaf("button", "Filter");
    String all = NumberText.count(content.runs().size(), "run");
    String shown = found == content.runs().size() ? all : NumberText.count(found) + " of " + all;
    page.leaf("span", shown, "class", "soft");
    page.close();
  }

  private void table(List<Entry> found) {
    int from = Math.min(found.size(), (pageNumber - 1) * PER_PAGE);
    page.open("form", "action", "/compare").open("div", "class", "wide").open("table");
    page.open("tr");
    for (String head :
        List.of("", "verdict", "run", "system", "faults", "operations", "recovery", "")) {
      page.leaf("th", head);
    }
    page.close();
    found.subList(from, Math.min(found.size(), from + PER_PAGE)).forEach(this::row);
    page.close().close().open("p").leaf("button", "Compare the selected runs").close().close();
  }

  private void row(Entry entry) {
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
    page.leaf("td", recovery == null ? "–" : NumberText.duration(recovery));
    page.open("td", "class", "links").link("files", "/files/" + address).text(" ");
    page.link("zip", "/archive/" + address + ".zip").close().close();
  }

  private void pagination(int found) {
    page.open("p", "class", "facts");
    if (pageNumber > 1) {
      page.open("span").link("Newer", pageUrl(pageNumber - 1)).close();
    }
    if (pageNumber * PER_PAGE < found) {
      page.open("span").link("Older", pageUrl(pageNumber + 1)).close();
    }
    page.close();
  }

  private String pageUrl(int targetPage) {
    return "/?q=%s&verdict=%s&page=%s"
        .formatted(MarkupWriter.urlEncode(searchText), MarkupWriter.urlEncode(verdict), targetPage);
  }
}
