package dev.faultline.results.compare;

import static dev.faultline.results.compare.SystemStatistics.MAIN_PHASE;
import static dev.faultline.results.compare.SystemStatistics.NOT_STARTED;
import static dev.faultline.results.compare.SystemStatistics.OUTSIDE_FAULTS;
import static java.util.stream.Collectors.joining;

import dev.faultline.checkers.Times;
import dev.faultline.results.compare.Latencies.Quantiles;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import dev.faultline.results.compare.SystemComparison.Setting;
import dev.faultline.results.compare.SystemStatistics.CheckRow;
import dev.faultline.results.compare.SystemStatistics.ConditionRow;
import dev.faultline.results.compare.SystemStatistics.RecoveryRow;
import dev.faultline.results.compare.SystemStatistics.RunRow;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SideBySideTable;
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

  private static final String EMPTY_CELL = "–";
  private static final String NOT_REPORTED = "not reported";
  private static final int MAX_ERRORS = 3;
  private static final int MAX_TEXT_LENGTH = 240;
  private static final List<String> VERDICTS_WORST_FIRST =
      List.of("INVALID", "UNKNOWN", NOT_STARTED, "VALID");

  private final SystemComparison comparison;
  private final List<SystemStatistics> systems;
  private final SideBySideTable<SystemStatistics> table;

  private ComparisonTable(SystemComparison comparison) {
    this.comparison = comparison;
    this.systems = comparison.systems();
    this.table = new SideBySideTable<>(systems, SystemStatistics::system);
  }

  static SideBySideTable<SystemStatistics> of(SystemComparison comparison) {
    ComparisonTable rows = new ComparisonTable(comparison);
    if (comparison.systems().isEmpty()) {
      return rows.table;
    }
    rows.verdicts();
    rows.addOperationsSection();
    rows.addLatencySections();
    rows.addSlowdownSection();
    rows.addSimulatedMetricsSection();
    rows.addFaultSections();
    rows.addServerMetricsSection();
    rows.addSettingsSection(false);
    rows.addPerFaultSections();
    rows.addSettingsSection(true);
    rows.addRunsSection();
    return rows.table;
  }

  /** Truncates a long text. */
  static String truncate(String text) {
    return text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "…" : text;
  }

  /** Adds the section that counts rounds by verdict, overall and for each checker. */
  private void verdicts() {
    table.section("rounds by verdict");
    table.row("overall", system -> verdicts(system::runsWith));
    if (systems.stream().anyMatch(system -> !firstReason(system).isEmpty())) {
      table.row("reason", ComparisonTable::firstReason);
    }
    for (String checker :
        unionOf(system -> system.checks().stream().map(CheckRow::checker).toList())) {
      table.row(
          checker.equals("logs") ? "logs, invariants" : checker,
          system ->
              system.checks().stream()
                  .filter(check -> check.checker().equals(checker))
                  .map(check -> verdicts(verdict -> check.verdicts().getOrDefault(verdict, 0)))
                  .findFirst()
                  .orElse(EMPTY_CELL));
    }
  }

  /** Formats verdict counts, worst first: {@code INVALID 1, VALID 2}. */
  private static String verdicts(ToIntFunction<String> runsWith) {
    return VERDICTS_WORST_FIRST.stream()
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
        .map(ComparisonTable::truncate)
        .orElse("");
  }

  private void addOperationsSection() {
    table.section("operations; rates are the median (min–max) of all rounds");
    addRow(
        "outcomes",
        system ->
            system.allOperations().format().replaceAll(" (?=\\d)", ScreenText.nonBreaking(" ")));
    addRow("ok per second", system -> formatThroughput(system, MAIN_PHASE));
    addRow("  without faults", system -> formatThroughput(system, OUTSIDE_FAULTS));
    addRow("failed with", system -> errors(system.errors(), true));
    addRow("unknown after", system -> errors(system.errors(), false));
  }

  private static String formatThroughput(SystemStatistics system, String phaseOrFault) {
    return textOrEmptyCell(
        system.condition(phaseOrFault).map(ConditionRow::okPerSecond).orElse(null));
  }

  /** Formats the most frequent errors: {@code not-leader 12, timeout 3}. */
  private static String errors(List<ErrorCount> errors, boolean definite) {
    List<ErrorCount> shown = errors.stream().filter(e -> e.definite() == definite).toList();
    int omitted = shown.size() - MAX_ERRORS;
    return shown.isEmpty()
        ? "none"
        : shown.stream()
                .limit(MAX_ERRORS)
                .map(error ->
                    ScreenText.nonBreaking(error.code() + " " + NumberText.count(error.count())))
                .collect(joining(", "))
            + (omitted > 0 ? ", … " + omitted + " more" : "");
  }

  private void addLatencySections() {
    table.section("latency of successful operations in ms: p50 / p99 / max");
    operationNames()
        .forEach(operationName ->
            addLatencyRow(operationName, operationName, MAIN_PHASE, ConditionRow::raw));
    table.section("latency in ms, corrected for coordinated omission: p50 / p99 / max", false);
    operationNames()
        .forEach(operationName ->
            addLatencyRow(operationName, operationName, MAIN_PHASE, ConditionRow::corrected));
  }

  private void addLatencyRow(
      String label,
      String operationName,
      String phaseOrFault,
      Function<ConditionRow, Quantiles> quantiles) {
    addRow(
        label,
        system ->
            system
                .function(operationName, phaseOrFault)
                .filter(row -> row.raw().count() > 0)
                .map(row -> formatMillis(quantiles.apply(row)))
                .orElse("none succeeded"));
  }

  private static String formatMillis(Quantiles quantiles) {
    return ScreenText.nonBreaking(
        Stream.of(quantiles.p50Nanos(), quantiles.p99Nanos(), quantiles.maxNanos())
            .map(nanos -> NumberText.rounded(nanos / 1e6))
            .collect(joining(" / ")));
  }

  private void addSlowdownSection() {
    if (comparison.slowdowns().stream().anyMatch(slowdown -> slowdown.rounds() > 0)) {
      addRatioSection(
          "speed relative to ",
          comparison.slowdowns(),
          Slowdown::describeSpeed,
          metric -> metric.equals(Slowdown.THROUGHPUT) ? metric : metric + " latency");
    }
  }

  private void addSimulatedMetricsSection() {
    if (!comparison.metricRatios().isEmpty()) {
      addRatioSection(
          "ratio to ",
          comparison.metricRatios(),
          Slowdown::toString,
          metric -> RunMetric.of(metric).label());
    }
  }

  private void addRatioSection(
      String titlePrefix,
      List<Slowdown> factors,
      Function<Slowdown, String> format,
      UnaryOperator<String> labelOfMetric) {
    table.section(titlePrefix + systems.getFirst().system() + " (confidence interval)");
    factors.stream()
        .map(Slowdown::metric)
        .distinct()
        .forEach(metric ->
            addRow(
                labelOfMetric.apply(metric),
                system ->
                    factors.stream()
                        .filter(slowdown ->
                            slowdown.system().equals(system.system())
                                && slowdown.metric().equals(metric))
                        .map(format)
                        .findFirst()
                        .orElse("baseline")));
  }

  private void addFaultSections() {
    table.section("availability during faults (operations that got a response)");
    faultKinds().forEach(kind -> addRow(kind, system -> responseRate(system, kind)));
    addRecoverySection(
        "first success after a fault: median (min–max)", row -> row.afterEnd().toString());
    addRecoverySection("longest outage", row -> formatMax(row.outage()));
  }

  private void addRecoverySection(String title, Function<RecoveryRow, String> cellText) {
    table.section(title);
    for (String kind : faultKinds()) {
      addRow(kind, system -> system.recoveryFrom(kind).map(cellText).orElse("no such fault"));
    }
  }

  /**
   * Formats the percentage of operations that got a response. It rounds down, so 100% means all of
   * them.
   */
  private static String responseRate(SystemStatistics system, String kind) {
    return system
        .condition(kind)
        .filter(row -> row.total() > 0)
        .map(row ->
            String.format(
                Locale.ROOT, "%.1f%%", Math.floor(1000.0 * row.answered() / row.total()) / 10))
        .orElse(EMPTY_CELL);
  }

  private void addServerMetricsSection() {
    table.section("servers, per run");
    addRow("leader changes", system -> textOrEmptyCell(system.leaderChanges()));
    addServerMetricRow("peak memory", system -> system.metrics().memoryBytes(), NumberText::bytes);
    addServerMetricRow("CPU time", meanPerRun(ServerMetrics::processorNanos), Times::duration);
    addServerMetricRow(
        "log bytes written", meanPerRun(ServerMetrics::writtenBytes), NumberText::bytes);
    addServerMetricRow("fsyncs", meanPerRun(ServerMetrics::fsyncs), NumberText::count);
    addServerMetricRow("fsync p99", system -> system.metrics().walFsyncP99(), Object::toString);
  }

  private static Function<SystemStatistics, @Nullable Long> meanPerRun(
      Function<ServerMetrics, @Nullable Long> totalOverRuns) {
    return system -> {
      Long total = totalOverRuns.apply(system.metrics());
      int runs = system.runs().size() - system.runsWith(NOT_STARTED);
      return total == null || runs == 0 ? null : total / runs;
    };
  }

  /** Adds a row for a server metric, if any system reports it. */
  private <F> void addServerMetricRow(
      String label,
      Function<SystemStatistics, @Nullable F> extractor,
      Function<F, String> formatter) {
    if (systems.stream().anyMatch(system -> extractor.apply(system) != null)) {
      addRow(
          label,
          system -> {
            F value = extractor.apply(system);
            return value == null ? NOT_REPORTED : formatter.apply(value);
          });
    }
  }

  private void addSettingsSection(boolean showsCommonSettings) {
    table.section(
        showsCommonSettings ? "common settings" : "settings that differ", !showsCommonSettings);
    for (Setting setting : comparison.settings()) {
      if (setting.differs() != showsCommonSettings) {
        table.row(
            setting.name(),
            system ->
                setting
                    .values()
                    .getOrDefault(system.system(), NOT_REPORTED)
                    .replace(SystemComparison.UNREPORTED, NOT_REPORTED));
      }
    }
  }

  private void addPerFaultSections() {
    table.section("successful operations per second, by phase or fault", false);
    unionOf(system -> system.conditions().stream().map(ConditionRow::condition).toList())
        .forEach(
            phaseOrFault -> addRow(phaseOrFault, system -> formatThroughput(system, phaseOrFault)));
    table.section("latency in ms during faults: p50 / p99 / max", false);
    addFaultLatencyRows(ConditionRow::raw);
    table.section("latency in ms during faults, corrected for coordinated omission", false);
    addFaultLatencyRows(ConditionRow::corrected);
  }

  private void addFaultLatencyRows(Function<ConditionRow, Quantiles> quantiles) {
    for (String operationName : operationNames()) {
      faultKinds()
          .forEach(
              kind -> addLatencyRow(operationName + ", " + kind, operationName, kind, quantiles));
    }
  }

  private void addRunsSection() {
    table.section("runs", false);
    for (Integer round :
        new TreeSet<>(unionOf(system -> system.runs().stream().map(RunRow::round).toList()))) {
      table.row(
          "round " + round,
          system ->
              system.runs().stream()
                  .filter(run -> run.round() == round)
                  .map(ComparisonTable::formatRun)
                  .findFirst()
                  .orElse(EMPTY_CELL));
    }
  }

  private static String formatRun(RunRow run) {
    return run.verdict()
        + (run.reason() == null ? "" : ": " + truncate(run.reason()))
        + (run.seed() == null ? "" : ", seed " + run.seed())
        + (run.directory() == null ? "" : ", " + run.directory());
  }

  /** Adds a row, which shows a dash for any system whose runs all failed to start. */
  private void addRow(String label, Function<SystemStatistics, String> cellText) {
    table.row(
        label,
        system ->
            system.runsWith(NOT_STARTED) == system.runs().size()
                ? EMPTY_CELL
                : cellText.apply(system));
  }

  private Set<String> operationNames() {
    return unionOf(system -> system.functions().keySet());
  }

  private Set<String> faultKinds() {
    return unionOf(system -> system.recovery().stream().map(row -> row.fault()).toList());
  }

  private <N> Set<N> unionOf(Function<SystemStatistics, Collection<N>> names) {
    Set<N> all = new LinkedHashSet<>();
    systems.forEach(system -> all.addAll(names.apply(system)));
    return all;
  }

  private static String formatMax(TimeSpread times) {
    Long max = times.maxNanos();
    return max == null ? EMPTY_CELL : Times.duration(max);
  }

  private static String textOrEmptyCell(@Nullable Object value) {
    return value == null ? EMPTY_CELL : value.toString();
  }
}
