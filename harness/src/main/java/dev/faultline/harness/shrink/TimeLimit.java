package dev.faultline.harness.shrink;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Ends a search at a deadline or on request. Thread-safe. */
public final class TimeLimit {

  private final long endNanos;

  // Guarded by this.
  private boolean stopped;
  private @Nullable Runnable interruption;

  /** Creates a limit that expires {@code time} from now. */
  public TimeLimit(Duration time) {
    this.endNanos = System.nanoTime() + time.toNanos();
  }

  /** Stops the search and interrupts the run in progress. */
  public synchronized void stop() {
    stopped = true;
    if (interruption != null) {
      interruption.run();
    }
  }

  /**
   * Registers the action that interrupts the current run when the search is stopped. Runs it
   * immediately if the search has already been stopped.
   */
  synchronized void whenStopped(Runnable interrupt) {
    interruption = interrupt;
    if (stopped) {
      interrupt.run();
    }
  }

  /** Returns whether {@link #stop} was called. */
  synchronized boolean isStopped() {
    return stopped;
  }

  synchronized boolean isOver() {
    return stopped || System.nanoTime() - endNanos >= 0;
  }
}
