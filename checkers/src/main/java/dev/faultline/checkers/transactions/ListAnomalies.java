package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.graph.IntList;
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
  private final AnomalyCollector found;

  /** For each key, the index of the first duplicate element in its trunk. */
  private final int[] firstRepeated;

  /**
   * For each key, the longest read that is consistent with its version order. {@code incompatible}
   * holds the reads that are not.
   */
  private final int[] witness;

  private final BitSet incompatible = new BitSet();

  ListAnomalies(Transactions transactions, ListOrders orders, AnomalyCollector found) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.orders = orders;
    this.found = found;
    firstRepeated =
        IntStream.range(0, versions.keys())
            .map(transactions.lists::trunk)
            .map(this::firstRepeated)
            .toArray();
    witness = new int[versions.keys()];
    Arrays.fill(witness, -1);
  }

  void find() {
    transactions.forEachRead(read -> {
      if (!orders.isExcluded(transactions.key(read))) {
        duplicates(read);
        if (transactions.lackInitialElements.get(read)) {
          found.add(
              Anomaly.INCOMPATIBLE_ORDER,
              transactions.key(read),
              key ->
                  "T1 read %s as %s, which does not start with its initial elements"
                      .formatted(key, TransactionText.seen(transactions, read)),
              transactions.transactionOf(read));
        }
        compare(read);
      }
    });
    incompatible.stream().forEach(this::incompatible);
    for (int key = 0; key < versions.keys(); key++) {
      if (!orders.isExcluded(key)) {
        dirtyUpdates(key);
      }
    }
  }

  private void duplicates(int read) {
    int key = transactions.key(read);
    int repeated =
        transactions.isAlongTrunk(read)
            ? firstRepeated[key]
            : firstRepeated(transactions.value(read));
    if (repeated < transactions.length(read)) {
      int element = transactions.seen(read, repeated);
      found.add(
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
    IntList elements = transactions.lists.get(list);
    Set<Integer> seen = new HashSet<>();
    int place = 0;
    while (place < elements.size() && seen.add(elements.get(place))) {
      place++;
    }
    return place;
  }

  private void compare(int read) {
    int key = transactions.key(read);
    if (!orders.isAlong(read)) {
      incompatible.set(read);
    } else if (witness[key] < 0 || transactions.length(read) > transactions.length(witness[key])) {
      witness[key] = read;
    }
  }

  private void incompatible(int read) {
    int other = witness[transactions.key(read)];
    found.add(
        Anomaly.INCOMPATIBLE_ORDER,
        transactions.key(read),
        key ->
            "T1 read %s as %s and T2 read it as %s, but neither list is a prefix of the other"
                .formatted(
                    key,
                    TransactionText.seen(transactions, read),
                    TransactionText.seen(transactions, other)),
        transactions.transactionOf(read),
        transactions.transactionOf(other));
  }

  /**
   * Finds lists in which an element does not follow the one that its transaction appended before.
   */
  static void findReorderedAppends(
      Transactions transactions, ListOrders orders, AnomalyCollector found) {
    VersionTable versions = transactions.versions;
    for (int key = 0; key < versions.keys(); key++) {
      int[] order = orders.order(key);
      for (int i = 0; i < order.length && !orders.isDoubtful(key); i++) {
        int earlier = versions.isCommitted(order[i]) ? appendBefore(transactions, order[i]) : -1;
        if (earlier >= 0 && (i == 0 || order[i - 1] != earlier)) {
          reordered(transactions, earlier, order[i], i, found);
          return; // Finding the reader takes a pass over the history, so one example must do.
        }
      }
    }
  }

  /** Returns the element that the writer of {@code version} appended just before it, or -1. */
  private static int appendBefore(Transactions transactions, int version) {
    int write = transactions.versions.write(version);
    for (int op = write - 1; op >= transactions.first(transactions.writer(version)); op--) {
      if (transactions.isWrite(op) && transactions.key(op) == transactions.key(write)) {
        return transactions.value(op);
      }
    }
    return -1;
  }

  private static void reordered(
      Transactions transactions, int earlier, int version, int index, AnomalyCollector found) {
    VersionTable versions = transactions.versions;
    int read =
        IntStream.range(0, transactions.operations())
            .filter(op -> transactions.key(op) == versions.keyOf(version))
            .filter(op -> transactions.isRead(op) && transactions.length(op) > index)
            .findFirst()
            .orElseThrow();
    int reader = transactions.transactionOf(read);
    int writer = transactions.writer(version);
    found.add(
        Anomaly.INCOMPATIBLE_ORDER,
        versions.keyOf(version),
        key ->
            "T1 read %s as %s, but %s appended %s directly after %s"
                .formatted(
                    key,
                    TransactionText.seen(transactions, read),
                    reader == writer ? "T1" : "T2",
                    versions.text(version),
                    versions.text(earlier)),
        IntStream.of(reader, writer).distinct().boxed().toArray(Integer[]::new));
  }

  private void dirtyUpdates(int key) {
    int aborted = -1;
    for (int version : orders.order(key)) {
      if (versions.isAborted(version)) {
        aborted = version;
      } else if (aborted >= 0
          && versions.isCommitted(version)
          && transactions.get(transactions.writer(version)).isOk()) {
        int under = aborted;
        found.add(
            Anomaly.DIRTY_UPDATE,
            key,
            name ->
                "T2 appended %s to %s on top of %s, which T1 had appended, but T1 failed"
                    .formatted(versions.text(version), name, versions.text(under)),
            transactions.writer(under),
            transactions.writer(version));
        aborted = -1;
      }
    }
  }
}
