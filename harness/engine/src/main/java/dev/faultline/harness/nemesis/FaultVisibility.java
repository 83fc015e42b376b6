package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Determines where one fault can be observed while others are active. A probe that would go
 * unanswered anyway says nothing about the fault. A link probe depends on its whole path ({@link
 * Cluster#probePath}), including that of the response.
 */
final class FaultVisibility {

  private final Cluster cluster;
  private final ActiveFaults faults;
  private final Map<Link, LinkState> links;

  // All faults except the one being verified, their effect on links, and the nodes that respond
  // despite them.
  private final ActiveFaults otherFaults;
  private final Map<Link, LinkState> otherLinks;
  private final List<String> responsiveNodes;

  /**
   * Takes a snapshot of the currently active faults.
   *
   * @param faultId the id of the fault being verified; empty to treat all faults as other faults
   */
  FaultVisibility(StepContext context, String faultId) {
    this.cluster = context.access.cluster;
    this.faults = context.reconciler.faults();
    this.links = faults.links();
    this.otherFaults = faults.without(faultId);
    this.otherLinks = otherFaults.links();
    this.responsiveNodes = cluster.nodes().stream().filter(otherFaults::shouldRespond).toList();
  }

  /** Returns whether a probe of the link should be answered and no other fault affects its path. */
  boolean isUnaffected(Link link) {
    return cluster.probePath(link).stream()
            .allMatch(hop ->
                !links.getOrDefault(hop, LinkState.HEALTHY).cut()
                    && faults.shouldRespond(hop.from())
                    && faults.shouldRespond(hop.to()))
        && otherStatesOnPath(link).findAny().isEmpty();
  }

  /**
   * Returns whether a timeout on the link could be caused only by this fault. If another fault
   * limits the link's bandwidth or fragments its data, a response could be arbitrarily late.
   */
  boolean canObserveTimeout(Link link) {
    return cluster.probePath(link).stream()
            .allMatch(
                hop -> responsiveNodes.contains(hop.from()) && responsiveNodes.contains(hop.to()))
        && otherStatesOnPath(link).allMatch(LinkState::hasBoundedDelay);
  }

  /** Returns the maximum delay that other faults can add to a probe of the link. */
  Duration delayByOtherFaults(Link link) {
    return otherStatesOnPath(link).map(LinkState::maxDelay).reduce(Duration.ZERO, Duration::plus);
  }

  /** Returns the states that other faults impose on the links along a probe's path. */
  private Stream<LinkState> otherStatesOnPath(Link link) {
    return cluster.probePath(link).stream().map(otherLinks::get).filter(Objects::nonNull);
  }

  /** Returns whether the node would respond if it were not for this fault. */
  boolean canObserveAbsence(String node) {
    return responsiveNodes.contains(node);
  }

  /** Returns whether the node's clocks can be read and no other fault affects them. */
  boolean canObserveClock(String node) {
    return faults.shouldRespond(node)
        && otherFaults.combinedClockState(node).equals(ClockState.NORMAL);
  }

  /** Returns whether no other fault affects the node's disk. */
  boolean canObserveDisk(String node) {
    return otherFaults.combinedDiskState(node).equals(DiskState.HEALTHY);
  }

  boolean faultsImplyCondition(String node, NodeCondition condition) {
    return faults.expectedCondition(node) == condition;
  }

  /**
   * Returns whether the node is expected to be running. It is not if a fault, or a disk that
   * rejects writes, may have crashed it.
   */
  boolean shouldBeRunning(String node) {
    return faultsImplyCondition(node, NodeCondition.RUNNING)
        && !faults.mayHaveCrashed(node)
        && !faults.combinedDiskState(node).returnsErrors();
  }
}
