package dev.faultline.harness.run.load;

import dev.faultline.checkers.service.Gap;
import dev.faultline.checkers.service.OpenIntervals;
import dev.faultline.checkers.stats.RestartProperties;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.FaultGate;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.health.Trickle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Delays faults during an outage that no fault explains, because a fault would excuse it, and a
 * restart would cure a leak or a deadlock. If the outage lasts, the main phase ends without the
 * fault, and the checks after healing judge the cluster. Confined to the scheduler's thread.
 */
public final class FaultDelay implements FaultGate {
  /** Elections and pauses for garbage collection are usually shorter. */
  private static final Duration MIN_OUTAGE = Duration.ofSeconds(2);

  private final Scheduler scheduler;
  private final OpenIntervals open;
  private final Trickle trickle;
  private final Duration timeout;
  private final RunLog log;
  private final Runnable stopBackgroundFaults;
  private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
  private final List<Gap> awaited = new ArrayList<>();

  /** Creates a gate that delays each fault by at most {@code timeout}. */
  public FaultDelay(
      OpenIntervals open,
      Trickle trickle,
      Duration timeout,
      RunLog log,
      Runnable stopBackgroundFaults) {
    this.scheduler = log.scheduler();
    this.open = open;
    this.trickle = trickle;
    this.timeout = timeout;
    this.log = log;
    this.stopBackgroundFaults = stopBackgroundFaults;
  }

  /** Returns a future that completes if the main phase must end because an outage lasts. */
  public CompletableFuture<?> timedOut() {
    return timedOut;
  }

  @Override
  public boolean isClosed(boolean isLast) {
    if (awaited.isEmpty()) {
      open.ofNodes().stream()
          .filter(outage -> outage.hasFailedSince(recentNanos()) && mustAwait(outage, isLast))
          .forEach(awaited::add);
    }
    return isOutageOngoing();
  }

  /** A fault during the recovery from another one finds bugs, so it usually does not wait. */
  private boolean mustAwait(Gap outage, boolean isLast) {
    return isLast
        ? outage.isSpontaneous() || outage.hasLasted(MIN_OUTAGE)
        : outage.hasLasted(outage.isSpontaneous() ? MIN_OUTAGE : timeout);
  }

  /** Forgets the awaited outages that have ended, and all if the rest may be random failures. */
  private boolean isOutageOngoing() {
    awaited.retainAll(open.ofNodes());
    if (Gap.probabilityOf(awaited) >= Gap.SUSPICIOUS_PROBABILITY
        || log.state().excuse().isPresent()) {
      awaited.clear();
    }
    return !awaited.isEmpty();
  }

  @Override
  public CompletionStage<Boolean> awaitOpen() {
    if (!isOutageOngoing()) {
      return CompletableFuture.completedFuture(true);
    }
    log.announce("delaying a fault: " + awaited.getFirst() + " keeps failing");
    CompletableFuture<Boolean> isOpen = new CompletableFuture<>();
    // The last quarter has full load again, so that a rare operation is attempted.
    trickle.awaitReplica(scheduler.nowNanos(), timeout);
    // A background fault could prolong the outage, or restart the node.
    stopBackgroundFaults.run();
    poll(scheduler.nowNanos(), isOpen);
    return isOpen;
  }

  private long recentNanos() {
    return scheduler.nowNanos() - ServiceFollowUp.MAX_IDLE_TIME.toNanos();
  }

  private void poll(long startNanos, CompletableFuture<Boolean> isOpen) {
    boolean hasTime = scheduler.nowNanos() - startNanos < timeout.toNanos();
    // The workload may have left the node or the operation, but a trickle does not show that.
    long sinceNanos =
        hasTime ? Math.min(startNanos, recentNanos()) : startNanos + timeout.toNanos() / 2;
    awaited.removeIf(outage -> !outage.hasFailedSince(sinceNanos));
    if (!isOutageOngoing()) {
      trickle.endWait();
      isOpen.complete(true);
    } else if (hasTime) {
      scheduler.after(ServiceFollowUp.POLL_INTERVAL.toNanos(), () -> poll(startNanos, isOpen));
    } else {
      log.record(new RestartProperties.PlanAbandoned(awaited.getFirst().toString()));
      isOpen.complete(false);
      timedOut.complete(true);
    }
  }
}
