package dev.faultline.harness.simulation;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Supplies the random values with which nodes break symmetry, such as for election timeouts. With
 * the split-votes fault, nodes that ask at about the same time often get the same value. Several
 * nodes then repeatedly campaign at once, so that a term has more than one candidate.
 */
final class ElectionEntropy {

  /**
   * The window in which values may be equal. It is longer than a heartbeat needs to reach all
   * followers, each of which then picks a new timeout.
   */
  private static final long TIE_WINDOW_NANOS = Duration.ofMillis(50).toNanos();

  private long windowEndNanos;

  /** Whether all nodes get the same value during the current window. */
  private boolean isTie;

  private long lastValue;

  /** Returns 64 random bits, or the previous value again during a tie. */
  long next(long nowNanos, RandomGenerator random, SimulatorFaultRates rates) {
    if (isTie && nowNanos < windowEndNanos) {
      return lastValue;
    }
    if (nowNanos >= windowEndNanos) {
      windowEndNanos = nowNanos + TIE_WINDOW_NANOS;
      isTie = rates.occurs(SimulatorFault.SPLIT_VOTES, random);
    }
    lastValue = random.nextLong();
    return lastValue;
  }
}
