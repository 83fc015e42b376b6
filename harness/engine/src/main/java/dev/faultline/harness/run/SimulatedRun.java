package dev.faultline.harness.run;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.assertions.AssertionsChecker.BestGuidance;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.results.compare.RunMetric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The result of a simulated run that is executed synchronously and stores nothing; its history
 * stays in memory. {@link Run} can repeat the same run and store it.
 *
 * @param events the number of events that the simulator's scheduler has run
 * @param coveragePoints the hit count of each coverage point that the nodes declare, and of each
 *     assertion that should be reached in some run; 0 if it was not reached
 * @param coveragePairs for each pair of coverage points, the simulated time at which one first
 *     closely followed the other
 * @param closestApproaches for each numeric assertion, how close the programs came to its target,
 *     and when
 * @param metrics performance metrics, such as election times and message counts
 * @param sites the call sites that unmodified programs reached, the rarest first
 */
public record SimulatedRun(
    History history,
    List<CheckResult> results,
    Verdict verdict,
    long virtualNanos,
    long events,
    SortedMap<String, Long> coveragePoints,
    SortedMap<String, Long> coveragePairs,
    SortedMap<String, BestGuidance> closestApproaches,
    Map<RunMetric, Double> metrics,
    List<SiteCount> sites) {

  public SimulatedRun {
    results = List.copyOf(results);
  }

  /**
   * Returns whether the run is VALID, or is UNKNOWN only because it tested too little: a fault had
   * no effect, or too few operations succeeded. Such a run has nothing to investigate.
   */
  public boolean foundNothing() {
    RunProperties properties = RunProperties.of(results);
    // Load does not affect a simulation, so a failure of the machine needs the user's attention.

    return verdict instanceof Verdict.Valid
        || (properties.isReplaceable() && !properties.has(Cause.MACHINE));
  }

  /**
   * Executes {@code request}, which must specify a simulated cluster.
   *
   * @throws EnvironmentException if the cluster does not start
   */
  public static SimulatedRun of(RunRequest request) throws EnvironmentException, IOException {
    return of(request, new CompletableFuture<>()).orElseThrow();
  }

  /**
   * Executes {@code request} like {@link #of(RunRequest)}, but allows the run to be abandoned.
   *
   * @param cancellation abandons the run when it completes
   * @return the finished run; empty if it was abandoned
   */
  public static Optional<SimulatedRun> of(RunRequest request, CompletableFuture<?> cancellation)
      throws EnvironmentException, IOException {
    if (!request.simulatesPrograms()) {
      return of(request, Path.of(""), cancellation);
    }
    Path logs = Files.createTempDirectory("faultline-logs");
    try {
      return of(request, logs, cancellation);
    } finally {
      FileTree.delete(logs);
    }
  }

  /**
   * Like {@link #of(RunRequest, CompletableFuture)}, but leaves the logs of unmodified servers in
   * the directory {@code logs}.
   */
  public static Optional<SimulatedRun> of(
      RunRequest request, Path logs, CompletableFuture<?> cancellation)
      throws EnvironmentException, IOException {
    SimulatedEnvironment environment = new SimulatedEnvironment(request, logs, cancellation);
    return execute(request, environment, cancellation).map(run -> of(run, environment));
  }

  /** Adds the coverage and the metrics that the simulator has collected to {@code run}. */
  static SimulatedRun of(RunRecord run, SimulatedEnvironment environment) {
    History history = run.history();
    List<CheckResult> results = run.results();
    SortedMap<String, Long> coveragePoints = new TreeMap<>(environment.coveragePoints());
    SortedMap<String, Long> coveragePairs = new TreeMap<>(environment.coveragePairs());
    long beginNanos = environment.beginNanos(history);
    AssertionsChecker.firstReached(history)
        .forEach((message, nanos) -> coveragePairs.putIfAbsent(message, beginNanos + nanos));
    SortedMap<String, BestGuidance> closestApproaches = AssertionsChecker.bestGuidance(history);
    closestApproaches.replaceAll(
        (message, approach) -> new BestGuidance(approach.value(), beginNanos + approach.atNanos()));
    for (CheckResult result : results) {
      AssertionsChecker.reached(result)
          .forEach((message, wasReached) ->
              coveragePoints.merge(message, wasReached ? 1L : 0L, Long::sum));
    }
    return new SimulatedRun(
        history,
        results,
        run.verdict(),
        environment.scheduler().nowNanos(),
        environment.scheduler().executedTaskCount(),
        coveragePoints,
        coveragePairs,
        closestApproaches,
        environment.performanceMetrics(history),
        environment.callSites());
  }

  /** Executes a run whose history stays in memory. Returns empty if it was abandoned. */
  static Optional<RunRecord> execute(
      RunRequest request, SimulatedEnvironment environment, CompletableFuture<?> cancellation)
      throws EnvironmentException, IOException {
    HistoryBuilder history = new HistoryBuilder();
    return new RunExecutor(
            request, RunListener.SILENT, new Interruptions(), null, Optional.of(cancellation))
        .execute(
            environment,
            () -> history::append,
            () -> new Recording(history.build(), environment.logsOnDisk()));
  }
}
