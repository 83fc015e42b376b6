package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.Variant.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Determines which faults a cluster supports for a role, a node or a link, and which of these
 * targets a fault may get if the user names none.
 */
record RoleFaults(SupportedFaults clusterFaults, Roles roles) {

  private static final List<Variant> LINK_FAULT_VARIANTS =
      List.of(Target.ALL, Target.ONE, Target.LEADER);

  /** Returns the supported variants of {@code kind} within {@code scope}. */
  List<Variant> variants(FaultKind kind, FaultScope scope) {
    Role role = scope.role();
    boolean isSingle = scope.nodes().size() == 1;
    SupportedFaults scoped = restrictedTo(scope);
    List<Variant> variants = new ArrayList<>();
    if (!kind.affectsLinks()) {
      if (scope.peers().isEmpty() && isAvailableToRole(kind, role)) {
        for (Variant variant : scoped.variants(kind)) {
          List<String> supportingRoles = rolesSupporting(kind, variant);
          if (supportingRoles.isEmpty() || supportingRoles.contains(role.name())) {
            variants.add(variant);
          }
        }
      }
    } else {
      if (kind == StandardFault.PARTITION && scope.peers().isEmpty() && role.hasPeers()) {
        variants.addAll(scoped.variants(kind));
      }
      for (Variant variant : LINK_FAULT_VARIANTS) {
        List<String> targets = variant == Target.ALL ? scope.nodes() : scope.nodes().subList(0, 1);
        List<Link> links =
            kind == StandardFault.PARTITION ? scope.boundaryOf(targets) : scope.linksOf(targets);
        if (!links.isEmpty()
            && scoped
                .capabilities()
                .containsAll(kind.requiredCapabilities(variant, scope.nodes().size()))) {
          variants.add(variant);
        }
      }
    }
    if (isSingle && variants.contains(Target.ALL)) { // The other choices mean the same.
      variants.removeIf(variant -> variant instanceof Target && variant != Target.ALL);
      variants.add(Target.ONE);
    }
    return variants;
  }

  /** Returns the variants from which a random one is chosen if {@code spec} names none. */
  List<Variant> candidateVariants(FaultSpec spec, FaultScope scope) {
    List<Variant> variants = variants(spec.kind(), scope);
    if (spec.variant().isPresent()) {
      return variants.stream().filter(spec.variant().get()::equals).toList();
    }
    boolean meansAll =
        scope.nodes().size() == 1 || (!spec.target().isEmpty() && !scope.peers().isEmpty());
    return meansAll && variants.contains(Target.ALL) ? List.of(Target.ALL) : variants;
  }

  private boolean isAvailableToRole(FaultKind kind, Role role) {
    return !isOptional(kind) || role.optionalFaults().contains(kind.label());
  }

  /** Returns the only roles that support a variant, or an empty list if it is not restricted. */
  List<String> rolesSupporting(FaultKind kind, Variant variant) {
    String name = kind.label() + ":" + variant.label();
    return roles.all().stream()
        .filter(role -> role.optionalFaults().contains(name))
        .map(Role::name)
        .toList();
  }

  /**
   * Returns whether {@code kind} is restricted to the roles that list it. A custom fault that no
   * role lists comes from a plugin, and applies to any role.
   */
  private boolean isOptional(FaultKind kind) {
    return roles.all().stream().anyMatch(role -> role.optionalFaults().contains(kind.label()));
  }

  /**
   * Returns whether faults of {@code kind} must stay within one role, because only some roles
   * support them, or because they rely on the other nodes being replicas.
   */
  boolean needsRole(FaultKind kind) {
    return !roles.supporting().isEmpty() && (isOptional(kind) || kind == StandardFault.CORRUPT);
  }

  /** Describes the nodes of {@code scope} as a separate cluster. */
  private SupportedFaults restrictedTo(FaultScope scope) {
    Set<Capability> capabilities = new TreeSet<>(clusterFaults.capabilities());
    if (scope.role().reportsLeader() && scope.nodes().equals(scope.role().nodes())) {
      capabilities.add(Capability.LEADER);
    } else if (!scope.nodes().equals(roles.clientNodes())) {
      capabilities.remove(Capability.LEADER);
    }
    return new SupportedFaults(scope.nodes().size(), capabilities, clusterFaults.custom());
  }

  /**
   * Returns the scopes that a fault matching {@code spec} may get. The list is empty if the fault
   * applies to the cluster as a whole: if all nodes get clients, if it affects all nodes, or if no
   * single role supports it.
   *
   * @throws PlanException if the target of {@code spec} does not exist or does not support it
   */
  List<FaultScope> scopes(FaultSpec spec) {
    if (!spec.target().isEmpty()) {
      return List.of(requireSupportedScope(spec));
    }
    FaultKind kind = spec.kind();
    boolean affectsAll = spec.variant().equals(Optional.of(Target.ALL));
    if (roles.supporting().isEmpty() || (affectsAll && !needsRole(kind))) {
      return List.of();
    }
    List<String> targets = new ArrayList<>();
    roles.named().stream()
        .filter(role -> !kind.affectsLinks() || role.hasPeers())
        .forEach(role -> targets.add(role.name()));
    targets.addAll(FaultScope.connections(roles));
    return targets.stream()
        .flatMap(target -> FaultScope.find(target, roles).stream())
        .filter(scope -> !candidateVariants(spec, scope).isEmpty())
        .toList();
  }

  private FaultScope requireSupportedScope(FaultSpec spec) {
    FaultScope scope = FaultScope.of(spec, roles);
    if (!candidateVariants(spec, scope).isEmpty()) {
      return scope;
    }
    FaultKind kind = spec.kind();
    List<Variant> possible = variants(kind, scope);
    if (!possible.isEmpty()) {
      throw new PlanException(
          "%s is not possible for %s".formatted(spec, describe(scope)),
          "Choose one of "
              + possible.stream()
                  .map(variant -> new FaultSpec(kind, Optional.of(variant), spec.target()) + "")
                  .collect(Collectors.joining(", "))
              + ".");
    }
    if (!kind.affectsLinks() && !scope.peers().isEmpty()) {
      throw new PlanException(
          "%s names a link, but %s affects nodes".formatted(spec, kind.label()),
          "Name a role or a node, as in %s:%s.".formatted(kind.label(), scope.role().name()));
    }
    clusterFaults.require(
        new FaultSpec(kind, Optional.empty()),
        kind.requiredCapabilities(kind.variants().getFirst(), 1));
    if (kind == StandardFault.CLOCK) {
      throw new PlanException(
          "the role '%s' does not support %s".formatted(scope.role().name(), spec),
          "Declare the role's 'clock', or choose another target.");
    }
    if (!kind.affectsLinks()) {
      throw new PlanException(
          "%s is not possible for %s".formatted(spec, describe(scope)),
          "Choose another target, or remove this fault.");
    }
    List<String> connections = FaultScope.connections(roles);
    throw new PlanException(
        spec + " affects no connection that passes through a proxy",
        "A role must get the address of another from a variable such as {db.client}."
            + (connections.isEmpty()
                ? ""
                : " The links are " + String.join(", ", connections) + "."));
  }

  private static String describe(FaultScope scope) {
    int nodes = scope.nodes().size();
    return "'%s', which has %s%s"
        .formatted(
            scope.name(),
            nodes == 1 ? "1 node" : nodes + " nodes",
            scope.role().reportsLeader() ? "" : " and reports no leader");
  }
}
