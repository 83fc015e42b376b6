package dev.faultline.harness.run;

import dev.faultline.checkers.history.History;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.StuckRunException;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.health.LogTail;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RunEnvironment;
import dev.faultline.harness.run.load.HealthCommandRunner;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.worker.WorkerPool;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.SimulatorFeature;
import dev.faultline.harness.simulation.ClusterWorkStats;
import dev.faultline.harness.simulation.DiskSettings;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.results.compare.RunMetric;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The simulated environment of a run. Virtual time jumps from one event to the next while the
 * caller blocks, and the scenario's seed determines everything.
 */
final class SimulatedEnvironment implements RunEnvironment {

  private final RunRequest request;
  private final Path logs;
  private final CompletableFuture<?> cancellation;
  private final Simulator simulator;
  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final SimulationLoop loop;

  /** The most recently created cluster; empty until there is one. */
  private volatile Optional<VirtualCluster> cluster = Optional.empty();

  private Optional<CommandFiles> commands = Optional.empty();
  private List<CommandRunner> runners = List.of();
  private @Nullable SimulatedData dataRetainer;

  /**
   * Creates an environment.
   *
   * @param logs the parent of the log directories of unmodified servers
   */
  SimulatedEnvironment(RunRequest request, Path logs) {
    this(request, logs, new CompletableFuture<>());
  }

  /**
   * Creates an environment whose run can be abandoned.
   *
   * @param cancellation abandons the run when it completes
   */
  SimulatedEnvironment(RunRequest request, Path logs, CompletableFuture<?> cancellation) {
    this.request = request;
    this.logs = logs;
    this.cancellation = cancellation;
    this.simulator = request.simulator().orElseThrow();
    this.loop = simulator.newLoop(scheduler, () -> cluster);
    request.resolveImages(); // On the event loop, unpacking would look like a hang.
  }

  /** Makes {@code holder} retain the nodes' files when the cluster is closed. Returns this. */
  SimulatedEnvironment retaining(SimulatedData holder) {
    dataRetainer = holder;
    return this;
  }

  /** Returns the cluster, which must have been created. */
  VirtualCluster cluster() {
    return cluster.orElseThrow();
  }

  @Override
  public <T> T await(CompletionStage<T> stage) throws EnvironmentException, IOException {
    loop.runUntil(stage.toCompletableFuture()::isDone, () -> false);
    return LocalEnvironment.joinAndUnwrap(stage);
  }

  /**
   * Blocks until {@code stage} completes or the run is abandoned. The cluster of an abandoned or
   * stuck run is closed immediately, because an orderly shutdown would take as long as the rest of
   * the run.
   */
  @Override
  public <T> Optional<T> awaitUnlessAbandoned(CompletionStage<T> stage, Interruptions interruptions)
      throws EnvironmentException, IOException {
    CompletableFuture<T> future = stage.toCompletableFuture();
    try {
      loop.runUntil(
          () -> future.isDone() || cancellation.isDone(),
          () -> cancellation.isDone() || interruptions.isInterrupted());
    } catch (StuckRunException e) {
      if (!cancellation.isDone()) {
        closeCluster(Optional.of(e));
        throw e;
      }
    }
    if (future.isDone()) {
      return Optional.of(LocalEnvironment.joinAndUnwrap(stage));
    }
    closeCluster(Optional.empty());
    return Optional.empty();
  }

  /**
   * Adds the nodes' stacks to {@code stuck}, and closes the cluster. If the event loop is stuck,
   * only the end of this JVM can.
   */
  private void closeCluster(Optional<StuckRunException> stuck)
      throws EnvironmentException, IOException {
    if (!loop.hasAbandonedTask() && cluster.isPresent()) {
      CompletableFuture<Boolean> closed = new CompletableFuture<>();
      scheduler.post(() -> {
        try (VirtualCluster live = cluster()) {
          for (String node : stuck.isPresent() ? live.nodes().reversed() : List.<String>of()) {
            for (NodeSnapshot.ThreadStack thread : live.snapshot(node, null).threads().reversed()) {
              stuck.get().addStack(node + ": " + thread.title(), thread.frames());
            }
          }
        } catch (IOException e) {
          closed.completeExceptionally(e);
        }
        closed.complete(true);
      });
      try {
        var _ = await(closed);
      } catch (StuckRunException _) {
        // The run's own reason is reported.
      }
    }
    if (loop.hasAbandonedTask() && simulator.runsPrograms()) {
      WorkerPool.retireThisJvm();
    }
  }

  @Override
  public Optional<Path> logDirectory() {
    return logs.equals(Path.of("")) ? Optional.empty() : Optional.of(logs);
  }

  @Override
  public VirtualScheduler scheduler() {
    return scheduler;
  }

  /**
   * Returns a virtual wall clock that is the same in every run, so that histories can be compared
   * byte for byte. Unmodified servers use it for their logs.
   */
  @Override
  public InstantSource wallClock() {
    Instant begin = simulator.epoch();
    return () -> begin.plusNanos(scheduler.nowNanos());
  }

  /**
   * Randomly chooses the background faults of the simulated environment. An unmodified server
   * without planned faults, other than an upgrade, gets calm settings, because many such systems
   * guarantee nothing once a node is lost.
   */
  private SimulatorFaultRates faultRates() {
    SimulatorFaultRates generated = randomFaultRates();
    SimulatorFaultOptions options = request.scenario().simulatorFaults();
    boolean disablesBackgroundFaults =
        simulator.runsPrograms() && !request.simulates(SimulatorFeature.BACKGROUND_FAULTS);
    SimulatorFaultRates settings = disablesBackgroundFaults ? generated.withDriftOnly() : generated;
    return settings.with(options.enabled()).without(options.disabled());
  }

  /** Returns the directories of the system files and of the test commands. */
  private static List<Path> inputDirectories(Scenario scenario) {
    Stream<Path> files =
        Stream.concat(
            scenario.system().file().stream(),
            scenario.system().roles().stream().flatMap(roles -> roles.includedFiles().stream()));
    return Stream.concat(
            files.map(each -> each.toAbsolutePath().resolveSibling("")).distinct(),
            scenario.load().commands().stream())
        .toList();
  }

  private SimulatorFaultRates randomFaultRates() {
    return SimulatorFaultRates.generate(request.scenario().seed().fork("world").random())
        .without(request.workload().trustsClocks() ? Set.of(SimulatorFault.CLOCK_JUMP) : Set.of());
  }

  @Override
  public ManagedCluster createCluster(ClusterEvents events)
      throws EnvironmentException, IOException {
    Scenario scenario = request.scenario();
    List<String> nodes = scenario.cluster().nodeNames();
    if (dataRetainer != null) {
      dataRetainer.close(); // An earlier attempt holds the directory that the new one needs.
    }
    VirtualCluster created =
        simulator.create(
            nodes,
            new SimulationContext(
                scheduler,
                scenario.seed(),
                scenario.simulatorFaults().branches(),
                faultRates(),
                events,
                request.watch(),
                logs,
                simulator.runsPrograms() ? inputDirectories(scenario) : List.of(),
                new DiskSettings(
                    request.simulates(SimulatorFeature.WRITE_TRACKING),
                    scenario.simulatorFaults().crashRules(),
                    scenario.simulatorFaults().brokenSync()),
                request.certificates()));
    cluster = Optional.of(created);
    if (dataRetainer != null) {
      dataRetainer.retain(created);
    }
    request.upgrade().ifPresent(created::prepareUpgrade);
    Optional<Path> folder = scenario.load().commands();
    if (folder.isPresent()) {
      CommandFiles files =
          new CommandFiles(
              folder.get(), CommandFiles.addressVariables(created.workloadEndpoints()), logs);
      commands = Optional.of(files);
      runners = List.of(created.commands(files));
    }
    return created;
  }

  @Override
  public List<CommandRunner> commandRunners(ManagedCluster cluster) {
    return runners.isEmpty()
        ? HealthCommandRunner.withRunnersOf(cluster)
        : Stream.concat(cluster.commandRunners().stream(), runners.stream()).toList();
  }

  @Override
  public ClientLauncher clientLauncher() throws EnvironmentException, IOException {
    return cluster().clientLauncher();
  }

  @Override
  public Map<String, Path> assertions(ManagedCluster cluster) {
    Map<String, Path> files = new LinkedHashMap<>(cluster.assertions());
    commands.ifPresent(
        commandFiles -> files.put(CommandFiles.NAME, commandFiles.output().assertions()));
    return files;
  }

  /**
   * Returns the directory with the logs of unmodified servers and the histories of test commands;
   * null if the run has neither. The kind of a crash depends on the message in its log.
   */
  @Nullable Path logsOnDisk() {
    return simulator.runsPrograms() || commands.isPresent() ? logs : null;
  }

  @Override
  public void beforeClientsStart() {
    cluster.orElseThrow().startBackgroundFaults();
  }

  /**
   * These faults affect messages between nodes, and syncs. They delay a single program only
   * briefly, unless they cut its power, which the history stores.
   */
  @Override
  public long backgroundFaultsUntilNanos() {
    // TCP hides lost and delayed segments from programs, and the history stores power losses.
    if (simulator.runsPrograms()) {
      return cluster().stalledUntilNanos();
    }
    ClusterWorkStats work = cluster().workStats();
    boolean isExposed =
        !faultRates().equals(faultRates().withDriftOnly()) && work.messages() + work.syncs() > 0;
    return isExposed ? Long.MAX_VALUE : Long.MIN_VALUE;
  }

  @Override
  public void stopBackgroundFaults() {
    cluster.orElseThrow().stopBackgroundFaults();
  }

  @Override
  public long messageFaultsUntilNanos() {
    return cluster.orElseThrow().messageFaultsUntilNanos();
  }

  @Override
  public void beforeHealing() {
    cluster.orElseThrow().stopMachineFaults();
  }

  @Override
  public boolean isEvidenceOfBug(NodeExit startupExit) {
    return cluster.isPresent() && cluster.get().hasViolatedInvariant(startupExit.node());
  }

  @Override
  public LogTail log(String node) {
    return simulator.runsPrograms()
        ? LogTail.read(logs.resolve(node))
        : LogTail.of(
            "this simulation",
            cluster.flatMap(created -> created.exitReason(node)).stream().toList());
  }

  @Override
  public Path logFile(String node) {
    return logs.resolve(node).resolve("node.log");
  }

  @Override
  public String startupAdvice() {
    return (simulator.runsPrograms() ? "The nodes' logs are in " + logs + ". " : "")
        + "The same seed reproduces this failure.";
  }

  /** Returns the virtual time that corresponds to time 0 of {@code history}. */
  long beginNanos(History history) {
    Instant epoch = wallClock().instant().minusNanos(scheduler.nowNanos());
    return NemesisEvents.clockIn(history)
        .map(clock -> Duration.between(epoch, clock.wallAt(0)).toNanos())
        .orElse(0L);
  }

  /** Returns the hit count of each coverage point that the nodes declare, if any. */
  SortedMap<String, Long> coveragePoints() {
    return cluster.map(VirtualCluster::coverageCounts).orElseGet(TreeMap::new);
  }

  @Override
  public List<SiteCount> callSites() {
    return cluster.map(VirtualCluster::callSites).orElse(List.of());
  }

  @Override
  public List<ThreadStall> threadStalls(History history) {
    long beginNanos = beginNanos(history);
    return cluster.stream()
        .flatMap(each -> each.threadStalls().stream())
        .map(stall -> stall.since(beginNanos))
        .toList();
  }

  @Override
  public Map<RunMetric, Double> performanceMetrics(History history) {
    return cluster.map(live -> RunMetrics.of(history, live.workStats())).orElse(Map.of());
  }

  /**
   * Returns, for each pair of coverage points, the time at which one first closely followed the
   * other.
   */
  SortedMap<String, Long> coveragePairs() {
    return cluster.map(VirtualCluster::coveragePairs).orElseGet(TreeMap::new);
  }
}
