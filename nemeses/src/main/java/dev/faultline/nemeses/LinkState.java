package dev.faultline.nemeses;

import static java.time.Duration.ZERO;

import java.time.Duration;

/**
 * The state of a link: the combination of all active faults that affect it. The factory methods
 * create the state for one fault, and {@link #and} combines several.
 *
 * @param cut whether all traffic is dropped
 * @param latency the delay added to every message
 * @param jitter the maximum deviation from that delay, in either direction
 * @param stallProbability the fraction of time, from 0 to 1, during which the stream is stalled
 * @param stall the duration of one stall, which models a retransmission timeout
 * @param resetEvery the interval between connection resets; zero for none
 * @param bytesPerSecond the bandwidth; 0 for unlimited
 * @param pieceBytes the average size of the fragments that data is sliced into, which varies by up
 *     to 50% either way; 0 for no slicing
 * @param pieceDelay the pause after each fragment
 * @param holds whether a cut link keeps its messages, including those in flight, and delivers them
 *     when it heals
 */
public record LinkState(
    boolean cut,
    Duration latency,
    Duration jitter,
    double stallProbability,
    Duration stall,
    Duration resetEvery,
    long bytesPerSecond,
    int pieceBytes,
    Duration pieceDelay,
    boolean holds) {

  /** A link without any fault. */
  public static final LinkState HEALTHY =
      new LinkState(false, ZERO, ZERO, 0, ZERO, ZERO, 0, 0, ZERO, false);

  /** A link that drops all traffic. */
  public static final LinkState CUT =
      new LinkState(true, ZERO, ZERO, 0, ZERO, ZERO, 0, 0, ZERO, false);

  /** A link that delivers nothing until it heals, and loses nothing. */
  public static final LinkState HELD =
      new LinkState(true, ZERO, ZERO, 0, ZERO, ZERO, 0, 0, ZERO, true);

  /** Returns a link that delays every message by {@code latency}, plus or minus {@code jitter}. */
  public static LinkState slow(Duration latency, Duration jitter) {
    return new LinkState(false, latency, jitter, 0, ZERO, ZERO, 0, 0, ZERO, false);
  }

  /**
   * Returns a link that stalls for a fraction of the time and, unless {@code resetEvery} is zero,
   * resets its connections periodically.
   */
  public static LinkState lossy(double stallProbability, Duration stall, Duration resetEvery) {
    return new LinkState(false, ZERO, ZERO, stallProbability, stall, resetEvery, 0, 0, ZERO, false);
  }

  /** Returns a link whose connections are reset periodically. */
  public static LinkState resetting(Duration every) {
    return lossy(0, ZERO, every);
  }

  /** A link of limited bandwidth. */
  public static LinkState throttled(long bytesPerSecond) {
    return new LinkState(false, ZERO, ZERO, 0, ZERO, ZERO, bytesPerSecond, 0, ZERO, false);
  }

  /** A link that delivers data in small pieces with a pause after each. */
  public static LinkState sliced(int pieceBytes, Duration pieceDelay) {
    return new LinkState(false, ZERO, ZERO, 0, ZERO, ZERO, 0, pieceBytes, pieceDelay, false);
  }

  /**
   * Combines this state with {@code other}, keeping the worse value of each property. The operation
   * is commutative, associative and idempotent, with {@link #HEALTHY} as its identity, so the order
   * in which faults start and end does not matter. Delays do not add up: the longer one applies.
   */
  public LinkState and(LinkState other) {
    return new LinkState(
        cut || other.cut,
        longer(latency, other.latency),
        longer(jitter, other.jitter),
        Math.max(stallProbability, other.stallProbability),
        longer(stall, other.stall),
        Duration.ofNanos(minNonZero(resetEvery.toNanos(), other.resetEvery.toNanos())),
        minNonZero(bytesPerSecond, other.bytesPerSecond),
        (int) minNonZero(pieceBytes, other.pieceBytes),
        longer(pieceDelay, other.pieceDelay),
        holds || other.holds);
  }

  /** Returns whether the link delays a probe by no more than {@link #maxDelay}. */
  public boolean hasBoundedDelay() {
    return !cut && bytesPerSecond == 0 && pieceBytes == 0;
  }

  /** Returns the longest delay that the link adds to a probe, if it {@link #hasBoundedDelay}. */
  public Duration maxDelay() {
    return latency.plus(jitter).plus(stall);
  }

  private static Duration longer(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  /** The smaller number, where zero stands for "unlimited", or "never". */
  private static long minNonZero(long a, long b) {
    return a == 0 || b == 0 ? Math.max(a, b) : Math.min(a, b);
  }
}
