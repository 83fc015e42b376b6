package dev.faultline.harness.run;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryFormatException;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.interpreter.HistoryRecorder;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.run.SimulatedRun.SimulatedEnvironment;
import dev.faultline.results.ExitCode;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.compare.MetricsCollector;
import dev.faultline.results.compare.RunFigure;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes one run, from the cleanup after earlier runs to the verdict.
 *
 * <p>{@link #execute} is called once and blocks. Meanwhile {@link #interrupt} may be called from
 * any thread. The cluster is stopped regardless of how {@code execute} ends.
 */
public final class Run {

  /** The version of Faultline, or "development" if the classes are not loaded from a jar. */
  public static final String VERSION =
      Optional.ofNullable(Run.class.getPackage().getImplementationVersion()).orElse("development");

  private final RunRequest request;
  private final RunListener listener;
  private final Interruptions interruptions = new Interruptions();
  private final @Nullable MetricsCollector metrics;
  private Function<History, Map<RunFigure, Double>> figures = unused -> Map.of();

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
      listener.phase("simulating");
      try {
        return PatchedJvmRun.execute(request, interruptions);
      } finally {
        listener.ended();
      }
    }
    try (SimulatedData data = new SimulatedData()) {
      return execute(data);
    }
  }

  private RunReport execute(SimulatedData data) throws EnvironmentException, IOException {
    Instant started = Instant.now();
    long startedNanos = System.nanoTime();
    RunFiles files = new RunFiles(request, listener);
    if (!isSimulated()) {
      files.sweep();
    }
    RunDirectory directory = files.createDirectory(started);
    listener.started(directory.path());
    ClusterPhase.Result seen;
    try (RunEnvironment environment =
        isSimulated()
            ? new SimulatedEnvironment(request, directory.logs()).retaining(data)
            : new LocalEnvironment(request, directory, interruptions)) {
      seen =
          environment.await(
              new ClusterPhase(
                      request,
                      environment,
                      () -> openHistory(directory),
                      listener,
                      interruptions,
                      metrics)
                  .carryOut());
      figures = environment::figures;
      SitesFile.write(directory, environment.callSites());
    } catch (EnvironmentException e) {
      data.copyTo(directory, listener); // The configuration files may explain a failed start.
      if (isSimulated()) {
        var unused = files.trimData(directory);
      }
      throw e;
    } finally {
      listener.ended();
    }
    List<String> complaints = ChaosSource.addTo(directory, request.scenario());
    RunReport report = judge(directory, started, startedNanos, seen, data);
    if (!complaints.isEmpty()) {
      report = report.with("chaos", String.join("; ", complaints));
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
  public Map<RunFigure, Double> figures(History history) {
    return figures.apply(history);
  }

  /** Checks the history in {@code directory} and stores the results there. */
  RunReport judge(
      RunDirectory directory,
      Instant started,
      long startedNanos,
      ClusterPhase.Result seen,
      SimulatedData data)
      throws IOException {
    RunFiles files = new RunFiles(request, listener);
    CheckerSuite checkers =
        new CheckerSuite(request.workload().checker(), request.scenario().checkTime());
    listener.phase("checking");
    History history = read(directory);
    List<CheckResult> results = checkers.check(new Recording(history, directory.logs()));
    listener.ended();
    Duration took = Duration.ofNanos(System.nanoTime() - startedNanos);
    Verdict verdict =
        CheckerSuite.verdict(results, history, seen.clientDefects(), interruptions.loss());
    boolean keepsSome = !(verdict instanceof Verdict.Valid) && !request.keepData();
    if (keepsSome || request.keepData()) {
      data.copyTo(directory, listener);
    }
    RunFacts facts =
        new RunFacts(
            request.scenario(),
            request.system().name(),
            Optional.of(request.links().word()),
            seen.systemVersion(),
            request.plan().kinds(),
            VERSION,
            started,
            took,
            seen.health(),
            request.again(),
            keepsSome ? files.trimData(directory) : Optional.empty(),
            seen.errorTable());
    ExitCode code =
        interruptions.isInterrupted() && !(verdict instanceof Verdict.Invalid)
            ? ExitCode.INTERRUPTED
            : ExitCode.of(verdict);
    RunReport report =
        DeterminismWarning.add(
            new RunReport(facts, directory, history, results, verdict, code),
            seen.nondeterminism());
    try {
      ProgramChecksums.of(request).write(directory);
      report.store();
    } catch (IOException e) {
      report =
          report.and(
              Verdict.unknown(FullDisk.named("the results cannot be written: " + e.getMessage())));
    }
    if (report.verdict() instanceof Verdict.Valid && !request.keepData()) {
      files.deleteData(directory);
    }
    return report;
  }

  private boolean isSimulated() {
    return request.scenario().cluster().kind() == ClusterKind.SIMULATED;
  }

  private Recorder openHistory(RunDirectory directory) throws IOException {
    HistoryRecorder history =
        HistoryRecorder.create(directory.historyNdjson(), interruptions::loseHistory);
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

  private History read(RunDirectory directory) throws IOException {
    try {
      return HistoryReader.read(directory.historyNdjson());
    } catch (HistoryFormatException e) {
      throw new IllegalStateException("cannot read back the history that this run wrote", e);
    }
  }
}
