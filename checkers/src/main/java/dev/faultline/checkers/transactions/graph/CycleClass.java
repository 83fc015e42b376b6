package dev.faultline.checkers.transactions.graph;

import static dev.faultline.checkers.transactions.graph.Dependency.PROCESS;
import static dev.faultline.checkers.transactions.graph.Dependency.REALTIME;
import static dev.faultline.checkers.transactions.graph.Dependency.RW;
import static dev.faultline.checkers.transactions.graph.Dependency.WR;
import static dev.faultline.checkers.transactions.graph.Dependency.WW;

import dev.faultline.checkers.transactions.graph.StrongComponents.Digraph;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.List;

/**
 * A class of cycles, defined by a required starting edge and the edge kinds allowed on the return
 * path.
 *
 * @param anomaly the anomaly that such a cycle represents
 * @param requiredStartKinds the starting edge must have one of these kinds
 * @param forbiddenStartKinds the starting edge must have none of these kinds, because the cycle
 *     would then belong to a simpler class
 * @param pathKinds the edge kinds allowed on the return path
 * @param allowsNonadjacentRw whether the return path may also use anti-dependencies, provided that
 *     no two are adjacent
 */
record CycleClass(
    Anomaly anomaly,
    int requiredStartKinds,
    int forbiddenStartKinds,
    int pathKinds,
    boolean allowsNonadjacentRw) {

  /** The order that is added to the data dependencies: none, process order or real-time order. */
  enum Variant {
    DATA(0, ""),
    PROCESS_ORDER(PROCESS, "-process"),
    REAL_TIME(REALTIME, "-realtime");

    private final int dependencyKind;
    private final String anomalyNameSuffix;

    Variant(int dependencyKind, String anomalyNameSuffix) {
      this.dependencyKind = dependencyKind;
      this.anomalyNameSuffix = anomalyNameSuffix;
    }

    int dependencyKind() {
      return dependencyKind;
    }

    private Anomaly anomaly(String baseName) {
      return Anomaly.named(baseName + anomalyNameSuffix).orElseThrow();
    }
  }

  private static final int WW_OR_WR = WW | WR;

  /** Returns the cycle classes of {@code variant}, the most severe first. */
  static List<CycleClass> of(Variant variant) {
    return List.of(g0(variant), g1c(variant), gSingle(variant), gNonadjacent(variant), g2(variant));
  }

  static CycleClass g0(Variant variant) {
    return variant == Variant.DATA
        ? new CycleClass(Anomaly.G0, WW, 0, WW, false)
        : new CycleClass(
            variant.anomaly("G0"), variant.dependencyKind, WW, WW | variant.dependencyKind, false);
  }

  static CycleClass g1c(Variant variant) {
    int pathKinds = WW_OR_WR | variant.dependencyKind;
    return variant == Variant.DATA
        ? new CycleClass(Anomaly.G1C, WR, WW, pathKinds, false)
        : new CycleClass(
            variant.anomaly("G1c"), variant.dependencyKind, WW_OR_WR, pathKinds, false);
  }

  static CycleClass gSingle(Variant variant) {
    int pathKinds = WW_OR_WR | variant.dependencyKind;
    return new CycleClass(variant.anomaly("G-single-item"), RW, WW_OR_WR, pathKinds, false);
  }

  static CycleClass gNonadjacent(Variant variant) {
    int pathKinds = WW_OR_WR | variant.dependencyKind;
    return new CycleClass(variant.anomaly("G-nonadjacent-item"), RW, WW_OR_WR, pathKinds, true);
  }

  static CycleClass g2(Variant variant) {
    int pathKinds = WW_OR_WR | RW | variant.dependencyKind;
    return new CycleClass(variant.anomaly("G2-item"), RW, WW_OR_WR, pathKinds, false);
  }

  boolean isAllowedAsStartingEdge(int edgeKindMask) {
    return (edgeKindMask & requiredStartKinds) != 0 && (edgeKindMask & forbiddenStartKinds) == 0;
  }

  boolean isAllowedOnPath(int edgeKindMask) {
    return (edgeKindMask & pathKinds) != 0;
  }

  int selectStartingEdgeKind(int edgeKindMask) {
    return Integer.lowestOneBit(edgeKindMask & requiredStartKinds);
  }

  int selectReturnPathKind(int edgeKindMask) {
    return Integer.lowestOneBit(edgeKindMask & pathKinds);
  }

  /**
   * Returns the strongly connected component of each node, using only the edges of this class. If
   * anti-dependencies must not be adjacent, the components are those of a product graph, in which
   * state {@code 2n + 1} is node {@code n} reached by an anti-dependency and state {@code 2n} is
   * node {@code n} reached by another edge.
   */
  int[] componentIds(DependencyGraph graph, Deadline deadline) {
    if (requiredStartKinds != RW || isAllowedOnPath(RW)) {
      return graph.components(pathKinds | requiredStartKinds, deadline);
    }
    return StrongComponents.of(
        new Digraph(
            2 * graph.nodes(),
            state -> 2 * (graph.end(state >> 1) - graph.start(state >> 1)),
            (state, slot) -> {
              int node = state >> 1;
              int edge = graph.start(node) + (slot >> 1);
              if ((slot & 1) == 0) {
                return isAllowedOnPath(graph.kinds(edge)) ? 2 * graph.target(edge) : -1;
              }
              // The edges into and out of a junction together form one anti-dependency.
              boolean isFree = graph.isJunction(node) == ((state & 1) == 1);
              boolean mayFollow = isFree && (graph.kinds(edge) & RW) != 0;
              return mayFollow ? 2 * graph.target(edge) + 1 : -1;
            }),
        deadline);
  }
}
