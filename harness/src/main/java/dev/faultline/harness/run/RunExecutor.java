package dev.faultline.harness.run;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.ClusterPhase;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RunEnvironment;
import dev.faultline.harness.run.report.CheckerSuite;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.results.compare.MetricsCollector;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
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

  /** On an overloaded machine, a fault counts only if the system served this recently. */
  private static final Duration RECENT_SERVICE_WINDOW = Duration.ofSeconds(5);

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
    Optional<List<CheckResult>> checked = checkUnlessCancelled(recording);
    listener.ended();
    History history = recording.history();
    return checked.map(results ->
        new RunRecord(history, results, verdict(results, history, cluster.get()), cluster.get()));
  }

  private Optional<List<CheckResult>> checkUnlessCancelled(Recording recording) {
    Checker checker = request.workload().checker();
    if (cancellation.isEmpty()) {
      return Optional.of(CheckerSuite.of(checker, request.scenario()).check(recording));
    }
    // A hunt already executes one run per core, so more threads would only add overhead.
    CheckerSuite checkers =
        CheckerSuite.of(
            checker instanceof LinearizabilityChecker search ? search.withThreads(1) : checker,
            request.scenario());
    CompletableFuture<List<CheckResult>> results =
        CompletableFuture.supplyAsync(
            () -> checkers.check(recording),
            task -> Thread.ofPlatform().daemon().name("checking").start(task));
    CompletableFuture.anyOf(results, cancellation.get()).join();
    return results.isDone() ? Optional.of(results.join()) : Optional.empty();
  }

  private Verdict verdict(List<CheckResult> results, History history, ClusterPhase.Result cluster) {
    Verdict verdict =
        CheckerSuite.verdict(
            results, history, cluster.clientDefects(), interruptions.infrastructureFailure());
    // Test commands may take any time, so a period without a success means nothing.
    return cluster.health().overloaded() && !request.workload().needs().isEmpty()
        ? verdict.and(servedDuringFaults(history))
        : verdict;
  }

  /** Returns UNKNOWN if all faults of one kind hit a system that had already stopped serving. */
  static Verdict servedDuringFaults(History history) {
    NavigableSet<Long> successes = new TreeSet<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0 && history.type(i) == EventType.OK) {
        successes.add(history.timeNanos(i));
      }
    }
    Map<String, Boolean> served = new LinkedHashMap<>();
    for (FaultWindow fault : FaultWindows.of(history).windows()) {
      Long next = successes.ceiling(fault.startNanos() - RECENT_SERVICE_WINDOW.toNanos());
      served.merge(
          fault.fault(),
          next != null && (!fault.isStopped() || next <= fault.stopNanos()),
          Boolean::logicalOr);
    }
    served.values().removeIf(wasServed -> wasServed);
    return served.isEmpty()
        ? Verdict.valid()
        : Verdict.unknown(
            "no operation succeeded during or shortly before these faults: "
                + String.join(", ", served.keySet()));
  }
}
