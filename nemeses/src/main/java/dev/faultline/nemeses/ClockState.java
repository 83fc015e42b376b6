package dev.faultline.nemeses;

import java.time.Duration;
import java.util.Comparator;

/**
 * The faults applied to a node's clocks.
 *
 * <p>A node has two clocks. The wall clock gives the time of day, and jumps when it is set. The
 * monotonic clock measures elapsed time, and cannot be set. Both can run too fast or too slowly.
 *
 * @param offset the wall clock's offset; negative if it is behind
 * @param period the period with which the wall clock jumps to that offset and back; zero for a
 *     constant offset
 * @param rate the speed of both clocks; 1 is normal
 */
public record ClockState(Duration offset, Duration period, double rate) {

  /** Clocks without any fault. */
  public static final ClockState NORMAL = new ClockState(Duration.ZERO, Duration.ZERO, 1);

  private static final Comparator<ClockState> BY_OFFSET =
      Comparator.comparing((ClockState state) -> state.offset.abs())
          .thenComparing(ClockState::offset)
          .thenComparing(ClockState::period);

  private static final Comparator<ClockState> BY_DRIFT =
      Comparator.comparingDouble((ClockState state) -> Math.abs(Math.log(state.rate)))
          .thenComparingDouble(ClockState::rate);

  /** Returns a state in which the wall clock has the constant {@code offset}. */
  public static ClockState offsetBy(Duration offset) {
    return new ClockState(offset, Duration.ZERO, 1);
  }

  /**
   * Returns a state in which the wall clock jumps by {@code offset} and back once per {@code
   * period}.
   */
  public static ClockState jumping(Duration offset, Duration period) {
    return new ClockState(offset, period, 1);
  }

  /** Returns a state in which both clocks run at {@code rate} times their normal speed. */
  public static ClockState runningAt(double rate) {
    return new ClockState(Duration.ZERO, Duration.ZERO, rate);
  }

  /**
   * Combines this state with {@code other}, keeping the larger offset and the more extreme rate.
   * The order of the two does not matter.
   */
  public ClockState and(ClockState other) {
    ClockState wall = BY_OFFSET.compare(this, other) > 0 ? this : other;
    return new ClockState(
        wall.offset, wall.period, BY_DRIFT.compare(this, other) > 0 ? rate : other.rate);
  }

  /**
   * Returns the wall clock's offset when the time {@code elapsed} has elapsed since this state was
   * applied.
   */
  public Duration offsetAfter(Duration elapsed) {
    if (period.isZero()) {
      return offset;
    }
    long halfPeriods = elapsed.toNanos() / Math.max(1, period.toNanos() / 2);
    return halfPeriods % 2 == 0 ? offset : Duration.ZERO;
  }
}
