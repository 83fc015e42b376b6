package dev.faultline.harness.confirm;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.Experiment;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.harness.vary.Variation;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.series.FixProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Runs variations of a failing run on two builds, and counts how often each fails. The builds take
 * turns, so that both have results when time runs out, and an unfixed bug shows early.
 */
public final class Confirmation {

  /** The number of runs of each build after which a refuted fix is not tested further. */
  private static final int RUNS_IF_REFUTED = 10;

  /**
   * For this long, runs continue although the evidence suffices. Fast systems thus get a stricter
   * test.
   */
  private static final Duration THOROUGH_TIME = Duration.ofMinutes(2);

  private final FindingKind finding;
  private final Predicate<List<CheckResult>> isOfOthers;
  private final NearbyRuns nearbyRuns;
  private final ExperimentRunner runner;
  private final Evidence evidence;

  /** The first run of the new build with each kind of violation. */
  private final List<RunOutcome> examples = new ArrayList<>();

  /** The first run of the new build that makes the verdict UNKNOWN. */
  private Optional<RunOutcome> unknownExample = Optional.empty();

  private final Set<FindingKind> oldKinds = new LinkedHashSet<>();
  private final Map<String, Integer> runsBySource;
  private List<Retest> retests = List.of();
  private Duration thoroughTime = THOROUGH_TIME;
  private Optional<Retest> failedRetest = Optional.empty();

  /**
   * Creates a confirmation.
   *
   * @param isOfOthers whether all violations in the results of a run belong to other findings
   * @param earlier the runs that have been made before
   * @param out the directory in which a failing run of the new build is stored; may be empty only
   *     if the runs are simulated
   * @param stopSignal abandons the run in progress, and ends the confirmation, when it completes
   */
  public Confirmation(
      FindingKind finding,
      Predicate<List<CheckResult>> isOfOthers,
      NearbyRuns nearbyRuns,
      FixProgress earlier,
      Optional<Path> out,
      Workers workers,
      CompletableFuture<?> stopSignal) {
    this.finding = finding;
    this.isOfOthers = isOfOthers;
    this.nearbyRuns = nearbyRuns;
    this.runner = new ExperimentRunner(out, workers, stopSignal);
    this.evidence = new Evidence(finding, isOfOthers, nearbyRuns, earlier);
    this.runsBySource = new TreeMap<>(earlier.runsBySource());
    earlier.oldBuild().violations().keySet().forEach(it -> oldKinds.add(FindingKinds.parse(it)));
  }

  /** Adds the original failure, whose work must be done again. It does not count as a run. */
  public void addOriginal(RunOutcome original) {
    evidence.addOldWork(original);
    oldKinds.addAll(FindingKinds.allIn(original.results()));
  }

  /** Omits the runs that are not required. */
  void hurry() {
    thoroughTime = Duration.ZERO;
  }

  /** Returns what a later confirmation continues with, given the result of {@link #compare}. */
  FixProgress progress(FailureRates rates) {
    return evidence.progress(rates, runsBySource);
  }

  /** Lets these runs count against the fix too. */
  public void alsoRun(List<Retest> additional) {
    retests = additional;
  }

  /** Returns the retest in which the finding first recurred; empty if another run was first. */
  public Optional<Retest> failedRetest() {
    return failedRetest;
  }

  /**
   * Runs both builds until the evidence suffices or a limit is reached.
   *
   * @param oldOptions the options of the old build; empty if it is not available
   * @param newOptions the options of the new build; empty to measure only the old one
   * @param maxRuns the maximum number of runs of each build
   * @param progress receives the rates after each run
   */
  public FailureRates compare(
      Optional<GivenOptions> oldOptions,
      Optional<GivenOptions> newOptions,
      int maxRuns,
      Consumer<FailureRates> progress)
      throws IOException, EnvironmentException {
    AlternatingBuilds experiment =
        new AlternatingBuilds(
            oldOptions.map(options -> new Build(FixProgress.OLD_BUILD, variations(options))),
            newOptions.map(options -> new Build("new build", variations(options))),
            maxRuns,
            progress);
    runner.run(experiment);
    // Known only now, because any run may have been the first to write the file.
    return evidence
        .untestedFile()
        .map(file ->
            experiment.rates.unconfirmedBecause(
                "no run wrote to %s outside a recovery, as every failing run did; the faulty code may not have run"
                    .formatted(file)))
        .orElse(experiment.rates);
  }

  private IntFunction<Candidate> variations(GivenOptions build) {
    return number -> nearbyRuns.candidate(build, number);
  }

  /**
   * Returns the new build's sites for each failpoint whose site has moved, by the id of its step.
   */
  public Map<String, List<SitePattern>> movedFailpoints() {
    return evidence.movedFailpoints();
  }

  /**
   * Stores a run of the new build with the finding, or else with a violation that the old build did
   * not show, or else one that makes the verdict UNKNOWN. Returns empty if there is none. Called
   * once, with the result of {@link #compare}.
   */
  Optional<FixCheck.FailedRun> storeFailure(FailureRates rates)
      throws IOException, EnvironmentException {
    FindingKind kind =
        rates.newBuild().failed() > 0 ? finding : rates.newViolation().orElse(finding);
    Optional<FixCheck.FailedRun> failure = Optional.empty();
    for (RunOutcome example : examples) {
      if (failure.isEmpty() && kind.isIn(example.results())) {
        failure = Optional.of(store(example));
      } else {
        example.discard();
      }
    }
    if (unknownExample.isPresent()) {
      if (failure.isEmpty()) {
        return Optional.of(store(unknownExample.get()));
      }
      unknownExample.get().discard();
    }
    return failure;
  }

  private FixCheck.FailedRun store(RunOutcome run) throws IOException, EnvironmentException {
    return new FixCheck.FailedRun(run.candidate(), runner.store(run).report());
  }

  /** The old or the new build, as a source of variations of the failing run. */
  private final class Build implements Variation {
    private final IntFunction<Candidate> candidates;
    private final boolean isNewBuild;
    private final String name;
    private final int earlierRuns;
    private int finishedRuns;

    Build(String name, IntFunction<Candidate> candidates) {
      this.name = name;
      this.candidates = candidates;
      this.isNewBuild = !name.equals(FixProgress.OLD_BUILD);
      this.earlierRuns = runsBySource.getOrDefault(name, 0);
    }

    @Override
    public Candidate run(int ownNumber) {
      int number = earlierRuns + ownNumber;
      Candidate candidate = candidates.apply(number);
      return isNewBuild
          ? evidence.adaptToNewBuild(
              candidate, nearbyRuns.scenario().seed().fork("sites " + number).random())
          : candidate;
    }
  }

  /** Alternates between the new build and its control, the old build. */
  private final class AlternatingBuilds implements Experiment<Build> {
    private final Optional<Build> oldBuild;
    private final Optional<Build> newBuild;
    private final Map<Build, Retest> retestsByBuild = new LinkedHashMap<>();
    private final int maxRuns;
    private final Consumer<FailureRates> progress;
    private final long startNanos = System.nanoTime();
    private volatile FailureRates rates;

    AlternatingBuilds(
        Optional<Build> oldBuild,
        Optional<Build> newBuild,
        int maxRuns,
        Consumer<FailureRates> progress) {
      this.oldBuild = oldBuild;
      this.newBuild = newBuild;
      this.maxRuns = maxRuns;
      this.progress = progress;
      this.rates = evidence.rates(oldBuild.isPresent());
      for (Retest retest : retests) {
        String name = retestsByBuild.size() + " " + retest.description();
        retestsByBuild.put(new Build(name, retest.candidates()), retest);
      }
    }

    @Override
    public Optional<Build> next() {
      return nextAfter(List.of());
    }

    @Override
    public List<Build> forecast(int count) {
      List<Build> planned = new ArrayList<>();
      for (int i = 0;
          i < count && nearbyRuns.scenario().cluster().kind() == ClusterKind.SIMULATED;
          i++) {
        nextAfter(planned).ifPresent(planned::add);
      }
      return planned;
    }

    @Override
    public int minRemainingRuns() {
      return rates.isRefuted() ? 0 : Math.min(maxRuns - newRuns(), rates.missingRuns());
    }

    private int newRuns() {
      return newBuild.map(build -> build.finishedRuns).orElse(0);
    }

    private Optional<Build> nextAfter(List<Build> planned) {
      ToIntFunction<Build> runs =
          build -> build.finishedRuns + Collections.frequency(planned, build);
      int limit =
          rates.isRefuted() || rates.obstacle().isPresent()
              ? Math.min(maxRuns, RUNS_IF_REFUTED)
              : maxRuns;

      return Stream.concat(
              retestsByBuild.entrySet().stream()
                  .filter(entry ->
                      entry.getKey().earlierRuns + runs.applyAsInt(entry.getKey())
                          < runsOf(entry.getValue()))
                  .map(Map.Entry::getKey),
              Stream.concat(newBuild.stream(), oldBuild.stream())
                  .filter(build -> needsRuns(build) || deservesExtraRuns(build, limit)))
          .filter(build -> runs.applyAsInt(build) < limit)
          .min(Comparator.comparingInt(build -> build.earlierRuns + runs.applyAsInt(build)));
    }

    private int runsOf(Retest retest) {
      if (rates.isRefuted() || (retest.hasOtherWorkload() && rates.obstacle().isPresent())) {
        return 0;
      }
      return hasThoroughTime() ? retest.thoroughRuns() : retest.requiredRuns();
    }

    private boolean needsRuns(Build build) {
      // Only further runs of both builds can tell whether another violation is new.
      boolean isDisputed = oldBuild.isPresent() && rates.newViolation().isPresent();
      return isDisputed || (build.isNewBuild ? rates.needsNewRuns() : rates.needsOldRuns());
    }

    /** Extra runs of the old build wait until the new one has had those that it needs. */
    private boolean deservesExtraRuns(Build build, int limit) {
      return hasThoroughTime()
          && (build.isNewBuild || newRuns() >= limit || !rates.needsNewRuns())
          && rates.benefitsFromRuns(build.isNewBuild);
    }

    private boolean hasThoroughTime() {
      return System.nanoTime() - startNanos < thoroughTime.toNanos();
    }

    /** The old build makes no retests, so only the finding itself can be blamed on the new one. */
    private boolean counts(Build build, RunOutcome outcome) {
      Retest retest = retestsByBuild.get(build);
      return retest == null || (!retest.hasOtherWorkload() && evidence.showsFinding(outcome));
    }

    /** Any other failure of a retest prevents a confirmation, unless the old build has it too. */
    private boolean raisesDoubt(Build build, RunOutcome outcome) {
      return (outcome.verdict() instanceof Verdict.Invalid && !isOfOthers.test(outcome.results()))
          ? Objects.requireNonNull(retestsByBuild.get(build)).hasOtherWorkload()
              || !oldKinds.containsAll(FindingKinds.allIn(outcome.results()))
          : RunProperties.of(outcome.results()).has(Cause.UNAVAILABLE);
    }

    @Override
    public boolean shouldRetain(Build build, RunOutcome outcome) {
      if (!counts(build, outcome)) {
        return raisesDoubt(build, outcome) && unknownExample.isEmpty();
      }
      if (outcome.verdict() instanceof Verdict.Unknown) {
        return build.isNewBuild
            && rates.obstacle().isEmpty()
            && !RunProperties.of(outcome.results()).isReplaceable();
      }
      return build.isNewBuild
          && !isOfOthers.test(outcome.results())
          && FindingKinds.allIn(outcome.results()).stream()
              .anyMatch(kind -> !rates.newBuild().violations().containsKey(kind.toString()));
    }

    @Override
    public void record(Build build, RunOutcome outcome) {
      if (!build.isNewBuild) {
        oldKinds.addAll(FindingKinds.allIn(outcome.results()));
      }
      if (counts(build, outcome)) {
        count(build, outcome);
      } else if (raisesDoubt(build, outcome)) {
        unknownExample = unknownExample.or(() -> Optional.of(outcome));
        evidence.addMisbehavior(
            "a run failed %s; 'explain' shows whether the cause is the same"
                .formatted(
                    Objects.requireNonNull(retestsByBuild.get(build))
                        .description()
                        .split(";", 2)[0]));
      }
      updateRatesAndReportProgress(build);
    }

    private void count(Build build, RunOutcome outcome) {
      if (shouldRetain(build, outcome)) {
        if (outcome.verdict() instanceof Verdict.Unknown) {
          unknownExample = Optional.of(outcome);
        } else {
          examples.add(outcome);
        }
      }
      evidence.add(outcome, build.isNewBuild);
      if (rates.newBuild().failed() == 0 && retestsByBuild.containsKey(build)) {
        failedRetest = Optional.of(retestsByBuild.get(build));
      }
    }

    /** A build that never starts is a set-up error. One that rarely fails to is inconclusive. */
    @Override
    public void recordError(Build build, EnvironmentException error) throws EnvironmentException {
      if (build.finishedRuns == 0) {
        throw error;
      }
      if (build.isNewBuild) {
        evidence.addMisbehavior(error.what());
      }
      evidence.addInconclusive(error.what(), build.isNewBuild);
      updateRatesAndReportProgress(build);
    }

    @Override
    public void recordLoss(Build build, WorkerLostException error) {
      evidence.addInconclusive(error.what(), build.isNewBuild);
      updateRatesAndReportProgress(build);
    }

    private void updateRatesAndReportProgress(Build finished) {
      finished.finishedRuns++;
      runsBySource.merge(finished.name, 1, Integer::sum);
      rates = evidence.rates(oldBuild.isPresent());
      progress.accept(rates);
    }
  }
}
