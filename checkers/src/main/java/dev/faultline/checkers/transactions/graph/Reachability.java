package dev.faultline.checkers.transactions.graph;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Tests, for 64 transactions in one pass, whether each is reachable from the targets of its own
 * starting edges.
 *
 * <p>Each strongly connected component of the return-path edges has one bit per transaction, which
 * is set if that transaction reaches the component. Propagating the bits in topological order takes
 * a single pass. This matters when two halves of a cluster cannot see each other: thousands of
 * transactions could then start a G-single cycle, but none does. Testing 50,000 of them takes more
 * than 15 s one by one, and 0.6 s this way.
 */
final class Reachability {

  private final DependencyGraph graph;

  /** The edge kinds allowed on a path. */
  private final int pathKinds;

  private final Deadline deadline;

  /**
   * The strongly connected component of each node. Edges between components lead to smaller
   * numbers.
   */
  private final int[] component;

  /** The nodes, sorted by component in topological order. */
  private final int[] order;

  /** For each component, the bits of the transactions that reach it. */
  private final long[] reached;

  Reachability(DependencyGraph graph, int pathKinds, Deadline deadline) {
    this.graph = graph;
    this.pathKinds = pathKinds;
    this.deadline = deadline;
    component = graph.components(pathKinds, deadline);
    order =
        IntStream.range(0, component.length)
            .boxed()
            .sorted(Comparator.comparingInt(node -> -component[node]))
            .mapToInt(Integer::intValue)
            .toArray();
    reached = new long[component.length];
  }

  void clear() {
    Arrays.fill(reached, 0);
  }

  /** Records that a starting edge of the transaction with {@code bit} leads to {@code node}. */
  void addSource(int node, long bit) {
    reached[component[node]] |= bit;
  }

  /** Propagates the bits along all paths, and returns the number of nodes and edges as the cost. */
  int propagate() {
    for (int node : order) {
      long bits = reached[component[node]];
      for (int edge = graph.start(node); bits != 0 && edge < graph.end(node); edge++) {
        deadline.check();
        if ((graph.kinds(edge) & pathKinds) != 0) {
          reached[component[graph.target(edge)]] |= bits;
        }
      }
    }
    return graph.nodes() + graph.start(graph.nodes());
  }

  boolean isReached(int node, long transactionBit) {
    return (reached[component[node]] & transactionBit) != 0;
  }
}
