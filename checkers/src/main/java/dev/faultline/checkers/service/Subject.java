package dev.faultline.checkers.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests of one kind of operation that share a node, a key or arguments, or all of them. */
final class Subject {
  enum Scope {
    KIND,
    NODE,
    KEY,
    VALUE,
    /** A key or arguments, through one node. Follow-ups do not test it, since roles may move. */
    ON_NODE
  }

  /** Only so many failures of each gap count towards the usual rate, so that outages do not. */
  private static final int MAX_SAMPLED_FAILURES = 15;

  final OperationKind kind;
  final Scope scope;

  /** The key or the arguments that its requests share, if it {@link #isArgument}. */
  final Trait trait;

  long successes;

  /** How many gaps it has had. */
  long gaps;

  /** The successes since the last failure, not counting failures that found a lock held. */
  int streak;

  /** When the latest successful request was sent. */
  long lastSuccessNanos = ServiceView.NEVER;

  /** For a node: its latest success of any kind that a failure of this kind followed. */
  long servedBeforeFailureNanos = ServiceView.NEVER;

  /** For a node: whether it has had a success or a failed comparison. */
  boolean hasAnswered;

  /** For a node that must serve: its failures before the first fault and after the recovery. */
  int failuresInHealthyCluster;

  /** The node of the latest success. */
  String lastServer = "";

  /** Null if the latest request succeeded. */
  @Nullable Gap gap;

  /** Like {@link #lastSuccessNanos}, but without late answers, which may come from a backlog. */
  private long servedNanos;

  private long sampledFailures;
  private long sampledSuccesses;
  private long failedComparisons;

  Subject(OperationKind kind, Trait trait, long servedNanos) {
    this.kind = kind;
    this.scope = trait.scope();
    this.trait = trait;
    this.servedNanos = servedNanos;
  }

  boolean isArgument() {
    return scope != Scope.KIND && scope != Scope.NODE;
  }

  void succeeded(Attempt success) {
    int failures = gap == null || successes == 0 ? 0 : gap.evidence;
    sampledFailures += Math.min(failures, MAX_SAMPLED_FAILURES);
    sampledSuccesses += failures < MAX_SAMPLED_FAILURES ? 1 : 0;
    successes++;
    lastServer = success.node();
    streak++;
    lastSuccessNanos = Math.max(lastSuccessNanos, success.invokedNanos());
    Gap ended = gap;
    gap = null;
    if (ended != null && success.invokedNanos() < ended.lastFailure().invokedNanos()) {
      // A late answer says nothing about a request that followed it.
      failed(ended.lastFailure(), ended.lastFailure().describe());
    } else {
      servedNanos = lastSuccessNanos;
    }
  }

  /** A failed comparison is no success, but it was not refused either. */
  void comparisonFailed() {
    failedComparisons++;
    if (gap != null) {
      gap.refusalsInRow = 0;
    }
  }

  /** Returns the gap that {@code failure} opens or extends; null if a later request succeeded. */
  @Nullable Gap failed(Attempt failure, List<String> description) {
    if (failure.invokedNanos() < lastSuccessNanos) {
      return null;
    }
    if (gap == null) {
      gap = new Gap(this, failure, description, servedNanos);
      gaps++;
    }
    gap.add(failure, description);
    return gap;
  }

  /** Returns the probability that a request fails while the system works, as with load shedding. */
  double failureRateOutside(Gap excluded) {
    return isArgument()
        ? kind.relapseRate(excluded.evidence)
        : Math.max(sampledFailureRate(0), kind.anyKindThrough(excluded).sampledFailureRate(0));
  }

  /** Like {@link #failureRateOutside} for a node, but among all answers. */
  double refusalRate(Gap gap) {
    return Math.max(
        sampledFailureRate(failedComparisons), kind.anyKindThrough(gap).sampledFailureRate(0));
  }

  private double sampledFailureRate(long otherAnswers) {
    return (sampledFailures + 1.0) / (sampledFailures + sampledSuccesses + otherAnswers + 2);
  }
}
