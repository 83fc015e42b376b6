package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultAction.ArmFailpoint;
import dev.faultline.nemeses.fault.Variant.FailpointShape;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A fully specified fault, in which every random choice has been made: its target nodes and its
 * severity.
 *
 * <p>Only the identity of the leader stays open until the fault begins. {@link #resolve} then
 * produces an {@link ActiveFault} with concrete links and nodes.
 *
 * @param nodes the chosen nodes; their meaning depends on the variant
 * @param target the role, node or link within which the variant applies; empty for the whole
 *     cluster
 */
public record Fault(FaultAction action, Variant variant, List<String> nodes, String target) {

  public Fault {
    nodes = List.copyOf(nodes);
  }

  /** Creates a fault that has no parameters, and applies to the whole cluster. */
  public Fault(FaultKind kind, Variant variant, List<String> nodes) {
    this(kind.action(variant, FaultParameters.NONE), variant, nodes, "");
  }

  /**
   * Returns the fault that arms {@code failpoint} on {@code nodes}, or on all if there are none.
   */
  public static Fault of(Failpoint failpoint, List<String> nodes) {
    Variant variant = FailpointShape.valueOf(failpoint.action().name());
    return new Fault(new ArmFailpoint(failpoint), variant, nodes, "");
  }

  public FaultKind kind() {
    return action.kind();
  }

  /** Returns the call at which this fault acts; null unless it is a failpoint. */
  public @Nullable Failpoint failpoint() {
    return action instanceof ArmFailpoint(Failpoint failpoint) ? failpoint : null;
  }

  /** Returns the entries of {@link #nodes} that are not yet the names of nodes. */
  public List<NodeSelector> selectors() {
    return nodes.stream().flatMap(entry -> NodeSelector.parse(entry).stream()).toList();
  }

  public Fault withNodes(List<String> newNodes) {
    return new Fault(action, variant, newNodes, target);
  }

  public boolean needsLeader() {
    return variant.needsLeader();
  }

  /** Returns this fault's kind and variant, as a user would request it. */
  public FaultSpec spec() {
    return new FaultSpec(kind(), Optional.of(variant), target);
  }

  /**
   * Returns the user-facing name, such as {@code partition:isolate-leader}. A target without a
   * variant, as in {@code kill:db}, stands for all of its nodes.
   */
  public String name() {
    return variant == Variant.Target.ALL && !target.isEmpty()
        ? kind().label() + ":" + target
        : spec().toString();
  }

  /**
   * Resolves this fault's target nodes and links in a cluster.
   *
   * @param leader the current leader; must not be null if {@link #needsLeader}
   * @throws IllegalArgumentException if the leader is needed and null
   */
  public ActiveFault resolve(String id, List<String> cluster, @Nullable String leader) {
    return resolve(id, Roles.single(cluster), leader);
  }

  /** Like {@link #resolve(String, List, String)}, for a cluster that may have several roles. */
  public ActiveFault resolve(String id, Roles roles, @Nullable String leader) {
    FaultScope scope = FaultScope.of(spec(), roles);
    List<String> targets = variant.choice().resolve(nodes, scope.nodes(), leader);
    Map<Link, LinkState> links = new LinkedHashMap<>();
    affectedLinks(scope, targets).forEach(link -> links.put(link, action.linkState()));
    return new ActiveFault(id, this, targets, links, false);
  }

  private List<Link> affectedLinks(FaultScope scope, List<String> targets) {
    if (variant instanceof PartitionShape shape) {
      return shape.affectedLinks(scope.nodes(), targets).stream()
          .filter(scope.roles()::canAffect)
          .toList();
    }
    if (kind() == StandardFault.PARTITION) {
      return scope.boundaryOf(targets);
    }
    if (kind() == StandardFault.CALL_CRASH) { // Only a target may be killed.
      return scope.linksOf(targets).stream().filter(link -> targets.contains(link.from())).toList();
    }
    return kind().isNetworkFault() ? scope.linksOf(targets) : List.of();
  }

  /**
   * Checks that this fault is valid for the given nodes: those of its target, or else those of the
   * cluster.
   *
   * @throws dev.faultline.nemeses.PlanException if a node does not exist, or if too few or too many
   *     are named
   */
  public void check(List<String> cluster) {
    FaultChecks.check(this, cluster);
  }

  /** Returns every link between two nodes of {@code cluster}, in a fixed order. */
  public static List<Link> allLinks(List<String> cluster) {
    return Roles.single(cluster).links();
  }
}
