package dev.faultline.nemeses;

import java.util.List;

/**
 * A group of nodes that run the same program, such as the replicas of a database.
 *
 * @param uses the roles that its nodes connect to; includes this role if they connect to each other
 * @param reportsLeader whether its nodes report which of them is the leader
 * @param optionalFaults the faults that it supports and other roles may not: its custom faults,
 *     {@code member}, and variants such as {@code clock:offset}
 */
public record Role(
    String name,
    List<String> nodes,
    List<String> uses,
    boolean reportsLeader,
    List<String> optionalFaults) {

  public Role {
    nodes = List.copyOf(nodes);
    uses = List.copyOf(uses);
    optionalFaults = List.copyOf(optionalFaults);
  }

  /** Returns whether the role has several nodes that connect to each other. */
  public boolean hasPeers() {
    return nodes.size() > 1 && uses.contains(name);
  }

  /** Returns a copy whose nodes count as not connected to each other. */
  public Role withoutPeers() {
    List<String> others = uses.stream().filter(used -> !used.equals(name)).toList();
    return new Role(name, nodes, others, reportsLeader, optionalFaults);
  }
}
