package dev.faultline.harness.run;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.WorkerReply.Status;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.worker.CoordinatorConnection;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The main class of a worker process. It executes the jobs of a {@link RemoteRun}. */
final class WorkerMain {
  private final WorkerFiles files;
  private final FunctionCoverage functionCoverage = new FunctionCoverage();
  private Map<String, Boolean> reportedCoverage = Map.of();

  private WorkerMain(WorkerFiles files) {
    this.files = files;
  }

  /** Serves the coordinator. The only argument is the directory of the {@link WorkerFiles}. */
  @SuppressWarnings("CatchThrowable") // Even out of memory: the coordinator waits for an exit.
  public static void main(String[] arguments) {
    try {
      Locale.setDefault(Locale.ROOT); // As in the command that reproduces the run.
      HarnessLogging.configure();
      Path directory = Path.of(arguments[0]);
      new CoordinatorConnection(directory)
          .serve(new WorkerMain(new WorkerFiles(directory))::execute);
    } catch (Throwable e) {
      System.err.println(Throwables.getRootCause(e));
    } finally {
      System.exit(1);
    }
  }

  private void execute(CoordinatorConnection.Job control) throws IOException {
    WorkerJob job = files.readJob();
    WorkerReply reply;
    try (RunSetup setup = job.prepare()) {
      RunRequest request =
          job.recordsCoverage() ? job.request(setup).with(functionCoverage) : job.request(setup);
      reply =
          job.storage() == WorkerJob.Storage.ALWAYS
              ? runAndStore(request, control)
              : simulate(job, request, control);
    } catch (IOException | EnvironmentException | RuntimeException e) {
      Throwables.throwIfInstanceOf(Throwables.getRootCause(e), OutOfMemoryError.class);
      reply = withoutResult(Status.THREW, e);
    }
    files.writeReply(reply);
  }

  private WorkerReply runAndStore(RunRequest request, CoordinatorConnection.Job control)
      throws IOException, EnvironmentException {
    Run run = new Run(request, RunListener.SILENT);
    var _ = control.cancellation().thenRun(run::interrupt);
    files.writeRunDirectory(run.execute().directory().path());
    return new WorkerReply(WorkerFiles.VERSION, Status.CHECKED, null, Map.of());
  }

  private WorkerReply simulate(WorkerJob job, RunRequest request, CoordinatorConnection.Job control)
      throws IOException, EnvironmentException {
    SimulationTask task =
        job.storage() == WorkerJob.Storage.NEVER
            ? new SimulationTask(
                request, Optional.empty(), Optional.ofNullable(job.logs()).map(Path::of))
            : SimulationTask.storedIf(
                request,
                run -> {
                  files.writeRun(run);
                  return control.shouldStore();
                });
    return switch (task.execute(
        control.cancellation(), files::writeRunDirectory, files::forgetRunDirectory)) {
      case SimulationResult.Checked checked -> {
        files.writeRun(checked.run());
        yield new WorkerReply(WorkerFiles.VERSION, Status.CHECKED, null, newCoverage());
      }
      case SimulationResult.Failed failed -> withoutResult(Status.FAILED, failed.cause());
      case SimulationResult.Abandoned() -> withoutResult(Status.ABANDONED, null);
    };
  }

  private static WorkerReply withoutResult(Status status, @Nullable Exception error) {
    return new WorkerReply(
        WorkerFiles.VERSION,
        status,
        error == null ? null : WorkerReply.RemoteError.of(error),
        Map.of());
  }

  private Map<String, Boolean> newCoverage() {
    Map<String, Boolean> earlier = reportedCoverage;
    reportedCoverage = PatchedJvm.find().orElseThrow().methodCoverage();
    Map<String, Boolean> changes = new TreeMap<>(functionCoverage.takeChanges());
    changes.putAll(
        Maps.filterEntries(reportedCoverage, method -> !earlier.entrySet().contains(method)));
    return changes;
  }
}
