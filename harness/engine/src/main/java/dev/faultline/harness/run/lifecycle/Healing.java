package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.WaitFact;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import dev.faultline.harness.run.events.RunEvent.Recovered;
import dev.faultline.harness.run.events.RunEvent.Unrecovered;
import dev.faultline.harness.run.setup.RunRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** The phases that remove the faults and wait for recovery. Confined to the scheduler's thread. */
final class Healing {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final RunContext run;
  private long startNanos;

  Healing(RunContext run) {
    this.run = run;
  }

  /** Returns the longest time between two health checks that a Compose file declares. */
  static Duration healthInterval(RunRequest request) {
    return request
        .system()
        .ability(ComposeProject.class)
        .map(ComposeProject::maxHealthInterval)
        .orElse(Duration.ZERO);
  }

  CompletionStage<?> heal() {
    startNanos = run.scheduler.nowNanos();
    run.trickle.awaitService(startNanos, run.scenario.recoveryTimeout());
    run.log.append(new PhaseBegan(Phase.HEAL));
    run.environment.beforeHealing();
    return TimedCall.withTimeout(run.scheduler, TIMEOUT, "healing", run.nemesis::healAll)
        .handle((failures, failure) -> {
          List<String> problems =
              failure == null ? failures : List.of(String.valueOf(failure.getMessage()));
          problems.forEach(run.log::announce);
          if (failure != null || !run.nemesis.failedActions().isEmpty()) {
            // The system is not to blame if it cannot recover from a fault that is still active.
            run.runner.stop(
                Cause.MACHINE, "not everything could be healed: " + problems.getFirst());
          } else if (!problems.isEmpty()
              && run.request.plan().steps().isEmpty()
              && run.request.simulator().isEmpty()) {
            String warning =
                problems.getFirst()
                    + " although no fault was injected, which inflates the recovery time; check 'peer-health' in the system file";
            run.log.post(new Observed(StatsChecker.INCOMPLETE_CHECK_FUNCTION, Json.of(warning)));
          }
          return null;
        });
  }

  /** A failed setup step is an error of the test, not of the system, so it stops the run. */
  CompletionStage<?> finishSetup() {
    return run.setup
        .finish()
        .thenAccept(
            failure -> failure.ifPresent(reason -> run.runner.stop(Cause.CONFIGURATION, reason)));
  }

  /** Completes when the cluster has recovered, or exceptionally with the unmet condition. */
  CompletionStage<?> awaitRecovery() {
    return run.recovery.await(run.scenario.recoveryTimeout(), healthInterval(run.request));
  }

  /** Waits for recovery, and records the outcome. */
  CompletionStage<?> recover() {
    SchedulingDelayMeter delayMeter = new SchedulingDelayMeter(run.scheduler);
    return awaitRecovery()
        .handle((_, failure) -> {
          long delayNanos = delayMeter.stop();
          if (failure == null) {
            run.trickle.endWait();
            // Healing waits for restarted nodes to respond, which is part of the recovery.
            run.log.append(new Recovered(run.scheduler.nowNanos() - startNanos));
          } else if (run.state.isRunning()) {
            String unmet = StageFailure.message(failure);
            Throwable cause = StageFailure.cause(failure);
            if (!(cause instanceof TimeoutException)) {
              run.log.record(new WaitFact.ClientError("the recovery check threw " + cause));
            }
            double load = run.environment.loadPerProcessor();
            run.log.append(new Unrecovered(unmet, run.state.failedFaultReason(), delayNanos, load));
            run.log.announce("the cluster did not recover: " + unmet);
          }
          return null;
        });
  }
}
