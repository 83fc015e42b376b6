package dev.faultline.harness.run.health;

import dev.faultline.nemeses.NodeStatus;
import java.util.List;
import java.util.Optional;

/**
 * Distinguishes an overloaded cluster from a stuck one. Neither answers in time, but only the
 * overloaded one keeps applying the requests in its queues. Not thread-safe.
 */
final class Backlog {

  /** Fewer entries may be the system's own. */
  private static final int MIN_ENTRIES = 10;

  private long term = -1;
  private long firstPosition;
  private long lastPosition;

  /** Takes a poll into account. An election adds entries too, so it restarts the count. */
  void observe(List<NodeStatus> statuses) {
    Positions positions = Positions.of(statuses);
    if (positions.applied().isEmpty()) {
      return;
    }
    long highestTerm = statuses.stream().mapToLong(NodeStatus::term).max().orElseThrow();
    lastPosition = Math.max(lastPosition, positions.highestApplied());
    if (highestTerm > term) {
      term = highestTerm;
      firstPosition = Math.max(lastPosition, positions.target());
    }
  }

  /**
   * Describes the evidence of overload; empty if there is none.
   *
   * @param probes the number of probe writes since the first poll, whose entries prove no backlog
   */
  Optional<String> evidence(long probes) {
    long entries = lastPosition - firstPosition;
    return entries - probes < MIN_ENTRIES
        ? Optional.empty()
        : Optional.of(
            "the cluster applied %d entries meanwhile, so it may only be overloaded; lower --rate"
                .formatted(entries));
  }
}
