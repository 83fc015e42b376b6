package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.replicas.SampledGroup;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.ReadReplica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes of a run that replicate one log.
 *
 * @param name the name of their role; empty for the nodes that get the workload's clients
 * @param readsReplicas whether clients can read each node's own data
 */
record ReplicaGroup(String name, List<String> nodes, RoleDescription role, boolean readsReplicas) {

  /**
   * Returns the groups of a run. An existing cluster has none, since it holds other people's data,
   * and an endpoint may be a load balancer.
   */
  static List<ReplicaGroup> allOf(RunRequest request, Roles roles, ClientFactory clients) {
    if (request.scenario().cluster().kind() == ClusterKind.EXISTING) {
      return List.of();
    }
    SystemDescription system = request.system();
    boolean hasClients = !request.workload().needs().isEmpty(); // Or else they only check health.
    List<ReplicaGroup> groups = new ArrayList<>();
    groups.add(
        new ReplicaGroup(
            "",
            roles.clientNodes(),
            system.clientRole(),
            hasClients && clients.supports().contains(ReadReplica.class)));
    for (Role role : system.layout().supporting()) {
      groups.add(
          new ReplicaGroup(
              role.name(),
              role.nodes().stream().filter(roles.nodes()::contains).toList(),
              system.roleOf(role.nodes().getFirst()),
              hasClients && system.comparedSupportingRoles().contains(role)));
    }
    return Collections.unmodifiableList(groups);
  }

  boolean reportsState() {
    return !nodes.isEmpty() && !role.driver().nodeStateFields().isEmpty();
  }

  boolean mustCatchUp() {
    return Replication.of(role).requires(StateCheck.CATCH_UP);
  }

  /** Returns whether {@code check} applies, and the nodes' states suffice for it. */
  boolean checksState(StateCheck check) {
    return Replication.of(role).requires(check) && Replication.missingFields(role, check).isEmpty();
  }

  /** Passes the system's declarations about these nodes to {@code members}. */
  void declareTo(MemberKinds members) {
    Replication replication = Replication.of(role);
    for (String node : nodes) {
      if (replication.declaresMembers()) {
        members.declare(
            node, !replication.witnesses().contains(node), !replication.nonVoters().contains(node));
      } else if (!reportsState()) { // Then only the user can have required progress of any
        // majority.
        members.votes(node);
      }
    }
  }

  SampledGroup toSampledGroup() {
    return new SampledGroup(
        name,
        nodes,
        role.driver().nodeStateFields().stream().sorted().map(NodeState.Field::label).toList(),
        Stream.of(StateCheck.values()).filter(this::checksState).toList(),
        Replication.of(role).isAsynchronous());
  }
}
