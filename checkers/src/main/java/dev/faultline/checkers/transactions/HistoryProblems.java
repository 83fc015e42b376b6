package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.LineInput;
import dev.faultline.checkers.json.JsonReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects errors in the history itself, such as malformed transactions, as opposed to anomalies of
 * the system.
 */
final class HistoryProblems {

  /** A micro-operation index that denotes the whole transaction. */
  static final int ENTIRE_TRANSACTION = -1;

  private static final int MAX_REPORTED = 20;

  /**
   * An error in the history.
   *
   * @param event the index of the offending event
   * @param operation the index of the micro-operation in its transaction, or {@link
   *     #ENTIRE_TRANSACTION}
   * @param text the error message
   */
  record Problem(int event, int operation, String text) {}

  private final List<Problem> reported = new ArrayList<>();
  private final Map<Problem, Integer> fileColumnByProblem = new HashMap<>();
  private int totalCount;
  private boolean hasUnknownWrites;

  /** Records a transaction that cannot be parsed. The set of known writes is then incomplete. */
  void addUnparsable(int event, int operation, String text) {
    hasUnknownWrites = true;
    add(event, operation, text);
  }

  /** Reports elements that were appended to a list more than once, which excludes that list. */
  void addRepeated(Transactions transactions) {
    VersionTable versions = transactions.versions;
    Map<Integer, Integer> repeated = versions.ambiguousWrites();

    repeated.forEach((version, duplicateWrite) -> {
      int second = Math.max(duplicateWrite, versions.writeOf(version));
      int first = Math.min(duplicateWrite, versions.writeOf(version));
      int t = transactions.transactionOf(second);
      add(
          transactions.get(t).invocation(),
          second - transactions.firstOperation(t),
          "value %s of key %s is written more than once, first by event #%d: values must be unique so that each read identifies its write"
              .formatted(
                  versions.text(version),
                  versions.keyName(versions.keyOf(version)),
                  transactions.get(transactions.transactionOf(first)).invocation()));
    });
  }

  void add(int event, int operation, String text) {
    totalCount++;
    if (reported.size() < MAX_REPORTED) {
      reported.add(new Problem(event, operation, text));
    }
  }

  /**
   * Returns whether some writes may be unknown. An unparsable transaction may have written
   * anything, and reads of its values must not be reported as garbage reads.
   */
  boolean mayLackWrites() {
    return hasUnknownWrites;
  }

  int totalCount() {
    return totalCount;
  }

  /** Finds the column of each displayed problem in {@code file}, which has one event per line. */
  void locate(Path file) throws IOException {
    int last = reported.stream().mapToInt(Problem::event).max().orElse(-1);
    try (InputStream in = HistoryReader.open(file)) {
      LineInput lines = new LineInput(in);
      for (int event = 0; event <= last && lines.next(); event++) {
        for (Problem problem : reported) {
          if (problem.event() == event) {
            fileColumnByProblem.put(problem, columnOf(problem.operation(), lines));
          }
        }
      }
    }
  }

  private static int columnOf(int operation, LineInput line) throws IOException {
    JsonReader json = JsonReader.of(new ByteArrayInputStream(line.bytes(), 0, line.length()));
    json.locate("value", operation);
    return json.column();
  }

  List<String> formatReportedProblems() {
    return reported.stream().map(this::formatProblem).toList();
  }

  private String formatProblem(Problem problem) {
    Integer column = fileColumnByProblem.get(problem);
    String location =
        column == null
            ? "event #" + problem.event()
            : "line " + (problem.event() + 1) + ", column " + column;
    return location + ": " + problem.text();
  }
}
