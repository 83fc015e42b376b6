package dev.faultline.checkers.service;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The outcomes of one kind of operation: through one node, with one argument, or all of them. */
final class Subject {
  enum Scope {
    ALL(""),
    NODE(" through "),
    KEY(" of "),
    VALUE(" with ");

    private final String preposition;

    Scope(String preposition) {
      this.preposition = preposition;
    }
  }

  // The lowest assumed probabilities that a working operation fails. Failures of a node come in
  // bursts, whereas those of an argument only count between the successes of others.
  private static final double MIN_NODE_FAILURE_RATE = 0.3;
  private static final double MIN_ARGUMENT_FAILURE_RATE = 0.1;

  final OperationKind kind;
  final Scope scope;
  final String name;

  long successes;

  /** The failures that were part of a gap. */
  long gapFailures;

  /** When the latest successful request was invoked. */
  long lastSuccessNanos = ServiceView.NEVER;

  /** The successes since the last failure that did not just find a lock held. */
  int streak;

  /** The failures since the last success, including those that a fault excuses. */
  long failuresInARow;

  boolean hasRestartedSinceFailure;
  @Nullable Gap gap;
  private @Nullable Attempt lastFailure;
  private final Map<String, Long> successNanosByNode = new HashMap<>();

  Subject(OperationKind kind, Scope scope, String name) {
    this.kind = kind;
    this.scope = scope;
    this.name = name;
  }

  void succeeded(Attempt success) {
    successes++;
    streak++;
    lastSuccessNanos = Math.max(lastSuccessNanos, success.invokedNanos());
    successNanosByNode.merge(success.node(), success.invokedNanos(), Math::max);
    gap = null;
    // A slow success says nothing about a request that was sent later.
    Attempt latest = scope == Scope.NODE ? kind.all.lastFailure : lastFailure;
    if (latest == null || success.invokedNanos() >= latest.invokedNanos()) {
      failuresInARow = 0;
    }
  }

  void failed(Attempt failure) {
    streak = failure.foundLockHeld() ? streak : 0;
    boolean wasOvertaken =
        failure.invokedNanos() < successNanosByNode.getOrDefault(failure.node(), ServiceView.NEVER);
    if (lastFailure == null
        || (!wasOvertaken && failure.invokedNanos() >= lastFailure.invokedNanos())) {
      lastFailure = failure;
    }
    if (!wasOvertaken) {
      failuresInARow++;
      hasRestartedSinceFailure = false;
    }
  }

  /** Adds a failure that no fault overlapped to the open gap, and returns that gap. */
  Gap extendGap(Attempt failure, long disturbedUntilNanos, boolean isUnexcused) {
    if (gap == null) {
      // An argument is tracked only from its first failure on.
      boolean isNew = successes == 0 && failuresInARow == 1;
      long servedNanos = isNew ? failure.invokedNanos() : lastSuccessNanos;
      boolean isRecovering = successes == 0 && !isNew && disturbedUntilNanos > ServiceView.NEVER;
      boolean isSpontaneous = !isRecovering && Math.max(0, servedNanos) >= disturbedUntilNanos;
      gap = new Gap(this, failure, isSpontaneous, Math.max(0, servedNanos), disturbedUntilNanos);
    }
    gapFailures++;
    gap.add(failure, isUnexcused && disturbedUntilNanos <= gap.startNanos);
    return gap;
  }

  /** Returns the probability that a request of this subject fails while the system works. */
  double failureRateOutside(Gap excluded) {
    Subject sample = scope == Scope.NODE ? this : kind.all;
    long failures =
        Math.max(
            0, (scope == Scope.NODE ? gapFailures : kind.isolatedFailures) - excluded.failures);
    return Math.max(
        scope == Scope.NODE ? MIN_NODE_FAILURE_RATE : MIN_ARGUMENT_FAILURE_RATE,
        (failures + 1.0) / (failures + sample.successes + 2));
  }

  /** Returns the latest failure, of which there must be one. */
  Attempt lastFailure() {
    return Objects.requireNonNull(lastFailure);
  }

  @Override
  public String toString() {
    return kind.name + scope.preposition + name;
  }
}
