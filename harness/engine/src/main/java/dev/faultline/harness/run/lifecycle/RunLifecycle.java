package dev.faultline.harness.run.lifecycle;

import static dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase.always;
import static dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase.when;

import dev.faultline.checkers.faults.Phase;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.run.events.RunEvent.Ended;
import dev.faultline.harness.run.events.RunEvent.MainPhaseBegan;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.events.RunState;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.load.CommandLoad;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.workloads.commands.CommandsWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A whole run, from the moment when the cluster is ready until it can be stopped: {@link #run}
 * lists its phases.
 *
 * <p>Clients, faults, probes and exits append events to the {@link RunLog}. The phases read views
 * of that log, such as {@link RunState}, and act on the cluster. They reach no verdict: the
 * checkers do that afterwards, from the stored log.
 *
 * <p>Everything happens on one scheduler, so that the same code can run in virtual time. There, the
 * order in which tasks are scheduled decides which history a seed produces.
 */
final class RunLifecycle {

  /** How long the clients continue after the cluster has recovered. */
  private static final Duration LOAD_AFTER_RECOVERY = Duration.ofSeconds(1);

  private final RunContext run;
  private final RunState state;
  private final RunListener listener;
  private final RunConsole console;
  private final Healing healing;
  private final ReplicaObserver replicas;
  private final ServicePhases service;
  private final RestartChecks restartChecks;
  private final FaultStart faults;
  private final Supplier<CompletionStage<?>> restartClientProgram;

  /** Empty unless the plan has a final restart that waits for the nodes to catch up. */
  private final Optional<FinalRestart> finalRestart;

  /** The test commands that replace the clients; null if the run uses clients. */
  private final @Nullable CommandLoad commands;

  RunLifecycle(
      RunContext run,
      RunListener listener,
      List<CommandRunner> commandRunners,
      Supplier<CompletionStage<?>> restartClientProgram) {
    this.restartClientProgram = restartClientProgram;
    this.run = run;
    this.state = run.state;
    this.listener = listener;
    this.console = new RunConsole(run, listener);
    this.healing = new Healing(run);
    this.replicas = new ReplicaObserver(run);
    this.service = new ServicePhases(run);
    this.restartChecks = new RestartChecks(run, healing, replicas, service);
    this.faults = new FaultStart(run);
    this.finalRestart = FinalRestart.hold(run, replicas);
    this.commands =
        CommandsWorkload.runsCommands(run.request.workload().name())
            ? new CommandLoad(
                commandRunners, run.scenario.seed().fork("commands").random(), run.log)
            : null;
    new NodeExits(run).watch();
  }

  /** Executes the run. Any thread may call this, and the stage completes on the scheduler. */
  CompletionStage<Void> run() {
    return run.runner.run(
        // The clients run while faults are injected.
        always(this::startProbes),
        when(state::isRunning, this::runWorkloadAndFaults),
        when(state::isRunning, this::finishUpgrade),
        always(this::restartAllNodes),
        // The clients continue while the faults are healed and the cluster recovers.
        always(this::heal),
        when(state::isIntact, healing::finishSetup),
        when(state::isIntact, this::recover),
        always(this::endWorkload),
        always(service::continueWorkload),
        // The idle cluster is read. A client program makes new connections only in a new process.
        when(state::isRunning, () -> run.runner.unlessStopped(restartClientProgram.get())),
        when(state::isRunning, this::readFinalState),
        when(state::hasRecovered, replicas::compare),
        always(this::stopProbes),
        // These requests change data, so nothing that assumes an idle cluster may follow.
        always(service::repeatFailedRequests),
        always(this::end));
  }

  /** Records the plan, and starts polling the leader and the states of the nodes. */
  private CompletionStage<?> startProbes() {
    listener.phase("running the workload");
    FaultPlan plan = run.request.plan();
    FaultPlan required = finalRestart.map(restart -> restart.removeFrom(plan)).orElse(plan);
    List<String> kinds = required.requiredKinds().stream().map(FaultKind::label).toList();
    double rate = commands == null ? run.scenario.load().rate() : 0;
    run.log.append(new MainPhaseBegan(kinds, rate, plan.triggeredSteps()));
    faults.watchProgress();
    if (run.cluster.capabilities().contains(Capability.LEADER)) {
      run.watch.watchLeader(run.log);
    }
    replicas.start();
    service.declareDivisionOfWork();
    var _ = run.recovery.measureBaseline();
    console.showProgress();
    return done();
  }

  /** Lasts for the scenario's duration, which begins with the faults once the system serves. */
  private CompletionStage<?> runWorkloadAndFaults() {
    restartChecks.checkBeforeRollback(commands);
    if (commands != null) {
      return commands.runMainPhase(
          run.scenario.startTimeout(),
          end -> {
            var _ = run.nemesis.begin();
            run.nemesis.scheduleEnd(run.scenario.load().duration(), end);
          });
    }
    // The clients end early only if the run is stopped.
    CompletableFuture<?> clients = run.load.begin().toCompletableFuture();
    CompletableFuture<?> elapsed = faults.afterFirstSuccess(clients);
    return CompletableFuture.anyOf(clients, elapsed, service.lastingOutage());
  }

  /** Prolongs the faults until every node that is due has had its turn in an upgrade. */
  private CompletionStage<?> finishUpgrade() {
    CompletableFuture<?> idle = run.nemesis.restarts().whenIdle().toCompletableFuture();
    if (!idle.isDone() && run.request.upgrade().isPresent()) {
      run.nemesis.repeatFaults(run.scenario.load().duration());
    }
    return run.runner.unlessStopped(CompletableFuture.anyOf(idle, service.lastingOutage()));
  }

  /** Performs the final restart, if it was held back and can still show something. */
  private CompletionStage<?> restartAllNodes() {
    faults.stopProgressCheck(); // It could prolong a fault that the restart waits for.
    return finalRestart.isEmpty() || !state.isIntact() || service.lastingOutage().isDone()
        ? done()
        : CompletableFuture.anyOf(finalRestart.get().perform(), service.lastingOutage());
  }

  private CompletionStage<?> heal() {
    faults.stop();
    listener.phase("healing all faults");
    return healing.heal();
  }

  private CompletionStage<?> recover() {
    listener.phase("waiting for recovery");
    return healing.recover();
  }

  /** Stops the clients, after they have used the recovered cluster while its nodes catch up. */
  private CompletionStage<?> endWorkload() {
    CompletionStage<?> elapsed =
        run.scheduler.delay(state.hasRecovered() ? LOAD_AFTER_RECOVERY : Duration.ZERO);
    CompletionStage<?> caughtUp = when(state::hasRecovered, replicas::checkCatchUp).run();
    return elapsed
        .thenCompose(_ -> caughtUp)
        .thenCompose(_ -> run.load.end())
        .thenCompose(_ ->
            commands != null && state.isRunning()
                ? commands.end(run.scenario.recoveryTimeout())
                : done());
  }

  /** Runs the final reads or commands. Even without a recovery, they can reveal lost data. */
  private CompletionStage<?> readFinalState() {
    run.log.append(new PhaseBegan(Phase.FINAL));
    if (commands != null) {
      listener.phase("last test commands");
      return run.runner.stopIfSlow(
          "last test commands", run.finalPhaseTimeout(), commands::runFinalCommands);
    }
    listener.phase("final reads through every node");
    Duration backgroundWait = ClientLoad.maxBackgroundWait(run.request);
    if (!backgroundWait.isZero()) {
      listener.phase("waiting up to " + backgroundWait.toSeconds() + " s for the rules to hold");
    }
    return run.readEverything("final reads", state.hasRecovered());
  }

  private CompletionStage<?> stopProbes() {
    run.watch.stopWatching();
    replicas.stop();
    return done();
  }

  private CompletionStage<?> end() {
    service.end();
    // A stopped run did not wait for recovery, and its history must not suggest that it did.
    if (state.isRunning()) {
      run.log.append(new PhaseBegan(Phase.END));
    }
    run.log.append(new Ended());
    run.watch.abandon("the run is over");
    run.environment.beforeShutdown();
    return run.load.close();
  }

  private static CompletionStage<@Nullable Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
