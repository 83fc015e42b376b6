package dev.faultline.nemeses;

import java.time.Duration;
import java.util.Comparator;

/**
 * The faults applied to a node's clocks.
 *
 * <p>A node has two clocks. The wall clock gives the time of day, and jumps when it is set. The
 * monotonic clock measures elapsed time, and cannot be set. Both can run too fast or too slowly.
 *
 * @param ahead the wall clock's offset; negative if it is behind
 * @param period the period with which the wall clock jumps to that offset and back; zero for a
 *     constant offset
 * @param rate the speed of both clocks; 1 is normal
 */
public record ClockState(Duration ahead, Duration period, double rate) {

  /** Clocks without any fault. */
  public static final ClockState NORMAL = new ClockState(Duration.ZERO, Duration.ZERO, 1);

  private static final Comparator<ClockState> BY_OFFSET =
      Comparator.comparing((ClockState state) -> state.ahead.abs())
          .thenComparing(ClockState::ahead)
          .thenComparing(ClockState::period);

  private static final Comparator<ClockState> BY_DRIFT =
      Comparator.comparingDouble((ClockState state) -> Math.abs(Math.log(state.rate)))
          .thenComparingDouble(ClockState::rate);

  /** Returns a state in which the wall clock has the constant offset {@code ahead}. */
  public static ClockState ahead(Duration ahead) {
    return new ClockState(ahead, Duration.ZERO, 1);
  }

  /**
   * Returns a state in which the wall clock jumps by {@code ahead} and back once per {@code
   * period}.
   */
  public static ClockState jumping(Duration ahead, Duration period) {
    return new ClockState(ahead, period, 1);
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
        wall.ahead, wall.period, BY_DRIFT.compare(this, other) > 0 ? rate : other.rate);
  }

  /**
   * Returns the wall clock's offset when the time {@code elapsed} has elapsed since this state was
   * applied.
   */
  public Duration offsetAfter(Duration elapsed) {
    if (period.isZero()) {
      return ahead;
    }
    long halfPeriods = elapsed.toNanos() / Math.max(1, period.toNanos() / 2);
    return halfPeriods % 2 == 0 ? ahead : Duration.ZERO;
  }
}
