package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Roles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The faults that a cluster supports.
 *
 * @param nodes the number of nodes
 * @param capabilities the cluster's capabilities
 * @param custom the custom faults that its system and plugins provide
 * @param roles the roles of its nodes. They may list no nodes, if no fault has a target
 */
public record SupportedFaults(
    int nodes, Set<Capability> capabilities, List<OfferedFault> custom, Roles roles) {

  public SupportedFaults {
    capabilities = Collections.unmodifiableSet(new TreeSet<>(capabilities));
    custom = List.copyOf(custom);
  }

  /** Describes a cluster with the given roles. */
  public SupportedFaults(Roles roles, Set<Capability> capabilities, List<OfferedFault> custom) {
    this(roles.nodes().size(), capabilities, custom, roles);
  }

  /** Describes a cluster for faults without a target. */
  public SupportedFaults(int nodes, Set<Capability> capabilities, List<OfferedFault> custom) {
    this(nodes, capabilities, custom, Roles.single(List.of()));
  }

  /** Describes a cluster without custom faults. */
  public SupportedFaults(int nodes, Set<Capability> capabilities) {
    this(nodes, capabilities, List.of());
  }

  private Optional<OfferedFault> findCustom(CustomFault fault) {
    return custom.stream().filter(offer -> offer.fault().equals(fault)).findFirst();
  }

  /** Returns {@code spec}, or the custom fault that takes its name over from a built-in kind. */
  public FaultSpec resolve(FaultSpec spec) {
    CustomFault sameNamedCustom = new CustomFault(spec.kind().label());
    return sameNamedCustom.variants().containsAll(spec.variant().stream().toList())
            && findCustom(sameNamedCustom).isPresent()
        ? new FaultSpec(sameNamedCustom, spec.variant(), spec.target())
        : spec;
  }

  /** Returns the variants of a kind that this cluster supports and has enough nodes for. */
  public List<Variant> variants(FaultKind kind) {
    List<Variant> all =
        switch (kind) {
          case StandardFault standard -> standard.variants();
          case CustomFault fault ->
              findCustom(fault)
                  .filter(offer -> offer.unsupportedReason().isEmpty())
                  .map(offer -> offer.reach().variants())
                  .orElse(List.of());
        };
    return all.stream()
        .filter(variant -> kind.minNodes(variant) <= nodes)
        .filter(variant -> capabilities.containsAll(kind.requiredCapabilities(variant, nodes)))
        .toList();
  }

  /**
   * Returns whether the cluster supports the variant of {@code requested}, or at least one variant
   * if none is specified.
   */
  public boolean includes(FaultSpec requested) {
    FaultSpec spec = resolve(requested);
    RoleFaults byRole = new RoleFaults(this, roles);
    if (!spec.target().isEmpty()) {
      return FaultScope.find(spec.target(), roles).stream()
          .anyMatch(scope -> !byRole.candidateVariants(spec, scope).isEmpty());
    }
    if (!byRole.scopes(spec).isEmpty()) {
      return true;
    }
    if (byRole.needsRole(spec.kind())) {
      return false;
    }
    List<Variant> possible = variants(spec.kind());

    return spec.variant().map(possible::contains).orElse(!possible.isEmpty());
  }

  /**
   * Checks that the cluster supports the variant of {@code requested}, or at least one variant if
   * none is specified.
   *
   * @throws PlanException if it does not; the exception names the fault, its requirements and the
   *     supported alternatives
   */
  public void require(FaultSpec requested) {
    FaultSpec spec = resolve(requested);
    RoleFaults byRole = new RoleFaults(this, roles);
    if (!byRole.scopes(spec).isEmpty()) {
      return;
    }
    FaultKind kind = spec.kind();
    if (spec.variant().isPresent()) {
      require(spec, kind.requiredCapabilities(spec.variant().get(), nodes));
    } else if (variants(kind).isEmpty()) {
      // All variants of a kind share the first variant's requirements, so report those if they are
      // missing.
      require(spec, kind.requiredCapabilities(kind.variants().getFirst(), nodes));
      throw new PlanException(
          spec + " is not possible in a cluster of " + nodes + (nodes == 1 ? " node" : " nodes"),
          "Use more nodes, or remove this fault.");
    }
    if (byRole.needsRole(kind)) {
      throw new PlanException(
          spec + " applies to the replicas of one role, and no role with enough nodes supports it",
          "Raise the role's count, or remove this fault.");
    }
  }

  /**
   * Checks that the cluster supports {@code spec} and has all the {@code needed} capabilities.
   *
   * @throws PlanException if it does not
   */
  public void require(FaultSpec spec, Set<Capability> needed) {
    if (spec.kind() instanceof CustomFault fault) {
      requireCustomSupported(fault, spec);
    }
    Set<Capability> missing = EnumSet.noneOf(Capability.class);
    missing.addAll(needed);
    missing.removeAll(capabilities);
    if (missing.isEmpty()) {
      requireTargetIfOnlySomeRolesSupport(spec);
      return;
    }
    throw new PlanException(
        "%s needs a cluster that can %s; this one cannot"
            .formatted(
                spec,
                missing.stream().map(Capability::description).collect(Collectors.joining(" and "))),
        "Remove it or use another --cluster. This cluster supports: %s."
            .formatted(String.join(", ", names())));
  }

  private void requireTargetIfOnlySomeRolesSupport(FaultSpec spec) {
    if (spec.target().isEmpty() && spec.variant().isPresent()) {
      List<String> supportingRoles =
          new RoleFaults(this, roles).rolesSupporting(spec.kind(), spec.variant().get());
      if (!supportingRoles.isEmpty()) {
        throw new PlanException(
            spec + " works only for " + String.join(", ", supportingRoles),
            "Name the role, as in %s."
                .formatted(new FaultSpec(spec.kind(), spec.variant(), supportingRoles.getFirst())));
      }
    }
  }

  private static PlanException unknownFaultError(FaultSpec spec, List<String> knownFaultNames) {
    return Arrays.stream(StandardFault.values())
        .filter(kind -> kind.label().equals(spec.kind().label()))
        .findFirst()
        .map(kind ->
            kind.isCallFault() && kind.variants().containsAll(spec.variant().stream().toList())
                ? new PlanException(
                    "'exchange' is missing: "
                        + kind.label()
                        + " needs the number of the call to hit",
                    "For example, add \"exchange\": 3.")
                : FaultSpec.unknownVariantError(kind, spec.toString()))
        .orElseGet(() -> FaultSpec.unknown(spec.kind().label(), knownFaultNames));
  }

  private void requireCustomSupported(CustomFault fault, FaultSpec spec) {
    List<String> names = new ArrayList<>(FaultSpec.names());
    custom.forEach(offer -> names.add(offer.fault().label()));
    OfferedFault offer = findCustom(fault).orElseThrow(() -> unknownFaultError(spec, names));
    if (offer.unsupportedReason().isPresent()) {
      throw new PlanException(
          "%s cannot be used here: %s".formatted(fault.label(), offer.unsupportedReason().get()),
          "Remove it, or use another --cluster.");
    }
    List<Variant> possible = offer.reach().variants();
    if (!possible.containsAll(spec.variant().stream().toList())) {
      throw new PlanException(
          "there is no %s: %s is a fault of %s"
              .formatted(spec, fault.label(), offer.reach().description()),
          "Write "
              + possible.stream()
                  .map(variant -> new FaultSpec(fault, variant).toString())
                  .collect(Collectors.joining(" or "))
              + ".");
    }
  }

  /**
   * Returns the names of the supported faults. A kind is listed by its name if all its variants are
   * supported, and otherwise by its supported variants.
   */
  public List<String> names() {
    List<String> names = new ArrayList<>();
    for (StandardFault kind : StandardFault.values()) {
      List<Variant> possible = variants(kind);
      if (possible.containsAll(kind.variants())) {
        names.add(kind.label());
      } else {
        possible.forEach(variant -> names.add(new FaultSpec(kind, variant).toString()));
      }
    }
    custom.stream()
        .filter(offer -> offer.unsupportedReason().isEmpty())
        .forEach(offer -> names.add(offer.fault().label()));
    return names.isEmpty() ? List.of("nothing") : names;
  }
}
