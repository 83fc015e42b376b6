package dev.faultline.results.compare;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import org.HdrHistogram.Histogram;

/**
 * The latencies of successful operations, both raw and corrected for coordinated omission.
 *
 * <p><b>Coordinated omission</b> (Gil Tene, <i>How NOT to Measure Latency</i>, 2013) occurs when
 * the load generator waits for the system that it measures. A client that is blocked for one second
 * records a single slow operation. It omits the many that it would have sent during that second,
 * which would all have been slow too, so the worst periods are underrepresented in the percentiles.
 * The correction adds them back, as {@link
 * org.HdrHistogram.AbstractHistogram#recordValueWithExpectedInterval} does: with a latency <i>v</i>
 * it also records <i>v - i</i>, <i>v - 2i</i>… down to <i>i</i>, where <i>i</i> is the expected
 * interval between the client's operations.
 *
 * <p>Here the operation rate is shared among {@code concurrency} processes, so each is expected to
 * invoke an operation every {@code concurrency / rate} seconds. While one process is blocked, free
 * processes take over its operations, and those are recorded normally. The corrected values are
 * therefore an upper estimate and the raw ones a lower estimate of what a client on a fixed
 * schedule would see. (With few samples, a corrected percentile may be slightly below the raw one,
 * because the added values are smaller than the latency that caused them.) Both distributions
 * contain only successes. A system that rejects every request has no slow operations, so latency
 * must be read together with availability.
 *
 * <p>Values have three significant digits. Not thread-safe while values are being recorded.
 */
public final class Latencies {

  /**
   * The percentiles of a latency distribution, to three significant digits. All are 0 if the
   * distribution is empty.
   *
   * @param count the number of samples; in a corrected distribution this includes the added ones
   */
  public record Quantiles(long count, long p50Nanos, long p90Nanos, long p99Nanos, long maxNanos) {}

  private static final long RESOLUTION_NANOS = 1_000;
  private static final int SIGNIFICANT_DIGITS = 3;

  private final Histogram raw = newHistogram();
  private final Histogram corrected = newHistogram();

  /** Returns the combined distribution of all {@code parts}. */
  public static Latencies merged(Collection<Latencies> parts) {
    Latencies sum = new Latencies();
    for (Latencies part : parts) {
      sum.raw.add(part.raw);
      sum.corrected.add(part.corrected);
    }
    return sum;
  }

  private static Histogram newHistogram() {
    Histogram histogram = new Histogram(RESOLUTION_NANOS, 2 * RESOLUTION_NANOS, SIGNIFICANT_DIGITS);
    histogram.setAutoResize(true);
    return histogram;
  }

  /**
   * Records one latency.
   *
   * @param nanos how long the operation took
   * @param expectedInterval the expected interval between the client's operations; zero if there
   *     was no schedule, which disables the correction
   */
  void record(long nanos, Duration expectedInterval) {
    raw.recordValue(nanos);
    // With an interval of 0, the histogram adds no values.
    corrected.recordValueWithExpectedInterval(nanos, expectedInterval.toNanos());
  }

  /** Returns the percentiles of the latencies that clients observed. */
  public Quantiles raw() {
    return quantiles(raw);
  }

  /**
   * Returns the percentiles corrected for coordinated omission, an upper estimate for clients on a
   * fixed schedule.
   */
  public Quantiles corrected() {
    return quantiles(corrected);
  }

  private static Quantiles quantiles(Histogram histogram) {
    return new Quantiles(
        histogram.getTotalCount(),
        histogram.getValueAtPercentile(50),
        histogram.getValueAtPercentile(90),
        histogram.getValueAtPercentile(99),
        histogram.getMaxValue());
  }

  /**
   * Returns the full histogram of raw latencies, in nanoseconds, in HdrHistogram's compressed
   * Base64 encoding. {@link Histogram#fromString} and HdrHistogram's plotter can read it.
   */
  public String encoded() {
    ByteBuffer buffer = ByteBuffer.allocate(raw.getNeededByteBufferCapacity());
    int length = raw.encodeIntoCompressedByteBuffer(buffer);
    return Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
  }
}
