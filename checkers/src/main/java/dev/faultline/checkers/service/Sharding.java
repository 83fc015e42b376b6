package dev.faultline.checkers.service;

import dev.faultline.checkers.service.Subject.Scope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records whether the nodes divide the keys or arguments of one kind of operation among them. They
 * do not if all of them have served the same key, or the same value of an argument, together.
 */
final class Sharding {
  /** Bounds the memory for values that never recur. */
  private static final int MAX_TRAITS = 10_000;

  private final Set<String> nodes = new HashSet<>();
  private final Map<Trait, Turns> turnsByTrait = new HashMap<>();

  /** For the {@link Trait#names}, the most nodes that have served one of their values together. */
  private final Map<String, Integer> nodeCounts = new HashMap<>();

  void succeeded(String node, List<Trait> traits) {
    nodes.add(node);
    if (turnsByTrait.size() > MAX_TRAITS) {
      turnsByTrait.clear();
    }
    for (Trait trait : traits) {
      if (nodes.size() > 1 && trait.scope() != Scope.SHARD && mayDivide(trait)) {
        int count = turnsByTrait.computeIfAbsent(trait, _ -> new Turns()).add(node).size();
        nodeCounts.merge(trait.names(), count, Math::max);
      }
    }
  }

  void failed(List<Trait> traits) {
    traits.forEach(turnsByTrait::remove);
  }

  /** Like {@link #mayDivide}, but only once several nodes have served requests with such traits. */
  boolean divides(Trait trait) {
    return nodeCounts.containsKey(trait.names()) && mayDivide(trait);
  }

  /** Returns whether a node may refuse {@code trait} because other nodes hold it. */
  boolean mayDivide(Trait trait) {
    return nodeCounts.getOrDefault(trait.names(), 0) < Math.max(2, nodes.size());
  }
}
