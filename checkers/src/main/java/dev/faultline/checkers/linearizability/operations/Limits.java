package dev.faultline.checkers.linearizability.operations;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The time and memory limits of one search.
 *
 * @param deadlineNanos the deadline, measured by {@code clock}
 * @param memoryBytes the maximum size of the search's tables, in bytes
 * @param clock a monotonic clock, in nanoseconds
 */
public record Limits(long deadlineNanos, long memoryBytes, LongSupplier clock) {

  /** No limits, for work that is too small to need cancellation. */
  public static final Limits NONE = new Limits(0, Long.MAX_VALUE, () -> -1);

  /** Mask for polling the clock once every 2,048 small steps, which take tens of microseconds. */
  private static final int POLL_MASK = (1 << 11) - 1;

  public Limits(long deadlineNanos, long memoryBytes) {
    this(deadlineNanos, memoryBytes, System::nanoTime);
  }

  public boolean isTimeUp() {
    return clock.getAsLong() - deadlineNanos >= 0;
  }

  /** Returns a copy of these limits that also expires as soon as {@code stopped} returns true. */
  public Limits until(BooleanSupplier stopped) {
    return new Limits(
        deadlineNanos,
        memoryBytes,
        () -> stopped.getAsBoolean() ? deadlineNanos : clock.getAsLong());
  }

  /** Throws {@code BudgetExceededException} if the deadline has passed. */
  public void check() {
    if (isTimeUp()) {
      throw new BudgetExceededException();
    }
  }

  /**
   * Checks the deadline once every 2,048 steps, so that it is cheap to call in a tight loop.
   *
   * @param step the caller's loop counter; each step should be short
   * @throws BudgetExceededException if the deadline has passed
   */
  public void checkPeriodically(int step) {
    if ((step & POLL_MASK) == POLL_MASK) {
      check();
    }
  }

  /**
   * Thrown when time or memory runs out in an algorithm that has no useful partial result.
   *
   * <p>It is unchecked because it propagates through code that is unaware of budgets. The caller
   * that creates the {@link Limits} catches it.
   */
  public static final class BudgetExceededException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public BudgetExceededException() {
      super("the budget is spent", null, false, false);
    }
  }
}
