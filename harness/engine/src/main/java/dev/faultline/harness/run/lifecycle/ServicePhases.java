package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.faults.Phase;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunEvent.ClientEvent;
import dev.faultline.harness.run.events.RunEvent.Elected;
import dev.faultline.harness.run.events.RunEvent.FaultStarted;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import dev.faultline.harness.run.events.RunEvent.Recovered;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.load.FinalReadHangs;
import dev.faultline.harness.run.load.HangTracker;
import dev.faultline.harness.run.load.OutageTracker;
import dev.faultline.harness.run.load.OutageWait;
import dev.faultline.harness.run.load.ServiceCheck;
import dev.faultline.harness.run.load.ServiceTracker;
import dev.faultline.harness.scenario.FaultSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Follows up on operations that fail although no fault explains it. Confined to the scheduler's
 * thread.
 */
final class ServicePhases {
  private final RunContext run;
  private final HangTracker hangs;
  private final FinalReadHangs finalReadHangs;
  private final OutageWait outageWait;
  private final ServiceCheck check;
  private boolean isCheckingBeforeRestart;

  ServicePhases(RunContext run) {
    this.run = run;
    RunLog log = run.log;
    Scheduler scheduler = run.scheduler;
    Duration timeout = run.scenario.load().timeout();
    Duration recoveryTimeout = run.scenario.recoveryTimeout();
    ServiceTracker service = new ServiceTracker();
    OutageTracker outages =
        new OutageTracker(
            service, () -> Math.max(run.nemesis.lastChangeNanos(), disturbedUntilNanos()));
    hangs =
        new HangTracker(timeout, ClientLoad.longTimeout(run.scenario), this::disturbedUntilNanos);
    finalReadHangs =
        new FinalReadHangs(scheduler, timeout, recoveryTimeout, this::disturbedUntilNanos);
    outageWait =
        new OutageWait(
            scheduler,
            outages,
            run.trickle,
            recoveryTimeout,
            log,
            run.environment::stopBackgroundFaults);
    check =
        new ServiceCheck(
            scheduler,
            service,
            run.cluster.roles().clientNodes(),
            recoveryTimeout,
            this::isCancelled,
            run::record);
    run.nemesis.gateRestarts(outageWait, FaultSettings.FINAL_RESTART.word());
    run.nemesis
        .restarts()
        .holdRollback(
            service::hasServedSince, since -> service.isUndecided(since, scheduler.nowNanos()));

    log.on(
        ClientEvent.class,
        client -> {
          service.observe(client.event());
          hangs.observe(client.event());
        });
    log.onCompleted(service::observe);
    log.onCompleted(outages::observe);
    log.onCompleted(hangs::observe);
    log.onCompleted(finalReadHangs::observe);
    log.on(
        FaultStarted.class,
        fault -> {
          if (fault.isInjected()) {
            service.faultsBegin();
            hangs.disturbed(scheduler.nowNanos());
          }
        });
    log.on(
        Restarting.class,
        event -> {
          hangs.disturbed(scheduler.nowNanos());
          service.restarting(event.node());
          outages.restarting(event.node(), scheduler.nowNanos());
        });
    log.on(Elected.class, event -> hangs.disturbed(scheduler.nowNanos()));
    log.on(Recovered.class, event -> service.recovered(scheduler.nowNanos()));
    log.on(
        PhaseBegan.class,
        began -> {
          if (began.phase().equals(Phase.FINAL)) {
            finalReadHangs.begin();
          }
        });
  }

  private long disturbedUntilNanos() {
    return run.state.activeFaults().isEmpty()
        ? run.environment.messageFaultsUntilNanos()
        : run.scheduler.nowNanos();
  }

  private boolean isCancelled() {
    return !(run.state.hasRecovered() || isCheckingBeforeRestart)
        || !run.state.isIntact()
        || !run.state.damagedNodes().isEmpty();
  }

  /** Returns a future that completes if the main phase must end, because an outage lasts. */
  CompletableFuture<?> lastingOutage() {
    return outageWait.timedOut();
  }

  /** Returns whether a restart could hide that requests hang. */
  boolean suspectsHangs() {
    return hangs.raisesSuspicion();
  }

  /**
   * Checks the idle clients of a recovered cluster during the main phase, and then runs {@code
   * next}.
   */
  CompletionStage<?> checkBeforeRestart(RunPhase next) {
    isCheckingBeforeRestart = true;
    return check
        .checkHangs(run.load, hangs, run.state.mainStartNanos(), () -> {})
        .thenCompose(unused -> next.run())
        .thenRun(() -> {
          isCheckingBeforeRestart = false;
          hangs.endCheck();
        });
  }

  /** Resumes the workload, which has ended, while operations hang or keep failing. */
  CompletionStage<?> continueWorkload() {
    return check
        .checkHangs(
            run.load, hangs, run.state.mainStartNanos(), run.environment::stopBackgroundFaults)
        .thenCompose(unused -> check.continueWorkload(run.load, run.trickle));
  }

  /** Sends the requests again that still fail. */
  CompletionStage<?> repeatFailedRequests() {
    return check
        .checkFinalReads(finalReadHangs, run.longSource)
        .thenCompose(unused -> check.repeatRequests(run.longSource));
  }
}
