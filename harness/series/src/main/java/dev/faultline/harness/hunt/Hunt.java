package dev.faultline.harness.hunt;

import com.google.common.hash.Hashing;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.SimulationLimits;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.SimulationResult;
import dev.faultline.harness.run.SimulationTask;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.setup.BuildFingerprint;
import dev.faultline.harness.run.setup.IgnoredOptions;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.results.FindingKind;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A hunt: executes many randomized simulated runs in parallel until a limit is reached or it is
 * stopped. Each run is determined by the hunt's seed and the run's number, regardless of which
 * thread or worker executes it.
 */
public final class Hunt {

  /**
   * One in this many runs of unmodified servers is executed twice as a determinism check. The
   * programs could receive varying input from the host machine, and seeds would then not reproduce
   * runs.
   */
  private static final int DETERMINISM_CHECK_INTERVAL = 100;

  private static final int FIRST_DETERMINISM_CHECK = 10;

  private static final int MAX_EXTRA_RUNS = 10;

  /** An option that none of this many runs uses counts as ignored. */
  private static final int OPTION_SAMPLES = 10;

  /**
   * The conditions that end a hunt.
   *
   * @param time the maximum duration
   * @param runs the highest run number to execute
   * @param untilFound whether to stop at the first violation
   */
  public record Limits(Duration time, long runs, boolean untilFound) {

    /** An effectively unlimited duration, for a hunt that ends on another condition. */
    public static final Duration UNLIMITED = Duration.ofDays(365);
  }

  /** Receives finished runs in order of their numbers. */
  public interface Listener {

    /**
     * Called for each finished run. An exception, such as a failure to store the run, ends the
     * hunt.
     */
    void runEnded(HuntedRun run) throws IOException, EnvironmentException;

    /** Called, on any thread, for an abandoned run that may have been hung. */
    default void runCutOff(long number, String reproduceCommand) {}
  }

  private final GivenOptions commonOptions;
  private final ScenarioGenerator generator;
  private final Set<String> acceptedFindingIds;
  private final Seed seed;
  private final Limits limits;
  private Listener listener = _ -> {};
  private final Workers workers;
  private final RunSeries series = new RunSeries();

  /** Completes when the hunt ends, which abandons the runs in progress; see {@link RunDeadline}. */
  private final CompletableFuture<@Nullable Void> stopSignal = new CompletableFuture<>();

  private final RunDeadline deadline = new RunDeadline(stopSignal, System::nanoTime);

  private final Set<String> kindsComparedWithBaseline = new HashSet<>();

  /** The kinds that runs of unmodified servers were reported under. */
  private final Set<FindingKind> reportedKinds = new HashSet<>();

  /** The directories of the runs that have finished, but have not been reported yet. */
  private final Set<Path> unreportedDirectories = ConcurrentHashMap.newKeySet();

  private @Nullable StorageOptions storage;
  private SiteCoverage sites = new SiteCoverage();
  private boolean hasFoundViolation;

  /**
   * Creates a hunt.
   *
   * @param commonOptions the options common to all runs
   * @throws UserError if {@code commonOptions} is invalid
   */
  public Hunt(GivenOptions commonOptions, Seed seed, Limits limits, Listener listener) {
    this(commonOptions, List.of(), Set.of(), seed, limits, Workers.single());
    this.listener = listener;
  }

  /**
   * Creates a hunt that steers clear of known bugs.
   *
   * @param excluded the values of {@code --exclude}; see {@link Exclusions}
   * @param acceptedFindingIds the identifiers of findings that are counted, but not reported
   * @param workers execute the runs of unmodified servers; the caller closes them
   * @throws UserError if {@code commonOptions} or {@code excluded} is invalid
   */
  public Hunt(
      GivenOptions commonOptions,
      List<String> excluded,
      Set<String> acceptedFindingIds,
      Seed seed,
      Limits limits,
      Workers workers) {
    this.workers = workers;
    this.commonOptions = commonOptions;
    this.generator = ScenarioGenerator.of(commonOptions, excluded);
    this.acceptedFindingIds = acceptedFindingIds;
    this.seed = seed;
    this.limits = limits;
  }

  /** Sets the listener, before the first run. */
  public void reportTo(Listener newListener) {
    listener = newListener;
  }

  /**
   * Configures how runs of unmodified servers that have findings are stored.
   *
   * @param runsDirectory the directory in which they are stored
   * @param reproduceCommands maps a run's number and options to the commands that reproduce it
   * @param baseline a baseline version of the system, with which the first run of each kind of
   *     finding is repeated
   * @param kindsComparedWithBaseline the kinds of findings that have already been compared with the
   *     baseline
   * @param hasNewLoggedError see {@link HuntRecord#hasNewLoggedError}
   */
  public record StorageOptions(
      Path runsDirectory,
      BiFunction<Long, SequencedMap<ScenarioKey<?>, String>, List<String>> reproduceCommands,
      Optional<String> baseline,
      Set<String> kindsComparedWithBaseline,
      Predicate<SimulatedRun> hasNewLoggedError) {}

  /** Returns whether the system file allows no faults and the user has not specified any either. */
  public boolean lacksFaults() {
    return generator.space().faultsDisabled();
  }

  /**
   * Enables storing runs of unmodified servers. Other runs are not stored, because they are quick
   * to repeat.
   */
  public void enableStorage(StorageOptions storageOptions) {
    storage = storageOptions;
    kindsComparedWithBaseline.addAll(storageOptions.kindsComparedWithBaseline());
  }

  /** Makes this hunt aim at the sites of {@code coverage}, and add those of its runs to it. */
  public void recordCallSitesIn(SiteCoverage coverage) {
    sites = coverage;
  }

  /** Repeats a run from an earlier hunt, as run number 0. Returns empty if the hunt has ended. */
  Optional<HuntedRun> repeat(GivenOptions options) throws IOException, EnvironmentException {
    if (series.isInterrupted() || stopSignal.isDone()) {
      return Optional.empty();
    }
    Optional<HuntedRun> result = executeRun(0, options, GivenOptions.NONE);
    if (result.isPresent()) {
      report(result.get(), GivenOptions.NONE);
    }
    return result;
  }

  /** Executes the whole hunt from its first run; see {@link #run(int, Shard, long, Corpus)}. */
  public void run(int threads) throws IOException, EnvironmentException {
    run(threads, Shard.UNSHARDED, 0, new Corpus());
  }

  /**
   * Executes the hunt, and returns when a limit is reached or {@link #stop} is called. Runs never
   * get far ahead of the slowest one, because their results stay in memory until it finishes, and
   * later runs may branch from it.
   *
   * @param threads the number of in-process simulations to execute in parallel
   * @param shard the shard of the hunt's runs to execute here
   * @param lastCompletedRunNumber the number of the last run of this shard that was already
   *     executed; 0 if none was
   * @param corpus the corpus of runs to branch from; updated by this method
   * @throws UserError if the options conflict
   */
  public void run(int threads, Shard shard, long lastCompletedRunNumber, Corpus corpus)
      throws IOException, EnvironmentException {
    run(threads, shard, lastCompletedRunNumber, limits.runs(), corpus);
  }

  /**
   * Adds a few runs beyond the limit on their number, while the hunt has neither a finding nor the
   * evidence to pass. Otherwise a short hunt of a correct system could fail by chance.
   */
  public void replaceInconclusiveRuns(HuntFile hunt) throws IOException, EnvironmentException {
    HuntRecord record = hunt.record();
    while (hunt.shard().unsharded()
        && !stopSignal.isDone()
        && record.findings().isEmpty()
        && record.evidence().properties().stream()
            .noneMatch(each -> each.name().equals(CommandsChecker.NO_WORKLOAD.name()))
        && record.evidenceGap(commonOptions).isPresent()
        && record.totals().lastRunNumber() - limits.runs() < MAX_EXTRA_RUNS) {
      long lastCompletedRunNumber = record.totals().lastRunNumber();
      run(1, Shard.UNSHARDED, lastCompletedRunNumber, lastCompletedRunNumber + 1, hunt.corpus());
    }
  }

  /**
   * Checks that each of the user's options takes effect in some runs; see {@link
   * IgnoredOptions#check()}. Also returns the warnings about a Compose file.
   */
  public List<String> checkOptions() {
    IgnoredOptions ignored = new IgnoredOptions();
    Set<String> warnings = new LinkedHashSet<>();
    int number = 1;
    do {
      try (RunSetup setup = RunSetup.of(generateScenario(number++))) {
        ignored.addHunted(
            commonOptions.with(ClusterSettings.CLUSTER, "simulated"), setup.request());
        setup
            .request()
            .system()
            .ability(ComposeProject.class)
            .ifPresent(project -> {
              warnings.addAll(project.warnings());
              SimulationLimits.check(project).ifPresent(warnings::add);
            });
      }
    } while (!ignored.isEmpty() && number <= OPTION_SAMPLES);
    warnings.addAll(ignored.check());
    return List.copyOf(warnings);
  }

  private Scenario generateScenario(int runNumber) {
    return Scenario.resolve(
        commonOptions.overlaidWith(generator.generate(seed.fork("run " + runNumber))));
  }

  /** Returns a checksum of the build alone. */
  public String buildChecksum() throws IOException {
    return BuildFingerprint.of(List.of(generateScenario(1)));
  }

  /** Returns a checksum of the build and of the options, which may come from files. */
  public String fingerprint() throws IOException {
    return fingerprint(generateScenario(1));
  }

  /** Returns the {@link #fingerprint()} of a hunt with these settings, without creating it. */
  public static String fingerprint(GivenOptions common, List<String> excluded, Seed seed)
      throws IOException {
    return fingerprint(
        Scenario.resolve(
            common.overlaidWith(
                ScenarioGenerator.of(common, excluded).generate(seed.fork("run 1")))));
  }

  private static String fingerprint(Scenario first) throws IOException {
    String yaml = first.toYaml();
    // The project may be resumed in another checkout. Its files count by their content.
    String portable =
        first
            .system()
            .file()
            .map(file -> yaml.replace(file.resolveSibling("") + "/", ""))
            .orElse(yaml);
    return Hashing.sha256()
        .hashUnencodedChars(portable + BuildFingerprint.of(List.of(first)))
        .toString();
  }

  private void run(
      int threads, Shard shard, long lastCompletedRunNumber, long maxRunNumber, Corpus corpus)
      throws IOException, EnvironmentException {
    Scenario common = Scenario.resolve(commonOptions);
    boolean runsPrograms = RunSetup.querySimulator(common, Simulator::runsPrograms);
    List<ScenarioKey<?>> ignored = IgnoredOptions.unusedSettings(common);
    RunPlanner planner =
        new RunPlanner(
            seed,
            shard,
            lastCompletedRunNumber,
            maxRunNumber,
            new RunPlanner.Guidance(corpus, sites, generator, ignored),
            runsPrograms);
    RunQueue queue = new RunQueue(planner, ignored, runsPrograms);
    startTimer();
    try {
      // The spare threads prepare the next runs while the workers are busy.
      series.executeAll(
          runsPrograms ? 2 * workers.maxParallelism() : threads, Corpus.MAX_LAG_RUNS, queue);
    } finally {
      for (Path directory : unreportedDirectories) {
        FileTree.delete(directory);
      }
      unreportedDirectories.clear();
    }
  }

  /** Starts the runs of a planner, and reports their results. */
  private final class RunQueue implements RunSeries.Plan<HuntedRun> {
    private final RunPlanner planner;

    /** The keys to omit, because the command that reproduces a run would warn about them. */
    private final List<ScenarioKey<?>> ignored;

    private final boolean runsPrograms;
    private final long startNanos = System.nanoTime();
    private int running;

    RunQueue(RunPlanner planner, List<ScenarioKey<?>> ignored, boolean runsPrograms) {
      this.planner = planner;
      this.ignored = ignored;
      this.runsPrograms = runsPrograms;
    }

    @Override
    public Optional<Callable<Optional<HuntedRun>>> next() {
      if (runsPrograms && workers.parallelism() == 1) {
        if (running > 0) {
          return Optional.empty();
        }
        workers.expect(
            Math.min(
                planner.unfinishedRuns(),
                limits.untilFound() ? workers.finishedRuns() : Long.MAX_VALUE),
            limits.time().minusNanos(System.nanoTime() - startNanos));
      }
      Optional<RunPlanner.PlannedRun> next =
          stopSignal.isDone() ? Optional.empty() : planner.next();
      running += next.isPresent() ? 1 : 0;
      return next.map(run -> () -> execute(run));
    }

    private Optional<HuntedRun> execute(RunPlanner.PlannedRun run)
        throws IOException, EnvironmentException {
      if (stopSignal.isDone()) {
        return Optional.empty();
      }
      RunPlan plan =
          run.derived()
              .orElseGet(
                  () -> generator.plan(run.seed(), run.factors(), runsPrograms && run.isEarly()));
      GivenOptions options =
          run.derived().isPresent() ? plan.options() : plan.options().withoutAll(ignored::contains);
      return executeRun(run.number(), options, commonOptions)
          .map(each -> each.plannedBy(plan.parts()));
    }

    /** Runs after the finding that ends the hunt were started only because cores were idle. */
    @Override
    public void accept(HuntedRun run) throws IOException, EnvironmentException {
      running--;
      if (!hasFoundViolation) {
        planner.add(run);
        report(run, commonOptions);
      }
    }

    /** Only a violation is reported. A resumed hunt executes all runs after the gap again. */
    @Override
    public void acceptAfterGap(HuntedRun run) throws IOException, EnvironmentException {
      if (!hasFoundViolation && run.hasUnacceptedViolation()) {
        report(run.afterGap(), commonOptions);
      }
    }

    @Override
    public void abort() {
      stop();
    }
  }

  /** Makes the time limit count from now at the latest. Otherwise the first new run starts it. */
  public void startTimer() {
    stopSignal.completeOnTimeout(null, limits.time().toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns a future that completes when the hunt reaches its time limit or is stopped. */
  public CompletableFuture<?> stopped() {
    return stopSignal.copy();
  }

  /** Returns whether the hunt has reached its time limit or was stopped. */
  public boolean isOutOfTime() {
    return stopSignal.isDone();
  }

  /**
   * Stops the hunt immediately and abandons the runs in progress. May be called from any thread.
   */
  public void stop() {
    series.interrupt();
    deadline.abandonAll();
    stopSignal.complete(null);
  }

  /** Executes one run; returns empty if it was abandoned. */
  private Optional<HuntedRun> executeRun(long number, GivenOptions options, GivenOptions common)
      throws IOException, EnvironmentException {
    Scenario scenario = Scenario.resolve(common.overlaidWith(options));
    StorageOptions storageOptions = storage;
    try (RunSetup setup =
        storageOptions == null
            ? RunSetup.of(scenario)
            : RunSetup.of(
                scenario,
                storageOptions.runsDirectory(),
                storageOptions.reproduceCommands().apply(number, options.texts()))) {
      RunRequest request = setup.request();
      RunDeadline.Attempt attempt = deadline.begin();
      SimulationResult result =
          workers.simulate(
              storageOptions != null && request.simulatesPrograms()
                  ? SimulationTask.storedIf(
                      workers.withCoverage(request),
                      run ->
                          storageOptions.hasNewLoggedError().test(run)
                              || !(run.foundNothing() || triage(run, request).isAccepted()))
                  : SimulationTask.unstored(request),
              attempt.cancellation());
      if (!(result instanceof SimulationResult.Abandoned)) {
        attempt.end();
      } else if (attempt.mayBeHung() && !request.reproduceCommands().isEmpty()) {
        listener.runCutOff(number, request.reproduceCommands().getFirst());
      }
      Optional<HuntedRun> run =
          toRun(number, options, result, request)
              .map(each -> classify(each, request).storedIn(result.directory(), Optional.empty()));
      result.directory().ifPresent(unreportedDirectories::add);
      return result instanceof SimulationResult.Checked
              && request.simulatesPrograms()
              && number % DETERMINISM_CHECK_INTERVAL == FIRST_DETERMINISM_CHECK
          ? Optional.of(checkDeterminism(run.orElseThrow(), options, scenario))
          : run;
    }
  }

  private HuntedRun classify(HuntedRun run, RunRequest request) {
    List<String> variants =
        generator
            .space()
            .variants()
            .variantsIn(run.generatedOptions(), request.scenario().storedArguments());
    return run.with(ExercisedCounts.ofRun(request, variants), triage(run.run(), request));
  }

  private Triage triage(SimulatedRun run, RunRequest request) {
    return Triage.of(request.scenario(), run, acceptedFindingIds);
  }

  private static Optional<HuntedRun> toRun(
      long number, GivenOptions options, SimulationResult result, RunRequest request)
      throws EnvironmentException {
    return switch (result) {
      case SimulationResult.Checked checked ->
          Optional.of(new HuntedRun(number, options.texts(), checked.run()));

      case SimulationResult.Failed(WorkerLostException lost, var _) ->
          Optional.of(HuntedRun.lost(number, options.texts(), lost));
      case SimulationResult.Failed failed ->
          Optional.of(
              HuntedRun.failedToStart(
                  number, options.texts(), failed.cause(), request.simulatesPrograms()));
      case SimulationResult.Abandoned() -> Optional.empty();
    };
  }

  /** Repeats a run with a new driver, because a driver may carry state over from an earlier run. */
  private HuntedRun checkDeterminism(HuntedRun run, GivenOptions options, Scenario scenario)
      throws IOException, EnvironmentException {
    try (RunSetup setup = RunSetup.of(scenario)) {
      SimulationResult rerun =
          workers.simulate(SimulationTask.unstored(setup.request()), stopSignal);
      if (rerun instanceof SimulationResult.Failed failed
          && failed.cause() instanceof WorkerLostException) {
        return run;
      }
      return toRun(run.number(), options, rerun, setup.request())
          .map(second -> run.withDeterminismCheck(second.run()))
          .orElse(run);
    }
  }

  /** Reports the next run. Everything that depends on the earlier findings is decided here. */
  private void report(HuntedRun finished, GivenOptions common)
      throws IOException, EnvironmentException {
    HuntedRun run = finished;
    run.storedDirectory().ifPresent(unreportedDirectories::remove);
    if (storage != null) {
      run = run.with(run.exercised(), run.triage().preferringNew(reportedKinds));
      run.triage().firstUnaccepted().ifPresent(violation -> reportedKinds.add(violation.kind()));
      if (storage.baseline().isPresent()
          && run.hasUnacceptedViolation()
          && kindsComparedWithBaseline.add(run.kind())) {
        run =
            new BaselineComparison(storage.baseline().get(), workers, stopSignal)
                .compare(run, common.overlaidWith(GivenOptions.ofOptions(run.generatedOptions())));
      }
    }
    listener.runEnded(run);
    if (limits.untilFound() && run.hasUnacceptedViolation()) {
      hasFoundViolation = true;
      stop();
    }
  }
}
