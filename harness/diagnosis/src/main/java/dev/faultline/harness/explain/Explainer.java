package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.FindingShrinker;
import dev.faultline.harness.shrink.FindingShrinker.MinimizedFinding;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.shrink.TimeLimit;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.story.Story;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.Experiment;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.results.DiskLossText;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import dev.faultline.results.RunSummary;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.WallClockAnchor;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.ExplanationFiles;
import dev.faultline.results.explain.ExplanationText;
import dev.faultline.results.page.RunPage;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.SecretMask;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Explains the first violation of a stored run, and stores the explanation with the run. {@link
 * #explain} is called once and blocks. Meanwhile {@link #stop} may be called from any thread.
 */
public final class Explainer {

  /** The part of the time limit that minimizing may use. */
  private static final double SHRINK_SHARE = 0.4;

  /**
   * A run is slow if the time limit allows fewer replays. All of them then go to the search for the
   * cause.
   */
  private static final int MANY_REPLAYS = 30;

  private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Consumer<String> progress;
  private final Duration timeLimit;
  private final TimeLimit shrinkLimit;

  /**
   * Limits the runs that store the result of a search, which may have used the whole time limit.
   */
  private final TimeLimit storeLimit;

  private final Workers workers;

  /** Completes at the time limit, or on request. */
  private final CompletableFuture<Boolean> stopSignal = new CompletableFuture<>();

  private final SourceLines sourceLines = new SourceLines();
  private final List<String> notes = new ArrayList<>();
  private long lastProgressNanos = System.nanoTime();

  /**
   * Creates an explainer whose time limit starts now.
   *
   * @param progress receives a line whenever a step begins, and regularly during long steps
   */
  public Explainer(Duration timeLimit, Workers workers, Consumer<String> progress) {
    this.workers = workers;
    this.timeLimit = timeLimit;
    this.progress = progress;
    this.shrinkLimit = new TimeLimit(Duration.ofNanos((long) (timeLimit.toNanos() * SHRINK_SHARE)));
    this.storeLimit = new TimeLimit(timeLimit.plus(timeLimit.dividedBy(2)));
    var _ = stopSignal.completeOnTimeout(true, timeLimit.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Makes {@link #explain} return soon, with what it has found so far. */
  public void stop() {
    shrinkLimit.stop();
    storeLimit.stop();
    stopSignal.complete(true);
  }

  /**
   * Explains {@code stored}.
   *
   * @param shrinkInto the directory in which to store a minimized run, which is then explained
   *     instead; null to explain the run as it is. Real and already minimized runs are never
   *     minimized. A slow run that violates a rule is explained as it is, and minimized afterwards.
   */
  public Explanation explain(StoredFinding stored, @Nullable Path shrinkInto)
      throws IOException, EnvironmentException {
    StoredFinding finding = stored;
    if (stored.isSimulated()) {
      stored.buildNote().ifPresent(notes::add);
    }
    boolean isMinimized = stored.isMinimized();
    boolean isSlow =
        Damage.of(stored.matcher().original()).isPresent()
            && Duration.ofNanos(stored.report().summary().durationNanos())
                    .multipliedBy(MANY_REPLAYS)
                    .compareTo(timeLimit)
                > 0;
    if (shrinkInto != null && stored.isSimulated() && !isMinimized && !isSlow) {
      finding = shrink(stored, shrinkInto);
    }
    RunReport report = withShrinkWarnings(finding.report());

    FindingMatcher matcher = finding.matcher();
    Violation violation = matcher.original();
    ExplanationFiles files = new ExplanationFiles(report.directory());
    RunSummary summary = report.summary();
    WallClockAnchor clock =
        Objects.requireNonNullElseGet(
            summary.clock(), () -> new WallClockAnchor(summary.started(), 0));

    Optional<Replay> replay;
    LogAnalysis logs;
    Path replayLogs = Files.createTempDirectory("faultline-logs");
    try {
      replay = replay(finding, violation, replayLogs);
      Path source = replay.isPresent() ? replayLogs : report.directory().logs();
      logs =
          new LogAnalysis(
              source, replay.isPresent(), summary.deployment().nodes(), clock, violation.nanos());
    } finally {
      FileTree.delete(replayLogs);
    }
    Optional<TraceAnalysis> trace = Optional.empty();
    Optional<CauseSearch> search = Optional.empty();
    Optional<Experiments> experiments = Optional.empty();
    List<Explanation.Stack> callTrees = List.of();
    List<String> exported = List.of();
    if (replay.isPresent()) {
      TraceExport export = TraceExport.write(replay.get(), files, report, clock, notes);
      exported = export.fileNames();
      trace = Optional.of(export.analyze(replay.get().violation(), sourceLines, logs));
      search = searchCause(replay.get(), trace.get(), logs, isSlow);
      Optional<DecisiveFault> decisive = search.flatMap(CauseSearch::result);
      if (decisive.isPresent()) {
        trace = Optional.of(trace.get().with(decisive.get()));
      }
      callTrees = isSlow ? List.of() : recordCallTrees(replay.get(), trace.get());
      if (search.isEmpty() || (decisive.isEmpty() && !stopSignal.isDone())) {
        experiments = Optional.of(runExperiments(replay.get(), trace.get(), matcher, logs));
      }
    }

    DiskLosses losses =
        DiskLosses.beforeViolation(
            report.history(),
            report.results(),
            search.map(CauseSearch::endOfSuspectsNanos).orElse(Long.MAX_VALUE));
    if (!losses.losses().isEmpty()) {
      notes.addFirst(DiskLossText.describe(losses));
    }
    List<Explanation.BranchPoint> points =
        experiments.map(Experiments::branchPoints).orElse(List.of());
    Diagnosis diagnosis = new Diagnosis(violation, trace, search, experiments);
    List<Integer> damaged =
        diagnosis.damagedOperation().stream().map(DamagedOperation::invocation).toList();
    // Only in-process nodes add their own events to the story of a replay.
    List<StoryStep> story =
        replay
            .filter(each -> damaged.isEmpty() || each.platform() == Platform.IN_PROCESS_SIMULATOR)
            .map(Replay::story)
            .orElseGet(() -> Story.of(report, new NodeEventCollector(), damaged));
    Explanation explanation =
        new Explanation(
            Explanation.VERSION,
            ShellCommand.portablePath(report.directory().path()),
            finding.equals(stored)
                ? null
                : ShellCommand.portablePath(stored.report().directory().path()),
            violation.kind().toString(),
            violation.finding().claim(),
            violation.nanos(),
            notes,
            diagnosis.complete(story),
            EvidenceOperations.explain(
                violation, diagnosis.damagedOperation(), trace, report.hasClientProgram()),
            diagnosis.causes(),
            points,
            Onset.describe(points),
            trace.isEmpty()
                ? null
                : trace.get().select(diagnosis.decisiveLoss(), callTrees, exported),
            logs.select(diagnosis.nodes(), violation.finding().is(LogsChecker.LogAnomaly.EXITED)),
            diagnosis.likelyCause(logs));
    if ((stopSignal.isDone() || replay.isEmpty()) && hasStrongerExplanation(files, explanation)) {
      progress.accept("keeping the stored explanation, which is based on more replays");
      return explanation;
    }
    JsonFiles.write(files.explanation(), explanation);
    Files.writeString(
        files.text(),
        ControlCharacters.escape(SecretMask.OUTPUT.mask(ExplanationText.of(explanation))));
    RunPage.write(report.directory().reportHtml(), report.toFinishedRun());
    if (shrinkInto != null && !isMinimized && isSlow && search.isPresent()) {
      storeReduction(stored, search.get().reductions(), shrinkInto);
    }
    return explanation;
  }

  private static boolean hasStrongerExplanation(ExplanationFiles files, Explanation current) {
    try {
      return replays(Explanation.read(files.explanation())) > replays(current);
    } catch (IOException | StoredResultsException _) {
      return false; // There is none, or it is damaged.
    }
  }

  private static int replays(Explanation explanation) {
    return (explanation.trace() == null ? 0 : 1)
        + explanation.causes().stream()
            .mapToInt(cause -> cause.withFault().runs() + cause.withoutFault().runs())
            .sum();
  }

  /** Returns the minimized run, or {@code stored} if its violation does not recur. */
  private StoredFinding shrink(StoredFinding stored, Path runsDirectory)
      throws IOException, EnvironmentException {
    progress.accept("minimizing " + stored.describeSize());
    Optional<MinimizedFinding> smallest =
        new FindingShrinker(
                stored, runsDirectory, 1, shrinkLimit, workers, size -> report("  " + size))
            .shrink();
    if (smallest.isEmpty()) {
      notes.add("The run was not minimized, because its violation did not recur in time.");
      return stored;
    }
    StoredFinding minimized = StoredFinding.read(smallest.get().report().directory().path());
    progress.accept("minimized to " + minimized.describeSize());
    return minimized;
  }

  /** Stores a smaller run for {@code confirm}. The explained run becomes the latest again. */
  private void storeReduction(StoredFinding stored, List<Candidate> reductions, Path runsDirectory)
      throws IOException, EnvironmentException {
    if (reductions.isEmpty() || storeLimit.isExpired()) {
      return;
    }
    progress.accept("storing a run without the later faults, for 'faultline confirm'");
    if (new FindingShrinker(stored, runsDirectory, 1, storeLimit, workers, progress)
        .shrinkTo(reductions)
        .isEmpty()) {
      progress.accept("  the violation did not recur in time; try 'faultline shrink'");
    }
    stored.restoreLatest(runsDirectory);
  }

  /** Reports progress within a step, unless some was reported recently. */
  private void report(String line) {
    if (System.nanoTime() - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
      lastProgressNanos = System.nanoTime();
      progress.accept(line);
    }
  }

  /** Restores the warnings of {@code shrink}, which checking a history again does not yield. */
  private RunReport withShrinkWarnings(RunReport checked) throws IOException {
    RunDirectory directory = checked.directory();
    RunReport report = checked;
    if (Files.exists(directory.resultsJson())) {
      for (RunResults.Check check : RunResults.read(directory.resultsJson()).checks()) {
        if (check.result().checker().equals(FindingShrinker.WARNING_SOURCE)) {
          notes.add(check.result().summary());
          report = report.withWarning(FindingShrinker.WARNING_SOURCE, check.result().summary());
        }
      }
    }
    return report;
  }

  /** Returns an exact replay of the run. If there can be none, a note says why. */
  private Optional<Replay> replay(StoredFinding finding, Violation violation, Path logDirectory)
      throws IOException {
    String missing = "so there are no messages, disk calls, stacks or experiments.";
    if (!finding.isSimulated()) {
      notes.add(
          "A run of real processes cannot be replayed, "
              + missing
              + " To get them, find the violation with --cluster simulated.");
      return Optional.empty();
    }
    progress.accept("replaying with message, disk and stack capture");
    Optional<Replay> replay;
    try {
      replay =
          stopSignal.isDone()
              ? Optional.empty()
              : Replay.of(finding, violation, logDirectory, stopSignal);
    } catch (EnvironmentException e) {
      notes.add("The replay failed, %s The reason: %s".formatted(missing, e.getMessage()));
      return Optional.empty();
    }
    if (replay.isEmpty()) {
      notes.add("The replay did not finish in time, " + missing + " Raise --time-limit.");
    }
    Optional<Divergence> divergence = replay.flatMap(Replay::divergence);
    if (divergence.isPresent()) {
      notes.add(finding.explain(divergence.get()) + " The replay is not used, " + missing);
    }
    return divergence.isPresent() ? Optional.empty() : replay;
  }

  private List<Explanation.Stack> recordCallTrees(Replay replay, TraceAnalysis trace)
      throws IOException {
    try {
      return CallRecorder.record(replay, trace.handlingIntervals(), sourceLines, stopSignal);
    } catch (EnvironmentException e) {
      notes.add("The functions that ran could not be recorded: " + e.getMessage());
      return List.of();
    }
  }

  /** Searches for the fault that broke a rule. Returns empty for other violations. */
  private Optional<CauseSearch> searchCause(
      Replay replay, TraceAnalysis trace, LogAnalysis logs, boolean isSlow) throws IOException {
    Optional<Damage> damage = Damage.of(replay.violation());
    if (damage.isEmpty()) {
      return Optional.empty();
    }
    progress.accept("replaying with fewer faults, to find the one that did the damage");
    if (isSlow) {
      workers.expect(Integer.MAX_VALUE); // Otherwise they would first measure two runs on one core.
    }
    CauseSearch search =
        new CauseSearch(
            replay.withoutLateFaults(), damage.get(), trace.path(), logs, this::reportRuns);
    execute(search, search::runs);
    return Optional.of(search);
  }

  private void reportRuns(int runs) {
    report("  " + NumberText.count(runs, "run"));
  }

  private Experiments runExperiments(
      Replay replay, TraceAnalysis trace, FindingMatcher matcher, LogAnalysis logs)
      throws IOException {
    progress.accept("removing faults one at a time, and branching from several times");
    lastProgressNanos = System.nanoTime();
    Replay trimmed = replay.withoutLateFaults();

    Experiments experiments =
        new Experiments(
            trimmed, matcher, SuspectedFault.allIn(trimmed, trace), logs, this::reportRuns);
    if (experiments.hasNoSuspects()) {
      notes.add("No fault precedes the violation, so none is necessary.");
    }
    execute(experiments, experiments::runs);
    return experiments;
  }

  private void execute(Experiment<?> experiments, IntSupplier runs) throws IOException {
    try {
      if (!new ExperimentRunner(Optional.empty(), workers, stopSignal).run(experiments)) {
        notes.add(
            "The experiments were cut short after %s. For firmer conclusions, raise --time-limit."
                .formatted(NumberText.count(runs.getAsInt(), "run")));
      }
    } catch (EnvironmentException e) {
      notes.add(
          "The experiments ended after %s: %s"
              .formatted(NumberText.count(runs.getAsInt(), "run"), e.getMessage()));
    }
  }
}
