package dev.faultline.harness.campaign;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunListener;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.run.RunSeries;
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
 * Makes the runs of a campaign, one after another or several at once, and keeps it after each.
 * {@link #execute} is called once and blocks; {@link #interrupt} may be called from any thread
 * meanwhile.
 */
public final class CampaignRunner {

  private final CampaignDirectory directory;
  private final Listener listener;
  private final int atOnce;
  private final RunSeries series = new RunSeries();
  private Campaign campaign;

  public interface Listener {

    /**
     * Returns what shows the progress of the run that begins.
     *
     * @param number which of the campaign's runs it is, from 1
     * @param of how many runs the campaign has here
     */
    default RunListener runBegins(int number, int of, Cell cell) {
      return RunListener.SILENT;
    }

    /**
     * Tells how a run ended.
     *
     * @param soFar the campaign, with the outcome of this run
     * @throws IOException if that cannot be shown
     */
    void runEnded(Cell cell, Campaign soFar) throws IOException;
  }

  /**
   * Creates a runner.
   *
   * @param campaign what is to be done; runs with an outcome are not made again
   * @param atOnce how many runs are made side by side
   */
  public CampaignRunner(
      Campaign campaign, CampaignDirectory directory, Listener listener, int atOnce) {
    this.campaign = campaign;
    this.atOnce = atOnce;
    this.directory = directory;
    this.listener = listener;
  }

  /**
   * Makes every run that is not made yet, as long as there is time.
   *
   * @return the campaign as it is then; it has not ended if it was interrupted
   * @throws IOException if it cannot be kept
   * @throws UserError if another release wrote it, and this one does not understand a run
   */
  public Campaign execute() throws IOException, EnvironmentException {
    campaign = campaign.endedAt(null);
    campaign.write(directory.json());
    series.make(atOnce, atOnce, new Cells(campaign.ownCells()));
    if (!series.isInterrupted()) {
      campaign = campaign.endedAt(Instant.now());
      campaign.write(directory.json());
    }
    return campaign;
  }

  /** Ends the runs that are going on in order, and begins no other. */
  public void interrupt() {
    series.interrupt();
  }

  /** The runs that are made here. */
  private final class Cells implements RunSeries.Plan<Cell> {

    private final List<Cell> cells;
    private final Set<String> begun = new HashSet<>();
    private int at = -1;

    Cells(List<Cell> cells) {
      this.cells = cells;
      cells.stream().filter(cell -> cell.outcome() != null).map(Cell::name).forEach(begun::add);
    }

    /** Goes round: what seemed too long for the time that was left may fit after all. */
    @Override
    public Optional<Callable<Optional<Cell>>> next() {
      for (int tried = 0; tried < cells.size(); tried++) {
        at = (at + 1) % cells.size();
        Cell cell = cells.get(at);
        if (!begun.contains(cell.name()) && isTimeFor(cell)) {
          begun.add(cell.name());
          RunListener shown = listener.runBegins(at + 1, cells.size(), cell);
          return Optional.of(() -> run(cell, shown).map(cell::with));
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

  /** One run is made in any case; the others as long as they are likely to end in time. */
  private boolean isTimeFor(Cell cell) {
    Long budget = campaign.budgetNanos();
    if (budget == null) {
      return true;
    }
    long spent = 0;
    long spentOnSuch = 0;
    long expectedOfSuch = 0;
    for (Cell made : campaign.cells()) {
      RunOutcome outcome = made.outcome();
      if (outcome != null) {
        spent += outcome.durationNanos();
        boolean such = made.cluster().equals(cell.cluster());
        spentOnSuch += such ? outcome.durationNanos() : 0;
        expectedOfSuch += such ? made.expectedNanos() : 0;
      }
    }
    double slowness = expectedOfSuch == 0 ? 1 : (double) spentOnSuch / expectedOfSuch;
    return spent == 0 || spent + cell.expectedNanos() * slowness <= (double) budget * atOnce;
  }

  private Optional<RunOutcome> run(Cell cell, RunListener shown) throws IOException {
    Instant started = Instant.now();
    long startedNanos = System.nanoTime();
    Scenario scenario = scenario(cell);
    List<String> again = again(cell);
    ExitCode code;
    String why;
    String screen;
    try (Preparation preparation = Preparation.of(scenario, directory.runs(), again)) {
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
      // One defect must not cost the rest of the night.
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      code = ExitCode.INTERNAL_ERROR;
      why = "internal error in Faultline: " + e;
      screen = trace.toString();
    }
    long nanos = System.nanoTime() - startedNanos;
    return series.isInterrupted()
        ? Optional.empty()
        : Optional.of(RunOutcome.notJudged(code, why, screen, started, nanos));
  }

  /** Returns the scenario of {@code cell}; its name is the cell's. */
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
   * Returns the command that repeats {@code cell}. None if it needs files that are not below the
   * working directory: another machine does not have them at the same place.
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
