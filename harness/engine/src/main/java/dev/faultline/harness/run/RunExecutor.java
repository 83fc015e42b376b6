package dev.faultline.harness.run;

import com.google.common.base.Throwables;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.StuckRunException;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.ClusterPhase;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RunEnvironment;
import dev.faultline.harness.run.report.CheckerSuite;
import dev.faultline.harness.run.report.ExecutionCheck;
import dev.faultline.harness.run.report.ExecutionFacts;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.results.compare.MetricsCollector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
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

  private static final String STACKS_FILE = "stacks.txt";
  private static final Duration CHECK_TIME_AFTER_INTERRUPT = Duration.ofSeconds(2);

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
    ClusterPhase cluster =
        new ClusterPhase(request, environment, recorder, listener, interruptions, metrics);
    try (environment;
        var _ = new LogLimiter(environment.logDirectory())) {
      if (environment.awaitUnlessAbandoned(cluster.execute(), interruptions).isEmpty()) {
        return Optional.empty();
      }
    } catch (StuckRunException e) {
      // A stuck run ends where it is: its history so far is checked, and its stacks are stored.
      Optional<Path> logs = environment.logDirectory();
      if (logs.isPresent()) {
        Files.writeString(Files.createDirectories(logs.get()).resolve(STACKS_FILE), e.stacks());
      }
      interruptions.abort(Cause.UNFINISHED, e.what() + "; the stacks are in logs/" + STACKS_FILE);
      cluster.closeHistoryOfStuckRun();
    } finally {
      listener.ended();
    }
    listener.phase("checking");
    Recording recording = source.read();
    ExecutionFacts facts = cluster.facts();
    Optional<List<CheckResult>> checked = checkUnlessCancelled(recording, facts.check());
    listener.ended();
    return checked.map(results ->
        new RunRecord(
            recording.history(), results, facts, cluster.systemVersion(), cluster.hostFiles()));
  }

  private Optional<List<CheckResult>> checkUnlessCancelled(
      Recording recording, ExecutionCheck execution) {
    Checker checker = request.workload().checker();
    // A hunt already executes one run per core, so more threads would only add overhead.
    CheckerSuite checkers =
        CheckerSuite.of(
            cancellation.isPresent() && checker instanceof LinearizabilityChecker search
                ? search.withThreads(1)
                : checker,
            request.scenario());
    CompletableFuture<List<CheckResult>> results =
        CompletableFuture.supplyAsync(
            () -> checkers.check(recording, execution),
            task -> Thread.ofPlatform().daemon().name("checking").start(task));
    CompletableFuture<?> stop =
        cancellation.orElseGet(() ->
            interruptions
                .interrupted()
                .handleAsync(
                    (_, _) -> true,
                    CompletableFuture.delayedExecutor(
                        CHECK_TIME_AFTER_INTERRUPT.toMillis(), TimeUnit.MILLISECONDS)));
    CompletableFuture.anyOf(results.exceptionally(_ -> List.of()), stop).join();
    if (results.isDone()) {
      try {
        return Optional.of(results.join());
      } catch (CompletionException e) {
        Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
        throw e;
      }
    }
    // The result of an interrupted run is still stored, so that 'analyze' can finish the check.
    return cancellation.isPresent()
        ? Optional.empty()
        : Optional.of(
            new CheckerSuite(checkers.workloadChecker(), checkers.generalCheckers(), Duration.ZERO)
                .check(recording, execution));
  }
}
