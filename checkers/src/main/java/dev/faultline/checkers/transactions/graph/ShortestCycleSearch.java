package dev.faultline.checkers.transactions.graph;

import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a shortest cycle of one class. From each possible starting transaction, it runs a
 * breadth-first search for a path back to that transaction, bounded by the length of the best cycle
 * so far.
 *
 * <p>Once a cycle is known, the search for a shorter one is limited to a fixed number of steps. In
 * a component of 100,000 transactions, proving that no shorter cycle exists could take minutes.
 */
final class ShortestCycleSearch {

  private static final int MIN_CYCLE_LENGTH = 2;
  private static final int MAX_SHORTENING_STEPS = 5_000_000;

  /** Denotes the absence of a state or junction or, as a starting edge, any edge. */
  private static final int NONE = -1;

  private final DependencyGraph graph;
  private final CycleClass cycleClass;

  /**
   * The strongly connected components under this class's edges, indexed by node or by product
   * state.
   */
  private final int[] components;

  private final Deadline deadline;

  /**
   * This search's own deadline, which may be earlier than the overall one to leave time for other
   * classes.
   */
  private Deadline searchDeadline;

  /**
   * For each state, the edge by which it was reached. {@code cameFrom} holds the previous state.
   */
  private final int[] edgeTo;

  private final int[] cameFrom;

  /**
   * The last {@code searchId} that visited each state. State 2n is node n; 2n + 1 is node n where
   * no anti-dependency may follow.
   */
  private final int[] visitedInSearch;

  private final int[] queue;
  private @Nullable Cycle shortestSoFar;
  private int searchId;
  private int queueSize;
  private long steps;

  /**
   * Prepares a search in {@code graph}, which must be a single strongly connected component.
   *
   * @throws Deadline.OutOfTimeException if {@code deadline} passes
   */
  ShortestCycleSearch(DependencyGraph graph, CycleClass cycleClass, Deadline deadline) {
    this.graph = graph;
    this.cycleClass = cycleClass;
    this.components = cycleClass.componentIds(graph, deadline);
    this.deadline = deadline;
    this.searchDeadline = deadline;
    int states = 2 * graph.nodes();
    this.edgeTo = new int[states];
    this.cameFrom = new int[states];
    this.visitedInSearch = new int[states];
    this.queue = new int[states];
  }

  /**
   * Returns the shortest cycle found, or null if there is none or time ran out before one was
   * found.
   */
  @Nullable Cycle shortest() {
    try {
      updateShortestFromOrigins(origins());
    } catch (Deadline.OutOfTimeException _) {
      // The best cycle so far is valid, though it may not be the shortest.
    }
    return shortestSoFar == null ? null : shortestSoFar.mergeTransitiveEdges();
  }

  private void updateShortestFromOrigins(int[] origins) {
    // If the starting edge's kind is allowed on the return path, sharing a component proves that a
    // cycle exists. Otherwise there may be none, so leave half of the time for the other classes.
    boolean isProven = (cycleClass.requiredStartKinds() & ~cycleClass.pathKinds()) == 0;
    searchDeadline = isProven ? deadline : deadline.half();
    Reachability reachability =
        isProven || cycleClass.allowsNonadjacentRw() || origins.length < Long.SIZE
            ? null
            : new Reachability(graph, cycleClass.pathKinds(), searchDeadline);
    for (int i = 0; i < origins.length; i++) {
      if (reachability != null && i % Long.SIZE == 0) {
        computeReachability(reachability, origins, i);
      }
      if (reachability != null && !reachability.isReached(origins[i], 1L << i)) {
        continue;
      }
      int limit = shortestSoFar == null ? graph.transactionCount() * 2 : shortestSoFar.length() - 1;
      Cycle found = searchFrom(origins[i], limit);
      shortestSoFar = found == null ? shortestSoFar : found;
      boolean isShortEnough =
          shortestSoFar != null
              && (shortestSoFar.length() == MIN_CYCLE_LENGTH || steps > MAX_SHORTENING_STEPS);
      if (isShortEnough || searchDeadline.isExpired()) {
        return;
      }
    }
  }

  /**
   * Computes reachability for up to 64 origins from index {@code first}. Each uses the bit of its
   * index modulo 64.
   */
  private void computeReachability(Reachability reachability, int[] origins, int first) {
    reachability.clear();
    for (int i = first; i < Math.min(origins.length, first + Long.SIZE); i++) {
      int origin = origins[i];
      long bit = 1L << i;
      for (int edge = graph.start(origin); edge < graph.end(origin); edge++) {
        if (canStart(origin, edge)) {
          forEachStartTarget(origin, edge, target -> reachability.addSource(target, bit));
        }
      }
    }
    steps += reachability.propagate();
  }

  /** Returns the transactions with an outgoing edge that can start a cycle. */
  private int[] origins() {
    return IntStream.range(0, graph.transactionCount())
        .filter(node ->
            IntStream.range(graph.start(node), graph.end(node))
                .anyMatch(edge -> canStart(node, edge)))
        .toArray();
  }

  /**
   * Returns whether {@code edge} from {@code origin}, which may lead to a junction, can start a
   * cycle.
   */
  private boolean canStart(int origin, int edge) {
    searchDeadline.check();
    return cycleClass.isAllowedAsStartingEdge(graph.kinds(edge))
        && mayClose(origin, graph.target(edge));
  }

  /**
   * Visits the transactions that can come second in a cycle that starts with {@code edge},
   * expanding junctions.
   */
  private void forEachStartTarget(int origin, int edge, IntConsumer visitor) {
    expandJunctions(
        graph.target(edge),
        _ -> true,
        target -> {
          if (origin != target
              && mayClose(origin, target)
              && (graph.kinds(origin, target) & cycleClass.forbiddenStartKinds()) == 0) {
            visitor.accept(target);
          }
        });
  }

  /**
   * Returns whether both ends of a starting edge are in the same component, which is necessary for
   * a cycle.
   */
  private boolean mayClose(int from, int to) {
    return components.length == graph.nodes()
        ? components[from] == components[to]
        : components[2 * from] == components[2 * to + 1];
  }

  /**
   * Visits {@code node} if it is a transaction. If it is a junction, visits its target
   * transactions, and continues along the chain of junctions for as long as they satisfy {@code
   * isNew}.
   */
  private void expandJunctions(int node, IntPredicate isNew, IntConsumer visitor) {
    if (!graph.isJunction(node)) {
      visitor.accept(node);
      return;
    }
    int junction = node;
    while (junction != NONE && isNew.test(junction)) {
      int next = NONE;
      for (int edge = graph.start(junction); edge < graph.end(junction); edge++) {
        steps++;
        searchDeadline.check();
        if (graph.isJunction(graph.target(edge))) {
          next = graph.target(edge);
        } else {
          visitor.accept(graph.target(edge));
        }
      }
      junction = next;
    }
  }

  /**
   * Searches for a cycle from {@code origin} with at most {@code limit} edges and no repeated
   * transaction.
   */
  private @Nullable Cycle searchFrom(int origin, int limit) {
    Cycle found = searchFrom(origin, NONE, limit);
    if (found == null || found.hasNoRepeatedNode()) {
      return found;
    }
    Cycle simple = null;
    for (int edge = graph.start(origin); edge < graph.end(origin); edge++) {
      if (canStart(origin, edge)) {
        Cycle other = searchFrom(origin, edge, simple == null ? limit : simple.length() - 1);
        simple = other != null && other.hasNoRepeatedNode() ? other : simple;
      }
    }
    return simple;
  }

  /**
   * Searches for a cycle of at most {@code limit} edges that starts with {@code startEdge}, or with
   * any suitable edge of {@code origin} if that is {@code NONE}.
   */
  private @Nullable Cycle searchFrom(int origin, int startEdge, int limit) {
    searchId++;
    queueSize = 0;
    for (int edge = graph.start(origin); edge < graph.end(origin); edge++) {
      if (startEdge == NONE ? canStart(origin, edge) : edge == startEdge) {
        int firstEdge = edge;
        forEachStartTarget(
            origin,
            edge,
            target ->
                enqueue(2 * target + (cycleClass.allowsNonadjacentRw() ? 1 : 0), NONE, firstEdge));
      }
    }
    int goalState = 2 * origin;
    int length = 1; // The number of edges walked so far.
    int levelEnd = queueSize;
    for (int head = 0; head < queueSize && length < limit; head++) {
      enqueueSuccessors(queue[head]);
      if (visitedInSearch[goalState] == searchId) {
        return reconstructCycle(origin, goalState);
      }
      if (head + 1 == levelEnd) {
        levelEnd = queueSize;
        length++;
      }
    }
    return null;
  }

  private void enqueueSuccessors(int state) {
    int node = state >> 1;
    boolean mayUseAntiDependency = cycleClass.allowsNonadjacentRw() && (state & 1) == 0;
    for (int edge = graph.start(node); edge < graph.end(node); edge++) {
      steps++;
      searchDeadline.check();
      if (cycleClass.isAllowedOnPath(graph.kinds(edge))) {
        followEdge(state, edge, 0);
      }
      if (mayUseAntiDependency && (graph.kinds(edge) & Dependency.RW) != 0) {
        followEdge(state, edge, 1);
      }
    }
  }

  /**
   * Follows {@code edge} from {@code state}. Each junction is expanded only once per search,
   * because a later visit cannot give a shorter path to its targets.
   *
   * @param antiDependencyBit 1 if the edge is used as an anti-dependency, which must not be
   *     followed by another; otherwise 0
   */
  private void followEdge(int state, int edge, int antiDependencyBit) {
    int target = graph.target(edge);
    if (!graph.isJunction(target)) {
      enqueue(2 * target + antiDependencyBit, state, edge);
      return;
    }
    expandJunctions(
        target,
        junction -> {
          boolean isNew = visitedInSearch[2 * junction] != searchId;
          visitedInSearch[2 * junction] = searchId;
          return isNew;
        },
        after -> {
          if (after != state >> 1) {
            enqueue(2 * after + antiDependencyBit, state, edge);
          }
        });
  }

  private void enqueue(int state, int previousState, int edge) {
    if (visitedInSearch[state] != searchId) {
      visitedInSearch[state] = searchId;
      cameFrom[state] = previousState;
      edgeTo[state] = edge;
      queue[queueSize++] = state;
    }
  }

  private Cycle reconstructCycle(int origin, int goalState) {
    int length = 0;
    for (int state = goalState; state != NONE; state = cameFrom[state]) {
      length++;
    }
    int[] nodes = new int[length];
    int[] kinds = new int[length];
    nodes[0] = origin;
    int state = goalState;
    for (int index = length - 1; index > 0; index--) {
      boolean isAntiDependency = (state & 1) == 1;
      int found = graph.kinds(edgeTo[state]);
      kinds[index] = isAntiDependency ? Dependency.RW : cycleClass.selectReturnPathKind(found);
      state = cameFrom[state];
      nodes[index] = state >> 1;
    }
    kinds[0] = cycleClass.selectStartingEdgeKind(graph.kinds(edgeTo[state]));
    return new Cycle(cycleClass.anomaly(), nodes, kinds);
  }
}
