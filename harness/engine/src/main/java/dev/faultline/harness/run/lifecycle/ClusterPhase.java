package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.faults.BackgroundFault;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.logs.LogRules;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.BlockingTasks;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.run.events.AssertionPoller;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.events.RunEvent;
import dev.faultline.harness.run.events.RunEvent.ExitReported;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.PowerFailed;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.health.LogTail;
import dev.faultline.harness.run.health.ProgressMonitor;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.load.HealthClients;
import dev.faultline.harness.run.load.HealthCommandRunner;
import dev.faultline.harness.run.report.ExecutionFacts;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.model.LogChecks;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.results.FaultCoverage;
import dev.faultline.results.NodeRole;
import dev.faultline.results.RunSummary.HarnessHealth;
import dev.faultline.results.compare.MetricsCollector;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.commands.CommandsWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The part of a run during which the cluster exists. It starts the cluster, executes the
 * {@linkplain RunLifecycle life cycle} of the run (load, faults, recovery and final reads), and
 * stops the cluster regardless of the outcome.
 *
 * <p>It never blocks. Time and threads are the {@linkplain RunEnvironment environment's}, and all
 * of this code runs on its event loop.
 */
public final class ClusterPhase {

  /** The exit codes of POSIX shells and env(1) for a program that is not executable or missing. */
  private static final List<Integer> CANNOT_EXECUTE = List.of(126, 127);

  private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration RUN_TIMEOUT_MARGIN = Duration.ofMinutes(5);
  private static final Duration METRICS_INTERVAL = Duration.ofSeconds(1);

  /** Shorter than the polling interval, so that requests to one node never overlap. */
  private static final Duration METRICS_TIMEOUT = Duration.ofMillis(900);

  private final RunRequest request;
  private final RunEnvironment environment;
  private final Callable<Recorder> history;
  private final RunListener listener;
  private final Interruptions interruptions;
  private final @Nullable MetricsCollector metrics;
  private final Set<String> nondeterminism = new LinkedHashSet<>();
  private final Set<String> keptWrites = ConcurrentHashMap.newKeySet();
  private final Set<Path> hostFiles = new LinkedHashSet<>();
  private final Set<String> ignoredFeatures = new TreeSet<>();
  private volatile @Nullable Recorder openedHistory;
  private Optional<String> systemVersion = Optional.empty();
  private HarnessHealth health = new HarnessHealth(0, 0, 0);

  /** Prepares a run. It calls {@code history}, which may block, just before the clients start. */
  public ClusterPhase(
      RunRequest request,
      RunEnvironment environment,
      Callable<Recorder> history,
      RunListener listener,
      Interruptions interruptions,
      @Nullable MetricsCollector metrics) {
    this.request = request;
    this.environment = environment;
    this.history = history;
    this.listener = listener;
    this.interruptions = interruptions;
    this.metrics = metrics;
  }

  /**
   * Starts the cluster, runs the clients and faults, and stops the cluster. The returned stage
   * fails with an {@link EnvironmentException} if the cluster does not start. May be called from
   * any thread.
   */
  public CompletionStage<ClusterPhase> execute() {
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(_ -> start(), environment.scheduler()::post)
        .thenCompose(cluster ->
            environment.blocking().using(() -> cluster, this::awaitSetupAndRun, this::close))
        .thenApply(_ -> this);
  }

  /** Returns what the run has recorded beside its history. */
  public ExecutionFacts facts() {
    return ExecutionFacts.of(
        request,
        interruptions.failure(),
        health,
        List.copyOf(ignoredFeatures),
        List.copyOf(nondeterminism));
  }

  public Optional<String> systemVersion() {
    return systemVersion;
  }

  public List<Path> hostFiles() {
    return List.copyOf(hostFiles);
  }

  /** Closes the history, which is empty if the run was stuck before its clients started. */
  public void closeHistoryOfStuckRun() throws IOException {
    try {
      Recorder opened = openedHistory;
      (opened == null ? history.call() : opened).close();
    } catch (Exception failure) {
      throw new IOException("cannot write the history of a stuck run", failure);
    }
  }

  private CompletionStage<ManagedCluster> start() {
    listener.phase(
        "starting %s of %s"
            .formatted(
                Plurals.of(request.scenario().cluster().nodes(), "node"), request.system().name()));
    return new ClusterStart(
            environment,
            ClusterEventHandler::new,
            request.startStages(),
            request.scenario().startTimeout().plus(Healing.healthInterval(request)),
            interruptions.interrupted())
        .start();
  }

  private CompletionStage<Void> awaitSetupAndRun(ManagedCluster cluster) {
    return new SetupWait(environment, request.scenario().startTimeout(), listener, interruptions)
        .await(request.system(), cluster)
        .thenCompose(_ -> versionOf(cluster))
        .thenCompose(version -> {
          systemVersion = version;
          return new ClientProgramPhase(request, environment, listener, interruptions)
              .execute(cluster, system -> runWithClients(cluster, system));
        });
  }

  private CompletionStage<Void> runWithClients(ManagedCluster cluster, SystemDescription system) {
    BlockingTasks blocking = environment.blocking();
    Scenario scenario = request.scenario();
    return blocking.using(
        () -> createClientFactory(cluster, system, scenario.load().timeout()),
        clients ->
            blocking.using(
                () -> createClientFactory(cluster, system, ClientLoad.longTimeout(scenario)),
                longTimeoutClients ->
                    blocking.using(
                        this::openHistory,
                        recorder ->
                            runLifecycle(cluster, system, clients, longTimeoutClients, recorder),
                        this::close),
                ClientFactory::close),
        ClientFactory::close);
  }

  private Recorder openHistory() throws Exception {
    Recorder opened = history.call();
    openedHistory = opened;
    environment.beforeClientsStart();
    return opened;
  }

  private void close(Recorder opened) {
    try {
      opened.close();
    } catch (IOException e) {
      interruptions.abortOnHistoryError(e);
    }
  }

  private ClientFactory createClientFactory(
      ManagedCluster cluster, SystemDescription system, Duration timeout)
      throws EnvironmentException {
    if (request.workload().needs().isEmpty()) {
      return new HealthClients(cluster); // Health checks need no client of the system.
    }
    try {
      return cluster.clients(system, timeout);
    } catch (UnsupportedOperationException e) { // For example, a system that only a test accesses.
      throw new EnvironmentException(
          "Faultline has no client for " + request.system().name(),
          String.valueOf(e.getMessage()),
          e);
    }
  }

  /**
   * Queries the system's version. It is informational, so the run proceeds if the query fails or
   * times out.
   */
  private CompletionStage<Optional<String>> versionOf(ManagedCluster cluster) {
    return TimedCall.withTimeout(
            environment.scheduler(), VERSION_TIMEOUT, "the version", cluster::version)
        .exceptionally(_ -> Optional.empty());
  }

  private CompletionStage<Void> runLifecycle(
      ManagedCluster cluster,
      SystemDescription system,
      ClientFactory clients,
      ClientFactory longTimeoutClients,
      Recorder recorder) {
    request.watch().clientsStarted(environment.scheduler().nowNanos());
    Scheduler clock = new RunClock(environment.scheduler(), environment.scheduler().nowNanos());
    RunLog log = new RunLog(clock, recorder);
    describeCluster(log, cluster);
    RunLifecycle lifecycle =
        new RunLifecycle(
            new RunContext(request, environment, cluster, log, clients, longTimeoutClients),
            listener,
            request.workload().name().equals(CommandsWorkload.NONE.name())
                ? List.of(new HealthCommandRunner(cluster.nodes(), cluster::checkHealth, List.of()))
                : environment.commandRunners(cluster),
            () -> ClientProgramPhase.restart(request, system));
    interruptions.attach(log);
    AssertionPoller assertionPoller =
        new AssertionPoller(environment.assertions(cluster), environment.blocking(), log);
    assertionPoller.begin();
    CompletableFuture<Void> finished =
        TimedCall.withTimeout(clock, runTimeout(), "the run", lifecycle::run);
    if (metrics != null
        && request.system().roles().values().stream()
            .anyMatch(role -> role.network().servesMetrics())) {
      pollMetrics(metrics, cluster, clock, finished);
    }
    return finished.runAfterBoth(
        finished.handle((_, _) -> assertionPoller.end()).thenCompose(ended -> ended),
        () -> health = environment.health());
  }

  /** Begins the history with the wall clock, and what the checkers must know about the nodes. */
  private void describeCluster(RunLog log, ManagedCluster cluster) {
    SystemDescription system = request.system();
    log.append(NemesisEvents.clock(environment.wallClock().instant()));
    if (system.has(ComposeProject.class)) {
      List<String> services = new ArrayList<>(system.layout().nodes());
      services.removeAll(cluster.nodes());
      log.append(new Observed(FaultCoverage.SUPPORTING_SERVICES, NemesisEvents.array(services)));
    }
    Roles roles = cluster.roles();
    if (!roles.supporting().isEmpty()) {
      List<Json> all =
          roles.all().stream()
              .map(role ->
                  new NodeRole(role.name(), role.nodes(), !roles.supporting().contains(role))
                      .json())
              .toList();
      log.append(new Observed(NodeRole.FUNCTION, new Json.Array(all)));
    }
    for (Role role : system.layout().all()) {
      Optional.ofNullable(system.roles().get(role.name()))
          .flatMap(description -> description.ability(LogChecks.class))
          .map(LogChecks::rules)
          .filter(rules -> !rules.equals(LogRules.NONE))
          .ifPresent(
              rules -> log.append(new Observed(LogRules.FUNCTION, rules.json(role.nodes()))));
    }
  }

  /**
   * Returns the overall time limit of the run. Every step has its own deadline, so this one only
   * guards against bugs in the harness.
   */
  private Duration runTimeout() {
    Scenario scenario = request.scenario();
    return scenario
        .load()
        .duration()
        .plus(scenario.recoveryTimeout().multipliedBy(7))
        .plus(scenario.startTimeout())
        .plus(ClientLoad.maxBackgroundWait(request))
        .plus(
            request.checksProgress()
                ? ProgressMonitor.maxDelay(scenario.recoveryTimeout())
                : Duration.ZERO)
        .plus(Healing.healthInterval(request))
        .plus(
            request
                .system()
                .ability(ComposeProject.class)
                .map(ComposeProject::maxShutdownTime)
                .orElse(Duration.ZERO))
        .plus(RUN_TIMEOUT_MARGIN);
  }

  /**
   * Stops the cluster. A failure is only reported, so that it cannot hide the verdict; the next run
   * removes the leftovers.
   */
  private void close(ManagedCluster cluster) {
    listener.phase("stopping");
    try {
      cluster.close();
    } catch (IOException e) {
      listener.phase(e.getMessage() + ": " + e.getCause());
    }
  }

  private final class ClusterEventHandler extends ClusterStart.StartEvents {

    private void post(RunEvent event) {
      interruptions.deliver(log -> log.post(event));
    }

    @Override
    public void diskLost(String node, List<DiskLoss> losses) {
      post(new Observed(DiskLosses.EVENT_FUNCTION, new DiskLosses(losses).eventValue(node)));
    }

    @Override
    public void writesKept(String node, String reason) {
      String text = "a power loss of %s may have kept unsynced data: %s".formatted(node, reason);
      if (keptWrites.add(text)) {
        post(new Observed(StatsChecker.INCOMPLETE_CHECK_FUNCTION, Json.of(text)));
      }
    }

    @Override
    public void featureIgnored(String feature) {
      ignoredFeatures.add(feature);
    }

    @Override
    public void mayNotReproduce(String reason) {
      nondeterminism.add(reason);
    }

    @Override
    public void usedHostFile(Path file) {
      hostFiles.add(file);
    }

    @Override
    protected void onExit(NodeExit exit) {
      if (interruptions.isInterrupted()) {
        return; // The signal that interrupted the harness may have reached its children too.
      }
      LogTail log = environment.log(exit.node());
      // Damaged data can make a node fail in any way.
      boolean mayBeDamaged = request.plan().nodesOf(StandardFault.CORRUPT).contains(exit.node());
      if ((request.system().roleOf(exit.node()).launcher().isEnvironmentFailure(exit.exitCode())
              && !mayBeDamaged)
          || (log.reportsFullDisk() && !request.plan().mayFillDisks())
          || log.reportsPortInUse()) {
        interruptions.abort(
            Cause.MACHINE, "the machine failed node " + exit.node() + ": " + log.lastLine());
      } else if (CANNOT_EXECUTE.contains(exit.exitCode())) {
        interruptions.abort(
            Cause.CONFIGURATION,
            "node %s could not execute a program (exit code %s): %s"
                .formatted(exit.node(), exit.exitCode(), log.lastLine()));
      } else {
        post(new ExitReported(exit));
      }
    }

    @Override
    public void powerFailed(List<String> nodes) {
      // This is called on the scheduler. Another task would change the run that a seed produces.
      interruptions.deliver(log -> log.append(new PowerFailed(nodes)));
    }

    @Override
    public void injected(BackgroundFault fault) {
      interruptions.deliver(log -> log.record(fault));
    }

    @Override
    public void progress(String message) {
      listener.phase(message);
    }

    @Override
    protected void onLost(String reason) {
      interruptions.abort(Cause.MACHINE, reason);
    }
  }

  /** Polls the metrics of every node once per second until {@code finished} completes. */
  private static void pollMetrics(
      MetricsCollector collector, ManagedCluster cluster, Scheduler clock, Future<?> finished) {
    if (!finished.isDone()) {
      for (String node : cluster.nodes()) {
        var _ =
            cluster
                .metrics(node, METRICS_TIMEOUT)
                .thenAccept(text -> collector.recordScrape(clock.nowNanos(), node, text));
      }
      clock.after(
          METRICS_INTERVAL.toNanos(), () -> pollMetrics(collector, cluster, clock, finished));
    }
  }

  /**
   * A scheduler whose time is zero when the clients start. Timestamps in the history and in
   * progress messages are therefore independent of how long the cluster took to start.
   */
  private record RunClock(Scheduler scheduler, long beginNanos) implements Scheduler {

    @Override
    public long nowNanos() {
      return scheduler.nowNanos() - beginNanos;
    }

    @Override
    public Timer at(long timeNanos, Runnable task) {
      return scheduler.at(timeNanos + beginNanos, task);
    }

    @Override
    public void post(Runnable task) {
      scheduler.post(task);
    }
  }
}
