package dev.faultline.harness.campaign;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunListener;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.Cell;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.text.FullDisk;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * Executes the runs of a campaign, sequentially or in parallel, and saves the campaign after each
 * run. {@link #execute} is called once and blocks. Meanwhile {@link #interrupt} may be called from
 * any thread.
 */
public final class CampaignRunner {

  private final CampaignDirectory directory;
  private final Set<String> fixedSeeds;
  private final Listener listener;
  private final int atOnce;
  private final RunSeries series = new RunSeries();
  private Campaign campaign;

  public interface Listener {

    /**
     * Called when a run starts. Returns the listener that displays its progress.
     *
     * @param number the run's position, starting at 1
     * @param of the number of runs in this shard of the campaign
     */
    default RunListener runBegins(int number, int of, Cell cell) {
      return RunListener.SILENT;
    }

    /**
     * Called when a run has finished.
     *
     * @param soFar the campaign, including the outcome of this run
     * @throws IOException if the outcome cannot be reported
     */
    void runEnded(Cell cell, Campaign soFar) throws IOException;
  }

  /**
   * Creates a runner.
   *
   * @param campaign the campaign to execute; runs that already have an outcome are skipped
   * @param fixedSeeds the names of the cells whose seeds must not be replaced
   * @param atOnce the number of runs to execute in parallel
   */
  public CampaignRunner(
      Campaign campaign,
      Set<String> fixedSeeds,
      CampaignDirectory directory,
      Listener listener,
      int atOnce) {
    this.fixedSeeds = fixedSeeds;
    this.campaign = campaign;
    this.atOnce = atOnce;
    this.directory = directory;
    this.listener = listener;
  }

  /**
   * Executes all remaining runs that fit into the time limit.
   *
   * @return the updated campaign, which has no end time if it was interrupted
   * @throws IOException if the campaign cannot be saved
   * @throws UserError if another version wrote the campaign and this one cannot parse one of its
   *     runs
   */
  public Campaign execute() throws IOException, EnvironmentException {
    campaign = campaign.endedAt(null);
    campaign.write(directory.json());
    series.make(atOnce, atOnce, new Cells(campaign.shardCells()));
    if (!series.isInterrupted()) {
      campaign = campaign.endedAt(Instant.now());
      campaign.write(directory.json());
    }
    return campaign;
  }

  /** Cleanly stops the runs in progress, and prevents further runs from starting. */
  public void interrupt() {
    series.interrupt();
  }

  /** Supplies the runs of this shard. */
  private final class Cells implements RunSeries.Plan<Cell> {

    private final List<Cell> cells;
    private final Set<String> begun = new HashSet<>();
    private int at = -1;

    Cells(List<Cell> cells) {
      this.cells = cells;
      cells.stream().filter(cell -> cell.outcome() != null).map(Cell::name).forEach(begun::add);
    }

    /**
     * Returns the next run. The search wraps around, because a run that seemed too long for the
     * remaining time may fit after all.
     */
    @Override
    public Optional<Callable<Optional<Cell>>> next() {
      for (int tried = 0; tried < cells.size(); tried++) {
        at = (at + 1) % cells.size();
        Cell cell = cells.get(at);
        if (!begun.contains(cell.name()) && isTimeFor(cell)) {
          begun.add(cell.name());
          RunListener shown = listener.runBegins(at + 1, cells.size(), cell);
          return Optional.of(() -> runUntilConclusive(cell, shown));
        }
      }
      return Optional.empty();
    }

    @Override
    public void take(Cell ended) throws IOException {
      campaign = campaign.with(ended);
      campaign.write(directory.json());
      listener.runEnded(ended, campaign);
    }
  }

  /**
   * Returns whether {@code cell} is likely to finish within the time limit. The first run is always
   * executed.
   */
  private boolean isTimeFor(Cell cell) {
    Long budget = campaign.budgetNanos();
    if (budget == null) {
      return true;
    }
    long spent = 0;
    long spentOnSuch = 0;
    long expectedOfSuch = 0;
    for (Cell made : campaign.cells()) {
      for (RunOutcome outcome : made.attempts()) {
        // A replaced run must not cost another configuration its only run.
        spent +=
            cell.repetition() > 1 || outcome.equals(made.outcome()) ? outcome.durationNanos() : 0;
        boolean such = made.cluster().equals(cell.cluster());
        spentOnSuch += such ? outcome.durationNanos() : 0;
        expectedOfSuch += such ? made.expectedNanos() : 0;
      }
    }
    double slowness = expectedOfSuch == 0 ? 1 : (double) spentOnSuch / expectedOfSuch;
    return spent == 0 || spent + cell.expectedNanos() * slowness <= (double) budget * atOnce;
  }

  /**
   * Runs {@code cell}, and replaces its seed while the checkers return UNKNOWN. A violation, a
   * failed start and an internal error are final. Returns empty if the campaign was interrupted.
   */
  private Optional<Cell> runUntilConclusive(Cell cell, RunListener shown) throws IOException {
    Optional<RunOutcome> outcome = run(cell, shown);
    Optional<Seed> next =
        outcome
            .filter(run -> run.directory() != null && !fixedSeeds.contains(cell.name()))
            .flatMap(run ->
                RunSeries.replacement(
                    Seed.parse(cell.seed()),
                    ExitCode.ofStatus(run.exitCode()),
                    cell.replaced().size()));
    return next.isEmpty()
        ? outcome.map(cell::with)
        : runUntilConclusive(cell.replacing(outcome.orElseThrow(), next.get().toString()), shown);
  }

  private Optional<RunOutcome> run(Cell cell, RunListener shown) throws IOException {
    Instant started = Instant.now();
    long startedNanos = System.nanoTime();
    Scenario scenario = scenario(cell);
    List<String> again = again(cell);
    ExitCode code;
    String why;
    String screen;
    try (RunSetup preparation = RunSetup.of(scenario, directory.runs(), again)) {
      if (series.isInterrupted()) {
        return Optional.empty();
      }
      RunReport report = series.execute(new Run(preparation.request(), shown));
      return report.exitCode() == ExitCode.INTERRUPTED
          ? Optional.empty()
          : Optional.of(
              RunOutcome.of(
                  report.finished(), directory.path(), again.isEmpty() ? null : again.getFirst()));
    } catch (EnvironmentException e) {
      code = ExitCode.NOT_READY;
      why = e.what();
      screen = String.valueOf(e.getMessage());
    } catch (IOException e) {
      code = ExitCode.UNKNOWN;
      why = FullDisk.named("the run's output was lost: " + e);
      screen = why;
    } catch (UserError e) {
      throw e;
    } catch (RuntimeException e) {
      // One internal error must not abort the rest of the campaign.
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      code = ExitCode.INTERNAL_ERROR;
      why = "internal error in Faultline: " + e;
      screen = trace.toString();
    }
    long nanos = System.nanoTime() - startedNanos;
    return series.isInterrupted()
        ? Optional.empty()
        : Optional.of(RunOutcome.notChecked(code, why, screen, started, nanos));
  }

  /** Returns the scenario of {@code cell}, named after the cell. */
  static Scenario scenario(Cell cell) {
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    for (Map.Entry<String, String> option : cell.options().entrySet()) {
      options.put(Scenario.named(option.getKey()), option.getValue());
    }
    options.put(Scenario.NAME, cell.name());
    options.put(Scenario.SEED, cell.seed());
    return Scenario.resolve(GivenOptions.ofOptions(options));
  }

  /**
   * Returns the command that reproduces {@code cell}. Returns none if it needs a plan, or files
   * outside the working directory, which another machine would not have at the same path.
   */
  static List<String> again(Cell cell) {
    Map<String, String> options = new LinkedHashMap<>(cell.options());
    options.computeIfPresent(
        ClusterSettings.SYSTEM.word(),
        (key, system) ->
            SystemFile.isNamedBy(system) ? ShellCommand.portable(Path.of(system)) : system);
    options.computeIfPresent(
        ClusterSettings.PLUGIN.word(),
        (key, jars) ->
            Arrays.stream(jars.split(","))
                .map(jar -> ShellCommand.portable(Path.of(jar)))
                .collect(Collectors.joining(",")));
    options.computeIfPresent(
        LoadSettings.COMMANDS.word(), (key, folder) -> ShellCommand.portable(Path.of(folder)));
    String files =
        options.getOrDefault(ClusterSettings.SYSTEM.word(), "")
            + ","
            + options.getOrDefault(LoadSettings.COMMANDS.word(), "")
            + ","
            + options.getOrDefault(ClusterSettings.PLUGIN.word(), "");
    if (Arrays.stream(files.split(",")).anyMatch(file -> Path.of(file).isAbsolute())
        || options.containsKey(FaultSettings.PLAN.word())) {
      return List.of();
    }
    List<String> words = new ArrayList<>(List.of("run"));
    options.forEach((key, text) -> words.addAll(Scenario.named(key).arguments(text)));
    words.addAll(List.of("--" + Scenario.SEED.word(), cell.seed()));
    return List.of(ShellCommand.of(words));
  }
}
