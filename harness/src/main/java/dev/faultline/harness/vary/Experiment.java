package dev.faultline.harness.vary;

import dev.faultline.harness.EnvironmentException;
import java.io.IOException;
import java.util.Optional;

/** Chooses variations of a run, and evaluates their outcomes. */
public interface Experiment<V extends Variation> {

  /** Returns the variation to run next; empty if the experiment is complete. */
  Optional<V> next();

  /**
   * Returns whether an INVALID run may be {@linkplain ExperimentRunner#store stored} later. If so,
   * the experiment must either store its outcome or {@linkplain RunOutcome#discard discard} it.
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
}
