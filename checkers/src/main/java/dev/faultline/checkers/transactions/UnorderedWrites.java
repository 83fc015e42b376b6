package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.Dependencies.VersionOrder;
import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.CycleSearch;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds two transactions that wrote the same key in an unknown version order, where either order
 * creates a forbidden cycle.
 *
 * <p>This matters for models that allow some cycles, as snapshot isolation allows write skew:
 *
 * <pre>{@code
 * T1: [append x 1] [r y nil] [append z 1]     ok
 * T2: [append y 1] [r x nil] [append z 2]     ok, and nobody read z
 * }</pre>
 *
 * <p>Neither transaction observed the other, but both wrote z. If T1 wrote it first, then T2
 * follows T1 and yet missed its append to x, which is {@code G-single-item}. The case in which T2
 * wrote first is symmetric.
 */
final class UnorderedWrites {

  /**
   * The limit on the total number of edges examined, because there can be thousands of unordered
   * writes.
   */
  private static final long MAX_EDGES = 20_000_000;

  private final Transactions transactions;
  private final VersionOrder order;
  private final CycleSearch search;
  private final Predicate<Anomaly> isForbidden;
  private final AnomalyCollector found;
  private long edges;

  UnorderedWrites(
      Transactions transactions,
      VersionOrder order,
      CycleSearch search,
      Predicate<Anomaly> isForbidden,
      AnomalyCollector found) {
    this.transactions = transactions;
    this.order = order;
    this.search = search;
    this.isForbidden = isForbidden;
    this.found = found;
  }

  /**
   * Examines the pairs of unordered writers in {@code component}. Only transactions in the same
   * component can share a cycle.
   */
  void find(int[] component) {
    Map<Integer, List<Integer>> writers = new TreeMap<>();
    for (int t : component) {
      if (t < transactions.count()) {
        IntStream.range(transactions.first(t), transactions.end(t))
            .filter(op -> transactions.isWrite(op) && mayBeLast(transactions.value(op)))
            .map(transactions::key)
            .distinct()
            .forEach(key -> writers.computeIfAbsent(key, unused -> new ArrayList<>()).add(t));
      }
    }
    long cost = search.cost(component);
    writers.forEach((key, some) -> {
      for (int i = 0; i < some.size(); i++) {
        for (int j = i + 1; j < some.size() && edges + cost < MAX_EDGES; j++) {
          edges += cost;
          tryBothOrders(component, key, some.get(i), some.get(j));
        }
      }
    });
  }

  /** Returns whether {@code version} is installed and has no known successor. */
  private boolean mayBeLast(int version) {
    return order.isLeftBehind(version) && order.next(version).length == 0;
  }

  private void tryBothOrders(int[] component, int key, int one, int other) {
    List<Cycle> first = search.searchWith(component, one, other);
    List<Cycle> second = first.isEmpty() ? first : search.searchWith(component, other, one);
    Set<Anomaly> both = shown(first);
    both.retainAll(shown(second));
    both.stream()
        .filter(anomaly -> anomaly.isFound() && isForbidden.test(anomaly))
        .findFirst()
        .ifPresent(anomaly -> {
          List<Integer> members = new ArrayList<>(List.of(one, other));
          String ifFirst = chain(withThis(first, anomaly), one, members);
          String ifSecond = chain(withThis(second, anomaly), other, members);
          found.add(
              anomaly,
              key,
              name ->
                  "T1 and T2 both wrote %s, and either order creates a cycle: %s if T1 wrote first, %s if T2 did"
                      .formatted(name, ifFirst, ifSecond),
              members.toArray(Integer[]::new));
        });
  }

  private static Set<Anomaly> shown(List<Cycle> cycles) {
    return cycles.stream()
        .flatMap(cycle -> ModelLattice.implied(cycle.anomaly()).stream())
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(Anomaly.class)));
  }

  private static Cycle withThis(List<Cycle> cycles, Anomaly anomaly) {
    return cycles.stream()
        .filter(cycle -> ModelLattice.implied(cycle.anomaly()).contains(anomaly))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Formats {@code cycle} starting at the transaction {@code begin}, and appends its transactions
   * to {@code members} if they are missing.
   */
  private static String chain(Cycle cycle, int begin, List<Integer> members) {
    int[] nodes = IntStream.range(0, cycle.length()).map(cycle::node).toArray();
    int start = Math.max(0, Arrays.stream(nodes).boxed().toList().indexOf(begin));
    return IntStream.rangeClosed(0, nodes.length)
        .map(place -> cycle.node(start + place))
        .peek(t -> {
          if (!members.contains(t)) {
            members.add(t);
          }
        })
        .mapToObj(t -> "T" + (members.indexOf(t) + 1))
        .collect(Collectors.joining(" < "));
  }
}
