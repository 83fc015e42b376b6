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
  private final String words;
  private final String verdict;
  private final int number;
  private final HtmlPage page = new HtmlPage("Results");

  IndexPage(Content content, Query query) {
    this.content = content;
    this.words = query.one("q");
    this.verdict = query.one("verdict");
    this.number =
        query.one("page").matches("\\d{1,6}")
            ? Math.max(1, Integer.parseInt(query.one("page")))
            : 1;
  }

  String render() {
    List<Entry> found = content.runs().stream().filter(this::isWanted).toList();
    page.leaf("h1", "Results");
    overviews("Campaigns", content.campaigns(), "campaign.html");
    overviews("Comparisons", content.comparisons(), "compare.html");
    page.open("section").leaf("h2", "Runs");
    filter(found.size());
    if (found.isEmpty()) {
      page.remark("No run matches.");
    } else {
      table(found);
      pages(found.size());
    }
    if (content.unreadable() > 0) {
      String analyze = ShellCommand.of(List.of("analyze", "DIRECTORY"));
      page.remark(
          NumberText.count(content.unreadable(), "run")
              + " without a summary: still running, killed, or written by another version of"
              + " Faultline. Use '%s' to check a recorded history.".formatted(analyze));
    }
    return page.close().document();
  }

  private boolean isWanted(Entry run) {
    String text = (run.path() + " " + text(run.summary())).toLowerCase(Locale.ROOT);
    return (verdict.isEmpty() || run.summary().verdict().equals(verdict))
        && Arrays.stream(words.toLowerCase(Locale.ROOT).split("\\s+")).allMatch(text::contains);
  }

  private static String text(RunSummary run) {
    return String.join(
        " ",
        run.name(),
        run.describeSystem(),
        run.workload(),
        run.seed(),
        String.join(" ", run.faults()),
        String.valueOf(run.deviation()),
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
          "/files/" + MarkupWriter.address(overview.path()) + "/" + file);
      page.close().leaf("td", overview.sentence()).close();
    }
    page.close().close().close();
  }

  private void filter(int found) {
    page.open("form", "class", "filter", "action", "/");
    page.open("label").text("Search ");
    page.empty("input", "name", "q", "value", words, "type", "search");
    page.attributes("placeholder", "system, workload, fault, seed, reason");
    page.close().open("label").text("Verdict ").open("select", "name", "verdict");
    for (String word : List.of("", "INVALID", "UNKNOWN", "VALID")) {
      page.open("option", "value", word);
      if (word.equals(verdict)) {
        page.attributes("selected", "selected");
      }
      page.text(word.isEmpty() ? "any" : word).close();
    }
    page.close().close().leaf("button", "Filter");
    String all = NumberText.count(content.runs().size(), "run");
    String shown = found == content.runs().size() ? all : NumberText.count(found) + " of " + all;
    page.leaf("span", shown, "class", "soft");
    page.close();
  }

  private void table(List<Entry> found) {
    int from = Math.min(found.size(), (number - 1) * PER_PAGE);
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
    page.empty("input", "type", "checkbox", "name", "run", "value", entry.path());
    page.attributes("aria-label", "compare " + entry.path());
    page.close().open("td");
    page.verdict(run.verdict());
    page.close().open("td");
    String address = MarkupWriter.address(entry.path());
    page.link(run.name(), "/files/" + address + "/report.html");
    String second = run.started().toString().replaceAll("\\..*|Z$", "").replace('T', ' ');
    page.leaf("small", second + ", seed " + run.seed());
    int runs = entry.path().lastIndexOf("/runs/");
    if (runs > 0) {
      page.leaf("small", "part of " + entry.path().substring(0, runs));
    }
    if (run.reason() != null) {
      page.leaf("small", run.reason(), "class", "reason", "title", run.reason());
    }
    page.close();
    String broken = run.deviation() == null ? "" : ", with injected bug " + run.deviation();
    page.leaf("td", run.describeSystem() + broken);
    page.leaf("td", run.faults().isEmpty() ? "none" : String.join(", ", run.faults()));
    page.leaf("td", NumberText.count(run.operations().total()));
    Long recovery = run.recoveryNanos();
    page.leaf("td", recovery == null ? "–" : NumberText.duration(recovery));
    page.open("td", "class", "links").link("files", "/files/" + address).text(" ");
    page.link("zip", "/archive/" + address + ".zip").close().close();
  }

  private void pages(int found) {
    page.open("p", "class", "facts");
    if (number > 1) {
      page.open("span").link("Newer", address(number - 1)).close();
    }
    if (number * PER_PAGE < found) {
      page.open("span").link("Older", address(number + 1)).close();
    }
    page.close();
  }

  private String address(int other) {
    return "/?q=%s&verdict=%s&page=%s"
        .formatted(MarkupWriter.address(words), MarkupWriter.address(verdict), other);
  }
}
