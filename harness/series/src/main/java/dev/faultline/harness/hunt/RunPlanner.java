package dev.faultline.harness.hunt;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.results.campaign.Shard;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the runs of one shard of a hunt. Not thread-safe.
 *
 * <p>Runs are dealt to the shards in turn. A run's <em>position</em> counts only those of its
 * shard. A run may be guided by earlier ones, but never by the last few, which may still be
 * executing. That lag depends only on the position, so the runs are the same with any number of
 * threads or workers.
 */
final class RunPlanner {
  // The lag limits the parallelism, but it also delays guidance. Hunts of unmodified programs may
  // have only a few runs, so their lag starts small and grows.
  private static final int MIN_PROGRAM_LAG = 4;
  private static final int MAX_PROGRAM_LAG = 32;
  private static final int RUNS_PER_LAG_STEP = 4;

  /** The first runs of a hunt are small. */
  private static final int EARLY_RUNS = 6;

  /**
   * A run that is ready to start.
   *
   * @param derived its plan if it follows an earlier run; empty if it is to be generated
   * @param factors scale the weights of the recipes if it is generated
   */
  record PlannedRun(
      long number, Seed seed, Optional<RunPlan> derived, Map<String, Double> factors) {

    boolean isEarly() {
      return number <= EARLY_RUNS;
    }
  }

  /** The feedback from a hunt's earlier runs, and what the planner needs to use it. */
  record Guidance(
      Corpus corpus,
      SiteCoverage sites,
      ScenarioGenerator generator,
      List<ScenarioKey<?>> ignoredKeys) {
    Weights weights() {
      return generator.weights();
    }
  }

  private final List<Mutator> mutators;
  private final RecipeScheduler scheduler;
  private final CrashPointSearch crashPoints;
  private final Seed seed;
  private final Shard shard;
  private final Guidance guidance;
  private final boolean runsPrograms;
  private final long lastPosition;
  private final Deque<PlannedRun> ready = new ArrayDeque<>();
  private long finishedPosition;
  private long plannedPosition;

  /** Plans the shard's runs with numbers above {@code lastFinished}, up to {@code lastNumber}. */
  RunPlanner(
      Seed seed,
      Shard shard,
      long lastFinished,
      long lastNumber,
      Guidance guidance,
      boolean runsPrograms) {
    this.seed = seed;
    this.shard = shard;
    this.guidance = guidance;
    this.runsPrograms = runsPrograms;
    this.lastPosition = shard.runsUpTo(lastNumber);
    this.finishedPosition = shard.runsUpTo(lastFinished);
    this.plannedPosition = finishedPosition;
    this.scheduler = new RecipeScheduler(guidance.weights());
    this.crashPoints =
        new CrashPointSearch(guidance.generator, guidance.ignoredKeys, guidance.sites, shard);
    this.mutators =
        List.of(
            new Mutator(
                CrashPointSearch.SINGLE_PART,
                (position, runSeed) ->
                    draws(CrashPointSearch.SINGLE_PART, runSeed)
                        ? crashPoints.isolate()
                        : Optional.empty()),
            new Mutator(
                "branch",
                (position, runSeed) ->
                    guidance.corpus.chooseBranch(
                        position, runSeed, lag(position), guidance.weights().of("branch"))),
            new Mutator(CrashPointSearch.PART, this::aimAtCrashPoints));
    planAhead();
  }

  private boolean draws(String part, Seed runSeed) {
    return guidance.weights().draws(part, runSeed.fork(part).random());
  }

  private Optional<GivenOptions> aimAtCrashPoints(long position, Seed runSeed) {
    double share =
        scheduler.shareOfCost(
            CrashPointSearch.PART, crashPoints.unfinishedRuns(), position - 1 - finishedPosition);
    return share < guidance.weights().of(CrashPointSearch.PART)
        ? crashPoints.aim(position, runSeed, draws("crash-point-retries", runSeed))
        : Optional.empty();
  }

  /** Returns the next run; empty if there is none, or an earlier one must finish first. */
  Optional<PlannedRun> next() {
    return Optional.ofNullable(ready.poll());
  }

  /** Adds a finished run. Runs must be added in order. */
  void add(HuntedRun run) {
    guidance.corpus.add(++finishedPosition, run);
    crashPoints.add(finishedPosition, run);
    if (runsPrograms && !run.parts().isEmpty()) {
      scheduler.add(
          run.parts().getFirst(), run.cost(), run.run().verdict() instanceof Verdict.Invalid);
    }
    planAhead();
  }

  long unfinishedRuns() {
    return lastPosition - finishedPosition;
  }

  private void planAhead() {
    while (plannedPosition < lastPosition
        && plannedPosition - finishedPosition < lag(plannedPosition + 1)) {
      long position = ++plannedPosition;
      long number = (position - 1) * shard.shardCount() + shard.number();
      Seed runSeed = seed.fork("run " + number);
      Map<String, Double> factors = factors(position);
      ready.add(new PlannedRun(number, runSeed, derive(position, runSeed), factors));
    }
  }

  /**
   * An application begins with call faults: a survey mostly restarts its database, which is slow.
   */
  private Map<String, Double> factors(long position) {
    int survey = guidance.generator.hasApplicationCalls() ? MIN_PROGRAM_LAG : 1;
    if (position < survey) {
      return CallFaults.FORCED;
    }
    return position == survey ? CrashSurvey.FORCED : scheduler.factors();
  }

  private Optional<RunPlan> derive(long position, Seed runSeed) {
    for (Mutator mutator : mutators) {
      Optional<GivenOptions> options = mutator.derivation().derive(position, runSeed);
      if (options.isPresent()) {
        return Optional.of(new RunPlan(options.get(), List.of(mutator.name())));
      }
    }
    return Optional.empty();
  }

  private int lag(long position) {
    return runsPrograms
        ? Math.clamp(position / RUNS_PER_LAG_STEP, MIN_PROGRAM_LAG, MAX_PROGRAM_LAG)
        : Corpus.MAX_LAG_RUNS;
  }
}
