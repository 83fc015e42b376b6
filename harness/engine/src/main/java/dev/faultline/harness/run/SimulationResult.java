package dev.faultline.harness.run;

import dev.faultline.harness.EnvironmentException;
import java.nio.file.Path;
import java.util.Optional;

/** How a {@link SimulationTask} ended. */
public sealed interface SimulationResult {
  /** Returns the run's directory, which the caller now owns; empty if it has none. */
  Optional<Path> directory();

  /** The run was checked. If it has a directory, that holds its results. */
  record Checked(SimulatedRun run, Optional<Path> directory) implements SimulationResult {}

  /** The cluster did not start, or the worker process died. A directory holds the nodes' logs. */
  record Failed(EnvironmentException cause, Optional<Path> directory) implements SimulationResult {}

  /** The run was cancelled. */
  record Abandoned() implements SimulationResult {
    @Override
    public Optional<Path> directory() {
      return Optional.empty();
    }
  }
}
