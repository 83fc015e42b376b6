package dev.faultline.results.compare;

import static dev.faultline.results.compare.SystemStatistics.MAIN_PHASE;
import static dev.faultline.results.compare.SystemStatistics.NOT_STARTED;
import static dev.faultline.results.compare.SystemStatistics.OUTSIDE_FAULTS;
import static java.util.stream.Collectors.joining;

import dev.faultline.results.compare.Latencies.Quantiles;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import dev.faultline.results.compare.SystemComparison.Setting;
import dev.faultline.results.compare.SystemStatistics.CheckRow;
import dev.faultline.results.compare.SystemStatistics.ConditionRow;
import dev.faultline.results.compare.SystemStatistics.RecoveryRow;
import dev.faultline.results.compare.SystemStatistics.RunRow;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SideBySide;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the table that shows the statistics of all compared systems side by side. */
final class ComparisonTable {

  private static final String NOTHING = "–";
  private static final String NOT_REPORTED = "not reported";
  private static final int MAX_ERRORS = 3;
  private static final int LONGEST_TEXT = 240;
  private static final List<String> WORST_FIRST =
      List.of("INVALID", "UNKNOWN", NOT_STARTED, "VALID");

  private final SystemComparison comparison;
  private final List<SystemStatistics> systems;
  private final SideBySide<SystemStatistics> table;

  private ComparisonTable(SystemComparison comparison) {
    this.comparison = comparison;
    this.systems = comparison.systems();
    this.table = new SideBySide<>(systems, SystemStatistics::description);
  }

  static SideBySide<SystemStatistics> of(SystemComparison comparison) {
    ComparisonTable rows = new ComparisonTable(comparison);
    rows.verdicts();
    rows.operations();
    rows.latencies();
    rows.slowdowns();
    rows.figures();
    rows.faults();
    rows.servers();
    rows.settings(false);
    rows.during();
    rows.settings(true);
    rows.runs();
    return rows.table;
  }

  /** Truncates a long text. */
  static String cut(String text) {
    return text.length() > LONGEST_TEXT ? text.substring(0, LONGEST_TEXT) + "…" : text;
  }

  private void verdicts() {
    table.section("rounds by verdict");
    table.row("overall", system -> verdicts(system::runsWith));
    if (systems.stream().anyMatch(system -> !firstReason(system).isEmpty())) {
      table.row("reason", ComparisonTable::firstReason);
    }
    for (String checker : all(system -> system.checks().stream().map(CheckRow::checker).toList())) {
      table.row(
          checker.equals("logs") ? "logs, invariants" : checker,
          system ->
              system.checks().stream()
                  .filter(check -> check.checker().equals(checker))
                  .map(check -> verdicts(verdict -> check.verdicts().getOrDefault(verdict, 0)))
                  .findFirst()
                  .orElse(NOTHING));
    }
  }

  /** Formats verdict counts, worst first: {@code INVALID 1, VALID 2}. */
  private static String verdicts(ToIntFunction<String> runsWith) {
    return WORST_FIRST.stream()
        .filter(verdict -> runsWith.applyAsInt(verdict) > 0)
        .map(verdict -> verdict + " " + runsWith.applyAsInt(verdict))
        .collect(joining(", "));
  }

  /**
   * Returns the reason of the first run that was inconclusive or did not start, or an empty string
   * if there is none.
   */
  private static String firstReason(SystemStatistics system) {
    return system.runs().stream()
        .filter(run -> run.verdict().equals("UNKNOWN") || run.verdict().equals(NOT_STARTED))
        .map(RunRow::reason)
        .filter(Objects::nonNull)
        .findFirst()
        .map(ComparisonTable::cut)
        .orElse("");
  }

  private void operations() {
    table.section("operations; rates are the median (min–max) of all rounds");
    figure("outcomes", system -> system.allOperations().words());
    figure("ok per second", system -> throughput(system, MAIN_PHASE));
    figure("  without faults", system -> throughput(system, OUTSIDE_FAULTS));
    figure("failed with", system -> errors(system.errors(), true));
    figure("unknown after", system -> errors(system.errors(), false));
  }

  private static String throughput(SystemStatistics system, String condition) {
    return words(system.condition(condition).map(ConditionRow::okPerSecond).orElse(null));
  }

  /** Formats the most frequent errors: {@code not-leader 12, timeout 3}. */
  private static String errors(List<ErrorCount> errors, boolean definite) {
    List<ErrorCount> shown = errors.stream().filter(e -> e.definite() == definite).toList();
    int left = shown.size() - MAX_ERRORS;
    return shown.isEmpty()
        ? "none"
        : shown.stream()
                .limit(MAX_ERRORS)
                .map(error -> error.code() + " " + NumberText.count(error.count()))
                .collect(joining(", "))
            + (left > 0 ? ", … " + left + " more" : "");
  }

  private void latencies() {
    table.section("latency of successful operations in ms: p50 / p99 / max");
    functions().forEach(f -> latency(f, f, MAIN_PHASE, ConditionRow::raw));
    table.section("latency in ms, corrected for coordinated omission: p50 / p99 / max", false);
    functions().forEach(f -> latency(f, f, MAIN_PHASE, ConditionRow::corrected));
  }

  private void latency(
      String label, String f, String condition, Function<ConditionRow, Quantiles> quantiles) {
    figure(
        label,
        system ->
            system
                .function(f, condition)
                .filter(row -> row.raw().count() > 0)
                .map(row -> millis(quantiles.apply(row)))
                .orElse("none succeeded"));
  }

  private static String millis(Quantiles quantiles) {
    return ScreenText.unbroken(
        Stream.of(quantiles.p50Nanos(), quantiles.p99Nanos(), quantiles.maxNanos())
            .map(nanos -> NumberText.rounded(nanos / 1e6))
            .collect(joining(" / ")));
  }

  private void slowdowns() {
    if (comparison.slowdowns().stream().anyMatch(one -> one.rounds() > 0)) {
      factors(
          "slowdown relative to ",
          comparison.slowdowns(),
          of -> of.equals(Slowdown.THROUGHPUT) ? of : of + " latency");
    }
  }

  private void figures() {
    if (!comparison.figures().isEmpty()) {
      factors("ratio to ", comparison.figures(), of -> RunFigure.of(of).label());
    }
  }

  private void factors(String what, List<Slowdown> factors, UnaryOperator<String> label) {
    table.section(what + systems.getFirst().system() + " (confidence interval)");
    factors.stream()
        .map(Slowdown::of)
        .distinct()
        .forEach(of ->
            figure(
                label.apply(of),
                system ->
                    factors.stream()
                        .filter(one -> one.system().equals(system.system()) && one.of().equals(of))
                        .map(Slowdown::toString)
                        .findFirst()
                        .orElse("1")));
  }

  private void faults() {
    table.section("availability during faults (operations that got a response)");
    kinds().forEach(kind -> figure(kind, system -> answered(system, kind)));
    recovery("first success after a fault: median (min–max)", row -> row.afterEnd().toString());
    recovery("longest outage", row -> longest(row.outage()));
  }

  private void recovery(String title, Function<RecoveryRow, String> cell) {
    table.section(title);
    for (String kind : kinds()) {
      figure(kind, system -> system.recoveryFrom(kind).map(cell).orElse("no such fault"));
    }
  }

  /**
   * Formats the percentage of operations that got a response. It rounds down, so 100% means all of
   * them.
   */
  private static String answered(SystemStatistics system, String kind) {
    return system
        .condition(kind)
        .filter(row -> row.total() > 0)
        .map(row ->
            String.format(
                Locale.ROOT, "%.1f%%", Math.floor(1000.0 * row.answered() / row.total()) / 10))
        .orElse(NOTHING);
  }

  private void servers() {
    table.section("servers, per run");
    figure("leader changes", system -> words(system.leaderChanges()));
    metric("peak memory", system -> system.metrics().memoryBytes(), NumberText::bytes);
    metric("CPU time", mean(ServerMetrics::processorNanos), NumberText::duration);
    metric("log bytes written", mean(ServerMetrics::writtenBytes), NumberText::bytes);
    metric("fsyncs", mean(ServerMetrics::fsyncs), NumberText::count);
    metric("fsync p99", system -> system.metrics().walFsyncP99(), Object::toString);
  }

  private static Function<SystemStatistics, @Nullable Long> mean(
      Function<ServerMetrics, @Nullable Long> sum) {
    return system -> {
      Long all = sum.apply(system.metrics());
      int runs = system.runs().size() - system.runsWith(NOT_STARTED);
      return all == null || runs == 0 ? null : all / runs;
    };
  }

  /** Adds a row for a server metric, if any system reports it. */
  private <F> void metric(
      String label, Function<SystemStatistics, @Nullable F> figure, Function<F, String> words) {
    if (systems.stream().anyMatch(system -> figure.apply(system) != null)) {
      figure(
          label,
          system -> {
            F value = figure.apply(system);
            return value == null ? NOT_REPORTED : words.apply(value);
          });
    }
  }

  private void settings(boolean same) {
    table.section(same ? "common settings" : "settings that differ", !same);
    for (Setting setting : comparison.settings()) {
      if (setting.differs() != same) {
        table.row(
            setting.name(),
            system ->
                setting
                    .values()
                    .getOrDefault(system.system(), NOT_REPORTED)
                    .replace(SystemComparison.NOT_TOLD, NOT_REPORTED));
      }
    }
  }

  private void during() {
    table.section("successful operations per second, by phase or fault", false);
    all(system -> system.conditions().stream().map(ConditionRow::condition).toList())
        .forEach(condition -> figure(condition, system -> throughput(system, condition)));
    table.section("latency in ms during faults: p50 / p99 / max", false);
    latenciesDuringFaults(ConditionRow::raw);
    table.section("latency in ms during faults, corrected for coordinated omission", false);
    latenciesDuringFaults(ConditionRow::corrected);
  }

  private void latenciesDuringFaults(Function<ConditionRow, Quantiles> quantiles) {
    for (String f : functions()) {
      kinds().forEach(kind -> latency(f + ", " + kind, f, kind, quantiles));
    }
  }

  private void runs() {
    table.section("runs", false);
    for (Integer round :
        new TreeSet<>(all(system -> system.runs().stream().map(RunRow::round).toList()))) {
      table.row(
          "round " + round,
          system ->
              system.runs().stream()
                  .filter(run -> run.round() == round)
                  .map(ComparisonTable::run)
                  .findFirst()
                  .orElse(NOTHING));
    }
  }

  private static String run(RunRow run) {
    return run.verdict()
        + (run.reason() == null ? "" : ": " + cut(run.reason()))
        + (run.seed() == null ? "" : ", seed " + run.seed())
        + (run.directory() == null ? "" : ", " + run.directory());
  }

  /** Adds a row, which shows a dash for any system whose runs all failed to start. */
  private void figure(String label, Function<SystemStatistics, String> cell) {
    table.row(
        label,
        system ->
            system.runsWith(NOT_STARTED) == system.runs().size() ? NOTHING : cell.apply(system));
  }

  private Set<String> functions() {
    return all(system -> system.functions().keySet());
  }

  private Set<String> kinds() {
    return all(system -> system.recovery().stream().map(row -> row.fault()).toList());
  }

  private <N> Set<N> all(Function<SystemStatistics, Collection<N>> names) {
    Set<N> all = new LinkedHashSet<>();
    systems.forEach(system -> all.addAll(names.apply(system)));
    return all;
  }

  private static String longest(TimeSpread times) {
    Long max = times.maxNanos();
    return max == null ? NOTHING : NumberText.duration(max);
  }

  private static String words(@Nullable Object figure) {
    return figure == null ? NOTHING : figure.toString();
  }
}
