package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.graph.Deadline;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The causal order of register transactions: the transitive closure of their reads and sessions.
 */
final class VectorClocks {

  private final int[] sessionOf;
  private final int sessionCount;

  /**
   * For each transaction and session, how many of that session's transactions it has observed,
   * counting itself.
   */
  private final int[] clocks;

  /** The transactions of each session, in order. The index of a transaction here is its rank. */
  private final Adjacency bySession;

  /** The ranks of the writers of each key, in ascending order. */
  private final Adjacency writerRanks;

  private VectorClocks(CommittedHistory history, int[] order, int[] sessionOf, int sessionCount) {
    int[] sessions = Arrays.stream(order).map(t -> sessionOf[t]).toArray();
    bySession = new Adjacency(sessionCount, IntArrayList.from(sessions), IntArrayList.from(order));
    IntArrayList keys = new IntArrayList();
    IntArrayList ranks = new IntArrayList();
    for (int rank = 0; rank < order.length; rank++) {
      int t = bySession.get(rank);
      for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
        keys.add(history.key[write]);
        ranks.add(rank);
      }
    }
    writerRanks = new Adjacency(history.keys, keys, ranks);
    this.sessionOf = sessionOf;
    this.sessionCount = sessionCount;
    this.clocks = new int[sessionOf.length * sessionCount];
  }

  /**
   * Returns the clocks, or null if they would exceed {@code maxEntries} or the history appends to
   * lists.
   *
   * @param order a topological order of the reads and sessions
   */
  static @Nullable VectorClocks of(
      CommittedHistory history,
      int[] sessionPredecessor,
      int[] order,
      int maxEntries,
      Deadline deadline) {
    if (IntStream.of(history.previous).anyMatch(write -> write != NONE)) {
      return null;
    }
    int[] sessionOf = new int[history.transactionCount];
    IntArrayList lastOfSession = new IntArrayList();
    for (int t : order) {
      int before = sessionPredecessor[t];
      // A session forks at an indeterminate transaction, which precedes no other.
      if (before != NONE && lastOfSession.get(sessionOf[before]) == before) {
        sessionOf[t] = sessionOf[before];
        lastOfSession.set(sessionOf[t], t);
      } else {
        sessionOf[t] = lastOfSession.size();
        lastOfSession.add(t);
      }
    }
    int sessionCount = lastOfSession.size();
    if ((long) sessionCount * history.transactionCount > maxEntries) {
      return null;
    }
    VectorClocks result = new VectorClocks(history, order, sessionOf, sessionCount);
    for (int t : order) {
      deadline.check();
      result.mergeClockInto(sessionPredecessor[t], t);
      for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
        result.mergeClockInto(history.writer[history.source[read]], t);
      }
      result.clocks[t * sessionCount + sessionOf[t]]++;
    }
    return result;
  }

  /** Returns whether {@code writer} is {@code reader} or causally precedes it. */
  boolean isVisible(int writer, int reader) {
    int session = sessionOf[writer];
    return clocks[writer * sessionCount + session] <= clocks[reader * sessionCount + session];
  }

  /**
   * Returns the last writer of {@code key} in each session that causally precedes {@code reader}.
   * Every other visible writer precedes one of these (Møldrup and Pavlogiannis, PLDI 2025).
   */
  IntArrayList lastVisibleWriters(int key, int reader) {
    IntArrayList writers = new IntArrayList();
    int end = writerRanks.end(key);
    for (int first = writerRanks.start(key); first < end; ) {
      int session = sessionOf[bySession.get(writerRanks.get(first))];
      int seen = clocks[reader * sessionCount + session] - (session == sessionOf[reader] ? 1 : 0);
      int limit = Math.min(end, first + bySession.end(session) - bySession.start(session));
      int unseen = writerRanks.lowerBound(first, limit, bySession.start(session) + seen);
      if (unseen > first) {
        writers.add(bySession.get(writerRanks.get(unseen - 1)));
      }
      first = writerRanks.lowerBound(unseen, limit, bySession.end(session));
    }
    return writers;
  }

  private void mergeClockInto(int observedTransaction, int observingTransaction) {
    if (observedTransaction == NONE || isVisible(observedTransaction, observingTransaction)) {
      return;
    }
    int from = observedTransaction * sessionCount;
    int to = observingTransaction * sessionCount;
    for (int i = 0; i < sessionCount; i++) {
      clocks[to + i] = Math.max(clocks[to + i], clocks[from + i]);
    }
  }
}
