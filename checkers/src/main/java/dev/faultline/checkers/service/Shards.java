package dev.faultline.checkers.service;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects the failures that count in a system that declares shards. A node answers for the keys
 * that it served last. All nodes answer for a key until one has served it.
 */
final class Shards {
  /** The outcomes of one key, or of one value of a declared argument. */
  private static final class Shard {
    /** Empty until a node has served it. */
    String lastServer = "";

    /** The nodes on which it has failed since its last success. */
    final Set<String> failingNodes = new HashSet<>();

    /** The latest refusal of each node that has not been counted, while it has no server. */
    final Map<String, Attempt> refusals = new LinkedHashMap<>();
  }

  private final List<String> names;
  private final Set<String> nodes = new HashSet<>();
  private final Map<Trait, Shard> shards = new HashMap<>();

  /** The nodes whose latest outcome that counted was the refusal of a key without a server. */
  private final Set<String> suspects = new HashSet<>();

  Shards(List<String> names) {
    this.names = names;
  }

  /** Returns whether only some nodes need to serve {@code attempt}. */
  boolean isSharded(Attempt attempt) {
    return !of(attempt).isEmpty();
  }

  private List<Shard> of(Attempt attempt) {
    return names.isEmpty()
        ? List.of()
        : attempt.traitsNamed(names).stream()
            .map(trait -> shards.computeIfAbsent(trait, _ -> new Shard()))
            .toList();
  }

  /** Returns the nodes whose failures no longer count, because a key they refused is another's. */
  Set<String> succeeded(Attempt success) {
    Set<String> cleared = Set.of();
    for (Shard shard : of(success)) {
      nodes.add(success.node());
      suspects.remove(success.node());
      if (shard.lastServer.isEmpty() && shard.failingNodes.containsAll(nodes)) {
        cleared = Set.copyOf(suspects);
        suspects.clear();
      }
      shard.lastServer = success.node();
      shard.failingNodes.clear();
      shard.refusals.clear();
    }
    return cleared;
  }

  /** Returns the failures that count now: none, {@code failure}, or a refusal by each node. */
  List<Attempt> failed(Attempt failure) {
    List<Shard> own = of(failure);
    String node = failure.node();
    nodes.add(node);
    own.forEach(shard -> shard.failingNodes.add(node));
    if (failure.isUnanswered() || own.stream().allMatch(shard -> shard.lastServer.equals(node))) {
      suspects.remove(node);
      return List.of(failure);
    }
    for (Shard shard : own) {
      if (shard.lastServer.isEmpty()) {
        shard.refusals.put(node, failure);
        if (shard.refusals.size() == nodes.size()) {
          List<Attempt> refusals = List.copyOf(shard.refusals.values());
          shard.refusals.clear();
          suspects.addAll(nodes);
          return refusals;
        }
      }
    }
    return List.of();
  }

  /** Returns whether its shard may have moved to a node that no client has asked. */
  boolean mayHaveMoved(Attempt failure) {
    return of(failure).stream().anyMatch(shard -> !shard.failingNodes.containsAll(nodes));
  }
}
