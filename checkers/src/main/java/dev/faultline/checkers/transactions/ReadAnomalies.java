package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Finds the anomalies that are visible in reads without a dependency graph. It compares each
 * version read with its writer and with the reading transaction's own operations.
 */
final class ReadAnomalies {

  /** Denotes the absence of a transaction. */
  private static final int NONE = -1;

  private final Transactions transactions;
  private final VersionTable versions;
  private final AnomalyCollector anomalies;

  /**
   * For each key, the index of the first aborted element in its trunk. {@code firstGarbage} holds
   * the same for garbage elements.
   */
  private final int[] firstAborted;

  private final int[] firstGarbage;

  private boolean allowsChangedReads;

  ReadAnomalies(Transactions transactions, AnomalyCollector anomalies) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.anomalies = anomalies;
    firstAborted = firstMatchingListIndexByKey(versions::isAborted);
    firstGarbage = firstMatchingListIndexByKey(this::isGarbage);
  }

  private int[] firstMatchingListIndexByKey(IntPredicate predicate) {
    ListStore lists = transactions.lists;
    return IntStream.range(0, versions.keyCount())
        .mapToObj(key -> lists.get(lists.trunkIndex(key)))
        .mapToInt(trunk -> firstIndex(trunk.size(), index -> predicate.test(trunk.get(index))))
        .toArray();
  }

  private static int firstIndex(int length, IntPredicate predicate) {
    int index = 0;
    while (index < length && !predicate.test(index)) {
      index++;
    }
    return index;
  }

  /**
   * Finds aborted, garbage and intermediate reads, internal inconsistencies and future reads. For
   * {@code excluded} keys, checks only the last two, which involve a single transaction.
   */
  void find(IntPredicate excluded) {
    transactions.forEachRead(read -> {
      int t = transactions.transactionOf(read);
      if (!excluded.test(transactions.key(read)) && !readsFinalCommittedRegisterWrite(read)) {
        checkAbortedRead(t, read);
        checkGarbageRead(t, read);
        checkIntermediateRead(t, read);
      }
      if (transactions.duplicateRows.get(read)) {
        anomalies.add(
            Anomaly.INTERNAL,
            "Duplicate row",
            transactions.key(read),
            key -> "one scan of T1 returned " + key + " twice",
            t);
      } else if (transactions.sharesKey(read)
          && (allowsChangedReads ? missesOwnWrite(read) : contradictsEarlierOperations(t, read))) {
        boolean isChanged = isWritten(transactions.firstOperation(t), read, read);
        anomalies.add(
            Anomaly.INTERNAL,
            isChanged ? null : CommonName.NON_REPEATABLE_READ,
            transactions.key(read),
            key ->
                "T1 read %s as %s, which contradicts its own earlier reads%s"
                    .formatted(
                        key,
                        TransactionText.readResult(transactions, read),
                        isChanged ? byWorkload(" and appends", " and writes") : ""),
            t);
      }
      if (transactions.sharesKey(read)) {
        checkFutureRead(t, read);
      }
    });
    for (int op = 0; op < transactions.operationCount(); op++) {
      if (transactions.isAmbiguousRead(op)) {
        transactions.ambiguousReads().check(op, anomalies);
      }
    }
    transactions.scans.reads().stream()
        .filter(transactions::isRead)
        .forEach(this::checkRowMatchesScanPredicate);
  }

  /**
   * Returns whether some read misses a write of its own transaction. If so, only such reads are
   * reported as internal anomalies.
   */
  boolean restrictToMissedOwnWrites() {
    allowsChangedReads =
        IntStream.range(0, transactions.operationCount())
            .filter(transactions::sharesKey)
            .anyMatch(op ->
                (transactions.isRead(op) || transactions.isOmittedByScan(op))
                    && missesOwnWrite(op));
    return allowsChangedReads;
  }

  private boolean missesOwnWrite(int read) {
    int length = transactions.length(read);
    for (int op = read - 1;
        op >= transactions.firstOperation(transactions.transactionOf(read));
        op--) {
      if (transactions.isWrite(op) && transactions.key(op) == transactions.key(read)) {
        if (transactions.workload == Workload.WR) {
          return !transactions.explains(transactions.value(op), read);
        }
        if (--length < 0 || transactions.versionRead(read, length) != transactions.value(op)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean readsFinalCommittedRegisterWrite(int read) {
    int version = transactions.value(read);
    return transactions.workload == Workload.WR
        && versions.isCommitted(version)
        && !versions.isIntermediate(version);
  }

  private void checkRowMatchesScanPredicate(int read) {
    Selection selection = Objects.requireNonNull(transactions.selection(read));
    int version = transactions.value(read);
    if (!selection.matches(versions.values.decode(versions.code(version)))) {
      anomalies.add(
          Anomaly.GARBAGE_READ,
          transactions.key(read),
          key ->
              "T1's scan of %s returned %s=%s, which does not match"
                  .formatted(selection.text(), key, versions.text(version)),
          transactions.transactionOf(read));
    }
  }

  private String byWorkload(String forLists, String forRegisters) {
    return transactions.workload == Workload.APPEND ? forLists : forRegisters;
  }

  private void checkAbortedRead(int readingTransaction, int read) {
    int aborted = firstIndex(read, firstAborted, versions::isAborted);
    if (aborted < transactions.length(read)) {
      int version = transactions.versionRead(read, aborted);
      anomalies.add(
          Anomaly.G1A,
          transactions.key(read),
          key ->
              "T1 saw T2's %s of %s to %s, but T2 failed"
                  .formatted(byWorkload("append", "write"), versions.text(version), key),
          readingTransaction,
          transactions.writer(version));
    }
  }

  private void checkGarbageRead(int readingTransaction, int read) {
    int garbage = firstIndex(read, firstGarbage, this::isGarbage);
    if (garbage < transactions.length(read) && !transactions.problems.mayLackWrites()) {
      int version = transactions.versionRead(read, garbage);
      anomalies.add(
          Anomaly.GARBAGE_READ,
          transactions.key(read),
          key ->
              "T1 saw %s in %s, but no transaction %s it"
                  .formatted(versions.text(version), key, byWorkload("appended", "wrote")),
          readingTransaction);
    }
  }

  /**
   * Returns whether {@code version} was neither written by a transaction nor present before the
   * history began.
   */
  private boolean isGarbage(int version) {
    return versions.isGarbage(version) && !versions.isPreloaded(version);
  }

  /**
   * Returns the index of the first matching version that {@code read} returned, or at least its
   * length if none matches.
   */
  private int firstIndex(int read, int[] firstMatchInTrunkByKey, IntPredicate predicate) {
    return transactions.isTrunkPrefix(read)
        ? firstMatchInTrunkByKey[transactions.key(read)]
        : firstIndex(
            transactions.length(read),
            index -> predicate.test(transactions.versionRead(read, index)));
  }

  private void checkIntermediateRead(int readingTransaction, int read) {
    int last = transactions.versionRead(read);
    if (versions.isIntermediate(last)
        && versions.isCommitted(last)
        && transactions.writer(last) != readingTransaction) {
      anomalies.add(
          Anomaly.G1B,
          transactions.key(read),
          key ->
              "T1 read an intermediate state of %s, between T2's %s of %s and T2's next change to that key"
                  .formatted(key, byWorkload("append", "write"), versions.text(last)),
          readingTransaction,
          transactions.writer(last));
    }
  }

  /**
   * Returns whether {@code read} contradicts its transaction's previous read of the key, if any, or
   * its writes since then.
   */
  private boolean contradictsEarlierOperations(int t, int read) {
    int expected = transactions.length(read);
    for (int op = read - 1; op >= transactions.firstOperation(t); op--) {
      if (transactions.key(op) != transactions.key(read) || transactions.isOmittedByScan(op)) {
        continue;
      }
      if (transactions.workload == Workload.WR) {
        return transactions.value(op) != transactions.value(read);
      }
      if (transactions.isWrite(op)) {
        expected--;
        if (expected < 0 || transactions.versionRead(read, expected) != transactions.value(op)) {
          return true;
        }
      } else if (transactions.isRead(op)) {
        return transactions.length(op) != expected || !sharePrefix(op, read, expected);
      }
    }
    return false;
  }

  private boolean sharePrefix(int firstRead, int secondRead, int length) {
    if (transactions.value(firstRead) == transactions.value(secondRead)) {
      return true; // Both are prefixes of the same stored list.
    }
    for (int i = 0; i < length; i++) {
      if (transactions.versionRead(firstRead, i) != transactions.versionRead(secondRead, i)) {
        return false;
      }
    }
    return true;
  }

  private void checkFutureRead(int readingTransaction, int read) {
    for (int op = read + 1; op < transactions.endOperation(readingTransaction); op++) {
      if (transactions.isWrite(op)
          && transactions.key(op) == transactions.key(read)
          && !versions.isAmbiguous(transactions.value(op))
          && readReturnedVersion(read, transactions.value(op))) {
        int written = transactions.value(op);
        anomalies.add(
            Anomaly.FUTURE_READ,
            transactions.key(read),
            key ->
                "T1 saw %s in %s before T1 itself %s it"
                    .formatted(versions.text(written), key, byWorkload("appended", "wrote")),
            readingTransaction);
      }
    }
  }

  private boolean readReturnedVersion(int read, int version) {
    for (int i = transactions.length(read) - 1; i >= 0; i--) {
      if (transactions.versionRead(read, i) == version) {
        return true;
      }
    }
    return false;
  }

  /**
   * Finds lost updates: two committed transactions that read the same version of a key and then
   * both wrote the key. One of them cannot have observed the other's write.
   *
   * <p>A version that was written twice is skipped, because each transaction may have read a
   * different write of it.
   */
  void findLostUpdates() {
    int[] firstUpdater = new int[versions.versionCount()];
    Arrays.fill(firstUpdater, NONE);
    transactions.forEachReadOfSharedKey(read -> {
      int t = transactions.transactionOf(read);
      int seen = transactions.versionRead(read);
      if (!transactions.isFirstAccess(read)
          || !isWritten(read + 1, transactions.endOperation(t), read)
          || versions.isAmbiguous(seen)) {
        return;
      }
      int other = firstUpdater[seen];
      if (other == NONE) {
        firstUpdater[seen] = t;
      } else {
        anomalies.add(
            Anomaly.LOST_UPDATE,
            transactions.key(read),
            key ->
                "T1 and T2 both read %s as %s, and each then wrote it without seeing the other's write"
                    .formatted(key, describeVersion(seen)),
            other,
            t);
      }
    });
  }

  /**
   * Finds non-repeatable reads: a transaction read a register twice and observed two versions that
   * it did not write and that have different writers. In either version order, it both observed the
   * later version and read a state before that version, which is {@code G-single-item}.
   *
   * <p>If the version order is known, the dependency graph already contains this cycle.
   */
  void findNonRepeatableReads() {
    transactions.forEachReadOfSharedKey(read -> {
      int t = transactions.transactionOf(read);
      int before = read - 1;
      while (before >= transactions.firstOperation(t)
          && !(transactions.isRead(before) && transactions.key(before) == transactions.key(read))) {
        before--;
      }
      if (before < transactions.firstOperation(t)) {
        return;
      }
      int first = transactions.versionRead(before);
      int second = transactions.versionRead(read);
      if (isExternalVersion(first, t)
          && isExternalVersion(second, t)
          && writerOrNone(first) != writerOrNone(second)) {
        anomalies.add(
            Anomaly.G_SINGLE_ITEM,
            CommonName.NON_REPEATABLE_READ,
            transactions.key(read),
            key ->
                "T1 read %s as %s and later as %s, because another transaction changed it in between"
                    .formatted(key, versions.text(first), versions.text(second)),
            IntStream.of(t, writerOrNone(first), writerOrNone(second))
                .filter(each -> each != NONE)
                .boxed()
                .toArray(Integer[]::new));
      }
    });
  }

  /**
   * Returns whether {@code version} is the initial state or was installed by a transaction other
   * than {@code t}.
   */
  private boolean isExternalVersion(int version, int t) {
    return versions.isInitial(version)
        || (versions.isCommitted(version)
            && !versions.isIntermediate(version)
            && transactions.writer(version) != t);
  }

  private int writerOrNone(int version) {
    return versions.isInitial(version) ? NONE : transactions.writer(version);
  }

  /**
   * Returns whether a micro-operation from {@code first} (inclusive) to {@code end} (exclusive)
   * writes the key of {@code read}.
   */
  private boolean isWritten(int first, int end, int read) {
    return IntStream.range(first, end)
        .anyMatch(op -> transactions.isWrite(op) && transactions.key(op) == transactions.key(read));
  }

  /**
   * Describes the version that both transactions of a lost update read. For lists, only the last
   * elements are known to be equal.
   */
  private String describeVersion(int seen) {
    return transactions.workload == Workload.WR
        ? versions.text(seen)
        : versions.isInitial(seen) ? "[]" : "a list that ends in " + versions.text(seen);
  }
}
