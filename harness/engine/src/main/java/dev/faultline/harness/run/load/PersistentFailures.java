package dev.faultline.harness.run.load;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.stats.OperationProperties;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether the failures of a workload that continues after the recovery are more than
 * chance.
 */
final class PersistentFailures {
  private static final int MIN_RELAPSES = 3;

  /** The highest probability of a series of failures that is not put down to chance. */
  private static final double SIGNIFICANCE = 1e-4;

  // The bounds of the assumed probability that a working operation fails.
  private static final double MIN_FAILURE_RATE = 0.5;
  private static final double MAX_FAILURE_RATE = 0.9;

  private record Counts(
      long successes, Multiset<String> failuresByNode, long contended, long relapses) {
    static final Counts NONE = new Counts(0, ImmutableMultiset.of(), 0, 0);

    static Counts of(ServiceRecord kind) {
      return new Counts(
          kind.successes(), kind.failuresByNode(), kind.contendedFailures(), kind.relapses());
    }

    long failures() {
      return failuresByNode.size();
    }

    boolean keepsRelapsing() {
      return relapses >= MIN_RELAPSES && failures() - contended > 2 * successes;
    }
  }

  private final ServiceTracker tracker;
  private final List<String> nodes;
  private final long startNanos;
  private final Map<ServiceRecord, Counts> countsAtStart = new LinkedHashMap<>();

  /** Starts counting, at {@code startNanos}. */
  PersistentFailures(ServiceTracker tracker, List<String> nodes, long startNanos) {
    this.tracker = tracker;
    this.nodes = nodes;
    this.startNanos = startNanos;
    tracker.kinds().forEach(kind -> countsAtStart.put(kind, Counts.of(kind)));
  }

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
    // A node that no client has tried is not failing.
    List<String> failingNodes = new ArrayList<>(nodes);
    failingNodes.retainAll(counts.failuresByNode());
    if (!counts.keepsRelapsing()) {
      failingNodes.removeAll(kind.nodesServingSince(startNanos));
    }
    int failures = failingNodes.stream().mapToInt(counts.failuresByNode()::count).sum();
    double chance =
        Math.pow(Math.clamp(usualFailureRate, followerShare, MAX_FAILURE_RATE), failures);
    if (chance > SIGNIFICANCE || !(kind.isFailing(startNanos) || counts.keepsRelapsing())) {
      return Optional.empty();
    }
    return Optional.of(
        Property.notShown(
            OperationProperties.afterHealing(kind.kind()),
            Cause.UNAVAILABLE,
            ServiceCheck.describe(
                kind.kind(),
                failingNodes,
                nowNanos - startNanos,
                failures,
                ServiceTracker.errorOf(kind.lastFailure().outcome()).orElseThrow())));
  }

  private Counts sinceStart(ServiceRecord kind) {
    Counts before = countsAtStart.getOrDefault(kind, Counts.NONE);
    return new Counts(
        kind.successes() - before.successes(),
        Multisets.difference(kind.failuresByNode(), before.failuresByNode()),
        kind.contendedFailures() - before.contended(),
        kind.relapses() - before.relapses());
  }
}
