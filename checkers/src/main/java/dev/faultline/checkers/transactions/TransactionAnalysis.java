package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
  final @Nullable KeyConsistency guarantee;

  /** The anomalies found without assuming any model's per-key guarantee. */
  private final Set<Anomaly> unconditional;

  private final AnomalyCollector collector;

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
  private int cyclicComponentCount;

  /** The members of cycles that missed an acknowledged write. One cycle can span a whole run. */
  private long staleTransactionCount;

  private @Nullable OrderCheck orderCheck;
  private boolean isSearchSkipped;

  /** Whether a weak model is violated by a read that misses a write of its own transaction. */
  boolean missesOwnWrite;

  /** The first, short search for an order, if it found that there is none. */
  private @Nullable OrderCheck quickRefutation;

  /**
   * If this is one of several matchings of repeated list elements, the models that all of them rule
   * out.
   */
  private @Nullable Set<ConsistencyModel> ruledOutByAll;

  /** Whether the violations depend on a guess about the initial state. */
  private boolean dependsOnInitialState;

  /**
   * Analyzes the history using only the observations and the guarantees declared in {@code
   * options}.
   */
  TransactionAnalysis(Transactions transactions, TransactionOptions options, Deadline deadline) {
    this.transactions = transactions;
    this.options = options;
    this.deadline = deadline;
    this.guarantee = null;
    this.forbidden = new ForbiddenAnomalies(options.models(), options.anomalies());
    if (forbidden.contains(Anomaly.G1)) {
      forbidden.add(Anomaly.PREDICATE_READ_MISS); // No committed version explains such a read.
    }
    transactions.versions.assumeNoAbortedReads(forbidden.contains(Anomaly.G1A));
    this.collector = new AnomalyCollector(transactions.versions, options.examples());
    ReadAnomalies reads = new ReadAnomalies(transactions, collector);
    // The weak levels allow a repeated read to differ, but presuppose that a transaction sees its
    // own writes.
    if (!forbidden.contains(Anomaly.INTERNAL)
        && options.models().stream()
            .anyMatch(model -> ModelLattice.implies(model, ConsistencyModel.READ_COMMITTED))
        && reads.restrictToMissedOwnWrites()) {
      missesOwnWrite = true;
      forbidden.add(Anomaly.INTERNAL);
    }
    this.dependencies =
        new Dependencies(
            transactions,
            nullOnTimeout(() ->
                switch (transactions.workload) {
                  case APPEND -> analyseLists(reads);
                  case WR -> analyseRegisters(reads);
                }));
    reads.findLostUpdates();
    this.unconditional = EnumSet.noneOf(Anomaly.class);
    this.graph = buildGraph();
    searchCycles();
    if (Collections.disjoint(counts.keySet(), READ_SKEWS)) {
      reads.findNonRepeatableReads();
      mergeCollectorCounts();
    }
    unconditional.addAll(counts.keySet());
  }

  /**
   * Repeats the analysis {@code before} with the version order implied by {@code guarantee}, a
   * per-key guarantee of {@code models}.
   */
  private TransactionAnalysis(
      TransactionAnalysis before,
      RegisterOrders registers,
      KeyConsistency guarantee,
      Set<ConsistencyModel> models) {
    this.transactions = before.transactions;
    this.options = before.options;
    this.deadline = before.deadline;
    this.guarantee = guarantee;
    this.forbidden = new ForbiddenAnomalies(models, Set.of());
    this.collector = before.collector;
    this.unconditional = before.unconditional;
    this.dependencies =
        new Dependencies(
            transactions, nullOnTimeout(() -> registers.assuming(guarantee.versionOrderSources())));
    this.graph = buildGraph();
    searchCycles();
  }

  /**
   * Analyzes a history. If the observations alone violate no model, repeats the analysis assuming
   * each model's own per-key guarantee. This is sound: an anomaly that follows from a model's own
   * guarantee refutes that model.
   */
  static TransactionAnalysis of(
      Transactions transactions, TransactionOptions options, Deadline deadline) {
    return reanalyseAssumingKeyGuarantees(new TransactionAnalysis(transactions, options, deadline));
  }

  /** Runs the fast pass and, unless it finds a violation, the search for an order. */
  static TransactionAnalysis complete(
      Transactions transactions, TransactionOptions options, Deadline deadline, long memoryBytes) {
    boolean isWellFormed = transactions.problems.totalCount() == 0;
    TransactionAnalysis first = new TransactionAnalysis(transactions, options, deadline);
    if (isWellFormed
        && transactions.problems.totalCount() > 0
        && first.violations().isEmpty()
        && first.forbids(Anomaly.G1)) {
      // The only problems that an analysis adds are repeated list elements.
      TransactionAnalysis matched =
          RepeatedElements.decide(
              transactions,
              each ->
                  deadline.isExpired() ? first : complete(each, options, deadline, memoryBytes));
      return matched == null ? first : matched;
    }
    if (first.findsOrderQuickly(memoryBytes)) {
      return first;
    }
    TransactionAnalysis analysis = reanalyseAssumingKeyGuarantees(first);
    if (analysis.hasInferredWriteCycles()) {
      first.searchOrders(memoryBytes);
      Refutation refutation = first.refutation();
      if (refutation != null && !isG0OrG1c(refutation.anomaly())) {
        analysis.counts.keySet().removeIf(TransactionAnalysis::isG0OrG1c);
        return analysis.violations().isEmpty() ? first : analysis;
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
    return guarantee != null
        && guarantee != KeyConsistency.WRITES_FOLLOW_READS
        && counts.keySet().stream().anyMatch(TransactionAnalysis::isG0OrG1c);
  }

  private static boolean isG0OrG1c(Anomaly anomaly) {
    return ModelLattice.implied(anomaly).contains(Anomaly.G1C_REALTIME);
  }

  /**
   * Spends a part of the time on the search before the second half of the fast pass. For registers
   * that half usually costs more than the search, and is needless if an order exists.
   */
  private boolean findsOrderQuickly(long memoryBytes) {
    if (!canSearchForOrder()
        || transactions.workload != Workload.WR
        || counts.containsKey(Anomaly.INTERNAL)) {
      return false;
    }
    OrderCheck attempt = new OrderCheck(this, deadline.quarter(), memoryBytes);
    attempt.run(options);
    Refutation refutation = attempt.refutation();
    quickRefutation = refutation != null && refutation.isMinimal() ? attempt : null;
    orderCheck =
        attempt.refutation() == null
                && (attempt.undecidedReason() == null || attempt.keysMissedByScans.isPresent())
            ? attempt
            : null;
    return orderCheck != null;
  }

  private boolean canSearchForOrder() {
    return violations().isEmpty()
        && transactions.problems.totalCount() == 0
        && !deadline.workTimedOut();
  }

  private static TransactionAnalysis reanalyseAssumingKeyGuarantees(
      TransactionAnalysis baseAnalysis) {
    if (!baseAnalysis.violations().isEmpty()
        || !(baseAnalysis.dependencies.order() instanceof RegisterOrders registers)
        || registers.hasAllRevisions()) {
      return baseAnalysis;
    }
    Map<KeyConsistency, Set<ConsistencyModel>> modelsByGuarantee =
        new EnumMap<>(KeyConsistency.class);
    for (ConsistencyModel model : baseAnalysis.options.models()) {
      KeyConsistency.of(model)
          .ifPresent(guarantee ->
              modelsByGuarantee
                  .computeIfAbsent(guarantee, _ -> EnumSet.noneOf(ConsistencyModel.class))
                  .add(model));
    }
    return modelsByGuarantee.entrySet().stream()
        .map(entry ->
            new TransactionAnalysis(baseAnalysis, registers, entry.getKey(), entry.getValue()))
        .filter(analysis -> !analysis.violations().isEmpty())
        .findFirst()
        .orElse(baseAnalysis);
  }

  /**
   * Reports the anomalies of lists that need no dependency graph, and returns the version order.
   */
  private VersionOrder analyseLists(ReadAnomalies reads) {
    ListOrders listOrders = new ListOrders(transactions);
    transactions.problems.addRepeated(transactions);
    reads.find(listOrders::isExcluded);
    new ListAnomalies(transactions, listOrders, collector).find();
    if (options.linearizableKeys()) {
      // The lists already give the version order. This runs only to report contradictions with
      // real-time order.
      var _ =
          inferVersionOrder(
              listOrders,
              EnumSet.of(VersionSource.LINEARIZABLE_KEYS),
              Revisions.none(transactions));
    }
    return listOrders;
  }

  /**
   * Reports the anomalies of registers that need no dependency graph, and returns the version
   * order.
   */
  private VersionOrder analyseRegisters(ReadAnomalies reads) {
    reads.find(_ -> false);
    return inferVersionOrder(
        null, options.assumedVersionOrderSources(), Revisions.of(transactions, collector));
  }

  private VersionOrder inferVersionOrder(
      @Nullable ListOrders lists, Set<VersionSource> assumed, Revisions revisions) {
    return new RegisterOrders(
        new VersionEdges(transactions, lists, revisions, deadline), assumed, collector);
  }

  /**
   * Returns the result of {@code work}, or null if it times out. The deadline records the timeout.
   */
  private static <T> @Nullable T nullOnTimeout(Supplier<T> work) {
    try {
      return work.get();
    } catch (OutOfTimeException _) {
      return null;
    }
  }

  /** Builds the dependency graph, or returns an empty graph if time runs out. */
  private DependencyGraph buildGraph() {
    DependencyGraph fullGraph =
        deadline.isExpired() ? null : nullOnTimeout(() -> buildFullGraph(forbidden.orderMask()));
    return fullGraph == null
        ? new DependencyGraph.Builder(transactions.count()).build()
        : fullGraph;
  }

  private DependencyGraph buildFullGraph(int orderMask) {
    DependencyGraph.Builder builder = new DependencyGraph.Builder(transactions.count(), deadline);
    dependencies.addTo(builder);
    dependencies.addOrdersTo(builder, orderMask);
    return builder.build();
  }

  private void mergeCollectorCounts() {
    collector
        .kinds()
        .forEach(anomaly -> counts.merge(anomaly, collector.count(anomaly), Math::max));
  }

  private void searchCycles() {
    mergeCollectorCounts();
    CycleSearch search = new CycleSearch(graph, forbidden.orderMask(), deadline);
    WriteCycleClassifier classifier =
        new WriteCycleClassifier(dependencies, forbidden.orderMask(), deadline);
    List<int[]> all = deadline.isExpired() ? null : nullOnTimeout(() -> graph.components(deadline));
    for (int[] component : all == null ? List.<int[]>of() : all) {
      if (deadline.isExpired()) {
        return;
      }
      cyclicComponentCount++;
      staleTransactionCount +=
          IntStream.of(component)
              .filter(t -> t < transactions.count() && dependencies.missesEarlierWrite(t))
              .count();
      for (Cycle each : classifier.reclassify(search.search(component), component)) {
        Cycle cycle = dependencies.classify(each);
        counts.merge(cycle.anomaly(), 1, Integer::sum);
        List<Cycle> examples = cycles.computeIfAbsent(cycle.anomaly(), _ -> new ArrayList<>());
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
    if (!canSearchForOrder()) {
      return;
    }
    if (dependencies.order() instanceof ListOrders lists) {
      ListAnomalies.findReorderedAppends(transactions, lists, collector);
      mergeCollectorCounts();
    }
    if (options.models().contains(ConsistencyModel.REPEATABLE_READ)) {
      // Adya's levels presuppose that a transaction reads its own writes.
      forbidden.add(Anomaly.INTERNAL);
    }
    if (violations().isEmpty()) {
      orderCheck = quickRefutation;
      if (orderCheck == null) {
        orderCheck = new OrderCheck(this, deadline, memoryBytes);
        orderCheck.run(options);
      }
      Refutation refutation = orderCheck.refutation();
      if (refutation != null) {
        counts.put(refutation.anomaly(), 1);
      }
    }
    unconditional.addAll(counts.keySet());
  }

  /** Records that the user chose the fast pass alone, which cannot show a history to be valid. */
  void skipOrderSearch() {
    isSearchSkipped = true;
  }

  @Nullable Refutation refutation() {
    return orderCheck == null ? null : orderCheck.refutation();
  }

  OrderCheck.@Nullable Witness witness() {
    return orderCheck == null ? null : orderCheck.witness();
  }

  /** Is present if the analysis must be repeated with a wider {@link ScanWindow}. */
  Optional<Set<Json>> keysMissedByScans() {
    return orderCheck == null || !violations().isEmpty()
        ? Optional.empty()
        : orderCheck.keysMissedByScans;
  }

  boolean forbids(Anomaly anomaly) {
    return forbidden.contains(anomaly);
  }

  boolean hasAmbiguousReads() {
    return IntStream.range(0, transactions.operationCount())
        .anyMatch(transactions::isAmbiguousRead);
  }

  /** Records that every other matching of repeated list elements has a violation too. */
  void markAllMatchingsInvalid(Set<ConsistencyModel> ruledOut) {
    ruledOutByAll = ruledOut;
  }

  boolean isOneOfSeveralMatchings() {
    return ruledOutByAll != null;
  }

  /** Records that another initial state may explain the violations, which makes them warnings. */
  void markDependsOnInitialState() {
    dependsOnInitialState = true;
  }

  Verdict verdict() {
    if (dependsOnInitialState) {
      return Verdict.unknown(
          "the verdict depends on what the database held when the history began; declare that with --initial-state: empty, any, or a JSON object of keys and values");
    }
    if (!violations().isEmpty()) {
      return Verdict.invalid();
    }
    HistoryProblems problems = transactions.problems;
    if (problems.totalCount() > 0) {
      return Verdict.unknown(
          "the history has "
              + Plurals.of(problems.totalCount(), "problem")
              + "; the first: "
              + problems.formatReportedProblems().getFirst());
    }
    String undecided = orderCheck == null ? null : orderCheck.undecidedReason();
    if (undecided != null) {
      return Verdict.unknown(undecided);
    }
    if (orderCheck == null && deadline.workTimedOut()) {
      return Verdict.unknown(
          "the check timed out while searching for cycles; give the check more time");
    }
    if (graph.isEmpty() && !hasAmbiguousReads() && transactions.limitedScans.isEmpty()) {
      return Verdict.unknown("no transaction depends on another, so nothing was tested");
    }
    List<String> undetectable = forbidden.undetectable();
    if (!undetectable.isEmpty()) {
      return Verdict.unknown(
          "this checker cannot detect violations of " + String.join(", ", undetectable));
    }
    return isSearchSkipped
        ? Verdict.unknown(
            "the fast pass found no anomaly, but it is incomplete: it does not search for an order of the writes")
        : Verdict.valid();
  }

  Set<Anomaly> violations() {
    Set<Anomaly> violations = EnumSet.noneOf(Anomaly.class);
    if (!dependsOnInitialState) {
      counts.keySet().stream().filter(forbidden::contains).forEach(violations::add);
    }
    return violations;
  }

  List<AnomalyCollector.Instance> nonCycleAnomalyExamples() {
    return collector.instances();
  }

  List<Cycle> cycles(Anomaly anomaly) {
    return cycles.getOrDefault(anomaly, List.of());
  }

  /**
   * Returns the models that the anomalies rule out. Models that do not imply the assumed guarantee
   * are ruled out only by anomalies found without it.
   */
  ModelLattice.RuledOut ruledOutModels() {
    if (dependsOnInitialState) {
      return ModelLattice.ruledOutBy(Set.of());
    }
    if (ruledOutByAll != null) {
      return ModelLattice.partitionWeakest(ruledOutByAll);
    }
    if (missesOwnWrite) {
      return ModelLattice.ruledOutBy(
          Stream.concat(unconditional.stream(), Stream.of(Anomaly.G1B)).toList());
    }
    if (guarantee != null) {
      return ModelLattice.ruledOutBy(
          unconditional, counts.keySet(), guarantee.weakestImplyingModel());
    }
    return transactions.versions.hasResolvedRetries()
        ? ModelLattice.ruledOutBy(Set.of(), unconditional, ConsistencyModel.READ_COMMITTED)
        : ModelLattice.ruledOutBy(unconditional);
  }

  /** Returns the number of harmed operations for each of the {@code violations}, by its word. */
  Json violationCounts(Iterable<Anomaly> violations) {
    long missed = Math.max(staleTransactionCount, dependencies.lostAppendCount());
    Map<String, Json> byWord = new LinkedHashMap<>();
    for (Anomaly each : violations) {
      boolean missesWrites = cycles.containsKey(each) || each == Anomaly.INCOMPATIBLE_ORDER;
      byWord.put(
          each.word(), Json.of(Math.max(counts.getOrDefault(each, 0), missesWrites ? missed : 0L)));
    }
    return new Json.Obj(byWord);
  }

  int cyclicComponentCount() {
    return cyclicComponentCount;
  }
}
