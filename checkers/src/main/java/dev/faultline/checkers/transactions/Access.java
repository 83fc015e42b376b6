package dev.faultline.checkers.transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The external read and write of one transaction on one register. A list is treated as a register
 * that holds its last element.
 *
 * @param read the version that the transaction read before any write of its own, or {@link #NONE}
 * @param written the last version that it wrote, or {@link #NONE}
 */
record Access(int transaction, int read, int written) {

  /** Denotes the absence of a version. */
  static final int NONE = -1;

  /** Returns the accesses to each key in transaction order, omitting failed transactions. */
  static List<List<Access>> byKey(Transactions transactions) {
    List<List<Access>> all =
        Stream.<List<Access>>generate(ArrayList::new)
            .limit(transactions.versions.keyCount())
            .toList();
    for (int op = 0; op < transactions.operationCount(); op++) {
      int t = transactions.transactionOf(op);
      if (!transactions.get(t).isFailed() && transactions.isFirstAccess(op)) {
        all.get(transactions.key(op)).add(of(t, op, transactions));
      }
    }
    return all;
  }

  private static Access of(
      int transactionIndex, int firstMicroOperation, Transactions transactions) {
    int read =
        transactions.isRead(firstMicroOperation)
            ? transactions.versionRead(firstMicroOperation)
            : NONE;
    int written = NONE;
    for (int op = firstMicroOperation; op < transactions.endOperation(transactionIndex); op++) {
      if (transactions.isWrite(op)
          && transactions.key(op) == transactions.key(firstMicroOperation)) {
        written = transactions.value(op);
      }
    }
    return new Access(
        transactionIndex,
        unlessAmbiguous(read, transactions.versions),
        unlessAmbiguous(written, transactions.versions));
  }

  /** Maps a version that was written more than once to {@code NONE}, because it is ambiguous. */
  private static int unlessAmbiguous(int version, VersionTable versions) {
    return version == NONE || versions.isAmbiguous(version) ? NONE : version;
  }

  /** Returns whether neither a version read nor a version written is known. */
  boolean isUnknown() {
    return read == NONE && written == NONE;
  }

  int writtenOrElseReadVersion() {
    return written == NONE ? read : written;
  }
}
