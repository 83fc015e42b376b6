package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A majority of nodes that no fault affects, and that no other node can disturb. A consensus
 * protocol must make progress with it.
 *
 * @param unreachable the other nodes, each of which is stopped or cut off in both directions
 */
public record HealthyMajority(List<String> nodes, List<String> unreachable) {
  /**
   * Returns the healthy majority of {@code cluster}, if {@code faults} leave one. Partial and
   * one-way partitions do not, because they can keep Raft without PreVote and CheckQuorum
   * unavailable.
   */
  public static Optional<HealthyMajority> of(List<String> cluster, ActiveFaults faults) {
    Map<Link, LinkState> links = faults.links();
    List<String> running =
        cluster.stream()
            .filter(node ->
                faults.expectedCondition(node) == NodeCondition.RUNNING
                    && !faults.disconnected(node))
            .toList();
    for (String first : running) {
      List<String> group =
          running.stream()
              .filter(node -> node.equals(first) || !links.containsKey(new Link(first, node)))
              .toList();
      if (group.size() > cluster.size() / 2
          && group.stream().allMatch(node -> hasHealthyMachine(node, faults))
          && Fault.allLinks(running).stream()
              .allMatch(link ->
                  leavesUndisturbed(group, link, links.getOrDefault(link, LinkState.HEALTHY)))) {
        return Optional.of(
            new HealthyMajority(
                group, cluster.stream().filter(node -> !group.contains(node)).toList()));
      }
    }
    return Optional.empty();
  }

  private static boolean hasHealthyMachine(String node, ActiveFaults faults) {
    return !faults.mayHaveCrashed(node)
        && faults.combinedDiskState(node).equals(DiskState.HEALTHY)
        && faults.combinedClockState(node).equals(ClockState.NORMAL);
  }

  private static boolean leavesUndisturbed(List<String> group, Link link, LinkState state) {
    if (group.contains(link.from()) != group.contains(link.to())) {
      return state.cut();
    }
    return !group.contains(link.from()) || state.equals(LinkState.HEALTHY);
  }
}
