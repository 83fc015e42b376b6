package dev.faultline.harness.confirm;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunListener;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.RunSetup;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.results.FindingKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs variations of a failing run on two builds, and counts how often each fails. The builds take
 * turns, so that both have results when time runs out, and an unfixed bug shows early.
 */
public final class Confirmation {

  /** The number of runs of each build after which a refuted fix is not tested further. */
  private static final int RUNS_IF_REFUTED = 10;

  private final FindingKind finding;
  private final NearbyRuns nearby;
  private final Optional<Path> out;
  private final CompletableFuture<?> end;
  private final RunSeries series = new RunSeries();
  private @Nullable RunReport failure;

  /**
   * Creates a confirmation.
   *
   * @param out the directory in which the first failing run of the new build is stored; may be
   *     empty only if the runs are simulated
   * @param end abandons the run in progress, and ends the confirmation, when it completes
   */
  public Confirmation(
      FindingKind finding, NearbyRuns nearby, Optional<Path> out, CompletableFuture<?> end) {
    this.finding = finding;
    this.nearby = nearby;
    this.out = out;
    this.end = end;
    var unused = end.thenRun(series::interrupt);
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
    FailureRates rates = new FailureRates(before.map(unused -> Tally.EMPTY), Tally.EMPTY);
    while (!end.isDone()) {
      Tally old = rates.before().orElse(Tally.EMPTY);
      Tally changed = rates.after();
      boolean isRefuted = changed.failed() > 0;
      int limit = isRefuted ? Math.min(maxRuns, RUNS_IF_REFUTED) : maxRuns;
      boolean runsOld = rates.needsOldRuns() && old.runs() < limit;
      boolean runsNew = changed.passed() < rates.requiredPasses() && changed.runs() < limit;
      if (runsOld && (!runsNew || old.runs() < changed.runs())) {
        rates = new FailureRates(Optional.of(run(before.orElseThrow(), old, false)), changed);
      } else if (runsNew) {
        rates = new FailureRates(rates.before(), run(after, changed, true));
      } else {
        break;
      }
      progress.accept(rates);
    }
    return rates;
  }

  /** Returns the stored run in which the new build failed; empty if there is none. */
  public Optional<RunReport> failure() {
    return Optional.ofNullable(failure);
  }

  /** Executes the next variation on {@code build}, and adds it to {@code tally} if it finished. */
  private Tally run(GivenOptions build, Tally tally, boolean isNew)
      throws IOException, EnvironmentException {
    Scenario scenario =
        Scenario.resolve(build.overlaidWith(GivenOptions.ofOptions(nearby.options(tally.runs()))));
    try (RunSetup setup = RunSetup.of(scenario, out.orElse(Path.of("")), List.of())) {
      if (setup.request().simulator().isEmpty()) {
        RunReport report = series.execute(new Run(setup.request(), RunListener.SILENT));
        Tally counted = tally.plus(finding, report.verdict(), report.results());
        if (isNew && isBetterExample(tally, counted)) {
          keep(report);
        } else {
          delete(report);
        }
        return end.isDone() && !(report.verdict() instanceof Verdict.Invalid) ? tally : counted;
      }
      Optional<SimulatedRun> run = SimulatedRun.of(setup.request(), end);
      Tally counted =
          run.map(done -> tally.plus(finding, done.verdict(), done.results())).orElse(tally);
      if (isNew && out.isPresent() && isBetterExample(tally, counted)) {
        store(scenario);
      }
      return counted;
    } catch (EnvironmentException e) {
      // A build that never starts is a set-up error. One that rarely fails to is inconclusive.
      if (end.isDone()) {
        return tally;
      }
      if (tally.runs() == 0 || e instanceof Simulator.HangException) {
        throw e;
      }
      return tally.plus(finding, Verdict.unknown(e.what()), List.of());
    }
  }

  /**
   * Returns whether the last run is the first with the finding, or the first with any violation.
   */
  private static boolean isBetterExample(Tally without, Tally with) {
    return without.failed() == 0
        && (with.failed() > 0 || (without.violations().isEmpty() && !with.violations().isEmpty()));
  }

  /** Repeats a simulated run in order to store it. It needs a new driver to be the same run. */
  private void store(Scenario scenario) throws IOException, EnvironmentException {
    try (RunSetup setup = RunSetup.of(scenario, out.orElseThrow(), List.of())) {
      keep(new Run(setup.request(), RunListener.SILENT).execute());
    }
  }

  private void keep(RunReport report) throws IOException {
    if (failure != null) {
      delete(failure);
    }
    failure = report;
  }

  private static void delete(RunReport report) throws IOException {
    FileTree.delete(report.directory().path());
  }
}
