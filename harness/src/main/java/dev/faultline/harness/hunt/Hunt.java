package dev.faultline.harness.hunt;

import com.google.common.hash.Hashing;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.confirm.Confirmation;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.StorableRun;
import dev.faultline.harness.run.setup.BuildFingerprint;
import dev.faultline.harness.run.setup.IgnoredOptions;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A hunt: executes many randomized simulated runs on several threads until a limit is reached or it
 * is stopped. Each run is determined by the hunt's seed and the run's number, regardless of which
 * thread executes it.
 */
public final class Hunt {

  /**
   * One in this many runs of unmodified servers is executed twice as a determinism check. The
   * programs could receive varying input from the host machine, and seeds would then not reproduce
   * runs.
   */
  private static final int DETERMINISM_CHECK_INTERVAL = 100;

  private static final int FIRST_DETERMINISM_CHECK = 10;

  /** The number of variations of a finding that are run on each version for a comparison. */
  private static final int BASELINE_RUNS = 10;

  /** The checker name under which a stored run keeps the outcome of that comparison. */
  private static final String BASELINE_NOTE = "beside";

  private static final int MAX_REPLACEMENTS = 10;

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
    void runEnded(HuntedRun run) throws IOException;
  }

  private final GivenOptions commonOptions;
  private final ScenarioGenerator generator;
  private final Set<String> accepted;
  private final Seed seed;
  private final Limits limits;
  private final Listener listener;
  private final RunSeries series = new RunSeries();

  /** Completes when the hunt ends, which abandons the runs in progress. */
  private final CompletableFuture<@Nullable Void> stopSignal = new CompletableFuture<>();

  private final Set<String> comparedKinds = new HashSet<>();

  /** The kinds that runs of unmodified servers were reported under. Those runs never overlap. */
  private final Set<FindingKind> reportedKinds = new HashSet<>();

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
    this(commonOptions, List.of(), Set.of(), seed, limits, listener);
  }

  /**
   * Creates a hunt that steers clear of known bugs.
   *
   * @param excluded the values of {@code --exclude}; see {@link Exclusions}
   * @param accepted the identifiers of findings that are counted, but not reported
   * @throws UserError if {@code commonOptions} or {@code excluded} is invalid
   */
  public Hunt(
      GivenOptions commonOptions,
      List<String> excluded,
      Set<String> accepted,
      Seed seed,
      Limits limits,
      Listener listener) {
    this.commonOptions = commonOptions;
    this.generator = ScenarioGenerator.of(commonOptions, excluded);
    this.accepted = accepted;
    this.seed = seed;
    this.limits = limits;
    this.listener = listener;
  }

  /**
   * Configures how runs of unmodified servers that have findings are stored.
   *
   * @param runsDirectory the directory in which they are stored
   * @param reproduceCommands maps a run's number and options to the commands that reproduce it
   * @param baseline a baseline version of the system, with which the first run of each kind of
   *     finding is repeated
   * @param comparedKinds the kinds of findings that have already been compared with the baseline
   */
  public record StorageOptions(
      Path runsDirectory,
      BiFunction<Long, SequencedMap<ScenarioKey<?>, String>, List<String>> reproduceCommands,
      Optional<String> baseline,
      Set<String> comparedKinds) {}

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
    comparedKinds.addAll(storageOptions.comparedKinds());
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
      report(result.get());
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
   * @param shard the shard of the hunt's runs to execute here
   * @param lastCompleted the number of the last run of this shard that was already executed; 0 if
   *     none was
   * @param corpus the corpus of runs to branch from; updated by this method
   * @throws UserError if the options conflict
   */
  public void run(int threads, Shard shard, long lastCompleted, Corpus corpus)
      throws IOException, EnvironmentException {
    run(threads, shard, lastCompleted, limits.runs(), corpus);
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
        && record.evidenceGap(commonOptions).isPresent()
        && record.totals().lastRunNumber() - limits.runs() < MAX_REPLACEMENTS) {
      long lastCompleted = record.totals().lastRunNumber();
      run(1, Shard.UNSHARDED, lastCompleted, lastCompleted + 1, hunt.corpus());
    }
  }

  /**
   * Checks that each of the user's options takes effect in some runs; see {@link
   * IgnoredOptions#check()}.
   */
  public List<String> checkOptions() {
    IgnoredOptions ignored = new IgnoredOptions();
    int number = 1;
    do {
      try (RunSetup setup = RunSetup.of(scenario(number++))) {
        ignored.add(commonOptions.with(ClusterSettings.CLUSTER, "simulated"), setup.request());
      }
    } while (!ignored.isEmpty() && number <= OPTION_SAMPLES);
    return ignored.check();
  }

  private Scenario scenario(int number) {
    return Scenario.resolve(
        commonOptions.overlaidWith(generator.generate(seed.fork("run " + number))));
  }

  /** Returns a checksum of the build and of the options, which may come from files. */
  public String fingerprint() throws IOException {
    Scenario first = scenario(1);
    return Hashing.sha256()
        .hashUnencodedChars(first.toYaml() + BuildFingerprint.of(List.of(first)))
        .toString();
  }

  private void run(int threads, Shard shard, long lastCompleted, long last, Corpus corpus)
      throws IOException, EnvironmentException {
    // Unmodified servers need the JVM to themselves, so their runs never overlap, and each is
    // planned after the previous one has finished.
    boolean isSequential =
        RunSetup.querySimulator(Scenario.resolve(commonOptions), Simulator::runsPrograms);
    int maxLag = isSequential ? 1 : Corpus.MAX_LAG_RUNS;
    List<ScenarioKey<?>> ignored = IgnoredOptions.unusedSettings(Scenario.resolve(commonOptions));
    SiteSearch siteSearch = SiteSearch.of(generator.space());
    stopSignal.completeOnTimeout(null, limits.time().toNanos(), TimeUnit.NANOSECONDS);
    series.executeAll(
        threads,
        maxLag,
        new RunSeries.Plan<HuntedRun>() {
          private long next = Corpus.next(lastCompleted, shard);

          @Override
          public Optional<Callable<Optional<HuntedRun>>> next() {
            long number = next;
            if (number > last || stopSignal.isDone()) {
              return Optional.empty();
            }
            next = Corpus.next(number, shard);
            Seed runSeed = seed.fork("run " + number);
            Optional<GivenOptions> guidedOptions =
                corpus
                    .chooseBranch(number, runSeed, maxLag)
                    .or(() -> siteSearch.targetedOptions(number, runSeed, sites));
            return Optional.of(() ->
                stopSignal.isDone()
                    ? Optional.empty()
                    : executeRun(
                        number,
                        guidedOptions.isPresent()
                            ? guidedOptions.get()
                            : generateOptions(runSeed, ignored),
                        commonOptions));
          }

          @Override
          public void accept(HuntedRun run) throws IOException {
            corpus.add(run);
            sites.add(run);
            report(run);
          }
        });
  }

  /** Omits the {@code ignored} keys, about which the command that reproduces a run would warn. */
  private GivenOptions generateOptions(Seed runSeed, List<ScenarioKey<?>> ignored) {
    return generator.generate(runSeed).withoutAll(ignored::contains);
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
      if (!request.simulatesPrograms()) {
        return executeRun(number, options, () -> SimulatedRun.of(request, stopSignal), false)
            .map(run -> classify(run, request));
      }
      StorableRun stored = storageOptions == null ? null : new StorableRun(request);
      Optional<HuntedRun> result =
          executeRun(
              number,
              options,
              () ->
                  stored == null
                      ? SimulatedRun.of(request, stopSignal)
                      : stored.execute(stopSignal, run -> !triage(run, request).isAccepted()),
              true);
      if (result.isEmpty()) {
        return result;
      }
      HuntedRun run = classify(result.get(), request);
      run = run.with(run.exercised(), run.triage().preferringNew(reportedKinds));
      run.triage().firstUnaccepted().ifPresent(violation -> reportedKinds.add(violation.kind()));
      if (number % DETERMINISM_CHECK_INTERVAL == FIRST_DETERMINISM_CHECK) {
        Optional<HuntedRun> rerun = executeWithNewDriver(number, options, common);
        run = rerun.isPresent() ? run.withDeterminismCheck(rerun.get().run()) : run;
      }
      return Optional.of(
          stored == null
              ? run
              : run.storedIn(
                  stored.directory(), compareWithBaseline(run, request, common, stored)));
    }
  }

  private HuntedRun classify(HuntedRun run, RunRequest request) {
    List<String> variants =
        generator
            .space()
            .variants()
            .variantsIn(run.generatedOptions(), request.scenario().cluster().options().arguments());
    return run.with(ExercisedCounts.ofRun(request, variants), triage(run.run(), request));
  }

  private Triage triage(SimulatedRun run, RunRequest request) {
    return Triage.of(request.scenario(), run.results(), accepted);
  }

  /** Executes one simulated run; the result is empty if the run was abandoned. */
  private interface RunTask {
    Optional<SimulatedRun> execute() throws IOException, EnvironmentException;
  }

  private static Optional<HuntedRun> executeRun(
      long number, GivenOptions options, RunTask task, boolean isUnmodified)
      throws IOException, EnvironmentException {
    try {
      return task.execute().map(run -> new HuntedRun(number, options.texts(), run));
    } catch (Simulator.HangException e) {
      throw e;
    } catch (EnvironmentException e) {
      return Optional.of(HuntedRun.failedToStart(number, options.texts(), e, isUnmodified));
    }
  }

  /**
   * Repeats the first run with each kind of violation on the baseline version, and variations of it
   * if the same seed does not fail there. Returns a sentence that describes the outcome, which is
   * also added to {@code stored}; empty if the run was not repeated.
   */
  private Optional<String> compareWithBaseline(
      HuntedRun run, RunRequest request, GivenOptions common, StorableRun stored)
      throws IOException, EnvironmentException {
    Optional<String> baseline = Objects.requireNonNull(storage).baseline();
    if (baseline.isEmpty() || !run.hasUnacceptedViolation() || !comparedKinds.add(run.kind())) {
      return Optional.empty();
    }
    // --program names the hunted build.
    GivenOptions options =
        GivenOptions.ofOptions(run.generatedOptions())
            .with(ClusterSettings.SYSTEM, baseline.get())
            .withValue(ClusterSettings.PROGRAM, Optional.empty());
    Optional<HuntedRun> sameSeed = executeWithNewDriver(run.number(), options, common);
    if (sameSeed.isEmpty()) {
      return Optional.empty();
    }
    String remark =
        "not a regression: " + baseline.get() + " has the same violation with this seed";
    if (!FindingKind.allIn(sameSeed.get().run().results())
        .contains(FindingKind.parse(run.kind()))) {
      remark = compareVariations(run, request, common, baseline.get());
    }
    stored.addNote(BASELINE_NOTE, remark);
    return Optional.of(remark);
  }

  /** A cluster that does not start must not end the hunt before the finding is reported. */
  private String compareVariations(
      HuntedRun run, RunRequest request, GivenOptions common, String baseline)
      throws IOException, EnvironmentException {
    GivenOptions hunted = common.overlaidWith(GivenOptions.ofOptions(run.generatedOptions()));
    NearbyRuns nearby = new NearbyRuns(request.scenario(), request.plan());
    try {
      return new Confirmation(FindingKind.parse(run.kind()), nearby, Optional.empty(), stopSignal)
          .compare(
              Optional.of(hunted),
              hunted.with(ClusterSettings.SYSTEM, baseline).without(ClusterSettings.PROGRAM),
              BASELINE_RUNS,
              unused -> {})
          .describeBaseline(baseline);
    } catch (Simulator.HangException e) {
      throw e;
    } catch (EnvironmentException e) {
      return "not compared with " + baseline + ", because a cluster did not start: " + e.what();
    }
  }

  /**
   * Executes a run of unmodified servers without storing it. It gets a new driver, as it would in
   * another process, because a driver may carry state over from an earlier run.
   */
  private Optional<HuntedRun> executeWithNewDriver(
      long number, GivenOptions options, GivenOptions common)
      throws IOException, EnvironmentException {
    Scenario scenario = Scenario.resolve(common.overlaidWith(options));
    try (RunSetup setup = RunSetup.of(scenario)) {
      return executeRun(number, options, () -> SimulatedRun.of(setup.request(), stopSignal), true);
    }
  }

  /**
   * Reports a finished run. Runs after the finding that ends the hunt are ignored, since they were
   * started only because threads were idle.
   */
  private void report(HuntedRun run) throws IOException {
    if (!hasFoundViolation) {
      listener.runEnded(run);
    }
    if (limits.untilFound() && run.hasUnacceptedViolation()) {
      hasFoundViolation = true;
      stop();
    }
  }
}
