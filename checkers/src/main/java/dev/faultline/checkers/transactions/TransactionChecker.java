package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Observations;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.history.HistoryFormatException;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.search.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Checks whether a history of transactions satisfies a consistency model, by default strict
 * serializability.
 *
 * <p>See the package documentation for the algorithm. The verdict is VALID if an order of the
 * transactions was found and replayed, and UNKNOWN if the search for one exceeds the budget.
 */
public final class TransactionChecker implements Checker {

  /** The name by which users choose this checker. */
  public static final String NAME = "transactions";

  /**
   * The name of the result detail that is present if the history {@linkplain
   * dev.faultline.checkers.history.History#isCutOff is truncated}. Its value is the zero-based
   * index of the last event, or -1 if there are no events.
   */
  public static final String CUT_OFF_AFTER = "cutOffAfter";

  /**
   * The name of the result detail that spells out a short {@linkplain #withOrder order}, one
   * transaction per line.
   */
  public static final String ORDER_LINES = "orderLines";

  private final Workload workload;
  private final TransactionOptions options;
  private final boolean searchesForOrder;
  private final boolean showsOrder;
  private final InitialState initial;

  /** Creates a checker for histories of {@code workload}, configured by {@code options}. */
  public TransactionChecker(Workload workload, TransactionOptions options) {
    this(
        workload,
        options.normalized(),
        /* searchesForOrder= */ true,
        /* showsOrder= */ false,
        InitialState.UNDECLARED);
  }

  private TransactionChecker(
      Workload workload,
      TransactionOptions options,
      boolean searchesForOrder,
      boolean showsOrder,
      InitialState initial) {
    this.initial = initial;
    this.workload = workload;
    this.options = options;
    this.searchesForOrder = searchesForOrder;
    this.showsOrder = showsOrder;
  }

  /**
   * Returns a checker that only looks for cycles among the dependencies that the reads reveal. That
   * is incomplete, so its verdict is INVALID or UNKNOWN.
   */
  public TransactionChecker fastPassOnly() {
    return new TransactionChecker(
        workload, options, /* searchesForOrder= */ false, showsOrder, initial);
  }

  /** Returns a checker that adds the order of a valid history to the details of its result. */
  public TransactionChecker withOrder() {
    return new TransactionChecker(
        workload, options, searchesForOrder, /* showsOrder= */ true, initial);
  }

  /**
   * Returns a checker for a database that began in {@code state}. By default the database is empty.
   * A violation is then UNKNOWN if it depends on that, and the registers look preloaded.
   */
  public TransactionChecker withInitialState(InitialState state) {
    return new TransactionChecker(workload, options, searchesForOrder, showsOrder, state);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean needsRealTimeOrder() {
    int orders = new ForbiddenAnomalies(options.models(), options.anomalies()).orderMask();
    return options.linearizableKeys() || (orders & Dependency.REALTIME) != 0;
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    return check(recording, budget, firstWindow());
  }

  CheckResult check(Recording recording, Budget budget, ScanWindow window) {
    long startNanos = System.nanoTime();
    TransactionAnalysis analysis =
        analyse(recording.history(), initial, window, startNanos, budget);
    if (mayDependOnInitialState(analysis.transactions, analysis)) {
      analysis = recheckWithAnyInitialState(analysis, recording.history(), startNanos, budget);
    }
    return report(analysis, startNanos);
  }

  /**
   * Checks the history in {@code file}. Where possible it streams the events instead of loading the
   * history, which is several times faster.
   *
   * @throws HistoryFormatException if the file is not a valid history
   * @throws IOException if the file cannot be read
   */
  public CheckResult check(Path file, Budget budget) throws IOException {
    long startNanos = System.nanoTime();
    Observations observations = new Observations();
    Transactions transactions =
        TransactionReader.read(file, workload, initial, firstWindow(), observations).orElse(null);
    UnaryOperator<CheckResult> withEvidence = observations::require;
    if (transactions == null) {
      History history = HistoryImport.read(file, Optional.of(HistoryFormat.NDJSON));
      if (history.otherOrder().isPresent()
          || history.doubt().isPresent()
          || history.origin().stream().anyMatch(origin -> !origin.layout().isEmpty())) {
        return check(history, budget);
      }
      transactions = TransactionReader.read(history, workload, initial, firstWindow());
      withEvidence = result -> Observations.require(history, result);
    }
    TransactionAnalysis analysis = analyse(transactions, startNanos, budget);
    if (analysis.keysMissedByScans().isPresent()) {
      analysis =
          analyse(
              HistoryImport.read(file, Optional.of(HistoryFormat.NDJSON)),
              initial,
              firstWindow().widened(analysis.keysMissedByScans().get()),
              startNanos,
              budget);
    }
    if (mayDependOnInitialState(transactions, analysis)) {
      analysis =
          recheckWithAnyInitialState(
              analysis,
              HistoryImport.read(file, Optional.of(HistoryFormat.NDJSON)),
              startNanos,
              budget);
    }
    try {
      analysis.transactions.problems.locate(file);
    } catch (IOException | RuntimeException _) {
      // The verdict stands, and problems are identified by their events instead.
    }
    return withEvidence.apply(report(analysis, startNanos));
  }

  private static boolean mayDependOnInitialState(
      Transactions transactions, TransactionAnalysis analysis) {
    return transactions.mayBePreloaded && !analysis.violations().isEmpty();
  }

  /**
   * Upholds the violations of {@code guessed} only if the history is invalid from every initial
   * state.
   */
  private TransactionAnalysis recheckWithAnyInitialState(
      TransactionAnalysis guessed, History history, long startNanos, Budget budget) {
    TransactionAnalysis unconstrained =
        analyse(history, InitialState.UNCONSTRAINED, firstWindow(), startNanos, budget);
    if (unconstrained.violations().isEmpty()) {
      guessed.markDependsOnInitialState();
      return guessed;
    }
    return unconstrained;
  }

  /** Only the order of a level can show that limited scans have missed nothing. */
  private ScanWindow firstWindow() {
    return searchesForOrder
            && options.anomalies().isEmpty()
            && options.models().stream().allMatch(model -> Level.of(model).isPresent())
        ? ScanWindow.NARROW
        : ScanWindow.UNLIMITED;
  }

  private TransactionAnalysis analyse(
      History history, InitialState state, ScanWindow window, long startNanos, Budget budget) {
    for (ScanWindow current = window; ; ) {
      TransactionAnalysis analysis =
          analyse(TransactionReader.read(history, workload, state, current), startNanos, budget);
      Optional<Set<Json>> missed = analysis.keysMissedByScans();
      if (missed.isEmpty()) {
        return analysis;
      }
      current = current.widened(missed.get());
    }
  }

  private TransactionAnalysis analyse(Transactions transactions, long startNanos, Budget budget) {
    Deadline deadline = new Deadline(startNanos + budget.time().toNanos());
    if (searchesForOrder) {
      return TransactionAnalysis.complete(transactions, options, deadline, budget.memoryBytes());
    }
    TransactionAnalysis analysis = TransactionAnalysis.of(transactions, options, deadline);
    analysis.skipOrderSearch();
    return analysis;
  }

  private CheckResult report(TransactionAnalysis analysis, long startNanos) {
    return new TransactionReport(analysis, options).result(NAME, startNanos, showsOrder);
  }
}
