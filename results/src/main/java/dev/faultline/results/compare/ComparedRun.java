package dev.faultline.results.compare;

import dev.faultline.checkers.CheckResult;
import dev.faultline.results.RunSummary;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The run of one system in one round of a comparison. Within a round, all systems get the same
 * fault plan.
 */
public sealed interface ComparedRun {

  /** Returns the system's name in the comparison. */
  String system();

  /** Returns the round, from 1. */
  int round();

  /**
   * Returns the system's settings by name, formatted for display: {@code heartbeat} → {@code 100
   * ms}. Settings with the same name are compared as text.
   */
  Map<String, String> settings();

  /**
   * A run that was executed and checked.
   *
   * @param metrics what the nodes reported about themselves
   * @param simulatorMetrics the durations and counts that the simulator measured; empty for a real
   *     run
   */
  record Checked(
      String system,
      int round,
      Path directory,
      RunSummary summary,
      List<CheckResult> checks,
      RunStatistics statistics,
      ServerMetrics metrics,
      Map<String, String> settings,
      Map<RunMetric, Double> simulatorMetrics)
      implements ComparedRun {}

  /** A run that could not be started. */
  record NotStarted(String system, int round, String reason, Map<String, String> settings)
      implements ComparedRun {}
}
