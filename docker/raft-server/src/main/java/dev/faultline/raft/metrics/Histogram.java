package dev.faultline.raft.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;

public final class Histogram {

  private static final double NANOS_PER_SECOND = 1e9;

  private final double[] upperBoundsSeconds;
  private final LongAdder[] counts;
  private final DoubleAdder sumSeconds = new DoubleAdder();

  Histogram(double[] upperBoundsSeconds) {
    this.upperBoundsSeconds = upperBoundsSeconds.clone();
    this.counts = new LongAdder[upperBoundsSeconds.length + 1];
    Arrays.setAll(counts, bucket -> new LongAdder());
  }

  public static double[] doublingBounds(double firstSeconds, int count) {
    return DoubleStream.iterate(firstSeconds, bound -> 2 * bound).limit(count).toArray();
  }

  public void record(long durationNanos) {
    double seconds = durationNanos / NANOS_PER_SECOND;
    int bucket = 0;
    while (bucket < upperBoundsSeconds.length && seconds > upperBoundsSeconds[bucket]) {
      bucket++;
    }
    counts[bucket].increment();
    sumSeconds.add(seconds);
  }

  void render(StringBuilder out, String name, String labels) {
    String prefix = labels.isEmpty() ? "" : labels + ",";
    long cumulative = 0;
    for (int i = 0; i <= upperBoundsSeconds.length; i++) {
      cumulative += counts[i].sum();
      String bound =
          i < upperBoundsSeconds.length ? Metrics.formatNumber(upperBoundsSeconds[i]) : "+Inf";
      Metrics.appendSample(
          out, name + "_bucket", prefix + "le=\"" + bound + "\"", Long.toString(cumulative));
    }
    Metrics.appendSample(out, name + "_sum", labels, Metrics.formatNumber(sumSeconds.sum()));
    // Reuse the last bucket's total, because the format requires the two to be equal.
    Metrics.appendSample(out, name + "_count", labels, Long.toString(cumulative));
  }
}
