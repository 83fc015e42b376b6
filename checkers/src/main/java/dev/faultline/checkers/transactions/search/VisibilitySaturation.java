package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import com.carrotsearch.hppc.IntArrayList;
import com.carrotsearch.hppc.LongIntHashMap;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.search.Level.Reads;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides the levels up to causal consistency, in polynomial time.
 *
 * <p>Each of them has one axiom (Biswas and Enea 2019): if a read returns T1's write to a key, and
 * another writer T2 of that key is visible to the read, then T2 commits before T1. Visibility does
 * not depend on the commit order, so the level holds exactly if these edges close no cycle.
 *
 * <p>Most of the edges are never computed. Given a topological order, a read can violate the axiom
 * only if its key is overwritten between T1 and the reader, and only that stretch of the order is
 * searched for visible writers. The edges found are added and the graph is sorted again, until no
 * read violates the axiom. Every round adds a new edge. For causal consistency, {@link
 * VectorClocks} replace most of these searches, once the searches have cost as much as the clocks
 * would.
 */
final class VisibilitySaturation implements Solver {

  private static final int NOT_OVERWRITTEN = Integer.MAX_VALUE;

  /**
   * If a read missed more writes than this, asking each session is likely to be cheaper than
   * testing each.
   */
  private static final int MAX_MISSED_WRITES = 64;

  /** Clocks up to this size are built before any search. */
  private static final int MIN_CLOCK_ENTRIES = 1 << 20;

  /** The number of entries of clocks that can be computed in the time of one step of a search. */
  private static final int CLOCK_ENTRIES_PER_STEP = 8;

  private final CommittedHistory history;
  private final Level level;
  private final Deadline deadline;
  private final Precedence graph;

  /** The predecessor of each transaction in its session. Empty if sessions imply no visibility. */
  private final int[] sessionPredecessor;

  /** The reader that caused each added edge. */
  private final LongIntHashMap causes = new LongIntHashMap();

  private final int[] position;

  /** For each write, the position of the next transaction that writes its key. */
  private final int[] overwrittenAt;

  /** For each write that is overwritten, the next write of its key. */
  private final int[] nextWrite;

  private @Nullable VectorClocks clocks;
  private final int maxClockEntries;

  /** The size of the clocks that were last tried, and that which the searches have paid for. */
  private long triedClockEntries;

  private long paidClockEntries = MIN_CLOCK_ENTRIES;

  /** The transactions that are visible to the current reader. */
  private final IntArrayList visible = new IntArrayList();

  /** For each of {@link #visible}, the transaction that observed it. */
  private final int[] observer;

  /** The number of the last search that reached each transaction, and each write. */
  private final int[] reached;

  private final int[] writeReached;
  private int searchId;
  private int addedEdgeCount;
  private int rounds;
  private int examinedInRound;

  /** The transactions involved in the proof that no order exists. */
  private final BitSet core = new BitSet();

  VisibilitySaturation(CommittedHistory history, Level level, Deadline deadline, long memoryBytes) {
    boolean usesClocks = level.reads() == Reads.CAUSAL && level.hasSessionOrder();
    maxClockEntries = usesClocks ? (int) Math.min(memoryBytes / Integer.BYTES, 1 << 30) : 0;
    this.history = history;
    this.level = level;
    this.deadline = deadline;
    graph = new Precedence(history, level, deadline);
    boolean seesSession = level.hasSessionOrder() && level.reads() != Reads.MONOTONIC;
    sessionPredecessor = seesSession ? history.sessionPredecessors() : new int[0];
    position = new int[history.transactionCount];
    observer = new int[history.transactionCount];
    reached = new int[history.transactionCount];
    overwrittenAt = new int[history.writer.length];
    nextWrite = new int[history.writer.length];
    writeReached = new int[history.writer.length];
  }

  @Override
  public @Nullable Schedule solve() {
    int[] order = graph.sort();

    while (order != null && level.reads() != Reads.COMMITTED) {
      int before = addedEdgeCount;
      rounds++;
      indexPositionsAndOverwrites(order);
      for (examinedInRound = 0; examinedInRound < order.length; examinedInRound++) {
        buildClocksIfPaidFor(order);
        if (!examine(order[examinedInRound])) {
          return null;
        }
      }
      if (addedEdgeCount == before) {
        break;
      }
      order = graph.sort(order);
    }
    if (order == null) {
      addCycleToCore();
      return null;
    }
    return graph.schedule(order);
  }

  private void buildClocksIfPaidFor(int[] order) {
    if (clocks == null
        && triedClockEntries < maxClockEntries
        && paidClockEntries >= 2 * triedClockEntries) {
      triedClockEntries = Math.min(paidClockEntries, maxClockEntries);
      clocks =
          VectorClocks.of(history, sessionPredecessor, order, (int) triedClockEntries, deadline);
    }
  }

  private void indexPositionsAndOverwrites(int[] order) {
    int[] latest = new int[history.keys];
    Arrays.setAll(latest, key -> key);
    Arrays.fill(overwrittenAt, NOT_OVERWRITTEN);
    for (int index = 0; index < order.length; index++) {
      int t = order[index];
      position[t] = index;
      for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
        overwrittenAt[latest[history.key[write]]] = index;
        nextWrite[latest[history.key[write]]] = write;
        latest[history.key[write]] = write;
      }
    }
  }

  /**
   * Adds the edges that the reads of {@code reader} require and the current order lacks. Returns
   * false if it read an initial state although a write to the key was visible.
   */
  private boolean examine(int reader) {
    int from = position[reader];
    for (int read = history.firstRead[reader]; read < history.firstRead[reader + 1]; read++) {
      from = Math.min(from, overwrittenAt[history.source[read]]);
    }
    if (from == position[reader] || (clocks != null && examineWithClocks(reader, clocks))) {
      return true;
    }
    startSearch();
    if (level.reads() != Reads.MONOTONIC) {
      findVisible(reader, from);
    }
    int observed = history.firstRead[reader];
    for (int read = history.firstRead[reader]; read < history.firstRead[reader + 1]; read++) {
      int operation = history.readOperation[read];
      while (level.reads() == Reads.MONOTONIC
          && history.readOperation[observed] < history.scans.statement(operation)) {
        observe(observed++, reader, from);
      }
      int source = history.source[read];
      boolean isStale =
          overwrittenAt[source] < position[reader] && !history.scans.mayBeStale(operation);
      for (int i = 0; isStale && i < visible.size(); i++) {
        deadline.check();
        int other = visible.get(i);
        if (position[other] < overwrittenAt[source]
            || history.writeOf(other, history.key[source]) == NONE) {
          continue;
        }
        if (history.isInitial(source)) {
          addPathToCore(other, reader);
          return false;
        }
        addCommitOrderEdge(other, history.writer[source], reader);
      }
    }
    return true;
  }

  /**
   * Adds edges that imply those of {@link #examine}. Returns false if the reader saw an initial
   * state although a write was visible, because only a search finds the path to that write.
   */
  private boolean examineWithClocks(int reader, VectorClocks causalOrder) {
    for (int read = history.firstRead[reader]; read < history.firstRead[reader + 1]; read++) {
      deadline.check();
      int source = history.source[read];
      if (overwrittenAt[source] >= position[reader]
          || history.scans.mayBeStale(history.readOperation[read])) {
        continue;
      }
      IntArrayList others = missedWriters(source, reader, causalOrder);
      for (int i = 0; i < others.size(); i++) {
        int other = others.get(i);
        if (position[other] >= overwrittenAt[source] && causalOrder.isVisible(other, reader)) {
          if (history.isInitial(source)) {
            return false;
          }
          addCommitOrderEdge(other, history.writer[source], reader);
        }
      }
    }
    return true;
  }

  /** Returns the writers between {@code source} and its reader, or enough to stand for them all. */
  private IntArrayList missedWriters(int source, int reader, VectorClocks causalOrder) {
    IntArrayList writers = new IntArrayList();
    for (int write = source; overwrittenAt[write] < position[reader]; write = nextWrite[write]) {
      if (writers.size() == MAX_MISSED_WRITES) {
        return causalOrder.lastVisibleWriters(history.key[source], reader);
      }
      writers.add(history.writer[nextWrite[write]]);
    }
    return writers;
  }

  private void addCommitOrderEdge(int earlier, int later, int causingReader) {
    if (!causes.containsKey(edgeKey(earlier, later))) {
      causes.put(edgeKey(earlier, later), causingReader);
      graph.add(earlier, later);
      addedEdgeCount++;
    }
  }

  private static long edgeKey(int from, int to) {
    return (long) from << Integer.SIZE | to;
  }

  private void startSearch() {
    searchId++;
    visible.resize(0);
  }

  /** Finds the transactions from position {@code from} on that are visible to {@code reader}. */
  private void findVisible(int reader, int from) {
    markDirectPredecessorsVisible(reader, from);
    if (level.reads() == Reads.CAUSAL) {
      for (int i = 0; i < visible.size(); i++) {
        markDirectPredecessorsVisible(visible.get(i), from);
      }
    } else if (sessionPredecessor.length > 0) {
      for (int t = sessionPredecessor[reader];
          t != NONE && position[t] >= from;
          t = sessionPredecessor[t]) {
        markVisible(t, reader);
      }
    }
  }

  private void markDirectPredecessorsVisible(int transaction, int minPosition) {
    for (int read = history.firstRead[transaction];
        read < history.firstRead[transaction + 1];
        read++) {
      observe(read, transaction, minPosition);
    }
    if (sessionPredecessor.length > 0
        && sessionPredecessor[transaction] != NONE
        && position[sessionPredecessor[transaction]] >= minPosition) {
      markVisible(sessionPredecessor[transaction], transaction);
    }
  }

  /** Makes the writers of everything that {@code read} returned visible. */
  private void observe(int read, int reader, int minPosition) {
    int write = history.source[read];
    while (write != NONE
        && !history.isInitial(write)
        && position[history.writer[write]] >= minPosition
        && writeReached[write] != searchId) {
      writeReached[write] = searchId;
      markVisible(history.writer[write], reader);
      write = history.previous[write];
    }
  }

  private void markVisible(int transaction, int observedBy) {
    deadline.check();
    paidClockEntries += CLOCK_ENTRIES_PER_STEP;
    if (reached[transaction] != searchId) {
      reached[transaction] = searchId;
      observer[transaction] = observedBy;
      visible.add(transaction);
    }
  }

  private void addCycleToCore() {
    int[] cycle = graph.cycle();
    core.or(graph.transactions(cycle));
    for (int i = 0; i < cycle.length; i++) {
      int reader = causes.getOrDefault(edgeKey(cycle[i], cycle[(i + 1) % cycle.length]), -1);
      if (reader >= 0) {
        startSearch();
        findVisible(reader, position[cycle[i]]);
        addPathToCore(cycle[i], reader);
      }
    }
  }

  /** Adds the transactions through which the last search found {@code writer} to be visible. */
  private void addPathToCore(int writer, int reader) {
    core.set(reader);
    for (int t = writer; t != reader; t = observer[t]) {
      core.set(t);
    }
  }

  @Override
  public BitSet core() {
    return core;
  }

  @Override
  public String progress() {
    return "it had examined %d of %s in pass %d"
        .formatted(
            examinedInRound,
            Plurals.of(history.transactionCount, "transaction"),
            Math.max(1, rounds));
  }
}
