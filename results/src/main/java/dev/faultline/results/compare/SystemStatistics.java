package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.results.compare.Latencies.Quantiles;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of one system over all of its rounds.
 *
 * @param description its name, with its version, kind of cluster and kind of links, if known
 * @param counterexample the first violation, in the order of rounds and checkers; null if there is
 *     none
 * @param operations the outcome counts by function, such as {@code read}
 * @param conditions the operation statistics for the whole main phase, the fault-free time, and
 *     each kind of fault
 * @param leaderChanges the number of leader changes per run, as observed by the harness; null if no
 *     run recorded it
 * @param alerts obsolete and empty; earlier releases stored alerts here
 * @param functions the statistics of each function under each condition; empty in files of older
 *     releases
 */
public record SystemStatistics(
    String system,
    String description,
    List<RunRow> runs,
    List<CheckRow> checks,
    @Nullable Counterexample counterexample,
    Map<String, OutcomeCounts> operations,
    List<ConditionRow> conditions,
    List<RecoveryRow> recovery,
    @Nullable Spread leaderChanges,
    List<ErrorCount> errors,
    ServerMetrics metrics,
    List<Object> alerts,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        Map<String, List<ConditionRow>> functions) {

  /** The verdict of a run that could not be started. */
  public static final String NOT_STARTED = "NOT STARTED";

  /** The name of the condition that covers the whole main phase. */
  public static final String MAIN_PHASE = "main phase";

  /** The name of the condition in which no fault is active. */
  public static final String OUTSIDE_FAULTS = "outside faults";

  /**
   * The result of one run.
   *
   * @param verdict {@code VALID}, {@code INVALID}, {@code UNKNOWN} or {@link #NOT_STARTED}
   * @param reason why the run is not VALID; null if it is
   * @param seed the run's seed; like the directory, null if the run did not start
   */
  public record RunRow(
      int round,
      String verdict,
      @Nullable String reason,
      @Nullable String seed,
      @Nullable String directory) {}

  /** The number of runs per verdict, for one checker. */
  public record CheckRow(String checker, Map<String, Integer> verdicts) {}

  /**
   * A violation: its round, the checker that found it, a one-sentence description, and the run's
   * directory.
   */
  public record Counterexample(int round, String checker, String claim, String directory) {}

  /**
   * The operation statistics under one condition, over all runs.
   *
   * @param nanos the total time for which the condition held
   * @param okPerSecond the spread of throughput across the runs in which the condition occurred;
   *     null if there are none
   * @param answered how many of the {@code total} operations in flight under the condition got a
   *     response: {@code ok}, or a compare-and-set that did not match
   * @param raw the latencies of successful operations, as clients observed them
   * @param corrected the same, corrected for coordinated omission
   * @param histogram the full distribution of raw latencies, in HdrHistogram's encoding
   */
  public record ConditionRow(
      String condition,
      long nanos,
      @Nullable Spread okPerSecond,
      long answered,
      long total,
      Quantiles raw,
      Quantiles corrected,
      String histogram) {}

  /**
   * The recovery times for one kind of fault, over all of its occurrences in all runs.
   *
   * @param afterEnd the time from a fault's end to the first success of an operation invoked after
   *     it
   * @param afterStart the time from a fault's start to the first success of an operation invoked
   *     after it
   * @param outage the longest gap between successes, from a fault's start until the system has
   *     recovered from it
   */
  public record RecoveryRow(
      String fault, TimeSpread afterEnd, TimeSpread afterStart, TimeSpread outage) {}

  /** Returns the statistics of the function {@code f} under {@code condition}, if there are any. */
  public Optional<ConditionRow> function(String f, String condition) {
    return functions.getOrDefault(f, List.of()).stream()
        .filter(row -> row.condition().equals(condition))
        .findFirst();
  }

  /** Returns how many runs have {@code verdict}. */
  public int runsWith(String verdict) {
    return (int) runs.stream().filter(run -> run.verdict().equals(verdict)).count();
  }

  /** Returns the statistics under {@code condition}, or empty if it never occurred. */
  public Optional<ConditionRow> condition(String condition) {
    return conditions.stream().filter(row -> row.condition().equals(condition)).findFirst();
  }

  /**
   * Returns the recovery times for faults of the kind {@code fault}, or empty if none was
   * effective.
   */
  public Optional<RecoveryRow> recoveryFrom(String fault) {
    return recovery.stream().filter(row -> row.fault().equals(fault)).findFirst();
  }

  /** Returns the outcome counts of all operations. */
  public OutcomeCounts allOperations() {
    return operations.values().stream().reduce(OutcomeCounts.NONE, OutcomeCounts::plus);
  }
}
