package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NEVER;
import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.graph.Deadline;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The graph of ordering constraints that hold in every order that satisfies a level.
 *
 * <p>Under snapshot isolation a transaction has two nodes, its snapshot and its commit. Under the
 * other levels they are the same node. The remaining nodes are junctions, such as points in real
 * time, which keep the number of edges linear.
 */
final class Precedence {

  /** The order of completion is no guide if more than one read in this many precedes its write. */
  private static final int MAX_EARLY_READS_ONE_IN = 4;

  private final CommittedHistory history;
  private final Deadline deadline;

  /** 1 if a transaction has two nodes, and 0 if it has one. */
  private final int shift;

  private final IntArrayList edgeSources = new IntArrayList();
  private final IntArrayList edgeTargets = new IntArrayList();
  private int nodeCount;

  /** A cycle that the last sort found, as a node on it. */
  private int nodeOnCycle = NONE;

  /** Creates the graph of the read dependencies, the known write order, and the level's order. */
  Precedence(CommittedHistory history, Level level, Deadline deadline) {
    this.history = history;
    this.deadline = deadline;
    this.shift = level.reads() == Level.Reads.SNAPSHOT ? 1 : 0;
    this.nodeCount = history.transactionCount << shift;
    for (int t = 0; t < history.transactionCount; t++) {
      add(snapshotNode(t), commitNode(t));
      for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
        addCommitBeforeSnapshot(history.writer[history.source[read]], t);
      }
      for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
        for (int i = history.later.start(write); i < history.later.end(write); i++) {
          addCommitBeforeSnapshot(t, history.writer[history.later.get(i)]);
        }
      }
    }
    if (level.hasSessionOrder()) {
      int[] predecessors = history.sessionPredecessors();
      for (int t = 0; t < history.transactionCount; t++) {
        addCommitBeforeSnapshot(predecessors[t], t);
      }
    } else if (level.hasRealTimeOrder()) {
      addRealTimeEdges();
    }
  }

  int snapshotNode(int transaction) {
    return transaction << shift;
  }

  int commitNode(int transaction) {
    return (transaction << shift) + shift;
  }

  /** Returns the transaction of {@code node}, or {@code NONE} for a junction. */
  int transaction(int node) {
    return node >> shift < history.transactionCount ? node >> shift : NONE;
  }

  /** Adds a node that belongs to no transaction, and returns it. */
  int addJunction() {
    return nodeCount++;
  }

  /** Adds an edge. Self-loops are ignored. */
  void add(int from, int to) {
    deadline.check();
    if (from != to) {
      edgeSources.add(from);
      edgeTargets.add(to);
    }
  }

  private void addCommitBeforeSnapshot(int earlier, int later) {
    if (earlier != NONE) {
      add(commitNode(earlier), snapshotNode(later));
    }
  }

  private void addRealTimeEdges() {
    long[] invocations = new long[history.transactionCount];
    Arrays.setAll(invocations, t -> (long) history.invocation[t] << Integer.SIZE | t);
    Arrays.sort(invocations);
    int timeJunction = NONE;
    int completed = 0;
    for (long invocation : invocations) {
      int t = (int) invocation;
      int before = timeJunction;
      for (; completed < history.transactionCount; completed++) {
        int completion = history.completion[completed];
        if (completion < history.invocation[t]) {
          timeJunction = timeJunction == before ? nodeCount++ : timeJunction;
          add(commitNode(completed), timeJunction);
        } else if (completion != NEVER) {
          break;
        }
      }
      if (before != NONE) {
        add(before, timeJunction);
      }
      if (timeJunction != NONE) {
        add(timeJunction, snapshotNode(t));
      }
    }
  }

  Adjacency predecessors() {
    return new Adjacency(nodeCount, edgeTargets, edgeSources);
  }

  Adjacency successors() {
    return new Adjacency(nodeCount, edgeSources, edgeTargets);
  }

  /**
   * Returns a topological order that is close to the likely order of execution, or null if there is
   * a cycle.
   */
  int @Nullable [] sort() {
    return sort(IntStream.of(likelyOrder()).map(this::commitNode).toArray());
  }

  /**
   * Returns the nodes in the order of {@code preferred}, except that the predecessors of a node are
   * moved before it. Returns null if there is a cycle.
   */
  int @Nullable [] sort(int[] preferred) {
    nodeOnCycle = NONE;
    int[] order = sortDepthFirstRecordingCycle(nodeCount, predecessors(), preferred);
    return nodeOnCycle == NONE ? order : null;
  }

  private int[] sortDepthFirstRecordingCycle(
      int graphSize, Adjacency predecessors, int[] preferredOrder) {
    int[] order = new int[graphSize];
    int sorted = 0;
    int[] next = new int[graphSize];
    Arrays.fill(next, NONE);
    boolean[] done = new boolean[graphSize];
    IntArrayList stack = new IntArrayList();
    for (int i = 0; i < preferredOrder.length + graphSize; i++) {
      int root = i < preferredOrder.length ? preferredOrder[i] : i - preferredOrder.length;
      if (!done[root]) {
        next[root] = predecessors.start(root);
        stack.add(root);
      }
      while (!stack.isEmpty()) {
        deadline.check();
        int node = stack.get(stack.size() - 1);
        if (next[node] == predecessors.end(node)) {
          done[node] = true;
          order[sorted++] = stack.removeLast();
          continue;
        }
        int predecessor = predecessors.get(next[node]++);
        if (next[predecessor] == NONE) {
          next[predecessor] = predecessors.start(predecessor);
          stack.add(predecessor);
        } else if (!done[predecessor] && nodeOnCycle == NONE) {
          nodeOnCycle = predecessor;
        }
      }
    }
    return order;
  }

  /**
   * Guesses the order in which the transactions ran. That is the order of the history, unless many
   * reads precede their writes in it, as they do in a file that lists one session after another.
   */
  private int[] likelyOrder() {
    return isInOrderOfExecution() ? byCompletion() : byDepth();
  }

  boolean isInOrderOfExecution() {
    int early = 0;
    int reads = 0;
    for (int t = 0; t < history.transactionCount; t++) {
      for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
        int writer = history.writer[history.source[read]];
        reads += writer != NONE && history.process[writer] != history.process[t] ? 1 : 0;
        early += writer > t ? 1 : 0;
      }
    }
    return early <= reads / MAX_EARLY_READS_ONE_IN;
  }

  /**
   * Returns the order of the history, but with each untimed reader just after the last write that
   * it read.
   */
  private int[] byCompletion() {
    long[] sortKeys = new long[history.transactionCount];
    for (int t = 0; t < history.transactionCount; t++) {
      long position = 2L * t;
      if (history.invocation[t] == NONE) {
        position = NONE;
        for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
          position = Math.max(position, 2L * history.writer[history.source[read]] + 1);
        }
      }
      sortKeys[t] = position << Integer.SIZE | t;
    }
    Arrays.sort(sortKeys);
    return Arrays.stream(sortKeys).mapToInt(packed -> (int) packed).toArray();
  }

  /**
   * Orders the transactions by the longest chain of reads and session steps that leads to each,
   * less the longest chain that starts from it.
   */
  private int[] byDepth() {
    IntArrayList earlier = new IntArrayList();
    IntArrayList later = new IntArrayList();
    int[] sessions = history.sessionPredecessors();
    for (int t = 0; t < history.transactionCount; t++) {
      for (int read = history.firstRead[t]; read <= history.firstRead[t + 1]; read++) {
        int before =
            read < history.firstRead[t + 1] ? history.writer[history.source[read]] : sessions[t];
        if (before != NONE) {
          earlier.add(before);
          later.add(t);
        }
      }
    }
    Adjacency predecessors = new Adjacency(history.transactionCount, later, earlier);
    int[] order = sortDepthFirstRecordingCycle(history.transactionCount, predecessors, new int[0]);
    int[] depth = new int[history.transactionCount];
    int[] height = new int[history.transactionCount];
    for (int t : order) {
      for (int i = predecessors.start(t); i < predecessors.end(t); i++) {
        depth[t] = Math.max(depth[t], depth[predecessors.get(i)] + 1);
      }
    }
    for (int position = order.length - 1; position >= 0; position--) {
      int t = order[position];
      for (int i = predecessors.start(t); i < predecessors.end(t); i++) {
        height[predecessors.get(i)] = Math.max(height[predecessors.get(i)], height[t] + 1);
      }
    }
    return IntStream.of(order)
        .mapToLong(t -> (long) (depth[t] - height[t]) << Integer.SIZE | t)
        .sorted()
        .mapToInt(packed -> (int) packed)
        .toArray();
  }

  /** Returns the nodes of a short cycle, in the direction of its edges, after a failed sort. */
  int[] cycle() {
    Adjacency predecessors = predecessors();
    int[] next = new int[nodeCount];
    Arrays.fill(next, NONE);
    IntArrayList queue = new IntArrayList();
    queue.add(nodeOnCycle);
    for (int head = 0; next[nodeOnCycle] == NONE; head++) {
      int node = queue.get(head);
      for (int i = predecessors.start(node); i < predecessors.end(node); i++) {
        if (next[predecessors.get(i)] == NONE) {
          next[predecessors.get(i)] = node;
          queue.add(predecessors.get(i));
        }
      }
    }
    return IntStream.concat(
            IntStream.of(nodeOnCycle),
            IntStream.iterate(next[nodeOnCycle], node -> node != nodeOnCycle, node -> next[node]))
        .toArray();
  }

  /** Returns the transactions to which {@code nodeIds} nodes belong. */
  BitSet transactions(int[] nodeIds) {
    BitSet transactions = new BitSet();
    IntStream.of(nodeIds).map(this::transaction).filter(t -> t != NONE).forEach(transactions::set);
    return transactions;
  }

  /** Converts a topological {@code order} of the nodes to a schedule of the transactions. */
  Schedule schedule(int[] order) {
    int[] commits = new int[history.transactionCount];
    int[] snapshots = new int[history.transactionCount];
    int[] visible = new int[history.transactionCount];
    int committed = 0;
    for (int node : order) {
      int t = transaction(node);
      if (t != NONE && node == snapshotNode(t)) {
        visible[t] = committed;
      }
      if (t != NONE && node == commitNode(t)) {
        commits[committed] = history.originalId[t];
        snapshots[committed++] = visible[t];
      }
    }
    return new Schedule(commits, snapshots);
  }
}
