package dev.faultline.harness.run;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.assertions.AssertionsChecker.Nearest;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.SimulatorFeature;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Surroundings;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.results.compare.RunFigure;
import java.io.IOException;
import java.nio.file.Files;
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
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of a simulated run that is executed synchronously and stores nothing; its history
 * stays in memory. {@link Run} can repeat the same run and store it.
 *
 * @param moments the hit count of each coverage point that the nodes declare, and of each assertion
 *     that should be reached in some run; 0 if it was not reached
 * @param combinations for each pair of coverage points, the simulated time at which one first
 *     closely followed the other
 * @param nearest for each numeric assertion, how close the programs came to its target, and when
 * @param figures performance metrics, such as election times and message counts
 * @param sites the call sites that unmodified programs reached, the rarest first
 */
public record SimulatedRun(
    History history,
    List<CheckResult> results,
    Verdict verdict,
    long virtualNanos,
    long events,
    SortedMap<String, Long> moments,
    SortedMap<String, Long> combinations,
    SortedMap<String, Nearest> nearest,
    Map<RunFigure, Double> figures,
    List<SiteCount> sites) {

  public SimulatedRun {
    results = List.copyOf(results);
  }

  /**
   * Returns whether the run is VALID, or is UNKNOWN only because it tested too little: a fault had
   * no effect, or too few operations succeeded. Such a run has nothing to investigate.
   */
  public boolean foundNothing() {
    return verdict instanceof Verdict.Valid
        || (results.stream().anyMatch(result -> result.verdict().equals(verdict))
            && results.stream()
                .allMatch(result ->
                    result.verdict() instanceof Verdict.Valid
                        || result.checker().equals(StatsChecker.NAME)));
  }

  /**
   * Executes {@code request}, which must specify a simulated cluster.
   *
   * @throws EnvironmentException if the cluster does not start
   */
  public static SimulatedRun of(RunRequest request) throws EnvironmentException, IOException {
    return of(request, new CompletableFuture<>()).orElseThrow();
  }

  /**
   * Executes {@code request} like {@link #of(RunRequest)}, but allows the run to be abandoned.
   *
   * @param end abandons the run when it completes
   * @return the finished run; empty if it was abandoned
   */
  public static Optional<SimulatedRun> of(RunRequest request, CompletableFuture<?> end)
      throws EnvironmentException, IOException {
    if (!request.simulatesPrograms()) {
      return of(request, new SimulatedEnvironment(request, Path.of(""), end), end).map(Seen::run);
    }
    Path logs = Files.createTempDirectory("faultline-logs");
    try {
      return of(request, logs, end);
    } finally {
      FileTree.delete(logs);
    }
  }

  /**
   * Like {@link #of(RunRequest, CompletableFuture)}, but leaves the logs of unmodified servers in
   * the directory {@code logs}.
   */
  public static Optional<SimulatedRun> of(RunRequest request, Path logs, CompletableFuture<?> end)
      throws EnvironmentException, IOException {
    return of(request, new SimulatedEnvironment(request, logs, end), end).map(Seen::run);
  }

  /** A finished run together with the result of its cluster phase. */
  record Seen(SimulatedRun run, ClusterPhase.Result cluster) {}

  static Optional<Seen> of(RunRequest request, SimulatedEnvironment world, CompletableFuture<?> end)
      throws EnvironmentException, IOException {
    HistoryBuilder recorded = new HistoryBuilder();
    Interruptions interruptions = new Interruptions();
    Optional<ClusterPhase.Result> seen =
        world.awaitUnlessGivenUp(
            new ClusterPhase(
                    request, world, () -> recorded::append, RunListener.SILENT, interruptions, null)
                .carryOut());
    if (seen.isEmpty()) {
      return Optional.empty();
    }
    History history = recorded.build();
    CheckerSuite checkers =
        new CheckerSuite(
            inThisThread(request.workload().checker()), request.scenario().checkTime());
    CompletableFuture<List<CheckResult>> judged =
        CompletableFuture.supplyAsync(
            () -> checkers.check(new Recording(history, world.logsOnDisk())),
            task -> Thread.ofPlatform().daemon().name("checking").start(task));
    CompletableFuture.anyOf(judged, end).join();
    if (!judged.isDone()) {
      return Optional.empty();
    }
    List<CheckResult> results = judged.join();
    SortedMap<String, Long> moments = new TreeMap<>(world.moments());
    SortedMap<String, Long> combinations = new TreeMap<>(world.combinations());
    long beginNanos = world.beginNanos(history);
    AssertionsChecker.firstReached(history)
        .forEach((message, nanos) -> combinations.putIfAbsent(message, beginNanos + nanos));
    SortedMap<String, Nearest> nearest = AssertionsChecker.nearest(history);
    nearest.replaceAll((message, one) -> new Nearest(one.nearness(), beginNanos + one.atNanos()));
    for (CheckResult result : results) {
      AssertionsChecker.reached(result)
          .forEach((message, was) -> moments.merge(message, was ? 1L : 0L, Long::sum));
    }
    SimulatedRun run =
        new SimulatedRun(
            history,
            results,
            CheckerSuite.verdict(
                results, history, seen.get().clientDefects(), interruptions.loss()),
            world.scheduler().nowNanos(),
            world.scheduler().events(),
            moments,
            combinations,
            nearest,
            world.figures(history),
            world.callSites());
    return Optional.of(new Seen(run, seen.get()));
  }

  /**
   * Limits the checker to one thread. A hunt already executes one run per core, so more threads
   * would only add overhead.
   */
  private static Checker inThisThread(Checker checker) {
    return checker instanceof LinearizabilityChecker searching ? searching.withThreads(1) : checker;
  }

  /**
   * The simulated environment of a run. Virtual time jumps from one event to the next while the
   * caller blocks, and the scenario's seed determines everything.
   */
  static final class SimulatedEnvironment implements RunEnvironment {

    private final RunRequest request;
    private final Path logs;
    private final CompletableFuture<?> end;
    private final Simulator simulator;
    private final VirtualScheduler scheduler = new VirtualScheduler();

    /** The most recently created cluster; empty until there is one. */
    private volatile Optional<VirtualCluster> cluster = Optional.empty();

    private Optional<CommandFiles> commands = Optional.empty();
    private List<CommandRunner> places = List.of();
    private @Nullable SimulatedData data;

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
     * @param end abandons the run when it completes
     */
    SimulatedEnvironment(RunRequest request, Path logs, CompletableFuture<?> end) {
      this.request = request;
      this.logs = logs;
      this.end = end;
      this.simulator = request.simulator().orElseThrow();
    }

    /** Makes {@code holder} retain the nodes' files when the cluster is closed. Returns this. */
    SimulatedEnvironment retaining(SimulatedData holder) {
      data = holder;
      return this;
    }

    /** Returns the cluster, which must have been created. */
    VirtualCluster cluster() {
      return cluster.orElseThrow();
    }

    @Override
    public <T> T await(CompletionStage<T> stage) throws EnvironmentException, IOException {
      runUntil(stage.toCompletableFuture()::isDone);
      return LocalEnvironment.result(stage);
    }

    /**
     * Blocks until {@code stage} completes or the run is abandoned. An abandoned run's cluster is
     * closed immediately, because an orderly shutdown would take as long as the rest of the run.
     */
    <T> Optional<T> awaitUnlessGivenUp(CompletionStage<T> stage)
        throws EnvironmentException, IOException {
      CompletableFuture<T> whole = stage.toCompletableFuture();
      runUntil(() -> whole.isDone() || end.isDone());
      if (whole.isDone()) {
        return Optional.of(LocalEnvironment.result(stage));
      }
      CompletableFuture<Boolean> closed = new CompletableFuture<>();
      scheduler.post(() -> { // The cluster is confined to the scheduler.
        try {
          if (cluster.isPresent()) {
            cluster.get().close();
          }
          closed.complete(true);
        } catch (IOException e) {
          closed.completeExceptionally(e);
        }
      });
      runUntil(closed::isDone);
      var unused = LocalEnvironment.result(closed);
      return Optional.empty();
    }

    private void runUntil(BooleanSupplier isOver) throws EnvironmentException {
      simulator.runUntil(scheduler, () -> cluster, isOver);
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
    private SimulatorFaultRates settings() {
      SimulatorFaultRates drawn = drawnSettings();
      SimulatorFaultOptions options = request.scenario().world();
      boolean isCalm = simulator.runsPrograms() && !isEnabled(SimulatorFeature.BACKGROUND_FAULTS);
      SimulatorFaultRates settings = isCalm ? drawn.calm() : drawn;
      return settings.with(options.added()).without(options.spared());
    }

    private boolean isEnabled(SimulatorFeature feature) {
      Scenario scenario = request.scenario();
      return scenario.world().always().contains(feature)
          || feature.isNeededBy(request.plan(), scenario.cluster().nodes());
    }

    /** Returns the directories of the system files and of the test commands. */
    private static List<Path> inputs(Scenario scenario) {
      Stream<Path> files =
          Stream.concat(
              scenario.system().file().stream(),
              scenario.system().roles().stream().flatMap(roles -> roles.includedFiles().stream()));
      return Stream.concat(
              files.map(each -> each.toAbsolutePath().resolveSibling("")).distinct(),
              scenario.load().commands().stream())
          .toList();
    }

    private SimulatorFaultRates drawnSettings() {
      return SimulatorFaultRates.draw(request.scenario().seed().fork("world").random())
          .without(request.workload().trustsClocks() ? Set.of(SimulatorFault.LEAP) : Set.of());
    }

    @Override
    public ManagedCluster createCluster(ClusterEvents events)
        throws EnvironmentException, IOException {
      Scenario scenario = request.scenario();
      List<String> nodes = scenario.cluster().nodeNames();
      if (data != null) {
        data.close(); // An earlier attempt holds the directory that the new one needs.
      }
      VirtualCluster created =
          simulator.create(
              nodes,
              new Surroundings(
                  scheduler,
                  scenario.seed(),
                  scenario.world().branches(),
                  settings(),
                  events,
                  request.watch(),
                  logs,
                  simulator.runsPrograms() ? inputs(scenario) : List.of(),
                  isEnabled(SimulatorFeature.WRITE_TRACKING),
                  request.certificates()));
      cluster = Optional.of(created);
      if (data != null) {
        data.retain(created);
      }
      request.upgrade().ifPresent(created::prepareUpgrade);
      Optional<Path> folder = scenario.load().commands();
      if (folder.isPresent()) {
        CommandFiles files =
            new CommandFiles(
                folder.get(), CommandFiles.addresses(created.endpointsForClients()), logs);
        commands = Optional.of(files);
        places = List.of(created.commands(files));
      }
      return created;
    }

    @Override
    public List<CommandRunner> commandRunners(ManagedCluster cluster) {
      return places;
    }

    @Override
    public Map<String, Path> assertions(ManagedCluster cluster) {
      Map<String, Path> files = new LinkedHashMap<>(cluster.assertions());
      commands.ifPresent(own -> files.put(CommandFiles.NAME, own.output().assertions()));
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
    public void begins() {
      cluster.orElseThrow().startBackgroundFaults();
    }

    @Override
    public void heals() {
      cluster.orElseThrow().stopMachineFaults();
    }

    @Override
    public boolean provesSomething(NodeExit early) {
      return cluster.isPresent() && cluster.get().hasViolatedInvariant(early.node());
    }

    @Override
    public LogTail log(String node) {
      return simulator.runsPrograms()
          ? LogTail.in(logs.resolve(node))
          : LogTail.of(
              "this simulation",
              cluster.flatMap(created -> created.exitReason(node)).stream().toList());
    }

    @Override
    public String hint() {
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
    SortedMap<String, Long> moments() {
      return cluster.map(VirtualCluster::moments).orElseGet(TreeMap::new);
    }

    @Override
    public List<SiteCount> callSites() {
      return cluster.map(VirtualCluster::callSites).orElse(List.of());
    }

    @Override
    public Map<RunFigure, Double> figures(History history) {
      return RunFigures.of(history, cluster.orElseThrow().effort());
    }

    /**
     * Returns, for each pair of coverage points, the time at which one first closely followed the
     * other.
     */
    SortedMap<String, Long> combinations() {
      return cluster.map(VirtualCluster::combinations).orElseGet(TreeMap::new);
    }
  }
}
