package dev.faultline.harness.vary;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.worker.WorkerLostException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Chooses variations of a run, and evaluates their outcomes. */
public interface Experiment<V extends Variation> {

  /** Returns the variation to run next; empty if the experiment is complete. */
  Optional<V> next();

  /**
   * Predicts up to {@code count} results of {@link #next}, beginning with the current one, so that
   * idle workers can execute them in advance. A wrong prediction wastes a run, but changes no
   * result.
   */
  default List<V> forecast(int count) {
    return List.of();
  }

  /**
   * Returns a lower bound on the number of runs that are still needed. The runner starts worker
   * processes only if that many runs justify their startup time.
   */
  default int minRemainingRuns() {
    return 0;
  }

  /**
   * Returns whether an INVALID run may be {@linkplain ExperimentRunner#store stored} later. If so,
   * the experiment must either store its outcome or {@linkplain RunOutcome#discard discard} it.
   *
   * <p>This is also called on other threads for runs that execute in advance. Once it has rejected
   * an outcome, it must not accept it later.
   */
  default boolean shouldRetain(V variation, RunOutcome outcome) {
    return false;
  }

  /** Receives the outcome of a run that was not abandoned. */
  void record(V variation, RunOutcome outcome) throws IOException;

  /** Handles a run that could not be executed. By default, that ends the experiment. */
  default void recordError(V variation, EnvironmentException error) throws EnvironmentException {
    throw error;
  }

  /** Handles a run that was lost with its worker. That has already been reported to the user. */
  default void recordLoss(V variation, WorkerLostException error) throws EnvironmentException {
    recordError(variation, error);
  }
}
