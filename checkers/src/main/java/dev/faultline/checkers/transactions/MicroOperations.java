package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.EventWords;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Validates and parses micro-operations such as {@code ["append", key, value]} and {@code ["r",
 * key, value]}.
 */
final class MicroOperations {

  private static final String READ = "r";
  private static final String DELETE = "delete";
  private static final int PARTS = 3;

  private final Transactions transactions;
  private final Workload workload;
  final ScanExpander scans;
  private boolean hasSeenScan;

  MicroOperations(Transactions transactions) {
    this.transactions = transactions;
    this.workload = transactions.workload;
    this.scans = new ScanExpander(transactions);
  }

  /** Gives the reads and deletes of a transaction a third part if they have none. */
  static Json padded(Json value) {
    return withWholeDeletes(EventWords.withWholeReads(value));
  }

  static Json withWholeDeletes(Json value) {
    List<Json> steps = Members.elements(value);
    List<Json> whole = null;
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Json.Array(List<Json> parts)
          && parts.size() == 2
          && function(parts).equals(DELETE)) {
        whole = whole == null ? new ArrayList<>(steps) : whole;
        whole.set(i, Json.array(parts.getFirst(), parts.getLast(), Json.NULL));
      }
    }
    return whole == null ? value : new Json.Array(whole);
  }

  /** Returns whether {@link #problem} has met a scan. */
  boolean hasSeenScan() {
    return hasSeenScan;
  }

  /**
   * An error in the value of a transaction.
   *
   * @param operation the index of the micro-operation, or {@link HistoryProblems#WHOLE}
   * @param text the error message
   */
  record Mistake(int operation, String text) {}

  @Nullable Mistake problem(Json value) {
    if (!(value instanceof Json.Array(List<Json> operations))) {
      return new Mistake(HistoryProblems.WHOLE, "expected a list of micro-operations");
    }
    for (int i = 0; i < operations.size(); i++) {
      String problem = problemOf(operations.get(i));
      if (problem != null) {
        return new Mistake(i, problem + " " + JsonWriter.toString(operations.get(i)));
      }
    }
    return null;
  }

  private @Nullable String problemOf(Json operation) {
    if (!(operation instanceof Json.Array(List<Json> parts))
        || parts.size() != PARTS
        || !(parts.get(0) instanceof Json.Text(String word))) {
      return "malformed micro-operation";
    }
    String f = EventWords.microOperation(word);
    Json value = parts.get(2);
    if (workload == Workload.WR) {
      return switch (f) {
        case READ, "w", "insert" -> null;
        case DELETE -> value instanceof Json.Null ? null : "a delete with a value";
        case "scan", "rp" -> {
          hasSeenScan = true;
          yield ScanExpander.problem(f, parts.get(1), value);
        }
        default -> "unknown micro-operation (workload wr has r, w, insert, delete, scan and rp)";
      };
    }
    if (f.equals(workload.write())) {
      return value instanceof Json.Null ? "a write of null" : null;
    }
    if (!f.equals(READ)) {
      return "unknown micro-operation (workload %s has r and %s)"
          .formatted(workload.word(), workload.write());
    }
    boolean isList = value instanceof Json.Array || value instanceof Json.Null;
    return workload == Workload.APPEND && !isList ? "a read whose result is not a list" : null;
  }

  @Nullable Mistake difference(Json asked, Json answered) {
    List<Json> first = asked instanceof Json.Array(List<Json> operations) ? operations : List.of();
    List<Json> second = ((Json.Array) answered).values();
    int same = 0;
    while (same < Math.min(first.size(), second.size())
        && isRepeated(first.get(same), ((Json.Array) second.get(same)).values())) {
      same++;
    }
    if (same == first.size() && same == second.size()) {
      return null;
    }
    Mistake unasked = problem(asked);
    if (unasked != null) {
      return new Mistake(HistoryProblems.WHOLE, "malformed invocation: " + unasked.text());
    }
    return first.size() != second.size()
        ? new Mistake(
            HistoryProblems.WHOLE,
            "the completion has a different number of micro-operations than the invocation")
        : new Mistake(
            same,
            "the completion does not repeat micro-operation "
                + JsonWriter.toString(first.get(same)));
  }

  private boolean isRepeated(Json asked, List<Json> answered) {
    return asked instanceof Json.Array(List<Json> parts)
        && parts.size() == PARTS
        && parts.get(0).equals(answered.get(0))
        && parts.get(1).equals(answered.get(1))
        && (isReadOnly(parts)
            ? parts.get(2) instanceof Json.Null || problemOf(asked) == null
            : parts.get(2).equals(answered.get(2)));
  }

  /** Registers the keys of a transaction that is added later. */
  void addKeys(List<Json> operations, EventType outcome) {
    for (Json operation : operations) {
      List<Json> parts = Members.elements(operation);
      if (!isScan(parts)) {
        int unused = transactions.versions.key(parts.get(1));
      } else if (outcome == EventType.OK) {
        scans.expect(selection(parts), parts.get(2));
      }
    }
  }

  void addAll(List<Json> operations, EventType outcome, List<Json> revisions, long headerRevision) {
    for (int i = 0; i < operations.size(); i++) {
      List<Json> parts = ((Json.Array) operations.get(i)).values();
      if (isScan(parts)) {
        scans.add(selection(parts), parts.get(2), i);
        continue;
      }
      int key = transactions.versions.key(parts.get(1));
      if (!isRead(parts)) {
        transactions.addWrite(key, parts.get(2));
      } else if (outcome == EventType.OK) {
        transactions.addRead(key, parts.get(2));
      } else {
        transactions.addUnknownRead(key);
      }
      if (outcome == EventType.OK && i < revisions.size()) {
        if (revisions.get(i) instanceof Json.Int(long revision)) {
          transactions.noteRevision(revision);
        }
      } else if (outcome == EventType.OK && !isRead(parts) && headerRevision != Revisions.UNKNOWN) {
        transactions.noteRevision(headerRevision);
      }
    }
  }

  private static boolean isRead(List<Json> parts) {
    return function(parts).equals(READ);
  }

  private static boolean isScan(List<Json> parts) {
    String f = function(parts);
    return f.equals("scan") || f.equals("rp");
  }

  static boolean isReadOnly(List<Json> parts) {
    return isRead(parts) || isScan(parts);
  }

  private static Selection selection(List<Json> parts) {
    return Objects.requireNonNull(Selection.parse(function(parts), parts.get(1)));
  }

  private static String function(List<Json> parts) {
    return !parts.isEmpty() && parts.getFirst() instanceof Json.Text(String f)
        ? EventWords.microOperation(f)
        : "";
  }
}
