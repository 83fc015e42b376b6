package dev.faultline.checkers.transactions.search;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** An order of the committed transactions that satisfies a level. This class is immutable. */
public final class Schedule implements Outcome {

  private final int[] commits;
  private final int[] snapshots;
  private final Map<Integer, Integer> observedWriteByRead;

  /**
   * Creates a schedule.
   *
   * @param commits the transactions in commit order
   * @param snapshots for each of them, the number of commits that precede its snapshot
   */
  public Schedule(int[] commits, int[] snapshots) {
    this(commits, snapshots, Map.of());
  }

  private Schedule(int[] commits, int[] snapshots, Map<Integer, Integer> observedWriteByRead) {
    this.observedWriteByRead = observedWriteByRead;
    this.commits = commits.clone();
    this.snapshots = snapshots.clone();
  }

  public int size() {
    return commits.length;
  }

  /** Returns the transaction that commits at {@code position}. */
  public int transaction(int position) {
    return commits[position];
  }

  /**
   * Returns how many transactions commit before the one at {@code position} starts. That is {@code
   * position} itself, except under snapshot isolation.
   */
  public int snapshot(int position) {
    return snapshots[position];
  }

  /**
   * Returns the write that the {@linkplain AmbiguousRead ambiguous read} {@code operation}
   * observes, as a micro-operation. It is negative for the initial state.
   */
  public int source(int operation) {
    return observedWriteByRead.getOrDefault(operation, CommittedHistory.NONE);
  }

  /** Returns this schedule with the write that each ambiguous read of {@code history} observes. */
  Schedule withSources(CommittedHistory history, int[] writes) {
    Map<Integer, Integer> chosen = new HashMap<>();
    for (int i = 0; i < writes.length; i++) {
      if (!history.isInitial(writes[i])) {
        chosen.put(history.ambiguousReads.get(i).operation(), history.writeOperation[writes[i]]);
      }
    }
    return new Schedule(commits, snapshots, chosen);
  }

  /** Returns the same commit order for a level that has no snapshots. */
  Schedule withoutSnapshots() {
    return new Schedule(commits, IntStream.range(0, size()).toArray(), observedWriteByRead);
  }
}
