package dev.faultline.harness.cli;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.automatic.CombinedVerdict;
import dev.faultline.checkers.automatic.DeclaredGuarantee;
import dev.faultline.checkers.history.EventOrder;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryExport;
import dev.faultline.checkers.history.HistoryFolder;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.history.HistoryTooLargeException;
import dev.faultline.checkers.history.ReadDeadline;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.CheckProgress;
import dev.faultline.checkers.linearizability.LargeHistory;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.mapping.Mapping;
import dev.faultline.checkers.recognition.Candidate;
import dev.faultline.checkers.recognition.ModelTable;
import dev.faultline.checkers.recognition.Recognition;
import dev.faultline.checkers.revisions.EtcdReportWatchChecker;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history file, either entirely in memory or, if it does not fit, key by key from disk.
 *
 * @param format the file format; detected from the content if empty
 * @param order how to order events whose timestamps go backwards; if empty, both file order and
 *     time order are considered
 * @param mapping what the user has declared about the rows
 * @param keys the keys to check; all if empty
 * @param requestedChecker the checker that the user selected; if null, checkers are detected from
 *     the history
 * @param showsOrders whether to also report the order that explains a valid history
 */
record HistoryCheck(
    Optional<HistoryFormat> format,
    Optional<EventOrder> order,
    Mapping mapping,
    Set<String> keys,
    @Nullable Checker requestedChecker,
    boolean showsOrders,
    @Nullable OutputFile export,
    Budget budget) {

  /** Approximate memory that a linearization needs per event. An operation has two events. */
  private static final int ORDER_BYTES_PER_EVENT = 32;

  /**
   * The result of checking one file.
   *
   * @param readNanos the time spent reading, or empty if reading and checking were interleaved
   * @param history the history, or the part of it that is needed to display the findings; null for
   *     a transactional history
   * @param truncatedAfter for a truncated file, the zero-based index of the last complete event, or
   *     -1 if there is none; null if the file is complete
   */
  record Result(
      OptionalLong readNanos,
      CheckResult result,
      @Nullable History history,
      @Nullable Integer truncatedAfter) {

    Result {
      history = result.checker().equals(TransactionChecker.NAME) ? null : history;
    }

    /**
     * Returns a copy whose result also covers {@code watches}, the watch responses that a report of
     * etcd's robustness tests contains in addition to the operations.
     */
    Result withWatches(List<Path> watches, Budget budget) throws IOException {
      return history == null
          ? this
          : new Result(
              readNanos,
              EtcdReportWatchChecker.check(
                  result,
                  history,
                  watches,
                  etcdLinearizabilityCheck(
                      remainingBudget(budget, readNanos.orElse(0) + result.elapsedNanos()))),
              history,
              truncatedAfter);
    }
  }

  /**
   * Reads and checks {@code source}, reporting progress to {@code display}.
   *
   * @throws IOException if it cannot be read or is not a history
   * @throws UserError if an option does not apply to it, such as a key that it does not contain
   */
  Result check(HistorySource source, CheckProgressPrinter display) throws IOException {
    boolean isPlainNdjson =
        ReadDeadline.within(
            budget.time(), () -> source.clientFiles().isEmpty() && isPlainNdjson(source.file()));
    if (isPlainNdjson
        && keys.isEmpty()
        && requestedChecker instanceof TransactionChecker transactions) {
      // Lines are parsed straight into the checker's columns, so there is no separate read time.
      CheckResult result =
          ReadDeadline.within(budget.time(), () -> transactions.check(source.file(), budget));
      Json truncatedAfter = result.details().members().get(TransactionChecker.CUT_OFF_AFTER);
      return new Result(
          OptionalLong.empty(),
          result,
          null,
          truncatedAfter instanceof Json.Int(long event) ? Math.toIntExact(event) : null);
    }
    if (!isPlainNdjson
        || (requestedChecker != null && !(requestedChecker instanceof LinearizabilityChecker))) {
      return checkInMemory(source, display);
    }
    if (LargeHistory.isTooLarge(source.file(), availableMemoryBytes())) {
      return checkKeyByKeyFromDisk(source, display);
    }
    try {
      return checkInMemory(source, display);
    } catch (HistoryTooLargeException e) {
      return checkKeyByKeyFromDisk(
          source, display); // The estimate from the start of the file was too low.
    }
  }

  /** Returns the check with which {@link EtcdReportWatchChecker} verifies the events of watches. */
  static Function<History, CheckResult> etcdLinearizabilityCheck(Budget budget) {
    return history ->
        new LinearizabilityChecker(Models.named("etcd-kv").orElseThrow()).check(history, budget);
  }

  private static Budget remainingBudget(Budget budget, long spentNanos) {
    return new Budget(
        Duration.ofNanos(Math.max(1, budget.time().toNanos() - spentNanos)), budget.memoryBytes());
  }

  private History read(HistorySource source, Budget limit) throws IOException {
    return ReadDeadline.within(limit.time(), () -> source.read(format, order, mapping));
  }

  private LinearizabilityChecker withCheckOptions(
      LinearizabilityChecker checker, CheckProgress display) {
    LinearizabilityChecker search = checker.onlyKeys(keys).reportingTo(display);
    return showsOrders ? search.withOrder() : search;
  }

  private Checker configuredCheckerFor(Candidate candidate, CheckProgress display) {
    Checker checker = CombinedVerdict.checker(candidate, showsOrders);
    if (showsOrders && checker instanceof TransactionChecker declared) {
      return declared.withOrder();
    }
    return checker instanceof LinearizabilityChecker linearizability
        ? withCheckOptions(linearizability, display)
        : checker;
  }

  private TransactionChecker transactionChecker(Workload workload) {
    TransactionChecker checker = new TransactionChecker(workload, TransactionOptions.standard());
    return showsOrders ? checker.withOrder() : checker;
  }

  private Result checkInMemory(HistorySource source, CheckProgressPrinter display)
      throws IOException {
    long startNanos = System.nanoTime();
    History history = read(source, budget);
    if (!keys.isEmpty()) {
      rejectKeysOptionIfTransactional(ModelTable.recognise(history));
    }
    Set<String> unknown = new TreeSet<>(keys);
    Set<String> known = new HashSet<>();
    for (int i = 0; i < history.size() && !unknown.isEmpty(); i++) {
      String key = history.key(i);
      if (key != null && known.add(key)) {
        unknown.remove(key);
      }
    }
    rejectUnknownKeys(source.name(), unknown, known);
    if (export != null) {
      export.write(out -> HistoryExport.write(history, HistoryExport.formatOf(export.path()), out));
    }
    long readNanos = System.nanoTime() - startNanos;
    Budget rest = remainingBudget(budget, readNanos);
    CheckResult result =
        switch (requestedChecker) {
          case null ->
              CombinedVerdict.of(
                  requireModel(source, recognise(source, history)),
                  rest,
                  (candidate, remainingBudget) ->
                      configuredCheckerFor(candidate, display).check(history, remainingBudget));
          case LinearizabilityChecker linearizability ->
              withCheckOptions(linearizability, display).check(history, rest);
          default -> requestedChecker.check(history, rest);
        };
    return new Result(
        OptionalLong.of(readNanos),
        result.qualifiedBy(history),
        history,
        history.isCutOff() ? history.size() - 1 : null);
  }

  /** Returns the models that fit {@code history} and the log of its store, if it has one. */
  static Recognition recognise(HistorySource source, History history) throws IOException {
    DeclaredGuarantee declared = DeclaredGuarantee.of(source.file());
    return TransactionCheckOptions.readDeclared(() -> declared.recognise(history));
  }

  private static Recognition requireModel(HistorySource source, Recognition recognition) {
    if (recognition.candidates().isEmpty() && !recognition.functions().isEmpty()) {
      throw new UserError(
          "--model", source.name() + ": " + CombinedVerdict.describeMissingModel(recognition));
    }
    return recognition;
  }

  /** Returns the error for {@code --keys} on a history of transactions. */
  static UserError keysOfTransactionsError() {
    return new UserError(
        "--keys",
        "cannot be used when checking transactions, because their anomalies span several keys; omit it to check the whole history");
  }

  private void rejectKeysOptionIfTransactional(Recognition recognition) {
    if (requestedChecker == null
        && recognition.candidates().stream().anyMatch(Candidate.Transactional.class::isInstance)) {
      throw keysOfTransactionsError();
    }
  }

  private static void rejectUnknownKeys(Path file, Set<String> unknown, Set<String> known) {
    for (String key : unknown) {
      String hint = NearestName.hint(key, known);
      throw new UserError(
          "--keys",
          file
              + " has no key '"
              + key
              + "'"
              + (known.isEmpty() ? "; the history has no keys" : hint));
    }
  }

  /**
   * Returns the memory available for checking a history in memory: twice the memory budget, which
   * leaves as much again for the search, but no more than the heap.
   */
  private long availableMemoryBytes() {
    return Math.min(Runtime.getRuntime().maxMemory(), 2 * budget.memoryBytes());
  }

  /**
   * Returns whether {@code file} is NDJSON that can be checked directly, without conversion or
   * export.
   */
  private boolean isPlainNdjson(Path file) throws IOException {
    return export == null
        && order.isEmpty()
        && mapping.isEmpty()
        && HistoryImport.format(file, format) == HistoryFormat.NDJSON;
  }

  private Result checkKeyByKeyFromDisk(HistorySource source, CheckProgressPrinter display)
      throws IOException {
    long startNanos = System.nanoTime();
    LargeHistory parts = LargeHistory.scan(source.file(), keys, budget);
    Recognition recognition = parts.recognition();
    if (!keys.isEmpty()) {
      rejectKeysOptionIfTransactional(recognition);
    }
    rejectUnknownKeys(source.name(), parts.absentKeys(), parts.knownKeys());
    if (requestedChecker == null
        && recognition.candidates().stream().findFirst().orElse(null)
            instanceof Candidate.WithChecker) {
      return checkInMemory(source, display); // Special checkers cannot check in parts.
    }
    if (showsOrders && parts.events() > budget.memoryBytes() / ORDER_BYTES_PER_EVENT) {
      throw new UserError(
          "--order",
          String.format(
              Locale.ROOT,
              "a linearization of %,d events does not fit in memory; select some keys with --keys",
              parts.events()));
    }
    long readNanos = System.nanoTime() - startNanos;
    CheckResult result =
        requestedChecker instanceof LinearizabilityChecker linearizability
            ? parts.check(withCheckOptions(linearizability, display))
            : CombinedVerdict.of(
                requireModel(source, recognition),
                budget,
                (candidate, remainingBudget) ->
                    switch (configuredCheckerFor(candidate, display)) {
                      case LinearizabilityChecker perKeyChecker -> parts.check(perKeyChecker);
                      case Checker _
                          when candidate instanceof Candidate.Transactional(var kind, var _) ->
                          ReadDeadline.within(
                              remainingBudget.time(),
                              () -> transactionChecker(kind).check(source.file(), remainingBudget));
                      case Checker inMemoryChecker ->
                          inMemoryChecker.check(read(source, remainingBudget), remainingBudget);
                    });
    return new Result(
        OptionalLong.of(readNanos),
        result,
        parts.evidence(),
        parts.isTruncated() ? parts.size() - 1 : null);
  }

  /** Validates the {@code --export} target before a potentially long check. */
  static OutputFile exportTarget(Path target, List<Path> histories) throws IOException {
    if (histories.size() > 1) {
      throw new UserError("--export", "requires exactly one history, but got " + histories.size());
    }
    Path history = histories.getFirst();
    return OutputFile.of(
        target,
        OutputKind.HISTORY,
        Files.isDirectory(history)
            ? HistoryFolder.files(history)
            : List.of(
                history.equals(HistorySource.STANDARD_INPUT) ? Path.of("/dev/stdin") : history));
  }
}
