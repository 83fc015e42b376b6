package dev.faultline.harness.run;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.ClusterPhase;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RunEnvironment;
import dev.faultline.harness.run.report.CheckerSuite;
import dev.faultline.harness.run.report.EnvironmentLimits;
import dev.faultline.harness.run.report.ExecutionCheck;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.results.compare.MetricsCollector;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes and checks a run. Every command gets its verdicts from here; {@link Run}, {@link
 * SimulatedRun} and {@link StorableRun} differ only in what they store.
 *
 * @param cancellation abandons the check when it completes; empty if every run is to be checked
 */
record RunExecutor(
    RunRequest request,
    RunListener listener,
    Interruptions interruptions,
    @Nullable MetricsCollector metrics,
    Optional<CompletableFuture<?>> cancellation) {

  /** Supplies the history and the logs, once the cluster has stopped. */
  interface RecordingSource {
    Recording read() throws IOException;
  }

  /**
   * Executes the run in {@code environment}, and closes that.
   *
   * @param recorder opens the history, just before the clients start
   * @return empty if the run was abandoned
   * @throws EnvironmentException if the cluster does not start
   */
  Optional<RunRecord> execute(
      RunEnvironment environment, Callable<Recorder> recorder, RecordingSource source)
      throws EnvironmentException, IOException {
    Optional<ClusterPhase.Result> cluster;
    try (environment) {
      cluster =
          environment.awaitUnlessAbandoned(
              new ClusterPhase(request, environment, recorder, listener, interruptions, metrics)
                  .execute());
    } finally {
      listener.ended();
    }
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    listener.phase("checking");
    Recording recording = source.read();
    Optional<List<CheckResult>> checked =
        checkUnlessCancelled(
            recording,
            new ExecutionCheck(
                interruptions.failure(),
                cluster.get().health().overloaded(),
                EnvironmentLimits.of(request, cluster.get().ignoredFeatures())));
    listener.ended();
    History history = recording.history();
    return checked.map(results -> new RunRecord(history, results, cluster.get()));
  }

  private Optional<List<CheckResult>> checkUnlessCancelled(
      Recording recording, ExecutionCheck execution) {
    Checker checker = request.workload().checker();
    if (cancellation.isEmpty()) {
      return Optional.of(CheckerSuite.of(checker, request.scenario()).check(recording, execution));
    }
    // A hunt already executes one run per core, so more threads would only add overhead.
    CheckerSuite checkers =
        CheckerSuite.of(
            checker instanceof LinearizabilityChecker search ? search.withThreads(1) : checker,
            request.scenario());
    CompletableFuture<List<CheckResult>> results =
        CompletableFuture.supplyAsync(
            () -> checkers.check(recording, execution),
            task -> Thread.ofPlatform().daemon().name("checking").start(task));
    CompletableFuture.anyOf(results, cancellation.get()).join();
    return results.isDone() ? Optional.of(results.join()) : Optional.empty();
  }
}
