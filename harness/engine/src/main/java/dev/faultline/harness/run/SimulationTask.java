package dev.faultline.harness.run;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.setup.RunRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A simulated run of a hunt or an experiment, and what to keep of it.
 *
 * @param request its watch must be none, a {@link FaultSuppressor} or that of {@link
 *     Workers#withCoverage}, since others cannot be sent to a worker
 * @param shouldStore decides, on any thread, whether a run with a finding or a logged programming
 *     error is stored; empty if the run gets no directory
 * @param logs where a run without a directory leaves its nodes' logs
 */
public record SimulationTask(
    RunRequest request, Optional<Predicate<SimulatedRun>> shouldStore, Optional<Path> logs) {
  /** Returns a task that leaves no files. */
  public static SimulationTask unstored(RunRequest request) {
    return new SimulationTask(request, Optional.empty(), Optional.empty());
  }

  /**
   * Returns a task that stores its run if that has a finding or a logged programming error, and
   * passes {@code test}.
   */
  public static SimulationTask storedIf(RunRequest request, Predicate<SimulatedRun> test) {
    return new SimulationTask(request, Optional.of(test), Optional.empty());
  }

  /**
   * Executes the run in this JVM. {@code onDirectory} receives its directory before it starts, and
   * {@code beforeDeletion} is called if the run gives that directory up.
   */
  SimulationResult execute(
      CompletableFuture<?> cancellation, Consumer<Path> onDirectory, Runnable beforeDeletion)
      throws IOException, EnvironmentException {
    Optional<StorableRun> storable =
        shouldStore.isEmpty() ? Optional.empty() : Optional.of(new StorableRun(request));
    storable.flatMap(StorableRun::directory).ifPresent(onDirectory);
    try {
      Optional<SimulatedRun> run;
      if (storable.isPresent()) {
        run = storable.get().execute(cancellation, shouldStore.orElseThrow(), beforeDeletion);
      } else if (logs.isPresent()) {
        run = SimulatedRun.of(request, logs.get(), cancellation);
      } else {
        run = SimulatedRun.of(request, cancellation);
      }
      return run.isEmpty()
          ? new SimulationResult.Abandoned()
          : new SimulationResult.Checked(run.get(), storable.flatMap(StorableRun::directory));
    } catch (EnvironmentException e) {
      return new SimulationResult.Failed(e, storable.flatMap(StorableRun::directory));
    }
  }
}
