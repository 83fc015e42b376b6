package dev.faultline.checkers.transactions.graph;

import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;

/**
 * Numbers the strongly connected components of a graph with an iterative version of Tarjan's
 * algorithm (SIAM J. Comput. 1972).
 *
 * <p>Components are numbered in the order in which they are finished, which is a reverse
 * topological order: edges between components lead to smaller numbers.
 */
final class StrongComponents {

  private static final int NONE = -1;

  /**
   * A directed graph, defined by functions.
   *
   * @param slotCount returns the number of successor slots of a node
   * @param successor returns the successor of a node in a given slot, or -1 if that slot is empty
   */
  record Digraph(int nodes, IntUnaryOperator slotCount, IntBinaryOperator successor) {}

  /**
   * The component of each finished node. For a node still on the stack, its negated discovery
   * index.
   */
  private final int[] component;

  /**
   * The lowlink of each node: the lowest discovery index known to be reachable from it, or 0 if it
   * is unvisited.
   */
  private final int[] low;

  /**
   * The next successor slot to examine for each node. {@code parent} holds its parent in the
   * depth-first search.
   */
  private final int[] nextSlot;

  private final int[] parent;
  private final int[] stack;
  private int stackSize;
  private int discoveryCount;
  private int componentCount;

  private StrongComponents(int nodes) {
    this.component = new int[nodes];
    this.low = new int[nodes];
    this.nextSlot = new int[nodes];
    this.parent = new int[nodes];
    this.stack = new int[nodes];
  }

  /**
   * Returns the number of each node's component.
   *
   * @throws Deadline.OutOfTimeException if {@code deadline} passes
   */
  static int[] of(Digraph graph, Deadline deadline) {
    StrongComponents search = new StrongComponents(graph.nodes());
    for (int root = 0; root < graph.nodes(); root++) {
      int node = search.low[root] == 0 ? search.enter(root, NONE) : NONE;
      while (node != NONE) {
        deadline.check();
        if (search.nextSlot[node] == graph.slotCount().applyAsInt(node)) {
          node = search.leave(node);
        } else {
          int successor = graph.successor().applyAsInt(node, search.nextSlot[node]++);
          node = successor == NONE ? node : search.advance(node, successor);
        }
      }
    }
    return search.component;
  }

  /** Assigns {@code node} its discovery index, pushes it on the stack, and returns it. */
  private int enter(int node, int parentNode) {
    parent[node] = parentNode;
    low[node] = ++discoveryCount;
    component[node] = -discoveryCount;
    stack[stackSize++] = node;
    return node;
  }

  /**
   * Follows an edge, and returns the node to continue with: the successor if it is unvisited,
   * otherwise {@code node}.
   */
  private int advance(int node, int successor) {
    if (low[successor] == 0) {
      return enter(successor, node);
    }
    if (component[successor] < 0) {
      // Use the successor's lowlink instead of its index: any lower index on the stack will do.
      low[node] = Math.min(low[node], low[successor]);
    }
    return node;
  }

  /** Finishes {@code node}, and returns its parent in the depth-first search. */
  private int leave(int node) {
    if (low[node] == -component[node]) {
      int member;
      do {
        member = stack[--stackSize];
        component[member] = componentCount;
      } while (member != node);
      componentCount++;
    } else {
      low[parent[node]] = Math.min(low[parent[node]], low[node]);
    }
    return parent[node];
  }
}
