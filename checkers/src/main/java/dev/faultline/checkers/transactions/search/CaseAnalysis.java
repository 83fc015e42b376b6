package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.graph.Dependency.PROCESS;
import static dev.faultline.checkers.transactions.graph.Dependency.REALTIME;
import static dev.faultline.checkers.transactions.graph.Dependency.RW;
import static dev.faultline.checkers.transactions.graph.Dependency.WR;
import static dev.faultline.checkers.transactions.graph.Dependency.WW;
import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.search.Level.Reads;
import dev.faultline.checkers.transactions.search.Refutation.Assumption;
import dev.faultline.checkers.transactions.search.Refutation.Case;
import dev.faultline.checkers.transactions.search.Refutation.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refutes a small history in a way that a person can follow: it splits on the order of two writers,
 * and continues in each case until Adya's dependency graph has a forbidden cycle.
 *
 * <p>It shares no reasoning with the solvers, so it also confirms their answer.
 */
final class CaseAnalysis {

  /** The limit on the number of edges examined, because the cases can be exponentially many. */
  private static final long MAX_STEPS = 50_000_000;

  /** Two writes to a key, in an assumed order that also applies to their transactions. */
  private record Order(int first, int second) {
    Order opposite() {
      return new Order(second, first);
    }
  }

  private record Edge(
      int from,
      int to,
      int kind,
      int fromOperation,
      int toOperation,
      @Nullable Order assumedOrder) {}

  private final CommittedHistory history;
  private final Level level;
  private final Deadline deadline;
  private final List<List<Edge>> outgoingEdgesByTransaction;

  /** One pair of writes for each two transactions whose order is neither known nor assumed. */
  private final List<Order> undecidedPairs = new ArrayList<>();

  private long edgesExamined;
  private boolean foundOrder;

  CaseAnalysis(CommittedHistory history, Level level, Deadline deadline) {
    this.history = history;
    this.level = level;
    this.deadline = deadline;
    outgoingEdgesByTransaction =
        Stream.<List<Edge>>generate(ArrayList::new).limit(history.transactionCount).toList();
  }

  /** Returns cases that cover every order, or an empty list if that takes too many steps. */
  List<Case> cases() {
    addKnownEdges();
    List<Edge> known = null;
    for (int t = 0; t < history.transactionCount && edgesExamined < MAX_STEPS; t++) {
      known = shorter(known, cycleThrough(t));
    }
    List<List<Edge>> cycles = known != null ? List.of(known) : split();
    return cycles == null ? List.of() : cycles.stream().distinct().map(this::toCase).toList();
  }

  /**
   * Returns whether some order closed no forbidden cycle, so that the history satisfies the level.
   */
  boolean foundOrder() {
    return foundOrder;
  }

  private void addKnownEdges() {
    for (int t = 0; t < history.transactionCount; t++) {
      for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
        for (int write = history.source[read];
            write != NONE && !history.isInitial(write);
            write = history.previous[write]) {
          int operation = history.writeOperation[write];
          add(new Edge(history.writer[write], t, WR, operation, history.readOperation[read], null));
        }
      }
    }
    Set<Order> known = new HashSet<>();
    for (int write = 0; write < history.writer.length; write++) {
      for (int later : writesKnownToFollow(write)) {
        known.add(new Order(write, later));
        addOverwrite(write, later, null);
      }
    }
    Map<List<Integer>, Order> pairs = new LinkedHashMap<>();
    for (int one = history.keys; one < history.writer.length; one++) {
      for (int t = history.writer[one] + 1; t < history.transactionCount; t++) {
        deadline.check();
        Order order = new Order(one, history.writeOf(t, history.key[one]));
        if (order.second != NONE && !known.contains(order) && !known.contains(order.opposite())) {
          pairs.putIfAbsent(List.of(history.writer[one], t), order);
        }
      }
    }
    undecidedPairs.addAll(pairs.values());
    for (int t = 0; t < history.transactionCount; t++) {
      for (int later = 0; later < history.transactionCount; later++) {
        if (history.completion[t] < history.invocation[later]) {
          if (level.hasRealTimeOrder()) {
            add(new Edge(t, later, REALTIME, NONE, NONE, null));
          } else if (level.hasSessionOrder() && history.process[t] == history.process[later]) {
            add(new Edge(t, later, PROCESS, NONE, NONE, null));
          }
        }
      }
    }
  }

  private List<Integer> writesKnownToFollow(int write) {
    List<Integer> successors = new ArrayList<>();
    if (history.isInitial(write)) {
      for (int t = 0; t < history.transactionCount; t++) {
        deadline.check();
        if (history.writeOf(t, write) != NONE) {
          successors.add(history.writeOf(t, write));
        }
      }
      return successors;
    }
    Set<Integer> visited = new HashSet<>();
    for (int i = -1; i < successors.size(); i++) {
      int at = i < 0 ? write : successors.get(i);
      for (int edge = history.later.start(at); edge < history.later.end(at); edge++) {
        if (visited.add(history.later.get(edge))) {
          successors.add(history.later.get(edge));
        }
      }
    }
    return successors;
  }

  /** Adds the edges that follow if {@code later} overwrites {@code write}. */
  private void addOverwrite(int write, int later, @Nullable Order assumedOrder) {
    int to = history.writer[later];
    int operation = history.writeOperation[later];
    if (!history.isInitial(write)) {
      add(
          new Edge(
              history.writer[write],
              to,
              WW,
              history.writeOperation[write],
              operation,
              assumedOrder));
    }
    for (int t = 0; t < history.transactionCount; t++) {
      for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
        countStep();
        if (history.source[read] == write
            && t != to
            && !history.scans.mayBeStale(history.readOperation[read])) {
          add(new Edge(t, to, RW, history.readOperation[read], operation, assumedOrder));
        }
      }
    }
  }

  private void add(Edge edge) {
    countStep();
    outgoingEdgesByTransaction.get(edge.from).add(edge);
  }

  private void countStep() {
    edgesExamined++;
    deadline.check();
  }

  /** Adds the edges of {@code order}, and returns a forbidden cycle that they close, if any. */
  private @Nullable List<Edge> assume(Order order) {
    int first = history.writer[order.first];
    int second = history.writer[order.second];
    for (int write = history.firstWrite[first]; write < history.firstWrite[first + 1]; write++) {
      int later = history.writeOf(second, history.key[write]);
      if (later != NONE) {
        addOverwrite(write, later, order);
      }
    }
    return cycleThrough(second);
  }

  /** Removes the edges of {@code order}, which must be the latest assumption. */
  private void retract(Order order) {
    for (List<Edge> outgoing : outgoingEdgesByTransaction) {
      while (!outgoing.isEmpty() && order.equals(outgoing.getLast().assumedOrder)) {
        outgoing.removeLast();
      }
    }
  }

  /** Returns a cycle for each way to complete the current assumptions, or null if it gives up. */
  private @Nullable List<List<Edge>> split() {
    if (undecidedPairs.isEmpty() || edgesExamined >= MAX_STEPS) {
      foundOrder = edgesExamined < MAX_STEPS;
      return null;
    }
    Order pair = mostConstrained();
    int index = undecidedPairs.indexOf(pair);
    undecidedPairs.remove(index);
    List<List<Edge>> cycles = new ArrayList<>();
    for (Order order : List.of(pair, pair.opposite())) {
      List<Edge> cycle = assume(order);
      List<List<Edge>> subcaseCycles = cycle != null ? List.of(cycle) : split();
      retract(order);
      if (subcaseCycles == null
          || subcaseCycles.stream()
              .flatMap(List::stream)
              .noneMatch(edge -> order.equals(edge.assumedOrder))) {
        undecidedPairs.add(index, pair);
        return subcaseCycles; // The order of this pair is irrelevant.
      }
      cycles.addAll(
          subcaseCycles.size() < cycles.size() ? 0 : cycles.size(),
          subcaseCycles); // Simple cases first.
    }
    undecidedPairs.add(index, pair);
    return cycles;
  }

  /**
   * Returns the undecided pair with the most orders that close a cycle, preferring short cycles.
   */
  private Order mostConstrained() {
    Order best = undecidedPairs.getFirst();
    long bestCost = Long.MAX_VALUE;
    for (int i = 0; i < undecidedPairs.size() && edgesExamined < MAX_STEPS; i++) {
      long cost = 0;
      for (Order order : List.of(undecidedPairs.get(i), undecidedPairs.get(i).opposite())) {
        List<Edge> cycle = assume(order);
        cost += cycle == null ? Integer.MAX_VALUE : cycle.size();
        retract(order);
      }
      if (cost < bestCost) {
        best = undecidedPairs.get(i);
        bestCost = cost;
      }
    }
    return best;
  }

  /**
   * Returns a short cycle through {@code t} that the level forbids, or null. Under a weak level, a
   * cycle with an anti-dependency is found only if that edge leads to {@code t}.
   */
  private @Nullable List<Edge> cycleThrough(int t) {
    Predicate<Edge> any = edge -> true;
    Predicate<Edge> antiDependency = edge -> edge.kind == RW;
    if (level.reads() == Reads.SERIAL) {
      return search(t, any, any, /* closesWithAntiDependency= */ false);
    }
    List<Edge> circular = search(t, antiDependency.negate(), antiDependency.negate(), false);
    return shorter(
        circular,
        switch (level.reads()) {
          case COMMITTED, SERIAL -> null;
          case MONOTONIC, ATOMIC -> directlyVisibleButMissed(t);
          case CAUSAL ->
              search(t, edge -> edge.kind == WR || edge.kind == PROCESS, antiDependency, true);
          case SNAPSHOT ->
              shorter(
                  search(t, any, antiDependency, true),
                  search(t, any, antiDependency.negate(), false));
        });
  }

  /**
   * Returns a two-edge cycle in which {@code t} is visible to a transaction that missed one of its
   * writes, or null.
   */
  private @Nullable List<Edge> directlyVisibleButMissed(int t) {
    for (Edge seen : outgoingEdgesByTransaction.get(t)) {
      for (Edge antiDependency : outgoingEdgesByTransaction.get(seen.to)) {
        countStep();
        boolean isVisible =
            level.reads() == Reads.MONOTONIC
                ? seen.kind == WR
                    && antiDependency.kind == RW
                    && seen.toOperation < history.scans.statement(antiDependency.fromOperation)
                : seen.kind == WR || seen.kind == PROCESS;
        if (isVisible && antiDependency.kind == RW && antiDependency.to == t) {
          return List.of(seen, antiDependency);
        }
      }
    }
    return null;
  }

  /**
   * Searches breadth-first for a cycle from {@code start}. Except under serializability, it has no
   * two adjacent anti-dependencies.
   */
  private @Nullable List<Edge> search(
      int start,
      Predicate<Edge> isAllowedOnPath,
      Predicate<Edge> mayCloseCycle,
      boolean closesWithAntiDependency) {
    // State 2t + 1 is transaction t, reached by an anti-dependency.
    @Nullable Edge[] reachedBy = new Edge[2 * history.transactionCount];
    int[] parent = new int[reachedBy.length];
    int first = 2 * start + (closesWithAntiDependency ? 1 : 0);
    Deque<Integer> queue = new ArrayDeque<>(List.of(first));
    while (!queue.isEmpty()) {
      int state = queue.remove();
      for (Edge edge : outgoingEdgesByTransaction.get(state >> 1)) {
        countStep();
        int antiDependencyBit = edge.kind == RW && level.reads() != Reads.SERIAL ? 1 : 0;
        if ((state & antiDependencyBit) == 1) {
          continue;
        }
        if (edge.to == start && mayCloseCycle.test(edge)) {
          List<Edge> cycle = new ArrayList<>(List.of(edge));
          for (int at = state; at != first; at = parent[at]) {
            cycle.add(Objects.requireNonNull(reachedBy[at]));
          }
          Collections.reverse(cycle);
          return cycle;
        }
        int target = 2 * edge.to + antiDependencyBit;
        if (edge.to != start && isAllowedOnPath.test(edge) && reachedBy[target] == null) {
          reachedBy[target] = edge;
          parent[target] = state;
          queue.add(target);
        }
      }
    }
    return null;
  }

  private static @Nullable List<Edge> shorter(
      @Nullable List<Edge> one, @Nullable List<Edge> other) {
    return one == null || (other != null && other.size() < one.size()) ? other : one;
  }

  private Case toCase(List<Edge> cycle) {
    List<Assumption> assumptions =
        cycle.stream()
            .map(Edge::assumedOrder)
            .filter(Objects::nonNull)
            .distinct()
            .sorted(Comparator.comparingInt(order -> Math.min(order.first, order.second)))
            .map(order ->
                new Assumption(
                    history.writeOperation[order.first], history.writeOperation[order.second]))
            .toList();
    return new Case(
        List.of(),
        assumptions,
        Cycle.classified(
            cycle.stream().mapToInt(edge -> history.originalId[edge.from]).toArray(),
            cycle.stream().mapToInt(Edge::kind).toArray()),
        cycle.stream()
            .map(edge -> new Step(edge.fromOperation, edge.toOperation, edge.assumedOrder != null))
            .toList());
  }
}
