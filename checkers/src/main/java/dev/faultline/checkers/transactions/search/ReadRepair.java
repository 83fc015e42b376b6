package dev.faultline.checkers.transactions.search;

/**
 * A way to keep an open read from observing a write that does not explain its result. All three
 * components are transactions.
 *
 * @param wrong the transaction of that write, or {@code NONE} for the initial state
 * @param source the transaction that overwrites it, before the reader's snapshot, with a version
 *     that explains the result; or {@code NONE} if the snapshot is taken before {@code wrong}
 *     commits
 */
record ReadRepair(int reader, int wrong, int source) {
  /**
   * Returns the required edges, as pairs of nodes. They are transitively closed, so if they close a
   * cycle together, one of them does so alone.
   */
  int[] edges(Precedence nodes) {
    int snapshot = nodes.snapshot(reader);
    if (source == CommittedHistory.NONE) {
      return new int[] {snapshot, nodes.commit(wrong)};
    }
    if (wrong == CommittedHistory.NONE) {
      return new int[] {nodes.commit(source), snapshot};
    }
    return new int[] {
      nodes.commit(wrong),
      nodes.snapshot(source),
      nodes.commit(source),
      snapshot,
      nodes.commit(wrong),
      snapshot
    };
  }

  /** Returns how far the edges point backwards in the order of {@code graph}. */
  int displacement(Precedence nodes, OrderedGraph graph) {
    int[] edges = edges(nodes);
    int most = 0;
    for (int i = 0; i < edges.length; i += 2) {
      most = Math.max(most, graph.position(edges[i]) - graph.position(edges[i + 1]));
    }
    return most;
  }
}
