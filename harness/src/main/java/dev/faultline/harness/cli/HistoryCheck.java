package dev.faultline.harness.cli;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.automatic.CombinedVerdict;
import dev.faultline.checkers.history.EventOrder;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryExport;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.history.HistoryTooLargeException;
import dev.faultline.checkers.history.Member;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.CheckProgress;
import dev.faultline.checkers.linearizability.LargeHistory;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.recognition.Candidate;
import dev.faultline.checkers.recognition.Recogniser;
import dev.faultline.checkers.recognition.Recognition;
import dev.faultline.checkers.revisions.ReportedWatches;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The check of a history that is built in memory or, where it does not fit, key by key from disk.
 *
 * @param format what the files are; if empty, what they look like
 * @param order what tells the order of events whose times go back; if empty, both file and times
 * @param members what members of events mean, by their names, as far as the user says it
 * @param keys the only keys to look at; all if empty
 * @param asked the checker that was asked for; if null, those of what the history looks like
 * @param showsOrders whether an order of each key's operations is shown too
 */
record HistoryCheck(
    Optional<HistoryFormat> format,
    Optional<EventOrder> order,
    Map<String, Member> members,
    Set<String> keys,
    @Nullable Checker asked,
    boolean showsOrders,
    @Nullable Path export,
    Budget budget) {

  /** About what the place of an operation in an order takes, for each of its two events. */
  private static final int ORDER_BYTES_AN_EVENT = 32;

  /**
   * What became of a file.
   *
   * @param readNanos how long it took to read, if that can be told apart from checking
   * @param history the history, or what of it is needed to show the findings, if it is one of
   *     operations on objects
   * @param cutOffAfter the last event, from 0, of a file that ends too early, -1 if not even the
   *     first is whole; null of a whole file
   */
  record Checked(
      OptionalLong readNanos,
      CheckResult result,
      @Nullable History history,
      @Nullable Integer cutOffAfter) {

    Checked {
      history = result.checker().equals(TransactionChecker.NAME) ? null : history;
    }

    /**
     * Returns the same with what follows from {@code watches}, which a report of etcd's robustness
     * tests has beside the operations.
     */
    Checked with(List<Path> watches) throws IOException {
      return history == null
          ? this
          : new Checked(
              readNanos, ReportedWatches.judge(result, history, watches), history, cutOffAfter);
    }
  }

  /**
   * Reads and judges {@code given}, and tells {@code display} how far it came.
   *
   * @throws IOException if it cannot be read, or is no history
   * @throws UserError if it has not got what an option asks for
   */
  Checked check(HistorySource given, CheckProgressPrinter display) throws IOException {
    boolean isPlain = isPlain(given.file());
    if (isPlain && keys.isEmpty() && asked instanceof TransactionChecker transactions) {
      // Each line goes into columns while it is read: reading and checking are not told apart.
      CheckResult result = transactions.check(given.file(), budget);
      Json cutOffAfter = result.details().members().get(TransactionChecker.CUT_OFF_AFTER);
      return new Checked(
          OptionalLong.empty(),
          result,
          null,
          cutOffAfter instanceof Json.Int(long event) ? Math.toIntExact(event) : null);
    }
    if (!isPlain || (asked != null && !(asked instanceof LinearizabilityChecker))) {
      return inMemory(given, display);
    }
    if (LargeHistory.isTooLarge(given.file(), roomBytes())) {
      return inParts(given, display);
    }
    try {
      return inMemory(given, display);
    } catch (HistoryTooLargeException e) {
      return inParts(given, display); // Its beginning promised less.
    }
  }

  private LinearizabilityChecker search(LinearizabilityChecker checker, CheckProgress display) {
    LinearizabilityChecker search = checker.onlyKeys(keys).reportingTo(display);
    return showsOrders ? search.withOrder() : search;
  }

  /** An order is of searches alone, which transactions do without. */
  private Checker checker(Candidate candidate, CheckProgress display) {
    Checker checker =
        showsOrders && candidate instanceof Candidate.Transactional
            ? new LinearizabilityChecker(Models.named("multi-register").orElseThrow())
            : CombinedVerdict.checker(candidate);
    return checker instanceof LinearizabilityChecker searching
        ? search(searching, display)
        : checker;
  }

  private Checked inMemory(HistorySource given, CheckProgressPrinter display) throws IOException {
    long startNanos = System.nanoTime();
    History history = HistoryImport.read(given.file(), format, order, members);
    Set<String> unknown = new TreeSet<>(keys);
    Set<String> known = new HashSet<>();
    for (int i = 0; i < history.size() && !unknown.isEmpty(); i++) {
      String key = history.key(i);
      if (key != null && known.add(key)) {
        unknown.remove(key);
      }
    }
    refuseUnknownKeys(given.name(), unknown, known);
    if (export != null) {
      HistoryExport.write(history, export);
    }
    long readNanos = System.nanoTime() - startNanos;
    CheckResult result =
        switch (asked) {
          case null ->
              CombinedVerdict.of(
                  Recogniser.recognise(history),
                  budget,
                  (candidate, left) -> checker(candidate, display).check(history, left));
          case LinearizabilityChecker searching ->
              search(searching, display).check(history, budget);
          default -> asked.check(history, budget);
        };
    return new Checked(
        OptionalLong.of(readNanos),
        history.doubt().map(result::doubted).orElse(result),
        history,
        history.isCutOff() ? history.size() - 1 : null);
  }

  private static void refuseUnknownKeys(Path file, Set<String> unknown, Set<String> known) {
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

  /** Returns what a history may take in memory: as much again is left for thinking, at most. */
  private long roomBytes() {
    return Math.min(Runtime.getRuntime().maxMemory(), 2 * budget.memoryBytes());
  }

  /** Tells whether {@code file} can be checked as it lies there. */
  private boolean isPlain(Path file) throws IOException {
    return export == null
        && order.isEmpty()
        && members.isEmpty()
        && HistoryImport.format(file, format) == HistoryFormat.NDJSON;
  }

  private Checked inParts(HistorySource given, CheckProgressPrinter display) throws IOException {
    long startNanos = System.nanoTime();
    LargeHistory parts = LargeHistory.survey(given.file(), keys, budget);
    refuseUnknownKeys(given.name(), parts.absentKeys(), parts.someKeys());
    Recognition recognition = parts.recognition();
    if (asked == null
        && recognition.candidates().stream().findFirst().orElse(null)
            instanceof Candidate.Special) {
      return inMemory(given, display); // Such a checker knows no parts.
    }
    if (showsOrders && parts.events() > budget.memoryBytes() / ORDER_BYTES_AN_EVENT) {
      throw new UserError(
          "--order",
          String.format(
              Locale.ROOT,
              "a linearization of %,d events does not fit in memory; select some keys with --keys",
              parts.events()));
    }
    long readNanos = System.nanoTime() - startNanos;
    CheckResult result =
        asked instanceof LinearizabilityChecker searching
            ? parts.check(search(searching, display))
            : CombinedVerdict.of(
                recognition,
                budget,
                (candidate, left) ->
                    switch (checker(candidate, display)) {
                      case LinearizabilityChecker byParts -> parts.check(byParts);
                      case Checker unused
                          when candidate
                              instanceof Candidate.Transactional(var kind, var unused2) ->
                          new TransactionChecker(kind, TransactionOptions.standard())
                              .check(given.file(), left);
                      case Checker whole ->
                          whole.check(
                              HistoryImport.read(given.file(), format, order, members), left);
                    });
    return new Checked(
        OptionalLong.of(readNanos),
        result,
        parts.evidence(),
        parts.isCutOff() ? parts.size() - 1 : null);
  }

  /**
   * Refuses, before a long check and not after it, what cannot be written or must not be.
   *
   * @param histories what is checked: it may be all that is left of a run
   */
  static void refuseExport(Path target, List<Path> histories) {
    if (histories.size() > 1) {
      throw new UserError("--export", "requires exactly one history, but got " + histories.size());
    }
    Path directory = target.getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      throw new UserError("--export", "the directory " + directory + " does not exist");
    }
    for (Path history : histories) {
      if (isSame(target, history)) {
        throw new UserError("--export", target + " is the input history; export to another file");
      }
    }
  }

  private static boolean isSame(Path target, Path history) {
    try {
      return Files.exists(target) && Files.isSameFile(target, history);
    } catch (IOException unused) {
      return false; // What cannot be read is complained of where it is read.
    }
  }
}
