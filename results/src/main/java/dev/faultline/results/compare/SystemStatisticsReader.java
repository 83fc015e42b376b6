package dev.faultline.results.compare;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Verdict;
import dev.faultline.results.RunSummary;
import dev.faultline.results.compare.ComparedRun.Checked;
import dev.faultline.results.compare.ComparedRun.NotStarted;
import dev.faultline.results.compare.RunStatistics.ConditionStatistics;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import dev.faultline.results.compare.RunStatistics.FaultRecovery;
import dev.faultline.results.compare.SystemStatistics.CheckRow;
import dev.faultline.results.compare.SystemStatistics.ConditionRow;
import dev.faultline.results.compare.SystemStatistics.Counterexample;
import dev.faultline.results.compare.SystemStatistics.RecoveryRow;
import dev.faultline.results.compare.SystemStatistics.RunRow;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Computes {@link SystemStatistics} from the rounds of one system. */
final class SystemStatisticsReader {

  private SystemStatisticsReader() {}

  /**
   * Returns the statistics of {@code system}. Timings use only the runs that are valid for
   * comparing speed.
   */
  static SystemStatistics read(
      String system, List<ComparedRun> rounds, OverloadedRoundFilter roundFilter) {
    List<ComparedRun> runs =
        rounds.stream().sorted(Comparator.comparingInt(ComparedRun::round)).toList();
    List<Checked> checkedRuns =
        runs.stream().filter(Checked.class::isInstance).map(Checked.class::cast).toList();
    List<RunStatistics> usableStatistics =
        roundFilter.usableRuns(runs).stream().map(Checked::statistics).toList();
    Map<String, OutcomeCounts> operations = new LinkedHashMap<>();
    checkedRuns.forEach(run ->
        run.statistics()
            .operations()
            .forEach((f, counts) -> operations.merge(f, counts, OutcomeCounts::plus)));
    Map<String, List<ConditionRow>> functions = new LinkedHashMap<>();
    usableStatistics.stream()
        .flatMap(run -> run.functions().keySet().stream())
        .distinct()
        .forEach(
            f -> functions.put(f, conditions(usableStatistics, run -> run.functions().get(f))));
    return new SystemStatistics(
        system,
        checkedRuns.stream()
            .map(run -> run.summary().describeSystemAs(system))
            .findFirst()
            .orElse(system),
        runs.stream().map(SystemStatisticsReader::toRow).toList(),
        countVerdictsByChecker(checkedRuns),
        firstCounterexample(checkedRuns),
        operations,
        conditions(usableStatistics, RunStatistics::conditions),
        recoveryRowsByFaultKind(usableStatistics),
        Spread.of(
            checkedRuns.stream()
                .map(run -> run.statistics().leaderChanges())
                .filter(Objects::nonNull)
                .map(Integer::doubleValue)
                .toList()),
        ErrorCount.sum(
            checkedRuns.stream().flatMap(run -> run.statistics().errors().stream()).toList()),
        ServerMetrics.of(checkedRuns.stream().map(Checked::metrics).toList(), Long::sum),
        List.of(),
        functions);
  }

  private static RunRow toRow(ComparedRun run) {
    return switch (run) {
      case Checked result -> {
        RunSummary summary = result.summary();
        yield new RunRow(
            result.round(),
            summary.verdict(),
            summary.reason(),
            summary.seed(),
            result.directory().toString());
      }
      case NotStarted result ->
          new RunRow(result.round(), SystemStatistics.NOT_STARTED, result.reason(), null, null);
    };
  }

  private static List<CheckRow> countVerdictsByChecker(List<Checked> checkedRuns) {
    Map<String, Map<String, Integer>> verdicts = new LinkedHashMap<>();
    checkedRuns.stream()
        .flatMap(run -> run.checks().stream())
        .forEach(check ->
            verdicts
                .computeIfAbsent(check.checker(), _ -> new LinkedHashMap<>())
                .merge(check.verdict().word(), 1, Integer::sum));
    return verdicts.entrySet().stream()
        .map(check -> new CheckRow(check.getKey(), check.getValue()))
        .toList();
  }

  private static @Nullable Counterexample firstCounterexample(List<Checked> checkedRuns) {
    for (Checked run : checkedRuns) {
      for (CheckResult check : run.checks()) {
        if (check.verdict() instanceof Verdict.Invalid) {
          String claim =
              check.violations().stream().map(Finding::claim).findFirst().orElse(check.summary());
          return new Counterexample(
              run.round(), check.checker(), claim, run.directory().toString());
        }
      }
    }
    return null;
  }

  /** Returns a row for each condition that occurred in any of {@code runs}. */
  private static List<ConditionRow> conditions(
      List<RunStatistics> runs,
      Function<RunStatistics, @Nullable SequencedMap<String, ConditionStatistics>> conditions) {
    return runs.stream()
        .map(conditions)
        .filter(Objects::nonNull)
        .flatMap(run -> run.entrySet().stream())
        .collect(
            groupingBy(
                Map.Entry::getKey, LinkedHashMap::new, mapping(Map.Entry::getValue, toList())))
        .entrySet()
        .stream()
        .map(condition -> toRow(condition.getKey(), condition.getValue()))
        .toList();
  }

  private static ConditionRow toRow(String condition, List<ConditionStatistics> runs) {
    Latencies latencies =
        Latencies.merged(runs.stream().map(ConditionStatistics::latencies).toList());
    return new ConditionRow(
        condition,
        runs.stream().mapToLong(ConditionStatistics::nanos).sum(),
        Spread.of(
            runs.stream()
                .filter(run -> run.nanos() > 0)
                .map(ConditionStatistics::okPerSecond)
                .toList()),
        runs.stream().mapToLong(ConditionStatistics::answered).sum(),
        runs.stream().mapToLong(ConditionStatistics::total).sum(),
        latencies.raw(),
        latencies.corrected(),
        latencies.encoded());
  }

  private static List<RecoveryRow> recoveryRowsByFaultKind(List<RunStatistics> runs) {
    return runs.stream()
        .flatMap(run -> run.faults().stream())
        .collect(groupingBy(FaultRecovery::fault, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(kind ->
            new RecoveryRow(
                kind.getKey(),
                timeSpreadOf(kind.getValue(), FaultRecovery::firstOkAfterEnd),
                timeSpreadOf(kind.getValue(), FaultRecovery::firstOkAfterStart),
                timeSpreadOf(kind.getValue(), fault -> OptionalLong.of(fault.outageNanos()))))
        .toList();
  }

  private static TimeSpread timeSpreadOf(
      List<FaultRecovery> faults, Function<FaultRecovery, OptionalLong> time) {
    List<Long> nanos =
        faults.stream().flatMapToLong(fault -> time.apply(fault).stream()).boxed().toList();
    return TimeSpread.of(nanos, faults.size() - nanos.size());
  }
}
