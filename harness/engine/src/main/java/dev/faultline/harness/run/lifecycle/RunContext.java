package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.CustomFaults;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.events.FaultReporter;
import dev.faultline.harness.run.events.RunEvent.ClientEvent;
import dev.faultline.harness.run.events.RunEvent.Completed;
import dev.faultline.harness.run.events.RunEvent.Stopped;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.events.RunState;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.run.health.RecoveryWait;
import dev.faultline.harness.run.health.SetupRunner;
import dev.faultline.harness.run.health.Supervisor;
import dev.faultline.harness.run.health.Trickle;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.workloads.client.ClientFactory;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The parts of a run that its phases share. Each part registers its own views of the log. */
final class RunContext {
  private static final Duration FINAL_PHASE_TIMEOUT = Duration.ofSeconds(60);

  final RunRequest request;
  final Scenario scenario;
  final RunEnvironment environment;
  final ManagedCluster cluster;
  final RunLog log;
  final RunState state;
  final Scheduler scheduler;
  final PhaseRunner runner;

  /** The clients with the scenario's timeout, and those that wait for the system's own timeout. */
  final ClientFactory clients;

  final ClientFactory longTimeoutClients;
  final ClientSource longSource;
  final ClientLoad load;
  final Trickle trickle;
  final PlanRunner nemesis;
  final ClusterWatch watch;
  final MemberKinds members = new MemberKinds();
  final Supervisor supervisor;
  final RestartSetup setup;
  final RecoveryWait recovery;

  RunContext(
      RunRequest request,
      RunEnvironment environment,
      ManagedCluster cluster,
      RunLog log,
      ClientFactory clients,
      ClientFactory longTimeoutClients) {
    this.request = request;
    this.scenario = request.scenario();
    this.environment = environment;
    this.cluster = cluster;
    this.log = log;
    this.state = log.state();
    this.scheduler = log.scheduler();
    this.runner = new PhaseRunner(log);
    this.clients = clients;
    this.longTimeoutClients = longTimeoutClients;
    this.trickle = new Trickle(scheduler);
    this.watch = new ClusterWatch(scheduler, cluster);

    CustomFaults customFaults =
        request.customFaults(scheduler, cluster, environment::recordInLedger);
    FaultReporter faults =
        new FaultReporter(log, environment::recordInLedger, cluster.roles(), request.upgrade());
    this.nemesis =
        new PlanRunner(
            scheduler, cluster, customFaults, request.plan(), faults, request.restartSettings());
    this.supervisor =
        new Supervisor(request.restartStages(), log, cluster, watch, nemesis::activeFaults);
    this.setup = new RestartSetup(request, new SetupRunner(scheduler, cluster, watch), log);

    Duration timeout = scenario.load().timeout();
    ClientSource shortSource = ClientLoad.source(clients, timeout);
    this.longSource = ClientLoad.source(longTimeoutClients, ClientLoad.longTimeout(scenario));
    this.load =
        new ClientLoad(
            request,
            cluster.roles().clientNodes(),
            scheduler,
            shortSource,
            longSource,
            trickle,
            nemesis.crashChecks()::holdsWrites,
            event -> log.append(new ClientEvent(event)),
            finished -> log.append(new Completed(finished)));

    this.recovery =
        new RecoveryWait(
            log,
            trickle,
            cluster,
            shortSource,
            longSource,
            timeout,
            watch,
            request.workload().probe());
    if (!Replication.of(request.system().clientRole()).requires(StateCheck.CATCH_UP)) {
      recovery.allowLag();
    }

    log.onCompleted(nemesis::observe);
    log.onCompleted(finished -> {
      if (clients.dependsOnNode()) {
        faults.observe(finished);
      }
    });
    log.on(
        Stopped.class,
        stopped -> {
          var _ = load.end();
          watch.abandon(stopped.reason());
        });
  }

  Duration finalPhaseTimeout() {
    return FINAL_PHASE_TIMEOUT.plus(ClientLoad.maxBackgroundWait(request));
  }

  /** Performs the workload's final reads, and stops the run if they take too long. */
  CompletionStage<?> readEverything(String name, boolean hasRecovered) {
    Duration timeout = finalPhaseTimeout();
    return runner.stopIfSlow(
        name, timeout, () -> load.runFinalReads(state.exitedNodes(), hasRecovered, timeout));
  }
}
