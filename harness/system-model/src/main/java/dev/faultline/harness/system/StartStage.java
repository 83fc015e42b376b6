package dev.faultline.harness.system;

import java.util.List;

/**
 * One stage of a cluster's start: its nodes are started, its setup steps run, and its nodes become
 * ready.
 *
 * @param role the role that it starts; empty if the system has no roles, or it starts no nodes
 * @param where the file and line that define it
 * @param after the roles that must be ready before it begins; their stages come earlier in the list
 */
public record StartStage(
    String role, String where, List<String> nodes, List<String> after, List<SetupStep> setup) {

  public StartStage {
    nodes = List.copyOf(nodes);
    after = List.copyOf(after);
    setup = List.copyOf(setup);
  }
}
