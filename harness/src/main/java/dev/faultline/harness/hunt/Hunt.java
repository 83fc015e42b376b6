package dev.faultline.harness.hunt;

import com.google.common.hash.Hashing;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.confirm.Confirmation;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.run.BuildFingerprint;
import dev.faultline.harness.run.IgnoredOptions;
import dev.faultline.harness.run.KeptRun;
import dev.faultline.harness.run.RunRequest;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.RunSetup;
import dev.faultline.harness.run.SimulatedRun;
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
import java.util.LinkedHashMap;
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
  private static final int REPEATED_ONE_IN = 100;

  private static final int REPEATED_FIRST = 10;

  /** The number of variations of a finding that are run on each version for a comparison. */
  private static final int BASELINE_RUNS = 10;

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
    public static final Duration AS_LONG_AS_IT_TAKES = Duration.ofDays(365);
  }

  /** Receives finished runs in order of their numbers. */
  public interface Listener {

    /**
     * Called for each finished run. An exception, such as a failure to store the run, ends the
     * hunt.
     */
    void ended(HuntedRun run) throws IOException;
  }

  private final GivenOptions given;
  private final ScenarioGenerator generator;
  private final Set<String> accepted;
  private final Seed seed;
  private final Limits limits;
  private final Listener listener;
  private final RunSeries series = new RunSeries();

  /** Completes when the hunt ends, which abandons the runs in progress. */
  private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

  private final Set<String> compared = new HashSet<>();

  /** The kinds that runs of unmodified servers were reported under. Those runs never overlap. */
  private final Set<FindingKind> reported = new HashSet<>();

  private @Nullable Keeping keeping;
  private SiteCoverage sites = new SiteCoverage();
  private boolean found;

  /**
   * Creates a hunt.
   *
   * @param given the options common to all runs
   * @throws UserError if {@code given} is invalid
   */
  public Hunt(GivenOptions given, Seed seed, Limits limits, Listener listener) {
    this(given, List.of(), Set.of(), seed, limits, listener);
  }

  /**
   * Creates a hunt that steers clear of known bugs.
   *
   * @param excluded the values of {@code --exclude}; see {@link Exclusions}
   * @param accepted the identifiers of findings that are counted, but not reported
   * @throws UserError if {@code given} or {@code excluded} is invalid
   */
  public Hunt(
      GivenOptions given,
      List<String> excluded,
      Set<String> accepted,
      Seed seed,
      Limits limits,
      Listener listener) {
    this.given = given;
    this.generator = ScenarioGenerator.of(given, excluded);
    this.accepted = accepted;
    this.seed = seed;
    this.limits = limits;
    this.listener = listener;
  }

  /**
   * Configures how runs of unmodified servers that have findings are stored.
   *
   * @param runs the directory in which they are stored
   * @param again maps a run's number and options to the commands that reproduce it
   * @param beside a baseline version of the system, with which the first run of each kind of
   *     finding is repeated
   * @param compared the kinds of findings that have already been compared with the baseline
   */
  public record Keeping(
      Path runs,
      BiFunction<Long, SequencedMap<ScenarioKey<?>, String>, List<String>> again,
      Optional<String> beside,
      Set<String> compared) {}

  /** Returns whether the system file allows no faults and the user has not specified any either. */
  public boolean lacksFaults() {
    return generator.space().lacksFaults();
  }

  /**
   * Enables storing runs of unmodified servers. Other runs are not stored, because they are quick
   * to repeat.
   */
  public void keep(Keeping how) {
    keeping = how;
    compared.addAll(how.compared());
  }

  /** Makes this hunt aim at the sites of {@code coverage}, and add those of its runs to it. */
  public void recordCallSitesIn(SiteCoverage coverage) {
    sites = coverage;
  }

  /** Repeats a run from an earlier hunt, as run number 0. Returns empty if the hunt has ended. */
  Optional<HuntedRun> repeat(SequencedMap<ScenarioKey<?>, String> options)
      throws IOException, EnvironmentException {
    if (series.isInterrupted() || end.isDone()) {
      return Optional.empty();
    }
    Optional<HuntedRun> made = make(0, options, GivenOptions.NONE);
    if (made.isPresent()) {
      report(made.get());
    }
    return made;
  }

  /** Executes the whole hunt from its first run; see {@link #run(int, Shard, long, Corpus)}. */
  public void run(int threads) throws IOException, EnvironmentException {
    run(threads, Shard.WHOLE, 0, new Corpus());
  }

  /**
   * Executes the hunt, and returns when a limit is reached or {@link #stop} is called. Runs never
   * get far ahead of the slowest one, because their results stay in memory until it finishes, and
   * later runs may branch from it.
   *
   * @param part the shard of the hunt's runs to execute here
   * @param done the number of the last run of this shard that was already executed; 0 if none was
   * @param leads the corpus of runs to branch from; updated by this method
   * @throws UserError if the options conflict
   */
  public void run(int threads, Shard part, long done, Corpus leads)
      throws IOException, EnvironmentException {
    run(threads, part, done, limits.runs(), leads);
  }

  /**
   * Adds a few runs beyond the limit on their number, while the hunt has neither a finding nor the
   * evidence to pass. Otherwise a short hunt of a correct system could fail by chance.
   */
  public void replaceInconclusiveRuns(HuntFile hunt) throws IOException, EnvironmentException {
    HuntRecord record = hunt.record();
    while (hunt.part().whole()
        && !end.isDone()
        && record.findings().isEmpty()
        && record.evidenceGap(given).isPresent()
        && record.totals().last() - limits.runs() < MAX_REPLACEMENTS) {
      long done = record.totals().last();
      run(1, Shard.WHOLE, done, done + 1, hunt.leads());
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
        ignored.add(given.with(ClusterSettings.CLUSTER, "simulated"), setup.request());
      }
    } while (!ignored.isEmpty() && number <= OPTION_SAMPLES);
    return ignored.check();
  }

  private Scenario scenario(int number) {
    return Scenario.resolve(
        given.overlaidWith(GivenOptions.ofOptions(generator.draw(seed.fork("run " + number)))));
  }

  /** Returns a checksum of the build and of the options, which may come from files. */
  public String fingerprint() throws IOException {
    Scenario first = scenario(1);
    return Hashing.sha256()
        .hashUnencodedChars(first.toYaml() + BuildFingerprint.of(List.of(first)))
        .toString();
  }

  private void run(int threads, Shard part, long done, long last, Corpus leads)
      throws IOException, EnvironmentException {
    // Unmodified servers need the JVM to themselves, so their runs never overlap, and each is
    // planned after the previous one has finished.
    boolean alone = RunSetup.askSimulator(Scenario.resolve(given), Simulator::runsPrograms);
    int behind = alone ? 1 : Corpus.BEHIND;
    List<ScenarioKey<?>> ignored = IgnoredOptions.unusedSettings(Scenario.resolve(given));
    SiteSearch siteSearch = SiteSearch.of(generator.space());
    end.completeOnTimeout(null, limits.time().toNanos(), TimeUnit.NANOSECONDS);
    series.make(
        threads,
        behind,
        new RunSeries.Plan<HuntedRun>() {
          private long next = Corpus.next(done, part);

          @Override
          public Optional<Callable<Optional<HuntedRun>>> next() {
            long number = next;
            if (number > last || end.isDone()) {
              return Optional.empty();
            }
            next = Corpus.next(number, part);
            Seed runSeed = seed.fork("run " + number);
            Optional<SequencedMap<ScenarioKey<?>, String>> lead =
                leads
                    .follow(number, runSeed, behind)
                    .or(() -> siteSearch.aim(number, runSeed, sites));
            return Optional.of(() ->
                end.isDone()
                    ? Optional.empty()
                    : make(number, lead.isPresent() ? lead.get() : draw(runSeed, ignored), given));
          }

          @Override
          public void take(HuntedRun run) throws IOException {
            leads.add(run);
            sites.add(run);
            report(run);
          }
        });
  }

  /** Omits the {@code ignored} keys, about which the command that reproduces a run would warn. */
  private SequencedMap<ScenarioKey<?>, String> draw(Seed runSeed, List<ScenarioKey<?>> ignored) {
    SequencedMap<ScenarioKey<?>, String> options = generator.draw(runSeed);
    ignored.forEach(options::remove);
    return options;
  }

  /** Returns whether the hunt has reached its time limit or was stopped. */
  public boolean isOutOfTime() {
    return end.isDone();
  }

  /**
   * Stops the hunt immediately and abandons the runs in progress. May be called from any thread.
   */
  public void stop() {
    series.interrupt();
    end.complete(null);
  }

  /** Executes one run; returns empty if it was abandoned. */
  private Optional<HuntedRun> make(
      long number, SequencedMap<ScenarioKey<?>, String> options, GivenOptions common)
      throws IOException, EnvironmentException {
    Scenario scenario = Scenario.resolve(common.overlaidWith(GivenOptions.ofOptions(options)));
    Keeping how = keeping;
    try (RunSetup preparation =
        how == null
            ? RunSetup.of(scenario)
            : RunSetup.of(scenario, how.runs(), how.again().apply(number, options))) {
      RunRequest request = preparation.request();
      if (!request.simulatesPrograms()) {
        return make(number, options, () -> SimulatedRun.of(request, end), false)
            .map(run -> classify(run, request));
      }
      KeptRun kept = how == null ? null : new KeptRun(request);
      Optional<HuntedRun> made =
          make(
              number,
              options,
              () ->
                  kept == null
                      ? SimulatedRun.of(request, end)
                      : kept.carryOut(end, run -> !triage(run, request).isAccepted()),
              true);
      if (made.isEmpty()) {
        return made;
      }
      HuntedRun run = classify(made.get(), request);
      run = run.with(run.exercised(), run.triage().preferringNew(reported));
      run.triage().open().ifPresent(violation -> reported.add(violation.kind()));
      if (number % REPEATED_ONE_IN == REPEATED_FIRST) {
        Optional<HuntedRun> again = makeAfresh(number, options, common);
        run = again.isPresent() ? run.comparedWith(again.get().run()) : run;
      }
      return Optional.of(
          kept == null ? run : run.keptIn(kept.directory(), compare(run, request, common, kept)));
    }
  }

  private HuntedRun classify(HuntedRun run, RunRequest request) {
    List<String> variants =
        generator
            .space()
            .variants()
            .in(run.drawn(), request.scenario().cluster().options().arguments());
    return run.with(Exercised.by(request, variants), triage(run.run(), request));
  }

  private Triage triage(SimulatedRun run, RunRequest request) {
    return Triage.of(request.scenario(), run.results(), accepted);
  }

  /** Executes one simulated run; the result is empty if the run was abandoned. */
  private interface RunTask {
    Optional<SimulatedRun> execute() throws IOException, EnvironmentException;
  }

  private static Optional<HuntedRun> make(
      long number, SequencedMap<ScenarioKey<?>, String> options, RunTask task, boolean isUnmodified)
      throws IOException, EnvironmentException {
    try {
      return task.execute().map(run -> new HuntedRun(number, options, run));
    } catch (Simulator.HangException e) {
      throw e;
    } catch (EnvironmentException e) {
      return Optional.of(HuntedRun.neverReady(number, options, e, isUnmodified));
    }
  }

  /**
   * Repeats the first run with each kind of violation on the baseline version, and variations of it
   * if the same seed does not fail there. Returns a sentence that describes the outcome, which is
   * also added to {@code kept}; empty if the run was not repeated.
   */
  private Optional<String> compare(
      HuntedRun run, RunRequest request, GivenOptions common, KeptRun kept)
      throws IOException, EnvironmentException {
    Optional<String> beside = Objects.requireNonNull(keeping).beside();
    if (beside.isEmpty() || !run.hasOpenViolation() || !compared.add(run.kind())) {
      return Optional.empty();
    }
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(run.drawn());
    options.put(ClusterSettings.SYSTEM, beside.get());
    options.put(ClusterSettings.PROGRAM, ""); // --program names the hunted build.
    Optional<HuntedRun> sameSeed = makeAfresh(run.number(), options, common);
    if (sameSeed.isEmpty()) {
      return Optional.empty();
    }
    String remark = "not a regression: " + beside.get() + " has the same violation with this seed";
    if (!FindingKind.allIn(sameSeed.get().run().results())
        .contains(FindingKind.parse(run.kind()))) {
      remark = compareVariations(run, request, common, beside.get());
    }
    kept.note("beside", remark);
    return Optional.of(remark);
  }

  /** A cluster that does not start must not end the hunt before the finding is reported. */
  private String compareVariations(
      HuntedRun run, RunRequest request, GivenOptions common, String baseline)
      throws IOException, EnvironmentException {
    GivenOptions hunted = common.overlaidWith(GivenOptions.ofOptions(run.drawn()));
    NearbyRuns nearby = new NearbyRuns(request.scenario(), request.plan());
    try {
      return new Confirmation(FindingKind.parse(run.kind()), nearby, Optional.empty(), end)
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
  private Optional<HuntedRun> makeAfresh(
      long number, SequencedMap<ScenarioKey<?>, String> options, GivenOptions common)
      throws IOException, EnvironmentException {
    Scenario scenario = Scenario.resolve(common.overlaidWith(GivenOptions.ofOptions(options)));
    try (RunSetup preparation = RunSetup.of(scenario)) {
      return make(number, options, () -> SimulatedRun.of(preparation.request(), end), true);
    }
  }

  /**
   * Reports a finished run. Runs after the finding that ends the hunt are ignored, since they were
   * started only because threads were idle.
   */
  private void report(HuntedRun run) throws IOException {
    if (!found) {
      listener.ended(run);
    }
    if (limits.untilFound() && run.hasOpenViolation()) {
      found = true;
      stop();
    }
  }
}
