package dev.faultline.harness.run.events;

import dev.faultline.checkers.OutcomeCounts;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Receives the progress of a run for display. It is called from several threads, but never
 * concurrently. Implementations must return quickly and must not throw.
 *
 * <p>All methods do nothing by default.
 */
public interface RunListener {

  RunListener SILENT = new RunListener() {};

  /** Called when the run starts. All of its files are stored in {@code directory}. */
  default void started(Path directory) {}

  /** Called when a new phase begins, such as {@code starting 5 nodes}. */
  default void phase(String description) {}

  /** Called for an event that users should see, such as the start of a fault or a leader change. */
  default void event(Duration sinceStart, String description) {}

  /** Called a few times per second with the current status of the run. */
  default void progress(Progress progress) {}

  /** Called when the progress display is to be cleared. May be called more than once per run. */
  default void ended() {}

  /**
   * A snapshot of a run's progress.
   *
   * @param sinceStart how long the clients have been running
   * @param planned how long they are planned to run
   * @param operations the number of completed operations by outcome
   * @param activeFaults the active faults, for display; empty if there are none
   * @param leader the most recently observed leader and its term, for display
   */
  record Progress(
      Duration sinceStart,
      Duration planned,
      OutcomeCounts operations,
      String activeFaults,
      String leader) {}
}
