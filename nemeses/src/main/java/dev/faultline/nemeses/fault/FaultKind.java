package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.PlanException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A kind of fault, as named in {@code --faults}: a built-in {@link StandardFault}, or a custom
 * {@link CustomFault} that a system or a plugin provides.
 */
public sealed interface FaultKind permits StandardFault, CustomFault {

  /** Returns its name, as users write it. */
  String label();

  /** Returns a request for this kind, with any variant and any target. */
  default FaultSpec any() {
    return on("");
  }

  /** Returns a request for this kind at a role, a node or a link, with any variant. */
  default FaultSpec on(String target) {
    return new FaultSpec(this, Optional.empty(), target);
  }

  /** Returns all variants of this kind. A particular cluster may support fewer. */
  List<Variant> variants();

  /** Returns the names of the variants, as a user writes them: {@code kill:leader}. */
  default List<String> variantNames() {
    return variants().stream().map(variant -> new FaultSpec(this, variant).toString()).toList();
  }

  /**
   * Returns the capabilities that a cluster needs for a variant of this kind.
   *
   * @param nodes the cluster size, which matters because a majorities ring of three nodes needs
   *     one-way links
   */
  Set<Capability> requiredCapabilities(Variant variant, int nodes);

  /** Returns the minimum cluster size for which a variant of this kind is meaningful. */
  int minNodes(Variant variant);

  /**
   * Returns the action of a variant. Parameters that do not apply to it are ignored.
   *
   * @throws PlanException if a parameter is missing or out of range
   */
  FaultAction action(Variant variant, FaultParameters parameters);

  /** Returns the action of a variant, with a random severity. */
  FaultAction randomAction(Variant variant, RandomGenerator random);

  /** Returns whether this kind cuts or degrades links between nodes. */
  default boolean affectsLinks() {
    return false;
  }

  /**
   * Returns whether this kind hits a single call on its links; see {@link
   * dev.faultline.nemeses.CallFault}.
   */
  default boolean isCallFault() {
    return false;
  }

  /** Returns whether this kind degrades links without cutting them. */
  default boolean isNetworkFault() {
    return false;
  }
}
