package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import dev.faultline.checkers.Counted;
import dev.faultline.checkers.history.LongTable;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.IntList;
import dev.faultline.checkers.transactions.search.Trail.Nogood;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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
 */
final class PolygraphSolver implements Solver {

  /** Thrown when the search exceeds its memory budget. */
  static final class OutOfMemoryBudgetException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    OutOfMemoryBudgetException() {
      super("out of memory", null, false, false);
    }
  }

  /** The approximate memory of an added edge, which is stored at both ends in growing arrays. */
  private static final int EDGE_BYTES = 24;

  /** The number of conflicts after which a search without session order tries one with it. */
  private static final int CONFLICTS_BEFORE_SESSIONS = 100;

  /** The two groups of edges that order two writes. The edges of a group have one target. */
  private enum Group {
    OVERWRITE,
    READERS
  }

  private static final List<Group> GROUPS = List.of(Group.values());

  private final CommittedHistory history;
  private final Level level;
  private final Deadline deadline;
  private final long memoryBytes;
  private final Precedence fixed;
  private final Adjacency readers;
  private final Trail trail = new Trail(this::retract);
  private @Nullable OrderedGraph graph;

  /** The writes to each key in commit order, as a doubly linked list from its initial state. */
  private final int[] next;

  private final int[] previous;

  private final LongTable variables = new LongTable();

  /** For each literal, the write that it puts first. Its negation has the other write. */
  private final IntList firstWrites = new IntList();

  /** The literals whose edges are in the graph. */
  private final BitSet applied = new BitSet();

  /** The writes that may be in violation with their successors. */
  private final WorkList unchecked;

  /** The writes that were in a violation that could not be pruned. */
  private final WorkList undecided;

  private final IntList sources = new IntList();
  private final BitSet core = new BitSet();
  private long decisions;
  private long conflicts;

  /** A stack without duplicates. */
  private static final class WorkList {
    final IntList writes = new IntList();
    final boolean[] contains;

    WorkList(int capacity) {
      contains = new boolean[capacity];
    }

    void push(int write) {
      if (!contains[write]) {
        contains[write] = true;
        writes.add(write);
      }
    }

    int pop() {
      contains[writes.last()] = false;
      return writes.removeLast();
    }
  }

  PolygraphSolver(CommittedHistory history, Level level, Deadline deadline, long memoryBytes) {
    this.history = history;
    this.level = level;
    this.deadline = deadline;
    this.memoryBytes = memoryBytes;
    fixed = new Precedence(history, level, deadline);
    int writes = history.writer.length;
    IntList read = new IntList();
    IntList by = new IntList();
    for (int t = 0; t < history.size; t++) {
      for (int i = history.firstRead[t]; i < history.firstRead[t + 1]; i++) {
        read.add(history.source[i]);
        by.add(t);
      }
    }
    readers = new Adjacency(writes, read, by);
    next = new int[writes];
    previous = new int[writes];
    unchecked = new WorkList(writes);
    undecided = new WorkList(writes);
  }

  @Override
  public @Nullable Schedule solve() {
    return solve(Long.MAX_VALUE);
  }

  /** Returns a solution, or null if there is none or {@code maxConflicts} is reached. */
  private @Nullable Schedule solve(long maxConflicts) {
    addKnownAntiDependencies();
    int[] order = fixed.sort();
    if (order == null) {
      core.or(fixed.transactions(fixed.cycle()));
      history.addSources(core);
      return null;
    }
    graph = new OrderedGraph(fixed, order, this::moved, deadline);
    link(order);
    while (conflicts < maxConflicts) {
      deadline.check();
      if (trail.sizeBytes() + graph().addedEdges() * EDGE_BYTES > memoryBytes) {
        throw new OutOfMemoryBudgetException();
      }
      Nogood conflict = propagate();
      if (conflict != null) {
        conflicts++;
        if (!trail.learn(conflict)) {
          traceCore(conflict);
          return null;
        }
        Schedule inSessions = conflicts == CONFLICTS_BEFORE_SESSIONS ? solveInSessions() : null;
        if (inSessions != null) {
          return inSessions;
        }
      } else if (!unchecked.writes.isEmpty()) {
        repair(unchecked.pop(), /* mayDecide= */ false);
      } else if (!undecided.writes.isEmpty()) {
        repair(undecided.pop(), /* mayDecide= */ true);
      } else {
        return fixed.schedule(graph().order());
      }
    }
    return null;
  }

  /**
   * Makes a limited attempt to find a solution that also respects sessions, if the level does not
   * require that. Most databases provide one, and the extra edges leave far less to search.
   */
  private @Nullable Schedule solveInSessions() {
    if (level.hasSessionOrder() || level.hasRealTimeOrder()) {
      return null;
    }
    Level stronger =
        level == Level.SERIALIZABLE ? Level.SESSION_SERIALIZABLE : Level.SESSION_SNAPSHOT_ISOLATION;
    return new PolygraphSolver(history, stronger, deadline, memoryBytes - trail.sizeBytes())
        .solve(history.size);
  }

  private OrderedGraph graph() {
    return Objects.requireNonNull(graph);
  }

  /**
   * Puts the readers of each write before one write that is known to follow it, if there is one.
   */
  private void addKnownAntiDependencies() {
    for (int write = 0; write < next.length; write++) {
      Adjacency later = history.later;
      boolean isUnique = later.end(write) == later.start(write) + 1;
      int overwriter = isUnique ? history.writer[later.get(later.start(write))] : NONE;
      for (int i = readers.start(write); i < readers.end(write) && overwriter == NONE; i++) {
        if (history.writeOf(readers.get(i), history.key[write]) != NONE) {
          overwriter = readers.get(i);
        }
      }
      for (int i = readers.start(write); i < readers.end(write) && overwriter != NONE; i++) {
        fixed.add(fixed.snapshot(readers.get(i)), fixed.commit(overwriter));
      }
    }
  }

  /**
   * Links the writes to each key in {@code order}, and schedules the violations, earliest first.
   */
  private void link(int[] order) {
    int[] first = new int[history.keys];
    Arrays.fill(first, NONE);
    for (int place = order.length - 1; place >= 0; place--) {
      int t = fixed.transaction(order[place]);
      if (t != NONE && order[place] == fixed.commit(t)) {
        for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
          prepend(write, first);
        }
      }
    }
    for (int key = 0; key < history.keys; key++) {
      prepend(key, first);
    }
  }

  private void prepend(int write, int[] first) {
    join(write, first[history.key[write]]);
    first[history.key[write]] = write;
    if (isViolated(write)) {
      unchecked.push(write);
    }
  }

  private void join(int write, int following) {
    next[write] = following;
    if (following != NONE) {
      previous[following] = write;
    }
  }

  private int commitPosition(int write) {
    return history.isInitial(write) ? -1 : graph().position(fixed.commit(history.writer[write]));
  }

  private boolean isViolated(int write) {
    return next[write] != NONE && displacement(write, next[write]) > 0;
  }

  /** Returns how far the edges that put {@code first} before {@code second} point backwards. */
  private int displacement(int first, int second) {
    int writer = history.writer[second];
    int most = commitPosition(first) - graph().position(fixed.snapshot(writer));
    int commit = commitPosition(second);
    for (int i = readers.start(first); i < readers.end(first); i++) {
      most = Math.max(most, graph().position(fixed.snapshot(readers.get(i))) - commit);
    }
    return most;
  }

  /** Assigns the order of {@code write} and its successor, if the current order violates it. */
  private void repair(int write, boolean mayDecide) {
    if (!isViolated(write)) {
      return;
    }
    int following = next[write];
    int keep = literal(write, following);
    Nogood againstSwap = cycleOf(keep ^ 1);
    Nogood againstKeep = againstSwap == null ? cycleOf(keep) : null;
    if (againstSwap != null) {
      trail.imply(keep, againstSwap);
    } else if (againstKeep != null) {
      trail.imply(keep ^ 1, againstKeep);
    } else if (mayDecide) {
      decisions++;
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
    int variable = variables.get(pair);
    if (variable == LongTable.NONE) {
      variable = trail.addVariable();
      variables.put(pair, variable);
      firstWrites.add(first);
      firstWrites.add(second);
    }
    return 2 * variable + (firstWrites.get(2 * variable) == first ? 0 : 1);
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
        for (Group group : GROUPS) {
          graph().add(sources(literal, group), target(literal, group), literal);
        }
      }
    }
    return null;
  }

  private void retract(int literal) {
    if (applied.get(literal)) {
      applied.clear(literal);
      for (Group group : GROUPS) {
        graph().remove(sources(literal, group), target(literal, group), literal);
      }
    }
  }

  /**
   * Returns the literals that close a cycle together with {@code literal}, or null if its edges
   * close none. The groups can be tested separately: both lead to one transaction, so a cycle
   * through both has a shortcut through one.
   */
  private @Nullable Nogood cycleOf(int literal) {
    if (history.isInitial(firstWrites.get(literal ^ 1))) {
      return new Nogood(new int[] {literal}, new int[0], List.of());
    }
    for (Group group : GROUPS) {
      if (graph().closesCycle(sources(literal, group), target(literal, group), any -> true)) {
        Nogood nogood = tracedCycle(literal);
        boolean isPermanent = Arrays.stream(nogood.literals).skip(1).allMatch(trail::isPermanent);
        // A cycle that depends on no decision need never be found again.
        return !isPermanent
                && graph().closesCycle(sources, target(literal, group), trail::isPermanent)
            ? tracedCycle(literal)
            : nogood;
      }
    }
    return null;
  }

  private Nogood tracedCycle(int literal) {
    IntList nodes = new IntList();
    IntList literals = new IntList();
    literals.add(literal);
    graph().traceCycle(nodes, literals);
    return new Nogood(literals.toArray(), nodes.toArray(), List.of());
  }

  /** Returns the sources of a group of edges, in a list that the next call overwrites. */
  private IntList sources(int literal, Group group) {
    int first = firstWrites.get(literal);
    sources.truncate(0);
    if (group == Group.READERS) {
      int overwriter = history.writer[firstWrites.get(literal ^ 1)];
      for (int i = readers.start(first); i < readers.end(first); i++) {
        if (readers.get(i) != overwriter) {
          sources.add(fixed.snapshot(readers.get(i)));
        }
      }
    } else if (!history.isInitial(first)) {
      sources.add(fixed.commit(history.writer[first]));
    }
    return sources;
  }

  private int target(int literal, Group group) {
    int overwriter = history.writer[firstWrites.get(literal ^ 1)];
    return group == Group.READERS ? fixed.commit(overwriter) : fixed.snapshot(overwriter);
  }

  /**
   * Restores the commit order of the writes after a move, and schedules the pairs that it may have
   * broken. The node that leads the move goes first, so that each write passes only unmoved ones.
   */
  private void moved(int[] nodes, boolean later) {
    for (int i = 0; i < nodes.length; i++) {
      int node = nodes[later ? nodes.length - 1 - i : i];
      int t = fixed.transaction(node);
      if (t == NONE) {
        continue;
      }
      for (int read = history.firstRead[t]; later && read < history.firstRead[t + 1]; read++) {
        unchecked.push(history.source[read]);
      }
      for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
        unchecked.push(previous[write]);
        if (node == fixed.commit(t)) {
          relink(write, later);
          unchecked.push(previous[write]);
          unchecked.push(write);
        }
      }
    }
  }

  private void relink(int write, boolean later) {
    int position = commitPosition(write);
    int before = previous[write];
    join(before, next[write]);
    while (later && next[before] != NONE && commitPosition(next[before]) < position) {
      before = next[before];
    }
    while (!later && commitPosition(before) > position) {
      before = previous[before];
    }
    join(write, next[before]);
    join(before, write);
  }

  /** Collects the transactions of every cycle from which the final {@code conflict} was derived. */
  private void traceCore(Nogood conflict) {
    Set<Nogood> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Nogood> open = new ArrayDeque<>(List.of(conflict));
    while (!open.isEmpty()) {
      Nogood nogood = open.pop();
      if (!visited.add(nogood)) {
        continue;
      }
      core.or(fixed.transactions(nogood.cycle));
      open.addAll(nogood.premises);
      for (int literal : nogood.literals) {
        for (int write : new int[] {firstWrites.get(literal), firstWrites.get(literal ^ 1)}) {
          if (!history.isInitial(write)) {
            core.set(history.writer[write]);
          }
        }
        if (trail.isPermanent(literal)) {
          open.push(trail.reason(literal));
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
    for (int write = history.keys; write < next.length; write++) {
      violated += isViolated(previous[write]) ? 1 : 0;
    }
    int writes = next.length - history.keys;
    return "it had placed %d of %s, after %s and %s"
        .formatted(
            writes - violated,
            Counted.of(writes, "write"),
            Counted.of(decisions, "decision"),
            Counted.of(conflicts, "conflict"));
  }
}
