package dev.faultline.harness.system;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.History;
import java.util.List;

/**
 * The finding that a story explains.
 *
 * @param invocations the history indexes of the invocations of the finding's operations, in order
 * @param offsetNanos the history time that corresponds to simulator time 0
 * @param endNanos the simulator time at which the finding was established
 */
public record StorySubject(
    History history, Finding finding, List<Integer> invocations, long offsetNanos, long endNanos) {

  public StorySubject {
    invocations = List.copyOf(invocations);
  }

  /** Returns the simulator time of the history's event at {@code index}. */
  public long simulatorNanos(int index) {
    return history.timeNanos(index) - offsetNanos;
  }
}
