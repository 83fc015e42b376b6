package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.HashMap;
import java.util.Map;

/**
 * The revision at which each version was written, if the system reported it.
 *
 * <p>As in etcd, revisions number the writing transactions, so all writes of a transaction share
 * one revision. A revision reported for one of its versions therefore applies to the others, unless
 * the system was observed to give a transaction several revisions.
 */
final class Revisions {

  /** Denotes a revision that the system did not report. */
  static final long UNKNOWN = 0;

  /** Denotes that the writes of one transaction have different revisions. */
  private static final long CONFLICTING = -1;

  private final Transactions transactions;
  private final VersionTable versions;
  private final long[] revisionByVersion;

  /** For each version, the first transaction that reported its revision. */
  private final int[] reporters;

  private boolean oneRevisionPerTransaction = true;

  private Revisions(Transactions transactions, int versionCount) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.revisionByVersion = new long[versionCount];
    this.reporters = new int[versionCount];
  }

  /** Returns an instance in which all revisions are unknown. */
  static Revisions none(Transactions transactions) {
    return new Revisions(transactions, 0);
  }

  /**
   * Determines the revision of each version. Reports an anomaly if a version has two revisions, or
   * two transactions share one.
   */
  static Revisions of(Transactions transactions, AnomalyCollector anomalies) {
    boolean hasRevisions = transactions.hasRevisions();
    Revisions revisions =
        new Revisions(transactions, hasRevisions ? transactions.versions.versionCount() : 0);
    if (hasRevisions) {
      revisions.collectReportedRevisions(anomalies);
      for (int t = 0; t < transactions.count() && revisions.oneRevisionPerTransaction; t++) {
        revisions.oneRevisionPerTransaction = revisions.ofTransaction(t) != CONFLICTING;
      }
      for (int t = 0; t < transactions.count() && revisions.oneRevisionPerTransaction; t++) {
        revisions.assignToWrites(t, revisions.ofTransaction(t));
      }
      revisions.findDuplicates(anomalies);
    }
    return revisions;
  }

  /** Returns the revision at which {@code version} was written, or {@code UNKNOWN}. */
  long of(int version) {
    return revisionByVersion.length == 0 ? UNKNOWN : revisionByVersion[version];
  }

  boolean isEmpty() {
    return revisionByVersion.length == 0;
  }

  private void collectReportedRevisions(AnomalyCollector anomalies) {
    for (int op = 0; op < transactions.operationCount(); op++) {
      if (transactions.revision(op) > UNKNOWN && isUniqueFinalVersion(transactions.value(op))) {
        recordRevisionOf(op, anomalies);
      }
    }
  }

  private boolean isUniqueFinalVersion(int version) {
    return !versions.isInitial(version)
        && !versions.isAmbiguous(version)
        && !versions.isIntermediate(version);
  }

  private void recordRevisionOf(int op, AnomalyCollector anomalies) {
    int t = transactions.transactionOf(op);
    int version = transactions.value(op);
    long revision = transactions.revision(op);
    long known = revisionByVersion[version];
    if (known == UNKNOWN) {
      revisionByVersion[version] = revision;
      reporters[version] = t;
    } else if (known != revision) {
      anomalies.add(
          Anomaly.CYCLIC_VERSIONS,
          transactions.key(op),
          key ->
              "value %s of %s has two mod revisions: T1 saw %s and T2 saw %s"
                  .formatted(versions.text(version), key, known, revision),
          reporters[version],
          t);
    }
  }

  /**
   * A revision number, paired with its key if revisions are numbered per key rather than globally.
   */
  private record KeyRevision(int key, long revision) {}

  /**
   * Reports revisions at which two transactions wrote. This happens when a database loses
   * acknowledged writes and resumes numbering from its recovered state.
   */
  private void findDuplicates(AnomalyCollector anomalies) {
    Map<KeyRevision, Integer> versionsByRevision = new HashMap<>();
    for (int version = 0; version < revisionByVersion.length; version++) {
      if (revisionByVersion[version] != UNKNOWN && versions.isCommitted(version)) {
        int key = oneRevisionPerTransaction ? 0 : versions.keyOf(version);
        Integer other =
            versionsByRevision.putIfAbsent(
                new KeyRevision(key, revisionByVersion[version]), version);
        if (other != null && transactions.writer(other) != transactions.writer(version)) {
          reportDuplicate(other, version, anomalies);
        }
      }
    }
  }

  private void reportDuplicate(int firstVersion, int secondVersion, AnomalyCollector anomalies) {
    anomalies.add(
        Anomaly.CYCLIC_VERSIONS,
        versions.keyOf(secondVersion),
        key ->
            "two transactions share mod revision %s: T1 wrote %s to %s and T2 wrote %s to %s"
                .formatted(
                    revisionByVersion[firstVersion],
                    versions.text(firstVersion),
                    versions.keyName(versions.keyOf(firstVersion)),
                    versions.text(secondVersion),
                    key),
        transactions.writer(firstVersion),
        transactions.writer(secondVersion));
  }

  /**
   * Returns the common revision of the final writes of {@code t}: {@code UNKNOWN} if none is known,
   * or {@code CONFLICTING} if they differ.
   */
  private long ofTransaction(int t) {
    long common = UNKNOWN;
    for (int op = transactions.firstOperation(t); op < transactions.endOperation(t); op++) {
      if (writesUniqueFinalVersion(op)) {
        long revision = revisionByVersion[transactions.value(op)];
        if (revision != UNKNOWN && common != UNKNOWN && revision != common) {
          return CONFLICTING;
        }
        common = revision == UNKNOWN ? common : revision;
      }
    }
    return common;
  }

  private void assignToWrites(int transaction, long revision) {
    for (int op = transactions.firstOperation(transaction);
        op < transactions.endOperation(transaction);
        op++) {
      if (writesUniqueFinalVersion(op)) {
        revisionByVersion[transactions.value(op)] = revision;
      }
    }
  }

  private boolean writesUniqueFinalVersion(int op) {
    // The revision of a retried value belongs to the attempt that did not fail.
    return transactions.isWrite(op)
        && isUniqueFinalVersion(transactions.value(op))
        && versions.writeOf(transactions.value(op)) == op;
  }
}
