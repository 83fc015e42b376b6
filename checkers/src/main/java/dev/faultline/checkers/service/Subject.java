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
    SHARD
  }

  final OperationKind kind;
  final Scope scope;

  /** The key or the arguments that its requests share, if it {@link #isArgument}. */
  final Trait trait;

  long successes;

  /** The successes since the last failure, not counting failures that found a lock held. */
  int streak;

  /** When the latest successful request was sent. */
  long lastSuccessNanos = ServiceView.NEVER;

  /** The node of the latest success. */
  String lastServer = "";

  /** Null if the latest request succeeded. */
  @Nullable Gap gap;

  /** Like {@link #lastSuccessNanos}, but without late answers, which may come from a backlog. */
  private long servedNanos;

  final UsualFailures usual = new UsualFailures();

  /** Counts only requests for keys that their node served last. Sharding refuses none of them. */
  final UsualFailures usualOfOwnKeys = new UsualFailures();

  Subject(OperationKind kind, Trait trait, long servedNanos) {
    this.kind = kind;
    this.scope = trait.scope();
    this.trait = trait;
    this.servedNanos = servedNanos;
  }

  boolean isArgument() {
    return scope != Scope.KIND && scope != Scope.NODE;
  }

  void succeeded(Attempt success, boolean isOfOwnKey) {
    usual.add(gap == null || successes == 0 ? 0 : gap.evidence, true);
    usualOfOwnKeys.add(gap == null ? 0 : gap.evidenceOfOwnKeys, isOfOwnKey);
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

  /** Returns the gap that {@code failure} opens or extends; null if a later request succeeded. */
  @Nullable Gap failed(Attempt failure, List<String> description) {
    if (failure.invokedNanos() < lastSuccessNanos) {
      return null;
    }
    gap = gap == null ? new Gap(this, failure, description, servedNanos) : gap;
    gap.add(failure, description);
    return gap;
  }

  /** Returns the probability that a request fails while the system works, as with load shedding. */
  double failureRateOutside(Gap excluded) {
    return isArgument()
        ? kind.relapseRate(excluded.evidence)
        : Math.max(usual.rate(), kind.anyKindThrough(excluded).usual.rate());
  }
}
