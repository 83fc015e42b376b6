package dev.faultline.harness.proxy;

import com.google.common.collect.ImmutableMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A Toxiproxy toxic: a network fault applied to one direction of a proxy's connections.
 *
 * @param stream the direction, "upstream" or "downstream"
 * @param toxicity the fraction of connections affected; always 1
 * @param attributes the parameters by name, with the units and meanings in Toxiproxy's
 *     documentation
 * @see <a href="https://github.com/Shopify/toxiproxy#toxics">Toxiproxy's list of toxics</a>
 */
record Toxic(
    String name, String type, String stream, double toxicity, Map<String, Long> attributes) {

  /** The attribute names of each toxic type. */
  private static final Map<String, List<String>> ATTRIBUTES =
      ImmutableMap.of(
          "latency", List.of("latency", "jitter"),
          "bandwidth", List.of("rate"),
          "slicer", List.of("average_size", "size_variation", "delay"),
          "timeout", List.of("timeout"),
          "reset_peer", List.of("timeout"));

  /**
   * Returns the attribute names of the toxic {@code type}, or empty if the type is unknown. The
   * match ignores case, because Java clients convert the type's case in the default locale. In
   * Turkish they send <i>tımeout</i> with a dotless i, and must get the same spelling back.
   */
  static Optional<List<String>> attributes(String type) {
    return ATTRIBUTES.entrySet().stream()
        .filter(known -> known.getKey().equalsIgnoreCase(type))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /**
   * The combined effect of all toxics on one direction. With {@code cut}, all data is dropped. With
   * {@code reset}, a connection is reset when it carries data.
   *
   * @param latencyNanos the delay before received data is forwarded
   * @param jitterNanos the maximum deviation from that delay, in either direction
   * @param nanosPerByte the transmission time per byte; infinity blocks all data
   * @param pieceBytes the size of the chunks that data is sliced into; 0 for no slicing
   * @param variationBytes the maximum deviation from that size, in either direction
   * @param pauseNanos the delay after each chunk
   */
  record Effect(
      boolean cut,
      boolean reset,
      long latencyNanos,
      long jitterNanos,
      double nanosPerByte,
      long pieceBytes,
      long variationBytes,
      long pauseNanos) {

    private static final double MAX_PIECE_TRANSMIT_NANOS = 1e8;

    /** The effect when there are no toxics. */
    static final Effect NONE = of(List.of());

    static Effect of(List<Toxic> toxics) {
      return new Effect(
          toxics.stream().anyMatch(toxic -> toxic.type.equalsIgnoreCase("timeout")),
          toxics.stream().anyMatch(toxic -> toxic.type.equalsIgnoreCase("reset_peer")),
          TimeUnit.MILLISECONDS.toNanos(sumAttribute(toxics, "latency")),
          TimeUnit.MILLISECONDS.toNanos(sumAttribute(toxics, "jitter")),
          toxics.stream()
              .filter(toxic -> toxic.type.equalsIgnoreCase("bandwidth"))
              .mapToDouble(toxic -> 1e6 / toxic.attributes.getOrDefault("rate", 0L))
              .max()
              .orElse(0),
          sumAttribute(toxics, "average_size"),
          sumAttribute(toxics, "size_variation"),
          TimeUnit.MICROSECONDS.toNanos(sumAttribute(toxics, "delay")));
    }

    private static long sumAttribute(List<Toxic> toxics, String attribute) {
      return toxics.stream().mapToLong(toxic -> toxic.attributes.getOrDefault(attribute, 0L)).sum();
    }

    /**
     * Returns how many of the {@code remainingBytes} remaining bytes to send next. At a low
     * bandwidth the chunks are small, so that data flows steadily.
     */
    int nextPieceBytes(int remainingBytes, RandomGenerator random) {
      long variation = variationBytes == 0 ? 0 : random.nextLong(-variationBytes, variationBytes);
      long size = pieceBytes == 0 ? remainingBytes : pieceBytes + variation;
      double maxBytes = MAX_PIECE_TRANSMIT_NANOS / nanosPerByte;
      return (int) Math.max(1, Math.min(Math.min(remainingBytes, size), (long) maxBytes));
    }
  }
}
