package dev.faultline.harness.shrink;

import dev.faultline.checkers.history.History;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.Experiment;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.harness.vary.Variation;
import dev.faultline.nemeses.plan.FaultPlan;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs candidates to test whether they reproduce the finding.
 *
 * <p>In simulation, any change to a candidate alters all later random choices. A candidate is
 * therefore tried with its own seed and then with others, and the seed that reproduces the finding
 * becomes part of the result. Candidates with short runs get more attempts: as many as fit into the
 * time that the requested number would have taken before.
 *
 * <p>Real clusters are not deterministic, so a candidate is simply run up to the requested number
 * of times.
 */
final class Reproducer {

  /** Three failures against three passes are the fewest that differ significantly. */
  private static final int CONTROL_RUNS = 3;

  private final FindingMatcher matcher;
  private final Candidate original;
  private final boolean simulated;
  private final ExperimentRunner runner;
  private long runs;

  /** The history of the first run of the unchanged original; null until there is one. */
  private @Nullable History replayed;

  /** The real time taken by the last run that reproduced the finding. */
  private long reproductionNanos;

  /** Whether the original configuration passes without its faults; null until that matters. */
  private @Nullable Boolean needsFaults;

  /** Creates a reproducer for the finding of {@code original}, which {@code matcher} recognizes. */
  Reproducer(FindingMatcher matcher, Candidate original, ExperimentRunner runner) {
    this.matcher = matcher;
    this.original = original;
    this.simulated = original.scenario().cluster().kind() == ClusterKind.SIMULATED;
    this.runner = runner;
    this.needsFaults =
        FindingMatcher.faultsBefore(matcher.original()).findAny().isEmpty() ? false : null;
  }

  /**
   * Runs {@code candidate} until it reproduces the finding, up to {@code maxRuns} times, or more
   * often if its simulated runs are short. The caller must store or discard the result.
   *
   * @param maxCost the exclusive upper bound for the run's {@linkplain Reproduction#cost cost}
   */
  Optional<Reproduction> reproduce(Candidate candidate, int maxRuns, long maxCost)
      throws IOException, EnvironmentException {
    // Each further worker tries another seed in the same time.
    return reproduce(
        candidate,
        Math.max(maxRuns, runner.parallelism()),
        simulated ? maxRuns * reproductionNanos : 0,
        maxCost);
  }

  private Optional<Reproduction> reproduce(
      Candidate candidate, int maxRuns, long minSearchNanos, long maxCost)
      throws IOException, EnvironmentException {
    Repetition repetition =
        new Repetition(
            candidate,
            maxRuns,
            minSearchNanos,
            run ->
                matcher.matches(run.history(), run.results())
                    && new Reproduction(run).cost() < maxCost);
    try {
      Optional<RunOutcome> found = repetition.runUntilWantedOutcome();
      if (found.isPresent()) {
        reproductionNanos = runner.lastRunNanos();
      }
      return found.map(Reproduction::new);
    } catch (UserError _) {
      return Optional.empty(); // For example, fewer clients than the workload needs.
    }
  }

  /** Like {@link #reproduce}, but runs a simulated candidate only once, with its own seed. */
  Optional<Reproduction> replay(Candidate candidate) throws IOException, EnvironmentException {
    return reproduce(candidate, 1, 0, Long.MAX_VALUE);
  }

  /**
   * Returns whether {@code candidate} may owe its failure to a reduction: without faults, it never
   * passes, whereas the original never fails. Also true if there is no time left to find out.
   */
  boolean hasOtherCause(Candidate candidate) throws IOException, EnvironmentException {
    try {
      if (Objects.equals(needsFaults, false)
          || anyFaultFreeRunMatches(candidate, run -> !hasOriginalFindingKind(run))) {
        return false;
      }
      if (needsFaults == null) {
        needsFaults = !anyFaultFreeRunMatches(original, this::hasOriginalFindingKind);
      }
      return needsFaults;
    } catch (UserError _) {
      return false; // The options require faults, so there is no control.
    }
  }

  /** One cause can show as several anomalies, so a control need not match exactly. */
  private boolean hasOriginalFindingKind(RunOutcome control) {
    return matcher.original().kind().isIn(control.results());
  }

  private boolean anyFaultFreeRunMatches(Candidate candidate, Predicate<RunOutcome> isWanted)
      throws IOException, EnvironmentException {
    Optional<RunOutcome> found =
        new Repetition(candidate.with(FaultPlan.EMPTY), CONTROL_RUNS, 0, isWanted)
            .runUntilWantedOutcome();
    if (found.isPresent()) {
      found.get().discard();
    }
    return found.isPresent();
  }

  /** Returns where the simulated replay of the original differed from {@code stored}, if it did. */
  Optional<Divergence> divergenceFrom(History stored) {
    return replayed == null ? Optional.empty() : Divergence.of(stored, replayed);
  }

  /** Returns the number of runs that have finished. */
  long runs() {
    return runs;
  }

  long lastReproductionNanos() {
    return reproductionNanos;
  }

  /** Repeats one candidate until a run has the wanted outcome. */
  private final class Repetition implements Experiment<Variation>, Variation {
    private final Candidate candidate;
    private final int maxRuns;
    private final long untilNanos;
    private final Predicate<RunOutcome> isWanted;
    private final long earlierRuns = runs;
    private int finished;
    private Optional<RunOutcome> found = Optional.empty();

    Repetition(
        Candidate candidate, int maxRuns, long minSearchNanos, Predicate<RunOutcome> isWanted) {
      this.candidate = candidate;
      this.maxRuns = maxRuns;
      this.untilNanos = System.nanoTime() + minSearchNanos;
      this.isWanted = isWanted;
    }

    Optional<RunOutcome> runUntilWantedOutcome() throws IOException, EnvironmentException {
      runner.run(this);
      return found;
    }

    @Override
    public Optional<Variation> next() {
      return found.isEmpty() && (finished < maxRuns || System.nanoTime() - untilNanos < 0)
          ? Optional.of(this)
          : Optional.empty();
    }

    @Override
    public List<Variation> forecast(int count) {
      int remaining = finished < maxRuns ? maxRuns - finished : runner.parallelism();
      return Collections.nCopies(simulated ? Math.min(count, remaining) : 0, this);
    }

    @Override
    public Candidate run(int number) {
      return simulated && number > 0
          ? candidate.withSeed(candidate.scenario().seed().fork("run " + (earlierRuns + number)))
          : candidate;
    }

    @Override
    public boolean shouldRetain(Variation variation, RunOutcome outcome) {
      return isWanted.test(outcome);
    }

    @Override
    public void record(Variation variation, RunOutcome outcome) {
      if (simulated && replayed == null && outcome.candidate().equals(original)) {
        replayed = outcome.history();
      }
      finished++;
      runs++;
      if (isWanted.test(outcome)) {
        found = Optional.of(outcome);
      }
    }

    /** A simulated node that does not start with this seed is a different finding. */
    @Override
    public void recordError(Variation variation, EnvironmentException error)
        throws EnvironmentException {
      finished++;
      runs++;
      if (!simulated) {
        throw error;
      }
    }
  }
}
