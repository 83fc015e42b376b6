package dev.faultline.checkers.transactions.search;

/**
 * A way to keep an ambiguous read from observing a write that does not explain its result. All
 * three components are transactions.
 *
 * @param conflictingWriter the transaction of that write, or {@code NONE} for the initial state
 * @param source the transaction that overwrites it, before the reader's snapshot, with a version
 *     that explains the result; or {@code NONE} if the snapshot is taken before {@code
 *     conflictingWriter} commits
 */
record ReadRepair(int reader, int conflictingWriter, int source) {
  /**
   * Returns the required edges, as pairs of nodes. They are transitively closed, so if they close a
   * cycle together, one of them does so alone.
   */
  int[] edges(Precedence precedence) {
    int snapshot = precedence.snapshotNode(reader);
    if (source == CommittedHistory.NONE) {
      return new int[] {snapshot, precedence.commitNode(conflictingWriter)};
    }
    if (conflictingWriter == CommittedHistory.NONE) {
      return new int[] {precedence.commitNode(source), snapshot};
    }
    return new int[] {
      precedence.commitNode(conflictingWriter),
      precedence.snapshotNode(source),
      precedence.commitNode(source),
      snapshot,
      precedence.commitNode(conflictingWriter),
      snapshot
    };
  }

  /** Returns how far the edges point backwards in the order of {@code graph}. */
  int displacement(Precedence precedence, OrderedGraph graph) {
    int[] edges = edges(precedence);
    int max = 0;
    for (int i = 0; i < edges.length; i += 2) {
      max = Math.max(max, graph.position(edges[i]) - graph.position(edges[i + 1]));
    }
    return max;
  }
}
