package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.service.Gap;
import dev.faultline.checkers.service.OpenIntervals;
import dev.faultline.checkers.service.ServiceEvents;
import dev.faultline.checkers.service.ServiceView;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase;
import dev.faultline.harness.run.load.RestartDelay;
import dev.faultline.harness.run.load.ServiceFollowUp;
import dev.faultline.harness.scenario.FaultSettings;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Steers a run by its {@link ServiceView}: restarts wait for an open interval without success, and
 * more requests follow the recovery. Confined to the scheduler's thread.
 */
final class ServicePhases {
  /** An overloaded machine explains an outage only if a request has recently taken this long. */
  private static final long SLOW_REQUEST_NANOS = Duration.ofMillis(500).toNanos();

  private static final long RECENT_NANOS = Duration.ofSeconds(10).toNanos();

  private final RunContext run;
  private final ServiceView view;
  private final ServiceFollowUp followUp;
  private final RestartDelay restartDelay;
  private boolean isCheckingBeforeRestart;
  private long slowUntilNanos = Long.MIN_VALUE;
  private long backlogUntilNanos = Long.MIN_VALUE;

  ServicePhases(RunContext run) {
    this.run = run;
    this.view = new ServiceView(run.scenario.load().timeout().toNanos());
    // The history does not store lost messages, which would otherwise cause needless follow-ups.
    run.log.onStored(_ -> view.disturbedUntil(run.environment.messageFaultsUntilNanos()));
    this.followUp = new ServiceFollowUp(run.log, view, run.scenario, this::isCancelled);
    OpenIntervals open = new OpenIntervals(view);
    this.restartDelay =
        new RestartDelay(
            open,
            run.trickle,
            run.scenario.recoveryTimeout(),
            run.log,
            run.environment::stopBackgroundFaults);
    run.nemesis.gateRestarts(restartDelay, FaultSettings.FINAL_RESTART.word());
    run.nemesis
        .restarts()
        .holdRollback(
            open::hasServedSince, since -> open.isUndecided(since, run.scheduler.nowNanos()));
    run.log.on(Restarting.class, _ -> view.disturbedUntil(run.scheduler.nowNanos()));
    run.log.onCompleted(this::observeEnvironment);
  }

  /** During an outage, records that nothing explains it which the history cannot show. */
  private void observeEnvironment(FinishedOperation finished) {
    long now = finished.completedNanos();
    long latencyNanos = now - finished.invokedNanos();
    if (latencyNanos > SLOW_REQUEST_NANOS) {
      slowUntilNanos = now + RECENT_NANOS;
    }
    // Slow answers to a reduced load show that the nodes are draining a queue.
    if (run.trickle.isActive()
        && finished.wasServed()
        && latencyNanos > run.scenario.load().timeout().toNanos() / 4) {
      backlogUntilNanos = now + RECENT_NANOS;
    }
    OptionalLong outageNanos = view.unconfirmedOutageNanos();
    if (outageNanos.isPresent()
        && now > backlogUntilNanos
        && run.state.excuse().isEmpty()
        && run.environment.backgroundFaultsUntilNanos()
            < Math.min(
                outageNanos.getAsLong(), now - Gap.SETTLING_TIME.plus(Gap.MIN_OUTAGE).toNanos())
        && (now > slowUntilNanos
            || Excuse.ofMachine(0, Math.round(run.environment.loadPerProcessor())).isEmpty())) {
      run.log.append(new Observed(ServiceEvents.CALM, Json.NULL));
    }
  }

  private boolean isCancelled() {
    return !(run.state.hasRecovered() || isCheckingBeforeRestart)
        || !run.state.isIntact()
        || !run.state.damagedNodes().isEmpty();
  }

  /** Returns a future that completes if the main phase must end, because an outage lasts. */
  CompletableFuture<?> lastingOutage() {
    return restartDelay.timedOut();
  }

  /** Returns whether a restart could hide that requests hang. */
  boolean suspectsHangs() {
    return followUp.suspectsHangs();
  }

  /**
   * Checks the idle clients of a recovered cluster during the main phase, and then runs {@code
   * next}.
   */
  CompletionStage<?> checkBeforeRestart(RunPhase next) {
    isCheckingBeforeRestart = true;
    return followUp
        .resumeForHangs(run.load, () -> {})
        .thenCompose(_ -> next.run())
        .thenRun(() -> isCheckingBeforeRestart = false);
  }

  /** Resumes the workload, which has ended, while operations hang or keep failing. */
  CompletionStage<?> continueWorkload() {
    return followUp
        .resumeForHangs(run.load, run.environment::stopBackgroundFaults)
        .thenCompose(_ -> followUp.resumeForFailures(run.load, run.trickle));
  }

  /** Sends the requests again that still fail. */
  CompletionStage<?> repeatFailedRequests() {
    return followUp.repeatRequests(run.longSource, run.cluster.roles().clientNodes());
  }
}
