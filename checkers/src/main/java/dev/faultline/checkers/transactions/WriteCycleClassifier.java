package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.CycleSearch;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Deadline.OutOfTimeException;
import dev.faultline.checkers.transactions.graph.DependencyGraph;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes write cycles (G0) among committed transactions from those that include an
 * indeterminate transaction.
 *
 * <p>If a write of an indeterminate transaction was observed, then either the transaction committed
 * or an aborted write was read. A model that forbids both the cycle and the aborted read is refuted
 * in either case. Read uncommitted, however, allows aborted reads, and if the transaction aborted,
 * there is no cycle. Such a cycle is therefore reported as G1c instead of G0.
 *
 * <pre>{@code
 * T1: [append x 1] [r x [2 1]]     ok
 * T2: [append x 2] [append x 3]    indeterminate: if it committed, 2 precedes T1 and 3 follows it
 * }</pre>
 */
final class WriteCycleClassifier {

  private final Dependencies dependencies;
  private final int orderMask;
  private final Deadline deadline;

  /** The write cycles among transactions known to have committed. Computed lazily. */
  private @Nullable List<Cycle> committedCycles;

  WriteCycleClassifier(Dependencies dependencies, int orderMask, Deadline deadline) {
    this.dependencies = dependencies;
    this.orderMask = orderMask;
    this.deadline = deadline;
  }

  /**
   * Returns the {@code cycles} of a component, reclassified so that each anomaly holds whether or
   * not the indeterminate transactions committed.
   */
  List<Cycle> reclassify(List<Cycle> cycles, int[] component) {
    if (cycles.stream().noneMatch(this::isIndeterminateWriteCycle)) {
      return cycles;
    }
    if (committedCycles == null) {
      committedCycles = findCommittedCycles();
    }
    List<Cycle> all =
        new ArrayList<>(
            committedCycles.stream()
                .filter(cycle -> Arrays.binarySearch(component, cycle.node(0)) >= 0)
                .toList());
    cycles.forEach(cycle ->
        all.add(
            isIndeterminateWriteCycle(cycle)
                ? cycle.withAnomaly(weakenToG1c(cycle.anomaly()))
                : cycle));
    Map<Anomaly, Cycle> byAnomaly = new EnumMap<>(Anomaly.class);
    all.forEach(cycle -> byAnomaly.putIfAbsent(cycle.anomaly(), cycle));
    return byAnomaly.values().stream()
        .filter(cycle ->
            byAnomaly.keySet().stream()
                .filter(other -> other != cycle.anomaly())
                .noneMatch(other -> ModelLattice.implied(other).contains(cycle.anomaly())))
        .toList();
  }

  private boolean isIndeterminateWriteCycle(Cycle cycle) {
    return weakenToG1c(cycle.anomaly()) != cycle.anomaly()
        && IntStream.range(0, cycle.length())
            .anyMatch(index -> !dependencies.transactions().get(cycle.node(index)).isOk());
  }

  /**
   * Maps a G0 variant to the corresponding G1c variant, whose models also forbid aborted reads.
   * Returns other anomalies unchanged.
   */
  private static Anomaly weakenToG1c(Anomaly anomaly) {
    return switch (anomaly) {
      case G0 -> Anomaly.G1C;
      case G0_PROCESS -> Anomaly.G1C_PROCESS;
      case G0_REALTIME -> Anomaly.G1C_REALTIME;
      default -> anomaly;
    };
  }

  private List<Cycle> findCommittedCycles() {
    try {
      int count = dependencies.transactions().count();
      DependencyGraph.Builder builder = new DependencyGraph.Builder(count, deadline);
      dependencies.addCommittedWritesTo(builder);
      dependencies.addOrdersTo(builder, orderMask);
      DependencyGraph writes = builder.build();
      CycleSearch search = new CycleSearch(writes, orderMask, deadline);
      return writes.components(deadline).stream()
          .flatMap(component -> search.search(component).stream())
          .toList();
    } catch (OutOfTimeException _) {
      return List.of(); // The deadline records the timeout.
    }
  }
}
