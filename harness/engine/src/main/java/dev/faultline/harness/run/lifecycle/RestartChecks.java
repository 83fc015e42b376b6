package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.stats.RestartProperties.Reads;
import dev.faultline.checkers.stats.RestartProperties.RulesQueried;
import dev.faultline.harness.nemesis.DataCheck;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.events.RunEvent.VersionChanged;
import dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.load.CommandLoad;
import dev.faultline.nemeses.plan.FaultStep;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data during the main phase, before a restart or a rollback can hide a bug. Confined to
 * the scheduler's thread.
 */
final class RestartChecks implements DataCheck {
  private final RunContext run;
  private final Healing healing;
  private final ReplicaObserver replicas;
  private final ServicePhases service;
  private final ClientLoad load;
  private boolean hasGivenUp;

  RestartChecks(RunContext run, Healing healing, ReplicaObserver replicas, ServicePhases service) {
    this.run = run;
    this.healing = healing;
    this.replicas = replicas;
    this.service = service;
    this.load = run.load;

    run.nemesis.checkDataBeforeRestarts(this);
    // Other restarts do not wait, so the reads run in the background. Failpoints that take turns
    // have their own reads.
    if ((run.request.simulator().isEmpty() || run.request.simulatesPrograms())
        && run.request.plan().steps().stream().noneMatch(FaultStep::hasCrashCheck)) {
      run.nemesis.announceRestarts(load.readBack()::runInBackground);
      run.log.on(Restarting.class, event -> load.readBack().runInBackground());
      run.log.on(VersionChanged.class, event -> load.readBack().versionChanged());
    }
  }

  /**
   * Makes a full rollback wait until the clients, or else the {@code commands}, have checked the
   * new version.
   */
  void checkBeforeRollback(@Nullable CommandLoad commands) {
    Duration duration = run.scenario.load().duration();
    run.nemesis.checkBeforeFullRollback(
        duration,
        // Driver commands ignore errors, so they do not show that the new version works.
        () -> commands != null || load.hasFinalRules() || service.suspectsHangs(),
        () -> {
          run.log.announce("checking the new version before the rollback");
          return checkAsAtEnd(() ->
              commands == null
                  ? checkClients("on the new version")
                  : commands.runAllAndResume(duration, () -> finish(commands)));
        });
  }

  @Override
  public CompletionStage<Boolean> tryDuringFaults(boolean isLast) {
    return hasGivenUp || (isLast && load.hasFinalRules())
        ? CompletableFuture.completedFuture(hasGivenUp)
        : load.readBack().run(() -> false).thenApply(Reads::isComplete);
  }

  @Override
  public CompletionStage<?> runWithoutFaults(boolean isLast) {
    if (isLast && load.hasFinalRules()) {
      run.log.announce("checking the rules before a restart");
      return checkAsAtEnd(() -> checkClients("before a restart"));
    }
    long deadlineNanos = run.scheduler.nowNanos() + run.scenario.recoveryTimeout().toNanos();
    return load.readBack()
        .run(() -> run.scheduler.nowNanos() < deadlineNanos && !isExcused())
        .thenAccept(reads -> {
          if (!isExcused()) {
            hasGivenUp = !reads.isComplete();
            run.log.record(reads);
          }
        });
  }

  private boolean isExcused() {
    return hasGivenUp || run.state.excuse().isPresent() || run.nemesis.restarts().hasRefusal();
  }

  /**
   * Checks the cluster as the end of a run would. Completes with whether it recovered, in which
   * case {@code checkWorkload} has run.
   */
  private CompletionStage<Boolean> checkAsAtEnd(Supplier<CompletionStage<?>> checkWorkload) {
    run.environment.stopBackgroundFaults();
    return RunPhase.when(run.state::isIntact, healing::finishSetup)
        .run()
        .thenCompose(_ -> healing.awaitRecovery())
        .handle((_, failure) ->
            failure == null && run.state.isRunning() && run.state.failedFault().isEmpty())
        .thenCompose(hasRecovered ->
            hasRecovered
                ? replicas.checkCatchUp().thenCompose(_ -> checkWorkload.get()).thenApply(_ -> true)
                : CompletableFuture.completedFuture(false));
  }

  private CompletionStage<?> finish(CommandLoad commands) {
    return commands
        .end(run.scenario.recoveryTimeout())
        .thenCompose(_ ->
            run.runner.stopIfSlow(
                "last test commands", run.finalPhaseTimeout(), commands::runFinalCommands));
  }

  private CompletionStage<?> checkClients(String when) {
    RunPhase queryRules =
        RunPhase.when(
            () -> run.state.isRunning() && load.hasFinalRules(),
            () -> {
              RulesQueried queried = new RulesQueried(when, run.scheduler.nowNanos());
              return run.readEverything("queries of the rules", true)
                  .thenRun(() -> run.log.record(queried));
            });
    return load.interrupt(
        () -> service.checkBeforeRestart(queryRules).thenApply(_ -> run.state.isRunning()));
  }
}
