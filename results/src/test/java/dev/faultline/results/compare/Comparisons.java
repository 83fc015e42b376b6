package dev.faultline.results.compare;

import static dev.faultline.results.compare.HistoryScript.MILLI;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Verdict;
import dev.faultline.results.RunSummary;
import dev.faultline.results.Runs;
import dev.faultline.results.compare.RunStatistics.ConditionStatistics;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import dev.faultline.results.compare.RunStatistics.FaultRecovery;
import dev.faultline.results.compare.ServerMetrics.Quantile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;

/** Hand-made comparisons, for tests. */
public final class Comparisons {

  private static final long SECOND = 1_000 * MILLI;

  static final ServerMetrics QUIET =
      new ServerMetrics(
          300,
          6L,
          new Quantile(0.0033, 0.002, 0.004),
          9_000L,
          12_000_000L,
          40 * SECOND,
          null,
          Map.of());

  static final ServerMetrics LOUD =
      new ServerMetrics(
          280,
          9L,
          new Quantile(0.0121, 0.008, 0.016),
          21_000L,
          31_000_000L,
          25 * SECOND,
          48_000_000L,
          Map.of());

  private Comparisons() {}

  /**
   * Two systems, three rounds, six faults of each of three kinds; etcd recovers from kills later.
   */
  public static SystemComparison twoSystems() {
    List<ComparedRun> runs = new ArrayList<>();
    for (int round = 1; round <= 3; round++) {
      runs.add(
          judged(
              "raft", round, valid(), statistics(round, 400), QUIET, settings("0.1.0", "100 ms")));
      runs.add(
          judged(
              "etcd", round, valid(), statistics(round, 900), LOUD, settings("3.4.23", "50 ms")));
    }
    return SystemComparison.of(runs, SlowdownLimits.NONE);
  }

  /** The same, and etcd broke a promise in its second round. */
  static SystemComparison brokenPromise() {
    List<ComparedRun> runs = new ArrayList<>();
    for (int round = 1; round <= 3; round++) {
      runs.add(judged("raft", round, valid(), statistics(round, 900), QUIET, Map.of()));
      List<CheckResult> checks =
          round == 2
              ? List.of(
                  Runs.result("linearizable", Verdict.invalid(), "broken", Runs.staleRead()),
                  Runs.result("stats", Verdict.valid(), "fine"))
              : valid();
      runs.add(judged("etcd", round, checks, statistics(round, 400), QUIET, Map.of()));
    }
    return SystemComparison.of(runs, SlowdownLimits.NONE);
  }

  static ComparedRun.Checked judged(
      String system,
      int round,
      List<CheckResult> checks,
      RunStatistics statistics,
      ServerMetrics metrics,
      Map<String, String> settings) {
    Verdict verdict =
        checks.stream().map(CheckResult::verdict).reduce(Verdict.valid(), Verdict::and);
    String reason = verdict instanceof Verdict.Unknown(String why) ? why : null;
    RunSummary summary = Runs.summary(verdict.word(), reason, 0);
    return new ComparedRun.Checked(
        system,
        round,
        Path.of("results/runs/" + system + "-" + round),
        summary,
        checks,
        statistics,
        metrics,
        settings,
        Map.of());
  }

  static List<CheckResult> valid() {
    return List.of(
        Runs.result("linearizable", Verdict.valid(), "all keys are linearizable"),
        Runs.result("stats", Verdict.valid(), "fine"));
  }

  static Map<String, String> settings(String version, String heartbeat) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("version", version);
    settings.put("nodes", "5");
    settings.put("heartbeat", heartbeat);
    return settings;
  }

  /** A run of 60 s with two kills, two partitions and two pauses. */
  static RunStatistics statistics(int round, int killMillis) {
    return statistics(round, killMillis, 1);
  }

  /** The same, with writes that take {@code writeFactor} times as long. */
  static RunStatistics statistics(int round, int killMillis, double writeFactor) {
    SequencedMap<String, SequencedMap<String, ConditionStatistics>> functions =
        new LinkedHashMap<>();
    functions.put("read", function(3, round));
    functions.put("write", function((int) Math.round(10 * writeFactor) + round % 2, round));
    SequencedMap<String, ConditionStatistics> conditions = new LinkedHashMap<>();
    conditions.put("main phase", condition(60, 23_800 + round, 24_000, 3, round));
    conditions.put("outside faults", condition(36, 14_390, 14_400, 2, round));
    conditions.put("partition", condition(10, 3_400, 3_500, 4, round));
    conditions.put("kill", condition(8, 2_000 + round, 3_000, 30, round));
    conditions.put("pause", condition(6, 2_390, 2_400, 9, round));
    List<FaultRecovery> faults = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      faults.add(times("partition", 20 + 7 * round + i, 5 + i, 1_100 + 50 * i));
      faults.add(times("kill", killMillis + 11 * round + i, killMillis, 2 * killMillis + round));
      faults.add(times("pause", 40 + i, 3, 50 + i));
    }
    return new RunStatistics(
        Map.of(
            "read", new OutcomeCounts(11_902, 40, 0), "write", new OutcomeCounts(11_902, 56, 218)),
        conditions,
        functions,
        faults,
        4 + round,
        List.of(
            new ErrorCount("timeout", false, 200),
            new ErrorCount("not-connected", true, 31),
            new ErrorCount("leader-changed", false, 18)));
  }

  private static SequencedMap<String, ConditionStatistics> function(int millis, int round) {
    SequencedMap<String, ConditionStatistics> conditions = new LinkedHashMap<>();
    conditions.put("main phase", condition(60, 11_900, 12_000, millis, round));
    conditions.put("outside faults", condition(36, 7_190, 7_200, millis, round));
    conditions.put("kill", condition(8, 900, 1_400, 5 * millis, round));
    return conditions;
  }

  private static FaultRecovery times(String kind, long afterEnd, long afterStart, long outage) {
    return new FaultRecovery(
        kind,
        OptionalLong.of(afterStart * MILLI),
        OptionalLong.of(afterEnd * MILLI),
        outage * MILLI);
  }

  private static ConditionStatistics condition(
      int seconds, long answered, long total, int millis, int round) {
    Latencies latencies = new Latencies();
    for (int i = 0; i < 98; i++) {
      latencies.record(millis * MILLI, Duration.ofMillis(50));
    }
    latencies.record(20L * millis * MILLI, Duration.ofMillis(50));
    latencies.record(90L * millis * MILLI + round, Duration.ofMillis(50));
    return new ConditionStatistics(seconds * SECOND, answered, answered, total, latencies);
  }

  /** The metrics of a run in which none were collected. */
  static final ServerMetrics NO_METRICS =
      new ServerMetrics(0, null, null, null, null, null, null, Map.of());
}
