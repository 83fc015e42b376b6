package dev.faultline.harness.run.load;

import dev.faultline.checkers.stats.OperationProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.LinkedHashMap;
import java.util.Optional;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;

/** Decides whether the failures of a workload that continues after the recovery are more than chance. */
final class PersistentFailures {
  private static final int MIN_RELAPSES = 3;

  /** The highest probability of a series of failures that is not put down to chance. */
  private static final double SIGNIFICANCE = 1e-4;

  // The bounds of the assumed probability that a working operation fails.
  private static final double MIN_FAILURE_RATE = 0.5;
  private static final double MAX_FAILURE_RATE = 0.9;

  private record Counts(long successes, long failures, long relapses) {
    static Counts of(ServiceRecord kind) {
      return new Counts(kind.successes(), kind.failures(), kind.relapses());
    }
  }

private final ServiceTracker tracker; private final List<String> nodes; private final long startNanos;
private final Map<ServiceRecord, Counts> countsAtStart = new LinkedHashMap<>();

/** Starts counting, at {@code startNanos}. */
PersistentFailures(ServiceTracker tracker, List<String> nodes, long startNanos) { this.tracker = tracker; this.nodes = nodes; this.startNanos = startNanos;
tracker.kinds().forEach(kind -> countsAtStart.put(kind, Counts.of(kind))); }

  /** Reports a kind whose failures are too many for the rate at which working operations fail. */
  Optional<Property> judge(ServiceRecord kind, long nowNanos) {
    // Followers that refuse and load shedding can make most attempts of a correct system fail.
    double usualFailureRate =
        tracker.kinds().stream()
            .filter(other -> !other.isFailing(startNanos) && !other.isUnreliable())
            .map(this::sinceStart)
            .filter(counts -> counts.successes() > 0)
            .mapToDouble(
                counts -> (double) counts.failures() / (counts.successes() + counts.failures()))
            .max()
            .orElse(0);
    Counts counts = sinceStart(kind);
    double followerShare = Math.clamp(1 - 1.0 / nodes.size(), MIN_FAILURE_RATE, MAX_FAILURE_RATE);
    double chance =
        Math.pow(
            Math.clamp(usualFailureRate, followerShare, MAX_FAILURE_RATE),
            (double) counts.failures());
    boolean keepsRelapsing =
        counts.relapses() >= MIN_RELAPSES && counts.failures() > 2 * counts.successes();
    if (chance > SIGNIFICANCE || !(kind.isFailing(startNanos) || keepsRelapsing)) {
      return Optional.empty();
    }
    List<String> failingNodes = new ArrayList<>(nodes);
    if (kind.isFailing(startNanos)) {
      failingNodes.removeAll(kind.nodesServingSince(startNanos));
    }
    return Optional.of(
        Property.notShown(
            OperationProperties.afterHealing(kind.kind()),
            Cause.UNAVAILABLE,
            ServiceCheck.describe(
                kind.kind(),
                failingNodes,
                nowNanos - startNanos,
                counts.failures(),
                ServiceTracker.errorOf(kind.lastFailure().outcome()).orElseThrow())));
  }

  private Counts sinceStart(ServiceRecord kind) {
    Counts before = countsAtStart.getOrDefault(kind, new Counts(0, 0, 0));
    return new Counts(
        kind.successes() - before.successes(),
        kind.failures() - before.failures(),
        kind.relapses() - before.relapses());
  }

}
