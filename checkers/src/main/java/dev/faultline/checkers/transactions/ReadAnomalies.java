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
  private final AnomalyCollector found;

  /**
   * For each key, the index of the first aborted element in its trunk. {@code firstGarbage} holds
   * the same for garbage elements.
   */
  private final int[] firstAborted;

  private final int[] firstGarbage;

  ReadAnomalies(Transactions transactions, AnomalyCollector found) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.found = found;
    firstAborted = firstInTrunks(versions::isAborted);
    firstGarbage = firstInTrunks(this::isGarbage);
  }

  private int[] firstInTrunks(IntPredicate what) {
    ListStore lists = transactions.lists;
    return IntStream.range(0, versions.keys())
        .mapToObj(key -> lists.get(lists.trunk(key)))
        .mapToInt(trunk -> first(trunk.size(), place -> what.test(trunk.get(place))))
        .toArray();
  }

  private static int first(int length, IntPredicate what) {
    int place = 0;
    while (place < length && !what.test(place)) {
      place++;
    }
    return place;
  }

  /**
   * Finds aborted, garbage and intermediate reads, internal inconsistencies and future reads. For
   * {@code excluded} keys, checks only the last two, which involve a single transaction.
   */
  void find(IntPredicate excluded) {
    transactions.forEachRead(read -> {
      int t = transactions.transactionOf(read);
      if (!excluded.test(transactions.key(read))) {
        aborted(t, read);
        garbage(t, read);
        intermediate(t, read);
      }
      if (transactions.duplicateRows.get(read)) {
        found.add(
            Anomaly.INTERNAL,
            "Duplicate row",
            transactions.key(read),
            key -> "one scan of T1 returned " + key + " twice",
            t);
      } else if (contradictsPast(t, read)) {
        boolean isChanged = isWritten(transactions.first(t), read, read);
        found.add(
            Anomaly.INTERNAL,
            isChanged ? null : CommonName.NON_REPEATABLE_READ,
            transactions.key(read),
            key ->
                "T1 read %s as %s, which contradicts its own earlier reads%s"
                    .formatted(
                        key,
                        TransactionText.seen(transactions, read),
                        isChanged ? did(" and appends", " and writes") : ""),
            t);
      }
      future(t, read);
    });
    for (int op = 0; op < transactions.operations(); op++) {
      if (transactions.isOpen(op)) {
        transactions.openReads().check(op, found);
      }
    }
    transactions.scans.reads().stream().filter(transactions::isRead).forEach(this::unmatchedRow);
  }

  private void unmatchedRow(int read) {
    Selection selection = Objects.requireNonNull(transactions.selection(read));
    int version = transactions.value(read);
    if (!selection.matches(versions.values.decode(versions.code(version)))) {
      found.add(
          Anomaly.GARBAGE_READ,
          transactions.key(read),
          key ->
              "T1's scan of %s returned %s=%s, which does not match"
                  .formatted(selection.text(), key, versions.text(version)),
          transactions.transactionOf(read));
    }
  }

  private String did(String toLists, String toRegisters) {
    return transactions.workload == Workload.APPEND ? toLists : toRegisters;
  }

  private void aborted(int t, int read) {
    int aborted = first(read, firstAborted, versions::isAborted);
    if (aborted < transactions.length(read)) {
      int version = transactions.seen(read, aborted);
      found.add(
          Anomaly.G1A,
          transactions.key(read),
          key ->
              "T1 saw T2's %s of %s to %s, but T2 failed"
                  .formatted(did("append", "write"), versions.text(version), key),
          t,
          transactions.writer(version));
    }
  }

  private void garbage(int t, int read) {
    int garbage = first(read, firstGarbage, this::isGarbage);
    if (garbage < transactions.length(read) && !transactions.problems.mayLackWrites()) {
      int version = transactions.seen(read, garbage);
      found.add(
          Anomaly.GARBAGE_READ,
          transactions.key(read),
          key ->
              "T1 saw %s in %s, but no transaction %s it"
                  .formatted(versions.text(version), key, did("appended", "wrote")),
          t);
    }
  }

  /**
   * Returns whether {@code version} was neither written by a transaction nor present before the
   * history began.
   */
  private boolean isGarbage(int version) {
    return versions.isGarbage(version) && !versions.wasHeldBefore(version);
  }

  private int first(int read, int[] inTrunk, IntPredicate what) {
    return transactions.isAlongTrunk(read)
        ? inTrunk[transactions.key(read)]
        : first(transactions.length(read), place -> what.test(transactions.seen(read, place)));
  }

  private void intermediate(int t, int read) {
    int last = transactions.seen(read);
    if (versions.isIntermediate(last)
        && versions.isCommitted(last)
        && transactions.writer(last) != t) {
      found.add(
          Anomaly.G1B,
          transactions.key(read),
          key ->
              "T1 read an intermediate state of %s, between T2's %s of %s and T2's next change to that key"
                  .formatted(key, did("append", "write"), versions.text(last)),
          t,
          transactions.writer(last));
    }
  }

  /**
   * Returns whether {@code read} contradicts its transaction's previous read of the key, if any, or
   * its writes since then.
   */
  private boolean contradictsPast(int t, int read) {
    int expected = transactions.length(read);
    for (int op = read - 1; op >= transactions.first(t); op--) {
      if (transactions.key(op) != transactions.key(read) || transactions.isOmitted(op)) {
        continue;
      }
      if (transactions.workload == Workload.WR) {
        return transactions.value(op) != transactions.value(read);
      }
      if (transactions.isWrite(op)) {
        expected--;
        if (expected < 0 || transactions.seen(read, expected) != transactions.value(op)) {
          return true;
        }
      } else if (transactions.isRead(op)) {
        return transactions.length(op) != expected || !agree(op, read, expected);
      }
    }
    return false;
  }

  private boolean agree(int one, int other, int length) {
    if (transactions.value(one) == transactions.value(other)) {
      return true; // Both are prefixes of the same stored list.
    }
    for (int i = 0; i < length; i++) {
      if (transactions.seen(one, i) != transactions.seen(other, i)) {
        return false;
      }
    }
    return true;
  }

  private void future(int t, int read) {
    for (int op = read + 1; op < transactions.end(t); op++) {
      if (transactions.isWrite(op)
          && transactions.key(op) == transactions.key(read)
          && !versions.isAmbiguous(transactions.value(op))
          && contains(read, transactions.value(op))) {
        int written = transactions.value(op);
        found.add(
            Anomaly.FUTURE_READ,
            transactions.key(read),
            key ->
                "T1 saw %s in %s before T1 itself %s it"
                    .formatted(versions.text(written), key, did("appended", "wrote")),
            t);
      }
    }
  }

  private boolean contains(int read, int version) {
    for (int i = transactions.length(read) - 1; i >= 0; i--) {
      if (transactions.seen(read, i) == version) {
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
    int[] firstUpdater = new int[versions.count()];
    Arrays.fill(firstUpdater, NONE);
    transactions.forEachRead(read -> {
      int t = transactions.transactionOf(read);
      int seen = transactions.seen(read);
      if (!transactions.isFirst(read)
          || !isWritten(read + 1, transactions.end(t), read)
          || versions.isAmbiguous(seen)) {
        return;
      }
      int other = firstUpdater[seen];
      if (other == NONE) {
        firstUpdater[seen] = t;
      } else {
        found.add(
            Anomaly.LOST_UPDATE,
            transactions.key(read),
            key ->
                "T1 and T2 both read %s as %s, and each then wrote it without seeing the other's write"
                    .formatted(key, state(seen)),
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
  void findUnrepeatableReads() {
    transactions.forEachRead(read -> {
      int t = transactions.transactionOf(read);
      int before = read - 1;
      while (before >= transactions.first(t)
          && !(transactions.isRead(before) && transactions.key(before) == transactions.key(read))) {
        before--;
      }
      if (before < transactions.first(t)) {
        return;
      }
      int first = transactions.seen(before);
      int second = transactions.seen(read);
      if (isOfAnother(first, t)
          && isOfAnother(second, t)
          && writerOrNone(first) != writerOrNone(second)) {
        found.add(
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
  private boolean isOfAnother(int version, int t) {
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
  private String state(int seen) {
    return transactions.workload == Workload.WR
        ? versions.text(seen)
        : versions.isInitial(seen) ? "[]" : "a list that ends in " + versions.text(seen);
  }
}
