package dev.faultline.checkers.transactions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns each scan into one read of every key that it covers. The keys are those that occur anywhere
 * in the history, so all results must be passed to {@link #registerKeys} before the first scan is
 * added.
 */
final class ScanExpander {
  /** The memory that one omitted key takes, including the search. */
  private static final int OMITTED_KEY_BYTES = 200;

  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,17}");

  private final Transactions transactions;
  private final VersionTable versions;

  /** The keys that occur as names of JSON members, which do not tell integers from strings. */
  private final Set<String> names = new LinkedHashSet<>();

  private final NavigableMap<Json, Integer> keyIdsInKeyOrder = new TreeMap<>(Selection.KEY_ORDER);
  private @Nullable List<Integer> allKeyIds;
  private boolean hasIntegerRanges;
  private boolean hasTextRanges;
  private boolean hasModuloPredicates;

  /**
   * Whether a row outside its range has shown that the system orders or bounds keys differently.
   */
  private boolean rangesAreUnreliable;

  private long omittedKeyBudget = Runtime.getRuntime().maxMemory() / OMITTED_KEY_BYTES;

  private final ScanWindow window;
  final KeyLifetimes lifetimes;
  private boolean hasOnlyOrderedKeys;

  ScanExpander(Transactions transactions, ScanWindow window) {
    this.window = window;
    this.lifetimes = new KeyLifetimes(window, transactions.versions);
    this.transactions = transactions;
    this.versions = transactions.versions;
  }

  /** Returns what is wrong with the form of a scan, or null. */
  static @Nullable String validate(String f, Json argument, Json rows) {
    if (Selection.parse(f, argument) == null) {
      return f.equals("scan")
          ? "a scan whose range is not [from, to] in ascending order"
          : "an unknown predicate (rp has true, [= value] and [mod divisor remainder])";
    }
    boolean isWellFormed =
        rows instanceof Json.Null
            || rows instanceof Json.Obj
            || (rows instanceof Json.Array(List<Json> pairs)
                && pairs.stream().allMatch(pair -> Members.elements(pair).size() == 2));
    return isWellFormed ? null : "a scan whose result is neither a map nor a list of [key, value]";
  }

  /** Registers the keys in the result of a scan. */
  void registerKeys(Selection selection, Json rows) {
    boolean hasIntegerBounds =
        selection instanceof Selection.Range(Json from, Json to)
            && (from instanceof Json.Int || to instanceof Json.Int);
    hasIntegerRanges |= hasIntegerBounds;
    hasTextRanges |= selection instanceof Selection.Range && !hasIntegerBounds;
    hasModuloPredicates |= selection instanceof Selection.Remainder;
    List<Json> keys = new ArrayList<>();
    if (rows instanceof Json.Obj(Map<String, Json> members)) {
      names.addAll(members.keySet());
      members
          .keySet()
          .forEach(name -> keys.add(hasIntegerBounds ? integerOrText(name) : Json.of(name)));
    } else {
      Members.elements(rows).forEach(pair -> keys.add(Members.elements(pair).getFirst()));
      keys.forEach(versions::key);
    }
    rangesAreUnreliable |=
        selection instanceof Selection.Range range && !keys.stream().allMatch(range::contains);
  }

  private static Json integerOrText(String name) {
    return INTEGER.matcher(name).matches() ? Json.of(Long.parseLong(name)) : Json.of(name);
  }

  /**
   * Returns the key that the name of a JSON member stands for. If two keys are spelled so, both are
   * ignored.
   */
  int key(String name) {
    if (hasIntegerRanges) {
      var _ = versions.key(integerOrText(name));
    }
    Json key = versions.keyForMemberName(name);
    if (key != null) {
      return versions.key(key);
    }
    int text = versions.key(Json.of(name));
    if (!transactions.ignoredKeys.get(text)) {
      transactions.problems.add(
          0,
          HistoryProblems.ENTIRE_TRANSACTION,
          "a map cannot tell the keys "
              + name
              + " and \""
              + name
              + "\" apart; use keys of one type");
    }
    transactions.ignoredKeys.set(text);
    transactions.ignoredKeys.set(versions.key(JsonReader.parse(name)));
    return text;
  }

  private Collection<Integer> coveredKeys(Selection selection) {
    if (allKeyIds == null) {
      names.forEach(this::key);
      allKeyIds = IntStream.range(0, versions.keyCount()).boxed().toList();
      allKeyIds.stream()
          .filter(key -> Selection.isOrdered(versions.name(key)))
          .forEach(key -> keyIdsInKeyOrder.put(versions.name(key), key));
      hasOnlyOrderedKeys = keyIdsInKeyOrder.size() == allKeyIds.size();
      // The writes before the first scan have not been registered.
      IntStream.range(0, transactions.operationCount())
          .filter(transactions::isWrite)
          .forEach(write ->
              lifetimes.addWrite(
                  transactions.key(write), transactions.get(transactions.transactionOf(write))));
    }
    if (selection instanceof Selection.Range range) {
      return rangesAreUnreliable ? List.of() : range.valuesInRange(keyIdsInKeyOrder);
    }
    return allKeyIds;
  }

  /** Adds a scan, which is micro-operation {@code index} of the latest transaction. */
  void add(Selection selection, Json result, int index) {
    Collection<Integer> covered = coveredKeys(selection);
    transactions.addScan(selection);
    Transaction transaction = transactions.get(transactions.count() - 1);
    if (!transaction.isOk()) {
      return;
    }
    Consumer<String> problem =
        text ->
            transactions.problems.add(
                transaction.completion(), index, "the scan of " + selection.text() + " " + text);
    if (result instanceof Json.Null) {
      problem.accept("has no result; record {} if it returned no rows");
      return;
    }
    if (selection instanceof Selection.Range(Json from, Json to) && from.equals(to)) {
      problem.accept("covers no key, because a range excludes its end");
    }
    if (hasOnlyOrderedKeys && isWide(covered)) {
      transactions.limitedScans.set(transactions.operationCount() - 1);
      covered = lifetimes.keysNear(transaction, selection);
    }
    Set<Integer> returned = new HashSet<>();
    for (Map.Entry<Integer, Json> row : parseRows(result)) {
      int key = row.getKey();
      if (selection instanceof Selection.Range range && !range.contains(versions.name(key))) {
        problem.accept(
            "returned "
                + versions.keyName(key)
                + ", but a range excludes its end and orders strings by code point");
      }
      if (!returned.add(key)) {
        transactions.duplicateRows.set(transactions.operationCount());
      }
      transactions.addScanned(key, row.getValue() instanceof Json.Null ? null : row.getValue());
    }
    for (int key : covered) {
      if (!returned.contains(key)) {
        if (omittedKeyBudget-- <= 0) {
          problem.accept("covers more keys than fit in memory; give the check more memory");
          return;
        }
        transactions.addScanned(key, null);
      }
    }
  }

  /** Counting all keys of a range would take linear time. */
  private boolean isWide(Collection<Integer> keys) {
    Iterator<Integer> each = keys.iterator();
    for (int count = 0; count < window.maxKeys() && each.hasNext(); count++) {
      each.next();
    }
    return each.hasNext();
  }

  /**
   * Reports the keys and values for which it is unknown whether a scan selects them. Call this once
   * the history is complete.
   */
  void reportIncomparable() {
    Consumer<String> problem =
        text -> transactions.problems.add(0, HistoryProblems.ENTIRE_TRANSACTION, text);
    if (!keyIdsInKeyOrder.isEmpty()
        && ((hasIntegerRanges && keyIdsInKeyOrder.firstKey() instanceof Json.Text)
            || (hasTextRanges && keyIdsInKeyOrder.lastKey() instanceof Json.Int))) {
      problem.accept(
          "the bounds of a scan and the keys differ in type; use integers or strings for both");
    }
    boolean hasRanges = hasIntegerRanges || hasTextRanges;
    for (int op = 0;
        (hasRanges || hasModuloPredicates) && op < transactions.operationCount();
        op++) {
      int key = transactions.key(op);
      if ((!transactions.isWrite(op) && !transactions.isRead(op))
          || transactions.ignoredKeys.get(key)) {
        continue;
      }
      if (hasRanges && !Selection.isOrdered(versions.name(key))) {
        problem.accept(
            "a scan cannot order the key "
                + versions.keyName(key)
                + "; use strings or 64-bit integers");
        transactions.ignoredKeys.set(key);
      } else if (hasModuloPredicates
          && transactions.workload == Workload.WR
          && !isIntegerOrAbsent(transactions.value(op))) {
        problem.accept(
            "the predicate mod needs 64-bit integers, but "
                + versions.keyName(key)
                + " has another value");
        transactions.ignoredKeys.set(key);
      }
    }
  }

  private boolean isIntegerOrAbsent(int version) {
    long code = versions.code(version);
    return code == VersionTable.ABSENT || versions.values.decode(code) instanceof Json.Int;
  }

  private List<Map.Entry<Integer, Json>> parseRows(Json result) {
    List<Map.Entry<Integer, Json>> rows = new ArrayList<>();
    if (result instanceof Json.Obj(Map<String, Json> members)) {
      members.forEach((name, value) -> rows.add(Map.entry(key(name), value)));
    }
    for (Json row : Members.elements(result)) {
      List<Json> pair = Members.elements(row);
      rows.add(Map.entry(versions.key(pair.getFirst()), pair.getLast()));
    }
    return rows;
  }
}
