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

  private static final int LONG_FORK_LENGTH = 4;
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
   * Returns the micro-operations that cause the edge at {@code index}, or null if it is a process
   * or real-time edge.
   */
  @Nullable Reason reason(int index) {
    if (steps == null) {
      return dependencies.reason(cycle.node(index), cycle.node(index + 1), cycle.kind(index));
    }
    Refutation.Step step = steps.get(index);
    return step.fromOperation() < 0 ? null : new Reason(step.fromOperation(), step.toOperation());
  }

  private Reason requireDataEdgeCause(int index) {
    return Objects.requireNonNull(reason(index));
  }

  private String transactionNameAt(int index) {
    return nameOf(cycle.node(index));
  }

  /** Returns one line for each edge of the cycle. */
  List<String> proof() {
    int last = cycle.length() - 1;
    return IntStream.rangeClosed(0, last)
        .mapToObj(index ->
            "%s%s must precede %s, because %s"
                .formatted(
                    index == last ? "but " : "",
                    transactionNameAt(index),
                    transactionNameAt(index + 1),
                    explainEdge(index)))
        .toList();
  }

  /** Returns the sentence for the headline: all edges of a short cycle, the ends of a long one. */
  String sentence() {
    String fork = longFork();
    if (fork != null) {
      return fork;
    }
    List<String> edges = IntStream.range(0, cycle.length()).mapToObj(this::explainEdge).toList();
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
        .filter(index -> cycle.kind(index) == Dependency.RW)
        .mapToObj(cycle::node)
        .max(Comparator.comparingInt(t -> transactions().get(t).completion()))
        .orElse(null);
  }

  /** Returns a clause that explains why the transaction at {@code index} precedes the next one. */
  String explainEdge(int index) {
    Transaction from = transactions().get(cycle.node(index));
    Transaction to = transactions().get(cycle.node(index + 1));
    String a = transactionNameAt(index);
    String b = transactionNameAt(index + 1);
    return switch (cycle.kind(index)) {
      case Dependency.PROCESS -> "client " + from.process() + " ran " + a + " before " + b;
      case Dependency.REALTIME ->
          "%s completed (#%s) %sbefore %s began (#%s)"
              .formatted(
                  a,
                  from.completion(),
                  formatGap(to.invocationNanos() - from.completionNanos()),
                  b,
                  to.invocation());
      case Dependency.WW ->
          "%s %s after %s %s%s"
              .formatted(
                  b,
                  writeVerbPhrase(requireDataEdgeCause(index).toOperation()),
                  a,
                  writeVerbPhrase(requireDataEdgeCause(index).fromOperation()),
                  versionOrderNote(index));
      case Dependency.WR ->
          b + " saw " + a + "'s " + describeWrite(requireDataEdgeCause(index).fromOperation());
      default ->
          "%s and missed %s's %s%s"
              .formatted(
                  TransactionText.describeRead(
                      transactions(), requireDataEdgeCause(index).fromOperation(), a),
                  b,
                  describeWrite(requireDataEdgeCause(index).toOperation()),
                  versionOrderNote(index));
    };
  }

  /**
   * Returns a parenthetical that explains how the version order is known, or an empty string if
   * none is needed.
   */
  private String versionOrderNote(int index) {
    Reason reason = requireDataEdgeCause(index);
    if (transactions().isAmbiguousRead(reason.fromOperation())) {
      return "";
    }
    if (steps != null
        && (steps.get(index).isAssumed() || transactions().length(reason.fromOperation()) == 0)) {
      return "";
    }
    String order =
        Objects.requireNonNull(dependencies.order())
            .explain(reason.fromOperation(), reason.toOperation(), this::nameOf);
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
  private static String formatGap(long nanos) {
    return nanos > 0 ? Times.duration(nanos) + " " : "";
  }

  private String keyName(int operation) {
    return transactions().versions.keyName(transactions().key(operation));
  }

  private String writtenValueText(int write) {
    return transactions().versions.text(transactions().value(write));
  }

  private String describeWrite(int write) {
    return TransactionText.describeWrite(transactions(), write);
  }

  private String writeVerbPhrase(int write) {
    if (transactions().isDelete(write)) {
      return "deleted " + keyName(write);
    }
    String verb = transactions().workload == Workload.APPEND ? "appended " : "wrote ";
    return verb + writtenValueText(write) + " to " + keyName(write);
  }

  /**
   * Returns a short description if the cycle is a plain long fork, in which two readers observed
   * two writes in opposite orders. Otherwise returns null.
   */
  @Nullable String longFork() {
    int first = cycle.kind(0) == Dependency.WR ? 0 : 1;
    for (int i = 0; i < cycle.length(); i++) {
      int kind = i % 2 == first ? Dependency.WR : Dependency.RW;
      if (cycle.length() != LONG_FORK_LENGTH || cycle.kind(i) != kind) {
        return null;
      }
    }
    return "client %d saw %s but not %s, while client %d saw the opposite"
        .formatted(
            transactions().get(cycle.node(first + 1)).process(),
            describeWrittenValue(first),
            describeWrittenValue(first + 2),
            transactions().get(cycle.node(first + 3)).process());
  }

  private String describeWrittenValue(int edgeIndex) {
    int write = requireDataEdgeCause(edgeIndex).fromOperation();
    return transactions().workload == Workload.APPEND
        ? writtenValueText(write) + " in " + keyName(write)
        : keyName(write) + "=" + writtenValueText(write);
  }
}
