package dev.faultline.results.campaign;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.faultline.results.text.MarkdownDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A Markdown table of a campaign's verdicts. It has a row for each system, with its version and
 * faults, and a column for each workload.
 */
public record VerdictTable(Campaign campaign) {

  private static final List<String> HEADER = List.of("system", "version", "cluster", "faults");
  private static final String MARKER = "<!-- Written by faultline campaign table. -->";
  private static final String EMPTY_CELL = "–";

  @Override
  public String toString() {
    List<String> workloads =
        campaign.cells().stream().map(CampaignCell::workload).distinct().toList();
    Map<List<String>, List<CampaignCell>> cellsByRow =
        campaign.cells().stream()
            .collect(groupingBy(VerdictTable::rowKey, LinkedHashMap::new, toList()));
    List<List<String>> rows = new ArrayList<>();
    cellsByRow.forEach((rowKey, cells) -> {
      List<String> row = new ArrayList<>(rowKey);
      row.add(1, formatSystemVersions(cells));
      for (String workload : workloads) {
        row.add(verdict(cells.stream().filter(cell -> cell.workload().equals(workload)).toList()));
      }
      rows.add(row);
    });
    List<String> head = new ArrayList<>(HEADER);
    head.addAll(workloads);
    return MarkdownDocument.tableOf(head, rows);
  }

  private static List<String> rowKey(CampaignCell cell) {
    String arguments = cell.options().get("arguments");
    return List.of(
        cell.describeSystem() + (arguments == null ? "" : ", " + arguments),
        cell.cluster(),
        cell.describeFaults());
  }

  private static String formatSystemVersions(List<CampaignCell> cells) {
    String versionText =
        Campaign.outcomes(cells).stream()
            .map(RunOutcome::systemVersion)
            .filter(Objects::nonNull)
            .distinct()
            .collect(joining(", "));
    return versionText.isEmpty() ? EMPTY_CELL : versionText;
  }

  /** Returns the worst verdict of the cells' runs: INVALID, then any other that did not pass. */
  private static String verdict(List<CampaignCell> cells) {
    List<RunOutcome> outcomes = Campaign.outcomes(cells);
    return outcomes.isEmpty()
        ? EMPTY_CELL
        : outcomes.stream()
            .filter(RunOutcome::failed)
            .findFirst()
            .or(() -> outcomes.stream().filter(outcome -> !outcome.passed()).findFirst())
            .orElse(outcomes.getFirst())
            .verdict();
  }

  /**
   * Returns {@code page} with the last table that this method inserted replaced by this one, or
   * with this one appended if it has none. All other text is kept, and the table uses the page's
   * line ends.
   */
  public String insertInto(String page) {
    String lineEnd = page.contains("\r\n") ? "\r\n" : "\n";
    String marker = MARKER + lineEnd + lineEnd;
    String table = marker + toString().replace("\n", lineEnd);
    int from = page.lastIndexOf(marker);
    if (from < 0) {
      return page.stripTrailing() + lineEnd + lineEnd + table;
    }
    int to = from + marker.length();
    while (page.startsWith("|", to)) {
      int next = page.indexOf('\n', to);
      to = next < 0 ? page.length() : next + 1;
    }
    return page.substring(0, from) + table + page.substring(to);
  }
}
