package dev.faultline.lab;

import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.results.text.MarkdownDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The contribution of each part of the planner to the benchmark's hunts. Parts are drawn at random,
 * so comparing the runs of one hunt measures all of them at once.
 */
final class PartTable {

  private static final class Totals {
    long runs;
    final Set<String> bugs = new TreeSet<>();

    // Sums over the bugs that were shown, so that a frequent bug counts no more than a rare one.
    double failureShares;
    double costShares;
  }

  private final Map<String, Totals> byPart = new TreeMap<>();

  /** Adds the runs of one hunt for {@code bugs}. */
  void add(String program, List<BenchmarkBug> bugs, List<RunIndex.Line> runs) {
    for (String part : runs.stream().flatMap(run -> parts(run).stream()).distinct().toList()) {
      List<RunIndex.Line> withPart =
          runs.stream().filter(run -> parts(run).contains(part)).toList();
      Totals totals = byPart.computeIfAbsent(part, _ -> new Totals());
      totals.runs += withPart.size();
      for (BenchmarkBug bug : bugs) {
        long failures = failures(runs, bug);
        long failuresWithPart = failures(withPart, bug);
        if (failures > 0) {
          totals.failureShares += (double) failuresWithPart / failures;
          totals.costShares += (double) cost(withPart) / cost(runs);
        }
        if (failuresWithPart > 0) {
          totals.bugs.add(program + "/" + bug.name());
        }
      }
    }
  }

  /**
   * A part's yield is its share of the runs that showed a bug, divided by its share of the cost.
   */
  String toMarkdown() {
    List<List<String>> rows = new ArrayList<>();
    byPart.forEach((part, totals) ->
        rows.add(
            List.of(
                part,
                Long.toString(totals.runs),
                Integer.toString(totals.bugs.size()),
                totals.costShares > 0
                    ? String.format(Locale.ROOT, "%.1f", totals.failureShares / totals.costShares)
                    : "")));
    return MarkdownDocument.tableOf(List.of("Part", "Runs", "Bugs", "Yield"), rows);
  }

  private static List<String> parts(RunIndex.Line run) {
    return Objects.requireNonNullElse(run.parts(), List.of());
  }

  private static long cost(List<RunIndex.Line> runs) {
    return runs.stream().mapToLong(run -> Objects.requireNonNullElse(run.cost(), 0L)).sum();
  }

  private static long failures(List<RunIndex.Line> runs, BenchmarkBug bug) {
    return runs.stream()
        .filter(run -> run.violations() != null && run.violations().stream().anyMatch(bug::causes))
        .count();
  }
}
