package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The part of a cluster that a fault's target names: a role ({@code db}), a node ({@code db1}), or
 * the links between two of these ({@code app-db}). The fault's variant chooses among {@code nodes}.
 *
 * @param name the target as the user writes it; empty for the whole cluster
 * @param peers the nodes at the other end of the links; empty unless the target names links
 */
public record FaultScope(String name, List<String> nodes, List<String> peers, Roles roles) {

  /** Returns the scope that {@code target} names, if there is one. */
  static Optional<FaultScope> find(String target, Roles roles) {
    if (target.isEmpty()) {
      return Optional.of(new FaultScope(target, roles.nodes(), List.of(), roles));
    }
    List<String> nodes = nodesOf(target, roles);
    if (!nodes.isEmpty()) {
      return Optional.of(new FaultScope(target, nodes, List.of(), roles));
    }
    // The names themselves may contain hyphens.
    for (int at = target.indexOf('-'); at >= 0; at = target.indexOf('-', at + 1)) {
      List<String> left = nodesOf(target.substring(0, at), roles);
      List<String> right = nodesOf(target.substring(at + 1), roles);
      if (!left.isEmpty() && !right.isEmpty() && Collections.disjoint(left, right)) {
        return Optional.of(new FaultScope(target, left, right, roles));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the scope of the target of {@code spec}.
   *
   * @throws PlanException if the cluster has no such role or node
   */
  public static FaultScope of(FaultSpec spec, Roles roles) {
    return find(spec.target(), roles).orElseThrow(() -> unknownTargetError(spec, roles));
  }

  private static List<String> nodesOf(String roleOrNodeName, Roles roles) {
    return roles.named().stream()
        .filter(role -> role.name().equals(roleOrNodeName))
        .map(Role::nodes)
        .findFirst()
        .orElse(roles.nodes().contains(roleOrNodeName) ? List.of(roleOrNodeName) : List.of());
  }

  private static PlanException unknownTargetError(FaultSpec spec, Roles roles) {
    if (roles.named().isEmpty()) {
      return FaultSpec.unknownVariantError(spec.kind(), spec.kind().label() + ":" + spec.target());
    }
    Set<String> targets = new LinkedHashSet<>();
    roles.named().forEach(role -> targets.add(role.name()));
    targets.addAll(roles.nodes());
    targets.addAll(connections(roles));
    List<String> knownNames = new ArrayList<>(targets);
    spec.kind().variants().forEach(variant -> knownNames.add(variant.label()));
    return new PlanException(
        "unknown role, node or link '%s' in '%s'%s"
            .formatted(
                spec.target(),
                spec.kind().label() + ":" + spec.target(),
                NearestName.hint(spec.target(), knownNames)),
        "The targets are " + String.join(", ", targets) + ".");
  }

  /** Returns a target such as {@code app-db} for each role that uses another one. */
  public static List<String> connections(Roles roles) {
    List<String> connections = new ArrayList<>();
    for (Role role : roles.named()) {
      role.uses().stream()
          .filter(used -> !used.equals(role.name()))
          .forEach(used -> connections.add(role.name() + "-" + used));
    }
    return connections;
  }

  /** Returns the role of the nodes. The scope must not be the whole cluster. */
  Role role() {
    return roles.of(nodes.getFirst());
  }

  /** Returns the nodes that are asked for their leader. */
  public List<String> leaderCandidates() {
    return name.isEmpty() ? roles.clientNodes() : nodes;
  }

  /** Returns the links of {@code targets} in this scope that faults can affect. */
  List<Link> linksOf(List<String> targets) {
    return roles.links().stream()
        .filter(link ->
            leadsFromTargetWithinScope(link, targets)
                || leadsFromTargetWithinScope(link.reverse(), targets))
        .toList();
  }

  private boolean leadsFromTargetWithinScope(Link link, List<String> targets) {
    return targets.contains(link.from()) && (peers.isEmpty() || peers.contains(link.to()));
  }

  /** Returns the links between {@code targets} and other nodes that faults can affect. */
  List<Link> boundaryOf(List<String> targets) {
    return linksOf(targets).stream()
        .filter(link -> !targets.contains(link.from()) || !targets.contains(link.to()))
        .toList();
  }
}
