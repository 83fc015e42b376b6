package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Extracts from a history the periods during which processes held locks, and finds leases that
 * expired early.
 */
final class LockHoldReader {

  /**
   * Node clocks may run fast by one part in this many, so a lease's duration is reduced by that
   * share.
   */
  private static final int CLOCK_DRIFT_DIVISOR = 10;

  private final History history;
  private final FindingFactory findingFactory;
  private final LockFunctions functions;
  private final Map<Integer, ProcessLockState> statesByProcess = new HashMap<>();
  final Map<String, List<LockHold>> holdsByKey = new LinkedHashMap<>();
  final List<Finding> earlyExpiries = new ArrayList<>();

  LockHoldReader(History history, LockFunctions functions) {
    this.history = history;
    this.findingFactory = new FindingFactory(history);
    this.functions = functions;
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        processEvent(i);
      }
    }
    statesByProcess.values().forEach(ProcessLockState::endHold);
  }

  private void processEvent(int event) {
    ProcessLockState owner =
        statesByProcess.computeIfAbsent(
            history.clientOf(history.process(event)), ProcessLockState::new);
    switch (history.type(event)) {
      case INVOKE -> {
        if (history.f(event).equals(functions.release())) {
          owner.releaseInvocation = event;
        }
      }
      case OK -> owner.onSuccess(event);
      case FAIL -> owner.onFailure(event);
      case INFO -> owner.endHold();
    }
  }

  private final class ProcessLockState {

    private final int process;
    private int lastRenewalInvocation = LockHold.NONE;
    private long ttlNanos;
    private int acquireCompletion = LockHold.NONE;
    private int releaseInvocation = LockHold.NONE;
    private List<Integer> writeInvocations = new ArrayList<>();

    ProcessLockState(int process) {
      this.process = process;
    }

    void onSuccess(int event) {
      String f = history.f(event);
      int invocation = history.counterpart(event);
      if (f.equals(functions.release())
          || f.equals(functions.acquire())
          || f.equals(LockFunctions.GRANT)) {
        endHold();
      }
      if (f.equals(functions.acquire())) {
        acquireCompletion = event;
      } else if (f.equals(LockFunctions.GRANT) || f.equals(LockFunctions.RENEW)) {
        lastRenewalInvocation = invocation;
        ttlNanos =
            history.value(event) instanceof Json.Int(long seconds)
                ? TimeUnit.SECONDS.toNanos(seconds)
                : 0;
      } else if (f.equals(functions.write()) && acquireCompletion != LockHold.NONE) {
        writeInvocations.add(invocation);
      }
    }

    void onFailure(int event) {
      if (history.f(event).equals(functions.release())) {
        releaseInvocation = LockHold.NONE;
      }
      OperationError error = history.error(event);
      if (error == null || !LockFunctions.LEASE_EXPIRED_CODES.contains(error.code())) {
        return;
      }
      if (history.timeNanos(event) < leasedUntil()) {
        Supplier<String> claim =
            () ->
                "%s was told at %s that its lease had expired, although it had renewed the lease at %s for %s"
                    .formatted(
                        findingFactory.client(event),
                        findingFactory.timeOf(event),
                        findingFactory.timeOf(lastRenewalInvocation),
                        Times.duration(ttlNanos));
        earlyExpiries.add(
            findingFactory.violation(
                CoordinationAnomaly.LOST_LEASE,
                findingFactory.key(event),
                claim,
                lastRenewalInvocation,
                event));
      }
      endHold();
      lastRenewalInvocation = LockHold.NONE;
    }

    /** Returns the earliest time at which the lease can expire, allowing for clock drift. */
    private long leasedUntil() {
      return lastRenewalInvocation == LockHold.NONE
          ? Long.MIN_VALUE
          : history.timeNanos(lastRenewalInvocation) + ttlNanos - ttlNanos / CLOCK_DRIFT_DIVISOR;
    }

    void endHold() {
      if (acquireCompletion != LockHold.NONE) {
        long leaseEnd = leasedUntil();
        long entitledUntil =
            releaseInvocation == LockHold.NONE
                ? leaseEnd
                : Math.min(leaseEnd, history.timeNanos(releaseInvocation));
        long heldUntil =
            writeInvocations.isEmpty()
                ? entitledUntil
                : Math.max(entitledUntil, history.timeNanos(writeInvocations.getLast()));
        holdsByKey
            .computeIfAbsent(findingFactory.key(acquireCompletion), _ -> new ArrayList<>())
            .add(
                new LockHold(
                    process,
                    history.counterpart(acquireCompletion),
                    acquireCompletion,
                    lastRenewalInvocation,
                    ttlNanos,
                    releaseInvocation,
                    writeInvocations,
                    leaseEnd,
                    heldUntil));
      }
      acquireCompletion = LockHold.NONE;
      releaseInvocation = LockHold.NONE;
      writeInvocations = new ArrayList<>();
    }
  }
}
