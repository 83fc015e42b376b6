package dev.faultline.checkers.transactions.search;

import com.carrotsearch.hppc.IntArrayList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The committed transactions of a history, reduced to what matters for their order: the last write
 * of each transaction to each key, the reads of other transactions' writes, and the known order of
 * writes.
 *
 * <p>Transactions, keys, reads and writes are numbered densely. The initial state of key {@code k}
 * is write number {@code k}, which has no writer. This class is immutable.
 */
public final class CommittedHistory {

  /** Denotes the absence of a transaction, write or micro-operation. */
  static final int NONE = -1;

  /** The completion of an indeterminate transaction, which precedes nothing in time. */
  public static final int NEVER = Integer.MAX_VALUE;

  /** Collects a history: first the transactions with their writes, then the rest. */
  public static final class Builder {

    private final boolean isListWorkload;
    private final int keys;
    private final IntArrayList originalIds = new IntArrayList();
    private final IntArrayList processes = new IntArrayList();
    private final IntArrayList invocations = new IntArrayList();
    private final IntArrayList completions = new IntArrayList();
    private final IntArrayList firstWrites = new IntArrayList();
    private final IntArrayList writers = new IntArrayList();
    private final IntArrayList writeKeys = new IntArrayList();
    private final IntArrayList writeOperations = new IntArrayList();
    private final IntArrayList readers = new IntArrayList();
    private final IntArrayList sources = new IntArrayList();
    private final IntArrayList readOperations = new IntArrayList();
    private final IntArrayList earlierWrites = new IntArrayList();
    private final IntArrayList laterWrites = new IntArrayList();
    private final List<AmbiguousRead> ambiguousReads = new ArrayList<>();
    private Scans scans = Scans.none();

    /**
     * Creates a builder for a history of {@code keys} keys.
     *
     * @param isListWorkload whether the keys are lists, so that a read also observes all earlier
     *     writes
     */
    public Builder(boolean isListWorkload, int keys) {
      this.isListWorkload = isListWorkload;
      this.keys = keys;
      for (int key = 0; key < keys; key++) {
        var _ = addWrite(key, NONE);
      }
    }

    /**
     * Adds a transaction and returns its number. Transactions that have a completion must be added
     * in the order of their completions.
     *
     * @param originalId the number by which results refer to the transaction
     * @param invocation the index of its invocation event
     * @param completion the index of its completion event, or {@link #NEVER}
     */
    public int addTransaction(int originalId, int process, int invocation, int completion) {
      originalIds.add(originalId);
      processes.add(process);
      invocations.add(invocation);
      completions.add(completion);
      firstWrites.add(writers.size());
      return originalIds.size() - 1;
    }

    /**
     * Adds a write to the latest transaction, and returns its number. The keys of a transaction's
     * writes must ascend.
     */
    public int addWrite(int key, int operation) {
      writers.add(originalIds.size() - 1);
      writeKeys.add(key);
      writeOperations.add(operation);
      return writers.size() - 1;
    }

    /**
     * Adds a read of the write {@code source}. Reads must be added by transaction, and in program
     * order within each.
     */
    public void addRead(int transaction, int source, int operation) {
      readers.add(transaction);
      sources.add(source);
      readOperations.add(operation);
    }

    /**
     * Records that one write precedes another to the same key. In a list, every write must have
     * exactly one such predecessor: the last write before it that any read observed.
     */
    public void addOrder(int earlier, int later) {
      earlierWrites.add(earlier);
      laterWrites.add(later);
    }

    /**
     * Adds a read of a register that has at least one possible source in another transaction or the
     * initial state.
     */
    public void addAmbiguousRead(AmbiguousRead read) {
      ambiguousReads.add(read);
    }

    public void setScans(Scans scans) {
      this.scans = scans;
    }

    public CommittedHistory build() {
      return new CommittedHistory(this);
    }
  }

  final boolean isListWorkload;

  /** The number of keys. */
  final int keys;

  final int transactionCount;

  // By transaction. The writes of t are firstWrite[t] up to firstWrite[t + 1], and likewise reads.
  final int[] originalId;
  final int[] process;
  final int[] invocation;
  final int[] completion;
  final int[] firstWrite;
  final int[] firstRead;

  // By write.
  final int[] writer;
  final int[] key;
  final int[] writeOperation;

  /** The writes that are known to follow each write. Not transitively closed. */
  final Adjacency later;

  /** For a write to a list, its predecessor. Otherwise {@link #NONE}. */
  final int[] previous;

  // By read.
  /** The write that each read observed. */
  final int[] source;

  final int[] readOperation;

  /** The reads that are not in {@link #source}, because the search must choose their sources. */
  final List<AmbiguousRead> ambiguousReads;

  final Scans scans;

  private CommittedHistory(Builder builder) {
    ambiguousReads = List.copyOf(builder.ambiguousReads);
    scans = builder.scans;
    isListWorkload = builder.isListWorkload;
    keys = builder.keys;
    transactionCount = builder.originalIds.size();
    originalId = builder.originalIds.toArray();
    process = builder.processes.toArray();
    invocation = builder.invocations.toArray();
    completion = builder.completions.toArray();
    writer = builder.writers.toArray();
    key = builder.writeKeys.toArray();
    writeOperation = builder.writeOperations.toArray();
    source = builder.sources.toArray();
    readOperation = builder.readOperations.toArray();
    firstWrite = Arrays.copyOf(builder.firstWrites.toArray(), transactionCount + 1);
    firstWrite[transactionCount] = writer.length;
    firstRead = new int[transactionCount + 1];
    for (int read = 0; read < source.length; read++) {
      firstRead[builder.readers.get(read) + 1]++;
    }
    for (int t = 0; t < transactionCount; t++) {
      firstRead[t + 1] += firstRead[t];
    }
    later = new Adjacency(writer.length, builder.earlierWrites, builder.laterWrites);
    previous = new int[writer.length];
    Arrays.fill(previous, NONE);
    for (int i = 0; isListWorkload && i < builder.laterWrites.size(); i++) {
      previous[builder.laterWrites.get(i)] = builder.earlierWrites.get(i);
    }
  }

  /** Returns a builder with the transactions and writes of this history, but no reads. */
  private Builder withoutReads() {
    Builder copy = new Builder(isListWorkload, keys);
    copy.setScans(scans);
    for (int t = 0; t < transactionCount; t++) {
      int unused = copy.addTransaction(originalId[t], process[t], invocation[t], completion[t]);
      for (int write = firstWrite[t]; write < firstWrite[t + 1]; write++) {
        unused = copy.addWrite(key[write], writeOperation[write]);
      }
    }
    for (int write = 0; write < writer.length; write++) {
      for (int i = later.start(write); i < later.end(write); i++) {
        copy.addOrder(write, later.get(i));
      }
    }
    return copy;
  }

  /**
   * Returns a copy with the reads {@code ambiguous}, in which those of {@code resolved} are
   * ordinary reads.
   */
  private Builder copy(List<AmbiguousRead> ambiguous, List<AmbiguousRead> resolved) {
    Builder copy = withoutReads();
    ambiguous.forEach(copy::addAmbiguousRead);
    int next = 0;
    for (int t = 0; t < transactionCount; t++) {
      for (int read = firstRead[t]; read <= firstRead[t + 1]; read++) {
        boolean isEnd = read == firstRead[t + 1];
        while (next < resolved.size()
            && resolved.get(next).reader() == t
            && (isEnd || resolved.get(next).operation() < readOperation[read])) {
          AmbiguousRead each = resolved.get(next++);
          copy.addRead(t, sourcesOf(each)[0], each.operation());
        }
        if (!isEnd) {
          copy.addRead(t, source[read], readOperation[read]);
        }
      }
    }
    return copy;
  }

  CommittedHistory withAmbiguousReads(List<AmbiguousRead> reads) {
    return copy(reads, List.of()).build();
  }

  /**
   * Returns this history without ambiguous reads, but with those of {@code reads} that have one
   * source.
   */
  CommittedHistory withResolvedReads(List<AmbiguousRead> reads) {
    return copy(List.of(), reads.stream().filter(read -> sourcesOf(read).length == 1).toList())
        .build();
  }

  /** Returns this history without the anti-dependencies of the keys that scans omitted. */
  public CommittedHistory allowingPhantoms() {
    Builder copy = copy(ambiguousReads, List.of());
    copy.setScans(new Scans(scans.reads(), scans.omitted(), true));
    return copy.build();
  }

  /** Returns this history with its read-only transactions concurrent to all others. */
  CommittedHistory withUntimedReaders() {
    Builder copy = copy(ambiguousReads, List.of());
    for (int t = 0; t < transactionCount; t++) {
      if (firstWrite[t] == firstWrite[t + 1]) {
        copy.invocations.set(t, NONE);
        copy.completions.set(t, NEVER);
      }
    }
    return copy.build();
  }

  public Scans scans() {
    return scans;
  }

  /** Returns whether a key that a scan omitted can cause an anti-dependency. */
  boolean mayHavePhantoms() {
    return !scans.allowsPhantoms()
        && ambiguousReads.stream().anyMatch(read -> scans.omitted().get(read.operation()));
  }

  /** Returns the writes that {@code read} may have observed. */
  int[] sourcesOf(AmbiguousRead read) {
    IntArrayList sources = new IntArrayList();
    for (int write : read.sources()) {
      if (writer[write] != read.reader()) {
        sources.add(write);
      }
    }
    return sources.toArray();
  }

  /**
   * Returns whether the writes to every key are totally ordered, and every read has a known source.
   */
  public boolean isWriteOrderKnown() {
    int[] chain = new int[keys];
    for (int each = 0; each < keys; each++) {
      for (int w = each; later.end(w) == later.start(w) + 1; w = later.get(later.start(w))) {
        chain[each]++;
      }
    }
    return ambiguousReads.isEmpty() && IntStream.of(chain).sum() == writer.length - keys;
  }

  boolean isInitial(int write) {
    return write < keys;
  }

  /** Returns the write of {@code transaction} to {@code targetKey}, or {@link #NONE}. */
  int writeOf(int transaction, int targetKey) {
    int write =
        Arrays.binarySearch(key, firstWrite[transaction], firstWrite[transaction + 1], targetKey);
    return write < 0 ? NONE : write;
  }

  /** Returns the predecessor of each transaction in its session, or {@link #NONE}. */
  int[] sessionPredecessors() {
    int[] predecessors = new int[transactionCount];
    Map<Integer, Integer> latest = new HashMap<>();
    for (int t = 0; t < transactionCount; t++) {
      predecessors[t] = latest.getOrDefault(process[t], NONE);
      if (completion[t] != NEVER) {
        latest.put(process[t], t);
      }
    }
    // An indeterminate transaction may be listed anywhere, even after its process has moved on.
    for (int t = 0; t < transactionCount; t++) {
      if (completion[t] == NEVER) {
        int before = latest.getOrDefault(process[t], NONE);
        while (before != NONE && completion[before] > invocation[t]) {
          before = predecessors[before];
        }
        predecessors[t] = before;
      }
    }
    return predecessors;
  }

  /** Adds the transactions whose writes may have been read by those in {@code members}. */
  void addSources(BitSet members) {
    int[] readers = members.stream().toArray();
    for (AmbiguousRead read : ambiguousReads) {
      if (Arrays.binarySearch(readers, read.reader()) >= 0) {
        read.sources().stream()
            .filter(write -> !isInitial(write))
            .forEach(write -> members.set(writer[write]));
      }
    }
    for (int t : readers) {
      for (int read = firstRead[t]; read < firstRead[t + 1]; read++) {
        if (!isInitial(source[read])) {
          members.set(writer[source[read]]);
        }
      }
    }
  }

  /**
   * Returns the history of {@code members} alone. A read of a register that another transaction may
   * have written is dropped, and a read of a list loses the elements of other transactions. Every
   * constraint of the result also holds here, so if the result has no order, neither has this.
   */
  CommittedHistory restrictTo(BitSet members) {
    int[] retained = members.stream().toArray();
    int[] retainedKeys =
        IntStream.of(retained)
            .flatMap(t -> IntStream.range(firstWrite[t], firstWrite[t + 1]))
            .map(write -> key[write])
            .sorted()
            .distinct()
            .toArray();
    Builder restrictedHistory = new Builder(isListWorkload, retainedKeys.length);
    int[] newWriteNumbers = new int[writer.length];
    Arrays.fill(newWriteNumbers, NONE);
    for (int i = 0; i < retainedKeys.length; i++) {
      newWriteNumbers[retainedKeys[i]] = i;
    }
    for (int t : retained) {
      var _ =
          restrictedHistory.addTransaction(originalId[t], process[t], invocation[t], completion[t]);
      for (int write = firstWrite[t]; write < firstWrite[t + 1]; write++) {
        newWriteNumbers[write] =
            restrictedHistory.addWrite(newWriteNumbers[key[write]], writeOperation[write]);
      }
    }
    for (int i = 0; i < retained.length; i++) {
      for (int read = firstRead[retained[i]]; read < firstRead[retained[i] + 1]; read++) {
        int write = latestRetained(source[read], newWriteNumbers);
        if (write != NONE) {
          restrictedHistory.addRead(i, write, readOperation[read]);
        }
      }
      for (int write = firstWrite[retained[i]]; write < firstWrite[retained[i] + 1]; write++) {
        if (isListWorkload) {
          restrictedHistory.addOrder(
              latestRetained(previous[write], newWriteNumbers), newWriteNumbers[write]);
        } else {
          addRetainedSuccessors(write, newWriteNumbers, restrictedHistory);
        }
      }
    }
    restrictedHistory.setScans(scans);
    for (AmbiguousRead read : ambiguousReads) {
      if (members.get(read.reader())
          && read.sources().stream().allMatch(write -> newWriteNumbers[write] != NONE)) {
        restrictedHistory.addAmbiguousRead(
            new AmbiguousRead(
                Arrays.binarySearch(retained, read.reader()),
                newWriteNumbers[read.key()],
                read.operation(),
                read.sources().stream().map(write -> newWriteNumbers[write]).toList()));
      }
    }
    return restrictedHistory.build();
  }

  /** Returns the new number of {@code write} or, in a list, of its nearest kept predecessor. */
  private int latestRetained(int write, int[] newWriteNumbers) {
    int at = write;
    while (at != NONE && newWriteNumbers[at] == NONE) {
      at = previous[at];
    }
    return at == NONE ? NONE : newWriteNumbers[at];
  }

  /** Carries the known order from {@code write} across the dropped writes. */
  private void addRetainedSuccessors(int write, int[] newWriteNumbers, Builder restrictedHistory) {
    BitSet visited = new BitSet();
    IntArrayList stack = new IntArrayList();
    stack.add(write);
    while (!stack.isEmpty()) {
      int at = stack.removeLast();
      for (int i = later.start(at); i < later.end(at); i++) {
        int next = later.get(i);
        if (!visited.get(next)) {
          visited.set(next);
          if (newWriteNumbers[next] == NONE) {
            stack.add(next);
          } else {
            restrictedHistory.addOrder(newWriteNumbers[write], newWriteNumbers[next]);
          }
        }
      }
    }
  }
}
