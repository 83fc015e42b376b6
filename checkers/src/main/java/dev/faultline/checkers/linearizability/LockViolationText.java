package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes a lock violation in terms of who held the lock: {@code client 3 acquired the lock at 7
 * s while client 2 had held it since 5 s}.
 *
 * <p>The time shown for an acquisition is its completion, and for a release its invocation. The
 * operations of a counterexample are not linearizable, so the named holder cannot have released the
 * lock yet.
 *
 * @param noun the noun for the resource that is acquired and released, such as "the lock"
 * @param pronoun the pronoun for later mentions
 * @param illegalAcquirePhrase the phrase for why an acquisition is illegal
 * @param illegalReleasePhrase the phrase for why a release is illegal
 * @param hasTokens whether acquisitions return fencing tokens
 */
record LockViolationText(
    String noun,
    String pronoun,
    String illegalAcquirePhrase,
    String illegalReleasePhrase,
    boolean hasTokens) {

  /**
   * With this many other operations or more, the message gives their count instead of listing them.
   */
  private static final int MAX_LISTED = 4;

  static final LockViolationText FENCED = ofLock("when it was free", true);

  private static LockViolationText ofLock(String illegalReleasePhrase, boolean hasTokens) {
    return new LockViolationText(
        "the lock", "it", "when it was not free", illegalReleasePhrase, hasTokens);
  }

  static LockViolationText of(Semaphore semaphore) {
    boolean isMutex =
        semaphore.permits() == 1 || (semaphore.dependsOnProcess() && semaphore.maxOwners() == 1);
    if (isMutex) {
      return ofLock(
          semaphore.dependsOnProcess() ? "without holding it" : "when it was free", false);
    }
    String illegalReleasePhrase =
        semaphore.dependsOnProcess() ? "without holding one" : "when none was held";
    return new LockViolationText(
        "a permit", "one", "when none was left", illegalReleasePhrase, false);
  }

  Optional<Explanation> explain(ModelViolation violation) {
    TimedOperation blocked = culprit(violation);
    List<TimedOperation> others =
        violation.counterexample().stream().filter(other -> !other.equals(blocked)).toList();
    boolean isHeld =
        others.size() == 1
            && acquires(others.getFirst())
            && others.getFirst().completion() < blocked.completion();
    String circumstances =
        isHeld ? describeHolder(blocked, others.getFirst(), violation.formatter()) : null;
    if (circumstances == null) {
      String state = acquires(blocked) ? illegalAcquirePhrase : illegalReleasePhrase;
      circumstances =
          others.isEmpty() ? state : state + ": " + describe(others, violation.formatter());
    }
    return Optional.of(
        new Explanation(
            acquires(blocked) ? ObjectAnomaly.LOCK_NOT_FREE : ObjectAnomaly.LOCK_NOT_HELD,
            describe(blocked, noun, violation.formatter()) + " " + circumstances,
            List.of(),
            blocked));
  }

  /**
   * Returns the operation to blame: the blocked one, or the last to complete if all are completed
   * acquisitions.
   */
  private static TimedOperation culprit(ModelViolation violation) {
    boolean allAcquisitions =
        violation.counterexample().stream()
            .allMatch(each -> acquires(each) && !each.isIndeterminate());
    return allAcquisitions
        ? Collections.max(
            violation.counterexample(), Comparator.comparingInt(TimedOperation::completion))
        : violation.blocked();
  }

  /**
   * Describes the conflict with the acquisition {@code holder}, or returns null if that does not
   * explain the violation.
   */
  private @Nullable String describeHolder(
      TimedOperation blocked, TimedOperation holder, OperationFormatter formatter) {
    Long before = token(holder);
    Long after = token(blocked);
    if (before != null && after != null && (!acquires(blocked) || after <= before)) {
      return (acquires(blocked) ? "after " : "although ") + describe(holder, pronoun, formatter);
    }
    String owner = formatter.client(holder.invocation());
    boolean isSame = owner.equals(formatter.client(blocked.invocation()));
    return isSame && !acquires(blocked)
        ? null
        : "while %s had held %s since %s"
            .formatted(isSame ? "it" : owner, pronoun, formatter.timeOf(holder.completion()));
  }

  private String describe(List<TimedOperation> others, OperationFormatter formatter) {
    return others.size() >= MAX_LISTED
        ? "no order of these %d operations allows that".formatted(others.size() + 1)
        : others.stream()
            .map(other -> describe(other, pronoun, formatter))
            .collect(Collectors.joining(" and "));
  }

  private String describe(
      TimedOperation operation, String nounOrPronoun, OperationFormatter formatter) {
    Long token = token(operation);
    String phrase = nounOrPronoun + (token == null ? "" : " with token " + token);
    if (acquires(operation)) {
      return operation.isIndeterminate()
          ? formatter.describeAt(operation.invocation(), "requested " + phrase)
          : formatter.describeAt(operation.completion(), "acquired " + phrase);
    }
    return formatter.describeAt(operation.invocation(), "released " + phrase);
  }

  private static boolean acquires(TimedOperation operation) {
    return operation.call().f().equals(Lock.ACQUIRE);
  }

  /** Returns the fencing token of an operation, or null if it has none. */
  private @Nullable Long token(TimedOperation operation) {
    Json tokenValue = acquires(operation) ? operation.call().result() : operation.call().argument();
    return hasTokens && tokenValue instanceof Json.Int(long token) ? token : null;
  }
}
