package dev.faultline.results.compare;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.History;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The throughput, availability, latency and recovery times of one run, computed from its history
 * alone.
 *
 * <p>The statistics are grouped by <em>condition</em>, a part of the main phase, in which clients
 * and faults run concurrently. Fault windows come from the history. A skipped fault is ignored. A
 * fault with no observed effect counts neither as a fault nor as fault-free time. A fault that was
 * never removed lasts until the end of the main phase. Fault-free time includes the recovery after
 * a fault, whose duration is reported by {@link #faults}.
 *
 * @param operations the outcome counts by function, such as {@code read}
 * @param conditions the statistics for the whole {@linkplain SystemStatistics#MAIN_PHASE main
 *     phase}, for the time {@linkplain SystemStatistics#OUTSIDE_FAULTS outside of faults}, and for
 *     each kind of effective fault
 * @param functions the same statistics by function, and then by condition
 * @param faults the recovery times of each effective fault, ordered by start time
 * @param leaderChanges the number of leader changes; null if the history records no leader
 */
public record RunStatistics(
    Map<String, OutcomeCounts> operations,
    SequencedMap<String, ConditionStatistics> conditions,
    SequencedMap<String, SequencedMap<String, ConditionStatistics>> functions,
    List<FaultRecovery> faults,
    @Nullable Integer leaderChanges,
    List<ErrorCount> errors) {

  /**
   * The statistics of the operations under one condition, such as during one kind of fault, or
   * without any.
   *
   * <p>An operation counts towards a kind of fault if such a fault was active at any time while the
   * operation was in flight. It can therefore count towards several kinds, but only once for each,
   * and never towards both a fault and the fault-free time. Throughput instead counts operations by
   * their completion time, because it is divided by the condition's duration.
   *
   * @param nanos the total time for which the condition held
   * @param okCompleted the number of {@code ok} operations that completed in that time
   * @param answered the number of operations that got a response: {@code ok}, or a compare-and-set
   *     that did not match
   * @param total the number of operations in flight under the condition
   */
  public record ConditionStatistics(
      long nanos, long okCompleted, long answered, long total, Latencies latencies) {

    /**
     * Returns the throughput in {@code ok} operations per second, or 0 if the condition never held.
     */
    public double okPerSecond() {
      return nanos == 0 ? 0 : okCompleted / (nanos / 1e9);
    }
  }

  /**
   * How long the system was unavailable around one effective fault. If faults overlap, each one's
   * times include the effects of the others.
   *
   * @param firstOkAfterStart the time from the fault's start to the first success of an operation
   *     invoked after it, in nanoseconds; empty if there was none
   * @param firstOkAfterEnd the same, from the fault's end; also empty if the fault was never
   *     removed
   * @param outageNanos the longest gap between successes while clients were active, which also
   *     exposes a system that fails only after a delay. The gap must begin between the fault's
   *     start and the first success after its end, or shortly after the end, because a returning
   *     node may trigger an election
   */
  public record FaultRecovery(
      String fault,
      OptionalLong firstOkAfterStart,
      OptionalLong firstOkAfterEnd,
      long outageNanos) {}

  /**
   * The number of occurrences of one error. A compare-and-set that did not match is a normal
   * response, not an error.
   *
   * @param code the error's code in the history; {@code unspecified} if it has none
   * @param definite whether the error proves that the operation had no effect. Indefinite errors
   *     are usually {@code info}, but an unanswered read is {@code fail} even though its error is
   *     indefinite
   */
  public record ErrorCount(String code, boolean definite, long count) {

    /** Merges the counts of equal errors, and returns them with the most frequent first. */
    static List<ErrorCount> sum(Collection<ErrorCount> errors) {
      Map<List<Object>, ErrorCount> sums = new LinkedHashMap<>();
      for (ErrorCount error : errors) {
        sums.merge(
            List.of(error.code, error.definite),
            error,
            (a, b) -> new ErrorCount(a.code, a.definite, a.count + b.count));
      }
      return sums.values().stream()
          .sorted(Comparator.comparingLong(ErrorCount::count).reversed())
          .toList();
    }
  }

  /**
   * Computes the statistics of {@code history}.
   *
   * @param history a run's history; one without phases is treated as a single main phase
   * @param expectedInterval the expected interval between a process's operations, for the
   *     correction described in {@link Latencies}; see {@link #expectedInterval}
   */
  public static RunStatistics of(History history, Duration expectedInterval) {
    return new RunStatisticsReader(history, expectedInterval).read();
  }

  /**
   * Returns the expected interval between one process's operations, when {@code concurrency}
   * processes share a rate of {@code perSecond} operations per second.
   */
  public static Duration expectedInterval(int concurrency, double perSecond) {
    if (concurrency < 1 || !(perSecond > 0)) {
      throw new IllegalArgumentException(
          "no schedule of " + perSecond + " a second for " + concurrency + " processes");
    }
    return Duration.ofNanos(Math.round(concurrency / perSecond * Duration.ofSeconds(1).toNanos()));
  }
}
