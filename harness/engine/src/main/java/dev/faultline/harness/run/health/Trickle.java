package dev.faultline.harness.run.health;

import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;

/**
 * Reduces the workload to a trickle during a long wait for progress, so that an overloaded cluster
 * can drain its queues. It sets no timer, so a short wait does not change a simulated run. Confined
 * to the scheduler's thread.
 */
public final class Trickle {
  private static final long MAX_FULL_LOAD_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long GAP_AFTER_ANSWER_NANOS = Duration.ofMillis(100).toNanos();
  private static final long GAP_WITHOUT_ANSWER_NANOS = Duration.ofSeconds(1).toNanos();

  private final Scheduler scheduler;
  private long fromNanos;
  private long untilNanos;
  private long lastInvokedNanos;
  private boolean wasAnswered;

  public Trickle(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Notes a wait of up to {@code limit} for the cluster to serve. */
  public void awaitService(long sinceNanos, Duration limit) {
    fromNanos = sinceNanos + Math.min(MAX_FULL_LOAD_NANOS, limit.toNanos() / 4);
    untilNanos = Long.MAX_VALUE;
  }

  /**
   * Notes a wait for a replica. Its last quarter has full load again, because a follower may apply
   * entries only in large batches.
   */
  public void awaitReplica(long sinceNanos, Duration limit) {
    awaitService(sinceNanos, limit);
    untilNanos = sinceNanos + limit.toNanos() / 4 * 3;
  }

  /** Restores the full load. */
  public void endWait() {
    untilNanos = fromNanos;
  }

  /** Returns whether the load is reduced now. */
  public boolean isActive() {
    return fromNanos <= scheduler.nowNanos() && scheduler.nowNanos() < untilNanos;
  }

  public boolean delaysNextOperation() {
    return isActive()
        && scheduler.nowNanos() - lastInvokedNanos
            < (wasAnswered ? GAP_AFTER_ANSWER_NANOS : GAP_WITHOUT_ANSWER_NANOS);
  }

  public void invoked() {
    lastInvokedNanos = scheduler.nowNanos();
    wasAnswered = false;
  }

  /** A prompt refusal, such as a follower's, leaves nothing in a queue either. */
  public void observe(FinishedOperation finished) {
    wasAnswered |=
        finished.wasServed()
            || finished.completedNanos() - finished.invokedNanos() < GAP_AFTER_ANSWER_NANOS;
  }
}
