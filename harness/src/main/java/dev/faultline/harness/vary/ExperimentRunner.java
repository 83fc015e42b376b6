package dev.faultline.harness.vary;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.StorableRun;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.results.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Executes the runs of experiments.
 *
 * <p>Real runs cannot be repeated, and simulations of unmodified programs are too slow to repeat
 * after the time limit. Both therefore write a directory, which is deleted unless the experiment
 * keeps the run. An in-process simulation is repeated when it is to be stored.
 */
public final class ExperimentRunner {

  private final Optional<Path> out;
  private final CompletableFuture<?> cancellation;
  private final RunSeries series = new RunSeries();

  /**
   * Creates a runner.
   *
   * @param out the parent of run directories; may be empty if all runs are simulated, and none is
   *     stored
   * @param cancellation abandons the run in progress, and ends every experiment, when it completes
   */
  public ExperimentRunner(Optional<Path> out, CompletableFuture<?> cancellation) {
    this.out = out;
    this.cancellation = cancellation;
    var unused = cancellation.thenRun(series::interrupt);
  }

  /** Runs {@code experiment}, and returns whether it was completed in time. */
  public <V extends Variation> boolean run(Experiment<V> experiment)
      throws IOException, EnvironmentException {
    for (Optional<V> next = experiment.next(); next.isPresent(); next = experiment.next()) {
      if (cancellation.isDone()) {
        return false;
      }
      V variation = next.get();
      Path logs = Files.createTempDirectory("faultline-logs");
      try {
        Optional<RunOutcome> outcome =
            execute(
                variation,
                logs,
                run ->
                    run.verdict() instanceof Verdict.Invalid
                        && experiment.shouldRetain(variation, run));
        if (outcome.isEmpty()) {
          return false;
        }
        experiment.record(variation, outcome.get());
      } catch (EnvironmentException e) {
        if (cancellation.isDone()) {
          return false; // The nodes were interrupted while they started.
        }
        experiment.recordError(variation, e);
      } finally {
        FileTree.delete(logs);
      }
    }
    return true;
  }

  /** Returns empty if the run was abandoned. */
  private Optional<RunOutcome> execute(
      Variation variation, Path logs, Predicate<RunOutcome> shouldRetain)
      throws IOException, EnvironmentException {
    Candidate candidate = variation.nextRun();
    try (RunSetup setup = candidate.prepare(out.orElse(Path.of("")))) {
      RunRequest request = setup.request();
      if (request.simulator().isEmpty()) {
        return runOnCluster(candidate, request, shouldRetain);
      }
      if (request.simulatesPrograms() && out.isPresent()) {
        return simulateInDirectory(candidate, request, shouldRetain);
      }
      return SimulatedRun.of(request.with(variation.watch()), logs, cancellation)
          .map(run ->
              RunOutcome.of(candidate, run, out.isEmpty() ? Optional.of(logs) : Optional.empty()));
    }
  }

  private Optional<RunOutcome> runOnCluster(
      Candidate candidate, RunRequest request, Predicate<RunOutcome> shouldRetain)
      throws IOException, EnvironmentException {
    RunReport report = series.execute(new Run(request, RunListener.SILENT));
    RunOutcome outcome = RunOutcome.of(candidate, report);
    if (shouldRetain.test(outcome)) {
      return Optional.of(outcome.storedAs(report, new NodeEventCollector()));
    }
    FileTree.delete(report.directory().path());
    return report.exitCode() == ExitCode.INTERRUPTED ? Optional.empty() : Optional.of(outcome);
  }

  private Optional<RunOutcome> simulateInDirectory(
      Candidate candidate, RunRequest request, Predicate<RunOutcome> shouldRetain)
      throws IOException, EnvironmentException {
    NodeEventCollector nodeEvents = NodeEventCollector.of(request);
    StorableRun storable = new StorableRun(request.with(nodeEvents));
    try {
      return storable
          .execute(
              cancellation,
              run -> shouldRetain.test(RunOutcome.of(candidate, run, Optional.empty())))
          .map(run -> RunOutcome.of(candidate, run, Optional.empty()))
          .map(
              run -> storable.report().map(report -> run.storedAs(report, nodeEvents)).orElse(run));
    } finally {
      if (storable.report().isEmpty() && storable.directory().isPresent()) {
        FileTree.delete(storable.directory().get());
      }
    }
  }

  /** Stores a run that an experiment has kept, and makes it the latest. */
  public RunOutcome.Stored store(RunOutcome outcome) throws IOException, EnvironmentException {
    if (outcome.stored().isPresent()) {
      outcome.stored().get().report().directory().makeLatest();
      return outcome.stored().get();
    }
    try (RunSetup setup = outcome.candidate().prepare(out.orElseThrow())) {
      NodeEventCollector nodeEvents = NodeEventCollector.of(setup.request());
      return RunOutcome.Stored.of(
          new Run(setup.request().with(nodeEvents), RunListener.SILENT).execute(), nodeEvents);
    }
  }
}
