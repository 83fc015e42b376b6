package dev.faultline.nemeses;

import java.util.List;

/**
 * A group of nodes that run the same program, such as the replicas of a database.
 *
 * @param uses the roles that its nodes connect to; includes this role if they connect to each other
 * @param reportsLeader whether its nodes report which of them is the leader
 * @param customFaults the names of the custom faults that only its nodes support
 */
public record Role(
    String name,
    List<String> nodes,
    List<String> uses,
    boolean reportsLeader,
    List<String> customFaults) {

  public Role {
    nodes = List.copyOf(nodes);
    uses = List.copyOf(uses);
    customFaults = List.copyOf(customFaults);
  }

  /** Returns whether the role has several nodes that connect to each other. */
  public boolean hasPeers() {
    return nodes.size() > 1 && uses.contains(name);
  }

  /** Returns a copy whose nodes count as not connected to each other. */
  public Role withoutPeers() {
    List<String> others = uses.stream().filter(used -> !used.equals(name)).toList();
    return new Role(name, nodes, others, reportsLeader, customFaults);
  }
}
