package dev.faultline.harness.run.lifecycle;

import com.google.common.collect.Sets;
import dev.faultline.checkers.About;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.nemesis.CustomFaults;
import dev.faultline.harness.nemesis.DataCheck;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.events.FaultReporter;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.run.health.ProbeClients;
import dev.faultline.harness.run.health.ProgressMonitor;
import dev.faultline.harness.run.health.RecoveryWait;
import dev.faultline.harness.run.health.SetupRunner;
import dev.faultline.harness.run.health.Supervisor;
import dev.faultline.harness.run.health.Trickle;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.load.CommandLoad;
import dev.faultline.harness.run.load.FillerWrites;
import dev.faultline.harness.run.load.FinalReadHangs;
import dev.faultline.harness.run.load.HangTracker;
import dev.faultline.harness.run.load.OutageTracker;
import dev.faultline.harness.run.load.OutageWait;
import dev.faultline.harness.run.load.ServiceCheck;
import dev.faultline.harness.run.load.ServiceTracker;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.Emulation;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.commands.CommandsWorkload;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives a run from the moment when the cluster is ready until it can be stopped. Clients and
 * faults run concurrently; then the faults are healed and recovery is awaited while the clients
 * continue; then the final operations run.
 *
 * <p>Everything happens on one scheduler, so that the same code can run in virtual time. Public
 * methods may be called from any thread.
 */
final class RunLifecycle {

  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(250);

  /** How long the clients continue after the cluster has recovered. */
  private static final Duration LOAD_AFTER_RECOVERY = Duration.ofSeconds(1);

  private static final Duration HEAL_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration FINAL_PHASE_TIMEOUT = Duration.ofSeconds(60);

  private static final int UNKNOWN_EXIT_CODE = -1;

  /**
   * How long to wait for the cluster to report an exit and its cause, before recording the exit
   * that the nemesis observed.
   */
  private static final Duration EXIT_REPORT_DELAY = Duration.ofSeconds(2);

  private final RunRequest request;
  private final Scheduler scheduler;
  private final Cluster cluster;
  private final Recorder recorder;
  private final RunEnvironment environment;
  private final RunListener listener;
  private final ClusterWatch watch;
  private final RecoveryWait recovery;
  private final ClientLoad load;
  private final Trickle trickle;
  private final FaultStart faultStart;
  private final ServiceTracker service = new ServiceTracker();
  private final OutageTracker outages;
  private final OutageWait outageWait;
  private final HangTracker hangs;
  private final FinalReadHangs finalReadHangs;
  private final ServiceCheck serviceCheck;
  private final ClientSource longSource;
  private final Supplier<CompletionStage<?>> clientProgramRestart;
  private final ReplicaObserver replicas;
  private final FaultReporter faults;
  private final PlanRunner nemesis;
  private final FillerWrites filler;
  private final ProgressMonitor progress;
  private final RestartSetup setup;
  private final Supervisor supervisor;

  /** Empty unless the plan has a final restart that waits for the nodes to catch up. */
  private final Optional<FinalRestart> finalRestart;

  /** The test commands that replace the clients; null if the run uses clients. */
  private final @Nullable CommandLoad commands;

  private final Set<String> exited = new LinkedHashSet<>();

  /** The nodes that have exited after their data was damaged. */
  private final Set<String> exitedOnCorruption = new LinkedHashSet<>();

  private final Map<EventType, Long> completions = new EnumMap<>(EventType.class);

  /** Whether all keys are read in the background around the restarts that do not wait for that. */
  private final boolean readsAroundCrashes;

  private boolean recovered;
  private boolean stopped;
  private final CompletableFuture<Boolean> stopping = new CompletableFuture<>();
  private long mainStartNanos;
  private long healStartNanos;
  private boolean inMainPhase;
  private boolean isFinished;

  RunLifecycle(
      RunRequest request,
      Scheduler scheduler,
      ManagedCluster cluster,
      CustomFaults customFaults,
      ClientFactory clients,
      ClientFactory longTimeoutClients,
      Supplier<CompletionStage<?>> clientProgramRestart,
      Recorder recorder,
      RunEnvironment environment,
      RunListener listener,
      List<CommandRunner> commandRunners) {
    this.request = request;
    this.scheduler = scheduler;
    this.cluster = cluster;
    this.clientProgramRestart = clientProgramRestart;
    this.faultStart = new FaultStart(request, scheduler, environment, recorder);
    this.hangs =
        new HangTracker(
            request.scenario().load().timeout(),
            ClientLoad.longTimeout(request.scenario()),
            this::disturbedUntilNanos);
    this.finalReadHangs =
        new FinalReadHangs(
            scheduler,
            request.scenario().load().timeout(),
            request.scenario().recoveryTimeout(),
            this::disturbedUntilNanos);
    this.recorder =
        event -> {
          if (!event.isNemesis()) {
            completions.merge(event.type(), 1L, Long::sum);
            faultStart.observe(event);
            service.observe(event);
            hangs.observe(event);
          }
          // A node that refuses its rollback very late may still be restarting.
          if (!isFinished || !event.isNemesis()) {
            recorder.record(event);
          }
        };
    this.environment = environment;
    this.listener = listener;

    this.trickle = new Trickle(scheduler);
    MemberKinds members = new MemberKinds();
    this.watch = new ClusterWatch(scheduler, cluster);
    Duration timeout = request.scenario().load().timeout();
    ClientSource shortSource = ClientLoad.source(clients, timeout);
    this.longSource =
        ClientLoad.source(longTimeoutClients, ClientLoad.longTimeout(request.scenario()));
    this.recovery =
        new RecoveryWait(
            scheduler,
            trickle,
            cluster,
            new ProbeClients(shortSource, longSource, timeout),
            watch,
            request.workload().probe());
    this.faults =
        new FaultReporter(
            scheduler,
            this.recorder,
            environment::recordInLedger,
            this::announce,
            new FaultListener(),
            cluster.roles());
    this.nemesis =
        new PlanRunner(
            scheduler, cluster, customFaults, request.plan(), faults, request.restartSettings());
    this.filler =
        new FillerWrites(
            scheduler,
            clients,
            nemesis,
            cluster.roles().clientNodes(),
            () -> watch.leader().map(NodeStatus::node));
    this.progress =
        new ProgressMonitor(
            progressSettings(request, cluster),
            scheduler,
            nemesis,
            longTimeoutClients,
            members,
            trickle,
            new ObservedRun());
    watch.onView(progress::observe);
    this.outages =
        new OutageTracker(
            service, () -> Math.max(nemesis.lastChangeNanos(), disturbedUntilNanos()));
    this.outageWait =
        new OutageWait(
            scheduler,
            outages,
            trickle,
            request.scenario().recoveryTimeout(),
            new ObservedRun(),
            this::announce);
    nemesis.gateRestarts(outageWait, FaultSettings.FINAL_RESTART.word());
    this.load =
        new ClientLoad(
            request,
            cluster.roles().clientNodes(),
            scheduler,
            shortSource,
            longSource,
            trickle,
            nemesis.crashChecks()::holdsWrites,
            this.recorder,
            finished -> {
              recovery.observe(finished);
              service.observe(finished);
              outages.observe(finished);
              hangs.observe(finished);
              finalReadHangs.observe(finished);
              if (clients.dependsOnNode()) {
                faults.observe(finished);
              }
              if (!finished.operation().isReadOnly()) {
                progress.writeFinished(finished.node(), finished.outcome());
              } else if (finished.wasServed() && clients.dependsOnNode()) {
                members.holdsData(finished.finalNode());
              }
              if (finished.operation().isReadOnly() && finished.wasServed()) {
                nemesis.crashChecks().readServed();
              }
              if (finished.outcome() instanceof Outcome.Ok && !finished.operation().isReadOnly()) {
                nemesis.writeAcknowledged();
              } else if (finished.outcome() instanceof Outcome.Ok read
                  && !Json.NULL.equals(read.value())) {
                nemesis.restarts().valueRead();
              }
            });
    this.setup = new RestartSetup(request, new SetupRunner(scheduler, cluster, watch));
    this.supervisor =
        new Supervisor(
            request.restartStages(),
            scheduler,
            cluster,
            watch,
            nemesis::activeFaults,
            this::announce);
    this.replicas =
        new ReplicaObserver(
            request,
            scheduler,
            cluster,
            watch,
            recovery,
            longTimeoutClients,
            this.recorder,
            members,
            trickle,
            new ObservedRun());
    if (!Replication.of(request.system().clientRole()).requires(StateCheck.CATCH_UP)) {
      recovery.allowLag();
    }
    this.finalRestart =
        request.scenario().faults().awaitCatchUp() || replicas.samplesStates()
            ? FinalRestart.hold(request.plan(), scheduler, nemesis)
            : Optional.empty();
    nemesis.onRestart(this::restarting);
    boolean readsBack = request.scenario().simulatorFaults().emulation().isAtLeast(Emulation.V3);
    if (readsBack) {
      nemesis.checkDataBeforeRestarts(new ReadsBeforeRestart());
    }
    // Failpoints that take turns have their own reads.
    this.readsAroundCrashes =
        readsBack
            && (request.simulator().isEmpty() || request.simulatesPrograms())
            && request.plan().steps().stream().noneMatch(FaultStep::hasCrashCheck);
    if (readsAroundCrashes) {
      nemesis.announceRestarts(load.readBack()::runInBackground);
    }
    nemesis
        .restarts()
        .holdRollback(
            service::hasServedSince, since -> service.isUndecided(since, scheduler.nowNanos()));
    this.serviceCheck =
        new ServiceCheck(
            scheduler,
            service,
            cluster.roles().clientNodes(),
            request.scenario().recoveryTimeout(),
            () ->
                !recovered
                    || stopped
                    || !exited.isEmpty()
                    || !nemesis.restarts().damagedNodes().isEmpty(),
            this::recordProperty);
    this.commands =
        CommandsWorkload.runsCommands(request.workload().name())
            ? new CommandLoad(
                commandRunners,
                scheduler,
                request.scenario().seed().fork("commands").random(),
                this.recorder,
                this::announce,
                reason -> stopNow(Cause.COMMAND, reason))
            : null;
  }

  private static ProgressMonitor.Settings progressSettings(RunRequest request, Cluster cluster) {
    Scenario scenario = request.scenario();
    RoleDescription role = request.system().clientRole();
    return new ProgressMonitor.Settings(
        cluster.nodes(),
        scenario.cluster().options().electionTimeout(),
        ClientLoad.longTimeout(scenario),
        scenario.recoveryTimeout(),
        Replication.of(role).requires(StateCheck.CATCH_UP)
            && Replication.missingFields(role, StateCheck.CATCH_UP).isEmpty());
  }

  private final class ObservedRun implements ReplicaObserver.RunState, ProgressMonitor.Host {
    @Override
    public Optional<Excuse> excuse() {
      if (stopped) {
        return Optional.of(Excuse.Kind.UNFINISHED.because("the run was stopped"));
      }
      if (!exited.isEmpty()) {
        return Optional.of(Excuse.Kind.CRASH.because("a node crashed"));
      }
      return setup.isRunning() || !nemesis.restarts().damagedNodes().isEmpty()
          ? Optional.of(Excuse.Kind.DISTURBED.because("a node was corrupted or being set up"))
          : failedFault();
    }

    @Override
    public void stopBackgroundFaults() {
      environment.stopBackgroundFaults();
    }

    @Override
    public void setFillerSuspended(boolean isSuspended) {
      filler.setSuspended(isSuspended);
    }

    @Override
    public void record(String function, Json value) {
      recorder.record(NemesisEvents.event(scheduler.nowNanos(), function, value));
    }

    @Override
    public boolean hasExited(String node) {
      return exited.contains(node) || exitedOnCorruption.contains(node);
    }

    @Override
    public boolean isDamaged(String node) {
      return nemesis.restarts().damagedNodes().contains(node);
    }

    @Override
    public boolean isSupervised(String node) {
      return supervisor.supervises(node);
    }

    @Override
    public Optional<Excuse> excuseTimeout(long schedulingDelayNanos) {
      return failedFault()
          .or(() ->
              Excuse.ofMachine(schedulingDelayNanos, Math.round(environment.loadPerProcessor())));
    }
  }

  private final class ReadsBeforeRestart implements DataCheck {
    private boolean hasGivenUp;

    @Override
    public CompletionStage<Boolean> tryDuringFaults(boolean isLast) {
      return hasGivenUp || (isLast && load.hasFinalRules())
          ? CompletableFuture.completedFuture(hasGivenUp)
          : load.readBack().run(() -> false);
    }

    @Override
    public CompletionStage<?> runWithoutFaults(boolean isLast) {
      if (isLast && load.hasFinalRules()) {
        announce("checking the rules before a restart");
        return checkAsAtEnd(() -> load.interrupt(() -> checkIdleClients("before a restart")));
      }
      long deadlineNanos = scheduler.nowNanos() + request.scenario().recoveryTimeout().toNanos();
      return load.readBack()
          .run(() -> scheduler.nowNanos() < deadlineNanos && !isExcused())
          .thenAccept(isComplete -> {
            if (!isComplete && !isExcused()) {
              hasGivenUp = true;
              recordProperty(
                  Property.notShown(
                      "data before a restart",
                      Cause.UNREADABLE,
                      "some keys could not be read before a restart, with no fault active"));
            }
          });
    }

    private boolean isExcused() {
      return hasGivenUp
          || new ObservedRun().excuse().isPresent()
          || nemesis.restarts().hasRefusal();
    }
  }

  private long disturbedUntilNanos() {
    return faults.hasActiveFaults() ? scheduler.nowNanos() : environment.messageFaultsUntilNanos();
  }

  private Optional<Excuse> failedFault() {
    return faults.failedAction().map(Excuse.Kind.FAILED_FAULT::because);
  }

  /** Returns the longest time between two health checks that a Compose file declares. */
  static Duration healthInterval(RunRequest request) {
    return request
        .system()
        .ability(ComposeProject.class)
        .map(ComposeProject::maxHealthInterval)
        .orElse(Duration.ZERO);
  }

  private final class FaultListener implements FaultReporter.Listener {

    @Override
    public void injecting() {
      recovery.faultsBegin();
      service.faultsBegin();
      hangs.disturbed(scheduler.nowNanos());
    }

    @Override
    public void nodeExited(String node) {
      onExitObserved(node);
    }

    @Override
    public void version(String node, boolean upgraded, Optional<String> reported) {
      Upgrade upgrade = request.upgrade().orElseThrow();
      if (readsAroundCrashes) {
        load.readBack().versionChanged();
      }
      String source = upgraded ? upgrade.to() : upgrade.from();
      recorder.record(
          NemesisEvents.version(scheduler.nowNanos(), node, upgraded, source, reported));
    }

    @Override
    public void abort(String reason) {
      stopNow(Cause.MACHINE, reason);
    }
  }

  /**
   * Executes all phases of the run. The cluster must be ready. The returned stage completes on the
   * scheduler.
   */
  CompletionStage<Void> run() {
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(unused -> mainPhase(), scheduler::post)
        .thenCompose(unused -> awaitRestarts())
        .thenCompose(unused -> performFinalRestart())
        .thenCompose(unused -> heal())
        .thenCompose(unused -> finishSetup())
        .thenCompose(unused -> recover())
        .thenCompose(unused -> endLoad())
        .thenCompose(unused ->
            serviceCheck.checkHangs(load, hangs, mainStartNanos, environment::stopBackgroundFaults))
        .thenCompose(unused -> serviceCheck.continueWorkload(load, trickle))
        .thenCompose(unused -> restartClientProgram())
        .thenCompose(unused -> finalPhase())
        .thenCompose(unused -> compareReplicas())
        .thenCompose(unused -> repeatFailedRequests())
        .thenCompose(unused -> end())
        .thenRun(() -> {});
  }

  void stop(Cause cause, String reason) {
    scheduler.post(() -> stopNow(cause, reason));
  }

  private void stopNow(Cause cause, String reason) {
    if (!stopped && !isFinished) {
      stopped = true;
      recorder.record(NemesisEvents.stopped(scheduler.nowNanos(), cause, reason));
      var unused = load.end();
      if (commands != null) {
        commands.stop();
      }
      watch.abandon(reason);
      stopping.complete(true);
    }
  }

  void nodeExited(NodeExit exit) {
    scheduler.post(() -> recordExit(exit));
  }

  /**
   * Records a power failure. Called on the scheduler. It must not post a task, because that would
   * change the run that a seed produces.
   */
  void powerFailed(List<String> nodes) {
    if (!isFinished) {
      recorder.record(NemesisEvents.powerFailed(scheduler.nowNanos(), nodes));
      nodes.forEach(this::restarting);
    }
  }

  /** Records what a power loss has done. Any thread may call this. */
  void diskLost(String node, List<DiskLoss> losses) {
    scheduler.post(() -> {
      if (!isFinished) {
        recorder.record(
            NemesisEvents.event(
                scheduler.nowNanos(),
                DiskLosses.EVENT_FUNCTION,
                new DiskLosses(losses).eventValue(node)));
      }
    });
  }

  /** Records what the run could not check. Any thread may call this. */
  void notChecked(String text) {
    scheduler.post(() ->
        recorder.record(
            NemesisEvents.event(
                scheduler.nowNanos(), StatsChecker.INCOMPLETE_CHECK_FUNCTION, Json.of(text))));
  }

  private void restarting(String node) {
    hangs.disturbed(scheduler.nowNanos());
    service.restarting(node);
    outages.restarting(node, scheduler.nowNanos());
    supervisor.restarting(node);
    replicas.restarting(node);
    setup.restarted(node);
    if (readsAroundCrashes) {
      load.readBack().runInBackground();
    }
  }

  /**
   * Handles an exit of {@code node} that the nemesis observed. The cluster's own notification may
   * still be in flight, and its listener decides whether the system is to blame. The exit is
   * therefore recorded only after a delay, and only if the run has not been stopped by then for a
   * reason of its own.
   */
  private void onExitObserved(String node) {
    scheduler.after(
        EXIT_REPORT_DELAY.toNanos(),
        () -> {
          if (!stopped) {
            recordExit(new NodeExit(node, UNKNOWN_EXIT_CODE));
          }
        });
  }

  private void recordExit(NodeExit exit) {
    if (isFinished || exited.contains(exit.node())) {
      return;
    }
    boolean isOrderly =
        AllowedExit.ORDERLY.includes(exit.exitCode(), environment.logFile(exit.node()));
    // An invariant of the simulator holds even on damaged data.
    if (exit.about().equals(About.NOTHING)
        && nemesis.restarts().handleExit(exit.node(), isOrderly)) {
      recordAllowedExit(exit);
      return;
    }
    exited.add(exit.node());
    nemesis.crashChecks().stop();
    announce("node " + exit.node() + " exited unexpectedly with code " + exit.exitCode());
    // After a failure of Faultline or the machine, an exit is no evidence against the system.
    faults
        .failedRemoval()
        .ifPresent(reason -> stopNow(Cause.MACHINE, exit.node() + " exited after " + reason));
    if (!stopped) {
      recorder.record(NemesisEvents.exited(scheduler.nowNanos(), exit));
    }
  }

  private void recordAllowedExit(NodeExit exit) {
    boolean isDamaged = nemesis.restarts().damagedNodes().contains(exit.node());
    if (isDamaged && !exitedOnCorruption.add(exit.node())) {
      return;
    }
    setup.cancel(exit.node());
    String after = isDamaged ? "corruption" : "rollback";
    announce(
        "node %s exited with code %s after its %s, which is allowed"
            .formatted(exit.node(), exit.exitCode(), after));
    recorder.record(NemesisEvents.refused(scheduler.nowNanos(), exit, after));
  }

  private CompletionStage<?> mainPhase() {
    mainStartNanos = scheduler.nowNanos();
    inMainPhase = true;
    listener.phase("running the workload");
    recorder.record(
        NemesisEvents.mainPhase(
            mainStartNanos,
            finalRestart
                .map(restart -> restart.removeFrom(request.plan()))
                .orElse(request.plan())
                .requiredKinds()
                .stream()
                .map(kind -> kind.label())
                .toList(),
            commands == null ? request.scenario().load().rate() : 0,
            request.plan().triggeredSteps()));
    if (cluster.capabilities().contains(Capability.LEADER)) {
      watch.watchLeader(
          this::newLeader,
          old ->
              recorder.record(NemesisEvents.deposed(scheduler.nowNanos(), old.node(), old.term())));
    }
    replicas.start();
    var unused2 = recovery.measureBaseline();
    showProgress();
    if (stopped) {
      return CompletableFuture.completedFuture(null);
    }
    if (commands != null) {
      return runCommands(commands);
    }
    nemesis.checkBeforeFullRollback(
        request.scenario().load().duration(),
        () -> load.hasFinalRules() || hangs.raisesSuspicion(),
        () -> checkNewVersion(() -> load.interrupt(() -> checkIdleClients("on the new version"))));
    CompletableFuture<?> clients =
        load.begin().toCompletableFuture(); // Completes if the run is stopped.
    CompletableFuture<@Nullable Void> durationElapsed = new CompletableFuture<>();
    faultStart.afterFirstSuccess(clients, () -> startFaults(durationElapsed));
    return CompletableFuture.anyOf(clients, durationElapsed, outageWait.timedOut());
  }

  private CompletionStage<?> runCommands(CommandLoad commandLoad) {
    Duration duration = request.scenario().load().duration();
    // Driver commands ignore errors, so they do not show that the new version works.
    nemesis.checkBeforeFullRollback(
        duration,
        () -> true,
        () ->
            checkNewVersion(
                () -> commandLoad.runAllAndResume(duration, () -> finishCommands(commandLoad))));
    return commandLoad.runMainPhase(
        request.scenario().startTimeout(),
        end -> {
          var unused = nemesis.begin();
          nemesis.scheduleEnd(duration, end);
        });
  }

  /** Checks the new version before a full rollback can hide its bugs. */
  private CompletionStage<Boolean> checkNewVersion(Supplier<CompletionStage<?>> checkWorkload) {
    announce("checking the new version before the rollback");
    return checkAsAtEnd(checkWorkload);
  }

  /**
   * Checks the cluster as the end of a run would. Completes with whether it recovered, in which
   * case {@code checkWorkload} has run.
   */
  private CompletionStage<Boolean> checkAsAtEnd(Supplier<CompletionStage<?>> checkWorkload) {
    environment.stopBackgroundFaults();
    Duration timeout = request.scenario().recoveryTimeout();
    return finishSetup()
        .thenCompose(unused ->
            recovery.await(timeout, healthInterval(request), nemesis.restarts().damagedNodes()))
        .handle((unused, failure) -> failure == null && !stopped && failedFault().isEmpty())
        .thenCompose(hasRecovered ->
            hasRecovered
                ? replicas
                    .checkCatchUp()
                    .thenCompose(unused -> checkWorkload.get())
                    .thenApply(unused -> true)
                : CompletableFuture.completedFuture(false));
  }

  private CompletionStage<?> finishCommands(CommandLoad commandLoad) {
    return commandLoad
        .end(request.scenario().recoveryTimeout())
        .thenCompose(unused ->
            stopIfSlow("last test commands", FINAL_PHASE_TIMEOUT, commandLoad::runFinalCommands));
  }

  /** Completes with whether the workload is to continue. */
  private CompletionStage<Boolean> checkIdleClients(String when) {
    recovered = true;
    Duration timeout = FINAL_PHASE_TIMEOUT.plus(ClientLoad.maxBackgroundWait(request));
    return serviceCheck
        .checkHangs(load, hangs, mainStartNanos, () -> {})
        .thenCompose(unused ->
            stopped || !load.hasFinalRules()
                ? CompletableFuture.completedFuture(null)
                : stopIfSlow(
                    "queries of the rules",
                    timeout,
                    () ->
                        load.runFinalReads(Sets.union(exited, exitedOnCorruption), true, timeout)))
        .thenApply(unused -> {
          for (String rule : load.unansweredRules()) {
            String name = "rule " + rule + " " + when;
            recordProperty(
                Property.notShown(name, Cause.UNREADABLE, "no query succeeded for " + name));
          }
          recovered = false;
          hangs.endCheck();
          return !stopped;
        });
  }

  private void startFaults(CompletableFuture<@Nullable Void> durationElapsed) {
    Duration duration = request.scenario().load().duration();
    faultStart.postpone(nemesis, progress::awaitsPreconditions);
    var unused = nemesis.begin();
    if (request.plan().waitsForWrites()) {
      filler.start();
    }
    if (request.checksProgress()) {
      progress.start();
    }
    nemesis.scheduleEnd(duration, () -> durationElapsed.complete(null));
  }

  /** Prolongs the main phase until every node that is due has had its turn in an upgrade. */
  private CompletionStage<?> awaitRestarts() {
    CompletableFuture<?> idle = nemesis.restarts().whenIdle().toCompletableFuture();
    if (!idle.isDone() && request.upgrade().isPresent()) {
      nemesis.repeatFaults(request.scenario().load().duration());
    }
    return CompletableFuture.anyOf(idle, stopping, outageWait.timedOut());
  }

  private CompletionStage<?> performFinalRestart() {
    progress.stop(); // It could prolong a fault that the restart waits for.
    return finalRestart.isEmpty() || stopped || !exited.isEmpty() || outageWait.timedOut().isDone()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.anyOf(
            finalRestart
                .get()
                .perform(cluster.roles().all(), watch, replicas)
                .toCompletableFuture(),
            outageWait.timedOut());
  }

  private CompletionStage<?> heal() {
    inMainPhase = false;
    filler.stop();
    progress.stop();
    listener.phase("healing all faults");
    healStartNanos = scheduler.nowNanos();
    trickle.awaitService(healStartNanos, request.scenario().recoveryTimeout());
    recorder.record(NemesisEvents.phase(healStartNanos, Phase.HEAL));
    environment.beforeHealing();
    return TimedCall.withTimeout(scheduler, HEAL_TIMEOUT, "healing", nemesis::healAll)
        .handle((failures, failure) -> {
          List<String> problems =
              failure == null ? failures : List.of(String.valueOf(failure.getMessage()));
          problems.forEach(this::announce);
          if (failure != null || !nemesis.failedActions().isEmpty()) {
            // The system is not to blame if it cannot recover from a fault that is still active.
            stopNow(Cause.MACHINE, "not everything could be healed: " + problems.getFirst());
          } else if (!problems.isEmpty()
              && request.plan().steps().isEmpty()
              && request.simulator().isEmpty()) {
            String warning =
                problems.getFirst()
                    + " although no fault was injected, which inflates the recovery time; check 'peer-health' in the system file";
            notChecked(warning);
          }
          return null;
        });
  }

  /** A failed setup step is an error of the test, not of the system, so it stops the run. */
  private CompletionStage<?> finishSetup() {
    return stopped || !exited.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : setup
            .finish()
            .thenAccept(
                failure -> failure.ifPresent(reason -> stopNow(Cause.CONFIGURATION, reason)));
  }

  private CompletionStage<?> recover() {
    if (stopped || !exited.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    listener.phase("waiting for recovery");
    SchedulingDelayMeter delayMeter = new SchedulingDelayMeter(scheduler);
    CompletionStage<?> wait =
        recovery.await(
            request.scenario().recoveryTimeout(),
            healthInterval(request),
            nemesis.restarts().damagedNodes());
    return wait.handle((unused, failure) -> {
      long now = scheduler.nowNanos();
      long schedulingDelayNanos = delayMeter.stop();
      if (failure == null) {
        recovered = true;
        service.recovered(now);
        trickle.endWait();
        // Healing waits for restarted nodes to respond, which is part of the recovery.
        recorder.record(NemesisEvents.recovered(now, now - healStartNanos, recovery.notServing()));
      } else if (!stopped) {
        String unmetCondition = StageFailure.message(failure);
        Optional<Excuse> excuse =
            StageFailure.cause(failure) instanceof TimeoutException
                ? failedFault().or(recovery::excuse)
                : Optional.of(
                    Excuse.Kind.CLIENT_BUG.because(
                        "the recovery check threw " + StageFailure.cause(failure)));
        recorder.record(
            NemesisEvents.unrecovered(
                now,
                unmetCondition,
                recovery.unrecoveredNodes(),
                excuse,
                schedulingDelayNanos,
                environment.loadPerProcessor()));
        announce("the cluster did not recover: " + unmetCondition);
      }
      return null;
    });
  }

  /**
   * Stops the clients, after letting them run against the recovered cluster while its nodes catch
   * up.
   */
  private CompletionStage<?> endLoad() {
    CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
    long waitNanos = recovered && !stopped ? LOAD_AFTER_RECOVERY.toNanos() : 0;
    scheduler.after(waitNanos, () -> ended.complete(null));
    CompletionStage<?> caughtUp =
        recovered && !stopped ? replicas.checkCatchUp() : CompletableFuture.completedFuture(null);
    return ended
        .thenCompose(unused -> caughtUp)
        .thenCompose(unused -> load.end())
        .thenCompose(unused ->
            commands == null || stopped
                ? CompletableFuture.completedFuture(null)
                : commands.end(request.scenario().recoveryTimeout()));
  }

  /** The final reads need new connections, which a client program makes only in a new process. */
  private CompletionStage<?> restartClientProgram() {
    return stopped
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.anyOf(clientProgramRestart.get().toCompletableFuture(), stopping);
  }

  /**
   * Runs the final reads or commands. They run even if the cluster did not recover, in order to
   * reveal lost data.
   */
  private CompletionStage<?> finalPhase() {
    if (stopped) {
      return CompletableFuture.completedFuture(null);
    }
    String phaseName = commands == null ? "final reads" : "last test commands";
    listener.phase(commands == null ? "final reads through every node" : phaseName);
    recorder.record(NemesisEvents.phase(scheduler.nowNanos(), Phase.FINAL));
    finalReadHangs.begin();
    Duration backgroundWait = ClientLoad.maxBackgroundWait(request);
    if (!backgroundWait.isZero()) {
      listener.phase("waiting up to " + backgroundWait.toSeconds() + " s for the rules to hold");
    }
    Duration timeout = FINAL_PHASE_TIMEOUT.plus(backgroundWait);
    return stopIfSlow(
        phaseName,
        timeout,
        commands == null
            ? () -> load.runFinalReads(Sets.union(exited, exitedOnCorruption), recovered, timeout)
            : commands::runFinalCommands);
  }

  private CompletionStage<?> stopIfSlow(
      String phaseName, Duration timeout, Supplier<CompletionStage<?>> phase) {
    Scheduler.Timer timeoutTimer =
        scheduler.after(
            timeout.toNanos(),
            () ->
                stopNow(
                    Cause.UNAVAILABLE,
                    "the " + phaseName + " took longer than " + timeout.toSeconds() + " s"));
    return phase.get().thenRun(timeoutTimer::cancel);
  }

  private CompletionStage<?> compareReplicas() {
    return stopped || !recovered ? CompletableFuture.completedFuture(null) : replicas.compare();
  }

  /** These requests change data, so nothing that assumes an idle cluster may follow. */
  private CompletionStage<?> repeatFailedRequests() {
    watch.stopWatching();
    replicas.stop();
    return serviceCheck
        .checkFinalReads(finalReadHangs, longSource)
        .thenCompose(unused -> serviceCheck.repeatRequests(longSource));
  }

  private CompletionStage<?> end() {
    if (!stopped) {
      recorder.record(NemesisEvents.phase(scheduler.nowNanos(), "end"));
    } // A stopped run did not wait for recovery, and its history must not suggest that it did.
    isFinished = true;
    watch.abandon("the run is over");
    environment.beforeShutdown();
    return load.close();
  }

  private void recordProperty(Property property) {
    recorder.record(
        NemesisEvents.event(scheduler.nowNanos(), Property.EVENT_FUNCTION, property.json()));
  }

  private void newLeader(NodeStatus leader) {
    hangs.disturbed(scheduler.nowNanos());
    long now = scheduler.nowNanos();
    recorder.record(NemesisEvents.leader(now, leader.node(), leader.term()));
    announce(describe(leader));
  }

  private String describe(NodeStatus leader) {
    return leader.node() + " is leader" + (watch.lacksTerms() ? "" : " in term " + leader.term());
  }

  private void announce(String message) {
    listener.event(Duration.ofNanos(scheduler.nowNanos() - mainStartNanos), message);
  }

  private void showProgress() {
    if (!inMainPhase) {
      return;
    }
    listener.progress(
        new RunListener.Progress(
            Duration.ofNanos(scheduler.nowNanos() - mainStartNanos),
            request.scenario().load().duration(),
            new OutcomeCounts(
                completions.getOrDefault(EventType.OK, 0L),
                completions.getOrDefault(EventType.FAIL, 0L),
                completions.getOrDefault(EventType.INFO, 0L)),
            faults.describeActiveFaults(),
            watch.leader().map(this::describe).orElse("no known leader")));
    scheduler.after(PROGRESS_INTERVAL.toNanos(), this::showProgress);
  }
}
