package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.search.Scans;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a history in order of completion, with their micro-operations in columnar
 * form. Micro-operations are numbered consecutively across all transactions.
 */
final class Transactions {

  /**
   * The sentinel in the length column for a write. The next constant marks a read with an unknown
   * result.
   */
  private static final int WRITE = -1;

  private static final int UNKNOWN_READ = -2;

  /** The entry of a scan in the key column. */
  private static final Json NO_KEY = new Json.Obj(Map.of());

  /** The approximate memory of a transaction, excluding its micro-operations. */
  private static final long TRANSACTION_BYTES = 56;

  final Workload workload;
  final VersionTable versions = new VersionTable();
  final ListStore lists = new ListStore(versions);
  final HistoryProblems problems = new HistoryProblems();

  final Scans scans = Scans.none();

  /**
   * The keys whose reads are ignored, because a transaction that was left out may have changed
   * them.
   */
  final BitSet ignoredKeys = new BitSet();

  /** The keys that may have held any value when the history began. */
  final BitSet unknownInitially = new BitSet();

  /** The reads of lists that do not start with their declared initial elements. */
  final BitSet lackInitialElements = new BitSet();

  /** The reads of a key that their scan had already returned. */
  final BitSet duplicateRows = new BitSet();

  /** The scans that a {@link ScanWindow} has limited. */
  final BitSet limitedScans = new BitSet();

  /** Whether the database is taken to be initially empty only because of the history's format. */
  boolean isPresumedEmpty;

  /** Whether another initial state may explain the violations. */
  boolean mayBePreloaded;

  private final Map<Integer, Selection> selectionByScanOperation = new HashMap<>();
  private @Nullable AmbiguousReads ambiguousReads;

  private final List<Transaction> all = new ArrayList<>();

  /**
   * The index of each transaction's first micro-operation. {@code transactionByOperation} maps each
   * micro-operation to its transaction.
   */
  private final IntArrayList firstOperations = new IntArrayList();

  private final IntArrayList transactionByOperation = new IntArrayList();
  private final IntArrayList keyByOperation = new IntArrayList();
  private final IntArrayList versionOrListByOperation = new IntArrayList();

  /**
   * For each micro-operation, the number of versions that it read, or {@code WRITE} or {@code
   * UNKNOWN_READ}.
   */
  private final IntArrayList lengths = new IntArrayList();

  /** The latest micro-operation on each key, or -1. */
  private final IntArrayList latestByKey = new IntArrayList();

  private final BitSet operationsSharingKey = new BitSet();

  /**
   * The revision reported for each micro-operation, or 0 if none. The array may be shorter than the
   * other columns.
   */
  private long[] revisions = {};

  private @Nullable Integer cutOffAfter;

  /** Whether the order of events is meaningful only within each process. */
  boolean hasOnlySessionOrder;

  private boolean hasDisplayableTimes;

  Transactions(Workload workload) {
    this.workload = workload;
  }

  // Building.

  /** Adds a transaction. The micro-operations added next belong to it. */
  void begin(Transaction transaction) {
    all.add(transaction);
    hasDisplayableTimes |= transaction.completionNanos() >= TimeUnit.MILLISECONDS.toNanos(1);
    firstOperations.add(keyByOperation.size());
  }

  /** Adds a write. A delete is a write of null. */
  void addWrite(int key, Json value) {
    addWrite(key, versions.version(key, versions.values.encode(value)));
  }

  void addWrite(int key, int version) {
    for (int before = latestOperation(key);
        before >= firstOperations.get(firstOperations.size() - 1);
        before--) {
      if (isWrite(before) && key(before) == key) {
        versions.markIntermediate(before, value(before));
      }
    }
    versions.recordWrite(keyByOperation.size(), version, all.getLast().isFailed());
    addMicroOperation(key, version, WRITE);
  }

  void addUnknownRead(int key) {
    addMicroOperation(key, versions.initial(key), UNKNOWN_READ);
  }

  /**
   * Adds a read by a committed transaction. The results of other transactions' reads are not
   * trusted.
   */
  void addRead(int key, Json result) {
    if (workload == Workload.APPEND) {
      List<Json> elements = result instanceof Json.Array(List<Json> items) ? items : List.of();
      addMicroOperation(key, lists.add(key, elements), elements.size());
    } else if (result instanceof Json.Null) {
      addMicroOperation(key, versions.initial(key), 0);
    } else {
      addMicroOperation(key, versions.version(key, versions.values.encode(result)), 1);
    }
  }

  void addListRead(int key, int[] elements) {
    addMicroOperation(key, lists.add(key, elements), elements.length);
  }

  /** Adds a scan. It accesses no key itself; {@link #addScanned} adds its reads. */
  void addScan(Selection selection) {
    selectionByScanOperation.put(operationCount(), selection);
    addUnknownRead(versions.key(NO_KEY));
  }

  /** Adds a key that the latest scan covers, with the value returned, or null if it was omitted. */
  void addScanned(int key, @Nullable Json value) {
    scans.reads().set(operationCount());
    if (value == null) {
      scans.omitted().set(operationCount());
      addUnknownRead(key);
    } else {
      addRead(key, value);
    }
  }

  /** Changes the version that the read of a register observed. */
  void setVersionRead(int read, int version) {
    versionOrListByOperation.set(read, version);
    lengths.set(read, versions.isInitial(version) ? 0 : 1);
  }

  /** Forgets the results of all reads of {@link #ignoredKeys}. */
  void forgetIgnoredReads() {
    for (int op = 0; !ignoredKeys.isEmpty() && op < operationCount(); op++) {
      if (!isWrite(op) && ignoredKeys.get(key(op))) {
        versionOrListByOperation.set(op, versions.initial(key(op)));
        lengths.set(op, UNKNOWN_READ);
        scans.omitted().clear(op);
      }
    }
  }

  private int latestOperation(int key) {
    while (latestByKey.size() <= key) {
      latestByKey.add(-1);
    }
    return latestByKey.get(key);
  }

  private void addMicroOperation(int key, int versionOrListIndex, int readLengthOrSentinel) {
    int previous = latestOperation(key);
    if (previous >= firstOperations.get(firstOperations.size() - 1)) {
      operationsSharingKey.set(previous);
      operationsSharingKey.set(keyByOperation.size());
    }
    latestByKey.set(key, keyByOperation.size());
    transactionByOperation.add(count() - 1);
    keyByOperation.add(key);
    versionOrListByOperation.add(versionOrListIndex);
    lengths.add(readLengthOrSentinel);
  }

  /** Records the revision reported for the most recently added micro-operation. */
  void recordRevision(long revision) {
    if (revisions.length < keyByOperation.size()) {
      revisions =
          Arrays.copyOf(revisions, Math.addExact(keyByOperation.size(), keyByOperation.size()));
    }
    revisions[keyByOperation.size() - 1] = revision;
  }

  /**
   * Records that the file is truncated after {@code event}, which is -1 if the file has no events.
   */
  void cutOffAfter(int event) {
    cutOffAfter = event;
  }

  // Queries.

  int count() {
    return all.size();
  }

  Stream<Transaction> all() {
    return all.stream();
  }

  Transaction get(int transaction) {
    return all.get(transaction);
  }

  /** Returns the total number of micro-operations. */
  int operationCount() {
    return keyByOperation.size();
  }

  int firstOperation(int transaction) {
    return firstOperations.get(transaction);
  }

  /** Returns the index just past the last micro-operation of {@code transaction}. */
  int endOperation(int transaction) {
    return transaction + 1 < count() ? firstOperations.get(transaction + 1) : keyByOperation.size();
  }

  int transactionOf(int operation) {
    return transactionByOperation.get(operation);
  }

  /** Returns the transaction that wrote {@code version}, which must have a writer. */
  int writer(int version) {
    return transactionByOperation.get(versions.writeOf(version));
  }

  /**
   * Returns whether {@code operation} is its transaction's first access to its key, not counting
   * scans that omitted it.
   */
  boolean isFirstAccess(int operation) {
    if (isOmittedByScan(operation)) {
      return false;
    }
    int before = sharesKey(operation) ? firstOperation(transactionOf(operation)) : operation;
    while (key(before) != key(operation) || isOmittedByScan(before)) {
      before++;
    }
    return before == operation;
  }

  /**
   * Returns whether another micro-operation of the same transaction has the key of {@code
   * operation}.
   */
  boolean sharesKey(int operation) {
    return operationsSharingKey.get(operation);
  }

  /** Visits the reads that {@linkplain #sharesKey share their key}. */
  void forEachReadOfSharedKey(IntConsumer visitor) {
    operationsSharingKey.stream().filter(this::isRead).forEach(visitor);
  }

  /** Visits the reads of committed transactions, the only reads whose results are known. */
  void forEachRead(IntConsumer visitor) {
    for (int op = 0; op < operationCount(); op++) {
      if (isRead(op)) {
        visitor.accept(op);
      }
    }
  }

  boolean isWrite(int operation) {
    return lengths.get(operation) == WRITE;
  }

  /** Returns whether {@code operation} is a read with a known result. */
  boolean isRead(int operation) {
    return lengths.get(operation) >= 0;
  }

  boolean isDelete(int operation) {
    return isWrite(operation) && versions.code(value(operation)) == VersionTable.ABSENT;
  }

  /** Returns whether {@code operation} stands for a key that a scan covered and did not return. */
  boolean isOmittedByScan(int operation) {
    return scans.omitted().get(operation);
  }

  /** Returns whether {@code operation} is a read of a register that does not identify its write. */
  boolean isAmbiguousRead(int operation) {
    return isOmittedByScan(operation)
        || (workload == Workload.WR && isRead(operation) && versions.isAmbiguous(value(operation)));
  }

  /**
   * Returns whether the ambiguous {@code read} has the result that observing {@code version} gives.
   */
  boolean explains(int version, int read) {
    if (versions.isInitial(version) && unknownInitially.get(key(read))) {
      return true;
    }
    return isOmittedByScan(read)
        ? !Objects.requireNonNull(selection(read))
            .matches(versions.values.decode(versions.code(version)))
        : versions.code(version) == versions.code(value(read));
  }

  /** Returns what the scan of {@code operation} selects, or null if it is not part of a scan. */
  @Nullable Selection selection(int operation) {
    return selectionByScanOperation.get(scans.statement(operation));
  }

  /** Returns the possible sources of the ambiguous reads. The history must be complete. */
  AmbiguousReads ambiguousReads() {
    if (ambiguousReads == null) {
      ambiguousReads = new AmbiguousReads(this);
    }
    return ambiguousReads;
  }

  int key(int operation) {
    return keyByOperation.get(operation);
  }

  /**
   * Returns the version that {@code operation} wrote, or read from a register. For a list read,
   * returns the index of its list in {@link ListStore}.
   */
  int value(int operation) {
    return versionOrListByOperation.get(operation);
  }

  /**
   * Returns the number of versions that a read observed: the length of the list or, for a register,
   * 1 if the value is not null and 0 if it is.
   */
  int length(int read) {
    return lengths.get(read);
  }

  long revision(int operation) {
    return operation < revisions.length ? revisions[operation] : 0;
  }

  /**
   * Returns whether a transaction completed at 1 ms or later. Smaller times, such as the ticks of a
   * logical clock, would all be displayed as 0.
   */
  boolean hasDisplayableTimes() {
    return hasDisplayableTimes;
  }

  boolean hasRevisions() {
    return revisions.length > 0;
  }

  /** Returns whether {@code read} returned a prefix of its key's trunk. */
  boolean isTrunkPrefix(int read) {
    return workload == Workload.APPEND && value(read) == lists.trunkIndex(key(read));
  }

  /**
   * Returns the version at index {@code index} in the result of {@code read}. The index must be
   * less than its {@link #length}.
   */
  int versionRead(int read, int index) {
    return workload == Workload.APPEND ? lists.get(value(read)).get(index) : value(read);
  }

  /** Returns the latest version that {@code read} saw. */
  int versionRead(int read) {
    return length(read) == 0 ? versions.initial(key(read)) : versionRead(read, length(read) - 1);
  }

  /**
   * Returns the last event of a truncated file (-1 if it has none), or null if the file is
   * complete.
   */
  @Nullable Integer cutOffAfter() {
    return cutOffAfter;
  }

  long sizeBytes() {
    return TRANSACTION_BYTES * count()
        + 4L * keyByOperation.buffer.length * Integer.BYTES
        + (long) revisions.length * Long.BYTES
        + versions.sizeBytes()
        + lists.sizeBytes();
  }
}
