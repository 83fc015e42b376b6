package dev.faultline.harness.series;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.confirm.Confirmation;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.setup.SystemNames;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.Shard;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.Conditions;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.FaultComparison;
import dev.faultline.results.series.FollowUpPlan;
import dev.faultline.results.series.Harm;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Night;
import dev.faultline.results.series.Observations;
import dev.faultline.results.series.Rate;
import dev.faultline.results.series.Reproducer;
import dev.faultline.results.series.Retests;
import dev.faultline.results.series.RunContext;
import dev.faultline.results.series.Signature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Executes the replays and retests that a {@link FollowUpPlan} chooses, within their budgets. Not
 * thread-safe.
 */
public final class FollowUps {
  /** Replays and retests each get at most one such part of the time limit. */
  private static final int BUDGET_PARTS = 5;

  /** A small series without a time limit gets up to this many retests, to confirm a fix at once. */
  private static final int RETESTS_OF_SMALL_SERIES = 100;

  private static final int MAX_STORED_EXAMPLES = 3;

  private final Configurations configurations;
  private final Path directory;
  private final Path runsDirectory;
  private final Workers workers;
  private final Optional<Duration> limit;
  private long replayNanos;
  private long retestNanos;

  /**
   * Creates the follow-ups of the night in {@code directory}, which has the time limit {@code
   * limit}.
   */
  public FollowUps(
      Configurations configurations,
      Path directory,
      Path runsDirectory,
      Workers workers,
      Optional<Duration> limit) {
    this.configurations = configurations;
    this.directory = directory;
    this.runsDirectory = runsDirectory;
    this.workers = workers;
    this.limit = limit;
  }

  /** Returns when follow-ups must begin, so that they can use their share of {@code limit}. */
  public static Duration latestStart(Duration limit) {
    return limit.dividedBy(BUDGET_PARTS).multipliedBy(BUDGET_PARTS - 2L);
  }

  /** Returns the time that they have taken. */
  public Duration elapsed() {
    return Duration.ofNanos(replayNanos + retestNanos);
  }

  /**
   * Adds follow-ups to {@code observed} until none is left, or {@code stop} completes. Only the
   * first shard retests.
   */
  public void execute(
      Ledger earlier, Night night, Observations observed, Shard shard, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    long maxNanos = limit.map(time -> time.toNanos() / BUDGET_PARTS).orElse(Long.MAX_VALUE);
    long share = observed.runs() / (BUDGET_PARTS - 1);
    long maxRetests =
        Math.max(
            observed.runs(), Math.min(RETESTS_OF_SMALL_SERIES, observed.runs() * BUDGET_PARTS));
    while (!stop.isDone()) {
      long startNanos = System.nanoTime();
      FollowUpPlan simulated =
          new FollowUpPlan(earlier, night, observed, configurations::simulates);
      Optional<FollowUpPlan.Replay> replay =
          observed.replays() < share && replayNanos < maxNanos
              ? simulated.nextReplay()
              : Optional.empty();
      if (replay.isPresent()) {
        replay(replay.get(), observed, stop);
        replayNanos += System.nanoTime() - startNanos;
        continue;
      }
      if (observed.retestRuns() >= maxRetests) {
        return;
      }
      // Real runs have no replays, so their comparisons get that budget. Begun ones may finish.
      Predicate<Reproducer> isReal =
          run -> configurations.has(run) && !configurations.simulates(run);
      int realRuns = observed.comparisonRuns(isReal);
      Optional<FaultComparison> real =
          simulated
              .limitedTo(isReal)
              .nextComparison()
              .filter(each -> realRuns < share || each.steps() > 0);
      if (real.isPresent() && replayNanos < maxNanos) {
        compare(real.get(), observed, stop);
        replayNanos += System.nanoTime() - startNanos;
        continue;
      }
      if (retestNanos >= maxNanos) {
        return;
      }
      int retestRuns = observed.retestRuns() - realRuns;
      Optional<FaultComparison> comparison = simulated.nextComparison();
      FollowUpPlan retests =
          retestRuns < share ? simulated.limitedTo(configurations::has) : simulated;
      Optional<FollowUpPlan.Retest> retest =
          shard.number() == 1 ? retests.nextRetest() : Optional.empty();
      // Retests add up over nights, and comparisons do not, so those get two thirds of the runs.
      if (comparison.isPresent()
          && (retest.isEmpty()
              || 3 * observed.comparisonRuns(configurations::simulates) <= 2 * retestRuns)) {
        compare(comparison.get(), observed, stop);
      } else if (retest.isPresent()) {
        retest(retest.get(), earlier, observed, stop);
      } else {
        return;
      }
      retestNanos += System.nanoTime() - startNanos;
    }
  }

  private void replay(FollowUpPlan.Replay replay, Observations observed, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    Failure original = replay.failure();
    Reproducer run = original.reproducer().without(replay.leftOut());
    Optional<RunOutcome> outcome = executeRun(run, stop);
    if (outcome.isEmpty() && stop.isDone()) {
      return;
    }
    List<Failure> failures = outcome.map(each -> failuresOf(each, run)).orElse(List.of());
    observed.countReplay();
    Optional<Failure> recurred =
        failures.stream().filter(each -> hasSameHarm(each, original)).findFirst();
    observed.replace(original, original.replayedWithout(replay.leftOut(), recurred));
    if (recurred.isEmpty()) {
      failures.forEach(each -> observed.add(each.derivedFrom(original)));
    }
  }

  private void compare(FaultComparison comparison, Observations observed, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    Signature finding = comparison.finding();
    Reproducer run = comparison.run();
    int pair = comparison.steps();
    Predicate<RunOutcome> hasHarm =
        outcome ->
            Harm.group(SystemNames.symptoms(outcome.candidate().scenario(), outcome.results()))
                .containsKey(finding.harm());
    boolean failsWithFault =
        pair == 0
            || executeRun(
                    () -> configurations.paired(run, Conditions.NONE, pair),
                    directoryFor(run),
                    stop)
                .filter(hasHarm)
                .isPresent();
    Optional<RunOutcome> control =
        executeRun(
            () -> configurations.paired(run, comparison.leftOut(), pair), directoryFor(run), stop);
    // The known bug must have had its chance.
    boolean passes =
        control.stream()
            .anyMatch(each ->
                !(each.verdict() instanceof Verdict.Invalid)
                    && RunContext.of(finding.system(), each.history(), each.results())
                        .conditions()
                        .includes(finding.needs().kinds()));
    if (!stop.isDone()) {
      observed.replace(
          comparison,
          comparison.after(failsWithFault, control.filter(hasHarm).isPresent(), passes));
    }
  }

  private void retest(
      FollowUpPlan.Retest retest, Ledger earlier, Observations observed, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    Failure sample = retest.sample();
    RunOutcome outcome = executeRun(retest.run(), stop).orElse(null);
    if (outcome == null) {
      observed.addRetest(
          retest.finding(), new Retests(stop.isDone() ? 0 : 1, Rate.NONE, 0, !stop.isDone()));
      return;
    }
    List<Failure> failures = failuresOf(outcome, retest.run());
    Optional<Failure> recurred =
        failures.stream().filter(each -> hasSameHarm(each, sample)).findFirst();
    // If the known bug has acted, the run's other violations are probably its effects.
    recurred.map(List::of).orElse(failures).forEach(each -> observed.add(each.derivedFrom(sample)));
    boolean hasFailed = recurred.isPresent();
    boolean misbehaves =
        failures.stream()
                .anyMatch(each -> !earlier.knewTogether(retest.finding(), each.signature()))
            || (outcome.verdict() instanceof Verdict.Unknown
                && !RunProperties.of(outcome.results()).isReplaceable());
    boolean isVariation = retest.run().variation() > 0;
    boolean hasPassed =
        isVariation
            && Confirmation.isPass(
                outcome, sample.symptoms().getFirst().kind(), sample.example().trigger());
    observed.addRetest(
        retest.finding(),
        new Retests(
            1,
            isVariation ? new Rate(hasFailed ? 1 : 0, 1) : Rate.NONE,
            hasPassed ? 1 : 0,
            hasFailed || misbehaves));
  }

  private static boolean hasSameHarm(Failure one, Failure other) {
    return one.signature().harm().equals(other.signature().harm());
  }

  private List<Failure> failuresOf(RunOutcome outcome, Reproducer run) {
    Scenario scenario = outcome.candidate().scenario();
    String headline =
        outcome.results().stream()
            .filter(each -> each.verdict() instanceof Verdict.Invalid)
            .map(CheckResult::summary)
            .findFirst()
            .orElse("");
    String stored = outcome.stored().map(each -> relativePath(each.report())).orElse(null);
    return Failure.allIn(
            RunContext.of(SystemNames.of(scenario), outcome.history(), outcome.results()),
            SystemNames.symptoms(scenario, outcome.results()),
            "",
            0,
            run,
            headline)
        .stream()
        .map(each -> each.storedIn(stored))
        .toList();
  }

  /**
   * Returns empty if the run was abandoned or could not start. Real runs are stored if they fail.
   */
  private Optional<RunOutcome> executeRun(Reproducer run, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    return executeRun(() -> configurations.candidate(run), directoryFor(run), stop);
  }

  private Optional<RunOutcome> executeRun(
      Supplier<Candidate> run, Optional<Path> out, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    Path latest = runsDirectory.resolve(RunDirectory.LATEST);
    Path previous = RunDirectory.resolvePointer(latest);
    try {
      return new ExperimentRunner(out, workers, stop).runOnce(run.get());
    } catch (UserError _) {
      return Optional.empty(); // The system has lost a workload or a fault that the run had.
    } finally {
      // A run that passes is deleted.
      if (!Files.exists(RunDirectory.resolvePointer(latest)) && Files.isDirectory(previous)) {
        new RunDirectory(previous).makeLatest();
      }
    }
  }

  /**
   * Stores a run of each open finding that has none, or only one that another finding may have
   * caused.
   */
  public void storeExamples(Assessment assessment, Observations observed) throws IOException {
    List<Failure> examples =
        assessment.openFindings().stream()
            .flatMap(finding ->
                finding.example(directory).stream()
                    .filter(each ->
                        each.directoryIn(directory).isEmpty()
                            || (!each.reproducer().leftOut().equals(Conditions.NONE)
                                && assessment.isAmbiguous(each, finding.signature()))))
            .filter(each -> configurations.simulates(each.reproducer()))
            .distinct()
            .limit(MAX_STORED_EXAMPLES)
            .toList();
    for (Failure example : examples) {
      try (RunSetup setup = configurations.candidate(example.reproducer()).prepare(runsDirectory)) {
        observed.replace(
            example,
            example.storedIn(
                relativePath(
                    new RunSeries()
                        .execute(new Run(setup.request(), RunListener.SILENT), workers))));
      } catch (EnvironmentException _) {
        // The finding is reported without a run.
      }
    }
  }

  private Optional<Path> directoryFor(Reproducer run) {
    return configurations.simulates(run) ? Optional.empty() : Optional.of(runsDirectory);
  }

  private String relativePath(RunReport run) {
    return directory
        .toAbsolutePath()
        .normalize()
        .relativize(run.directory().path().toAbsolutePath().normalize())
        .toString();
  }
}
