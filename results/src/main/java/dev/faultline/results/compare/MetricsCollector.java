package dev.faultline.results.compare;

import dev.faultline.results.compare.ServerMetrics.Quantile;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects the nodes' {@code /metrics} responses during a run. They must be in the Prometheus text
 * format and use etcd's metric names.
 *
 * <p>As in Prometheus, a counter's first sample is its baseline, and a decrease means that it was
 * reset to 0. Thread-safe.
 */
public final class MetricsCollector {

  private static final String LEADER_CHANGES = "etcd_server_leader_changes_seen_total";
  private static final String FSYNCS = "etcd_disk_wal_fsync_duration_seconds_count";
  private static final String FSYNC_BUCKET = "etcd_disk_wal_fsync_duration_seconds_bucket";
  private static final String WAL_WRITE_BYTES = "etcd_disk_wal_write_bytes_total";
  private static final String CPU_SECONDS = "process_cpu_seconds_total";
  private static final String RESIDENT_MEMORY_BYTES = "process_resident_memory_bytes";

  /** Matches a sample of one of the collected series: {@code name{le="0.001"} 5}. */
  private static final Pattern SAMPLE =
      Pattern.compile(
          "^((?:"
              + String.join(
                  "|",
                  LEADER_CHANGES,
                  FSYNCS,
                  FSYNC_BUCKET,
                  WAL_WRITE_BYTES,
                  CPU_SECONDS,
                  RESIDENT_MEMORY_BYTES)
              + ")(?:\\{le=\"(?:\\+Inf|[\\d.e-]+)\"})?)\\s+(\\d+(?:\\.\\d+)?(?:[eE][-+]?\\d+)?)(?=\\s|$)",
          Pattern.MULTILINE);

  /** The value of each series, by node and time of the response. */
  private final Map<String, SortedMap<Long, Map<String, Double>>> scrapes = new TreeMap<>();

  /**
   * Records a node's response.
   *
   * @param timeNanos when it arrived, in nanoseconds since the run began
   * @param text the response body; lines that cannot be parsed are ignored
   */
  public void recordScrape(long timeNanos, String node, String text) {
    Map<String, Double> values = new LinkedHashMap<>();
    Matcher sample = SAMPLE.matcher(text);
    while (sample.find()) {
      values.put(sample.group(1), Double.valueOf(sample.group(2)));
    }
    synchronized (scrapes) {
      scrapes.computeIfAbsent(node, _ -> new TreeMap<>()).put(timeNanos, values);
    }
  }

  /** Returns the cluster's metrics, computed from the nodes' metrics responses so far. */
  public ServerMetrics summarize() {
    synchronized (scrapes) {
      // Take the number of leader changes from the node that saw the most.
      return ServerMetrics.of(
          scrapes.values().stream().map(MetricsCollector::summarizeNode).toList(), Math::max);
    }
  }

  private static ServerMetrics summarizeNode(SortedMap<Long, Map<String, Double>> scrapes) {
    Map<String, Double> last = new HashMap<>();
    Map<String, Double> increases = new HashMap<>();
    double memory = 0;
    for (Map<String, Double> scrape : scrapes.values()) {
      memory = Math.max(memory, scrape.getOrDefault(RESIDENT_MEMORY_BYTES, 0.0));
      scrape.forEach((series, value) -> {
        Double before = last.put(series, value);
        double delta = before == null ? 0 : value >= before ? value - before : value;
        increases.merge(series, delta, Double::sum);
      });
    }
    return new ServerMetrics(
        scrapes.size(),
        scaled(increases.get(LEADER_CHANGES), 1),
        fsyncP99(increases),
        scaled(increases.get(FSYNCS), 1),
        scaled(increases.get(WAL_WRITE_BYTES), 1),
        scaled(increases.get(CPU_SECONDS), 1e9),
        memory > 0 ? Math.round(memory) : null,
        Map.of());
  }

  /**
   * Scales and rounds a counter's increase. Returns null if the node does not export the counter.
   */
  private static @Nullable Long scaled(@Nullable Double increase, double multiplier) {
    return increase == null ? null : Math.round(increase * multiplier);
  }

  /** Returns the 99th percentile of the fsync latency, or null if there were no fsyncs. */
  private static @Nullable Quantile fsyncP99(Map<String, Double> increaseBySeries) {
    SortedMap<Double, Double> cumulativeCounts = new TreeMap<>();
    increaseBySeries.forEach((series, count) -> {
      if (series.startsWith(FSYNC_BUCKET + "{")) {
        String upperBound = series.split("\"", 3)[1].replace("+Inf", "Infinity");
        cumulativeCounts.put(Double.valueOf(upperBound), count);
      }
    });
    double rank = 0.99 * cumulativeCounts.getOrDefault(Double.POSITIVE_INFINITY, 0.0);
    double low = 0;
    double countBelow = 0;
    for (Map.Entry<Double, Double> bucket : cumulativeCounts.entrySet()) {
      double high = bucket.getKey();
      if (rank > 0 && bucket.getValue() >= rank) {
        return Double.isInfinite(high)
            ? new Quantile(low, low, null)
            : new Quantile(
                low + (high - low) * (rank - countBelow) / (bucket.getValue() - countBelow),
                low,
                high);
      }
      low = high;
      countBelow = bucket.getValue();
    }
    return null;
  }
}
