package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.Dependencies.VersionOrder;
import dev.faultline.checkers.transactions.search.AmbiguousRead;
import dev.faultline.checkers.transactions.search.CommittedHistory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Extracts the input of the search from a history that is free of aborted, intermediate and garbage
 * reads.
 *
 * <p>An indeterminate transaction is committed if one of its writes was read. Otherwise it is left
 * out. That loses no solution, because an order that explains all reads still does so without a
 * transaction that no one observed. If an ambiguous read may have observed it, it is added last.
 * The search can leave it there, where it has no effect.
 */
final class CommittedTransactions {

  private static final int NONE = -1;

  private final Transactions transactions;
  private final VersionTable versions;
  private final boolean isListWorkload;
  private final CommittedHistory.Builder history;

  /** The number of each committed transaction in {@link #history}. */
  private final int[] committedIds;

  /** For each version of a committed transaction, the write of that transaction to its key. */
  private final int[] writes;

  /** The same by micro-operation, because several may write one version. */
  private final int[] writesByOperation;

  private CommittedTransactions(Transactions transactions) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.isListWorkload = transactions.workload == Workload.APPEND;
    this.history = new CommittedHistory.Builder(isListWorkload, versions.keyCount());
    this.committedIds = new int[transactions.count()];
    this.writes = new int[versions.versionCount()];
    Arrays.fill(writes, NONE);
    this.writesByOperation = new int[transactions.operationCount()];
    Arrays.fill(writesByOperation, NONE);
  }

  static CommittedHistory of(Transactions transactions, VersionOrder order) {
    return new CommittedTransactions(transactions).extract(order);
  }

  private CommittedHistory extract(VersionOrder order) {
    BitSet observed = transactionsWhoseWritesWereRead();
    for (int t = 0; t < transactions.count(); t++) {
      if (transactions.get(t).isOk() || observed.get(t)) {
        addTransactionAndWrites(t);
      }
    }
    IntArrayList ambiguous = new IntArrayList();
    for (int op = 0; op < transactions.operationCount(); op++) {
      if (transactions.isAmbiguousRead(op)) {
        if (transactions.ambiguousReads().ownSource(op) < 0) {
          ambiguous.add(op);
        }
      } else if (transactions.isRead(op)) {
        addRead(op);
      }
    }
    addAmbiguousReads(ambiguous.toArray());
    history.setScans(transactions.scans);
    if (order instanceof ListOrders listOrders) {
      for (int key = 0; key < versions.keyCount(); key++) {
        addWriteOrderOfList(key, listOrders);
      }
    } else {
      addRegisterOrders(order);
    }
    return history.build();
  }

  private void addAmbiguousReads(int[] reads) {
    Map<AmbiguousReads.Result, List<Integer>> sourcesByResult = new HashMap<>();
    for (int read : reads) {
      List<Integer> sources =
          sourcesByResult.computeIfAbsent(
              transactions.ambiguousReads().result(read), _ -> addSources(read));
      history.addAmbiguousRead(
          new AmbiguousRead(
              committedIds[transactions.transactionOf(read)],
              transactions.key(read),
              read,
              sources));
    }
  }

  /**
   * Returns the writes that explain the ambiguous {@code read}, and adds their transactions if
   * necessary.
   */
  private List<Integer> addSources(int read) {
    List<Integer> sources = new ArrayList<>();
    for (int op : transactions.ambiguousReads().sources(read).installed()) {
      if (op != AmbiguousReads.INITIAL && writesByOperation[op] == NONE) {
        addTransactionAndWrites(transactions.transactionOf(op));
      }
      sources.add(op == AmbiguousReads.INITIAL ? transactions.key(read) : writesByOperation[op]);
    }
    Collections.sort(sources);
    return sources;
  }

  private BitSet transactionsWhoseWritesWereRead() {
    BitSet observed = new BitSet();
    for (int op = 0; !isListWorkload && op < transactions.operationCount(); op++) {
      if (transactions.isRead(op) && versions.isCommitted(transactions.value(op))) {
        observed.set(transactions.writer(transactions.value(op)));
      }
    }
    for (int key = 0; isListWorkload && key < versions.keyCount(); key++) {
      IntArrayList trunk = transactions.lists.get(transactions.lists.trunkIndex(key));
      for (int i = 0; i < trunk.size(); i++) {
        if (versions.isCommitted(trunk.get(i))) {
          observed.set(transactions.writer(trunk.get(i)));
        }
      }
    }
    return observed;
  }

  private void addTransactionAndWrites(int transactionIndex) {
    Transaction transaction = transactions.get(transactionIndex);
    committedIds[transactionIndex] =
        history.addTransaction(
            transactionIndex,
            transaction.process(),
            transaction.invocation(),
            transaction.isOk() ? transaction.completion() : CommittedHistory.NEVER);
    // The writes by key and, within a key, the last one first.
    long[] sorted =
        new long
            [transactions.endOperation(transactionIndex)
                - transactions.firstOperation(transactionIndex)];
    int count = 0;
    for (int op = transactions.firstOperation(transactionIndex);
        op < transactions.endOperation(transactionIndex);
        op++) {
      if (transactions.isWrite(op)) {
        sorted[count++] = (long) transactions.key(op) << Integer.SIZE | (Integer.MAX_VALUE - op);
      }
    }
    Arrays.sort(sorted, 0, count);
    int key = NONE;
    int write = NONE;
    for (int i = 0; i < count; i++) {
      int op = Integer.MAX_VALUE - (int) sorted[i];
      if (transactions.key(op) != key) {
        key = transactions.key(op);
        write = history.addWrite(key, op);
      }
      writes[transactions.value(op)] = write;
      writesByOperation[op] = write;
    }
  }

  /** Adds {@code read} without its own transaction's writes, unless nothing else remains. */
  private void addRead(int read) {
    int t = transactions.transactionOf(read);
    int length = transactions.length(read);
    while (length > 0 && isWrittenBy(t, transactions.versionRead(read, length - 1))) {
      length--;
    }
    if (length == 0 && (isListWorkload || transactions.length(read) == 0)) {
      history.addRead(committedIds[t], transactions.key(read), read);
    } else if (length > 0) {
      history.addRead(committedIds[t], writeOf(transactions.versionRead(read, length - 1)), read);
    }
  }

  private boolean isWrittenBy(int transactionIndex, int version) {
    return !versions.isGarbage(version) && transactions.writer(version) == transactionIndex;
  }

  /** Returns the write of {@code version}, or {@link #NONE} if its transaction did not commit. */
  private int writeOf(int version) {
    return versions.isInitial(version) || versions.isPreloaded(version)
        ? versions.keyOf(version)
        : writes[version];
  }

  private void addWriteOrderOfList(int key, ListOrders order) {
    int last = key;
    for (int version : order.observedVersionOrder(key)) {
      if (writeOf(version) != last) {
        history.addOrder(last, writeOf(version));
        last = writeOf(version);
      }
    }
    for (int version : order.unobserved(key)) {
      if (!versions.isIntermediate(version) && writes[version] != NONE && writes[version] != last) {
        history.addOrder(last, writes[version]);
      }
    }
  }

  /** Adds the order that is known from revisions and from guarantees that the user declared. */
  private void addRegisterOrders(VersionOrder order) {
    for (int version = 0; version < writes.length; version++) {
      boolean isInstalled = versions.isInitial(version) || order.isInstalled(version);
      if (isInstalled && writeOf(version) != NONE) {
        for (int later : order.next(version)) {
          if (writes[later] != NONE) {
            history.addOrder(writeOf(version), writes[later]);
          }
        }
      }
    }
  }
}
