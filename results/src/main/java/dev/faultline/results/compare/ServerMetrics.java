package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.Times;
import dev.faultline.results.compare.ServerMetrics.Quantile;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The memory, CPU and disk usage that a cluster's nodes reported at {@code /metrics}. A metric that
 * no node exports is null, never 0.
 *
 * @param scrapes the number of responses; 0 if metrics were not collected
 * @param leaderChanges the number of leader changes, according to the node that saw the most
 * @param walFsyncP99 the 99th percentile of the write-ahead log's fsync latency, on the slowest
 *     node
 * @param writtenBytes the bytes written to the write-ahead logs
 * @param processorNanos the total CPU time
 * @param memoryBytes the peak resident memory of any single node
 * @param former obsolete members of {@code compare.json}, which earlier releases filled in
 */
public record ServerMetrics(
    @JsonProperty(value = "answers", required = true) int scrapes,
    @Nullable Long leaderChanges,
    @Nullable Quantile walFsyncP99,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable Long fsyncs,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable Long writtenBytes,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable Long processorNanos,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable Long memoryBytes,
    @JsonAnySetter @JsonAnyGetter Map<String, @Nullable Object> former) {

  /**
   * Obsolete members. They are still written as null, as if the system did not export them, for
   * programs that read them.
   */
  private static final List<String> OBSOLETE_MEMBERS =
      List.of(
          "malformedLines",
          "watchedNanos",
          "calmNanos",
          "longestWithoutLeaderNanos",
          "calmLeaderChanges",
          "failedProposals",
          "calmFailedProposals",
          "highestPending",
          "calmHighestPending",
          "peerRoundTripP99",
          "calmPeerRoundTripP99",
          "alerts");

  /**
   * A quantile estimated from a bucketed histogram.
   *
   * @param seconds the value, interpolated within its bucket as Prometheus' {@code
   *     histogram_quantile} does; for the unbounded last bucket, its lower bound
   * @param highSeconds the upper bound of the bucket; null for the last one
   */
  public record Quantile(double seconds, double lowSeconds, @Nullable Double highSeconds) {

    /** Formats the estimate: {@code < 1.0 ms}, {@code ~14 ms}, {@code > 8.2 s}. */
    @Override
    public String toString() {
      boolean bounded = highSeconds != null && lowSeconds > 0;
      double shown = highSeconds == null ? lowSeconds : bounded ? seconds : highSeconds;
      return (highSeconds == null ? "> " : bounded ? "~" : "< ")
          + Times.duration(Math.round(shown * 1e9));
    }
  }

  public ServerMetrics {
    Map<String, @Nullable Object> all = new LinkedHashMap<>();
    OBSOLETE_MEMBERS.forEach(name -> all.put(name, null));
    all.putAll(former);
    former = Collections.unmodifiableMap(all);
  }

  /**
   * Aggregates the metrics of several nodes or runs. Counters are summed; the percentile and the
   * memory are the maximum.
   *
   * @param leaderChanges combines their numbers of leader changes
   */
  static ServerMetrics of(List<ServerMetrics> parts, LongBinaryOperator leaderChanges) {
    return new ServerMetrics(
        parts.stream().mapToInt(ServerMetrics::scrapes).sum(),
        combineNonNull(parts, ServerMetrics::leaderChanges, leaderChanges),
        parts.stream()
            .map(ServerMetrics::walFsyncP99)
            .filter(Objects::nonNull)
            .max(Comparator.comparingDouble(Quantile::seconds))
            .orElse(null),
        combineNonNull(parts, ServerMetrics::fsyncs, Long::sum),
        combineNonNull(parts, ServerMetrics::writtenBytes, Long::sum),
        combineNonNull(parts, ServerMetrics::processorNanos, Long::sum),
        combineNonNull(parts, ServerMetrics::memoryBytes, Math::max),
        Map.of());
  }

  private static @Nullable Long combineNonNull(
      List<ServerMetrics> parts,
      Function<ServerMetrics, @Nullable Long> metric,
      LongBinaryOperator operator) {
    return parts.stream()
        .map(metric)
        .filter(Objects::nonNull)
        .reduce(operator::applyAsLong)
        .orElse(null);
  }
}
