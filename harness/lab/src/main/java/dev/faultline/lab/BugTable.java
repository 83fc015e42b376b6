package dev.faultline.lab;

import dev.faultline.results.text.MarkdownDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The benchmark's results, with a row for each bug and a column for each search. */
final class BugTable {
  private final List<Entry> entries = new ArrayList<>();

  private record Entry(String search, BenchmarkProgram program, HuntScore score) {
    Stream<Trial> trials() {
      return isControl()
          ? Stream.empty()
          : score.bugs().stream().map(bug -> new Trial(program.name() + "/" + bug, bug, score));
    }

    /** Returns whether the hunted build is the fixed one, or a harmless mutant. */
    boolean isControl() {
      return program.bugs().stream()
          .filter(bug -> score.bugs().contains(bug.name()))
          .allMatch(program::isHarmless);
    }

    /** A fixed release may have real bugs that are not listed, so only the listed kinds count. */
    boolean isFalseAlarm(String kind) {
      return score.bugs().isEmpty() && program.bugs().stream().anyMatch(bug -> bug.causes(kind));
    }

    long falseAlarms() {
      return score.otherFindings().stream().filter(this::isFalseAlarm).count()
          + reportedHarmlessMutants().count();
    }

    Stream<String> reportedHarmlessMutants() {
      return isControl() ? score.reported().keySet().stream() : Stream.empty();
    }
  }

  /** One bug in one hunt. */
  private record Trial(String row, String bug, HuntScore score) {}

  void add(String search, BenchmarkProgram program, HuntScore score) {
    entries.add(new Entry(search, program, score));
  }

  boolean hasFalseAlarm() {
    return entries.stream().anyMatch(entry -> entry.falseAlarms() > 0);
  }

  String toMarkdown() {
    List<List<String>> rows = new ArrayList<>();
    for (String name : trials(entries).stream().map(Trial::row).distinct().toList()) {
      rows.add(
          row(
              name,
              column ->
                  describe(
                      trials(column).stream().filter(trial -> trial.row.equals(name)).toList())));
    }
    rows.add(row("Reached", column -> share(trials(column), HuntScore::reached)));
    rows.add(row("Triggered", column -> share(trials(column), HuntScore::triggered)));
    rows.add(row("Reported", column -> share(trials(column), HuntScore::reported)));
    rows.add(row("Mean CPU time", column -> meanTime(trials(column))));
    rows.add(
        row(
            "Control runs",
            column ->
                Long.toString(
                    column.stream()
                        .filter(Entry::isControl)
                        .map(Entry::score)
                        .mapToLong(HuntScore::runs)
                        .sum())));
    rows.add(
        row(
            "False alarms",
            column -> Long.toString(column.stream().mapToLong(Entry::falseAlarms).sum())));
    return MarkdownDocument.tableOf(row("Bug", column -> column.getFirst().search), rows);
  }

  /** Lists the violations that no row accounts for. */
  List<String> otherFindings() {
    return entries.stream()
        .flatMap(entry ->
            Stream.concat(
                entry
                    .reportedHarmlessMutants()
                    .map(name -> "FALSE ALARM in " + entry.program.name() + "/" + name),
                entry.score.otherFindings().stream()
                    .map(kind ->
                        "%s in %s: %s"
                            .formatted(
                                entry.isFalseAlarm(kind) ? "FALSE ALARM" : "other finding",
                                entry.program.name(),
                                kind))))
        .distinct()
        .toList();
  }

  private List<String> row(String label, Function<List<Entry>, String> cell) {
    Map<String, List<Entry>> columns =
        entries.stream()
            .collect(Collectors.groupingBy(Entry::search, LinkedHashMap::new, Collectors.toList()));
    return Stream.concat(Stream.of(label), columns.values().stream().map(cell)).toList();
  }

  private static List<Trial> trials(List<Entry> column) {
    return column.stream().flatMap(Entry::trials).toList();
  }

  private static String describe(List<Trial> seeds) {
    long reported = count(seeds, HuntScore::reported);
    if (reported > 0) {
      return meanTime(seeds)
          + (reported == seeds.size() ? "" : ", " + share(seeds, HuntScore::reported));
    }
    if (count(seeds, HuntScore::triggered) > 0) {
      return "triggered";
    }
    return count(seeds, HuntScore::reached) > 0 ? "reached" : "missed";
  }

  private static long count(List<Trial> trials, Function<HuntScore, Map<String, Double>> stage) {
    return trials.stream().filter(trial -> stage.apply(trial.score).containsKey(trial.bug)).count();
  }

  private static String share(List<Trial> trials, Function<HuntScore, Map<String, Double>> stage) {
    return count(trials, stage) + " of " + trials.size();
  }

  /** Returns the geometric mean. */
  private static String meanTime(List<Trial> trials) {
    double meanLog =
        trials.stream()
            .mapToDouble(trial -> Math.log(trial.score.timeToReport(trial.bug)))
            .average()
            .orElseThrow();
    return Math.round(Math.exp(meanLog)) + " s";
  }
}
