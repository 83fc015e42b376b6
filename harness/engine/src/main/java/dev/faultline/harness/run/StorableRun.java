package dev.faultline.harness.run;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.interpreter.HistoryRecorder;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A simulated run of unmodified servers within a hunt or an experiment. If it finds a violation,
 * logs a programming error or has an unknown verdict, its results are stored as by {@link Run},
 * because repeating it would take just as long again. Otherwise its files are deleted.
 */
final class StorableRun {

  private final RunRequest request;
  private final RunStore store;
  private final RunDirectory directory;
  private boolean isDeleted;

  /**
   * Creates the run's directory.
   *
   * @throws EnvironmentException if results cannot be stored in the request's directory
   */
  StorableRun(RunRequest request) throws EnvironmentException {
    this.request = request;
    this.store = new RunStore(request, RunListener.SILENT);
    this.directory = store.directory();
  }

  /**
   * Returns the directory with the run's files; empty if they were deleted because the run was
   * valid, of no interest, or abandoned.
   */
  Optional<Path> directory() {
    return isDeleted ? Optional.empty() : Optional.of(directory.path());
  }

  /**
   * Executes the run.
   *
   * @param cancellation abandons the run when it completes
   * @param shouldStore whether a run that is not valid, or that logged a programming error, is
   *     stored
   * @param beforeDeletion called before the directory is deleted, after which another run may take
   *     its name
   * @return the finished run; empty if it was abandoned
   * @throws EnvironmentException if the cluster does not start; its logs are kept
   */
  Optional<SimulatedRun> execute(
      CompletableFuture<?> cancellation,
      Predicate<SimulatedRun> shouldStore,
      Runnable beforeDeletion)
      throws EnvironmentException, IOException {
    try (SimulatedData data = new SimulatedData()) {
      return execute(cancellation, shouldStore, beforeDeletion, data);
    } catch (EnvironmentException e) {
      new MaskedEvidence(directory).finish();
      throw e;
    }
  }

  private Optional<SimulatedRun> execute(
      CompletableFuture<?> cancellation,
      Predicate<SimulatedRun> shouldStore,
      Runnable beforeDeletion,
      SimulatedData data)
      throws EnvironmentException, IOException {
    SimulatedEnvironment environment =
        new SimulatedEnvironment(request, directory.logs(), cancellation).retaining(data);
    Optional<RunRecord> record = SimulatedRun.execute(request, environment, cancellation);
    Optional<SimulatedRun> run = record.map(checked -> SimulatedRun.of(checked, environment));
    if (run.isEmpty() || isUneventful(run.get()) || !shouldStore.test(run.get())) {
      beforeDeletion.run();
      isDeleted = true;
      FileTree.delete(directory.path());
    } else {
      writeHistoryAndMarkLatest(run.get().history());
      SitesFile.write(directory, run.get().sites());
      StallsFile.write(directory, environment.threadStalls(run.get().history()));
      var _ = store.store(record.orElseThrow(), data, false);
    }
    return run;
  }

  private static boolean isUneventful(SimulatedRun run) {
    return run.foundNothing() && LogsChecker.toleratedErrors(run.results()).isEmpty();
  }

  private void writeHistoryAndMarkLatest(History history) throws IOException {
    try (HistoryRecorder file = HistoryRecorder.create(directory.historyNdjson(), _ -> {})) {
      for (int i = 0; i < history.size(); i++) {
        file.record(history.event(i));
      }
    }
  }
}
