package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.graph.IntList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Infers the values that the database already contained when the history began, so that reading
 * them is not reported as a garbage read.
 *
 * <p>A register value that no transaction wrote is taken as the initial value if a read of it was
 * invoked before any write of that register completed. Unwritten list elements are taken as initial
 * if every read of the list starts with them, and the history appends to at least one such list.
 * Such values remain garbage in three cases: some read found a key empty, which shows that the
 * database was new; a register had two such values; or the value was written to another key.
 */
record HeldBefore(Transactions transactions) {

  private static final int SEVERAL = -1;

  /** Records the inferred values as the initial contents of their keys. */
  void note() {
    if (reads().anyMatch(read -> transactions.length(read) == 0)) {
      return; // The database was new.
    }
    Map<Integer, Integer> held =
        switch (transactions.workload) {
          case APPEND -> inLists(reads().toArray());
          case WR -> inRegisters(reads().toArray());
        };
    if (held.isEmpty()) {
      return;
    }
    VersionTable versions = transactions.versions;
    Set<Long> written = new HashSet<>();
    IntStream.range(0, transactions.operations())
        .filter(transactions::isWrite)
        .forEach(write -> written.add(versions.code(transactions.value(write))));
    held.forEach((version, key) -> {
      if (written.contains(versions.code(version))) {
        return;
      }
      if (transactions.workload == Workload.WR) {
        versions.beganWith(version);
      } else {
        versions.beganIn(version);
      }
    });
  }

  private IntStream reads() {
    return IntStream.range(0, transactions.operations()).filter(transactions::isRead);
  }

  /**
   * Returns the unwritten elements that are a prefix of every read of their list, as a map from
   * version to key.
   */
  private Map<Integer, Integer> inLists(int[] reads) {
    VersionTable versions = transactions.versions;
    Map<Integer, Integer> shortest = new HashMap<>();
    for (int read : reads) {
      shortest.merge(transactions.key(read), transactions.length(read), Math::min);
    }
    Map<Integer, Integer> held = new HashMap<>();
    shortest.forEach((key, length) -> {
      IntList trunk = transactions.lists.get(transactions.lists.trunk(key));
      for (int i = 0; i < length && versions.isGarbage(trunk.get(i)); i++) {
        held.put(trunk.get(i), key);
      }
    });
    Set<Integer> keys = new HashSet<>(held.values());
    boolean anyInUse =
        IntStream.range(0, transactions.operations())
            .anyMatch(op -> transactions.isWrite(op) && keys.contains(transactions.key(op)));
    return anyInUse ? held : Map.of();
  }

  /**
   * Returns each register's unwritten value, if it has only one and it was read early enough to be
   * initial, as a map from version to key.
   */
  private Map<Integer, Integer> inRegisters(int[] reads) {
    Map<Integer, Integer> unwritten = new HashMap<>();
    Map<Integer, Integer> firstRead = new HashMap<>();
    for (int read : reads) {
      int version = transactions.value(read);
      if (transactions.versions.isGarbage(version)) {
        int key = transactions.key(read);
        unwritten.merge(key, version, (one, other) -> one.equals(other) ? one : SEVERAL);
        int begun = transactions.get(transactions.transactionOf(read)).invocation();
        firstRead.merge(key, begun, Math::min);
      }
    }
    if (unwritten.isEmpty()) {
      return unwritten;
    }
    Map<Integer, Integer> firstWritten = new HashMap<>();
    for (int op = 0; op < transactions.operations(); op++) {
      Transaction writer = transactions.get(transactions.transactionOf(op));
      if (transactions.isWrite(op) && writer.isOk()) {
        firstWritten.merge(transactions.key(op), writer.completion(), Math::min);
      }
    }
    Map<Integer, Integer> held = new HashMap<>();
    unwritten.forEach((key, version) -> {
      if (version != SEVERAL
          && firstRead.getOrDefault(key, 0) < firstWritten.getOrDefault(key, Transaction.NEVER)) {
        held.put(version, key);
      }
    });
    return held;
  }
}
