package dev.faultline.harness.run;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.CustomFaults;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.events.FaultReporter;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.run.health.SetupRunner;
import dev.faultline.harness.run.health.Supervisor;
import dev.faultline.harness.run.lifecycle.ClusterStart;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RestartSetup;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.ActiveFaults;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultGenerator;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * A running cluster for the user's own clients, in which the caller injects and heals faults
 * manually. All methods block. Thread-safe; faults are injected one at a time.
 */
public final class InteractiveCluster implements AutoCloseable {

  /**
   * The nominal duration of a fault. Faults last until they are healed, but a step requires a
   * duration.
   */
  private static final Duration UNTIL_HEALED = Duration.ofDays(1);

  /**
   * The timeout for observing a fault's effect. Most take a second or two, but longer on a busy
   * machine.
   */
  private static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(20);

  private final RunFiles files;
  private final RunDirectory directory;
  private final LocalEnvironment environment;
  private final ClusterStart start;
  private final ManagedCluster cluster;
  private final List<NodeExit> exits = new CopyOnWriteArrayList<>();
  private final CompletableFuture<NodeExit> firstExit = new CompletableFuture<>();
  private final FaultReporter reporter;
  private final CustomFaults customFaults;
  private final RestartSetup setup;

  private final ClusterWatch restartWatch;
  private final FaultGenerator faultGenerator;
  private volatile PlanRunner nemesis;
  private int injectionCount;

  private InteractiveCluster(RunRequest request, Recorder recorder)
      throws EnvironmentException, IOException {
    this.files = new RunFiles(request, RunListener.SILENT);
    files.cleanUpAfterKilledRuns();
    this.directory = files.createDirectory(Instant.now());
    this.environment = new LocalEnvironment(request, directory, new Interruptions());
    environment.allowUnplannedFaults();
    this.start =
        new ClusterStart(
            environment,
            ExitListener::new,
            request.startStages(),
            request.scenario().startTimeout(),
            new CompletableFuture<>());
    try {
      this.cluster = environment.await(onLoop(start::start));
    } catch (EnvironmentException | IOException | RuntimeException e) {
      environment.close();
      throw e;
    }
    RunLog log = new RunLog(environment.scheduler(), recorder);
    this.reporter =
        new FaultReporter(log, environment::recordInLedger, cluster.roles(), Optional.empty());
    this.customFaults =
        request.customFaults(environment.scheduler(), cluster, environment::recordInLedger);
    // These need a plan: its run decides which nodes may refuse to start.
    Set<Capability> capabilities = new TreeSet<>(cluster.capabilities());
    capabilities.removeAll(
        List.of(Capability.UPGRADE, Capability.CORRUPT, Capability.REWRITE_FILES));
    this.faultGenerator =
        new FaultGenerator(
            request.scenario().seed().fork("strikes").random(),
            cluster.nodes(),
            new SupportedFaults(cluster.roles(), capabilities, customFaults.offers()));
    Scheduler scheduler = environment.scheduler();
    this.restartWatch = new ClusterWatch(scheduler, cluster);
    var _ = new Supervisor(request.restartStages(), log, cluster, restartWatch, this::activeFaults);
    this.setup = new RestartSetup(request, new SetupRunner(scheduler, cluster, restartWatch), log);
    this.nemesis = newPlanRunner();
  }

  /**
   * Starts the cluster of {@code request} and waits until it is ready. The request's workload and
   * fault plan are not executed.
   *
   * @param recorder receives the fault events, on the cluster's event loop
   * @throws EnvironmentException if the cluster does not start; its resources are then released
   * @throws IllegalArgumentException if the cluster is simulated, since external clients could not
   *     reach it
   */
  public static InteractiveCluster start(RunRequest request, Recorder recorder)
      throws EnvironmentException, IOException {
    if (request.scenario().cluster().kind() == ClusterKind.SIMULATED) {
      throw new IllegalArgumentException(
          "only Faultline's own clients can reach the nodes of a simulated cluster; use processes"
              + " or containers");
    }
    return new InteractiveCluster(request, recorder);
  }

  private final class ExitListener extends ClusterStart.StartEvents {

    @Override
    protected void onExit(NodeExit exit) {
      exits.add(exit);
      firstExit.complete(exit);
    }

    /**
     * Ignored: the cluster's users notice the failure immediately, and the next start reports its
     * cause.
     */
    @Override
    protected void onLost(String reason) {}
  }

  private <T> CompletionStage<T> onLoop(Supplier<CompletionStage<T>> task) {
    return CompletableFuture.completedFuture(task)
        .thenComposeAsync(Supplier::get, environment.scheduler()::post);
  }

  private static <T> T awaitResult(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private ActiveFaults activeFaults() {
    return nemesis.activeFaults();
  }

  private PlanRunner newPlanRunner() {
    return new PlanRunner(
        environment.scheduler(), cluster, customFaults, FaultPlan.EMPTY, reporter);
  }

  public List<String> nodes() {
    return cluster.nodes();
  }

  public Map<String, InetSocketAddress> addresses() {
    return Maps.transformValues(
        cluster.clientEndpoints(), endpoint -> ((ClientEndpoint.Address) endpoint).address());
  }

  public RunDirectory directory() {
    return directory;
  }

  public List<NodeExit> exits() {
    return List.copyOf(exits);
  }

  /** Queries all nodes and returns the current leader; empty if no node claims leadership. */
  public Optional<String> leader() {
    return awaitResult(
            // One query per node.
            onLoop(() -> new ClusterWatch(environment.scheduler(), cluster).pollStatus()))
        .leader()
        .map(StatusPoll.Status::node);
  }

  /**
   * Injects a fault and waits until its effect is known. The fault lasts until all faults are
   * {@linkplain #heal healed}.
   *
   * @throws PlanException if the cluster does not support the fault
   */
  public synchronized FaultRecord inject(FaultSpec spec) {
    Fault fault = faultGenerator.generate(spec);
    injectionCount++;
    FaultStep step =
        new FaultStep(
            "strike-" + injectionCount, new Trigger.At(Duration.ZERO), UNTIL_HEALED, fault);
    return awaitResult(onLoop(() -> nemesis.injectNow(step, EFFECT_TIMEOUT)));
  }

  /**
   * Heals all faults and waits until the cluster is ready again, by the same criteria as at
   * startup.
   *
   * @return descriptions of the remaining problems; empty if there are none
   */
  public synchronized List<String> heal() {
    List<String> problems = awaitResult(nemesis.healAll());
    nemesis = newPlanRunner(); // A runner injects no more faults after it has healed everything.
    if (!problems.isEmpty()) {
      return problems;
    }
    return awaitResult(onLoop(setup::finish))
        .map(List::of)
        .orElseGet(() -> awaitResult(onLoop(this::awaitReady)));
  }

  /**
   * Waits until the cluster is ready, and completes with the unmet conditions. Completes
   * immediately if a node has exited unexpectedly, because it will not return.
   */
  private CompletionStage<List<String>> awaitReady() {
    ClusterWatch watch = new ClusterWatch(environment.scheduler(), cluster);
    CompletionStage<List<String>> ready =
        start
            .awaitReady(cluster, watch)
            .handle((_, failure) ->
                failure == null
                    ? List.of()
                    : List.of(Throwables.getRootCause(failure).getMessage() + ""));
    return ready.applyToEither(
        firstExit.thenApply(exit -> List.of(exit.node() + " has exited")),
        unmet -> {
          watch.abandon("it is known what is missing");
          return unmet;
        });
  }

  /**
   * Stops the cluster. Its logs are kept.
   *
   * @throws IOException if some resources could not be removed; the next run removes them
   */
  @Override
  public synchronized void close() throws IOException {
    try (environment) {
      environment.scheduler().post(() -> restartWatch.abandon("the cluster is closed"));
      cluster.close();
    }
    files.deleteData(directory);
    new MaskedEvidence(directory).finish();
  }
}
