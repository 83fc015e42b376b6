package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Compares nodes' clock readings with the offset or rate that a clock fault should produce. Half of
 * the intended deviation is accepted, because taking a reading has latency too.
 */
final class ClockComparison {

  private final ClockState expected;
  private final Map<String, ClockReading> earlierReadingByNode = new HashMap<>();

  /** Creates a comparison with {@code expected}, the intended faulty clock state. */
  ClockComparison(ClockState expected) {
    this.expected = expected;
  }

  /**
   * Evaluates a reading of {@code node}'s clocks. Returns how it contradicts the fault; empty if it
   * confirms the fault.
   */
  Optional<String> contradiction(String node, ClockReading reading) {
    if (!expected.offset().isZero()) {
      return reachesHalfOfExpectedOffset(reading.wallOffset())
          ? Optional.empty()
          : Optional.of(
              "the wall clock of " + node + " was " + describeOffset(reading.wallOffset()));
    }
    ClockReading earlier = earlierReadingByNode.putIfAbsent(node, reading);
    if (earlier == null) {
      return Optional.of("the clock of " + node + " was read only once");
    }
    double rate = reading.rateSince(earlier);
    double drift = (rate - 1) * Math.signum(expected.rate() - 1);
    double error = reading.rateErrorSince(earlier);
    double minDrift = Math.abs(expected.rate() - 1) / 2;
    if (drift - error >= minDrift) {
      return Optional.empty();
    }
    if (drift + error < minDrift) {
      earlierReadingByNode.put(node, reading); // The earlier reading may predate the fault.
    }
    return Optional.of(
        String.format(Locale.ROOT, "the clock of %s went %.2f times as fast", node, rate));
  }

  private boolean reachesHalfOfExpectedOffset(Duration observed) {
    return observed.isNegative() == expected.offset().isNegative()
        && observed.abs().multipliedBy(2).compareTo(expected.offset().abs()) >= 0;
  }

  private static String describeOffset(Duration offset) {
    return offset.abs().toMillis() + " ms " + (offset.isNegative() ? "behind" : "ahead");
  }
}
