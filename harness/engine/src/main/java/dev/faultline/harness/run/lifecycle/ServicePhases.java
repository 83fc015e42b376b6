package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.service.DivisionOfWork;
import dev.faultline.checkers.service.OpenIntervals;
import dev.faultline.checkers.service.ServiceEvents;
import dev.faultline.checkers.service.ServiceRule;
import dev.faultline.checkers.service.ServiceView;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase;
import dev.faultline.harness.run.load.FaultDelay;
import dev.faultline.harness.run.load.ServiceFollowUp;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.system.model.Replication;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Steers a run by its {@link ServiceView}: faults wait for an open interval without success, and
 * more requests follow the recovery. Confined to the scheduler's thread.
 */
final class ServicePhases {
  /** An overloaded machine explains an outage only while requests take this long. */
  private static final long SLOW_REQUEST_NANOS = Duration.ofMillis(500).toNanos();

  private final RunContext run;
  private final ServiceView view;
  private final ServiceFollowUp followUp;
  private final FaultDelay faultDelay;
  private boolean isCheckingBeforeRestart;
  private final Optional<SchedulingDelayMeter> pauses;

  /** When the first slow request since the last prompt success was sent. */
  private long slowSinceNanos = Long.MAX_VALUE;

  ServicePhases(RunContext run) {
    this.run = run;
    this.view = new ServiceView(run.scenario.load().timeout().toNanos());
    // The history does not store lost messages, which would otherwise cause needless follow-ups.
    run.log.onStored(_ -> view.disturbedUntil(run.environment.messageFaultsUntilNanos()));
    this.followUp = new ServiceFollowUp(run.log, view, run.scenario, this::isCancelled);
    OpenIntervals open = new OpenIntervals(view);
    this.faultDelay =
        new FaultDelay(
            open,
            run.trickle,
            run.scenario.recoveryTimeout(),
            run.log,
            run.environment::stopBackgroundFaults);
    run.nemesis.gateFaults(faultDelay, FaultSettings.FINAL_RESTART.word());
    run.nemesis
        .restarts()
        .holdRollback(
            open::hasServedSince, since -> open.isUndecided(since, run.scheduler.nowNanos()));
    run.log.on(Restarting.class, _ -> view.disturbedUntil(run.scheduler.nowNanos()));
    run.log.onCompleted(this::noteDisturbances);
    this.pauses =
        run.request.simulator().isPresent()
            ? Optional.empty()
            : Optional.of(new SchedulingDelayMeter(run.scheduler, this::notePause));
  }

  /** Records what the system declares about its nodes, so that the history decides the verdict. */
  void declareDivisionOfWork() {
    Replication declared = Replication.of(run.request.system().clientRole());
    DivisionOfWork division =
        new DivisionOfWork(
            declared.shardedBy(),
            Stream.concat(declared.witnesses().stream(), declared.nonVoters().stream()).toList());
    if (!division.equals(DivisionOfWork.NONE)) {
      run.log.record(division);
      view.declare(division);
    }
  }

  private void notePause(long nanos) {
    if (Excuse.ofMachine(nanos, 0).isPresent()) {
      view.outages().disturbed(run.scheduler.nowNanos() - nanos, run.scheduler.nowNanos());
    }
  }

  /** Notes what has disturbed a request, and would not show in the history. */
  private void noteDisturbances(FinishedOperation finished) {
    long sent = finished.invokedNanos();
    long now = finished.completedNanos();
    if (now - sent > run.scenario.load().timeout().toNanos() / 4) {
      slowSinceNanos = Math.min(slowSinceNanos, sent);
    } else if (finished.wasServed()) {
      slowSinceNanos = Long.MAX_VALUE;
    }
    if (finished.wasServed()) {
      // Slow answers to a reduced load show that the nodes are draining a queue.
      if (run.trickle.isActive() && slowSinceNanos <= sent) {
        view.outages().disturbed(slowSinceNanos, now);
      }
      return;
    }
    long faultNanos = Math.min(now, run.environment.backgroundFaultsUntilNanos());
    if (faultNanos > Long.MIN_VALUE) {
      view.outages().disturbed(Math.min(sent, faultNanos), faultNanos);
    }
    if (run.state.excuse().isPresent()
        || (now - sent > SLOW_REQUEST_NANOS
            && Excuse.ofMachine(0, Math.round(run.environment.loadPerProcessor())).isPresent())) {
      view.outages().disturbed(sent, now);
    }
  }

  /** Stores the disturbances, but only after an outage, so that a healthy history has no trace. */
  void end() {
    pauses.ifPresent(SchedulingDelayMeter::stop);
    if (ServiceRule.judgeOutages(view).isPresent()) {
      Json periods = view.outages().disturbancesAt(run.scheduler.nowNanos());
      run.log.append(new Observed(ServiceEvents.DISTURBANCES, periods));
    }
  }

  private boolean isCancelled() {
    return !(run.state.hasRecovered() || isCheckingBeforeRestart)
        || !run.state.isIntact()
        || !run.state.damagedNodes().isEmpty();
  }

  /** Returns a future that completes if the main phase must end, because an outage lasts. */
  CompletableFuture<?> lastingOutage() {
    return faultDelay.timedOut();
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
        .thenCompose(_ ->
            followUp.resumeForFailures(
                run.load, run.trickle, run.environment::stopBackgroundFaults));
  }

  /** Sends the requests again that still fail. */
  CompletionStage<?> repeatFailedRequests() {
    return followUp.repeatRequests(run.longSource, run.cluster.roles().clientNodes());
  }
}
