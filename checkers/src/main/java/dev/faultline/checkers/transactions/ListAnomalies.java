package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Finds the list-specific anomalies that need no dependency graph: duplicate elements, incompatible
 * orders and dirty updates.
 */
final class ListAnomalies {

  private final Transactions transactions;
  private final VersionTable versions;
  private final ListOrders orders;
  private final AnomalyCollector anomalies;

  /** For each key, the index of the first duplicate element in its trunk. */
  private final int[] firstRepeated;

  /**
   * For each key, the longest read that is consistent with its version order. {@code incompatible}
   * holds the reads that are not.
   */
  private final int[] longestConsistentRead;

  private final BitSet incompatible = new BitSet();

  ListAnomalies(Transactions transactions, ListOrders orders, AnomalyCollector anomalies) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.orders = orders;
    this.anomalies = anomalies;
    firstRepeated =
        IntStream.range(0, versions.keyCount())
            .map(transactions.lists::trunkIndex)
            .map(this::firstRepeated)
            .toArray();
    longestConsistentRead = new int[versions.keyCount()];
    Arrays.fill(longestConsistentRead, -1);
  }

  void find() {
    transactions.forEachRead(read -> {
      if (!orders.isExcluded(transactions.key(read))) {
        checkDuplicates(read);
        if (transactions.lackInitialElements.get(read)) {
          anomalies.add(
              Anomaly.INCOMPATIBLE_ORDER,
              transactions.key(read),
              key ->
                  "T1 read %s as %s, which does not start with its initial elements"
                      .formatted(key, TransactionText.readResult(transactions, read)),
              transactions.transactionOf(read));
        }
        classifyAgainstLongestList(read);
      }
    });
    incompatible.stream().forEach(this::reportIncompatible);
    for (int key = 0; key < versions.keyCount(); key++) {
      if (!orders.isExcluded(key)) {
        findDirtyUpdates(key);
      }
    }
  }

  private void checkDuplicates(int read) {
    int key = transactions.key(read);
    int repeated =
        transactions.isTrunkPrefix(read)
            ? firstRepeated[key]
            : firstRepeated(transactions.value(read));
    if (repeated < transactions.length(read)) {
      int element = transactions.versionRead(read, repeated);
      anomalies.add(
          Anomaly.DUPLICATE_ELEMENTS,
          key,
          name -> "T1 read " + name + " and saw " + versions.text(element) + " twice",
          transactions.transactionOf(read));
    }
  }

  /**
   * Returns the index of the first duplicate element in {@code list}, or its length if there is
   * none.
   */
  private int firstRepeated(int list) {
    IntArrayList elements = transactions.lists.get(list);
    Set<Integer> seen = new HashSet<>();
    int position = 0;
    while (position < elements.size() && seen.add(elements.get(position))) {
      position++;
    }
    return position;
  }

  /**
   * Marks {@code read} as incompatible unless it is a prefix of its key's longest list, and tracks
   * the longest read that is.
   */
  private void classifyAgainstLongestList(int read) {
    int key = transactions.key(read);
    if (!orders.isPrefixOfLongest(read)) {
      incompatible.set(read);
    } else if (longestConsistentRead[key] < 0
        || transactions.length(read) > transactions.length(longestConsistentRead[key])) {
      longestConsistentRead[key] = read;
    }
  }

  private void reportIncompatible(int read) {
    int other = longestConsistentRead[transactions.key(read)];
    anomalies.add(
        Anomaly.INCOMPATIBLE_ORDER,
        transactions.key(read),
        key ->
            "T1 read %s as %s and T2 read it as %s, but neither list is a prefix of the other"
                .formatted(
                    key,
                    TransactionText.readResult(transactions, read),
                    TransactionText.readResult(transactions, other)),
        transactions.transactionOf(read),
        transactions.transactionOf(other));
  }

  /**
   * Finds lists in which an element does not follow the one that its transaction appended before.
   */
  static void findReorderedAppends(
      Transactions transactions, ListOrders orders, AnomalyCollector anomalies) {
    VersionTable versions = transactions.versions;
    for (int key = 0; key < versions.keyCount(); key++) {
      int[] order = orders.observedVersionOrder(key);
      for (int i = 0; i < order.length && !orders.isUnreliable(key); i++) {
        int earlier = versions.isCommitted(order[i]) ? previousAppend(transactions, order[i]) : -1;
        if (earlier >= 0 && (i == 0 || order[i - 1] != earlier)) {
          reportReordered(transactions, earlier, order[i], i, anomalies);
          return; // Finding the reader takes a pass over the history, so one example must do.
        }
      }
    }
  }

  /** Returns the element that the writer of {@code version} appended just before it, or -1. */
  private static int previousAppend(Transactions transactions, int version) {
    int write = transactions.versions.writeOf(version);
    for (int op = write - 1;
        op >= transactions.firstOperation(transactions.writer(version));
        op--) {
      if (transactions.isWrite(op) && transactions.key(op) == transactions.key(write)) {
        return transactions.value(op);
      }
    }
    return -1;
  }

  private static void reportReordered(
      Transactions transactions,
      int expectedPredecessor,
      int version,
      int listPosition,
      AnomalyCollector anomalies) {
    VersionTable versions = transactions.versions;
    int read =
        IntStream.range(0, transactions.operationCount())
            .filter(op -> transactions.key(op) == versions.keyOf(version))
            .filter(op -> transactions.isRead(op) && transactions.length(op) > listPosition)
            .findFirst()
            .orElseThrow();
    int reader = transactions.transactionOf(read);
    int writer = transactions.writer(version);
    anomalies.add(
        Anomaly.INCOMPATIBLE_ORDER,
        versions.keyOf(version),
        key ->
            "T1 read %s as %s, but %s appended %s directly after %s"
                .formatted(
                    key,
                    TransactionText.readResult(transactions, read),
                    reader == writer ? "T1" : "T2",
                    versions.text(version),
                    versions.text(expectedPredecessor)),
        IntStream.of(reader, writer).distinct().boxed().toArray(Integer[]::new));
  }

  private void findDirtyUpdates(int key) {
    int aborted = -1;
    for (int version : orders.observedVersionOrder(key)) {
      if (versions.isAborted(version)) {
        aborted = version;
      } else if (aborted >= 0
          && versions.isCommitted(version)
          && transactions.get(transactions.writer(version)).isOk()) {
        int abortedVersion = aborted;
        anomalies.add(
            Anomaly.DIRTY_UPDATE,
            key,
            name ->
                "T2 appended %s to %s on top of %s, which T1 had appended, but T1 failed"
                    .formatted(versions.text(version), name, versions.text(abortedVersion)),
            transactions.writer(abortedVersion),
            transactions.writer(version));
        aborted = -1;
      }
    }
  }
}
