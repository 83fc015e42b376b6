package dev.faultline.harness.confirm;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.Experiment;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.harness.vary.Variation;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.results.FindingKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs variations of a failing run on two builds, and counts how often each fails. The builds take
 * turns, so that both have results when time runs out, and an unfixed bug shows early.
 */
public final class Confirmation {

  /** The number of runs of each build after which a refuted fix is not tested further. */
  private static final int RUNS_IF_REFUTED = 10;

  private final FindingKind finding;
  private final NearbyRuns nearby;
  private final ExperimentRunner runner;
  private final Evidence evidence;

  /** The first run of the new build with each kind of violation. */
  private final List<RunOutcome> examples = new ArrayList<>();

  /**
   * Creates a confirmation.
   *
   * @param out the directory in which a failing run of the new build is stored; may be empty only
   *     if the runs are simulated
   * @param end abandons the run in progress, and ends the confirmation, when it completes
   */
  public Confirmation(
      FindingKind finding, NearbyRuns nearby, Optional<Path> out, CompletableFuture<?> end) {
    this.finding = finding;
    this.nearby = nearby;
    this.runner = new ExperimentRunner(out, end);
    this.evidence = new Evidence(finding, nearby.plan());
  }

  /** Adds the original failure, whose faults must take effect. It does not count as a run. */
  public void addOriginal(RunOutcome original) {
    evidence.addTrigger(original);
  }

  /**
   * Runs both builds until the evidence suffices or a limit is reached.
   *
   * @param before the options of the old build; empty if it is not available
   * @param after the options of the new build
   * @param maxRuns the maximum number of runs of each build
   * @param progress receives the rates after each run
   */
  public FailureRates compare(
      Optional<GivenOptions> before,
      GivenOptions after,
      int maxRuns,
      Consumer<FailureRates> progress)
      throws IOException, EnvironmentException {
    Turns turns =
        new Turns(
            before.map(options -> new Build(options, false)),
            new Build(after, true),
            maxRuns,
            progress);
    runner.run(turns);
    return turns.rates;
  }

  /**
   * Returns the new build's sites for each failpoint whose site has moved, by the id of its step.
   */
  public Map<String, List<SitePattern>> movedFailpoints() {
    return evidence.movedFailpoints();
  }

  /**
   * Stores a run of the new build with the finding, or else with a violation that the old build did
   * not show. Returns empty if there is none. Called once, with the result of {@link #compare}.
   */
  public Optional<RunReport> storeFailure(FailureRates rates)
      throws IOException, EnvironmentException {
    FindingKind kind = rates.after().failed() > 0 ? finding : rates.newViolation().orElse(finding);
    Optional<RunReport> failure = Optional.empty();
    for (RunOutcome example : examples) {
      if (failure.isEmpty() && kind.isIn(example.results())) {
        failure = Optional.of(runner.store(example).report());
      } else {
        example.discard();
      }
    }
    return failure;
  }

  private final class Build implements Variation {
    private final GivenOptions options;
    private final boolean isNew;
    private int started;

    Build(GivenOptions options, boolean isNew) {
      this.options = options;
      this.isNew = isNew;
    }

    @Override
    public Candidate nextRun() {
      int number = started++;
      Candidate candidate = nearby.candidate(options, number);
      return isNew
          ? evidence.aim(candidate, nearby.scenario().seed().fork("sites " + number).random())
          : candidate;
    }
  }

  /** Alternates between the new build and its control, the old build. */
  private final class Turns implements Experiment<Build> {
    private final Optional<Build> old;
    private final Build changed;
    private final int maxRuns;
    private final Consumer<FailureRates> progress;
    private FailureRates rates;

    Turns(Optional<Build> old, Build changed, int maxRuns, Consumer<FailureRates> progress) {
      this.old = old;
      this.changed = changed;
      this.maxRuns = maxRuns;
      this.progress = progress;
      this.rates = evidence.rates(old.isPresent());
    }

    @Override
    public Optional<Build> next() {
      int limit = rates.isRefuted() ? Math.min(maxRuns, RUNS_IF_REFUTED) : maxRuns;
      // Only further runs of both builds can tell whether another violation is new.
      boolean isDisputed = old.isPresent() && rates.newViolation().isPresent();
      return Stream.concat(
              Stream.of(changed).filter(unused -> isDisputed || rates.needsNewRuns()),
              old.stream().filter(unused -> isDisputed || rates.needsOldRuns()))
          .filter(build -> build.started < limit)
          .min(Comparator.comparingInt(build -> build.started));
    }

    @Override
    public boolean keeps(Build build, RunOutcome outcome) {
      return build.isNew
          && FindingKind.allIn(outcome.results()).stream()
              .anyMatch(kind -> !rates.after().violations().containsKey(kind.toString()));
    }

    @Override
    public void record(Build build, RunOutcome outcome) {
      if (keeps(build, outcome)) {
        examples.add(outcome);
      }
      evidence.add(outcome, build.isNew);
      recount();
    }

    /** A build that never starts is a set-up error. One that rarely fails to is inconclusive. */
    @Override
    public void recordError(Build build, EnvironmentException error) throws EnvironmentException {
      if (build.started == 1 || error instanceof Simulator.HangException) {
        throw error;
      }
      evidence.addInconclusive(error.what(), build.isNew);
      recount();
    }

    private void recount() {
      rates = evidence.rates(old.isPresent());
      progress.accept(rates);
    }
  }
}
