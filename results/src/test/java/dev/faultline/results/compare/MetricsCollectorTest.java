package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.faultline.results.compare.ServerMetrics.Quantile;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MetricsCollectorTest {

  private static final long SECOND = 1_000_000_000;

  private final MetricsCollector collector = new MetricsCollector();

  private void told(long second, String node, String text) {
    collector.recordScrape(second * SECOND, node, text);
  }

  @Test
  void aMetricThatNoNodeReportedIsUnknown() {
    assertThat(collector.summarize()).isEqualTo(Comparisons.NO_METRICS);
    told(1, "n1", "other_metric 1");
    told(2, "n1", "<html>\nprocess_cpu_seconds_total\nprocess_cpu_seconds_total one\n");
    assertThat(collector.summarize())
        .isEqualTo(new ServerMetrics(2, null, null, null, null, null, null, Map.of()));
  }

  @Test
  void countersAddUpFromTheFirstAnswerOnAndMemoryIsTheMostOfANode() {
    String format =
        """
        # HELP process_cpu_seconds_total Total user and system CPU time spent in seconds.
        process_cpu_seconds_total %s
        process_resident_memory_bytes %s
        etcd_disk_wal_write_bytes_total %s 1395066363000
        etcd_disk_wal_fsync_duration_seconds_count %s
        etcd_server_leader_changes_seen_total %s\r
        """;
    told(9, "n1", format.formatted("2.5", "7e+06", 1_100, 8, 4)); // Answers may overtake others.
    told(1, "n1", format.formatted("0.5", "9e+06", 1_000, 3, 1));
    told(1, "n2", format.formatted("0.1", "5e+06", 0, 0, 1));
    told(9, "n2", format.formatted("1.1", "6e+06", 50, 2, 2));
    assertThat(collector.summarize())
        .isEqualTo(new ServerMetrics(4, 3L, null, 7L, 150L, 3 * SECOND, 9_000_000L, Map.of()));
  }

  /** Runs a counter that is restarted now and then, and counts along. */
  @Test
  void aCounterGrowsByWhatWasSeenWhateverTheRestarts() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      MetricsCollector watched = new MetricsCollector();
      long value = random.nextInt(100);
      long expected = 0;
      long told = value;
      for (int second = 20; second < 80; second++) {
        watched.recordScrape(second * SECOND, "n1", "etcd_disk_wal_write_bytes_total " + value);
        if (second > 20) {
          expected += value >= told ? value - told : value;
        }
        told = value;
        value = (random.nextInt(8) == 0 ? 0 : value) + random.nextInt(3);
      }
      assertThat(watched.summarize().writtenBytes()).as("seed %s", seed).isEqualTo(expected);
    }
  }

  private static String fsyncs(int upTo1, int upTo8, int upTo16, int all) {
    return """
    etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} %d
    etcd_disk_wal_fsync_duration_seconds_bucket{le="0.008"} %d
    etcd_disk_wal_fsync_duration_seconds_bucket{le="0.016"} %d
    etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} %d
    """
        .formatted(upTo1, upTo8, upTo16, all);
  }

  @Test
  void aPercentileIsInterpolatedAsPrometheusDoesAndTheSlowestNodeCounts() {
    told(1, "n1", fsyncs(50, 50, 50, 50)); // Before the run: not counted.
    told(1, "n2", fsyncs(0, 0, 0, 0));
    told(2, "n1", fsyncs(950, 1_030, 1_050, 1_050));
    told(2, "n2", fsyncs(700, 700, 700, 700));
    Quantile p99 = Objects.requireNonNull(collector.summarize().walFsyncP99());
    // 10 of the 20 between 8 and 16 ms.
    assertThat(p99.seconds()).isCloseTo(0.012, within(1e-9));
    assertThat(p99.lowSeconds()).isEqualTo(0.008);
    told(3, "n2", fsyncs(700, 700, 700, 1_400));
    assertThat(collector.summarize().walFsyncP99()).isEqualTo(new Quantile(0.016, 0.016, null));
  }

  @Test
  void ofAFirstOrLastBucketOnlyItsBoundIsKnown() {
    assertThat(
            List.of(
                new Quantile(0.0009, 0, 0.001),
                new Quantile(0.012, 0.008, 0.016),
                new Quantile(8.192, 8.192, null)))
        .extracting(Quantile::toString)
        .containsExactly("< 1 ms", "~12 ms", "> 8.2 s");
  }
}
