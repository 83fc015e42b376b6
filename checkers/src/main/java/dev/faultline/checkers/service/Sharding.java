package dev.faultline.checkers.service;

import dev.faultline.checkers.service.Subject.Scope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records whether the nodes divide the keys or arguments of one kind of operation among them. They
 * do not if all of them have served the same key, or the same value of an argument, together. They
 * do if, without that, a node keeps refusing one while it serves others.
 */
final class Sharding {
  /** Bounds the memory for values that never recur. */
  private static final int MAX_TRAITS = 10_000;

  /** Load shedding rarely refuses one key so often, each time directly after another's success. */
  private static final int MIN_RELAPSES = 8;

  /** The successes and refusals of one key or value. */
  private static final class Usage {
    final Turns all = new Turns();
    Turns withoutFailure = new Turns();
    String lastServer = "";

    /** For each node, its relapses since it last served this. */
    final Map<String, Integer> relapses = new HashMap<>();
  }

  private final Set<String> nodes = new HashSet<>();
  private final Map<Trait, Usage> usageByTrait = new HashMap<>();

  /** For the {@link Trait#names}, the most nodes that have served one of their values together. */
  private final Map<String, Integer> nodeCounts = new HashMap<>();

  /** The same, but with failures in between, as under load shedding or when shards move. */
  private final Map<String, Integer> countsDespiteFailures = new HashMap<>();

  /** The names of which some node keeps refusing a value. */
  private final Set<String> refusedNames = new HashSet<>();

  void succeeded(String node, List<Trait> traits) {
    nodes.add(node);
    for (Trait trait : undecided(traits)) {
      Usage usage = usage(trait);
      usage.lastServer = node;
      usage.relapses.remove(node);
      nodeCounts.merge(trait.names(), usage.withoutFailure.add(node).size(), Math::max);
      countsDespiteFailures.merge(trait.names(), usage.all.add(node).size(), Math::max);
    }
  }

  /** Adds a failure. It {@code isRelapse} if it directly followed a success through its node. */
  void failed(String node, List<Trait> traits, boolean isRelapse) {
    for (Trait trait : undecided(traits)) {
      Usage usage = usage(trait);
      usage.withoutFailure = new Turns();
      if (isRelapse && usage.relapses.merge(node, 1, Integer::sum) >= MIN_RELAPSES) {
        refusedNames.add(trait.names());
      }
    }
  }

  private List<Trait> undecided(List<Trait> traits) {
    return nodes.size() < 2
        ? List.of()
        : traits.stream().filter(each -> each.scope() != Scope.SHARD && mayDivide(each)).toList();
  }

  private Usage usage(Trait trait) {
    if (usageByTrait.size() > MAX_TRAITS) {
      usageByTrait.clear();
    }
    return usageByTrait.computeIfAbsent(trait, _ -> new Usage());
  }

  /** Returns whether a node may refuse {@code trait} because other nodes hold it. */
  boolean mayDivide(Trait trait) {
    return nodeCounts.getOrDefault(trait.names(), 0) < Math.max(2, nodes.size());
  }

  /** Returns whether a node keeps refusing such a trait, and none is served by every node. */
  boolean divides(Trait trait) {
    return refusedNames.contains(trait.names())
        && countsDespiteFailures.getOrDefault(trait.names(), 0) < nodes.size();
  }

  boolean wasLastServedBy(String node, List<Trait> traits) {
    return traits.stream()
        .map(usageByTrait::get)
        .anyMatch(usage -> usage != null && usage.lastServer.equals(node));
  }
}
