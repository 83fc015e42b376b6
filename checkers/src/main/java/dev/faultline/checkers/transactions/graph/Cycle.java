package dev.faultline.checkers.transactions.graph;

import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * An immutable dependency cycle. An edge of {@code kind(i)} leads from {@code node(i)} to {@code
 * node(i + 1)}, and the last edge leads back to {@code node(0)}. No transaction occurs twice.
 */
public final class Cycle {

  private final Anomaly anomaly;
  private final int[] nodes;
  private final int[] edgeKinds;

  Cycle(Anomaly anomaly, int[] nodes, int[] edgeKinds) {
    this.anomaly = anomaly;
    this.nodes = nodes.clone();
    this.edgeKinds = edgeKinds.clone();
  }

  /** Creates a cycle of the narrowest class that its {@code edgeKinds} of edges belong to. */
  public static Cycle classified(int[] nodes, int[] edgeKinds) {
    int all = IntStream.of(edgeKinds).reduce(0, (one, other) -> one | other);
    long rwCount = IntStream.of(edgeKinds).filter(kind -> kind == Dependency.RW).count();
    boolean areAdjacent =
        IntStream.range(0, edgeKinds.length)
            .anyMatch(i -> (edgeKinds[i] & edgeKinds[(i + 1) % edgeKinds.length]) == Dependency.RW);
    CycleClass.Variant form =
        (all & Dependency.REALTIME) != 0
            ? CycleClass.Variant.REAL_TIME
            : (all & Dependency.PROCESS) != 0
                ? CycleClass.Variant.PROCESS_ORDER
                : CycleClass.Variant.DATA;
    CycleClass narrowest;
    if (rwCount == 0) {
      narrowest = (all & Dependency.WR) == 0 ? CycleClass.g0(form) : CycleClass.g1c(form);
    } else if (rwCount == 1) {
      narrowest = CycleClass.gSingle(form);
    } else {
      narrowest = areAdjacent ? CycleClass.g2(form) : CycleClass.gNonadjacent(form);
    }
    return new Cycle(narrowest.anomaly(), nodes, edgeKinds);
  }

  /** Returns the number of anti-dependencies in this cycle. */
  public long antiDependencies() {
    return IntStream.of(edgeKinds).filter(kind -> kind == Dependency.RW).count();
  }

  public Anomaly anomaly() {
    return anomaly;
  }

  /** Returns a copy of this cycle classified as the anomaly {@code other}. */
  public Cycle withAnomaly(Anomaly other) {
    return new Cycle(other, nodes, edgeKinds);
  }

  public int length() {
    return nodes.length;
  }

  /** Returns the transaction at index {@code index}, modulo the cycle's length. */
  public int node(int index) {
    return nodes[index % nodes.length];
  }

  /**
   * Returns the single {@link Dependency} kind of the edge from {@code index} to the next
   * transaction.
   */
  public int kind(int index) {
    return edgeKinds[index];
  }

  boolean hasNoRepeatedNode() {
    return Arrays.stream(nodes).distinct().count() == nodes.length;
  }

  /**
   * Translates this cycle from a subgraph to the full graph, replacing each node with its entry in
   * {@code members}.
   */
  Cycle mapNodes(int[] members) {
    return new Cycle(anomaly, IntStream.of(nodes).map(node -> members[node]).toArray(), edgeKinds);
  }

  /**
   * Returns this cycle with consecutive real-time edges merged, and likewise consecutive process
   * edges. Both orders are transitive, but the graph contains only edges to direct successors.
   */
  Cycle mergeTransitiveEdges() {
    int length = nodes.length;
    int first = 0; // Start where no run of edges wraps around.
    while (first < length && canMerge(edgeKinds[(first + length - 1) % length], edgeKinds[first])) {
      first++;
    }
    int[] mergedNodes = new int[length];
    int[] mergedKinds = new int[length];
    int size = 0;
    for (int i = 0; i < length; i++) {
      int at = (first + i) % length;
      if (size == 0 || !canMerge(mergedKinds[size - 1], edgeKinds[at])) {
        mergedNodes[size] = nodes[at];
        mergedKinds[size++] = edgeKinds[at];
      }
    }
    return new Cycle(anomaly, Arrays.copyOf(mergedNodes, size), Arrays.copyOf(mergedKinds, size));
  }

  private static boolean canMerge(int kind, int nextKind) {
    return kind == nextKind && (kind == Dependency.REALTIME || kind == Dependency.PROCESS);
  }

  @Override
  public String toString() {
    StringBuilder out = new StringBuilder(anomaly.word()).append(':');
    for (int i = 0; i < nodes.length; i++) {
      out.append(' ')
          .append(nodes[i])
          .append(" -")
          .append(Dependency.label(edgeKinds[i]))
          .append("->");
    }
    return out.append(' ').append(nodes[0]).toString();
  }
}
