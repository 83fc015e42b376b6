package dev.faultline.harness.series;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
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
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Reproducer;
import dev.faultline.results.series.RunContext;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Executes the runs that a night adds to the planned ones. None of them becomes {@code latest}.
 *
 * @param night the directory to which those of failures are relative
 * @param results those of the replays so far, which the harms of one run share
 */
record Replays(
    Configurations configurations,
    Path night,
    Path runsDirectory,
    Workers workers,
    Map<Reproducer, List<Failure>> results) {

  /**
   * Executes {@code candidate}, which {@code run} describes. A real run is stored if it fails.
   *
   * @return its failures; empty if it was abandoned or could not start
   */
  Optional<List<Failure>> execute(
      Reproducer run, Supplier<Candidate> candidate, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    Optional<Path> out = Optional.of(runsDirectory).filter(_ -> !configurations.simulates(run));
    try (var _ = keepLatest()) {
      return new ExperimentRunner(out, workers, stop)
          .runOnce(candidate.get())
          .map(each -> failuresOf(each, run, each.stored().map(RunOutcome.Stored::report)));
    } catch (UserError _) {
      return Optional.empty(); // The build lacks a workload or a fault that the run had.
    }
  }

  /** Replays {@code failure}, and returns it with its new directory. */
  Optional<Failure> store(Failure failure) throws IOException {
    try (var _ = keepLatest();
        RunSetup setup = configurations.candidate(failure.reproducer()).prepare(runsDirectory)) {
      RunReport run =
          new RunSeries().execute(new Run(setup.request(), RunListener.SILENT), workers);
      return Optional.of(failure.storedIn(relativePath(run)));
    } catch (EnvironmentException _) {
      return Optional.empty(); // The finding is reported without a run.
    }
  }

  List<Failure> failuresOf(RunOutcome outcome, Reproducer run, Optional<RunReport> stored) {
    Scenario scenario = outcome.candidate().scenario();
    return Failure.allIn(
            RunContext.of(SystemNames.of(scenario), outcome.history(), outcome.results()),
            SystemNames.symptoms(scenario, outcome.results()),
            "",
            0,
            run,
            Failure.headlineOf(outcome.results()))
        .stream()
        .map(each -> each.storedIn(stored.map(this::relativePath).orElse(null)))
        .toList();
  }

  /** Returns an action that points {@code latest} to its present run again. */
  Closeable keepLatest() {
    Path previous = RunDirectory.resolvePointer(runsDirectory.resolve(RunDirectory.LATEST));
    return () -> {
      if (Files.isDirectory(previous) && !previous.endsWith(RunDirectory.LATEST)) {
        new RunDirectory(previous).makeLatest();
      }
    };
  }

  private String relativePath(RunReport run) {
    return night
        .toAbsolutePath()
        .normalize()
        .relativize(run.directory().path().toAbsolutePath().normalize())
        .toString();
  }
}
