package dev.faultline.harness.compare;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.results.ExitCode;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.results.compare.ComparedRun;
import dev.faultline.results.compare.ComparisonReport;
import dev.faultline.results.compare.MetricsCollector;
import dev.faultline.results.compare.RunStatistics;
import dev.faultline.results.compare.SlowdownLimits;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.results.page.ComparePage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Executes the runs of a comparison in sequence. {@link #execute} is called once and blocks.
 * Meanwhile {@link #interrupt} may be called from any thread.
 */
public final class ComparisonRunner {

  private static final int MAX_ROUNDS = 24;

  private final ComparisonPlan plan;
  private final int rounds;
  private final boolean untilConclusive;
  private final SlowdownLimits limits;
  private final ComparisonDirectory directory;
  private final Listener listener;
  private final ComparePage page = new ComparePage();

  private final List<ComparedRun> finishedRuns = new ArrayList<>();
  private Optional<SystemComparison> comparisonSoFar = Optional.empty();
  private final List<ExitCode> exitCodes = new ArrayList<>();
  private final RunSeries series = new RunSeries();
  private final Interruptions interruptions = new Interruptions();
  private Optional<AnswerComparison> answers = Optional.empty();
  private @Nullable EnvironmentException environmentError;
  private Optional<Property> failedWarmUp = Optional.empty();
  private final Map<String, SeriesEvidence> evidenceBySystem = new LinkedHashMap<>();

  /** Why each replaced round was inconclusive. */
  private final List<String> replacementReasons = new ArrayList<>();

  public interface Listener {

    default RunListener warmUpStarted() {
      return RunListener.SILENT;
    }

    /**
     * Called when a run starts. Returns the listener that displays its progress.
     *
     * @param system the system's name in the comparison
     */
    RunListener runStarted(int round, int rounds, String system, Scenario scenario);

    /** Called when a run has finished and the reports include it. */
    void runEnded(ComparedRun run);
  }

  /**
   * Creates a runner.
   *
   * @param untilConclusive whether to add rounds, up to {@value #MAX_ROUNDS}, while it is undecided
   *     whether a limit was exceeded. The test is repeated only after the number of rounds has
   *     doubled, because testing after every round would inflate the false positive rate
   */
  public ComparisonRunner(
      ComparisonPlan plan,
      int rounds,
      boolean untilConclusive,
      SlowdownLimits limits,
      ComparisonDirectory directory,
      Listener listener) {
    this.directory = directory;
    this.plan = plan;
    this.rounds = rounds;
    this.untilConclusive = untilConclusive;
    this.limits = limits;
    this.listener = listener;
  }

  /** Compares the answers, before {@link #execute}. */
  public void compareAnswers(AnswerStep step) throws IOException {
    answers = Optional.of(step.execute(directory.path().resolve("answers"), interruptions));
    save(withUnmetProperties(SystemComparison.of(answers.get())));
  }

  /**
   * Executes all runs. Stops early on an interruption, or if a simulation hangs.
   *
   * @return the comparison; empty if it was interrupted before any run finished
   * @throws EnvironmentException if no run could be executed
   */
  public Optional<SystemComparison> execute() throws EnvironmentException, IOException {
    Path runsDirectory = directory.path().resolve("runs");

    if (rounds > 1 && !plan.variesScenarios() && !series.isInterrupted()) {
      warmUp(runsDirectory);
    }
    int plannedRounds = rounds;
    for (int round = 1; round <= plannedRounds && !series.isInterrupted(); round++) {
      executeRound(round, plannedRounds, runsDirectory);
      if (round == plannedRounds && untilConclusive) {
        plannedRounds = Math.min(MAX_ROUNDS, Math.max(plannedRounds, roundsNeeded(plannedRounds)));
      }
    }
    if (environmentError != null
        && finishedRuns.stream().noneMatch(ComparedRun.Checked.class::isInstance)) {
      throw environmentError;
    }
    comparisonSoFar.ifPresent(comparison -> exitCodes.add(comparison.verdict()));
    return comparisonSoFar;
  }

  /**
   * Runs every system once. An inconclusive round is replaced whole, so that all keep the same
   * seed.
   */
  private void executeRound(int round, int plannedRounds, Path runsDirectory) throws IOException {
    int first = finishedRuns.size();
    Seed seed = plan.seedOf(round);
    for (int attempt = 0; ; attempt++) {
      for (String system : plan.order(round)) {
        if (series.isInterrupted()) {
          return;
        }
        try {
          executeRun(round, plannedRounds, system, seed, runsDirectory);
        } catch (EnvironmentException e) {
          environmentError = e;
        }
      }
      List<ComparedRun> roundRuns = finishedRuns.subList(first, finishedRuns.size());
      Optional<Seed> next = RunSeries.replacementSeed(seed, isReplaceable(roundRuns), attempt);
      if (next.isEmpty() || series.isInterrupted()) {
        return;
      }
      for (ComparedRun run : roundRuns) {
        if (run instanceof ComparedRun.Checked checked && checked.summary().reason() != null) {
          replacementReasons.add(run.system() + ": " + checked.summary().reason());
          break;
        }
      }
      roundRuns.clear();
      seed = next.get();
    }
  }

  private static boolean isReplaceable(List<ComparedRun> round) {
    List<CheckResult> results = new ArrayList<>();
    for (ComparedRun run : round) {
      if (!(run instanceof ComparedRun.Checked checked)) {
        return false;
      }
      results.addAll(checked.checks());
    }
    return RunProperties.of(results).isReplaceable();
  }

  /**
   * Returns the worst exit code of all runs and limit checks. Only meaningful after {@link
   * #execute}.
   */
  public ExitCode exitCode() {
    if (series.isInterrupted()) {
      exitCodes.add(ExitCode.INTERRUPTED);
    }
    return ExitCode.worst(exitCodes);
  }

  /** Cleanly stops the run in progress, and prevents further runs from starting. */
  public void interrupt() {
    series.interrupt();
    interruptions.interrupt();
  }

  private void warmUp(Path runsDirectory) throws IOException {
    try (RunSetup setup = plan.prepareWarmUp(runsDirectory)) {
      RunReport report =
          series.execute(
              new Run(setup.request(), listener.warmUpStarted(), new MetricsCollector()));
      if (report.exitCode() != ExitCode.VALID && !report.isReplaceable()) {
        String detail = "The warm-up failed: " + report.toFinishedRun().headline();
        failedWarmUp =
            Optional.of(
                report.exitCode() == ExitCode.INVALID
                    ? Property.violated("warm-up", detail)
                    : Property.notShown("warm-up", Cause.UNAVAILABLE, detail));
        exitCodes.add(report.exitCode());
      }
    } catch (EnvironmentException _) {
      // The first round hits the same error and reports it.
    }
  }

  /**
   * Returns the number of rounds needed for a decision; {@code plannedRounds} if those are
   * sufficient.
   */
  private int roundsNeeded(int plannedRounds) {
    OptionalInt needed =
        comparisonSoFar.map(SystemComparison::roundsToDecide).orElseGet(OptionalInt::empty);
    return needed.isEmpty() ? plannedRounds : Math.max(2 * plannedRounds, needed.getAsInt());
  }

  private void executeRun(
      int round, int plannedRounds, String systemName, Seed seed, Path runsDirectory)
      throws EnvironmentException, IOException {
    try (RunSetup setup = plan.prepareRun(seed, systemName, runsDirectory)) {
      Scenario scenario = setup.request().scenario();
      MetricsCollector metrics = new MetricsCollector();
      try {
        Run run =
            new Run(
                setup.request(),
                listener.runStarted(round, plannedRounds, systemName, scenario),
                metrics);
        RunReport report = series.execute(run);
        evidenceBySystem.merge(
            systemName,
            SeriesEvidence.of(report.history(), report.results()),
            SeriesEvidence::merge);
        Duration interval =
            RunStatistics.expectedInterval(scenario.load().concurrency(), scenario.load().rate());
        recordRun(
            new ComparedRun.Checked(
                systemName,
                round,
                report.directory().path(),
                report.summary(),
                report.results(),
                RunStatistics.of(report.history(), interval),
                metrics.summarize(),
                settings(setup, report.metadata().systemVersion()),
                run.performanceMetrics(report.history())));
      } catch (EnvironmentException e) {
        String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("?");
        recordRun(
            new ComparedRun.NotStarted(
                systemName, round, reason, settings(setup, Optional.empty())));
        throw e;
      }
    }
  }

  private void recordRun(ComparedRun run) throws IOException {
    finishedRuns.add(run);
    SystemComparison comparison =
        withUnmetProperties(
            SystemComparison.of(finishedRuns, limits).withReplacedRounds(replacementReasons));
    comparison = answers.map(comparison::with).orElse(comparison);
    save(AnswerStep.skipReason(plan).map(comparison::withSkippedAnswers).orElse(comparison));
    listener.runEnded(run);
  }

  /** Rewrites the reports after every step, in case the next one is aborted. */
  private void save(SystemComparison comparison) throws IOException {
    comparisonSoFar = Optional.of(comparison);
    directory.writeReports(comparison, page);
  }

  private SystemComparison withUnmetProperties(SystemComparison comparison) {
    List<Property> unmet = new ArrayList<>(failedWarmUp.stream().toList());
    evidenceBySystem.forEach((system, evidence) ->
        evidence
            .describeUnshownProperty()
            .ifPresent(gap ->
                unmet.add(Property.notShown(system, Cause.PLAN, "For " + system + ", " + gap))));
    if (finishedRuns.size() < rounds * plan.order(1).size()) {
      unmet.add(
          Property.notShown(
              "comparison completes", Cause.UNFINISHED, "The comparison is unfinished"));
    }
    for (Property property : unmet) {
      comparison = comparison.withUnmet(property);
    }
    return comparison;
  }

  private static String describeFaults(Scenario scenario) {
    if (scenario.faults().plan().isPresent()) {
      return "the faults of one plan";
    }
    List<String> kinds = scenario.faults().kinds().stream().map(FaultSpec::toString).toList();
    return kinds.isEmpty() ? "no faults" : "faults of the kinds " + String.join(", ", kinds);
  }

  /**
   * Returns a system's settings by name, so that readers can verify that the comparison was fair.
   *
   * @param version the version that the system reported, if any
   */
  private static Map<String, String> settings(RunSetup setup, Optional<String> version) {
    Scenario scenario = setup.request().scenario();
    ClusterSettings cluster = scenario.cluster();
    SystemOptions options = cluster.options();
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(ComparisonReport.WORKLOAD, scenario.workload());
    settings.put(ComparisonReport.FAULTS, describeFaults(scenario));
    settings.put("version", version.orElse(SystemComparison.UNREPORTED));
    settings.put("known bug", options.deviation().orElse("none"));
    settings.put(
        "program",
        (cluster.kind() == ClusterKind.DOCKER
                ? options.image()
                : options.program().or(options::image))
            .orElse("the system's own choice"));
    settings.put(
        "arguments",
        options.arguments().isEmpty() ? "none" : String.join(" ", scenario.storedArguments()));
    settings.put("cluster", cluster.kind().label());
    settings.put("links", setup.request().links().label());
    settings.put("connections", cluster.tls() ? "TLS" : "plain");
    settings.put("nodes", Integer.toString(cluster.nodes()));
    settings.put("heartbeat", options.heartbeat().toMillis() + " ms");
    settings.put("election timeout", options.electionTimeout().toMillis() + " ms");
    settings.put("client timeout", scenario.load().timeout().toMillis() + " ms");
    settings.putAll(setup.request().system().info().facts());
    return settings;
  }
}
