package dev.faultline.nemeses;

import java.time.Duration;

/**
 * A reading of a node's clocks, paired with a reference time.
 *
 * @param referenceNanos the time of the reading on a correct monotonic clock
 * @param errorNanos the uncertainty of that time, in either direction
 * @param nodeNanos the value of the node's monotonic clock
 * @param wallOffset how far the node's wall clock was ahead of the correct time
 */
public record ClockReading(
    long referenceNanos, long errorNanos, long nodeNanos, Duration wallOffset) {

  /**
   * Returns the rate of the node's monotonic clock since {@code earlier}; 1 is the correct rate.
   */
  public double rateSince(ClockReading earlier) {
    return (double) (nodeNanos - earlier.nodeNanos)
        / Math.max(1, referenceNanos - earlier.referenceNanos);
  }

  /** Returns the uncertainty of the rate measured since {@code earlier}. */
  public double rateErrorSince(ClockReading earlier) {
    return (double) (errorNanos + earlier.errorNanos)
        / Math.max(1, referenceNanos - earlier.referenceNanos);
  }
}
