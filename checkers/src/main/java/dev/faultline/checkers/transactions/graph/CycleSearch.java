package dev.faultline.checkers.transactions.graph;

import dev.faultline.checkers.transactions.graph.CycleClass.Variant;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the classes of cycles in a strongly connected component, with a shortest cycle of each.
 *
 * <p>Classes implied by one already found in the component are skipped. For example, G1c is not
 * reported after G0.
 *
 * @param graph the dependency graph
 * @param orderMask the orders that the graph contains in addition to data dependencies, as a bit
 *     mask of {@link Dependency#PROCESS} and {@link Dependency#REALTIME}
 * @param deadline when to stop; {@link Deadline#workTimedOut} reports whether the search was cut
 *     short
 */
public record CycleSearch(DependencyGraph graph, int orderMask, Deadline deadline) {

  /**
   * Returns one cycle of each class found in {@code component}, the most severe first.
   *
   * @param component a component returned by {@link DependencyGraph#components}
   */
  public List<Cycle> search(int[] component) {
    List<Cycle> found = new ArrayList<>();
    try {
      search(graph.subgraph(component, deadline), found);
    } catch (Deadline.OutOfTimeException _) {
      // Return the cycles found so far.
    }
    return found.stream().map(cycle -> cycle.mapNodes(component)).toList();
  }

  private void search(DependencyGraph component, List<Cycle> found) {
    Set<Anomaly> known = EnumSet.noneOf(Anomaly.class);
    for (Variant variant : Variant.values()) {
      for (CycleClass cycleClass : CycleClass.of(variant)) {
        boolean shouldSearch =
            (variant.dependencyKind() & ~orderMask) == 0 && !known.contains(cycleClass.anomaly());
        Cycle cycle =
            shouldSearch && !deadline.isExpired()
                ? new ShortestCycleSearch(component, cycleClass, deadline).shortest()
                : null;
        if (cycle != null) {
          found.add(cycle);
          known.addAll(ModelLattice.implied(cycleClass.anomaly()));
        }
      }
    }
  }
}
