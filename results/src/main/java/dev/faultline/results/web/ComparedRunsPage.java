package dev.faultline.results.web;

import dev.faultline.checkers.Times;
import dev.faultline.results.FaultAvailability;
import dev.faultline.results.RunSummary;
import dev.faultline.results.page.HtmlPage;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.web.RunIndex.Entry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Renders a few runs side by side, and highlights the rows in which they differ. */
final class ComparedRunsPage {

  private final List<Entry> runs;
  private final HtmlPage page = new HtmlPage("Runs side by side");

  ComparedRunsPage(List<Entry> runs) {
    this.runs = runs;
  }

  String render() {
    page.open("p").link("All runs", "/").close();
    page.leaf("h1", "Runs side by side");
    if (runs.size() < 2) {
      page.leaf("p", "Select at least two runs in the list of all runs.");
      return page.document();
    }
    page.note("Rows in which the runs differ are bold.");
    page.open("div", "class", "wide").open("table", "class", "compared");
    page.open("tr").leaf("th", "");
    for (Entry run : runs) {
      String name = run.path().substring(run.path().lastIndexOf('/') + 1);
      String address = "/files/" + MarkupWriter.urlEncode(run.path()) + "/report.html";
      page.open("th").link(name, address).close();
    }
    page.close();
    addRows();
    return page.document();
  }

  private void addRowUnlessEmpty(String label, Function<RunSummary, String> cell) {
    List<String> cells = runs.stream().map(Entry::summary).map(cell).toList();
    if (cells.stream().allMatch(String::isEmpty)) {
      return;
    }
    page.open("tr", "class", cells.stream().distinct().count() > 1 ? "differs" : "same");
    page.leaf("th", label, "scope", "row");
    cells.forEach(text -> page.leaf("td", text));
    page.close();
  }

  private void addRows() {
    addRowUnlessEmpty("verdict", RunSummary::verdict);
    addRowUnlessEmpty("reason", run -> run.reason() == null ? "" : run.reason());
    addRowUnlessEmpty("system", RunSummary::describeSystem);
    addRowUnlessEmpty(
        "injected bug",
        run -> run.deployment().deviation() == null ? "" : run.deployment().deviation());
    addRowUnlessEmpty("nodes", run -> Integer.toString(run.deployment().nodes().size()));
    addRowUnlessEmpty("workload", RunSummary::workload);
    addRowUnlessEmpty("faults", run -> String.join(", ", run.faults()));
    addRowUnlessEmpty("seed", RunSummary::seed);
    addRowUnlessEmpty("duration", run -> Times.duration(run.durationNanos()));
    addRowUnlessEmpty(
        "operations ok", run -> NumberText.count(run.measurements().operations().ok()));
    addRowUnlessEmpty("failed", run -> NumberText.count(run.measurements().operations().fail()));
    addRowUnlessEmpty("unknown", run -> NumberText.count(run.measurements().operations().info()));
    addRowUnlessEmpty(
        "leader changes",
        run ->
            run.measurements().leaderChanges() == null
                ? "–"
                : "" + run.measurements().leaderChanges());
    addRowUnlessEmpty("recovery", run -> durationOrDash(run.measurements().recoveryNanos()));
    Set<String> kinds = new LinkedHashSet<>();
    runs.forEach(run -> run.summary().availability().forEach(fault -> kinds.add(fault.fault())));
    for (String kind : kinds) {
      addRowUnlessEmpty(
          "first success after " + kind,
          run ->
              run.availability().stream()
                  .filter(fault -> fault.fault().equals(kind))
                  .findFirst()
                  .map(FaultAvailability::firstSuccessMedianNanos)
                  .map(Times::duration)
                  .orElse("–"));
    }
    addRowUnlessEmpty(
        "scheduling lag", run -> durationOrDash(run.harness().loopLatenessMaxNanos()));
    addRowUnlessEmpty("Faultline version", RunSummary::faultlineVersion);
  }

  private static String durationOrDash(@Nullable Long nanos) {
    return nanos == null ? "–" : Times.duration(nanos);
  }
}
