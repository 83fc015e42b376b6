package dev.faultline.harness.run;

import dev.faultline.checkers.Recording;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryFormatException;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.interpreter.HistoryRecorder;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.run.events.ChaosSource;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RunEnvironment;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.worker.WorkerProcess;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.compare.MetricsCollector;
import dev.faultline.results.compare.RunMetric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A run that is stored in a directory, from the cleanup after earlier runs to the report.
 *
 * <p>{@link #execute} is called once and blocks. Meanwhile {@link #interrupt} may be called from
 * any thread. The cluster is stopped regardless of how {@code execute} ends.
 */
public final class Run {

  private final RunRequest request;
  private final RunListener listener;
  private final Interruptions interruptions = new Interruptions();
  private final @Nullable MetricsCollector metrics;
  private Function<History, Map<RunMetric, Double>> performanceMetrics = _ -> Map.of();

  public Run(RunRequest request, RunListener listener) {
    this(request, listener, null);
  }

  public Run(RunRequest request, RunListener listener, @Nullable MetricsCollector metrics) {
    this.request = request;
    this.listener = listener;
    this.metrics = metrics;
  }

  /**
   * Executes the run and returns its report.
   *
   * @throws EnvironmentException if the run could not be started
   * @throws IOException if its history cannot be read
   */
  public RunReport execute() throws EnvironmentException, IOException {
    if (request.needsPatchedJvm()) {
      try (Workers worker = Workers.single()) {
        return execute(worker);
      }
    }
    return executeInThisJvm();
  }

  /** Like {@link #execute()}, but shares {@code workers} with other runs, which may overlap. */
  RunReport execute(Workers workers) throws EnvironmentException, IOException {
    if (!request.simulatesPrograms()) {
      return executeInThisJvm();
    }
    return workers.inOwnJvm(
        request, lease -> lease.isLocal() ? executeInThisJvm() : executeIn(lease.process()));
  }

  private RunReport executeIn(WorkerProcess worker) throws EnvironmentException, IOException {
    listener.phase("simulating");
    try {
      return new RemoteRun(worker).execute(request, interruptions.interrupted());
    } finally {
      listener.ended();
    }
  }

  private RunReport executeInThisJvm() throws EnvironmentException, IOException {
    try (SimulatedData data = new SimulatedData()) {
      return execute(data);
    }
  }

  private RunReport execute(SimulatedData data) throws EnvironmentException, IOException {

    RunFiles files = new RunFiles(request, listener);
    if (!isSimulated()) {
      files.cleanUpAfterKilledRuns();
    }
    RunStore store = new RunStore(request, listener);
    RunDirectory directory = store.directory();
    listener.started(directory.path());
    List<String> chaosWarnings = new ArrayList<>();
    RunRecord run;
    try {
      RunEnvironment environment =
          isSimulated()
              ? new SimulatedEnvironment(request, directory.logs()).retaining(data)
              : new LocalEnvironment(request, directory, interruptions);
      RunExecutor.RecordingSource recording =
          () -> {
            chaosWarnings.addAll(ChaosSource.addTo(directory, request.scenario()));
            return new Recording(readHistory(directory), directory.logs());
          };
      run =
          new RunExecutor(request, listener, interruptions, metrics, Optional.empty())
              .execute(environment, () -> openHistoryAndMarkLatest(directory), recording)
              .orElseThrow();
      performanceMetrics = environment::performanceMetrics;
      SitesFile.write(directory, environment.callSites());
      StallsFile.write(directory, environment.threadStalls(run.history()));
    } catch (EnvironmentException e) {
      data.copyTo(directory, listener); // The configuration files may explain a failed start.
      if (isSimulated()) {
        var _ = files.trimData(directory, /* isReproducible= */ false);
      }
      new MaskedEvidence(directory).finish(true, request.keepData()).ifPresent(listener::phase);
      throw e;
    }
    RunReport report = store.store(run, data, interruptions.isInterrupted());
    if (!chaosWarnings.isEmpty()) {
      report = report.withWarning("chaos", String.join("; ", chaosWarnings));
      report.store();
    }
    return report;
  }

  /**
   * Returns the run's performance metrics, such as election times and message counts. Empty unless
   * the run was simulated.
   *
   * @param history the history that this run recorded
   */
  public Map<RunMetric, Double> performanceMetrics(History history) {
    return performanceMetrics.apply(history);
  }

  private boolean isSimulated() {
    return request.scenario().cluster().kind() == ClusterKind.SIMULATED;
  }

  private Recorder openHistoryAndMarkLatest(RunDirectory directory) throws IOException {
    HistoryRecorder history =
        HistoryRecorder.create(directory.historyNdjson(), interruptions::abortOnHistoryError);
    directory.makeLatest();
    return history;
  }

  /**
   * Stops the run early but cleanly: faults are healed, the cluster is stopped, and the history so
   * far is checked.
   */
  public void interrupt() {
    interruptions.interrupt();
  }

  private History readHistory(RunDirectory directory) throws IOException {
    try {
      return HistoryReader.read(directory.historyNdjson());
    } catch (HistoryFormatException e) {
      throw new IllegalStateException("cannot read back the history that this run wrote", e);
    }
  }
}
