package dev.faultline.checkers.transactions;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * The known version order of all registers, as a directed graph whose edges are indexed by source
 * version.
 */
final class VersionGraph {

  /**
   * An edge of the version order: version {@code before} precedes version {@code after}.
   *
   * @param source the source of this knowledge
   * @param accesses the access that wrote or read {@code before} and the one that wrote or read
   *     {@code after}, which may be the same; empty if the edge is not derived from transactions
   */
  record Edge(int before, int after, VersionSource source, List<Access> accesses) {

    Access earlierAccess() {
      return accesses.getFirst();
    }

    Access laterAccess() {
      return accesses.getLast();
    }
  }

  /**
   * The number of edge traversals after which the best cycle so far is accepted, even if a shorter
   * one may exist.
   */
  private static final int MAX_SHORTENING_STEPS = 20_000;

  /** The minimum length of a cycle. */
  private static final int MIN_CYCLE_LENGTH = 2;

  private final List<Edge> edges;

  /** For each version, the index of its first outgoing edge. */
  private final int[] starts;

  private int traversedEdgeCount;

  VersionGraph(int versions, List<Edge> edges) {
    starts = new int[versions + 1];
    edges.forEach(edge -> starts[edge.before() + 1]++);
    for (int version = 0; version < versions; version++) {
      starts[version + 1] += starts[version];
    }
    int[] offsets = starts.clone();
    Edge[] sorted = new Edge[edges.size()];
    edges.forEach(edge -> sorted[offsets[edge.before()]++] = edge);
    this.edges = Arrays.asList(sorted);
  }

  List<Edge> allEdges() {
    return edges;
  }

  boolean hasEdgesFrom(int version) {
    return starts[version] < starts[version + 1];
  }

  List<Edge> edgesFrom(int version) {
    return edges.subList(starts[version], starts[version + 1]);
  }

  /**
   * Returns a shortest path whose intermediate versions satisfy {@code mayTraverse}, or an empty
   * list if there is none.
   */
  List<Edge> shortestPath(int before, int after, IntPredicate mayTraverse) {
    Map<Integer, Edge> reachedBy = new HashMap<>();
    Deque<Integer> queue = new ArrayDeque<>(List.of(before));
    while (!queue.isEmpty() && !reachedBy.containsKey(after)) {
      for (Edge edge : edgesFrom(queue.remove())) {
        traversedEdgeCount++;
        int to = edge.after();
        if ((to == after || mayTraverse.test(to)) && reachedBy.putIfAbsent(to, edge) == null) {
          queue.add(to);
        }
      }
    }
    Deque<Edge> path = new ArrayDeque<>();
    Edge edge = reachedBy.get(after);
    while (edge != null) {
      path.addFirst(edge);
      edge = edge.before() == before ? null : reachedBy.get(edge.before());
    }
    return List.copyOf(path);
  }

  /** Returns a short cycle within {@code versions}, which must be sorted. */
  List<Edge> shortCycle(int[] versions) {
    List<Edge> best = List.of();
    traversedEdgeCount = 0;
    for (int version : versions) {
      if (best.size() == MIN_CYCLE_LENGTH || traversedEdgeCount >= MAX_SHORTENING_STEPS) {
        break;
      }
      List<Edge> found =
          shortestPath(version, version, to -> Arrays.binarySearch(versions, to) >= 0);
      best = best.isEmpty() || found.size() < best.size() ? found : best;
    }
    return best;
  }
}
