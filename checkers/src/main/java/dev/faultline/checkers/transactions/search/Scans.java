package dev.faultline.checkers.transactions.search;

import java.util.BitSet;

/**
 * Identifies the micro-operations that belong to range and predicate reads. Such a scan is stored
 * as one micro-operation, followed by a read of each key that it covers.
 *
 * @param reads the reads that belong to a scan
 * @param omitted those of them whose key the scan did not return
 * @param allowsPhantoms whether any committed version may explain an omitted key, however old
 */
public record Scans(BitSet reads, BitSet omitted, boolean allowsPhantoms) {
  /** Returns the description of a history without scans. */
  public static Scans none() {
    return new Scans(new BitSet(), new BitSet(), false);
  }

  /** Returns the scan of {@code operation}, or else itself. The reads of a scan have no order. */
  public int statement(int operation) {
    return reads.previousClearBit(operation);
  }

  /** Returns whether the read {@code operation} causes no anti-dependencies. */
  public boolean mayBeStale(int operation) {
    return allowsPhantoms && omitted.get(operation);
  }
}
