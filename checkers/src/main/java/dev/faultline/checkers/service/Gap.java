package dev.faultline.checkers.service;

import java.time.Duration;
import java.util.List;

/**
 * An interval in which a {@link Subject} had no success. It counts only the failures that no fault
 * overlapped. Not thread-safe.
 */
public final class Gap {
  /** Elections and pauses for garbage collection are shorter. */
  static final Duration MIN_OUTAGE = Duration.ofSeconds(5);

  /** A system may still react to a fault for this long, even though it has served again. */
  private static final long SETTLING_NANOS = Duration.ofSeconds(5).toNanos();

  /** A longer time between two failures shows nothing: the machine may have been suspended. */
  private static final long MAX_STEP_NANOS = Duration.ofSeconds(2).toNanos();

  final Subject subject;
  final long startNanos;
  int failures;
  Attempt lastFailure;

  /** The time for which it failed before the next fault; 0 if it began during a recovery. */
  long unexcusedNanos;

  /** Whether the run has recorded that its environment does not explain the outage. */
  boolean isConfirmed;

  boolean wasRestarted;

  private final boolean isSpontaneous;

  /** The time of the last success before the gap. */
  private final long servedNanos;

  /**
   * The time until which the last fault excuses failures, although the subject had served again.
   */
  private final long settledNanos;

  Gap(
      Subject subject,
      Attempt firstFailure,
      boolean isSpontaneous,
      long servedNanos,
      long disturbedUntilNanos) {
    this.subject = subject;
    this.startNanos = firstFailure.invokedNanos();
    this.lastFailure = firstFailure;
    this.isSpontaneous = isSpontaneous;
    this.servedNanos = servedNanos;
    this.settledNanos = disturbedUntilNanos + SETTLING_NANOS;
  }

  void add(Attempt failure, boolean isUnexcused) {
    // Requests that queued up during a fault can delay later ones for as long as the load lasts.
    boolean mayBeBacklog = failure.isUnanswered() && servedNanos < settledNanos;
    if (isUnexcused && isSpontaneous && !mayBeBacklog && failure.completedNanos() > settledNanos) {
      long sinceNanos = Math.max(lastFailure.completedNanos(), settledNanos);
      unexcusedNanos += Math.min(MAX_STEP_NANOS, failure.completedNanos() - sinceNanos);
    }
    failures++;
    lastFailure = failure;
  }

  boolean isOutage() {
    return unexcusedNanos >= MIN_OUTAGE.toNanos();
  }

  boolean overlaps(Gap other) {
    return startNanos <= other.lastFailure.completedNanos()
        && other.startNanos <= lastFailure.completedNanos();
  }

  /** Returns whether the subject had served after the last fault, so that it is not recovering. */
  public boolean isSpontaneous() {
    return isSpontaneous;
  }

  /** Returns whether its node has restarted since it began. */
  public boolean wasRestarted() {
    return wasRestarted;
  }

  /** Returns whether a request has failed since {@code nanos}. */
  public boolean hasFailedSince(long nanos) {
    return lastFailure.completedNanos() >= nanos;
  }

  /** Returns whether {@code duration} lies between its first failure and its last. */
  public boolean hasLasted(Duration duration) {
    return lastFailure.completedNanos() - startNanos >= duration.toNanos();
  }

  /** Returns the probability that a system which merely sheds load has all these gaps. */
  public static double chanceOf(List<Gap> gaps) {
    return gaps.stream()
        .mapToDouble(gap -> StrictMath.pow(gap.subject.failureRateOutside(gap), gap.failures))
        .reduce(1, (a, b) -> a * b);
  }

  @Override
  public String toString() {
    return subject.toString();
  }
}
