package dev.faultline.checkers.service;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The turns that nodes have taken. A <em>turn</em> is a success through another node than the
 * previous success.
 */
final class Turns {
  /** Nodes that serve together soon take this many turns. Successive leaders do not. */
  static final int OF_PEERS = 3;

  private final Set<String> nodes = new LinkedHashSet<>();

  /** The others may have been replaced by the node that was the last to join. */
  private final Set<String> sinceLastJoin = new LinkedHashSet<>();

  private String lastNode = "";
  private int count;

  /** Adds a success. Returns the nodes that serve together; none until that is evident. */
  Set<String> add(String node) {
    count += node.equals(lastNode) ? 0 : 1;
    lastNode = node;
    if (nodes.add(node)) {
      sinceLastJoin.clear();
    }
    sinceLastJoin.add(node);
    return count >= nodes.size() + OF_PEERS ? sinceLastJoin : Set.of();
  }
}
