package dev.faultline.checkers;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The numbers of client operations that completed with {@code ok}, {@code fail} and {@code info}.
 * An operation that never completed counts as {@code info} at the index of its invocation.
 */
public record OutcomeCounts(long ok, long fail, long info) {

  public static final OutcomeCounts NONE = new OutcomeCounts(0, 0, 0);

  private static final List<String> WRITE_FUNCTIONS =
      List.of(
          "write",
          "put",
          "set",
          "append",
          "add",
          "enqueue",
          "push",
          "send",
          "publish",
          "transfer",
          "generate",
          "txn");

  private static final OutcomeCounts OK = new OutcomeCounts(1, 0, 0);
  private static final OutcomeCounts FAIL = new OutcomeCounts(0, 1, 0);
  private static final OutcomeCounts INFO = new OutcomeCounts(0, 0, 1);

  /** Counts the outcomes of all client operations in {@code history}. */
  public static OutcomeCounts of(History history) {
    return of(history, 0, history.size());
  }

  /**
   * Counts the outcomes of the operations that complete between the event indexes {@code from}
   * (inclusive) and {@code to} (exclusive).
   */
  public static OutcomeCounts of(History history, int from, int to) {
    OutcomeCounts sum = NONE;
    for (int i = from; i < to; i++) {
      sum = history.process(i) < 0 ? sum : sum.plus(ofEvent(history, i));
    }
    return sum;
  }

  /**
   * Counts the outcomes of writes between the event indexes {@code from} (inclusive) and {@code to}
   * (exclusive). A healthy system accepts a write in any state. Compare-and-set is excluded because
   * a healthy system may reject every attempt.
   */
  public static OutcomeCounts ofWrites(History history, int from, int to) {
    OutcomeCounts sum = NONE;
    for (int i = from; i < to; i++) {
      sum = isWrite(history, i) ? sum.plus(ofEvent(history, i)) : sum;
    }
    return sum;
  }

  /** Returns whether the event at {@code index} belongs to a client's write. */
  public static boolean isWrite(History history, int index) {
    return history.process(index) >= 0 && isWrite(history.f(index), history.value(index));
  }

  /** Returns whether an operation with this function and value counts as a write. */
  public static boolean isWrite(String function, Json value) {
    return WRITE_FUNCTIONS.contains(function) && !isReadOnlyTransaction(function, value);
  }

  /**
   * Returns the kind of an operation: its function, except that transactions that only read are a
   * kind of their own.
   */
  public static String kindOf(String function, Json value) {
    if (!function.equals("txn")) {
      return function;
    }
    return isReadOnlyTransaction(function, value) ? "read-only txn" : "writing txn";
  }

  private static boolean isReadOnlyTransaction(String function, Json value) {
    int steps = function.equals("txn") ? Members.elements(value).size() : 0;
    return steps > 0 && Observations.countReadSteps(value) == steps;
  }

  /** Counts the outcomes for each function, in order of first appearance. */
  public static Map<String, OutcomeCounts> byFunction(History history) {
    Map<String, OutcomeCounts> byFunction = new LinkedHashMap<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0) {
        byFunction.merge(history.f(i), ofEvent(history, i), OutcomeCounts::plus);
      }
    }
    return byFunction;
  }

  private static OutcomeCounts ofEvent(History history, int event) {
    return switch (history.type(event)) {
      case OK -> OK;
      case FAIL -> FAIL;
      case INFO -> INFO;
      case INVOKE -> history.counterpart(event) < 0 ? INFO : NONE;
    };
  }

  public OutcomeCounts plus(OutcomeCounts others) {
    return new OutcomeCounts(ok + others.ok, fail + others.fail, info + others.info);
  }

  public long total() {
    return ok + fail + info;
  }

  /** Formats the counts for display: {@code ok 3,507 fail 1,137 unknown 41}. */
  public String format() {
    return String.format(Locale.ROOT, "ok %,d  fail %,d  unknown %,d", ok, fail, info);
  }

  /** Returns the counts as JSON: {@code {"ok": 3507, "fail": 1137, "info": 41}}. */
  public Json.Obj json() {
    return new Json.Obj(Map.of("ok", Json.of(ok)))
        .with("fail", Json.of(fail))
        .with("info", Json.of(info));
  }
}
