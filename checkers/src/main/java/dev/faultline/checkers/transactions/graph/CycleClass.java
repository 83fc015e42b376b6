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
 * @param needs the starting edge must have one of these kinds
 * @param lacks the starting edge must have none of these kinds, because the cycle would then belong
 *     to a simpler class
 * @param way the edge kinds allowed on the return path
 * @param apart whether the return path may also use anti-dependencies, provided that no two are
 *     adjacent
 */
record CycleClass(Anomaly anomaly, int needs, int lacks, int way, boolean apart) {

  /** The order that is added to the data dependencies: none, process order or real-time order. */
  enum Form {
    DATA(0, ""),
    PROCESS_ORDER(PROCESS, "-process"),
    REAL_TIME(REALTIME, "-realtime");

    private final int kind;
    private final String suffix;

    Form(int kind, String suffix) {
      this.kind = kind;
      this.suffix = suffix;
    }

    int kind() {
      return kind;
    }

    private Anomaly anomaly(String ofData) {
      return Anomaly.named(ofData + suffix).orElseThrow();
    }
  }

  private static final int DATA_BUT_RW = WW | WR;

  /** Returns the cycle classes of {@code form}, the most severe first. */
  static List<CycleClass> of(Form form) {
    return List.of(writes(form), reads(form), single(form), nonadjacent(form), any(form));
  }

  static CycleClass writes(Form form) {
    return form == Form.DATA
        ? new CycleClass(Anomaly.G0, WW, 0, WW, false)
        : new CycleClass(form.anomaly("G0"), form.kind, WW, WW | form.kind, false);
  }

  static CycleClass reads(Form form) {
    int way = DATA_BUT_RW | form.kind;
    return form == Form.DATA
        ? new CycleClass(Anomaly.G1C, WR, WW, way, false)
        : new CycleClass(form.anomaly("G1c"), form.kind, DATA_BUT_RW, way, false);
  }

  static CycleClass single(Form form) {
    int way = DATA_BUT_RW | form.kind;
    return new CycleClass(form.anomaly("G-single-item"), RW, DATA_BUT_RW, way, false);
  }

  static CycleClass nonadjacent(Form form) {
    int way = DATA_BUT_RW | form.kind;
    return new CycleClass(form.anomaly("G-nonadjacent-item"), RW, DATA_BUT_RW, way, true);
  }

  static CycleClass any(Form form) {
    int way = DATA_BUT_RW | RW | form.kind;
    return new CycleClass(form.anomaly("G2-item"), RW, DATA_BUT_RW, way, false);
  }

  boolean canStart(int kinds) {
    return (kinds & needs) != 0 && (kinds & lacks) == 0;
  }

  boolean isOnWay(int kinds) {
    return (kinds & way) != 0;
  }

  int startKind(int kinds) {
    return Integer.lowestOneBit(kinds & needs);
  }

  int wayKind(int kinds) {
    return Integer.lowestOneBit(kinds & way);
  }

  /**
   * Returns the strongly connected component of each node, using only the edges of this class. If
   * anti-dependencies must not be adjacent, the components are those of a product graph, in which
   * state {@code 2n + 1} is node {@code n} reached by an anti-dependency and state {@code 2n} is
   * node {@code n} reached by another edge.
   */
  int[] within(DependencyGraph graph, Deadline deadline) {
    if (needs != RW || isOnWay(RW)) {
      return graph.components(way | needs, deadline);
    }
    return StrongComponents.of(
        new Digraph(
            2 * graph.nodes(),
            state -> 2 * (graph.end(state >> 1) - graph.start(state >> 1)),
            (state, place) -> {
              int node = state >> 1;
              int edge = graph.start(node) + (place >> 1);
              if ((place & 1) == 0) {
                return isOnWay(graph.kinds(edge)) ? 2 * graph.target(edge) : -1;
              }
              // The edges into and out of a junction together form one anti-dependency.
              boolean isFree = graph.isJunction(node) == ((state & 1) == 1);
              boolean mayFollow = isFree && (graph.kinds(edge) & RW) != 0;
              return mayFollow ? 2 * graph.target(edge) + 1 : -1;
            }),
        deadline);
  }
}
