package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.graph.DependencyGraph;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the dependencies between transactions from the writer of each version read and from the
 * version order.
 *
 * <p>The graph does not store the reason for each edge. Reasons are recomputed for the few edges
 * that are displayed.
 *
 * @param order the version order, or null if it is unknown, in which case there are no data
 *     dependencies
 */
record Dependencies(Transactions transactions, @Nullable VersionOrder order) {

  private static final int[] NO_VERSIONS = {};

  /** The known part of each key's version order. */
  interface VersionOrder {

    /**
     * Returns whether {@code version} may have been installed: made visible to other transactions
     * by a writer that did not fail.
     */
    boolean isInstalled(int version);

    /**
     * Returns the installed versions that directly follow {@code version}. Aborted versions are
     * skipped, so the order continues across them.
     */
    int[] next(int version);

    /**
     * Explains how it is known that the version read or written by one micro-operation precedes the
     * version written by another. Returns an empty string if the two operations make that evident.
     *
     * @param first the micro-operation at the source of a dependency
     * @param second the write at its target
     * @param names returns the display name of a transaction
     */
    default String explain(int first, int second, IntFunction<String> names) {
      return "";
    }
  }

  /** The pair of micro-operations that causes a dependency between two transactions. */
  record Reason(int fromOperation, int toOperation) {}

  /** Adds all data dependencies (ww, wr and rw) to {@code graph}. */
  void addTo(DependencyGraph.Builder graph) {
    // The readers of each version that has several direct successors.
    Map<Integer, IntArrayList> readersByVersion = new LinkedHashMap<>();
    for (int op = 0; order != null && op < transactions.operationCount(); op++) {
      int t = transactions.transactionOf(op);
      int[] next = next(op);
      if (readsInstalledVersion(op)) {
        graph.add(transactions.writer(transactions.versionRead(op)), t, Dependency.WR);
      }
      if (next.length > 1 && !transactions.isWrite(op)) {
        readersByVersion
            .computeIfAbsent(
                transactions.isOmittedByScan(op)
                    ? transactions.value(op)
                    : transactions.versionRead(op),
                _ -> new IntArrayList())
            .add(t);
      } else {
        for (int after : next) {
          int kind = transactions.isWrite(op) ? Dependency.WW : Dependency.RW;
          graph.add(t, transactions.writer(after), kind);
        }
      }
    }
    readersByVersion.forEach((version, readers) -> {
      int[] next = requireOrder().next(version);
      graph.addAntiDependencies(
          readers.toArray(), IntStream.of(next).map(transactions::writer).toArray());
    });
  }

  /**
   * Adds the write-write dependencies between transactions known to have committed. Versions of
   * other transactions are skipped, because those may have aborted, and the order continues across
   * them.
   */
  void addCommittedWritesTo(DependencyGraph.Builder graph) {
    for (int op = 0; order != null && op < transactions.operationCount(); op++) {
      if (transactions.isWrite(op) && transactions.get(transactions.transactionOf(op)).isOk()) {
        for (int version : nextCommitted(op)) {
          graph.add(transactions.transactionOf(op), transactions.writer(version), Dependency.WW);
        }
      }
    }
  }

  /**
   * Returns the first versions after {@code write} whose transactions are known to have committed.
   */
  private int[] nextCommitted(int write) {
    IntArrayList successors = new IntArrayList();
    Set<Integer> visited = new HashSet<>();
    Deque<Integer> queue = new ArrayDeque<>();
    IntStream.of(next(write)).forEach(queue::add);
    while (!queue.isEmpty()) {
      int version = queue.remove();
      if (transactions.get(transactions.writer(version)).isOk()) {
        successors.add(version);
      } else if (visited.add(version)) {
        IntStream.of(requireOrder().next(version)).forEach(queue::add);
      }
    }
    return successors.toArray();
  }

  /**
   * Returns the micro-operations that cause the dependency of {@code to} on {@code from}, or null
   * if it is not a data dependency.
   */
  @Nullable Reason reason(int from, int to, int kind) {
    return switch (kind) {
      case Dependency.WR -> findRead(from, to);
      case Dependency.WW -> {
        Reason direct = findOverwrite(from, to, transactions::isWrite, this::next);
        yield direct != null
            ? direct
            : findOverwrite(from, to, transactions::isWrite, this::nextCommitted);
      }
      case Dependency.RW -> {
        Reason item = findOverwrite(from, to, transactions::isRead, this::next);
        yield item != null
            ? item
            : findOverwrite(from, to, transactions::isOmittedByScan, this::next);
      }
      default -> null;
    };
  }

  private @Nullable Reason findRead(int from, int to) {
    for (int op = transactions.firstOperation(to); op < transactions.endOperation(to); op++) {
      if (readsInstalledVersion(op) && transactions.writer(transactions.versionRead(op)) == from) {
        return new Reason(transactions.versions.writeOf(transactions.versionRead(op)), op);
      }
    }
    return null;
  }

  /**
   * Finds a {@code filter} micro-operation of {@code from} that has a write of {@code to} among its
   * {@code successors}.
   */
  private @Nullable Reason findOverwrite(
      int from, int to, IntPredicate filter, IntFunction<int[]> successors) {
    for (int op = transactions.firstOperation(from); op < transactions.endOperation(from); op++) {
      for (int after : filter.test(op) ? successors.apply(op) : NO_VERSIONS) {
        if (transactions.writer(after) == to) {
          return new Reason(op, transactions.versions.writeOf(after));
        }
      }
    }
    return null;
  }

  /**
   * Returns {@code cycle} in its class for predicate reads, if it needs a key that a scan omitted.
   */
  Cycle classify(Cycle cycle) {
    for (int i = 0; i < cycle.length() && !transactions.scans.omitted().isEmpty(); i++) {
      if (cycle.kind(i) == Dependency.RW
          && findOverwrite(cycle.node(i), cycle.node(i + 1), transactions::isRead, this::next)
              == null) {
        return cycle.withAnomaly(
            cycle.length() == 2 && cycle.kind(1 - i) == Dependency.WR
                ? Anomaly.PMP
                : cycle.anomaly().overPredicates());
      }
    }
    return cycle;
  }

  /** Returns whether transaction {@code t} precedes a write that had completed before it began. */
  boolean missesEarlierWrite(int t) {
    return order != null
        && IntStream.range(transactions.firstOperation(t), transactions.endOperation(t))
            .flatMap(op -> IntStream.of(next(op)))
            .mapToObj(version -> transactions.get(transactions.writer(version)))
            .anyMatch(it -> it.isOk() && it.completion() < transactions.get(t).invocation());
  }

  /**
   * Counts the appends that had been acknowledged before the last read of their list lacked them.
   */
  long lostAppendCount() {
    if (transactions.workload != Workload.APPEND) {
      return 0;
    }
    Map<Integer, Integer> lastReads = new HashMap<>();
    transactions.forEachRead(read -> lastReads.put(transactions.key(read), read));
    Set<Integer> found = new HashSet<>();
    lastReads
        .values()
        .forEach(read ->
            IntStream.range(0, transactions.length(read))
                .forEach(index -> found.add(transactions.versionRead(read, index))));
    return IntStream.range(0, transactions.operationCount())
        .filter(op -> transactions.isWrite(op) && !found.contains(transactions.value(op)))
        .filter(op -> {
          Transaction writer = transactions.get(transactions.transactionOf(op));
          Integer read = lastReads.get(transactions.key(op));
          return writer.isOk()
              && read != null
              && writer.completion()
                  < transactions.get(transactions.transactionOf(read)).invocation();
        })
        .count();
  }

  /** Returns whether {@code op} is a read of a version that some transaction installed. */
  private boolean readsInstalledVersion(int op) {
    return transactions.isRead(op) && requireOrder().isInstalled(transactions.versionRead(op));
  }

  /**
   * Returns the installed versions that directly follow the one that {@code op} wrote or read. A
   * register read counts only if it is the transaction's first access to the key, because only that
   * shows the state that the transaction found.
   */
  private int[] next(int op) {
    if (transactions.isOmittedByScan(op)) {
      return transactions.ambiguousReads().sawInitialState(op)
          ? requireOrder().next(transactions.value(op))
          : NO_VERSIONS;
    }
    if (transactions.isRead(op)) {
      boolean revealsOrder =
          transactions.workload == Workload.APPEND || transactions.isFirstAccess(op);
      return revealsOrder ? requireOrder().next(transactions.versionRead(op)) : NO_VERSIONS;
    }
    int written = transactions.value(op);
    boolean revealsOrder = transactions.isWrite(op) && requireOrder().isInstalled(written);
    return revealsOrder ? requireOrder().next(written) : NO_VERSIONS;
  }

  private VersionOrder requireOrder() {
    return Objects.requireNonNull(order);
  }

  /**
   * Adds the process-order and real-time edges selected by {@code orderMask}, a bit mask of {@link
   * Dependency} kinds.
   */
  void addOrdersTo(DependencyGraph.Builder graph, int orderMask) {
    if ((orderMask & Dependency.PROCESS) != 0) {
      addProcessesTo(graph);
    }
    if ((orderMask & Dependency.REALTIME) != 0) {
      addRealTimeTo(graph);
    }
  }

  /**
   * Adds the real-time order to {@code graph}: a transaction precedes those invoked after it
   * completed.
   */
  void addRealTimeTo(DependencyGraph.Builder graph) {
    graph.addRealTime(
        transactions.all().mapToInt(t -> t.isFailed() ? -1 : t.invocation()).toArray(),
        transactions.all().mapToInt(t -> t.isOk() ? t.completion() : Transaction.NEVER).toArray());
  }

  /**
   * Adds the order of each process's transactions to {@code graph}. An indeterminate transaction
   * has no outgoing edge, because it may take effect later or never.
   */
  void addProcessesTo(DependencyGraph.Builder graph) {
    Map<Integer, IntArrayList> committed = new HashMap<>();
    for (int t = 0; t < transactions.count(); t++) {
      Transaction transaction = transactions.get(t);
      if (transaction.isFailed()) {
        continue;
      }
      IntArrayList earlier =
          committed.computeIfAbsent(transaction.process(), _ -> new IntArrayList());
      int last = earlier.size() - 1;
      // Transactions that never completed are listed last, so skip those that completed after this
      // one was invoked.
      while (last >= 0
          && transactions.get(earlier.get(last)).completion() > transaction.invocation()) {
        last--;
      }
      if (last >= 0) {
        graph.add(earlier.get(last), t, Dependency.PROCESS);
      }
      if (transaction.isOk()) {
        earlier.add(t);
      }
    }
  }
}
