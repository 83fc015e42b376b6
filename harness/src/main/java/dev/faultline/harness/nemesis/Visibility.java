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
final class Visibility {

  private final Cluster cluster;
  private final ActiveFaults faults;
  private final Map<Link, LinkState> links;

  // All faults except the one being verified, their effect on links, and the nodes that respond
  // despite them.
  private final ActiveFaults others;
  private final Map<Link, LinkState> otherLinks;
  private final List<String> answering;

  /**
   * Takes a snapshot of the currently active faults.
   *
   * @param sought the id of the fault being verified; empty to treat all faults as other faults
   */
  Visibility(StepContext context, String sought) {
    this.cluster = context.access.cluster;
    this.faults = context.reconciler.faults();
    this.links = faults.links();
    this.others = faults.without(sought);
    this.otherLinks = others.links();
    this.answering = cluster.nodes().stream().filter(others::answers).toList();
  }

  /** Returns whether a probe of the link should be answered and no other fault affects its path. */
  boolean isUnaffected(Link link) {
    return cluster.probePath(link).stream()
            .allMatch(on ->
                !links.getOrDefault(on, LinkState.HEALTHY).cut()
                    && faults.answers(on.from())
                    && faults.answers(on.to()))
        && othersOn(link).findAny().isEmpty();
  }

  /**
   * Returns whether a timeout on the link could be caused only by this fault. If another fault
   * limits the link's bandwidth or fragments its data, a response could be arbitrarily late.
   */
  boolean showsSilence(Link link) {
    return cluster.probePath(link).stream()
            .allMatch(on -> answering.contains(on.from()) && answering.contains(on.to()))
        && othersOn(link)
            .allMatch(
                state -> !state.cut() && state.bytesPerSecond() == 0 && state.pieceBytes() == 0);
  }

  /** Returns the maximum delay that other faults can add to a probe of the link. */
  Duration delayByOtherFaults(Link link) {
    return othersOn(link)
        .map(state -> state.latency().plus(state.jitter()).plus(state.stall()))
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** Returns the states that other faults impose on the links along a probe's path. */
  private Stream<LinkState> othersOn(Link link) {
    return cluster.probePath(link).stream().map(otherLinks::get).filter(Objects::nonNull);
  }

  /** Returns whether the node would respond if it were not for this fault. */
  boolean showsAbsence(String node) {
    return answering.contains(node);
  }

  /** Returns whether the node's clocks can be read and no other fault affects them. */
  boolean showsClock(String node) {
    return faults.answers(node) && others.clock(node).equals(ClockState.RIGHT);
  }

  /** Returns whether no other fault affects the node's disk. */
  boolean showsDisk(String node) {
    return others.disk(node).equals(DiskState.GOOD);
  }

  boolean is(String node, NodeCondition condition) {
    return faults.condition(node) == condition;
  }

  /**
   * Returns whether the node is expected to be running. It is not if a fault, or a disk that
   * rejects writes, may have crashed it.
   */
  boolean runs(String node) {
    return is(node, NodeCondition.RUNNING)
        && !faults.mayHaveCrashed(node)
        && !faults.disk(node).refuses();
  }
}
