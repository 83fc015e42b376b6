package dev.faultline.checkers.service;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.stats.FrequentErrors;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An interval in which a {@link Subject} had failures and no success. Not thread-safe. */
public final class Gap {
  /** Gaps with a lower {@linkplain #probabilityOf probability} are unlikely to be load shedding. */
  public static final double SUSPICIOUS_PROBABILITY = 1e-4;

  // The lowest assumed probabilities that a working operation fails. Failures of a node come in
  // bursts, but those of an argument count only directly after a success.
  private static final double MIN_NODE_FAILURE_RATE = 0.3;
  private static final double MIN_ARGUMENT_FAILURE_RATE = 0.1;

  /** A failure shows the state of its node for at most this long after its end. */
  private static final long MAX_UNOBSERVED_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int MAX_EXAMPLES = 4;

  final Subject subject;

  /** When its first failed request was sent. */
  final long startNanos;

  /** The nodes through which it has had failures. */
  final Set<String> nodes = new LinkedHashSet<>();

  int failures;

  /** The failures of requests that a follow-up sent again. */
  int retries;

  /** The failures that no fault overlapped. They alone are evidence against the system. */
  int evidence;

  /** The evidence since the latest failed comparison, and the most that this has been. */
  int refusalsInRow;

  int mostRefusalsInRow;

  /** For how long sending a request was in vain, after its node had recovered from any fault. */
  long lostNanos;

  /** How much longer those requests waited, if there were several. */
  private long lastWaitNanos;

  /** When the last request was sent that got a prompt answer before it. */
  final long servedNanos;

  /** The first {@link #evidence} with each of its first few errors. */
  private final Map<OperationError, Attempt> examplesByError = new LinkedHashMap<>();

  private final Set<String> sharedTraits;
  private boolean hasSeveralKinds;
  private Attempt lastFailure;

  /** The last failure that counted as {@link #evidence}; until there is one, the first failure. */
  private Attempt lastEvidence;

  /** The last failure on the node that served last. The others may refuse for their own reasons. */
  @Nullable Attempt failureOfLastServer;

  private long firstEvidenceNanos;
  private long lastSentNanos;
  private boolean isSpontaneous;

  Gap(Subject subject, Attempt firstFailure, List<String> traits, long servedNanos) {
    this.subject = subject;
    this.startNanos = firstFailure.invokedNanos();
    this.sharedTraits = new LinkedHashSet<>(traits);
    this.lastFailure = firstFailure;
    this.lastEvidence = firstFailure;
    this.servedNanos = servedNanos;
  }

  /** Adds a failure, which has the {@linkplain Attempt#describe described} {@code traits}. */
  void add(Attempt failure, List<String> traits) {
    failures++;
    nodes.add(failure.node());
    failureOfLastServer = failure.node().equals(subject.lastServer) ? failure : failureOfLastServer;
    retries += failure.invocation().isNemesis() ? 1 : 0;
    sharedTraits.retainAll(traits);
    hasSeveralKinds |= !failure.kind().equals(lastFailure.kind());
    lastFailure = failure.invokedNanos() >= lastFailure.invokedNanos() ? failure : lastFailure;
  }

  /**
   * Notes that no fault overlapped {@code failure}. Unless it is excused, the time since the
   * previous such failure is lost. That does not hold for the recovery from a fault, which ends
   * when the node serves again, and does not include a gap that had begun without the fault.
   *
   * @param hasNodeRecovered whether the node has since served a request with the same access. That
   *     is no evidence for a key, since data may be loaded in stages.
   */
  void addEvidence(
      Attempt failure, long faultEndNanos, boolean hasNodeRecovered, boolean isExcused) {
    // Before the first fault, a late answer cannot come from a fault's backlog.
    boolean hasRecovered =
        servedNanos > faultEndNanos
            || (faultEndNanos == ServiceView.NEVER && subject.successes > 0);
    long sentNanos = failure.invokedNanos();
    if (evidence++ == 0) {
      firstEvidenceNanos = sentNanos;
      lastSentNanos = sentNanos;
      isSpontaneous = hasRecovered;
    } else if (!isExcused
        && (hasRecovered
            || (hasNodeRecovered && subject.successes > 0 && !subject.isArgument())
            || lostNanos >= Outages.MIN_INTERRUPTION_NANOS)) {
      long fromNanos = Math.max(lastSentNanos, faultEndNanos + Outages.SETTLING_NANOS);
      lostNanos += Math.max(0, Math.min(sentNanos, endNanos() + MAX_UNOBSERVED_NANOS) - fromNanos);
      lastWaitNanos = Math.max(0, failure.completedNanos() - Math.max(sentNanos, fromNanos));
    }
    lastSentNanos = Math.max(lastSentNanos, sentNanos);
    mostRefusalsInRow = Math.max(mostRefusalsInRow, ++refusalsInRow);
    lastEvidence = failure;
    if (examplesByError.size() < MAX_EXAMPLES) {
      examplesByError.putIfAbsent(Objects.requireNonNull(failure.error()), failure);
    }
  }

  boolean isOpen() {
    return subject.gap == this;
  }

  /**
   * Returns the time that its clients have lost. A request that hangs shows only the state at its
   * arrival, so the last waits count only if the node answered nothing at all meanwhile.
   */
  long totalNanos() {
    return lostNanos + (subject.kind.isAnyKind() && !subject.isArgument() ? lastWaitNanos : 0);
  }

  /** Returns when its last failure outside of faults completed. */
  long endNanos() {
    return lastEvidence.completedNanos();
  }

  /** Returns the failure that best shows its cause. */
  Attempt example() {
    return Objects.requireNonNullElse(failureOfLastServer, lastEvidence);
  }

  /** Describes {@code example} and one failure with another error, since a follower may refuse. */
  String describeErrors(Attempt example) {
    return Stream.concat(
            Stream.of(example),
            examplesByError.values().stream()
                .filter(each -> !errorOf(each).equals(errorOf(example)))
                .limit(1))
        .map(each -> "on " + each.node() + " with " + errorOf(each))
        .collect(Collectors.joining(" and "));
  }

  private static String errorOf(Attempt failure) {
    return FrequentErrors.describe(Objects.requireNonNull(failure.error()));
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
    return evidence > 0 && endNanos() - firstEvidenceNanos >= duration.toNanos();
  }

  /** Returns the probability that a system which merely sheds load has all these gaps. */
  public static double probabilityOf(List<Gap> gaps) {
    return gaps.stream()
        .mapToDouble(gap -> StrictMath.pow(gap.assumedFailureRate(), gap.evidence))
        .reduce(1, (a, b) -> a * b);
  }

  double assumedFailureRate() {
    return Math.max(
        subject.isArgument() ? MIN_ARGUMENT_FAILURE_RATE : MIN_NODE_FAILURE_RATE,
        subject.failureRateOutside(this));
  }

  /** Returns whether {@code other} is this gap, or a simultaneous one of its kind on any node. */
  boolean isSameOrPeer(Gap other) {
    return other == this
        || (subject.scope == Subject.Scope.NODE
            && other.subject.scope == Subject.Scope.NODE
            && subject.kind == other.subject.kind
            && hasFailedSince(other.startNanos)
            && other.hasFailedSince(startNanos));
  }

  /** Like {@link #toString}, but blames no node if {@code others} show that another failed too. */
  String describeAmong(List<Gap> others) {
    Set<String> traits = new LinkedHashSet<>(sharedTraits);
    others.stream()
        .filter(this::isSameOrPeer)
        .forEach(other -> traits.retainAll(other.sharedTraits));
    // A follow-up repeats a single request, so its key is no cause of the failures of a whole kind.
    String kind = hasSeveralKinds ? subject.kind.name : lastFailure.kind();
    return subject.scope == Subject.Scope.KIND
        ? kind
        : (kind + " " + String.join(" ", traits)).strip();
  }

  /** Names the traits that all its failures share, as in "write of k1 with value=5 through n1". */
  @Override
  public String toString() {
    return describeAmong(List.of());
  }
}
