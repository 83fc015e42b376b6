package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The set of currently active faults, from which the state of all links and nodes is computed.
 *
 * <p>Faults compose by the following rules. As a result, healing one fault never undoes another,
 * and the order in which faults start and end does not matter.
 *
 * <ul>
 *   <li>A link gets the worst of all faults that affect it ({@link LinkState#and}): a cut overrides
 *       a delay, and the longer of two delays applies.
 *   <li>A node is {@link NodeCondition#ABSENT} if any fault removes it from the membership.
 *       Otherwise it is {@link NodeCondition#DOWN} if any fault kills it, {@link
 *       NodeCondition#PAUSED} if any fault pauses it, and {@link NodeCondition#RUNNING} if none
 *       does.
 *   <li>A node's clocks get the worst of all faults that affect them ({@link ClockState#and}).
 *   <li>So does its disk ({@link DiskState#and}).
 *   <li>A custom fault is active on a node as long as any step applies it to that node.
 *   <li>A node is disconnected as long as any fault disconnects it, whether or not it is running.
 * </ul>
 *
 * <p>Immutable.
 */
public record ActiveFaults(SortedMap<String, ActiveFault> byId) {

  /** The empty set. */
  public static final ActiveFaults NONE = new ActiveFaults(Collections.emptySortedMap());

  /** Returns this set with {@code fault} added, replacing any fault with the same id. */
  public ActiveFaults with(ActiveFault fault) {
    SortedMap<String, ActiveFault> more = new TreeMap<>(byId);
    more.put(fault.id(), fault);
    return new ActiveFaults(more);
  }

  /**
   * Returns this set without the fault that has the given id, or this set itself if there is none.
   */
  public ActiveFaults without(String id) {
    if (!byId.containsKey(id)) {
      return this;
    }
    SortedMap<String, ActiveFault> fewer = new TreeMap<>(byId);
    fewer.remove(id);
    return new ActiveFaults(fewer);
  }

  /** Returns the state of every link that is not healthy. */
  public Map<Link, LinkState> links() {
    Map<Link, LinkState> links = new TreeMap<>();
    for (ActiveFault fault : byId.values()) {
      fault.links().forEach((link, state) -> links.merge(link, state, LinkState::and));
    }
    return links;
  }

  public NodeCondition expectedCondition(String node) {
    return faultsOn(node)
        .map(ActiveFault::condition)
        .max(Comparator.naturalOrder())
        .orElse(NodeCondition.RUNNING);
  }

  public ClockState combinedClockState(String node) {
    return faultsOn(node)
        .map(fault -> fault.fault().action().clock())
        .reduce(ClockState.NORMAL, ClockState::and);
  }

  public DiskState combinedDiskState(String node) {
    return faultsOn(node)
        .map(fault -> fault.fault().action().disk())
        .reduce(DiskState.HEALTHY, DiskState::and);
  }

  private Stream<ActiveFault> faultsOn(String node) {
    return byId.values().stream().filter(fault -> fault.targets().contains(node));
  }

  /** Returns whether any fault keeps {@code node} disconnected, whether or not it is running. */
  public boolean disconnected(String node) {
    return byId.values().stream().anyMatch(fault -> fault.disconnectedNodes().contains(node));
  }

  /** Returns whether an active fault may have made {@code node} exit. */
  public boolean mayHaveCrashed(String node) {
    return faultsOn(node).anyMatch(ActiveFault::mayCrashTargets);
  }

  /** Returns whether {@code node} has been asked to shut down for an upgrade. */
  public boolean isShuttingDown(String node) {
    return faultsOn(node)
        .anyMatch(
            fault -> fault.mayCrashTargets() && fault.fault().kind() == StandardFault.UPGRADE);
  }

  /** Returns the sorted nodes on which the custom fault {@code custom} should be active. */
  public Set<String> nodesOf(CustomFault custom) {
    Set<String> nodes = new TreeSet<>();
    byId.values().stream()
        .filter(fault -> fault.fault().kind().equals(custom))
        .forEach(fault -> nodes.addAll(fault.targets()));
    return nodes;
  }

  /**
   * Returns whether {@code node} is expected to respond: it should be running and connected, with a
   * disk that returns no errors.
   */
  public boolean shouldRespond(String node) {
    return expectedCondition(node) == NodeCondition.RUNNING
        && !mayHaveCrashed(node)
        && !disconnected(node)
        && !combinedDiskState(node).returnsErrors();
  }
}
