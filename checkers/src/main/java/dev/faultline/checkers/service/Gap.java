package dev.faultline.checkers.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An interval in which a {@link Subject} had failures and no success. Not thread-safe. */
public final class Gap {
  /** So much unexcused time is an outage. Elections and garbage collections are shorter. */
  public static final Duration MIN_OUTAGE = Duration.ofSeconds(5);

  /** A system may still react to a fault for this long, even though it has served again. */
  public static final Duration SETTLING_TIME = Duration.ofSeconds(5);

  /** Gaps with a lower {@linkplain #probabilityOf probability} are unlikely to be load shedding. */
  public static final double SUSPICIOUS_PROBABILITY = 1e-4;

  // Gaps of at least a second add up if they lie within a minute.
  private static final long MIN_INTERRUPTION_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long SERIES_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * The longest time between two failures counts only this much: the machine may have been
   * suspended.
   */
  private static final long MAX_STEP_NANOS = Duration.ofSeconds(2).toNanos();

  final Subject subject;

  /** When its first failed request was sent. */
  final long startNanos;

  int failures;

  /** The failures of requests that a follow-up sent again. */
  int retries;

  /** The failures that no fault overlapped. They alone are evidence against the system. */
  int evidence;

  /** Whether none of its failures was an answer. */
  boolean isSilent = true;

  /** Whether it consists of timeouts that began soon after a fault. */
  boolean mayBeBacklog = true;

  private final Set<String> sharedTraits;
  private final long servedNanos;
  private final @Nullable Gap previous;
  private Attempt lastFailure;
  private long firstEvidenceNanos;
  private long lastEvidenceNanos;
  private long unexcusedNanos;
  private long longestStepNanos = MAX_STEP_NANOS;
  private boolean isSpontaneous;

  Gap(Subject subject, Attempt firstFailure, long servedNanos, @Nullable Gap previous) {
    this.subject = subject;
    this.startNanos = firstFailure.invokedNanos();
    this.sharedTraits = new LinkedHashSet<>(firstFailure.traits());
    this.lastFailure = firstFailure;
    this.servedNanos = servedNanos;
    this.previous = previous;
  }

  void add(Attempt failure) {
    failures++;
    isSilent &= failure.isUnanswered();
    retries += failure.invocation().isNemesis() ? 1 : 0;
    sharedTraits.retainAll(failure.traits());
    lastFailure = failure.invokedNanos() >= lastFailure.invokedNanos() ? failure : lastFailure;
  }

  /**
   * Notes that no fault overlapped {@code failure}. Unless it is excused, the time since the
   * previous such failure counts, provided that the subject had recovered from the last fault.
   */
  void addEvidence(Attempt failure, long faultEndNanos, boolean isExcused) {
    long nowNanos = failure.completedNanos();
    long settledNanos = faultEndNanos + SETTLING_TIME.toNanos();
    // Before the first fault, a late answer cannot come from a fault's backlog.
    boolean hasRecovered =
        servedNanos > faultEndNanos
            || (faultEndNanos == ServiceView.NEVER && subject.successes > 0);
    if (evidence++ == 0) {
      firstEvidenceNanos = failure.invokedNanos();
      isSpontaneous = hasRecovered;
    } else if (hasRecovered && !isExcused) {
      long stepNanos = Math.max(0, nowNanos - Math.max(lastEvidenceNanos, settledNanos));
      // A longer step is evidence only if a request was waiting throughout.
      stepNanos = Math.min(stepNanos, Math.max(MAX_STEP_NANOS, failure.latencyNanos()));
      unexcusedNanos += Math.min(stepNanos, longestStepNanos);
      longestStepNanos = Math.max(longestStepNanos, stepNanos);
      mayBeBacklog &= failure.isUnanswered() && servedNanos < settledNanos;
    }
    lastEvidenceNanos = nowNanos;
  }

  boolean isOpen() {
    return subject.gap == this;
  }

  boolean isInterruption() {
    return unexcusedNanos >= MIN_INTERRUPTION_NANOS;
  }

  /** Returns this gap, followed by the earlier ones of its subject that add up with it. */
  List<Gap> series() {
    List<Gap> series = new ArrayList<>(List.of(this));
    for (Gap gap = isSuspicious() ? previous : null;
        gap != null && startNanos - gap.startNanos < SERIES_NANOS;
        gap = gap.previous) {
      if (gap.isSuspicious()) {
        series.add(gap);
      }
    }
    return series;
  }

  private boolean isSuspicious() {
    return probabilityOf(List.of(this)) < SUSPICIOUS_PROBABILITY;
  }

  boolean isOutage() {
    return isInterruption()
        && series().stream().mapToLong(gap -> gap.unexcusedNanos).sum() >= MIN_OUTAGE.toNanos();
  }

  /** Returns the failure that was sent last. */
  public Attempt lastFailure() {
    return lastFailure;
  }

  /** Returns whether the successes since {@code nanos} show that what failed works again. */
  public boolean isClosedSince(long nanos) {
    return subject.isArgument()
        ? subject.lastSuccessNanos >= nanos
        : subject.kind.worksSince(nanos);
  }

  /** Returns whether it closes only after many successes in a row through one node. */
  public boolean needsStreak() {
    return !subject.isArgument() && subject.kind.all.gap != null;
  }

  /** Returns whether it began after the subject had recovered from the last fault. */
  public boolean isSpontaneous() {
    return isSpontaneous;
  }

  /** Returns whether a request has failed since {@code nanos}. */
  public boolean hasFailedSince(long nanos) {
    return lastFailure.completedNanos() >= nanos;
  }

  /** Returns whether its failures outside of faults span {@code duration}. */
  public boolean hasLasted(Duration duration) {
    return lastEvidenceNanos - firstEvidenceNanos >= duration.toNanos();
  }

  /** Returns the probability that a system which merely sheds load has all these gaps. */
  public static double probabilityOf(List<Gap> gaps) {
    return gaps.stream()
        .mapToDouble(gap -> StrictMath.pow(gap.subject.failureRateOutside(gap), gap.evidence))
        .reduce(1, (a, b) -> a * b);
  }

  boolean overlaps(Gap other) {
    return hasFailedSince(other.startNanos) && other.hasFailedSince(startNanos);
  }

  /** Like {@link #toString}, but blames no node if {@code others} show that another failed too. */
  String describeAmong(List<Gap> others) {
    Set<String> traits = new LinkedHashSet<>(sharedTraits);
    others.stream()
        .filter(other -> other.subject.kind == subject.kind && overlaps(other))
        .filter(other -> other.subject.scope == subject.scope && !subject.isArgument())
        .forEach(other -> traits.retainAll(other.sharedTraits));
    // A follow-up repeats a single request, so its key is no cause of the failures of a whole kind.
    return subject.scope == Subject.Scope.KIND
        ? subject.kind.name
        : (subject.kind.name + " " + String.join(" ", traits)).strip();
  }

  /** Names the traits that all its failures share, as in "write of k1 with value=5 through n1". */
  @Override
  public String toString() {
    return describeAmong(List.of());
  }
}
