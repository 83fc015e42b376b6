package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.Target;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates a fault's parameters against their ranges, and its nodes against a cluster. */
final class FaultChecks {

  private static final double MIN_CLOCK_RATE = 0.1;
  private static final double MAX_CLOCK_RATE = 10;
  private static final Duration MAX_CLOCK_OFFSET = Duration.ofDays(3650);

  private FaultChecks() {}

  static ClockState validateAndNormalizeClock(ClockShape shape, ClockState clock) {
    double rate = clock.rate();
    if (shape == ClockShape.RATE
        && (!(rate >= MIN_CLOCK_RATE && rate <= MAX_CLOCK_RATE) || rate == 1)) {
      throw new PlanException(
          "rate must be between %s and %s and must not be 1, but is %s"
              .formatted(MIN_CLOCK_RATE, MAX_CLOCK_RATE, rate),
          "For example, a rate of 1.5 makes a clock run 1.5 times as fast.");
    }
    Duration offset = clock.offset();
    if (shape != ClockShape.RATE
        && (offset.isZero() || offset.abs().compareTo(MAX_CLOCK_OFFSET) > 0)) {
      throw new PlanException(
          "ahead must be a nonzero clock offset of at most ten years",
          "For example, use 30s, or -30s for a clock that is behind.");
    }
    if (shape == ClockShape.JUMP) {
      requirePositive("period", clock.period());
    }
    return shape.retainApplicableProperties(clock);
  }

  static void requirePositive(String parameter, Duration duration) {
    if (!duration.isPositive()) {
      throw new PlanException(parameter + " must be greater than zero", "For example, use 200ms.");
    }
  }

  /**
   * Checks that the cluster is large enough, and that the fault names the right number of its
   * nodes.
   */
  static void check(Fault fault, List<String> clusterNodes) {
    int n = clusterNodes.size();
    boolean targetsWholeCluster =
        fault.target().isEmpty(); // A target's links may lead to other nodes.
    if (fault.kind().isNetworkFault() && n < 2 && targetsWholeCluster) {
      throw new PlanException(
          fault.name() + " is a network fault and needs at least two nodes", "Use more nodes.");
    }
    if (fault.kind() == StandardFault.MEMBER
        || fault.kind() == StandardFault.CORRUPT
        || fault.variant() instanceof PartitionShape) {
      requireMinClusterSize(
          fault, fault.kind().minNodes(fault.variant()), n, "or remove this fault.");
    } else if (fault.variant() == Target.MINORITY) {
      requireMinClusterSize(fault, 3, n, "or " + new FaultSpec(fault.kind(), Target.ONE) + ".");
    }
    requireKnownDistinctNodes(fault, clusterNodes);
    int listedCount = fault.nodes().size();
    int min = fault.variant().choice().minTargets(n);
    int max = fault.variant().choice().maxTargets(n);
    if (listedCount < min || listedCount > max) {
      String expected = min == max ? String.valueOf(min) : min + " to " + max;
      throw new PlanException(
          "%s requires %s nodes in a cluster of %s, but %s are listed"
              .formatted(fault.name(), expected, n, listedCount),
          "List " + expected + " of " + String.join(", ", clusterNodes) + ".");
    }
  }

  private static void requireMinClusterSize(
      Fault fault, int min, int clusterSize, String remedySuffix) {
    if (clusterSize < min) {
      throw new PlanException(
          fault.name() + " needs " + min + " nodes, but the cluster has " + clusterSize,
          "Use more nodes, " + remedySuffix);
    }
  }

  private static void requireKnownDistinctNodes(Fault fault, List<String> clusterNodes) {
    Set<String> seen = new HashSet<>();
    for (String node : fault.nodes()) {
      if (NodeSelector.parse(node).isPresent()) {
        continue;
      }
      if (!clusterNodes.contains(node)) {
        throw new PlanException(
            "%s names node '%s', which %s does not have%s"
                .formatted(
                    fault.name(),
                    node,
                    fault.target().isEmpty() ? "the cluster" : "'" + fault.target() + "'",
                    NearestName.hint(node, clusterNodes)),
            "The nodes are " + String.join(", ", clusterNodes) + ".");
      }
      if (!seen.add(node)) {
        throw new PlanException(
            fault.name() + " names node '" + node + "' twice", "List each node only once.");
      }
    }
  }
}
