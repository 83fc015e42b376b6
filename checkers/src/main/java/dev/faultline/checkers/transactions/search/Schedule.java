package dev.faultline.checkers.transactions.search;

/** An order of the committed transactions that satisfies a level. This class is immutable. */
public final class Schedule implements Outcome {

  private final int[] commits;
  private final int[] snapshots;

  /**
   * Creates a schedule.
   *
   * @param commits the transactions in commit order
   * @param snapshots for each of them, the number of commits that precede its snapshot
   */
  public Schedule(int[] commits, int[] snapshots) {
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
}
