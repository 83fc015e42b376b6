package dev.faultline.harness.run.health;

import dev.faultline.checkers.replicas.ReplicaLag;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Tracks for how long each node has reported the same position while others advanced. */
final class LagTracker {
  /** A follower may learn of a commit only with the next write or heartbeat. */
  private static final int MIN_MISSED_ADVANCES = 3;

  /** A node's position, with the time and the value of {@link #advances} when it got there. */
  private record Arrival(String node, long position, long timeNanos, long advances) {}

  private final Map<String, Arrival> arrivals = new LinkedHashMap<>();
  private long highest;

  /** The number of polls in which the highest position rose. */
  private long advances;

  /** Takes a poll into account. A node that did not answer starts afresh. */
  void observe(Positions positions, long nowNanos) {
    if (positions.highestApplied() > highest) {
      highest = positions.highestApplied();
      advances++;
    }
    arrivals
        .values()
        .removeIf(
            each -> !Long.valueOf(each.position()).equals(positions.applied().get(each.node())));
    positions
        .applied()
        .forEach((node, position) ->
            arrivals.putIfAbsent(node, new Arrival(node, position, nowNanos, advances)));
  }

  /**
   * Returns the node that has been stuck for longest, not counting the time before {@code
   * sinceNanos}.
   */
  Optional<ReplicaLag> longestLag(long sinceNanos, long nowNanos) {
    return arrivals.values().stream()
        .filter(each -> advances - each.advances() >= MIN_MISSED_ADVANCES)
        .min(Comparator.comparingLong(Arrival::timeNanos))
        .map(each ->
            new ReplicaLag(
                each.node(),
                each.position(),
                highest,
                nowNanos - Math.max(sinceNanos, each.timeNanos()),
                ""));
  }
}
