package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.graph.Deadline;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An acyclic graph that keeps a topological order while labelled edges are added and removed.
 *
 * <p>An edge that points backwards can close a cycle only within the stretch of the order between
 * its ends. That stretch is searched from both ends at once. The side that is exhausted first is
 * moved past the other end (Marchetti-Spaccamela, Nanni and Rohnert 1996), which leaves the
 * relative order of all other nodes unchanged. Removing an edge changes no position.
 */
final class OrderedGraph {

  /** Receives the nodes that were moved. */
  @FunctionalInterface
  interface MoveListener {

    /** Reports that {@code nodes}, in ascending order, moved to later or to earlier positions. */
    void moved(int[] nodes, boolean later);
  }

  /** The edges of one direction, and the state of a breadth-first search along them. */
  private final class Direction {
    final Adjacency permanentEdges;

    /** For each node, pairs of a neighbour and a label. */
    final @Nullable IntArrayList[] added;

    final IntArrayList queue = new IntArrayList();
    final int[] lastReachedBySearch;
    final int[] parent;
    final int[] parentLabel;
    int queueHead;

    Direction(Adjacency permanentEdges, int nodes) {
      this.permanentEdges = permanentEdges;
      added = new IntArrayList[nodes];
      lastReachedBySearch = new int[nodes];
      parent = new int[nodes];
      parentLabel = new int[nodes];
    }

    void restart() {
      queue.resize(0);
      queueHead = 0;
    }

    boolean isExhausted() {
      return queueHead == queue.size();
    }

    /** Follows the edges of the next node, and stops if they meet the {@code other} search. */
    void expand(Direction other, IntPredicate usable) {
      deadline.check();
      int node = queue.get(queueHead++);
      for (int i = permanentEdges.start(node);
          i < permanentEdges.end(node) && meetingNode == NONE;
          i++) {
        visit(permanentEdges.get(i), node, NONE, other);
      }
      IntArrayList edges = added[node];
      steps +=
          1
              + (permanentEdges.end(node)
                      - permanentEdges.start(node)
                      + (edges == null ? 0 : edges.size()))
                  / SCANNED_PER_STEP;
      for (int i = 0; edges != null && i < edges.size() && meetingNode == NONE; i += 2) {
        if (usable.test(edges.get(i + 1))) {
          visit(edges.get(i), node, edges.get(i + 1), other);
        }
      }
    }

    /**
     * Enqueues {@code node} if it is new and within the searched positions, and records a meeting
     * with the {@code other} search.
     */
    void visit(int node, int from, int label, Direction other) {
      if (lastReachedBySearch[node] != searchId
          && position[node] >= minSearchedPosition
          && position[node] <= maxSearchedPosition) {
        lastReachedBySearch[node] = searchId;
        parent[node] = from;
        parentLabel[node] = label;
        queue.add(node);
        if (other.lastReachedBySearch[node] == searchId) {
          meetingNode = node;
        }
      }
    }

    void add(int node, int neighbour, int label) {
      IntArrayList edges = added[node];
      if (edges == null) {
        edges = new IntArrayList();
        added[node] = edges;
      }
      edges.add(neighbour);
      edges.add(label);
    }

    /** Removes one edge of {@code node} that has {@code label}. */
    void remove(int node, int label) {
      IntArrayList edges = added[node];
      for (int i = edges == null ? 0 : edges.size(); edges != null && i > 0; i -= 2) {
        if (edges.get(i - 1) == label) {
          edges.set(i - 1, edges.get(edges.size() - 1));
          edges.set(i - 2, edges.get(edges.size() - 2));
          edges.resize(edges.size() - 2);
          return;
        }
      }
    }

    void appendPathFromMeetingNode(IntArrayList nodes, IntArrayList labels) {
      for (int node = meetingNode; node != NONE; node = parent[node]) {
        nodes.add(node);
        if (parentLabel[node] != NONE) {
          labels.add(parentLabel[node]);
        }
      }
    }
  }

  /** The number of array entries that can be scanned in the time that it takes to visit a node. */
  private static final int SCANNED_PER_STEP = 16;

  private final Deadline deadline;
  private final MoveListener listener;
  private final int[] order;
  private final int[] position;
  private final Direction forward;
  private final Direction backward;
  private long addedEdgeCount;
  private long steps;

  // The last search: its number, the stretch of the order, and where its two sides met.
  private int searchId;
  private int minSearchedPosition;
  private int maxSearchedPosition;
  private int meetingNode;

  /**
   * Creates a graph with the edges of {@code fixed}, of which {@code order} is a topological order.
   */
  OrderedGraph(Precedence fixed, int[] order, MoveListener listener, Deadline deadline) {
    this.deadline = deadline;
    this.listener = listener;
    this.order = order;
    position = new int[order.length];
    for (int index = 0; index < order.length; index++) {
      position[order[index]] = index;
    }
    forward = new Direction(fixed.successors(), order.length);
    backward = new Direction(fixed.predecessors(), order.length);
  }

  int position(int node) {
    return position[node];
  }

  /** Returns the work done so far, in visits of a node. */
  long steps() {
    return steps;
  }

  long addedEdgeCount() {
    return addedEdgeCount;
  }

  /**
   * Returns whether edges from {@code sources} to {@code target} would close a cycle, using only
   * the added edges whose labels are {@code usable}.
   */
  boolean closesCycle(IntArrayList sources, int target, IntPredicate usable) {
    searchId++;
    meetingNode = NONE;
    minSearchedPosition = position[target];
    maxSearchedPosition = minSearchedPosition;
    for (int i = 0; i < sources.size(); i++) {
      maxSearchedPosition = Math.max(maxSearchedPosition, position[sources.get(i)]);
    }
    forward.restart();
    backward.restart();
    forward.visit(target, NONE, NONE, backward);
    for (int i = 0; i < sources.size(); i++) {
      backward.visit(sources.get(i), NONE, NONE, forward);
    }
    while (meetingNode == NONE && !forward.isExhausted() && !backward.isExhausted()) {
      if (backward.queueHead <= forward.queueHead) {
        backward.expand(forward, usable);
      } else {
        forward.expand(backward, usable);
      }
    }
    return meetingNode != NONE;
  }

  /** Appends the nodes and labels of the cycle that {@link #closesCycle} has just found. */
  void traceCycle(IntArrayList nodes, IntArrayList labels) {
    forward.appendPathFromMeetingNode(nodes, labels);
    backward.appendPathFromMeetingNode(nodes, labels);
  }

  /** Adds edges from {@code sources} to {@code target}, which must close no cycle. */
  void add(IntArrayList sources, int target, int label) {
    if (closesCycle(sources, target, _ -> true)) {
      throw new IllegalStateException("the edges to node " + target + " close a cycle");
    }
    if (maxSearchedPosition > minSearchedPosition) {
      move(backward.isExhausted() ? backward : forward);
    }
    for (int i = 0; i < sources.size(); i++) {
      forward.add(sources.get(i), target, label);
      backward.add(target, sources.get(i), label);
    }
    addedEdgeCount += sources.size();
  }

  /** Removes edges that {@link #add} added with the same arguments. */
  void remove(IntArrayList sources, int target, int label) {
    for (int i = 0; i < sources.size(); i++) {
      forward.remove(sources.get(i), label);
      backward.remove(target, label);
    }
    addedEdgeCount -= sources.size();
  }

  /** Moves the nodes that {@code side} reached to the far end of the searched stretch. */
  private void move(Direction side) {
    int[] moved = side.queue.toArray();
    Arrays.setAll(moved, i -> position[moved[i]]);
    Arrays.sort(moved);
    Arrays.setAll(moved, i -> order[moved[i]]);
    steps += moved.length + (maxSearchedPosition - minSearchedPosition) / SCANNED_PER_STEP;
    boolean later = side == forward;
    int step = later ? 1 : -1;
    int free = later ? minSearchedPosition : maxSearchedPosition;
    for (int index = free;
        index >= minSearchedPosition && index <= maxSearchedPosition;
        index += step) {
      if (side.lastReachedBySearch[order[index]] != searchId) {
        placeAtPosition(order[index], free);
        free += step;
      }
    }
    for (int i = 0; i < moved.length; i++) {
      placeAtPosition(moved[i], (later ? free : minSearchedPosition) + i);
    }
    listener.moved(moved, later);
  }

  private void placeAtPosition(int node, int index) {
    order[index] = node;
    position[node] = index;
  }

  int[] topologicalOrder() {
    return order;
  }
}
