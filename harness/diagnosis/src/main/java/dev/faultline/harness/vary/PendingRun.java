package dev.faultline.harness.vary;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.SimulationResult;
import dev.faultline.harness.run.SimulationTask;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.results.ExitCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One run of an experiment, from its start until the experiment takes its outcome. */
final class PendingRun implements Closeable {
  private final Candidate candidate;
  private final NodeWatch watch;
  private final Optional<Path> out;
  private final Predicate<RunOutcome> shouldRetain;
  private final Workers workers;
  private final Path logs;
  private final CompletableFuture<Boolean> discarded = new CompletableFuture<>();
  private final CompletableFuture<?> cancellation;
  private final FutureTask<Optional<RunOutcome>> task = new FutureTask<>(this::execute);
  private @Nullable Thread thread;

  /** The run's directory, unless the experiment has taken it over. */
  private Optional<Path> directory = Optional.empty();

  private Optional<EnvironmentException> failure = Optional.empty();
  private long elapsedNanos;

  PendingRun(
      Candidate candidate,
      NodeWatch watch,
      Optional<Path> out,
      Predicate<RunOutcome> shouldRetain,
      Workers workers,
      CompletableFuture<?> stopSignal)
      throws IOException {
    this.candidate = candidate;
    this.watch = watch;

    this.out = out;
    this.shouldRetain = shouldRetain;
    this.workers = workers;
    this.logs = Files.createTempDirectory("faultline-logs");
    this.cancellation = CompletableFuture.anyOf(stopSignal, discarded);
  }

  /** Starts the run on another thread, unless that has been done. */
  void startInBackground() {
    if (thread == null) {
      thread = Thread.ofPlatform().daemon().name("experiment").start(task);
    }
  }

  /**
   * Waits for the run, or executes it if it has not started. The caller owns the directory of a
   * retained outcome.
   *
   * @return empty if the run was abandoned, or has a {@link #failure}
   */
  Optional<RunOutcome> take() throws IOException, EnvironmentException {
    task.run();
    Optional<RunOutcome> outcome = RunSeries.result(task);
    if (directory.isEmpty() || outcome.filter(shouldRetain).isEmpty()) {
      return outcome;
    }
    RunReport report =
        Reanalysis.asStored(directory.get(), candidate.scenario().withPlan(candidate.plan()));
    directory = Optional.empty();
    // Only in-process simulations report node events, and they have no directory yet.
    return Optional.of(outcome.get().storedAs(report, new NodeEventCollector()));
  }

  /** Returns why a run that was taken could not be executed. */
  Optional<EnvironmentException> failure() {
    return failure;
  }

  long elapsedNanos() {
    return elapsedNanos;
  }

  private Optional<RunOutcome> execute() throws IOException, EnvironmentException {
    long startNanos = System.nanoTime();
    try (RunSetup setup = candidate.prepare(out.orElse(Path.of("")))) {
      RunRequest request = setup.request();
      return request.simulator().isEmpty() ? runOnCluster(request) : simulate(request);
    } finally {
      elapsedNanos = System.nanoTime() - startNanos;
    }
  }

  private Optional<RunOutcome> runOnCluster(RunRequest request) throws IOException {
    Run run = new Run(request, RunListener.SILENT);
    CompletableFuture<?> interruption = cancellation.thenRun(run::interrupt);
    try {
      RunReport report = run.execute();
      directory = Optional.of(report.directory().path());
      return report.exitCode() == ExitCode.INTERRUPTED
          ? Optional.empty()
          : Optional.of(RunOutcome.of(candidate, report));
    } catch (EnvironmentException e) {
      failure = Optional.of(e);
      return Optional.empty();
    } finally {
      interruption.cancel(false);
    }
  }

  private Optional<RunOutcome> simulate(RunRequest request)
      throws IOException, EnvironmentException {
    SimulationResult result =
        workers.simulate(
            request.simulatesPrograms() && out.isPresent()
                ? SimulationTask.storedIf(
                    request, run -> !run.foundNothing() && shouldRetain.test(outcome(run)))
                : new SimulationTask(request.with(watch), Optional.empty(), Optional.of(logs)),
            cancellation);
    directory = result.directory();
    if (result instanceof SimulationResult.Failed failed) {
      failure = Optional.of(failed.cause());
    }
    return result instanceof SimulationResult.Checked checked
        ? Optional.of(outcome(checked.run()))
        : Optional.empty();
  }

  private RunOutcome outcome(SimulatedRun run) {
    return RunOutcome.of(candidate, run, out.isEmpty() ? Optional.of(logs) : Optional.empty());
  }

  /** Abandons the run without waiting for it. */
  void cancel() {
    discarded.complete(true);
  }

  /** Abandons the run if it is in progress, and deletes the files that were not taken. */
  @Override
  public void close() throws IOException {
    cancel();
    if (thread != null) {
      Uninterruptibles.joinUninterruptibly(thread);
    }
    FileTree.delete(logs);
    if (directory.isPresent()) {
      FileTree.delete(directory.get());
    }
  }
}
