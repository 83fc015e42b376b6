package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.transactions.Dependencies.Reason;
import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.search.Refutation;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Explains a dependency cycle edge by edge, citing the micro-operations that order each transaction
 * before the next.
 *
 * @param members the transactions that are named T1, T2 and so on
 * @param steps the cause of each edge, or null if the edges are in the dependency graph
 */
record CycleExplainer(
    Dependencies dependencies,
    Cycle cycle,
    List<Integer> members,
    @Nullable List<Refutation.Step> steps) {

  private static final int LONG_FORK = 4;
  private static final int MAX_EDGES_IN_SENTENCE = 3;

  /** Explains a cycle of the dependency graph, and names its transactions in cycle order. */
  CycleExplainer(Dependencies dependencies, Cycle cycle) {
    this(
        dependencies,
        cycle,
        IntStream.range(0, cycle.length()).mapToObj(cycle::node).toList(),
        null);
  }

  private Transactions transactions() {
    return dependencies.transactions();
  }

  /**
   * Returns the micro-operations that cause the edge at {@code place}, or null if it is a process
   * or real-time edge.
   */
  @Nullable Reason reason(int place) {
    if (steps == null) {
      return dependencies.reason(cycle.node(place), cycle.node(place + 1), cycle.kind(place));
    }
    Refutation.Step step = steps.get(place);
    return step.fromOperation() < 0 ? null : new Reason(step.fromOperation(), step.toOperation());
  }

  private Reason dataReason(int place) {
    return Objects.requireNonNull(reason(place));
  }

  private String name(int place) {
    return nameOf(cycle.node(place));
  }

  /** Returns one line for each edge of the cycle. */
  List<String> proof() {
    int last = cycle.length() - 1;
    return IntStream.rangeClosed(0, last)
        .mapToObj(place ->
            "%s%s must precede %s, because %s"
                .formatted(
                    place == last ? "but " : "", name(place), name(place + 1), because(place)))
        .toList();
  }

  /** Returns the sentence for the headline: all edges of a short cycle, the ends of a long one. */
  String sentence() {
    String fork = longFork();
    if (fork != null) {
      return fork;
    }
    List<String> edges = IntStream.range(0, cycle.length()).mapToObj(this::because).toList();
    if (edges.size() == 2) {
      return "%s, and %s, so each must precede the other"
          .formatted(edges.getFirst(), edges.getLast());
    }
    return "%d transactions form a cycle: %s"
        .formatted(
            edges.size(),
            edges.size() <= MAX_EDGES_IN_SENTENCE
                ? String.join("; ", edges)
                : edges.getFirst() + "; …; " + edges.getLast());
  }

  /**
   * Returns the last transaction to complete among those that missed a write, or null if the cycle
   * has no anti-dependency.
   */
  @Nullable Integer staleReader() {
    return IntStream.range(0, cycle.length())
        .filter(place -> cycle.kind(place) == Dependency.RW)
        .mapToObj(cycle::node)
        .max(Comparator.comparingInt(t -> transactions().get(t).completion()))
        .orElse(null);
  }

  /** Returns a clause that explains why the transaction at {@code place} precedes the next one. */
  String because(int place) {
    Transaction from = transactions().get(cycle.node(place));
    Transaction to = transactions().get(cycle.node(place + 1));
    String a = name(place);
    String b = name(place + 1);
    return switch (cycle.kind(place)) {
      case Dependency.PROCESS -> "client " + from.process() + " ran " + a + " before " + b;
      case Dependency.REALTIME ->
          "%s completed (#%s) %sbefore %s began (#%s)"
              .formatted(
                  a,
                  from.completion(),
                  span(to.invocationNanos() - from.completionNanos()),
                  b,
                  to.invocation());
      case Dependency.WW ->
          "%s %s after %s %s%s"
              .formatted(
                  b,
                  wrote(dataReason(place).toOperation()),
                  a,
                  wrote(dataReason(place).fromOperation()),
                  order(place));
      case Dependency.WR -> b + " saw " + a + "'s " + change(dataReason(place).fromOperation());
      default ->
          "%s and missed %s's %s%s"
              .formatted(
                  TransactionText.observation(transactions(), dataReason(place).fromOperation(), a),
                  b,
                  change(dataReason(place).toOperation()),
                  order(place));
    };
  }

  /**
   * Returns a parenthetical that explains how the version order is known, or an empty string if
   * none is needed.
   */
  private String order(int place) {
    Reason reason = dataReason(place);
    if (transactions().isOpen(reason.fromOperation())) {
      return "";
    }
    if (steps != null
        && (steps.get(place).isAssumed() || transactions().length(reason.fromOperation()) == 0)) {
      return "";
    }
    String order =
        Objects.requireNonNull(dependencies.order())
            .why(reason.fromOperation(), reason.toOperation(), this::nameOf);
    return order.isEmpty() ? "" : " (" + order + ")";
  }

  /**
   * Returns a transaction's name. One outside the cycle is identified by the index of its
   * invocation.
   */
  private String nameOf(int t) {
    int index = members.indexOf(t);
    return index >= 0 ? "T" + (index + 1) : "#" + transactions().get(t).invocation();
  }

  /**
   * Formats a duration, or returns an empty string unless it is positive. A history may lack
   * timestamps; only the order of its events matters.
   */
  private static String span(long nanos) {
    return nanos > 0 ? Times.span(nanos) + " " : "";
  }

  private String key(int operation) {
    return transactions().versions.keyName(transactions().key(operation));
  }

  private String value(int write) {
    return transactions().versions.text(transactions().value(write));
  }

  private String change(int write) {
    return TransactionText.change(transactions(), write);
  }

  private String wrote(int write) {
    if (transactions().isDelete(write)) {
      return "deleted " + key(write);
    }
    String did = transactions().workload == Workload.APPEND ? "appended " : "wrote ";
    return did + value(write) + " to " + key(write);
  }

  /**
   * Returns a short description if the cycle is a plain long fork, in which two readers observed
   * two writes in opposite orders. Otherwise returns null.
   */
  @Nullable String longFork() {
    int first = cycle.kind(0) == Dependency.WR ? 0 : 1;
    for (int i = 0; i < cycle.length(); i++) {
      int kind = i % 2 == first ? Dependency.WR : Dependency.RW;
      if (cycle.length() != LONG_FORK || cycle.kind(i) != kind) {
        return null;
      }
    }
    return "client %d saw %s but not %s, while client %d saw the opposite"
        .formatted(
            transactions().get(cycle.node(first + 1)).process(),
            written(first),
            written(first + 2),
            transactions().get(cycle.node(first + 3)).process());
  }

  private String written(int place) {
    int write = dataReason(place).fromOperation();
    return transactions().workload == Workload.APPEND
        ? value(write) + " in " + key(write)
        : key(write) + "=" + value(write);
  }
}
