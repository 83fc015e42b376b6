package dev.faultline.harness.run.load;

import static java.util.Objects.requireNonNullElse;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.stats.Rejections;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.run.health.ServiceLevel;
import dev.faultline.workloads.client.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Collects <em>hangs</em>: requests that got no answer although their node served later ones, they
 * had nothing to wait for, and no fault has occurred since their client's previous answer. Confined
 * to the scheduler's thread.
 */
public final class HangTracker {
  /** An answer within this time is prompt, however fast the earlier ones were. */
  private static final long PROMPT_NANOS = Duration.ofMillis(50).toNanos();

  /** Only a request that follows a timeout this closely shows that the node was working. */
  private static final long MAX_GAP_NANOS = Duration.ofSeconds(1).toNanos();

  /** A request is overdue after this time, even if its timeout spans several faults. */
  private static final long OVERDUE_NANOS = Duration.ofSeconds(1).toNanos();

  /** A client's timer may expire slightly early. */
  private static final double TIMER_TOLERANCE = 0.97;

  /**
   * An unanswered request.
   *
   * @param usualNanos the latency of its client's previous answer
   */
  record Hang(String node, String kind, long invokedNanos, long endNanos, long usualNanos) {
    boolean lasted(Duration timeout) {
      return endNanos - invokedNanos >= TIMER_TOLERANCE * timeout.toNanos();
    }
  }

  /** Reads and writes are separate, because a stalled disk or a follower holds up only writes. */
  private record NodeAndAccess(String node, boolean isReadOnly) {}

  private static final class Service {
    final Set<String> servedKinds = new LinkedHashSet<>();

    /** Timeouts that no request overtook, perhaps because no client was free to send one. */
    final List<Hang> undecided = new ArrayList<>();

    /** When the latest request that was served was invoked. */
    long servedNanos = Long.MIN_VALUE;
  }

  private final Duration shortTimeout;
  private final Duration longTimeout;
  private final LongSupplier disturbedUntilNanos;
  private final Map<NodeAndAccess, Service> services = new LinkedHashMap<>();
  private final Map<Integer, Event> pendingByProcess = new LinkedHashMap<>();
  private final WaitTracker waits;

  /** The clients whose latest request was answered, unless a fault may have affected them since. */
  private final Map<Integer, Long> latencyNanosByProcess = new LinkedHashMap<>();

  private final List<Hang> hangs = new ArrayList<>();
  private long lastEventNanos;
  private long lastExcusedNanos;
  private int lastProcess;
  private int lateAnswers;
  private boolean isChecking;

  /**
   * Creates a tracker for clients with these two timeouts.
   *
   * @param disturbedUntilNanos returns the latest time at which a fault is known to be active
   */
  public HangTracker(
      Duration shortTimeout, Duration longTimeout, LongSupplier disturbedUntilNanos) {
    this.shortTimeout = shortTimeout;
    this.longTimeout = longTimeout;
    this.disturbedUntilNanos = disturbedUntilNanos;
    this.waits = new WaitTracker(shortTimeout.dividedBy(2), pendingByProcess.values());
  }

  /**
   * Notes a fault, a restart or a change of leader. A request that was already overdue still raises
   * a suspicion, but cannot confirm one.
   */
  public void disturbed(long nowNanos) {
    lastEventNanos = nowNanos;
    latencyNanosByProcess.keySet().removeIf(process -> isChecking || !isOverdue(process));
  }

  private boolean isOverdue(int process) {
    Event invocation = pendingByProcess.get(process);
    return invocation != null
        && lastEventNanos - invocation.timeNanos()
            >= Math.min(shortTimeout.toNanos(), OVERDUE_NANOS);
  }

  /** Notes the start or the end of an operation. */
  public void observe(Event event) {
    if (disturbedUntilNanos.getAsLong() >= lastEventNanos) {
      disturbed(lastEventNanos);
    }
    lastEventNanos = event.timeNanos();
    lastProcess = event.process();
    if (event.type() == EventType.INVOKE) {
      pendingByProcess.put(lastProcess, event);
    } else {
      pendingByProcess.remove(lastProcess);
    }
  }

  /** Classifies the operation that the latest event completed. */
  public void observe(FinishedOperation finished) {
    Long usualNanos = latencyNanosByProcess.remove(lastProcess);
    Operation operation = finished.operation();
    String kind = OutcomeCounts.kindOf(operation.f(), operation.value());
    Service service =
        services.computeIfAbsent(
            new NodeAndAccess(finished.node(), operation.isReadOnly()), unused -> new Service());
    OperationError error = ServiceTracker.errorOf(finished.outcome()).orElse(null);
    if (error == null || ServiceLevel.isResponse(error)) {
      long latencyNanos = finished.completedNanos() - finished.invokedNanos();
      latencyNanosByProcess.put(lastProcess, latencyNanos);
      // A long wait for a lock does not show that the node is slow.
      lateAnswers +=
          isLate(latencyNanos)
                  && !(WaitTracker.acquires(operation)
                      && waits.mayHaveWaited(lastProcess, finished))
              ? 1
              : 0;
      if (error == null || Rejections.includes(error, /* isApplication= */ true)) {
        served(service, kind, finished.invokedNanos(), latencyNanos);
      }
    } else if (mayHaveHung(finished) && service.servedKinds.contains(kind)) {
      Hang hang =
          new Hang(
              finished.node(),
              kind,
              finished.invokedNanos(),
              finished.completedNanos(),
              requireNonNullElse(usualNanos, 0L));
      // The short timeout leaves too little time to see whether a transaction's keys are free.
      boolean canExcuse = isChecking || !(operation instanceof Operation.Transaction);
      // Without an earlier answer, the connection may date from a fault.
      if (hang.lasted(shortTimeout)
          && (usualNanos == null || (canExcuse && waits.mayHaveWaited(lastProcess, finished)))) {
        lastExcusedNanos = hang.endNanos();
      } else if (hang.lasted(shortTimeout)) {
        // Requests that were sent at about the same time may reach a stalling node in any order.
        boolean wasOvertaken =
            service.servedNanos > hang.invokedNanos() + shortTimeout.toNanos() / 2;
        (wasOvertaken ? hangs : service.undecided).add(hang);
      }
    }
    waits.observe(lastProcess, finished);
  }

  private void served(Service service, String kind, long invokedNanos, long latencyNanos) {
    service.servedKinds.add(kind);
    service.servedNanos = Math.max(service.servedNanos, invokedNanos);
    // After a stall of the whole node, the first answer is slow.
    for (Hang hang : service.undecided) {
      if (invokedNanos - hang.endNanos() < MAX_GAP_NANOS
          && latencyNanos < PROMPT_NANOS + 2 * hang.usualNanos()) {
        hangs.add(hang);
      }
    }
    service.undecided.clear();
  }

  /** Returns whether a node did not respond to an operation. */
  static boolean mayHaveHung(FinishedOperation finished) {
    return ServiceTracker.errorOf(finished.outcome())
        .filter(error ->
            !ServiceLevel.isResponse(error)
                && !Defects.isDefectCode(error.code())
                && !error.code().equals(Defects.DRIVER_TIMEOUT_CODE))
        .isPresent();
  }

  private boolean isLate(long latencyNanos) {
    return latencyNanos > longTimeout.toNanos() / 4;
  }

  /** Returns the hangs and discards all evidence: what raised a suspicion must not confirm it. */
  List<Hang> beginCheck() {
    List<Hang> suspects = new ArrayList<>(hangs);
    // No request followed the last timeouts of the workload. Short ones may be slow answers.
    for (Service service : services.values()) {
      if (service.undecided.stream().anyMatch(hang -> hang.lasted(longTimeout))) {
        suspects.addAll(service.undecided);
      }
    }
    isChecking = true;
    hangs.clear();
    services.clear();
    latencyNanosByProcess.clear();
    lateAnswers = 0;
    return suspects;
  }

  /** Discards the evidence of a check that the workload outlasts. */
  public void endCheck() {
    var unused = beginCheck();
    isChecking = false;
  }

  /** Returns whether there are enough hangs for a {@link HangCheck} to test them. */
  public boolean raisesSuspicion() {
    return hangs.size() >= HangCheck.MIN_SUSPECTS;
  }

  List<Hang> hangs() {
    return hangs;
  }

  /** Returns when the latest timeout occurred that a wait or a fault may explain; 0 if none did. */
  long lastExcusedNanos() {
    return lastExcusedNanos;
  }

  /** Returns how many answers took more than a quarter of the long timeout. */
  int lateAnswers() {
    return lateAnswers;
  }

  /** Returns whether a request that was sent before {@code nanos} may yet turn out to hang. */
  boolean isUndecided(long nanos) {
    return pendingByProcess.values().stream().anyMatch(each -> each.timeNanos() < nanos)
        || services.values().stream()
            .flatMap(service -> service.undecided.stream())
            .anyMatch(hang ->
                hang.invokedNanos() < nanos && lastEventNanos - hang.endNanos() < MAX_GAP_NANOS);
  }

  Duration longTimeout() {
    return longTimeout;
  }
}
