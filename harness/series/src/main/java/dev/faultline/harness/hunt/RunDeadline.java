package dev.faultline.harness.hunt;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Decides which runs a hunt abandons at its time limit. A run that has already taken far longer
 * than every finished one may be hung, so it goes on until it has a verdict. Thread-safe.
 */
final class RunDeadline {

  private static final long MIN_OVERDUE_NANOS = Duration.ofSeconds(5).toNanos();

  private final LongSupplier nowNanos;
  private final Set<Attempt> running = new LinkedHashSet<>();

  /** The duration of the longest run that has finished; negative if none has. */
  private long longestNanos = -1;

  private boolean isOver;

  /** Creates the deadline, which is reached when {@code timeLimit} completes. */
  RunDeadline(CompletableFuture<?> timeLimit, LongSupplier nowNanos) {
    this.nowNanos = nowNanos;
    var _ = timeLimit.thenRun(() -> abandon(/* includesOverdue= */ false));
  }

  /** A run in progress. */
  final class Attempt {
    private final long startNanos = nowNanos.getAsLong();
    private final CompletableFuture<Boolean> cancellation = new CompletableFuture<>();

    /** Returns a future that completes if the run is to be abandoned. */
    CompletableFuture<?> cancellation() {
      return cancellation;
    }

    void end() {
      synchronized (RunDeadline.this) {
        running.remove(this);
        longestNanos = Math.max(longestNanos, nowNanos.getAsLong() - startNanos);
      }
    }

    /** Returns whether the run has taken long, and no other has shown that to be normal. */
    boolean mayBeHung() {
      synchronized (RunDeadline.this) {
        return nowNanos.getAsLong() - startNanos > Math.max(MIN_OVERDUE_NANOS, 2 * longestNanos);
      }
    }

    /** Without a finished run, there is no measure. Such a hunt does not pass in any case. */
    private boolean isOverdue() {
      return longestNanos >= 0 && mayBeHung();
    }
  }

  synchronized Attempt begin() {
    Attempt attempt = new Attempt();
    running.add(attempt);
    if (isOver) {
      attempt.cancellation.complete(true);
    }
    return attempt;
  }

  /** Abandons every run, because the hunt was stopped. */
  void abandonAll() {
    abandon(/* includesOverdue= */ true);
  }

  private synchronized void abandon(boolean includesOverdue) {
    isOver = true;
    running.stream()
        .filter(each -> includesOverdue || !each.isOverdue())
        .toList()
        .forEach(each -> each.cancellation.complete(true));
  }
}
