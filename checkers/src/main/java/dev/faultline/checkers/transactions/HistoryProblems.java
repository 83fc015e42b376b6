package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.LineInput;
import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The mistakes of a history itself, apart from what it shows of the system. */
final class HistoryProblems {

  /** Stands for the transaction as a whole where a micro-operation might stand. */
  static final int WHOLE = -1;

  private static final int SHOWN = 20;

  /**
   * Something wrong.
   *
   * @param event the event that shows it
   * @param operation the number of the micro-operation in its transaction, or {@link #WHOLE}
   * @param text what is wrong
   */
  record Problem(int event, int operation, String text) {}

  private final List<Problem> shown = new ArrayList<>();
  private final Map<Problem, Integer> columns = new HashMap<>();
  private int count;
  private boolean lostWrites;

  /** Notes a transaction that cannot be used; what it wrote is unknown from now on. */
  void unusable(int event, int operation, String text) {
    lostWrites = true;
    add(event, operation, text);
  }

  /**
   * Adds what was written more than once: of registers only what was read too, for an element that
   * is appended twice spoils its key in any case.
   */
  void addRepeated(Transactions transactions) {
    VersionTable versions = transactions.versions;
    Map<Integer, Integer> repeated = new TreeMap<>(versions.writtenAgain());
    if (transactions.workload == Workload.WR && !repeated.isEmpty()) {
      Set<Integer> read = new HashSet<>();
      transactions.forEachRead(operation -> read.add(transactions.value(operation)));
      repeated.keySet().retainAll(read);
    }
    repeated.forEach((version, again) -> {
      int t = transactions.transactionOf(again);
      add(
          transactions.get(t).invocation(),
          again - transactions.first(t),
          "value %s of key %s is written more than once, first by event #%d: values must be unique so that each read identifies its write"
              .formatted(
                  versions.text(version),
                  versions.keyName(versions.keyOf(version)),
                  transactions.get(transactions.writer(version)).invocation()));
    });
  }

  void add(int event, int operation, String text) {
    count++;
    if (shown.size() < SHOWN) {
      shown.add(new Problem(event, operation, text));
    }
  }

  /**
   * Tells whether there may be writes that are not known: a transaction that cannot be read may
   * have written anything, and what it wrote must not pass for a value that no transaction wrote.
   */
  boolean mayLackWrites() {
    return lostWrites;
  }

  int count() {
    return count;
  }

  /** Finds the columns of those that are shown in {@code file}, which has one event a line. */
  void locate(Path file) throws IOException {
    int last = shown.stream().mapToInt(Problem::event).max().orElse(-1);
    try (InputStream in = HistoryReader.open(file)) {
      LineInput lines = new LineInput(in);
      for (int event = 0; event <= last && lines.next(); event++) {
        for (Problem problem : shown) {
          if (problem.event() == event) {
            columns.put(problem, columnOf(problem.operation(), lines));
          }
        }
      }
    }
  }

  private static int columnOf(int operation, LineInput line) {
    JsonReader json = new JsonReader();
    json.reset(line.bytes(), 0, line.length());
    return json.placeOf("value", operation).column();
  }

  List<String> lines() {
    return shown.stream().map(this::line).toList();
  }

  private String line(Problem problem) {
    Integer column = columns.get(problem);
    String where =
        column == null
            ? "event #" + problem.event()
            : "line " + (problem.event() + 1) + ", column " + column;
    return where + ": " + problem.text();
  }
}
