package dev.faultline.checkers.transactions.graph;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.checkers.transactions.graph.StrongComponents.Digraph;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The dependency graph of transactions, in compressed sparse row form. The edges of a node are
 * contiguous and sorted by target, and parallel edges are merged.
 *
 * <p>When each of many transactions precedes each of many others, the edges are routed through a
 * <em>junction</em>: an auxiliary node, numbered after all transactions, with an edge from each
 * predecessor and an edge to each successor. A path through a junction represents a single edge.
 * There are two kinds of junction:
 *
 * <ul>
 *   <li>Anti-dependency junctions connect the readers of a version to the writers of its several
 *       successors, such as list elements that no read observed.
 *   <li>Real-time junctions represent points in time. Each has edges from the transactions that
 *       completed just before it, to the transactions invoked just after it, and to the next such
 *       junction.
 * </ul>
 *
 * <p>This class is immutable and thread-safe.
 */
public final class DependencyGraph {

  /** Collects the edges of a graph. Not thread-safe. */
  public static final class Builder {

    /** One bit for each kind of {@link Dependency}. */
    private static final int KIND_BITS = 5;

    private static final int NODE_BITS = (Long.SIZE - 1 - KIND_BITS) / 2;
    private static final int TRANSACTION_BITS = Integer.SIZE - 1;

    private final int transactions;
    private final Deadline deadline;
    private int nodeCount;

    /** The edges, each packed into a long as source, target and kinds. */
    private long[] edges = new long[1024];

    private int edgeCount;

    /**
     * Creates a builder without a deadline, for a small graph with the given number of {@code
     * transactions}.
     */
    public Builder(int transactions) {
      this(transactions, Deadline.never());
    }

    /**
     * Creates a builder for a graph with the given number of {@code transactions}. Any method may
     * throw {@link Deadline.OutOfTimeException} after {@code deadline} has passed.
     */
    public Builder(int transactions, Deadline deadline) {
      this.transactions = transactions;
      this.deadline = deadline;
      this.nodeCount = transactions;
    }

    /** Adds an anti-dependency from each of {@code readers} to each of {@code writers}. */
    public void addAntiDependencies(int[] readers, int[] writers) {
      if (readers.length == 1) {
        for (int writer : writers) {
          add(readers[0], writer, Dependency.RW);
        }
        return;
      }
      int junction = nodeCount++;
      for (int reader : readers) {
        add(reader, junction, Dependency.RW);
      }
      for (int writer : writers) {
        add(junction, writer, Dependency.RW);
      }
    }

    /**
     * Adds the real-time order, in which a transaction precedes all those invoked after it
     * completed.
     *
     * @param invocations the event index of each transaction's invocation; negative if it is
     *     unknown or the transaction should have no predecessors
     * @param completions the event index of each transaction's completion; {@link
     *     Integer#MAX_VALUE} if the transaction should have no successors
     */
    public void addRealTime(int[] invocations, int[] completions) {
      int timeJunction = -1;
      boolean needsNewJunction = true;
      for (long event : sortedEvents(invocations, completions)) {
        int transaction = (int) event & Integer.MAX_VALUE;
        boolean isCompletion = (event >> TRANSACTION_BITS & 1) == 1;
        if (isCompletion && needsNewJunction) {
          int next = nodeCount++;
          if (timeJunction >= 0) {
            add(timeJunction, next, Dependency.REALTIME);
          }
          timeJunction = next;
        }
        if (isCompletion) {
          add(transaction, timeJunction, Dependency.REALTIME);
        } else if (timeJunction >= 0) {
          add(timeJunction, transaction, Dependency.REALTIME);
        }
        needsNewJunction = !isCompletion;
      }
    }

    /**
     * Returns the invocations and completions in real-time order. Each entry packs a sort key,
     * which is twice the event index plus one for a completion, with its transaction. Completions
     * after the last invocation are omitted.
     */
    private static long[] sortedEvents(int[] invocations, int[] completions) {
      int last = Arrays.stream(invocations).max().orElse(0);
      long[] events = new long[2 * invocations.length];
      int count = 0;
      for (int t = 0; t < invocations.length; t++) {
        if (invocations[t] >= 0) {
          events[count++] = (2L * invocations[t]) << TRANSACTION_BITS | t;
        }
        if (completions[t] < last) {
          events[count++] = (2L * completions[t] + 1) << TRANSACTION_BITS | t;
        }
      }
      Arrays.sort(events, 0, count);
      return Arrays.copyOf(events, count);
    }

    /** Adds an edge. Self-loops are ignored. */
    public void add(int from, int to, int kinds) {
      deadline.check();
      if (from != to) {
        if (edgeCount == edges.length) {
          edges = Arrays.copyOf(edges, Math.addExact(edgeCount, edgeCount >> 1));
        }
        edges[edgeCount++] = ((((long) from << NODE_BITS) | to) << KIND_BITS) | kinds;
      }
    }

    /**
     * Sorts the edges by the node that starts at bit {@code shift}, with a stable counting sort.
     */
    private void sortEdgesBy(int shift) {
      int mask = (1 << NODE_BITS) - 1;
      int[] offsets = new int[nodeCount + 1];
      for (int i = 0; i < edgeCount; i++) {
        offsets[((int) (edges[i] >>> shift) & mask) + 1]++;
      }
      for (int node = 0; node < nodeCount; node++) {
        offsets[node + 1] += offsets[node];
      }
      long[] sorted = new long[edges.length];
      for (int i = 0; i < edgeCount; i++) {
        sorted[offsets[(int) (edges[i] >>> shift) & mask]++] = edges[i];
      }
      edges = sorted;
    }

    /** Returns the graph of the edges added. */
    public DependencyGraph build() {
      sortEdgesBy(KIND_BITS);
      sortEdgesBy(KIND_BITS + NODE_BITS);
      int[] firstEdgeByNode = new int[nodeCount + 1];
      int[] targetByEdge = new int[edgeCount];
      byte[] kinds = new byte[edgeCount];
      int used = 0;
      int row = 0;
      for (int i = 0; i < edgeCount; i++) {
        deadline.check();
        int from = (int) (edges[i] >>> (NODE_BITS + KIND_BITS));
        int target = (int) (edges[i] >>> KIND_BITS) & ((1 << NODE_BITS) - 1);
        while (row <= from) {
          firstEdgeByNode[row++] = used;
        }
        if (used == firstEdgeByNode[from] || targetByEdge[used - 1] != target) {
          targetByEdge[used++] = target;
        }
        kinds[used - 1] |= (byte) (edges[i] & ((1 << KIND_BITS) - 1));
      }
      Arrays.fill(firstEdgeByNode, row, nodeCount + 1, used);
      return new DependencyGraph(
          transactions,
          firstEdgeByNode,
          Arrays.copyOf(targetByEdge, used),
          Arrays.copyOf(kinds, used));
    }
  }

  private final int transactions;
  private final int[] firstEdgeByNode;
  private final int[] targetByEdge;
  private final byte[] kinds;

  private DependencyGraph(
      int transactions, int[] firstEdgeByNode, int[] targetByEdge, byte[] kinds) {
    this.transactions = transactions;
    this.firstEdgeByNode = firstEdgeByNode;
    this.targetByEdge = targetByEdge;
    this.kinds = kinds;
  }

  @FunctionalInterface
  public interface EdgeVisitor {
    void edge(int from, int to, int kinds);
  }

  int transactionCount() {
    return transactions;
  }

  /** Returns how many transactions and junctions there are. */
  public int nodes() {
    return firstEdgeByNode.length - 1;
  }

  boolean isJunction(int node) {
    return node >= transactions;
  }

  /** Returns the index of the first outgoing edge of {@code node}. */
  int start(int node) {
    return firstEdgeByNode[node];
  }

  /** Returns the index just past the last outgoing edge of {@code node}. */
  int end(int node) {
    return firstEdgeByNode[node + 1];
  }

  int target(int edge) {
    return targetByEdge[edge];
  }

  /** Returns the {@code Dependency} kinds of {@code edge}, as a bit mask. */
  int kinds(int edge) {
    return kinds[edge];
  }

  /** Returns the kinds of the edge from one transaction to another; 0 if there is none. */
  int kinds(int from, int to) {
    int edge = Arrays.binarySearch(targetByEdge, start(from), end(from), to);
    return edge < 0 ? 0 : kinds[edge];
  }

  /**
   * Returns the number of dependencies, excluding purely real-time edges. An edge into a junction
   * counts once for each of the junction's targets.
   */
  public long edges() {
    return IntStream.range(0, firstEdgeByNode[transactions])
        .filter(edge -> kinds[edge] != Dependency.REALTIME)
        .map(edge -> targetByEdge[edge])
        .mapToLong(target -> isJunction(target) ? end(target) - start(target) : 1)
        .sum();
  }

  /** Returns whether the graph has no edges, not even real-time ones. */
  public boolean isEmpty() {
    return targetByEdge.length == 0;
  }

  /** Visits every outgoing edge of {@code node}. Edges to junctions are not expanded. */
  public void visit(int node, EdgeVisitor visitor) {
    for (int edge = start(node); edge < end(node); edge++) {
      visitor.edge(node, targetByEdge[edge], kinds[edge]);
    }
  }

  /**
   * Returns the strongly connected components with more than one transaction, ordered by their
   * first transaction. Each lists its transactions in ascending order, followed by its junctions.
   *
   * @throws Deadline.OutOfTimeException if {@code deadline} passes
   */
  public List<int[]> components(Deadline deadline) {
    int[] component = components(~0, deadline);
    int[] sizes = new int[nodes()];
    for (int number : component) {
      sizes[number]++;
    }
    Map<Integer, List<Integer>> members =
        IntStream.range(0, nodes())
            .filter(node -> sizes[component[node]] > 1)
            .boxed()
            .collect(groupingBy(node -> component[node], LinkedHashMap::new, toList()));
    return members.values().stream()
        .filter(nodes -> !isJunction(nodes.get(1)))
        .map(nodes -> nodes.stream().mapToInt(Integer::intValue).toArray())
        .toList();
  }

  /**
   * Returns each node's strongly connected component in the subgraph of edges with a kind in the
   * mask {@code kindMask}.
   */
  int[] components(int kindMask, Deadline deadline) {
    return StrongComponents.of(
        new Digraph(
            nodes(),
            node -> end(node) - start(node),
            (node, index) -> {
              int edge = start(node) + index;
              return (kinds[edge] & kindMask) == 0 ? -1 : targetByEdge[edge];
            }),
        deadline);
  }

  /**
   * Returns the subgraph induced by the ascending {@code members}, with each node renumbered to its
   * index in that array.
   */
  DependencyGraph subgraph(int[] members, Deadline deadline) {
    int junctions = (int) IntStream.of(members).filter(this::isJunction).count();
    Builder builder = new Builder(members.length - junctions, deadline);
    builder.nodeCount = members.length;
    for (int index = 0; index < members.length; index++) {
      for (int edge = start(members[index]); edge < end(members[index]); edge++) {
        deadline.check();
        int target = Arrays.binarySearch(members, targetByEdge[edge]);
        if (target >= 0) {
          builder.add(index, target, kinds[edge]);
        }
      }
    }
    return builder.build();
  }
}
