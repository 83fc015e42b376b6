package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import com.carrotsearch.hppc.IntArrayList;
import com.carrotsearch.hppc.LongIntHashMap;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.search.Trail.Nogood;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides serializability and snapshot isolation by searching for an order of the writes.
 *
 * <p>If write A precedes write B to the same key, then A's transaction commits before B's takes its
 * snapshot, and every reader of A takes its snapshot before B's transaction commits. Each pair of
 * writes is a Boolean variable that selects these edges or the opposite ones. The level holds
 * exactly if some assignment leaves the graph acyclic.
 *
 * <p>The solver keeps a topological order and repeats these steps:
 *
 * <ol>
 *   <li>Find two consecutive writes to a key whose edges the order violates. If there are none, the
 *       order is a solution.
 *   <li>If one way to order them closes a cycle, the other is implied. This is pruning by
 *       reachability. Only when no violation is left that can be pruned, decide one, in the way
 *       that moves transactions least.
 *   <li>Add the edges, which moves some transactions. If they close a cycle, learn a nogood and
 *       retract decisions. The order stays as it is, so unrelated repairs need not be repeated.
 * </ol>
 *
 * <p>An {@link AmbiguousRead} is violated if the last write before its snapshot does not explain
 * it. One of its {@linkplain ReadRepair repairs} must then hold. Each is a further variable, which
 * is pruned and decided in the same way, and has edges only if it is true.
 */
final class PolygraphSolver implements ResumableSolver {

  /** Thrown when the search exceeds its memory budget. */
  static final class OutOfMemoryBudgetException extends RuntimeException {

    OutOfMemoryBudgetException() {
      super("out of memory", null, false, false);
    }
  }

  /** The approximate memory of an added edge, which is stored at both ends in growing arrays. */
  private static final int EDGE_BYTES = 24;

  /** The most repairs of a read that are all tested before one is chosen. */
  private static final int MAX_REPAIRS_PRUNED = 8;

  /**
   * Two writes are ordered by two groups of edges: one from the first writer, and this one from its
   * readers.
   */
  private static final int READER_EDGE_GROUP = 1;

  private final CommittedHistory history;
  private final Level level;
  private final Deadline deadline;
  private final long memoryBytes;
  private final Precedence precedence;
  private final Adjacency readersByWrite;
  private final Trail trail = new Trail(this::removeEdgesOf);
  private @Nullable OrderedGraph graph;

  /** The writes to each key in commit order, as a doubly linked list from its initial state. */
  private final int[] nextWrite;

  private final int[] previousWrite;

  private final LongIntHashMap variableByWritePair = new LongIntHashMap();

  /** For each literal, the write that it puts first. Its negation has the other write. */
  private final IntArrayList firstWrites = new IntArrayList();

  /** The literals whose edges are in the graph. */
  private final BitSet applied = new BitSet();

  /** The writes that may be in violation with their successors. */
  private final WorkList unchecked;

  /** The writes that were in a violation that could not be pruned. */
  private final WorkList undecided;

  /** The same two lists for the ambiguous reads, by index. */
  private final WorkList uncheckedReads;

  private final WorkList undecidedReads;

  /** For each ambiguous read, the write that it observed when it was last examined. */
  private final int[] observed;

  private final Map<ReadRepair, Integer> repairLiterals = new HashMap<>();

  /** For each variable of a repair, its edges. Null for a pair of writes. */
  private final List<int @Nullable []> repairEdges = new ArrayList<>();

  private @Nullable Schedule solution;
  private boolean isDone;
  private long steps;

  /** A reused buffer for the source nodes of one group of edges. */
  private final IntArrayList sources = new IntArrayList();

  /** The transactions involved in the proof that no order exists. */
  private final BitSet core = new BitSet();

  private long decisionCount;
  private long conflictCount;

  /** A stack without duplicates. */
  private static final class WorkList {
    final IntArrayList items = new IntArrayList();
    final boolean[] contains;

    WorkList(int capacity) {
      contains = new boolean[capacity];
    }

    boolean isEmpty() {
      return items.isEmpty();
    }

    void push(int item) {
      if (!contains[item]) {
        contains[item] = true;
        items.add(item);
      }
    }

    int pop() {
      contains[items.get(items.size() - 1)] = false;
      return items.removeLast();
    }
  }

  PolygraphSolver(CommittedHistory history, Level level, Deadline deadline, long memoryBytes) {
    this.history = history;
    this.level = level;
    this.deadline = deadline;
    this.memoryBytes = memoryBytes;
    precedence = new Precedence(history, level, deadline);
    int writes = history.writer.length;
    IntArrayList read = new IntArrayList();
    IntArrayList readerIds = new IntArrayList();
    for (int t = 0; t < history.transactionCount; t++) {
      for (int i = history.firstRead[t]; i < history.firstRead[t + 1]; i++) {
        read.add(history.source[i]);
        readerIds.add(t);
      }
    }
    readersByWrite = new Adjacency(writes, read, readerIds);
    nextWrite = new int[writes];
    previousWrite = new int[writes];
    unchecked = new WorkList(writes);
    undecided = new WorkList(writes);
    observed = new int[history.ambiguousReads.size()];
    uncheckedReads = new WorkList(observed.length);
    undecidedReads = new WorkList(observed.length);
  }

  @Override
  public @Nullable Schedule solve() {
    var _ = advance(Long.MAX_VALUE);
    return solution;
  }

  @Override
  public boolean advance(long maxSteps) {
    if (graph == null && !isDone) {
      buildInitialOrder();
    }
    long before = isDone ? 0 : steps + graph().steps();
    while (!isDone && steps++ + graph().steps() - before < maxSteps) {
      deadline.check();
      if (trail.sizeBytes() + graph().addedEdgeCount() * EDGE_BYTES > memoryBytes) {
        throw new OutOfMemoryBudgetException();
      }
      Nogood conflict = propagate();
      if (conflict != null) {
        learnOrConcludeUnsatisfiable(conflict);
      } else if (!unchecked.isEmpty()) {
        repair(unchecked.pop(), /* mayDecide= */ false);
      } else if (!uncheckedReads.isEmpty()) {
        repairRead(uncheckedReads.pop(), /* mayDecide= */ false);
      } else if (!undecided.isEmpty()) {
        repair(undecided.pop(), /* mayDecide= */ true);
      } else if (!undecidedReads.isEmpty()) {
        repairRead(undecidedReads.pop(), /* mayDecide= */ true);
      } else if (!scheduleViolatedReads()) {
        solution = precedence.schedule(graph().topologicalOrder()).withSources(history, observed);
        isDone = true;
      }
    }
    return isDone;
  }

  private void buildInitialOrder() {
    addKnownAntiDependencies();
    boolean hasOldSnapshots =
        level.reads() == Level.Reads.SNAPSHOT
            && !level.hasRealTimeOrder()
            && observed.length > 0
            && precedence.isInOrderOfExecution();
    int[] order =
        hasOldSnapshots
            ? precedence.sort(
                new SnapshotGuess(history)
                    .order(
                        precedence, level.hasSessionOrder() ? history.sessionPredecessors() : null))
            : precedence.sort();
    if (order == null) {
      core.or(precedence.transactions(precedence.cycle()));
      history.addSources(core);
      isDone = true;
      return;
    }
    graph = new OrderedGraph(precedence, order, this::onMoved, deadline);
    link(order);
    int[] latest = IntStream.range(0, history.keys).toArray();
    for (int i = 0; i < observed.length; i++) {
      int key = history.ambiguousReads.get(i).key();
      observed[i] = latest[key]; // The previous read of the key is usually close by.
      var _ = isExplained(i);
      latest[key] = observed[i];
    }
    var _ = scheduleViolatedReads();
  }

  private void learnOrConcludeUnsatisfiable(Nogood conflict) {
    conflictCount++;
    if (!trail.learn(conflict)) {
      traceCore(conflict);
      isDone = true;
    }
  }

  /**
   * Schedules the ambiguous reads that the current order does not explain, and returns whether
   * there are any.
   */
  private boolean scheduleViolatedReads() {
    for (int i = observed.length - 1; i >= 0; i--) {
      if (!isExplained(i)) {
        uncheckedReads.push(i);
      }
    }
    return !uncheckedReads.isEmpty();
  }

  /**
   * Updates the write that an ambiguous read observes, and returns whether it explains the result.
   */
  private boolean isExplained(int index) {
    deadline.check();
    steps++;
    AmbiguousRead read = history.ambiguousReads.get(index);
    int snapshot = graph().position(precedence.snapshotNode(read.reader()));
    int write = observed[index];
    while (nextWrite[write] != NONE && commitPosition(nextWrite[write]) < snapshot) {
      write = nextWrite[write];
    }
    boolean mayBeStale = history.scans.mayBeStale(read.operation());
    while (commitPosition(write) >= snapshot
        || (mayBeStale && !history.isInitial(write) && !read.hasPossibleSource(write))) {
      write = previousWrite[write];
    }
    observed[index] = write;
    return read.hasPossibleSource(write);
  }

  /** Rules out or assigns repairs of an ambiguous read, if the current order violates it. */
  private void repairRead(int index, boolean mayDecide) {
    if (isExplained(index)) {
      return;
    }
    AmbiguousRead read = history.ambiguousReads.get(index);
    int conflictingWriter = history.writer[observed[index]];
    List<ReadRepair> repairs = repairs(read, conflictingWriter);
    int maxCandidates = mayDecide || repairs.size() > MAX_REPAIRS_PRUNED ? 1 : 2;
    IntArrayList possible = new IntArrayList();
    IntArrayList negations = new IntArrayList();
    boolean hasPruned = false;
    for (int i = 0; i < repairs.size() && possible.size() < maxCandidates; i++) {
      int literal = literal(repairs.get(i));
      negations.add(literal ^ 1);
      if (!trail.holds(literal ^ 1)) {
        Nogood cycle = cycleOf(literal);
        if (cycle == null) {
          possible.add(literal);
        } else {
          trail.imply(literal ^ 1, cycle);
          hasPruned = true;
        }
      }
    }
    if (negations.size() == repairs.size() && possible.size() <= 1) {
      int[] nodes =
          IntStream.of(read.reader(), conflictingWriter)
              .filter(t -> t != NONE)
              .map(precedence::commitNode)
              .toArray();
      Nogood unrepaired = new Nogood(negations.toArray(), nodes, List.of());
      if (possible.isEmpty()) {
        learnOrConcludeUnsatisfiable(unrepaired);
      } else {
        trail.imply(possible.get(0), unrepaired);
      }
    } else if (mayDecide && !hasPruned) { // What was pruned is propagated before any decision.
      decisionCount++;
      trail.decide(possible.get(0));
    } else {
      undecidedReads.push(index);
      return;
    }
    uncheckedReads.push(index);
  }

  /**
   * Returns all ways to hide the write of {@code conflictingWriter} from {@code read}, the smallest
   * move first.
   */
  private List<ReadRepair> repairs(AmbiguousRead read, int conflictingWriter) {
    List<ReadRepair> repairs = new ArrayList<>();
    if (conflictingWriter != NONE) {
      repairs.add(new ReadRepair(read.reader(), conflictingWriter, NONE));
    }
    for (int source : history.sourcesOf(read)) {
      if (!history.isInitial(source)
          && !precedesInTime(read.reader(), history.writer[source])
          && !precedesInTime(history.writer[source], conflictingWriter)) {
        repairs.add(new ReadRepair(read.reader(), conflictingWriter, history.writer[source]));
      }
    }
    steps += repairs.size();
    repairs.sort(Comparator.comparingInt(repair -> repair.displacement(precedence, graph())));
    return repairs;
  }

  /**
   * Returns whether the level's real-time order puts one transaction before another, which saves a
   * search.
   */
  private boolean precedesInTime(int one, int other) {
    return level.hasRealTimeOrder()
        && other != NONE
        && history.completion[one] < history.invocation[other];
  }

  private OrderedGraph graph() {
    return Objects.requireNonNull(graph);
  }

  /** Puts the readers of each write before the writes that are known to follow it. */
  private void addKnownAntiDependencies() {
    for (int write = 0; write < nextWrite.length; write++) {
      Adjacency later = history.later;
      boolean isUnique = later.end(write) == later.start(write) + 1;
      int overwriter = isUnique ? history.writer[later.get(later.start(write))] : NONE;
      for (int i = readersByWrite.start(write);
          i < readersByWrite.end(write) && overwriter == NONE;
          i++) {
        if (history.writeOf(readersByWrite.get(i), history.key[write]) != NONE) {
          overwriter = readersByWrite.get(i);
        }
      }
      for (int i = readersByWrite.start(write);
          i < readersByWrite.end(write) && overwriter != NONE;
          i++) {
        precedence.add(
            precedence.snapshotNode(readersByWrite.get(i)), precedence.commitNode(overwriter));
      }
      if (later.end(write) > later.start(write) + 1
          && readersByWrite.end(write) > readersByWrite.start(write)) {
        // A reader that writes the key comes directly after the write that it read.
        int afterReaders =
            overwriter == NONE ? junctionAfterReaders(write) : precedence.commitNode(overwriter);
        for (int i = later.start(write); i < later.end(write); i++) {
          precedence.add(afterReaders, precedence.commitNode(history.writer[later.get(i)]));
        }
      }
    }
  }

  /**
   * Returns a node that follows all readers of {@code write}, which saves an edge for each reader
   * and overwriter.
   */
  private int junctionAfterReaders(int write) {
    int junction = precedence.addJunction();
    for (int i = readersByWrite.start(write); i < readersByWrite.end(write); i++) {
      precedence.add(precedence.snapshotNode(readersByWrite.get(i)), junction);
    }
    return junction;
  }

  /**
   * Links the writes to each key in {@code order}, and schedules the violations, earliest first.
   */
  private void link(int[] order) {
    int[] first = new int[history.keys];
    Arrays.fill(first, NONE);
    for (int position = order.length - 1; position >= 0; position--) {
      int t = precedence.transaction(order[position]);
      if (t != NONE && order[position] == precedence.commitNode(t)) {
        for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
          prependWriteAndQueueIfViolated(write, first);
        }
      }
    }
    for (int key = 0; key < history.keys; key++) {
      prependWriteAndQueueIfViolated(key, first);
    }
  }

  private void prependWriteAndQueueIfViolated(int write, int[] headByKey) {
    linkWrites(write, headByKey[history.key[write]]);
    headByKey[history.key[write]] = write;
    if (violatesOrderWithNextWrite(write)) {
      unchecked.push(write);
    }
  }

  private void linkWrites(int write, int following) {
    nextWrite[write] = following;
    if (following != NONE) {
      previousWrite[following] = write;
    }
  }

  private int commitPosition(int write) {
    return history.isInitial(write)
        ? -1
        : graph().position(precedence.commitNode(history.writer[write]));
  }

  private boolean violatesOrderWithNextWrite(int write) {
    return nextWrite[write] != NONE && displacement(write, nextWrite[write]) > 0;
  }

  /** Returns how far the edges that put {@code first} before {@code second} point backwards. */
  private int displacement(int first, int second) {
    int writer = history.writer[second];
    int max = commitPosition(first) - graph().position(precedence.snapshotNode(writer));
    int commit = commitPosition(second);
    for (int i = readersByWrite.start(first); i < readersByWrite.end(first); i++) {
      max =
          Math.max(max, graph().position(precedence.snapshotNode(readersByWrite.get(i))) - commit);
    }
    return max;
  }

  /** Assigns the order of {@code write} and its successor, if the current order violates it. */
  private void repair(int write, boolean mayDecide) {
    if (!violatesOrderWithNextWrite(write)) {
      return;
    }
    int following = nextWrite[write];
    int keep = literal(write, following);
    Nogood againstSwap = cycleOf(keep ^ 1);
    Nogood againstKeep = againstSwap == null ? cycleOf(keep) : null;
    if (againstSwap != null) {
      trail.imply(keep, againstSwap);
    } else if (againstKeep != null) {
      trail.imply(keep ^ 1, againstKeep);
    } else if (mayDecide) {
      decisionCount++;
      boolean swaps = displacement(following, write) < displacement(write, following);
      trail.decide(swaps ? keep ^ 1 : keep);
    } else {
      undecided.push(write);
      return;
    }
    unchecked.push(write); // The assignment may be retracted before it takes effect.
  }

  /** Returns the literal that puts {@code first} before {@code second}. */
  private int literal(int first, int second) {
    long pair = (long) Math.min(first, second) << Integer.SIZE | Math.max(first, second);
    int variable = variableByWritePair.getOrDefault(pair, -1);
    if (variable < 0) {
      variable = trail.addVariable();
      variableByWritePair.put(pair, variable);
      firstWrites.add(first);
      firstWrites.add(second);
      repairEdges.add(null);
    }
    return 2 * variable + (firstWrites.get(2 * variable) == first ? 0 : 1);
  }

  private int literal(ReadRepair repair) {
    return repairLiterals.computeIfAbsent(
        repair,
        _ -> {
          firstWrites.add(NONE);
          firstWrites.add(NONE);
          repairEdges.add(repair.edges(precedence));
          return 2 * trail.addVariable();
        });
  }

  /** Draws the consequences of all new assignments, and returns a conflict if there is one. */
  private @Nullable Nogood propagate() {
    for (int literal = trail.nextPending(); literal >= 0; literal = trail.nextPending()) {
      Nogood conflict = trail.propagate(literal);
      if (conflict == null && !applied.get(literal)) {
        conflict = cycleOf(literal);
      }
      if (conflict != null) {
        trail.postpone(literal);
        return conflict;
      }
      if (!applied.get(literal)) {
        applied.set(literal);
        for (int group = 0; group < groups(literal); group++) {
          graph().add(sources(literal, group), edgeGroupTarget(literal, group), literal);
        }
      }
    }
    return null;
  }

  private void removeEdgesOf(int literal) {
    if (applied.get(literal)) {
      applied.clear(literal);
      for (int group = 0; group < groups(literal); group++) {
        graph().remove(sources(literal, group), edgeGroupTarget(literal, group), literal);
      }
    }
  }

  /**
   * Returns the literals that close a cycle together with {@code literal}, or null if its edges
   * close none. The groups can be tested separately: both lead to one transaction, so a cycle
   * through both has a shortcut through one.
   */
  private @Nullable Nogood cycleOf(int literal) {
    if (repairEdges.get(literal >> 1) == null && history.isInitial(firstWrites.get(literal ^ 1))) {
      return new Nogood(new int[] {literal}, new int[0], List.of());
    }
    for (int group = 0; group < groups(literal); group++) {
      if (graph()
          .closesCycle(sources(literal, group), edgeGroupTarget(literal, group), any -> true)) {
        Nogood nogood = nogoodOfLastFoundCycle(literal);
        boolean isPermanent = Arrays.stream(nogood.literals).skip(1).allMatch(trail::isPermanent);
        // A cycle that depends on no decision need never be found again.
        return !isPermanent
                && graph().closesCycle(sources, edgeGroupTarget(literal, group), trail::isPermanent)
            ? nogoodOfLastFoundCycle(literal)
            : nogood;
      }
    }
    return null;
  }

  private Nogood nogoodOfLastFoundCycle(int literal) {
    IntArrayList nodes = new IntArrayList();
    IntArrayList literals = new IntArrayList();
    literals.add(literal);
    graph().traceCycle(nodes, literals);
    return new Nogood(literals.toArray(), nodes.toArray(), List.of());
  }

  /**
   * Returns the number of groups of edges that {@code literal} has. The edges of a group have one
   * target.
   */
  private int groups(int literal) {
    int[] edges = repairEdges.get(literal >> 1);
    return edges == null ? 2 : (literal & 1) == 0 ? edges.length / 2 : 0;
  }

  /** Returns the sources of a group of edges, in a list that the next call overwrites. */
  private IntArrayList sources(int literal, int group) {
    int first = firstWrites.get(literal);
    sources.resize(0);
    int[] edges = repairEdges.get(literal >> 1);
    if (edges != null) {
      sources.add(edges[2 * group]);
    } else if (group == READER_EDGE_GROUP) {
      int overwriter = history.writer[firstWrites.get(literal ^ 1)];
      for (int i = readersByWrite.start(first); i < readersByWrite.end(first); i++) {
        if (readersByWrite.get(i) != overwriter) {
          sources.add(precedence.snapshotNode(readersByWrite.get(i)));
        }
      }
    } else if (!history.isInitial(first)) {
      sources.add(precedence.commitNode(history.writer[first]));
    }
    return sources;
  }

  private int edgeGroupTarget(int literal, int group) {
    int[] edges = repairEdges.get(literal >> 1);
    if (edges != null) {
      return edges[2 * group + 1];
    }
    int overwriter = history.writer[firstWrites.get(literal ^ 1)];
    return group == READER_EDGE_GROUP
        ? precedence.commitNode(overwriter)
        : precedence.snapshotNode(overwriter);
  }

  /**
   * Restores the commit order of the writes after a move, and schedules the pairs that it may have
   * broken. The node that leads the move goes first, so that each write passes only unmoved ones.
   */
  private void onMoved(int[] nodes, boolean movedLater) {
    for (int i = 0; i < nodes.length; i++) {
      int node = nodes[movedLater ? nodes.length - 1 - i : i];
      int t = precedence.transaction(node);
      if (t == NONE) {
        continue;
      }
      for (int read = history.firstRead[t]; movedLater && read < history.firstRead[t + 1]; read++) {
        unchecked.push(history.source[read]);
      }
      for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
        unchecked.push(previousWrite[write]);
        if (node == precedence.commitNode(t)) {
          reinsertInCommitOrder(write, movedLater);
          unchecked.push(previousWrite[write]);
          unchecked.push(write);
        }
      }
    }
  }

  private void reinsertInCommitOrder(int write, boolean movedLater) {
    int position = commitPosition(write);
    int before = previousWrite[write];
    linkWrites(before, nextWrite[write]);
    while (movedLater
        && nextWrite[before] != NONE
        && commitPosition(nextWrite[before]) < position) {
      before = nextWrite[before];
    }
    while (!movedLater && commitPosition(before) > position) {
      before = previousWrite[before];
    }
    linkWrites(write, nextWrite[before]);
    linkWrites(before, write);
  }

  /** Collects the transactions of every cycle from which the final {@code conflict} was derived. */
  private void traceCore(Nogood conflict) {
    Set<Nogood> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Nogood> stack = new ArrayDeque<>(List.of(conflict));
    while (!stack.isEmpty()) {
      Nogood nogood = stack.pop();
      if (!visited.add(nogood)) {
        continue;
      }
      core.or(precedence.transactions(nogood.cycle));
      stack.addAll(nogood.premises);
      for (int literal : nogood.literals) {
        for (int write : new int[] {firstWrites.get(literal), firstWrites.get(literal ^ 1)}) {
          if (write != NONE && !history.isInitial(write)) {
            core.set(history.writer[write]);
          }
        }
        if (trail.isPermanent(literal)) {
          stack.push(trail.reason(literal));
        }
      }
    }
    history.addSources(core); // An anti-dependency needs the write that was read.
  }

  @Override
  public BitSet core() {
    return core;
  }

  @Override
  public String progress() {
    if (graph == null) {
      return "it had not yet sorted the transactions";
    }
    long violated = 0;
    for (int write = history.keys; write < nextWrite.length; write++) {
      violated += violatesOrderWithNextWrite(previousWrite[write]) ? 1 : 0;
    }
    int writes = nextWrite.length - history.keys;
    return "it had placed %d of %s%s, after %s and %s"
        .formatted(
            writes - violated,
            Plurals.of(writes, "write"),
            observed.length == 0
                ? ""
                : " and was matching " + Plurals.of(observed.length, "read") + " with them",
            Plurals.of(decisionCount, "decision"),
            Plurals.of(conflictCount, "conflict"));
  }
}
