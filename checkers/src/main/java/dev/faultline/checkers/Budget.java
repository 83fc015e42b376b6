package dev.faultline.checkers;

import java.time.Duration;

/**
 * The time and memory limits of a check. A checker that exceeds them returns UNKNOWN.
 *
 * @param time the wall-clock time limit, capped at one year
 * @param memoryBytes the heap limit for the search itself, in bytes
 */
public record Budget(Duration time, long memoryBytes) {

  /**
   * The cap on the time limit. Much longer durations would overflow when converted to nanoseconds.
   */
  private static final Duration MAX_TIME = Duration.ofDays(365);

  /**
   * Creates a budget.
   *
   * @throws IllegalArgumentException if {@code time} is negative or {@code memoryBytes} is not
   *     positive
   */
  public Budget {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time must not be negative, as " + time + " is");
    }
    if (memoryBytes < 1) {
      throw new IllegalArgumentException("memoryBytes must be positive, not " + memoryBytes);
    }
    time = time.compareTo(MAX_TIME) > 0 ? MAX_TIME : time;
  }

  /** Returns the default budget: one minute and half of the maximum heap size. */
  public static Budget standard() {
    return new Budget(Duration.ofMinutes(1), Runtime.getRuntime().maxMemory() / 2);
  }
}
