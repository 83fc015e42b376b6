package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.search.CommittedHistory.NONE;

import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.IntList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The causal order of register transactions: the transitive closure of their reads and sessions.
 */
final class VectorClocks {

  private static final int MAX_SESSIONS = 256;

  /** Limits the clocks to 64 MB. */
  private static final int MAX_ENTRIES = 1 << 24;

  private final int[] sessionOf;
  private final int sessions;

  /**
   * For each transaction and session, how many of that session's transactions it has observed,
   * counting itself.
   */
  private final int[] clocks;

  private VectorClocks(int[] sessionOf, int sessions) {
    this.sessionOf = sessionOf;
    this.sessions = sessions;
    this.clocks = new int[sessionOf.length * sessions];
  }

  /**
   * Returns the clocks, or null if the history has too many sessions or appends to lists.
   *
   * @param order a topological order of the reads and sessions
   */
  static @Nullable VectorClocks of(
      CommittedHistory history, int[] sessionPredecessor, int[] order, Deadline deadline) {
    if (IntStream.of(history.previous).anyMatch(write -> write != NONE)) {
      return null;
    }
    int[] sessionOf = new int[history.size];
    IntList lastOfSession = new IntList();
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
    int sessions = lastOfSession.size();
    if (sessions > MAX_SESSIONS || (long) sessions * history.size > MAX_ENTRIES) {
      return null;
    }
    VectorClocks result = new VectorClocks(sessionOf, sessions);
    for (int t : order) {
      deadline.check();
      result.merge(sessionPredecessor[t], t);
      for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
        result.merge(history.writer[history.source[read]], t);
      }
      result.clocks[t * sessions + sessionOf[t]]++;
    }
    return result;
  }

  /** Returns whether {@code writer} is {@code reader} or causally precedes it. */
  boolean isVisible(int writer, int reader) {
    int session = sessionOf[writer];
    return clocks[writer * sessions + session] <= clocks[reader * sessions + session];
  }

  private void merge(int observed, int observer) {
    if (observed == NONE || isVisible(observed, observer)) {
      return;
    }
    int from = observed * sessions;
    int to = observer * sessions;
    for (int i = 0; i < sessions; i++) {
      clocks[to + i] = Math.max(clocks[to + i], clocks[from + i]);
    }
  }
}
