package dev.faultline.checkers.service;

import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether an unanswered request may have waited for something, such as a lock or a message.
 * It sees only what the clients see, and in doubt assumes a wait. Not thread-safe.
 */
final class Waits {
  private static final long NEVER = ServiceView.NEVER;
  private static final int NOBODY = -1;

  /** Requests that are sent within this time may be executed in any order. */
  private static final long MARGIN_NANOS = 500_000_000;

  private static final Set<String> ACQUISITIONS =
      Set.of(
          LockFunctions.LOCK.acquire(), LockFunctions.ELECTION.acquire(), LockFunctions.TAKE_OVER);

  /** The use of one row, lock, queue or log by the finished operations. */
  private static final class Usage {
    /** When the latest operation ended that may have locked it. */
    long busyNanos = NEVER;

    /** When an operation ended that may have left it locked, unless another has locked it since. */
    long abandonedNanos = NEVER;

    /** When the latest operation was invoked that got exclusive access. */
    long lockedNanos = NEVER;

    int holder = NOBODY;
  }

  private final Collection<Event> pending;
  private final Map<String, Usage> usageByKey = new LinkedHashMap<>();

  /** The processes that have not completed a poll since their logs were assigned. */
  private final Set<Integer> joiningConsumers = new LinkedHashSet<>();

  /** The functions that have promptly answered "empty" or "taken", rather than waiting. */
  private final Set<String> promptFunctions = new LinkedHashSet<>();

  /** The functions whose operations the workload has declared to block. */
  final Set<String> blockingFunctions = new LinkedHashSet<>();

  /** When the latest successful poll was invoked. */
  private long polledNanos = NEVER;

  private boolean hasMultiStepWrites;

  /** Takes a live view of the invocations that have not completed. */
  Waits(Collection<Event> pending) {
    this.pending = pending;
  }

  static boolean acquires(Attempt attempt) {
    return ACQUISITIONS.contains(attempt.kind());
  }

  /** Returns whether {@code attempt} may have waited. It must not have been added yet. */
  boolean mayHaveWaited(Attempt attempt) {
    Event request = attempt.invocation();
    long sinceNanos = attempt.invokedNanos() + MARGIN_NANOS;
    boolean mayBlock = blockingFunctions.contains(request.f());
    if (acquires(attempt)) {
      // A lock need not be fair, so it proves nothing that later requests got it.
      return (mayBlock || !promptFunctions.contains(request.f()))
          && attempt.keys().stream().anyMatch(key -> isContended(key, sinceNanos));
    }
    boolean mayPollWait =
        hasStep(request, "poll")
            && (!promptFunctions.contains(request.f())
                || joiningConsumers.contains(request.process())
                || polledNanos < sinceNanos);
    return switch (request.f()) {
      case "txn" ->
          mayPollWait
              || ((hasMultiStepWrites || isMultiStepWrite(attempt))
                  && mayBeLockedOut(request, sinceNanos));
      case "dequeue" ->
          !promptFunctions.contains(request.f()) || mayBeLockedOut(request, sinceNanos);
      // The work of a drain is unbounded, and an assignment may start a rebalance.
      case "drain", "assign" -> true;
      default -> mayBlock || mayPollWait;
    };
  }

  /** A key that a later request could write was not locked throughout. */
  private boolean mayBeLockedOut(Event request, long sinceNanos) {
    return Attempt.stepKeys(request, false).stream()
        .anyMatch(key -> usage(key).lockedNanos < sinceNanos && isContended(key, sinceNanos));
  }

  private boolean isContended(String key, long sinceNanos) {
    Usage usage = usage(key);
    return usage.busyNanos > sinceNanos
        || usage.abandonedNanos != NEVER
        || usage.holder != NOBODY
        || pending.stream().anyMatch(other -> Attempt.stepKeys(other, false).contains(key));
  }

  void add(Attempt attempt) {
    Event request = attempt.invocation();
    boolean isOk = attempt.error() == null;
    if (attempt.foundLockHeld()) {
      attempt.keys().forEach(key -> usage(key).busyNanos = attempt.completedNanos());
      gotNothing(attempt);
    } else if (acquires(attempt)) {
      used(attempt);
      // Even a failed attempt may have got the lock in one of its steps.
      attempt.keys().forEach(key -> usage(key).holder = request.process());
    }
    switch (request.f()) {
      case "txn", "send" -> {
        hasMultiStepWrites |= isMultiStepWrite(attempt);
        used(attempt);
      }
      case "dequeue" -> {
        used(attempt);
        if (isOk && attempt.result().equals(Json.NULL)) {
          gotNothing(attempt);
        }
      }
      case "release", "resign" -> {
        for (String key : attempt.keys()) {
          if ((isOk || attempt.isFailedComparison()) && usage(key).holder == request.process()) {
            usage(key).busyNanos = attempt.completedNanos();
            usage(key).holder = NOBODY;
          }
        }
      }
      case "assign" -> joiningConsumers.add(request.process());
      default -> {}
    }
    if (isOk && hasStep(request, "poll")) {
      polledNanos = Math.max(polledNanos, attempt.invokedNanos());
      // A new consumer's first poll may return at once even if the later ones block.
      if (!joiningConsumers.remove(request.process()) && !hasMessages(attempt.result())) {
        gotNothing(attempt);
      }
    }
  }

  private void used(Attempt attempt) {
    List<String> written = attempt.keys();
    for (String key : Attempt.stepKeys(attempt.invocation(), false)) {
      Usage usage = usage(key);
      usage.busyNanos = attempt.completedNanos();
      if (attempt.error() != null && (!attempt.error().definite() || attempt.isUnanswered())) {
        usage.abandonedNanos = attempt.completedNanos();
      } else if (attempt.error() == null && written.contains(key)) {
        usage.lockedNanos = Math.max(usage.lockedNanos, attempt.invokedNanos());
        if (usage.lockedNanos > usage.abandonedNanos) {
          usage.abandonedNanos = NEVER;
        }
      }
    }
  }

  private void gotNothing(Attempt attempt) {
    if (attempt.latencyNanos() < MARGIN_NANOS) {
      promptFunctions.add(attempt.invocation().f());
    }
  }

  private Usage usage(String key) {
    return usageByKey.computeIfAbsent(key, _ -> new Usage());
  }

  private static boolean isMultiStepWrite(Attempt attempt) {
    return Members.elements(attempt.invocation().value()).size() > 1 && !attempt.keys().isEmpty();
  }

  private static boolean hasStep(Event request, String verb) {
    return Members.elements(request.value()).stream()
        .anyMatch(step -> Members.elements(step).indexOf(Json.of(verb)) == 0);
  }

  private static boolean hasMessages(Json result) {
    return Members.elements(result).stream()
        .flatMap(step -> Members.elements(step).stream())
        .anyMatch(part ->
            part instanceof Json.Obj(Map<String, Json> logs)
                && logs.values().stream().anyMatch(log -> !Members.elements(log).isEmpty()));
  }
}
