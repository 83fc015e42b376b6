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
import dev.faultline.checkers.transactions.search.Refutation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Analyzes a history of transactions. It first finds the anomalies that need no graph, then builds
 * the dependency graph and searches it for cycles. This is the fast pass, which is sound but
 * incomplete. {@link #complete} adds the search for an order.
 */
final class TransactionAnalysis {

  /**
   * The cycle classes that subsume a non-repeatable read. If one is found, non-repeatable reads are
   * not searched for separately.
   */
  private static final List<Anomaly> READ_SKEWS =
      List.of(Anomaly.G0, Anomaly.G1C, Anomaly.G_SINGLE_ITEM);

  final Transactions transactions;
  private final TransactionOptions options;
  private final Deadline deadline;
  private final ForbiddenAnomalies forbidden;

  /** The per-key guarantee that this analysis assumes, or null if it assumes none. */
  final @Nullable KeyConsistency promise;

  /** The anomalies found without assuming any model's per-key guarantee. */
  private final Set<Anomaly> certain;

  private final AnomalyCollector found;

  /**
   * The dependencies. Their version order is null if time ran out while inferring it, which also
   * skips the later stages.
   */
  final Dependencies dependencies;

  /**
   * The count of each anomaly: its number of instances or, for cycles, the number of components
   * that contain one.
   */
  final Map<Anomaly, Integer> counts = new EnumMap<>(Anomaly.class);

  private final Map<Anomaly, List<Cycle>> cycles = new EnumMap<>(Anomaly.class);
  final DependencyGraph graph;
  private int components;
  private @Nullable OrderCheck orders;
  private boolean isSearchSkipped;

  /** The first, short search for an order, if it found that there is none. */
  private @Nullable OrderCheck quickRefutation;

  /**
   * If this is one of several matchings of repeated list elements, the models that all of them rule
   * out.
   */
  private @Nullable Set<ConsistencyModel> ruledOutByAll;

  /** Whether the violations depend on a guess about the initial state. */
  private boolean restsOnGuess;

  /**
   * Analyzes the history using only the observations and the guarantees declared in {@code
   * options}.
   */
  TransactionAnalysis(Transactions transactions, TransactionOptions options, Deadline deadline) {
    this.transactions = transactions;
    this.options = options;
    this.deadline = deadline;
    this.promise = null;
    this.forbidden = new ForbiddenAnomalies(options.models(), options.anomalies());
    if (forbidden.contains(Anomaly.G1)) {
      forbidden.add(Anomaly.PREDICATE_READ_MISS); // No committed version explains such a read.
    }
    transactions.versions.assumeNoAbortedReads(forbidden.contains(Anomaly.G1A));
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
    certain.addAll(counts.keySet());
  }

  /**
   * Repeats the analysis {@code before} with the version order implied by {@code promise}, a
   * per-key guarantee of {@code models}.
   */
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
   * Analyzes a history. If the observations alone violate no model, repeats the analysis assuming
   * each model's own per-key guarantee. This is sound: an anomaly that follows from a model's own
   * guarantee refutes that model.
   */
  static TransactionAnalysis of(
      Transactions transactions, TransactionOptions options, Deadline deadline) {
    return withKeyGuarantees(new TransactionAnalysis(transactions, options, deadline));
  }

  /** Runs the fast pass and, unless it finds a violation, the search for an order. */
  static TransactionAnalysis complete(
      Transactions transactions, TransactionOptions options, Deadline deadline, long memoryBytes) {
    boolean isWellFormed = transactions.problems.count() == 0;
    TransactionAnalysis first = new TransactionAnalysis(transactions, options, deadline);
    if (isWellFormed
        && transactions.problems.count() > 0
        && first.broken().isEmpty()
        && first.forbids(Anomaly.G1)) {
      // The only problems that an analysis adds are repeated list elements.
      TransactionAnalysis matched =
          RepeatedElements.decide(
              transactions,
              each -> deadline.isOver() ? first : complete(each, options, deadline, memoryBytes));
      return matched == null ? first : matched;
    }
    if (first.findsOrderQuickly(memoryBytes)) {
      return first;
    }
    TransactionAnalysis analysis = withKeyGuarantees(first);
    if (analysis.hasInferredWriteCycles()) {
      first.searchOrders(memoryBytes);
      Refutation refutation = first.refutation();
      if (refutation != null && !isCycleWithoutMiss(refutation.anomaly())) {
        analysis.counts.keySet().removeIf(TransactionAnalysis::isCycleWithoutMiss);
        return analysis.broken().isEmpty() ? first : analysis;
      }
    }
    analysis.searchOrders(memoryBytes);
    return analysis;
  }

  /**
   * Returns whether a G0 or G1c cycle was found by assuming that reads are not stale. It refutes
   * the model, but the fault may lie with a reader outside the cycle, so the search must name the
   * anomaly.
   */
  private boolean hasInferredWriteCycles() {
    return promise != null
        && promise != KeyConsistency.WRITES_FOLLOW_READS
        && counts.keySet().stream().anyMatch(TransactionAnalysis::isCycleWithoutMiss);
  }

  private static boolean isCycleWithoutMiss(Anomaly anomaly) {
    return ModelLattice.implied(anomaly).contains(Anomaly.G1C_REALTIME);
  }

  /**
   * Spends a part of the time on the search before the second half of the fast pass. For registers
   * that half usually costs more than the search, and is needless if an order exists.
   */
  private boolean findsOrderQuickly(long memoryBytes) {
    if (!isSearchable()
        || transactions.workload != Workload.WR
        || counts.containsKey(Anomaly.INTERNAL)) {
      return false;
    }
    OrderCheck attempt = new OrderCheck(this, deadline.quarter(), memoryBytes);
    attempt.run(options);
    Refutation refutation = attempt.refutation();
    quickRefutation = refutation != null && refutation.isMinimal() ? attempt : null;
    orders = attempt.refutation() == null && attempt.undecided() == null ? attempt : null;
    return orders != null;
  }

  private boolean isSearchable() {
    return broken().isEmpty() && transactions.problems.count() == 0 && !deadline.struck();
  }

  private static TransactionAnalysis withKeyGuarantees(TransactionAnalysis first) {
    if (!first.broken().isEmpty()
        || !(first.dependencies.order() instanceof RegisterOrders registers)
        || registers.hasAllRevisions()) {
      return first;
    }
    Map<KeyConsistency, Set<ConsistencyModel>> promised = new EnumMap<>(KeyConsistency.class);
    for (ConsistencyModel model : first.options.models()) {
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
      // The lists already give the version order. This runs only to report contradictions with
      // real-time order.
      VersionOrder unused =
          learnt(orders, EnumSet.of(VersionSource.LINEARIZABLE_KEYS), Revisions.none(transactions));
    }
    return orders;
  }

  private VersionOrder registers(ReadAnomalies reads) {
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

  /**
   * Returns the result of {@code work}, or null if it times out. The deadline records the timeout.
   */
  private static <T> @Nullable T inTime(Supplier<T> work) {
    try {
      return work.get();
    } catch (OutOfTimeException unused) {
      return null;
    }
  }

  /** Builds the dependency graph, or returns an empty graph if time runs out. */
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
      for (Cycle each : unknown.withoutDoubt(search.search(component), component)) {
        Cycle cycle = dependencies.classify(each);
        counts.merge(cycle.anomaly(), 1, Integer::sum);
        List<Cycle> examples = cycles.computeIfAbsent(cycle.anomaly(), unused -> new ArrayList<>());
        if (examples.size() < options.examples()) {
          examples.add(cycle);
        }
      }
    }
  }

  /**
   * Completes this analysis with the search for an order, unless it has found a violation or cannot
   * interpret the history.
   */
  private void searchOrders(long memoryBytes) {
    if (!isSearchable()) {
      return;
    }
    if (dependencies.order() instanceof ListOrders lists) {
      ListAnomalies.findReorderedAppends(transactions, lists, found);
      countInstances();
    }
    if (options.models().contains(ConsistencyModel.REPEATABLE_READ)) {
      // Adya's levels presuppose that a transaction reads its own writes.
      forbidden.add(Anomaly.INTERNAL);
    }
    if (broken().isEmpty()) {
      orders = quickRefutation;
      if (orders == null) {
        orders = new OrderCheck(this, deadline, memoryBytes);
        orders.run(options);
      }
      Refutation refutation = orders.refutation();
      if (refutation != null) {
        counts.put(refutation.anomaly(), 1);
      }
    }
    certain.addAll(counts.keySet());
  }

  /** Records that the user chose the fast pass alone, which cannot show a history to be valid. */
  void skipOrderSearch() {
    isSearchSkipped = true;
  }

  @Nullable Refutation refutation() {
    return orders == null ? null : orders.refutation();
  }

  OrderCheck.@Nullable Witness witness() {
    return orders == null ? null : orders.witness();
  }

  boolean forbids(Anomaly anomaly) {
    return forbidden.contains(anomaly);
  }

  boolean hasOpenReads() {
    return IntStream.range(0, transactions.operations()).anyMatch(transactions::isOpen);
  }

  /** Records that every other matching of repeated list elements has a violation too. */
  void standsForAllMatchings(Set<ConsistencyModel> ruledOut) {
    ruledOutByAll = ruledOut;
  }

  boolean isOneOfSeveralMatchings() {
    return ruledOutByAll != null;
  }

  /** Records that another initial state may explain the violations, which makes them warnings. */
  void restsOnGuess() {
    restsOnGuess = true;
  }

  Verdict verdict() {
    if (restsOnGuess) {
      return Verdict.unknown(
          "the verdict depends on what the database held when the history began; declare that with --initial-state: empty, any, or a JSON object of keys and values");
    }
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
    String undecided = orders == null ? null : orders.undecided();
    if (undecided != null) {
      return Verdict.unknown(undecided);
    }
    if (orders == null && deadline.struck()) {
      return Verdict.unknown(
          "the check timed out while searching for cycles; give the check more time");
    }
    if (graph.isEmpty() && !hasOpenReads()) {
      return Verdict.unknown("no transaction depends on another, so nothing was tested");
    }
    List<String> irrefutable = forbidden.irrefutable();
    if (!irrefutable.isEmpty()) {
      return Verdict.unknown(
          "this checker cannot detect violations of " + String.join(", ", irrefutable));
    }
    return isSearchSkipped
        ? Verdict.unknown(
            "the fast pass found no anomaly, but it is incomplete: it does not search for an order of the writes")
        : Verdict.valid();
  }

  Set<Anomaly> broken() {
    Set<Anomaly> broken = EnumSet.noneOf(Anomaly.class);
    if (!restsOnGuess) {
      counts.keySet().stream().filter(forbidden::contains).forEach(broken::add);
    }
    return broken;
  }

  List<AnomalyCollector.Found> instances() {
    return found.instances();
  }

  List<Cycle> cycles(Anomaly anomaly) {
    return cycles.getOrDefault(anomaly, List.of());
  }

  /**
   * Returns the models that the anomalies rule out. Models that do not imply the assumed guarantee
   * are ruled out only by anomalies found without it.
   */
  ModelLattice.Impossible impossible() {
    if (restsOnGuess) {
      return ModelLattice.impossible(Set.of());
    }
    if (ruledOutByAll != null) {
      return ModelLattice.weakestFirst(ruledOutByAll);
    }
    if (promise != null) {
      return ModelLattice.impossible(certain, counts.keySet(), promise.weakest());
    }
    return transactions.versions.hasResolvedRetries()
        ? ModelLattice.impossible(Set.of(), certain, ConsistencyModel.READ_COMMITTED)
        : ModelLattice.impossible(certain);
  }

  int components() {
    return components;
  }
}
