package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.EventSyntax;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and parses micro-operations such as {@code ["append", key, value]} and {@code ["r",
 * key, value]}.
 */
final class MicroOperations {

  private static final String READ = "r";
  private static final String DELETE = "delete";
  private static final int MICRO_OPERATION_SIZE = 3;

  private final Transactions transactions;
  private final Workload workload;
  final ScanExpander scans;
  private boolean hasSeenScan;

  /** The committed inserts of each key, less its deletes. */
  private final Map<Integer, Integer> netInsertsByKey = new TreeMap<>();

  MicroOperations(Transactions transactions, ScanWindow window) {
    this.transactions = transactions;
    this.workload = transactions.workload;
    this.scans = new ScanExpander(transactions, window);
  }

  /** Gives the reads and deletes of a transaction a third part if they have none. */
  static Json padded(Json value) {
    return withNullValueAddedToDeletes(EventSyntax.padShortReads(value));
  }

  static Json withNullValueAddedToDeletes(Json value) {
    List<Json> steps = Members.elements(value);
    List<Json> result = null;
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Json.Array(List<Json> parts)
          && parts.size() == 2
          && functionName(parts).equals(DELETE)) {
        result = result == null ? new ArrayList<>(steps) : result;
        result.set(i, Json.array(parts.getFirst(), parts.getLast(), Json.NULL));
      }
    }
    return result == null ? value : new Json.Array(result);
  }

  /** Returns whether {@link #validate} has met a scan. */
  boolean hasSeenScan() {
    return hasSeenScan;
  }

  /**
   * An error in the value of a transaction.
   *
   * @param operation the index of the micro-operation, or {@link
   *     HistoryProblems#ENTIRE_TRANSACTION}
   * @param text the error message
   */
  record ValidationError(int operation, String text) {}

  @Nullable ValidationError validate(Json value) {
    if (!(value instanceof Json.Array(List<Json> operations))) {
      return new ValidationError(
          HistoryProblems.ENTIRE_TRANSACTION, "expected a list of micro-operations");
    }
    for (int i = 0; i < operations.size(); i++) {
      String problem = validateOperation(operations.get(i));
      if (problem != null) {
        return new ValidationError(i, problem + " " + JsonWriter.toString(operations.get(i)));
      }
    }
    return null;
  }

  private @Nullable String validateOperation(Json operation) {
    if (!(operation instanceof Json.Array(List<Json> parts))
        || parts.size() != MICRO_OPERATION_SIZE
        || !(parts.get(0) instanceof Json.Text)) {
      return "malformed micro-operation";
    }
    String f = functionName(parts);
    Json value = parts.get(2);
    if (workload == Workload.WR) {
      return switch (f) {
        case READ, "w", "insert" -> null;
        case DELETE -> value instanceof Json.Null ? null : "a delete with a value";
        case "scan", "rp" -> {
          hasSeenScan = true;
          yield ScanExpander.validate(f, parts.get(1), value);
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

  @Nullable ValidationError findMismatch(Json invocationValue, Json completionValue) {
    List<Json> first =
        invocationValue instanceof Json.Array(List<Json> operations) ? operations : List.of();
    List<Json> second = ((Json.Array) completionValue).values();
    int matched = 0;
    while (matched < Math.min(first.size(), second.size())
        && matchesInvocation(first.get(matched), ((Json.Array) second.get(matched)).values())) {
      matched++;
    }
    if (matched == first.size() && matched == second.size()) {
      return null;
    }
    ValidationError invocationError = validate(invocationValue);
    if (invocationError != null) {
      return new ValidationError(
          HistoryProblems.ENTIRE_TRANSACTION, "malformed invocation: " + invocationError.text());
    }
    return first.size() != second.size()
        ? new ValidationError(
            HistoryProblems.ENTIRE_TRANSACTION,
            "the completion has a different number of micro-operations than the invocation")
        : new ValidationError(
            matched,
            "the completion does not repeat micro-operation "
                + JsonWriter.toString(first.get(matched)));
  }

  private boolean matchesInvocation(Json invocationValue, List<Json> completionValue) {
    return invocationValue instanceof Json.Array(List<Json> parts)
        && parts.size() == MICRO_OPERATION_SIZE
        && parts.get(0).equals(completionValue.get(0))
        && parts.get(1).equals(completionValue.get(1))
        && (isReadOnly(parts)
            ? parts.get(2) instanceof Json.Null || validateOperation(invocationValue) == null
            : parts.get(2).equals(completionValue.get(2)));
  }

  /** Registers the keys of a transaction that is added later. */
  void addKeys(List<Json> operations, Transaction transaction) {
    for (Json operation : operations) {
      List<Json> parts = Members.elements(operation);
      if (!isScan(parts)) {
        int key = transactions.versions.key(parts.get(1));
        if (!isRead(parts)) {
          scans.lifetimes.addWrite(key, transaction);
        }
      } else if (transaction.isOk()) {
        scans.lifetimes.addScan(transaction);
        scans.registerKeys(parseScanSelection(parts), parts.get(2));
      }
    }
  }

  /**
   * Adds one transaction's micro-operations. {@code revisions} has the revision of each; a write
   * beyond its end gets {@code headerRevision}, the revision of the whole response.
   */
  void addAll(List<Json> operations, EventType outcome, List<Json> revisions, long headerRevision) {
    for (int i = 0; i < operations.size(); i++) {
      List<Json> parts = ((Json.Array) operations.get(i)).values();
      if (isScan(parts)) {
        scans.add(parseScanSelection(parts), parts.get(2), i);
        continue;
      }
      int key = transactions.versions.key(parts.get(1));
      if (!isRead(parts)) {
        transactions.addWrite(key, parts.get(2));
        if (parts.get(2) instanceof Json.Null
            ? outcome != EventType.FAIL
            : outcome == EventType.OK && functionName(parts).equals("insert")) {
          netInsertsByKey.merge(key, parts.get(2) instanceof Json.Null ? -1 : 1, Integer::sum);
        }
      } else if (outcome == EventType.OK) {
        transactions.addRead(key, parts.get(2));
      } else {
        transactions.addUnknownRead(key);
      }
      if (outcome == EventType.OK && i < revisions.size()) {
        if (revisions.get(i) instanceof Json.Int(long revision)) {
          transactions.recordRevision(revision);
        }
      } else if (outcome == EventType.OK && !isRead(parts) && headerRevision != Revisions.UNKNOWN) {
        transactions.recordRevision(headerRevision);
      }
    }
  }

  /**
   * Reports the inserts and deletes that are more than plain writes. Call this once the history is
   * complete.
   */
  void reportConditionalWrites() {
    VersionTable versions = transactions.versions;
    netInsertsByKey.forEach((key, inserts) -> {
      if (inserts > 1) {
        transactions.problems.add(
            0,
            HistoryProblems.ENTIRE_TRANSACTION,
            "two inserts of "
                + versions.keyName(key)
                + " committed without a delete; record an upsert as w, and an insert that needs an absent key as a read of null and a w");
      }
    });
    IntPredicate isComposite = key -> versions.name(key) instanceof Json.Array;
    if (netInsertsByKey.keySet().stream().anyMatch(isComposite::test)
        && IntStream.range(0, transactions.operationCount())
            .noneMatch(
                op -> !transactions.isDelete(op) && isComposite.test(transactions.key(op)))) {
      transactions.problems.addUnparsable(
          0,
          HistoryProblems.ENTIRE_TRANSACTION,
          "a delete seems to name a range; record it as a scan, and a delete of each row");
      transactions.ignoredKeys.set(0, versions.keyCount());
    }
  }

  /**
   * Returns whether a malformed step can have changed only the key that it names. A second key may
   * end a range.
   */
  static boolean writesOneKey(List<Json> parts) {
    return parts.size() > 1
        && Selection.isOrdered(parts.get(1))
        && (List.of("w", "append", "insert").contains(functionName(parts))
            || (functionName(parts).equals(DELETE)
                && (parts.size() == 2 || parts.get(2).getClass() != parts.get(1).getClass())));
  }

  private static boolean isRead(List<Json> parts) {
    return functionName(parts).equals(READ);
  }

  private static boolean isScan(List<Json> parts) {
    String f = functionName(parts);
    return f.equals("scan") || f.equals("rp");
  }

  static boolean isReadOnly(List<Json> parts) {
    return isRead(parts) || isScan(parts);
  }

  private static Selection parseScanSelection(List<Json> parts) {
    return Objects.requireNonNull(Selection.parse(functionName(parts), parts.get(1)));
  }

  private static String functionName(List<Json> parts) {
    String name =
        !parts.isEmpty() && parts.getFirst() instanceof Json.Text(String f)
            ? EventSyntax.microOperation(f)
            : "";
    // These two are ambiguous only until a workload is chosen.
    return name.equals("get") ? READ : name.equals("put") ? "w" : name;
  }
}
