package dev.faultline.checkers.transactions.graph;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time limit of a search. Call {@link #isExpired}, which reads the clock every time, before
 * starting a piece of work. Call {@link #check}, which reads it only periodically, after each small
 * step. This class is not thread-safe.
 */
public final class Deadline {

  /** Mask for reading the clock once every 2,048 small steps, which take tens of microseconds. */
  private static final int CLOCK_CHECK_MASK = (1 << 11) - 1;

  private final long deadlineNanos;
  private final LongSupplier clock;
  private final @Nullable Deadline parent;
  private boolean expired;
  private boolean workTimedOut;
  private int steps;

  /** Creates a deadline at {@code deadlineNanos}, as measured by {@link System#nanoTime}. */
  public Deadline(long deadlineNanos) {
    this(deadlineNanos, System::nanoTime);
  }

  /** Creates a deadline at {@code deadlineNanos}, as measured by {@code clock}. */
  public Deadline(long deadlineNanos, LongSupplier clock) {
    this(deadlineNanos, clock, null);
  }

  /**
   * Thrown when the deadline passes during work that has no useful partial result.
   *
   * <p>It is unchecked because it propagates through code that is unaware of deadlines. A caller
   * that has partial results to report catches it.
   */
  public static final class OutOfTimeException extends RuntimeException {

    private OutOfTimeException() {
      super("out of time", null, false, false);
    }
  }

  private Deadline(long deadlineNanos, LongSupplier clock, @Nullable Deadline parent) {
    this.deadlineNanos = deadlineNanos;
    this.clock = clock;
    this.parent = parent;
  }

  /** Returns a deadline that never expires, for work that is too small to need cancellation. */
  public static Deadline never() {
    return new Deadline(0, () -> -1);
  }

  /** Returns a deadline after a quarter of the remaining time, whose expiry this one ignores. */
  public Deadline quarter() {
    long now = clock.getAsLong();
    return new Deadline(now + (deadlineNanos - now) / 4, clock);
  }

  /**
   * Returns a deadline after half of the remaining time, whose expiry this one reports in {@code
   * workTimedOut}.
   */
  Deadline half() {
    long now = clock.getAsLong();
    return new Deadline(now + (deadlineNanos - now) / 2, clock, this);
  }

  /**
   * Returns whether the deadline has passed. A true result is permanent, and records that the
   * caller's work was cut short.
   */
  public boolean isExpired() {
    if (!expired && clock.getAsLong() - deadlineNanos > 0) {
      expired = true;
      for (Deadline each = this; each != null; each = each.parent) {
        each.workTimedOut = true;
      }
    }
    return expired;
  }

  /**
   * Counts a small step, and reads the clock once every 2,048 steps.
   *
   * @throws OutOfTimeException if the deadline has passed
   */
  public void check() {
    if ((++steps & CLOCK_CHECK_MASK) == 0 && isExpired()) {
      throw new OutOfTimeException();
    }
  }

  /**
   * Returns whether any work was cut short by this deadline or by an earlier one derived from it.
   */
  public boolean workTimedOut() {
    return workTimedOut;
  }
}
