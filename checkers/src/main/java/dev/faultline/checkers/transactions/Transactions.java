package dev.faultline.checkers.transactions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.graph.IntList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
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

  /** The approximate memory of a transaction, excluding its micro-operations. */
  private static final long TRANSACTION_BYTES = 56;

  final Workload workload;
  final VersionTable versions = new VersionTable();
  final ListStore lists = new ListStore(versions);
  final HistoryProblems problems = new HistoryProblems();

  private final List<Transaction> all = new ArrayList<>();

  /**
   * The index of each transaction's first micro-operation. {@code owners} maps each micro-operation
   * to its transaction.
   */
  private final IntList firsts = new IntList();

  private final IntList owners = new IntList();
  private final IntList keys = new IntList();
  private final IntList values = new IntList();
  private final IntList lengths = new IntList();

  /**
   * The revision reported for each micro-operation, or 0 if none. The array may be shorter than the
   * other columns.
   */
  private long[] revisions = {};

  private @Nullable Integer cutOffAfter;

  /** Whether the order of events is meaningful only within each process. */
  boolean hasOnlySessionOrder;

  Transactions(Workload workload) {
    this.workload = workload;
  }

  // Building.

  /** Adds a transaction. The micro-operations added next belong to it. */
  void begin(Transaction transaction) {
    all.add(transaction);
    firsts.add(keys.size());
  }

  void addWrite(int key, Json value) {
    for (int before = firsts.get(count() - 1); before < keys.size(); before++) {
      if (isWrite(before) && key(before) == key) {
        versions.overwrote(before, value(before));
      }
    }
    int version = versions.version(key, versions.values.encode(value));
    versions.wrote(keys.size(), version, all.getLast().isFailed());
    add(key, version, WRITE);
  }

  void addUnknownRead(int key) {
    add(key, versions.initial(key), UNKNOWN_READ);
  }

  /**
   * Adds a read by a committed transaction. The results of other transactions' reads are not
   * trusted.
   */
  void addRead(int key, Json seen) {
    if (workload == Workload.APPEND) {
      List<Json> elements = seen instanceof Json.Array(List<Json> those) ? those : List.of();
      add(key, lists.add(key, elements), elements.size());
    } else if (seen instanceof Json.Null) {
      add(key, versions.initial(key), 0);
    } else {
      add(key, versions.version(key, versions.values.encode(seen)), 1);
    }
  }

  private void add(int key, int value, int length) {
    owners.add(count() - 1);
    keys.add(key);
    values.add(value);
    lengths.add(length);
  }

  /** Records the revision reported for the most recently added micro-operation. */
  void noteRevision(long revision) {
    if (revisions.length < keys.size()) {
      revisions = Arrays.copyOf(revisions, Math.addExact(keys.size(), keys.size()));
    }
    revisions[keys.size() - 1] = revision;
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
  int operations() {
    return keys.size();
  }

  int first(int transaction) {
    return firsts.get(transaction);
  }

  int end(int transaction) {
    return transaction + 1 < count() ? firsts.get(transaction + 1) : keys.size();
  }

  int transactionOf(int operation) {
    return owners.get(operation);
  }

  /** Returns the transaction that wrote {@code version}, which must have a writer. */
  int writer(int version) {
    return owners.get(versions.write(version));
  }

  /** Returns whether {@code operation} is its transaction's first access to its key. */
  boolean isFirst(int operation) {
    int before = first(transactionOf(operation));
    while (key(before) != key(operation)) {
      before++;
    }
    return before == operation;
  }

  /** Visits the reads of committed transactions, the only reads whose results are known. */
  void forEachRead(IntConsumer visitor) {
    IntStream.range(0, operations()).filter(this::isRead).forEach(visitor);
  }

  boolean isWrite(int operation) {
    return lengths.get(operation) == WRITE;
  }

  /** Returns whether {@code operation} is a read with a known result. */
  boolean isRead(int operation) {
    return lengths.get(operation) >= 0;
  }

  int key(int operation) {
    return keys.get(operation);
  }

  /**
   * Returns the version that {@code operation} wrote, or read from a register. For a list read,
   * returns the index of its list in {@link ListStore}.
   */
  int value(int operation) {
    return values.get(operation);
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

  boolean hasRevisions() {
    return revisions.length > 0;
  }

  /** Returns whether {@code read} returned a prefix of its key's trunk. */
  boolean isAlongTrunk(int read) {
    return workload == Workload.APPEND && value(read) == lists.trunk(key(read));
  }

  /**
   * Returns the version at index {@code place} in the result of {@code read}. The index must be
   * less than its {@link #length}.
   */
  int seen(int read, int place) {
    return workload == Workload.APPEND ? lists.get(value(read)).get(place) : value(read);
  }

  /** Returns the latest version that {@code read} saw. */
  int seen(int read) {
    return length(read) == 0 ? versions.initial(key(read)) : seen(read, length(read) - 1);
  }

  @Nullable Integer cutOffAfter() {
    return cutOffAfter;
  }

  long sizeBytes() {
    return TRANSACTION_BYTES * count()
        + 4 * keys.sizeBytes()
        + (long) revisions.length * Long.BYTES
        + versions.sizeBytes()
        + lists.sizeBytes();
  }
}
