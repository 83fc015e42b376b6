package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A fault whose targets have been resolved. Immutable. All its collections have a fixed order, so
 * that the same plan makes the same calls in every JVM.
 *
 * @param targets the targeted nodes, with the leader resolved to its node name
 * @param mayCrashTargets whether the fault may make its targets exit, at an unknown time
 */
public record ActiveFault(
    String id,
    Fault fault,
    List<String> targets,
    Map<Link, LinkState> links,
    boolean mayCrashTargets) {

  public ActiveFault {
    targets = List.copyOf(targets);
    links = Collections.unmodifiableMap(new LinkedHashMap<>(links));
  }

  /**
   * Returns a copy with only the targets {@code newTargets}, for a fault that failed to affect some
   * of them.
   */
  public ActiveFault withTargets(List<String> newTargets) {
    return new ActiveFault(id, fault, newTargets, links, mayCrashTargets);
  }

  /** Returns a copy that records whether the fault may make its targets exit. */
  public ActiveFault withMayCrashTargets(boolean mayCrash) {
    return new ActiveFault(id, fault, targets, links, mayCrash);
  }

  /** Returns the condition in which this fault keeps its targets. */
  public NodeCondition condition() {
    // A node that is shutting down for an upgrade exits on its own, and is killed only afterwards.
    return mayCrashTargets ? NodeCondition.RUNNING : fault.action().condition();
  }

  /** Returns the nodes that this fault keeps down, paused or out of the membership. */
  public List<String> halted() {
    return condition() == NodeCondition.RUNNING ? List.of() : targets;
  }

  public List<String> disconnectedNodes() {
    return fault.action().disconnectsTargets() ? targets : List.of();
  }

  public List<String> clockFaultNodes() {
    return fault.action().clock().equals(ClockState.NORMAL) ? List.of() : targets;
  }

  /** Returns the nodes whose disks this fault affects. */
  public List<String> diskFaultNodes() {
    return fault.action().disk().equals(DiskState.HEALTHY) ? List.of() : targets;
  }

  /**
   * Returns the links on which this fault is observable: those that it cuts or degrades, and those
   * of disconnected nodes.
   */
  public Set<Link> observedLinks(List<String> clusterNodes) {
    Set<Link> observed = new LinkedHashSet<>(links.keySet());
    Fault.allLinks(clusterNodes).stream()
        .filter(link ->
            disconnectedNodes().contains(link.from()) || disconnectedNodes().contains(link.to()))
        .forEach(observed::add);
    return observed;
  }
}
