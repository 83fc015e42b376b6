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
final class WitnessSearch {

  private static final int FEWEST = 2;
  private static final int STEPS_FOR_SHORTER = 5_000_000;

  /** Denotes the absence of a state or junction or, as a starting edge, any edge. */
  private static final int NONE = -1;

  private final DependencyGraph graph;
  private final CycleClass wanted;

  /**
   * The strongly connected components under this class's edges, indexed by node or by product
   * state.
   */
  private final int[] within;

  private final Deadline deadline;

  /**
   * This search's own deadline, which may be earlier than the overall one to leave time for other
   * classes.
   */
  private Deadline time;

  /**
   * For each state, the edge by which it was reached. {@code cameFrom} holds the previous state.
   */
  private final int[] edgeTo;

  private final int[] cameFrom;
  private final int[] seen;
  private final int[] queue;
  private @Nullable Cycle best;
  private int stamp;
  private int filled;
  private long steps;

  /**
   * Prepares a search in {@code graph}, which must be a single strongly connected component.
   *
   * @throws Deadline.OutOfTimeException if {@code deadline} passes
   */
  WitnessSearch(DependencyGraph graph, CycleClass wanted, Deadline deadline) {
    this.graph = graph;
    this.wanted = wanted;
    this.within = wanted.within(graph, deadline);
    this.deadline = deadline;
    this.time = deadline;
    int states = 2 * graph.nodes();
    this.edgeTo = new int[states];
    this.cameFrom = new int[states];
    this.seen = new int[states];
    this.queue = new int[states];
  }

  /**
   * Returns the shortest cycle found, or null if there is none or time ran out before one was
   * found.
   */
  @Nullable Cycle shortest() {
    try {
      search(origins());
    } catch (Deadline.OutOfTimeException unused) {
      // The best cycle so far is valid, though it may not be the shortest.
    }
    return best == null ? null : best.joined();
  }

  private void search(int[] origins) {
    // If the starting edge's kind is allowed on the return path, sharing a component proves that a
    // cycle exists. Otherwise there may be none, so leave half of the time for the other classes.
    boolean isProven = (wanted.needs() & ~wanted.way()) == 0;
    time = isProven ? deadline : deadline.half();
    Reachability ways =
        isProven || wanted.apart() || origins.length < Long.SIZE
            ? null
            : new Reachability(graph, wanted.way(), time);
    for (int i = 0; i < origins.length; i++) {
      if (ways != null && i % Long.SIZE == 0) {
        follow(ways, origins, i);
      }
      if (ways != null && !ways.isReached(origins[i], 1L << i)) {
        continue;
      }
      int limit = best == null ? graph.transactions() * 2 : best.length() - 1;
      Cycle found = from(origins[i], limit);
      best = found == null ? best : found;
      boolean isGood = best != null && (best.length() == FEWEST || steps > STEPS_FOR_SHORTER);
      if (isGood || time.isOver()) {
        return;
      }
    }
  }

  /**
   * Computes reachability for up to 64 origins from index {@code first}. Each uses the bit of its
   * index modulo 64.
   */
  private void follow(Reachability ways, int[] origins, int first) {
    ways.clear();
    for (int i = first; i < Math.min(origins.length, first + Long.SIZE); i++) {
      int origin = origins[i];
      long bit = 1L << i;
      for (int edge = graph.start(origin); edge < graph.end(origin); edge++) {
        if (canStart(origin, edge)) {
          start(origin, edge, target -> ways.start(target, bit));
        }
      }
    }
    steps += ways.follow();
  }

  /** Returns the transactions with an outgoing edge that can start a cycle. */
  private int[] origins() {
    return IntStream.range(0, graph.transactions())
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
    time.check();
    return wanted.canStart(graph.kinds(edge)) && mayClose(origin, graph.target(edge));
  }

  /**
   * Visits the transactions that can come second in a cycle that starts with {@code edge},
   * expanding junctions.
   */
  private void start(int origin, int edge, IntConsumer visitor) {
    beyond(
        graph.target(edge),
        unused -> true,
        target -> {
          if (origin != target
              && mayClose(origin, target)
              && (graph.kinds(origin, target) & wanted.lacks()) == 0) {
            visitor.accept(target);
          }
        });
  }

  /**
   * Returns whether both ends of a starting edge are in the same component, which is necessary for
   * a cycle.
   */
  private boolean mayClose(int from, int to) {
    return within.length == graph.nodes()
        ? within[from] == within[to]
        : within[2 * from] == within[2 * to + 1];
  }

  /**
   * Visits {@code node} if it is a transaction. If it is a junction, visits its target
   * transactions, and continues along the chain of junctions for as long as they satisfy {@code
   * isNew}.
   */
  private void beyond(int node, IntPredicate isNew, IntConsumer visitor) {
    if (!graph.isJunction(node)) {
      visitor.accept(node);
      return;
    }
    int junction = node;
    while (junction != NONE && isNew.test(junction)) {
      int next = NONE;
      for (int edge = graph.start(junction); edge < graph.end(junction); edge++) {
        steps++;
        time.check();
        if (graph.isJunction(graph.target(edge))) {
          next = graph.target(edge);
        } else {
          visitor.accept(graph.target(edge));
        }
      }
      junction = next;
    }
  }

  private @Nullable Cycle from(int origin, int limit) {
    Cycle found = from(origin, NONE, limit);
    if (found == null || found.isSimple()) {
      return found;
    }
    Cycle simple = null;
    for (int edge = graph.start(origin); edge < graph.end(origin); edge++) {
      if (canStart(origin, edge)) {
        Cycle other = from(origin, edge, simple == null ? limit : simple.length() - 1);
        simple = other != null && other.isSimple() ? other : simple;
      }
    }
    return simple;
  }

  /**
   * Searches for a cycle of at most {@code limit} edges that starts with {@code startEdge}, or with
   * any suitable edge of {@code origin} if that is {@code NONE}.
   */
  private @Nullable Cycle from(int origin, int startEdge, int limit) {
    stamp++;
    filled = 0;
    for (int edge = graph.start(origin); edge < graph.end(origin); edge++) {
      if (startEdge == NONE ? canStart(origin, edge) : edge == startEdge) {
        int by = edge;
        start(origin, edge, target -> reach(2 * target + (wanted.apart() ? 1 : 0), NONE, by));
      }
    }
    int goal = 2 * origin;
    int length = 1; // The number of edges walked so far.
    int levelEnd = filled;
    for (int head = 0; head < filled && length < limit; head++) {
      expand(queue[head]);
      if (seen[goal] == stamp) {
        return cycle(origin, goal);
      }
      if (head + 1 == levelEnd) {
        levelEnd = filled;
        length++;
      }
    }
    return null;
  }

  private void expand(int state) {
    int node = state >> 1;
    boolean mayOverwrite = wanted.apart() && (state & 1) == 0;
    for (int edge = graph.start(node); edge < graph.end(node); edge++) {
      steps++;
      time.check();
      if (wanted.isOnWay(graph.kinds(edge))) {
        go(state, edge, 0);
      }
      if (mayOverwrite && (graph.kinds(edge) & Dependency.RW) != 0) {
        go(state, edge, 1);
      }
    }
  }

  /**
   * Follows {@code edge} from {@code state}. Each junction is expanded only once per search,
   * because a later visit cannot give a shorter path to its targets.
   *
   * @param overwrites 1 if the edge is used as an anti-dependency, which must not be followed by
   *     another; otherwise 0
   */
  private void go(int state, int edge, int overwrites) {
    int target = graph.target(edge);
    if (!graph.isJunction(target)) {
      reach(2 * target + overwrites, state, edge);
      return;
    }
    beyond(
        target,
        junction -> {
          boolean isNew = seen[2 * junction] != stamp;
          seen[2 * junction] = stamp;
          return isNew;
        },
        after -> {
          if (after != state >> 1) {
            reach(2 * after + overwrites, state, edge);
          }
        });
  }

  private void reach(int next, int from, int edge) {
    if (seen[next] != stamp) {
      seen[next] = stamp;
      cameFrom[next] = from;
      edgeTo[next] = edge;
      queue[filled++] = next;
    }
  }

  private Cycle cycle(int origin, int goal) {
    int length = 0;
    for (int state = goal; state != NONE; state = cameFrom[state]) {
      length++;
    }
    int[] nodes = new int[length];
    int[] kinds = new int[length];
    nodes[0] = origin;
    int state = goal;
    for (int place = length - 1; place > 0; place--) {
      boolean isAntiDependency = (state & 1) == 1;
      int found = graph.kinds(edgeTo[state]);
      kinds[place] = isAntiDependency ? Dependency.RW : wanted.wayKind(found);
      state = cameFrom[state];
      nodes[place] = state >> 1;
    }
    kinds[0] = wanted.startKind(graph.kinds(edgeTo[state]));
    return new Cycle(wanted.anomaly(), nodes, kinds);
  }
}
