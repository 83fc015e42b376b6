package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.transactions.Dependencies.VersionOrder;
import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.CycleSearch;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Deadline.OutOfTimeException;
import dev.faultline.checkers.transactions.graph.DependencyGraph;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Analyses transactions: first what shows without a graph, then the graph and its cycles. */
final class TransactionAnalysis {

  /** The cycles that reads of one transaction which contradict each other are, or worse. */
  private static final List<Anomaly> READ_SKEWS =
      List.of(Anomaly.G0, Anomaly.G1C, Anomaly.G_SINGLE_ITEM);

  /** Cycles that are allowed where others are not. */
  private static final Set<Anomaly> SKEWS =
      EnumSet.of(
          Anomaly.G_NONADJACENT_ITEM,
          Anomaly.G_NONADJACENT_ITEM_PROCESS,
          Anomaly.G_NONADJACENT_ITEM_REALTIME,
          Anomaly.G2_ITEM,
          Anomaly.G2_ITEM_PROCESS,
          Anomaly.G2_ITEM_REALTIME);

  final Transactions transactions;
  private final TransactionOptions options;
  private final Deadline deadline;
  private final ForbiddenAnomalies forbidden;

  /** The promise that must be believed for what was found; null if none. */
  final @Nullable KeyConsistency promise;

  /** What was found without believing any model's promise. */
  private final Set<Anomaly> certain;

  private final AnomalyCollector found;

  /** Without an order of versions if there was no time to find it, nor any for what follows. */
  final Dependencies dependencies;

  /** How often each anomaly was found: instances, or components with such a cycle. */
  final Map<Anomaly, Integer> counts = new EnumMap<>(Anomaly.class);

  private final Map<Anomaly, List<Cycle>> cycles = new EnumMap<>(Anomaly.class);
  final DependencyGraph graph;
  private int components;

  /** Looks for what the data themselves show, and the options vouch for. */
  TransactionAnalysis(Transactions transactions, TransactionOptions options, Deadline deadline) {
    this.transactions = transactions;
    this.options = options;
    this.deadline = deadline;
    this.promise = null;
    this.forbidden = new ForbiddenAnomalies(options.models(), options.anomalies());
    this.found = new AnomalyCollector(transactions.versions, options.examples());
    ReadAnomalies reads = new ReadAnomalies(transactions, found);
    this.dependencies =
        new Dependencies(
            transactions,
            inTime(() ->
                switch (transactions.workload) {
                  case APPEND -> lists(reads);
                  case WR -> registers(reads);
                }));
    reads.findLostUpdates();
    this.certain = EnumSet.noneOf(Anomaly.class);
    this.graph = build();
    search();
    if (Collections.disjoint(counts.keySet(), READ_SKEWS)) {
      reads.findUnrepeatableReads();
      countInstances();
    }
    if (broken().isEmpty()) {
      tryOrders();
      countInstances();
    }
    certain.addAll(counts.keySet());
  }

  /** Looks once more, now with the order of versions that some of the models promise. */
  private TransactionAnalysis(
      TransactionAnalysis before,
      RegisterOrders registers,
      KeyConsistency promise,
      Set<ConsistencyModel> models) {
    this.transactions = before.transactions;
    this.options = before.options;
    this.deadline = before.deadline;
    this.promise = promise;
    this.forbidden = new ForbiddenAnomalies(models, Set.of());
    this.found = before.found;
    this.certain = before.certain;
    this.dependencies =
        new Dependencies(transactions, inTime(() -> registers.assuming(promise.sources())));
    this.graph = build();
    search();
  }

  /**
   * Returns what the data show, or, if that breaks no model, what they show where each model's own
   * promise of single registers is believed: what breaks it then cannot be.
   */
  static TransactionAnalysis of(
      Transactions transactions, TransactionOptions options, Deadline deadline) {
    TransactionAnalysis first = new TransactionAnalysis(transactions, options, deadline);
    if (!first.broken().isEmpty()
        || !(first.dependencies.order() instanceof RegisterOrders registers)
        || registers.isTold()) {
      return first;
    }
    Map<KeyConsistency, Set<ConsistencyModel>> promised = new EnumMap<>(KeyConsistency.class);
    for (ConsistencyModel model : options.models()) {
      KeyConsistency.of(model)
          .ifPresent(promise ->
              promised
                  .computeIfAbsent(promise, unused -> EnumSet.noneOf(ConsistencyModel.class))
                  .add(model));
    }
    return promised.entrySet().stream()
        .map(entry -> new TransactionAnalysis(first, registers, entry.getKey(), entry.getValue()))
        .filter(analysis -> !analysis.broken().isEmpty())
        .findFirst()
        .orElse(first);
  }

  private VersionOrder lists(ReadAnomalies reads) {
    ListOrders orders = new ListOrders(transactions);
    transactions.problems.addRepeated(transactions);
    reads.find(orders::isExcluded);
    new ListAnomalies(transactions, orders, found).find();
    if (options.linearizableKeys()) {
      // The lists tell the order. What contradicts it is found on the way.
      VersionOrder unused =
          learnt(orders, EnumSet.of(VersionSource.LINEARIZABLE_KEYS), Revisions.none(transactions));
    }
    return orders;
  }

  private VersionOrder registers(ReadAnomalies reads) {
    transactions.problems.addRepeated(transactions);
    reads.find(unused -> false);
    return learnt(null, options.vouchedFor(), Revisions.of(transactions, found));
  }

  private VersionOrder learnt(
      @Nullable ListOrders lists, Set<VersionSource> assumed, Revisions revisions) {
    return new RegisterOrders(
        new VersionSteps(transactions, Access.byKey(transactions), lists, revisions, deadline),
        assumed,
        found);
  }

  /** Returns what {@code work} gives, or null if there is no time for it; the deadline tells. */
  private static <T> @Nullable T inTime(Supplier<T> work) {
    try {
      return work.get();
    } catch (OutOfTimeException unused) {
      return null;
    }
  }

  /** Returns the dependencies, or none of them if there is no time for all. */
  private DependencyGraph build() {
    DependencyGraph whole = deadline.isOver() ? null : inTime(() -> wholeGraph(forbidden.orders()));
    return whole == null ? new DependencyGraph.Builder(transactions.count()).build() : whole;
  }

  private DependencyGraph wholeGraph(int orders) {
    DependencyGraph.Builder builder = new DependencyGraph.Builder(transactions.count(), deadline);
    dependencies.addTo(builder);
    dependencies.addOrdersTo(builder, orders);
    return builder.build();
  }

  private void countInstances() {
    found.kinds().forEach(anomaly -> counts.merge(anomaly, found.count(anomaly), Math::max));
  }

  private void search() {
    countInstances();
    CycleSearch search = new CycleSearch(graph, forbidden.orders(), deadline);
    AbortedOrCommitted unknown = new AbortedOrCommitted(dependencies, forbidden.orders(), deadline);
    List<int[]> all = deadline.isOver() ? null : inTime(() -> graph.components(deadline));
    for (int[] component : all == null ? List.<int[]>of() : all) {
      if (deadline.isOver()) {
        return;
      }
      components++;
      for (Cycle cycle : unknown.withoutDoubt(search.search(component), component)) {
        counts.merge(cycle.anomaly(), 1, Integer::sum);
        List<Cycle> examples = cycles.computeIfAbsent(cycle.anomaly(), unused -> new ArrayList<>());
        if (examples.size() < options.examples()) {
          examples.add(cycle);
        }
      }
    }
  }

  /** Looks for writes that nothing orders, and that have no order, where some cycles may be. */
  private void tryOrders() {
    VersionOrder order = dependencies.order();
    if (order == null
        || Collections.disjoint(counts.keySet(), SKEWS)
        || !forbidden.contains(Anomaly.G_SINGLE_ITEM)
        || deadline.isOver()) {
      return;
    }
    UnorderedWrites unordered =
        new UnorderedWrites(
            transactions,
            order,
            new CycleSearch(graph, forbidden.orders(), deadline),
            forbidden::contains,
            found);
    List<int[]> all = inTime(() -> graph.components(deadline));
    if (all != null) {
      all.forEach(unordered::find);
    }
  }

  Verdict verdict() {
    if (!broken().isEmpty()) {
      return Verdict.invalid();
    }
    HistoryProblems problems = transactions.problems;
    if (problems.count() > 0) {
      return Verdict.unknown(
          "the history has "
              + Counted.of(problems.count(), "problem")
              + "; the first: "
              + problems.lines().getFirst());
    }
    if (deadline.struck()) {
      return Verdict.unknown(
          "the check timed out while searching for cycles; give the check more time");
    }
    if (graph.isEmpty()) {
      return Verdict.unknown("no transaction depends on another, so nothing was tested");
    }
    List<String> irrefutable = forbidden.irrefutable();
    if (!irrefutable.isEmpty()) {
      return Verdict.unknown(
          "this checker cannot detect violations of " + String.join(", ", irrefutable));
    }
    return Verdict.valid();
  }

  Set<Anomaly> broken() {
    Set<Anomaly> broken = EnumSet.noneOf(Anomaly.class);
    counts.keySet().stream().filter(forbidden::contains).forEach(broken::add);
    return broken;
  }

  List<AnomalyCollector.Found> instances() {
    return found.instances();
  }

  List<Cycle> cycles(Anomaly anomaly) {
    return cycles.getOrDefault(anomaly, List.of());
  }

  /** Tells whether not all was looked for that the models forbid. */
  boolean overlooksFracturedReads() {
    return forbidden.overlooksFracturedReads();
  }

  /** Returns the models that cannot hold: of those that promise nothing, by what is certain. */
  ModelLattice.Impossible impossible() {
    return promise == null
        ? ModelLattice.impossible(certain)
        : ModelLattice.impossible(certain, counts.keySet(), promise.weakest());
  }

  int components() {
    return components;
  }
}
