package dev.faultline.harness.campaign;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.setup.SystemNames;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignSeries;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.text.FullDisk;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * Executes the runs of a campaign, sequentially or in parallel, and saves the campaign as they end.
 * {@link #execute} blocks. Meanwhile {@link #interrupt} may be called from any thread.
 */
public final class CampaignRunner {
  /**
   * The next save waits this many times as long as the last one took. The file grows with each run,
   * so saving after every one of thousands would take longer than the runs.
   */
  private static final int SAVE_INTERVAL_FACTOR = 20;

  private final CampaignDirectory directory;
  private final Set<String> cellsWithFixedSeeds;
  private final Listener listener;
  private final int parallelism;
  private final Workers workers;
  private final RunSeries series = new RunSeries();
  private final Interruptions interruptions = new Interruptions();
  private final Hunts hunts;
  private Campaign campaign;
  private long reservedNanos;

  /** The time that further workers have saved, which does not count against the time limit. */
  private long savedNanos;

  /** Executes the cells that are hunts. */
  public interface Hunts {
    RunOutcome execute(CampaignCell cell) throws IOException, EnvironmentException;
  }

  public interface Listener {

    /**
     * Called when a run starts. Returns the listener that displays its progress.
     *
     * @param number the run's position, starting at 1
     * @param total the number of runs in this shard of the campaign
     * @param mayOverlap whether other runs may execute at the same time
     */
    default RunListener runStarted(int number, int total, CampaignCell cell, boolean mayOverlap) {
      return RunListener.SILENT;
    }

    /**
     * Called when a run has finished.
     *
     * @param soFar the campaign, including the outcome of this run
     * @throws IOException if the outcome cannot be reported
     */
    void runEnded(CampaignCell cell, Campaign soFar) throws IOException, EnvironmentException;
  }

  /**
   * Creates a runner.
   *
   * @param campaign the campaign to execute; runs that already have an outcome are skipped
   * @param cellsWithFixedSeeds the names of the cells whose seeds must not be replaced
   * @param parallelism the number of runs to execute in parallel
   * @param workers execute the simulated runs, of which more may overlap if no real run is in
   *     progress
   */
  public CampaignRunner(
      Campaign campaign,
      Set<String> cellsWithFixedSeeds,
      CampaignDirectory directory,
      Listener listener,
      int parallelism,
      Workers workers,
      Hunts hunts) {
    this.hunts = hunts;
    this.workers = workers;
    this.cellsWithFixedSeeds = cellsWithFixedSeeds;
    this.campaign = campaign;
    this.parallelism = parallelism;
    this.directory = directory;
    this.listener = listener;
  }

  /**
   * Executes all remaining runs that fit into the time limit.
   *
   * @param reserved the part of the limit that only the first run of each configuration may use
   * @return the updated campaign, without an end time
   * @throws IOException if the campaign cannot be saved
   * @throws UserError if another version wrote the campaign and this one cannot parse one of its
   *     runs
   */
  public Campaign execute(Duration reserved) throws IOException, EnvironmentException {
    reservedNanos = reserved.toNanos();
    campaign = campaign.endedAt(null).withFindings(List.of());
    campaign.write(directory.json());
    int threads = Math.max(parallelism, workers.maxParallelism());
    series.executeAll(threads, threads, new CellQueue(campaign.shardCells()));
    campaign.write(directory.json());
    return campaign;
  }

  /** Cleanly stops the runs in progress, and prevents further runs from starting. */
  public void interrupt() {
    series.interrupt();
    interruptions.interrupt();
  }

  /** Supplies the runs of this shard. */
  private final class CellQueue implements RunSeries.Plan<CampaignCell> {

    private final List<CampaignCell> cells;
    private final Set<String> startedCellNames = new HashSet<>();
    private final Deque<CampaignCell> running = new ArrayDeque<>();
    private final long startNanos = System.nanoTime();
    private long totalRunNanos = savedNanos;
    private long nextSaveNanos = startNanos;
    private int lastTriedIndex = -1;

    CellQueue(List<CampaignCell> cells) {
      this.cells = cells;
      cells.stream()
          .filter(cell -> cell.outcome() != null)
          .map(CampaignCell::name)
          .forEach(startedCellNames::add);
    }

    /**
     * Returns the next run. The search wraps around, because a run that seemed too long for the
     * remaining time may fit after all.
     */
    @Override
    public Optional<Callable<Optional<CampaignCell>>> next() {
      for (int tried = 0; tried < cells.size(); tried++) {
        int index = (lastTriedIndex + 1 + tried) % cells.size();
        CampaignCell cell = cells.get(index);
        if (!startedCellNames.contains(cell.name()) && fitsTimeLimit(cell)) {
          int maxRuns = maxOverlap(cell);
          if (running.size() >= maxRuns) {
            return Optional.empty();
          }
          lastTriedIndex = index;
          running.add(cell);
          startedCellNames.add(cell.name());
          RunListener runListener =
              listener.runStarted(lastTriedIndex + 1, cells.size(), cell, maxRuns > 1);
          return Optional.of(() -> runUntilConclusive(cell, runListener));
        }
      }
      return Optional.empty();
    }

    /** Real runs are sensitive to load, so only the user can make them overlap with others. */
    private int maxOverlap(CampaignCell next) {
      if (next.hunts() || running.stream().anyMatch(CampaignCell::hunts)) {
        return 1; // A hunt uses all cores itself.
      }
      if (!isSimulated(next) || !running.stream().allMatch(CellQueue::isSimulated)) {
        return parallelism;
      }
      if (running.isEmpty()) {
        workers.expect(
            cells.stream()
                .filter(cell -> isSimulated(cell) && !startedCellNames.contains(cell.name()))
                .count());
      }
      return Math.max(parallelism, workers.parallelism());
    }

    private static boolean isSimulated(CampaignCell cell) {
      // A comparison of answers does not use the workers.
      return cell.cluster().equals(ClusterKind.SIMULATED.label())
          && !AnswerCells.comparesAnswers(cell);
    }

    @Override
    public void accept(CampaignCell ended) throws IOException, EnvironmentException {
      running.remove();
      totalRunNanos += ended.attempts().stream().mapToLong(RunOutcome::durationNanos).sum();
      savedNanos = Math.max(0, totalRunNanos - (System.nanoTime() - startNanos) * parallelism);
      campaign = campaign.with(ended);
      long now = System.nanoTime();
      if (now - nextSaveNanos >= 0) {
        campaign.write(directory.json());
        nextSaveNanos = now + SAVE_INTERVAL_FACTOR * (System.nanoTime() - now);
      }
      listener.runEnded(ended, campaign);
    }
  }

  /**
   * Returns whether {@code cell} is likely to finish within the time limit. The first run is always
   * executed.
   */
  private boolean fitsTimeLimit(CampaignCell cell) {
    Long budget = campaign.budgetNanos();
    if (budget == null) {
      return true;
    }
    long spent = 0;
    long spentOnSameCluster = 0;
    long expectedOnSameCluster = 0;
    for (CampaignCell other : campaign.cells()) {
      for (RunOutcome outcome : other.attempts()) {
        // A replaced run must not cost another configuration its only run.
        spent +=
            cell.repetition() > 1 || outcome.equals(other.outcome()) ? outcome.durationNanos() : 0;
        boolean isSameCluster =
            other.cluster().equals(cell.cluster()) && other.hunts() == cell.hunts();
        spentOnSameCluster += isSameCluster ? outcome.durationNanos() : 0;
        expectedOnSameCluster += isSameCluster ? other.expectedNanos() : 0;
      }
    }
    double slowness =
        expectedOnSameCluster == 0 ? 1 : (double) spentOnSameCluster / expectedOnSameCluster;
    return spent == 0
        || spent - savedNanos + cell.expectedNanos() * slowness
            <= (double) (budget - (cell.repetition() > 1 ? reservedNanos : 0)) * parallelism;
  }

  /**
   * Runs {@code cell}, and replaces its seed while only its plan or the machine make it
   * inconclusive. Returns empty if the campaign was interrupted.
   */
  private Optional<CampaignCell> runUntilConclusive(CampaignCell cell, RunListener runListener)
      throws IOException {
    Optional<RunOutcome> outcome = runOnce(cell, runListener);
    Optional<Seed> next =
        outcome
            .filter(run ->
                run.directory() != null
                    && !cell.hunts()
                    && !cellsWithFixedSeeds.contains(cell.name()))
            .flatMap(run ->
                RunSeries.replacementSeed(
                    Seed.parse(cell.seed()),
                    run.allowsReplacement(),
                    cell.replacedAttempts().size()));
    return next.isEmpty()
        ? outcome.map(cell::with)
        : runUntilConclusive(
            cell.withRetry(outcome.orElseThrow(), next.get().toString()), runListener);
  }

  /** Returns the outcome of one attempt, or empty if the campaign was interrupted. */
  private Optional<RunOutcome> runOnce(CampaignCell cell, RunListener runListener)
      throws IOException {
    Instant started = Instant.now();
    long startedNanos = System.nanoTime();
    Scenario scenario = scenario(cell);
    List<String> reproduceCommands = reproduceCommands(cell);
    ExitCode code;
    String reason;
    String details;
    try (RunSetup setup = RunSetup.of(scenario, directory.runs(), reproduceCommands)) {
      if (series.isInterrupted()) {
        return Optional.empty();
      }
      if (cell.hunts()) {
        return Optional.of(hunts.execute(cell)).filter(_ -> !series.isInterrupted());
      }
      if (AnswerCells.comparesAnswers(cell)) {
        return Optional.of(AnswerCells.execute(cell, campaign.accepted(), directory, interruptions))
            .filter(_ -> !series.isInterrupted());
      }
      RunReport report = series.execute(new Run(setup.request(), runListener), workers);
      return report.exitCode() == ExitCode.INTERRUPTED
          ? Optional.empty()
          : Optional.of(
              RunOutcome.of(
                  report.toFinishedRun(),
                  SystemNames.of(scenario),
                  directory.path(),
                  reproduceCommands.isEmpty() ? null : reproduceCommands.getFirst()));
    } catch (EnvironmentException e) {
      code = ExitCode.NOT_READY;
      reason = e.what();
      details = String.valueOf(e.getMessage());
    } catch (IOException e) {
      code = ExitCode.UNKNOWN;
      reason = FullDisk.withDiagnosis("the run's output was lost: " + e);
      details = reason;
    } catch (UserError e) {
      throw e;
    } catch (RuntimeException e) {
      // One internal error must not abort the rest of the campaign.
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      code = ExitCode.INTERNAL_ERROR;
      reason = "internal error in Faultline: " + e;
      details = trace.toString();
    }
    long nanos = System.nanoTime() - startedNanos;
    return series.isInterrupted()
        ? Optional.empty()
        : Optional.of(RunOutcome.notChecked(code, reason, details, started, nanos));
  }

  /** Returns the scenario of {@code cell}, named after the cell. */
  static Scenario scenario(CampaignCell cell) {
    GivenOptions options = options(cell);
    boolean choosesFaults = cell.hunts() && options.text(FaultSettings.FAULTS).isEmpty();
    return Scenario.resolve(
        choosesFaults ? options.withValue(FaultSettings.FAULTS, List.of()) : options);
  }

  /** Returns the options of the configurations whose runs can be repeated, by their keys. */
  public static Map<String, GivenOptions> configurations(Campaign campaign) {
    Map<String, GivenOptions> byKey = new LinkedHashMap<>();
    for (CampaignCell cell : CampaignTime.firstRound(campaign.cells())) {
      // An existing cluster gets no runs beyond those that the user has planned.
      if (!AnswerCells.comparesAnswers(cell)
          && !cell.cluster().equals(ClusterKind.EXISTING.label())) {
        byKey.put(configurationKey(cell), options(cell).with(Scenario.NAME, cell.configuration()));
      }
    }
    return byKey;
  }

  public static String configurationKey(CampaignCell cell) {
    return CampaignSeries.configurationKey(cell, SystemNames.of(scenario(cell)));
  }

  public static GivenOptions options(CampaignCell cell) {
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    for (Map.Entry<String, String> option : cell.options().entrySet()) {
      if (!option.getKey().equals(AnswerCells.KEY) && !option.getKey().equals(CampaignCell.HUNT)) {
        options.put(Scenario.keyNamed(option.getKey()), option.getValue());
      }
    }
    options.put(Scenario.NAME, cell.name());
    options.put(Scenario.SEED, cell.seed());
    return GivenOptions.ofOptions(options);
  }

  /**
   * Returns the command that reproduces {@code cell}. Returns none if it needs a plan, or files
   * outside the working directory, which another machine would not have at the same path.
   */
  static List<String> reproduceCommands(CampaignCell cell) {
    Map<String, String> options = new LinkedHashMap<>(cell.options());
    options.computeIfPresent(
        ClusterSettings.SYSTEM.word(),
        (key, system) ->
            SystemFile.isFilePath(system) ? ShellCommand.portablePath(Path.of(system)) : system);
    options.computeIfPresent(
        ClusterSettings.PLUGIN.word(),
        (key, jars) ->
            Arrays.stream(jars.split(","))
                .map(jar -> ShellCommand.portablePath(Path.of(jar)))
                .collect(Collectors.joining(",")));
    options.computeIfPresent(
        LoadSettings.COMMANDS.word(), (key, folder) -> ShellCommand.portablePath(Path.of(folder)));
    String files =
        options.getOrDefault(ClusterSettings.SYSTEM.word(), "")
            + ","
            + options.getOrDefault(LoadSettings.COMMANDS.word(), "")
            + ","
            + options.getOrDefault(ClusterSettings.PLUGIN.word(), "");
    if (Arrays.stream(files.split(",")).anyMatch(file -> Path.of(file).isAbsolute())
        || options.containsKey(FaultSettings.PLAN.word())
        || AnswerCells.comparesAnswers(cell)) {
      return List.of();
    }
    List<String> arguments = new ArrayList<>(List.of("run"));
    options.forEach((key, text) -> arguments.addAll(Scenario.keyNamed(key).arguments(text)));
    arguments.addAll(List.of("--" + Scenario.SEED.word(), cell.seed()));
    return List.of(ShellCommand.of(arguments));
  }
}
