package dev.faultline.harness.run;

import dev.faultline.checkers.Observations;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.simulation.ClusterWorkStats;
import dev.faultline.results.compare.RunMetric;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Computes the performance metrics ({@code RunMetric}) of a simulated run. */
final class RunMetrics {

  private RunMetrics() {}

  /**
   * Returns the metrics that can be derived from {@code history} and the cluster's counters. All
   * values are positive.
   */
  static Map<RunMetric, Double> of(History history, ClusterWorkStats counters) {
    Map<RunMetric, Double> metrics = new EnumMap<>(RunMetric.class);
    putAverageIfPositive(metrics, RunMetric.ELECTION_TERMS, counters.terms(), counters.elections());
    putAverageIfPositive(
        metrics, RunMetric.ELECTION_NANOS, counters.electionNanos(), counters.elections());
    long writes = acknowledgedWrites(history);
    putAverageIfPositive(metrics, RunMetric.WRITE_MESSAGES, counters.messages(), writes);
    putAverageIfPositive(metrics, RunMetric.WRITE_SYNCS, counters.syncs(), writes);
    meanNanosToFirstSuccess(history)
        .ifPresent(nanos -> metrics.put(RunMetric.FIRST_ANSWER_NANOS, Math.max(1, nanos)));
    return metrics;
  }

  private static void putAverageIfPositive(
      Map<RunMetric, Double> metrics, RunMetric metric, long total, long count) {
    if (count > 0 && total > 0) {
      metrics.put(metric, (double) total / count);
    }
  }

  private static boolean isReadOnly(String function) {
    return Observations.isRead(function)
        || function.equals("observe")
        || function.equals(CommandsChecker.HEALTH_COMMAND);
  }

  private static long acknowledgedWrites(History history) {
    Map<String, Boolean> isReadOnly = new HashMap<>();
    long writes = 0;
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0
          && history.type(i) == EventType.OK
          && !isReadOnly.computeIfAbsent(history.f(i), RunMetrics::isReadOnly)) {
        writes++;
      }
    }
    return writes;
  }

  /**
   * Returns the mean time from the start of an effective fault to the next successful operation.
   */
  private static OptionalDouble meanNanosToFirstSuccess(History history) {
    return FaultWindows.of(history).windows().stream()
        .filter(fault -> fault.effect() == FaultWindow.Effect.EFFECTIVE)
        .map(fault -> Availability.nanosToFirstOk(history, fault.startEvent(), fault.startNanos()))
        .filter(OptionalLong::isPresent)
        .mapToLong(OptionalLong::getAsLong)
        .average();
  }
}
