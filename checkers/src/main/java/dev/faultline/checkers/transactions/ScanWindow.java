package dev.faultline.checkers.transactions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.search.Schedule;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Limits the absent rows that a wide scan is checked against. Immutable.
 *
 * <p>Most keys of a job table do not exist yet, or no longer, when a scan runs. So a scan at first
 * covers only the keys that were written at about its time. That omits constraints, so a violation
 * is certain. An order is accepted only if {@link #missedKeys} finds no row that a scan should have
 * returned. Otherwise the check is repeated with a wider window.
 *
 * @param maxKeys a scan that covers at most this many keys is not limited
 * @param margin how many events away from the writes of a key a scan may be
 * @param alwaysCovered the keys that are exempt from the limit
 */
record ScanWindow(int maxKeys, int margin, Set<Json> alwaysCovered) {
  static final ScanWindow NARROW = new ScanWindow(64, 8, Set.of());
  static final ScanWindow UNLIMITED = new ScanWindow(Integer.MAX_VALUE, 0, Set.of());
  private static final int GROWTH = 4;
  private static final int MAX_EXEMPTED_KEYS = 16;
  private static final int MAX_MARGIN = 1 << 12;

  /** Returns the window for the next attempt. Without {@code missed} keys, no limit remains. */
  ScanWindow widened(Set<Json> missed) {
    Set<Json> exempt = new HashSet<>(alwaysCovered);
    missed.stream().limit(MAX_EXEMPTED_KEYS).forEach(exempt::add);
    return missed.isEmpty() || margin > MAX_MARGIN
        ? UNLIMITED
        : new ScanWindow(maxKeys, GROWTH * margin + 1, exempt);
  }

  /**
   * Returns the keys that exist in the snapshot of some limited scan, which has neither returned
   * nor covered them.
   */
  static Set<Json> missedKeys(Transactions transactions, Schedule schedule, Deadline deadline) {
    VersionTable versions = transactions.versions;
    NavigableMap<Json, Integer> rows = new TreeMap<>(Selection.KEY_ORDER);
    IntStream.range(0, versions.keyCount())
        .forEach(key -> install(versions, versions.initial(key), rows));
    Set<Json> missed = new LinkedHashSet<>();
    int[] coveredBy = new int[versions.keyCount()];
    Arrays.fill(coveredBy, -1);
    int committed = 0;
    for (int position :
        IntStream.range(0, schedule.size())
            .boxed()
            .sorted(Comparator.comparingInt(schedule::snapshot))
            .toList()) {
      for (; committed < schedule.snapshot(position); committed++) {
        operations(transactions, schedule.transaction(committed))
            .filter(transactions::isWrite)
            .forEach(write -> install(versions, transactions.value(write), rows));
      }
      for (int scan :
          operations(transactions, schedule.transaction(position))
              .filter(transactions.limitedScans::get)
              .toArray()) {
        for (int read = scan + 1; transactions.scans.reads().get(read); read++) {
          coveredBy[transactions.key(read)] = scan;
        }
        Selection selection = Objects.requireNonNull(transactions.selection(scan));
        for (int version : selection.valuesInRange(rows)) {
          deadline.check();
          int key = versions.keyOf(version);
          if (coveredBy[key] != scan
              && selection.matches(versions.values.decode(versions.code(version)))) {
            missed.add(versions.name(key));
          }
        }
      }
    }
    return missed;
  }

  private static IntStream operations(Transactions transactions, int transaction) {
    return IntStream.range(
        transactions.firstOperation(transaction), transactions.endOperation(transaction));
  }

  private static void install(VersionTable versions, int version, Map<Json, Integer> rows) {
    Json key = versions.name(versions.keyOf(version));
    if (Selection.isOrdered(key)) {
      rows.compute(
          key,
          (unusedKey, unusedOld) ->
              versions.code(version) == VersionTable.ABSENT ? null : (Integer) version);
    }
  }
}
