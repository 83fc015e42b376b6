package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.graph.Deadline;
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

  private VectorClocks(int[] sessionOf, int sessionCount) {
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
    VectorClocks result = new VectorClocks(sessionOf, sessionCount);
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
