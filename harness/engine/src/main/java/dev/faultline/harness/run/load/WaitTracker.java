package dev.faultline.harness.run.load;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.run.health.ServiceLevel;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.QueueOperation;
import dev.faultline.workloads.revisions.PollWatches;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether an unanswered request may have waited for something, such as a lock or a message.
 * It sees only what the clients see, and in doubt assumes a wait. Not thread-safe.
 */
final class WaitTracker {
  private static final long NEVER = Long.MIN_VALUE;
  private static final int NOBODY = -1;

  /** The use of one row, lock, queue or log by the finished operations. */
  private static final class Usage {
    /** When the latest operation ended that may have locked it. */
    long busyNanos = NEVER;

    /** When an operation ended that may have left it locked, unless another has locked it since. */
    long abandonedNanos = NEVER;

    /** When the latest operation was invoked that got exclusive access. */
    long lockedNanos = NEVER;

    /** When the latest successful poll was invoked. */
    long polledNanos = NEVER;

    int holder = NOBODY;
  }

  private final long marginNanos;
  private final Collection<Event> pending;
  private final Map<String, Usage> usageByKey = new LinkedHashMap<>();

  /** The processes that have not completed a poll since their logs were assigned. */
  private final Set<Integer> joiningConsumers = new LinkedHashSet<>();

  /** The functions that have promptly answered "empty" or "taken", rather than waiting. */
  private final Set<String> nonBlockingFunctions = new LinkedHashSet<>();

  private boolean hasMultiStepWrites;

  /**
   * Creates a tracker.
   *
   * @param margin requests that are sent within this time may be executed in any order
   * @param pending a live view of the invocations that have not completed
   */
  WaitTracker(Duration margin, Collection<Event> pending) {
    this.marginNanos = margin.toNanos();
    this.pending = pending;
  }

  /** Returns whether an operation may have waited. It must not have been observed yet. */
  boolean mayHaveWaited(int process, FinishedOperation finished) {
    Operation operation = finished.operation();
    long sinceNanos = finished.invokedNanos() + marginNanos;
    boolean mayBlock = !nonBlockingFunctions.contains(operation.f());
    return switch (operation) {
      case Operation.Transaction transaction ->
          (hasMultiStepWrites || isMultiStepWrite(transaction))
              && mayBeLockedOut(operation, sinceNanos);
      // A lock need not be fair, so it proves nothing that later requests got it.
      case LockOperation lock ->
          acquires(lock)
              && (mayBlock || asksToWait(lock))
              && lock.keys().stream().anyMatch(key -> isContended(key, sinceNanos));
      case QueueOperation.Dequeue unused -> mayBlock || mayBeLockedOut(operation, sinceNanos);
      case QueueOperation.Drain unused -> true; // Its work is unbounded.
      case LogOperation.Assign unused -> true; // It may start a rebalance.
      case LogOperation log ->
          (polls(log) && (mayBlock || mayBeRebalancing(process, log, sinceNanos)))
              || (log instanceof LogOperation.Transaction && mayBeLockedOut(log, sinceNanos));
      case PollWatches poll -> finished.completedNanos() < sinceNanos + poll.duration().toNanos();
      default -> operation.isClusterWide();
    };
  }

  /** A key that a later request could write was not locked throughout. */
  private boolean mayBeLockedOut(Operation operation, long sinceNanos) {
    return operation.keys().stream()
        .anyMatch(key -> usage(key).lockedNanos < sinceNanos && isContended(key, sinceNanos));
  }

  private boolean isContended(String key, long sinceNanos) {
    Usage usage = usage(key);
    return usage.busyNanos > sinceNanos
        || usage.abandonedNanos != NEVER
        || usage.holder != NOBODY
        || pending.stream().anyMatch(invocation -> accesses(invocation, key));
  }

  private boolean mayBeRebalancing(int process, LogOperation log, long sinceNanos) {
    return joiningConsumers.contains(process)
        || log.keys().stream().anyMatch(key -> usage(key).polledNanos < sinceNanos);
  }

  /** Takes an operation of {@code process} into account. */
  void observe(int process, FinishedOperation finished) {
    switch (finished.operation()) {
      case Operation.Transaction transaction -> {
        hasMultiStepWrites |= isMultiStepWrite(transaction);
        for (MicroOperation step : transaction.operations()) {
          used(step.key(), finished, /* isExclusive= */ !step.isRead());
        }
      }
      case LockOperation lock -> lock.keys().forEach(key -> observeLock(process, key, finished));
      case QueueOperation.Dequeue(String key) -> {
        used(key, finished, /* isExclusive= */ true);
        if (finished.outcome() instanceof Outcome.Ok ok && ok.value().equals(Json.NULL)) {
          gotNothing(finished);
        }
      }
      case LogOperation.Assign unused -> joiningConsumers.add(process);
      case LogOperation log -> log.parts().forEach(step -> observeLog(process, step, finished));
      default -> {}
    }
  }

  private void observeLock(int process, String key, FinishedOperation finished) {
    Operation operation = finished.operation();
    Usage usage = usage(key);
    if (finished.outcome() instanceof Outcome.Fail(OperationError error)
        && error.code().equals(LockOperation.LOCK_HELD)) {
      usage.busyNanos = finished.completedNanos();
      gotNothing(finished);
    } else if (acquires(operation)) {
      used(key, finished, /* isExclusive= */ true);
      usage.holder = process; // Even a failed attempt may have got the lock in one of its steps.
    } else if ((operation instanceof LockOperation.Release
            || operation instanceof LockOperation.Resign)
        && finished.wasServed()
        && usage.holder == process) {
      usage.busyNanos = finished.completedNanos();
      usage.holder = NOBODY;
    }
  }

  private void observeLog(int process, LogOperation.Step step, FinishedOperation finished) {
    if (step instanceof LogOperation.Send send) {
      used(send.log(), finished, /* isExclusive= */ true);
    } else if (finished.outcome() instanceof Outcome.Ok ok) {
      // A new consumer's first poll may return at once even if the later ones block.
      if (!joiningConsumers.remove(process)
          && LogOperation.lastPolledOffsets(ok.value()).isEmpty()) {
        gotNothing(finished);
      }
      for (String key : step.keys()) {
        usage(key).polledNanos = Math.max(usage(key).polledNanos, finished.invokedNanos());
      }
    }
  }

  private void used(String key, FinishedOperation finished, boolean isExclusive) {
    Usage usage = usage(key);
    usage.busyNanos = finished.completedNanos();
    if (finished.outcome() instanceof Outcome.Info
        || (finished.outcome() instanceof Outcome.Fail(OperationError error)
            && !ServiceLevel.isResponse(error))) {
      usage.abandonedNanos = finished.completedNanos();
    } else if (isExclusive && finished.wasServed()) {
      usage.lockedNanos = Math.max(usage.lockedNanos, finished.invokedNanos());
      if (usage.lockedNanos > usage.abandonedNanos) {
        usage.abandonedNanos = NEVER;
      }
    }
  }

  private void gotNothing(FinishedOperation finished) {
    if (finished.completedNanos() - finished.invokedNanos() < marginNanos) {
      nonBlockingFunctions.add(finished.operation().f());
    }
  }

  private Usage usage(String key) {
    return usageByKey.computeIfAbsent(key, unused -> new Usage());
  }

  private static boolean accesses(Event invocation, String key) {
    return key.equals(invocation.key())
        || Members.elements(invocation.value()).stream()
            .map(Members::elements)
            .anyMatch(step -> step.size() > 1 && step.get(1).equals(Json.of(key)));
  }

  private static boolean isMultiStepWrite(Operation.Transaction transaction) {
    return transaction.operations().size() > 1 && !transaction.isReadOnly();
  }

  /** Returns whether {@code operation} competes for a lock or for leadership. */
  static boolean acquires(Operation operation) {
    return operation instanceof LockOperation.Acquire
        || operation instanceof LockOperation.FencedAcquire
        || operation instanceof LockOperation.Campaign
        || operation instanceof LockOperation.TakeOver;
  }

  private static boolean asksToWait(LockOperation acquisition) {
    return switch (acquisition) {
      case LockOperation.Acquire acquire -> acquire.blocking();
      case LockOperation.FencedAcquire acquire -> acquire.blocking();
      default -> true;
    };
  }

  private static boolean polls(LogOperation log) {
    return log.parts().stream().anyMatch(LogOperation.Poll.class::isInstance);
  }
}
