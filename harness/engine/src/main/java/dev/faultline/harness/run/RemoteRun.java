package dev.faultline.harness.run;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.run.worker.WorkerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Has a worker process execute one run, and reads its results. */
final class RemoteRun {
  private final WorkerProcess worker;
  private final WorkerFiles files;
  private @Nullable SimulatedRun run;

  RemoteRun(WorkerProcess worker) {
    this.worker = worker;
    this.files = new WorkerFiles(worker.directory());
  }

  /** The equivalent of {@link Run#execute}, which {@code interruption} interrupts. */
  RunReport execute(RunRequest request, CompletableFuture<?> interruption)
      throws IOException, EnvironmentException {
    files.writeJob(WorkerJob.of(request, WorkerJob.Storage.ALWAYS, Optional.empty()));
    if (!worker.execute(() -> true, interruption)) {
      throw new EnvironmentException("the run was interrupted", "Run it again.");
    }
    WorkerReply.RemoteError error = files.readReply().error();
    if (error != null) {
      throw error.restore();
    }
    return Reanalysis.asStored(files.readRunDirectory().orElseThrow(), request.scenario());
  }

  /** The equivalent of {@link SimulationTask#execute}. Adds to {@code methodCoverage}. */
  SimulationResult simulate(
      SimulationTask task, CompletableFuture<?> cancellation, Map<String, Boolean> methodCoverage)
      throws IOException, EnvironmentException {
    boolean hasDirectory = task.shouldStore().isPresent();
    files.writeJob(
        WorkerJob.of(
            task.request(),
            hasDirectory ? WorkerJob.Storage.ON_REQUEST : WorkerJob.Storage.NEVER,
            task.logs()));
    try {
      // A cancelled worker may have discarded a run that it was asked to store.
      if (!worker.execute(() -> task.shouldStore().orElseThrow().test(run()), cancellation)
          || cancellation.isDone()) {
        return abandon();
      }
    } catch (WorkerLostException e) {
      Optional<Path> directory = files.readRunDirectory();
      if (hasDirectory && directory.isEmpty()) {
        directory = new StorableRun(task.request()).directory(); // It records the lost scenario.
      }
      return new SimulationResult.Failed(e, directory);
    }
    WorkerReply reply = files.readReply();
    reply
        .methodCoverage()
        .forEach((method, ran) -> methodCoverage.merge(method, ran, Boolean::logicalOr));
    return switch (reply.status()) {
      case CHECKED -> new SimulationResult.Checked(run(), files.readRunDirectory());
      case FAILED ->
          new SimulationResult.Failed(
              Objects.requireNonNull(reply.error()).restore(), files.readRunDirectory());
      case ABANDONED -> abandon();
      case THREW -> throw Objects.requireNonNull(reply.error()).restore();
    };
  }

  private SimulatedRun run() throws IOException {
    if (run == null) {
      run = files.readRun();
    }
    return run;
  }

  private SimulationResult abandon() throws IOException {
    Optional<Path> directory = files.readRunDirectory();
    if (directory.isPresent()) {
      FileTree.delete(directory.get());
    }
    return new SimulationResult.Abandoned();
  }
}
