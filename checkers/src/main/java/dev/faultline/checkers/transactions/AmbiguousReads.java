package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes that can explain each {@linkplain Transactions#isAmbiguousRead ambiguous read},
 * and reports the reads that none can. Writes are given as micro-operations.
 */
final class AmbiguousReads {
  /** Stands for the initial state among writes. */
  static final int INITIAL = -1;

  /** What a read reveals about a key: its version, or a condition that its value does not meet. */
  record Result(int key, int version, @Nullable Selection unmatchedPredicate) {}

  /**
   * The writes that explain a result.
   *
   * @param installed those that other transactions may observe, including {@link #INITIAL}
   * @param dirty those that failed, or that their own transaction overwrote
   */
  record Sources(List<Integer> installed, List<Integer> dirty) {}

  private final Transactions transactions;
  private final List<IntArrayList> writesByKey;
  private final BitSet overwrittenByOwnTransaction = new BitSet();
  private final Map<Result, Sources> sources = new HashMap<>();

  /**
   * For each micro-operation, the previous write of its transaction to its key, or a negative
   * number.
   */
  private final int[] previousWrite;

  AmbiguousReads(Transactions transactions) {
    this.transactions = transactions;
    writesByKey =
        Stream.generate(IntArrayList::new).limit(transactions.versions.keyCount()).toList();
    previousWrite = new int[transactions.operationCount()];
    for (int op = 0; op < previousWrite.length; op++) {
      IntArrayList writes = writesByKey.get(transactions.key(op));
      previousWrite[op] =
          !writes.isEmpty() && isSameTransaction(writes.get(writes.size() - 1), op)
              ? writes.get(writes.size() - 1)
              : -1;
      if (transactions.isWrite(op)) {
        if (previousWrite[op] >= 0) {
          overwrittenByOwnTransaction.set(previousWrite[op]);
        }
        writes.add(op);
      }
    }
  }

  private boolean isSameTransaction(int write, int read) {
    return write != INITIAL
        && transactions.transactionOf(write) == transactions.transactionOf(read);
  }

  private boolean hasFailed(int write) {
    return transactions.get(transactions.transactionOf(write)).isFailed();
  }

  Result result(int read) {
    Selection unmatchedPredicate =
        transactions.isOmittedByScan(read) ? transactions.selection(read) : null;
    return new Result(
        transactions.key(read),
        transactions.value(read),
        unmatchedPredicate instanceof Selection.Range ? new Selection.All() : unmatchedPredicate);
  }

  Sources sources(int read) {
    return sources.computeIfAbsent(result(read), _ -> findSources(read));
  }

  private Sources findSources(int read) {
    Sources found = new Sources(new ArrayList<>(), new ArrayList<>());
    if (transactions.explains(transactions.versions.initial(transactions.key(read)), read)) {
      found.installed.add(INITIAL);
    }
    for (int write : writesByKey.get(transactions.key(read)).toArray()) {
      if (transactions.explains(transactions.value(write), read)) {
        (overwrittenByOwnTransaction.get(write) || hasFailed(write) ? found.dirty : found.installed)
            .add(write);
      }
    }
    return found;
  }

  /**
   * Returns the last earlier write of its own transaction that explains {@code read}, or a negative
   * number.
   */
  int ownSource(int read) {
    int write = previousWrite[read];
    while (write >= 0 && !transactions.explains(transactions.value(write), read)) {
      write = previousWrite[write];
    }
    return write;
  }

  /** Returns whether only the initial state explains {@code read}. */
  boolean sawInitialState(int read) {
    Sources found = sources(read);
    return previousWrite[read] < 0
        && found.dirty.isEmpty()
        && found.installed.equals(List.of(INITIAL));
  }

  /** Reports {@code read} if it is wrong in any order of the transactions. */
  void check(int read, AnomalyCollector anomalies) {
    int t = transactions.transactionOf(read);
    int key = transactions.key(read);
    if (transactions.isOmittedByScan(read) && ownSource(read) != previousWrite[read]) {
      anomalies.add(
          Anomaly.INTERNAL,
          key,
          _ -> describeRead(read) + ", which contradicts its own earlier write",
          t);
    }
    Sources all = sources(read);
    if (ownSource(read) >= 0
        || all.installed.size() > 1
        || (all.installed.size() == 1 && !isSameTransaction(all.installed.getFirst(), read))) {
      return;
    }
    List<Integer> writes = Stream.concat(all.dirty.stream(), all.installed.stream()).toList();
    if (writes.isEmpty()) {
      anomalies.add(
          Anomaly.PREDICATE_READ_MISS,
          key,
          name -> describeRead(read) + ", although every version of " + name + " matches",
          t);
      return;
    }
    List<Anomaly> kinds =
        writes.stream()
            .map(write ->
                isSameTransaction(write, read)
                    ? Anomaly.FUTURE_READ
                    : hasFailed(write) ? Anomaly.G1A : Anomaly.G1B)
            .distinct()
            .toList();
    anomalies.add(
        kinds.size() == 1 ? kinds.getFirst() : Anomaly.G1,
        key,
        _ ->
            describeRead(read)
                + ", but every write that would explain this "
                + kinds.stream()
                    .map(AmbiguousReads::describeInvalidWrite)
                    .collect(Collectors.joining(" or ")),
        Stream.of(t, transactions.transactionOf(writes.getFirst()))
            .distinct()
            .toArray(Integer[]::new));
  }

  private String describeRead(int read) {
    return TransactionText.describeRead(transactions, read, "T1");
  }

  private static String describeInvalidWrite(Anomaly kind) {
    return kind == Anomaly.FUTURE_READ
        ? "comes later in T1"
        : kind == Anomaly.G1A ? "failed" : "was overwritten by its own transaction";
  }
}
