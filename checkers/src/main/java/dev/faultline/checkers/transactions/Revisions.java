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

  private final Transactions transactions;
  private final VersionTable versions;
  private final long[] revisions;

  /** For each version, the first transaction that reported its revision. */
  private final int[] reporters;

  private boolean oneEach = true;

  private Revisions(Transactions transactions, int count) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.revisions = new long[count];
    this.reporters = new int[count];
  }

  /** Returns an instance in which all revisions are unknown. */
  static Revisions none(Transactions transactions) {
    return new Revisions(transactions, 0);
  }

  /**
   * Determines the revision of each version. Reports an anomaly if a version has two revisions, or
   * two transactions share one.
   */
  static Revisions of(Transactions transactions, AnomalyCollector found) {
    boolean hasRevisions = transactions.hasRevisions();
    Revisions revisions =
        new Revisions(transactions, hasRevisions ? transactions.versions.count() : 0);
    if (hasRevisions) {
      revisions.collect(found);
      for (int t = 0; t < transactions.count() && revisions.oneEach; t++) {
        revisions.oneEach = revisions.ofTransaction(t) >= UNKNOWN;
      }
      for (int t = 0; t < transactions.count() && revisions.oneEach; t++) {
        revisions.spread(t, revisions.ofTransaction(t));
      }
      revisions.findShared(found);
    }
    return revisions;
  }

  long of(int version) {
    return revisions.length == 0 ? UNKNOWN : revisions[version];
  }

  boolean isEmpty() {
    return revisions.length == 0;
  }

  private void collect(AnomalyCollector found) {
    for (int op = 0; op < transactions.operations(); op++) {
      if (transactions.revision(op) > UNKNOWN && isPlain(transactions.value(op))) {
        recordRevisionOf(op, found);
      }
    }
  }

  private boolean isPlain(int version) {
    return !versions.isInitial(version)
        && !versions.isAmbiguous(version)
        && !versions.isIntermediate(version);
  }

  private void recordRevisionOf(int op, AnomalyCollector found) {
    int t = transactions.transactionOf(op);
    int version = transactions.value(op);
    long revision = transactions.revision(op);
    long known = revisions[version];
    if (known == UNKNOWN) {
      revisions[version] = revision;
      reporters[version] = t;
    } else if (known != revision) {
      found.add(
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
  private record Claim(int key, long revision) {}

  /**
   * Reports revisions at which two transactions wrote. This happens when a database loses
   * acknowledged writes and resumes numbering from its recovered state.
   */
  private void findShared(AnomalyCollector found) {
    Map<Claim, Integer> claims = new HashMap<>();
    for (int version = 0; version < revisions.length; version++) {
      if (revisions[version] != UNKNOWN && versions.isCommitted(version)) {
        int key = oneEach ? 0 : versions.keyOf(version);
        Integer other = claims.putIfAbsent(new Claim(key, revisions[version]), version);
        if (other != null && transactions.writer(other) != transactions.writer(version)) {
          shared(other, version, found);
        }
      }
    }
  }

  private void shared(int one, int other, AnomalyCollector found) {
    found.add(
        Anomaly.CYCLIC_VERSIONS,
        versions.keyOf(other),
        key ->
            "two transactions share mod revision %s: T1 wrote %s to %s and T2 wrote %s to %s"
                .formatted(
                    revisions[one],
                    versions.text(one),
                    versions.keyName(versions.keyOf(one)),
                    versions.text(other),
                    key),
        transactions.writer(one),
        transactions.writer(other));
  }

  /**
   * Returns the common revision of the final writes of {@code t}: {@code UNKNOWN} if none is known,
   * or a negative value if they differ.
   */
  private long ofTransaction(int t) {
    long only = UNKNOWN;
    for (int op = transactions.first(t); op < transactions.end(t); op++) {
      if (isLeftBehind(op)) {
        long revision = revisions[transactions.value(op)];
        if (revision != UNKNOWN && only != UNKNOWN && revision != only) {
          return UNKNOWN - 1;
        }
        only = revision == UNKNOWN ? only : revision;
      }
    }
    return only;
  }

  private void spread(int t, long revision) {
    for (int op = transactions.first(t); op < transactions.end(t); op++) {
      if (isLeftBehind(op)) {
        revisions[transactions.value(op)] = revision;
      }
    }
  }

  private boolean isLeftBehind(int op) {
    // The revision of a retried value belongs to the attempt that did not fail.
    return transactions.isWrite(op)
        && isPlain(transactions.value(op))
        && versions.write(transactions.value(op)) == op;
  }
}
