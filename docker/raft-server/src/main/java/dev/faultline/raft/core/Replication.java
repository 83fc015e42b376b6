package dev.faultline.raft.core;

import java.util.Collection;

/**
 * Sends the leader's entries to its followers (paper, section 5.3), giving priority to the
 * followers that a client is waiting for.
 *
 * <p>A client waits for a majority and for the node that it is connected to. New entries are
 * therefore sent immediately to the followers whose clients are waiting for them, and to as many
 * others as a majority requires. The remaining followers receive them slightly later, in a batch.
 * Commit index updates that no client is waiting for are delayed in the same way. When nodes share
 * a few cores and one disk, this leaves more capacity for the critical path. An unresponsive
 * follower causes the delay only once, because another follower then overtakes it.
 */
final class Replication {

  private static final long NEVER = Long.MAX_VALUE;

  /** Non-urgent messages are delayed by the heartbeat interval divided by this number. */
  private static final int BATCH_DELAY_DIVISOR = 10;

  private final Replica replica;
  private final Leader leader;
  private final RaftLog log;
  private final Collection<Progress> followers;

  /** The time at which delayed entries and commit index updates are sent. */
  private long batchDeadlineNanos = NEVER;

  /** The last index for which the immediate recipients have been chosen. */
  private long scheduledIndex;

  /** The highest index that a follower may have committed on its own. */
  private long sentStoredIndex;

  /** Creates the replication state of {@code leader}. {@code followers} is a live view. */
  Replication(Replica replica, Leader leader, Collection<Progress> followers) {
    this.replica = replica;
    this.leader = leader;
    this.log = replica.log;
    this.followers = followers;
  }

  long nextDeadlineNanos() {
    return batchDeadlineNanos;
  }

  private boolean isBatchDue() {
    return batchDeadlineNanos <= replica.nowNanos();
  }

  /**
   * Returns the index that a read must wait for. It can exceed the commit index, because a follower
   * may have committed an entry and responded to its client before the leader learns of it.
   */
  long readIndex() {
    return Math.max(replica.commitIndex(), sentStoredIndex);
  }

  void sendEntries() {
    long last = log.lastIndex();
    if (isBatchDue()) {
      followers.forEach(progress -> progress.markUrgent(last));
    }
    if (last > scheduledIndex) {
      scheduledIndex = last;
      scheduleForQuorum(last);
    }
    for (Progress progress : followers) {
      while (progress.hasUrgentEntries()
          && progress.nextIndex <= last
          && progress.maySendEntries(replica.config().maxInflight())) {
        leader.send(progress, log.batchEnd(progress.nextIndex, replica.config().maxBatchBytes()));
      }
    }
  }

  /**
   * Schedules {@code index} for immediate sending to enough followers to form a quorum, preferring
   * those with the highest match index.
   */
  private void scheduleForQuorum(long index) {
    while (true) {
      int copies = 1;
      Progress next = null;
      for (Progress progress : followers) {
        if (progress.counts && progress.isSentOrScheduled(index)) {
          copies++;
        } else if (progress.counts && (next == null || progress.matchIndex > next.matchIndex)) {
          next = progress;
        }
      }
      if (copies >= replica.quorum() || next == null) {
        return;
      }
      next.markUrgent(index);
    }
  }

  /**
   * Notifies followers of the commit index: immediately if their clients are waiting, otherwise
   * after a delay.
   */
  void sendCommitUpdates() {
    boolean isBatchDue = isBatchDue();
    boolean hasDeferred = false;
    for (Progress progress : followers) {
      long stored = Math.min(replica.durability.durableIndex(), progress.nextIndex - 1);
      if (replica.quorum() == 2 && progress.counts && progress.needsStoredUpdate(stored)) {
        replica.send(progress.follower, new RaftMessage.Stored(replica.term(), stored));
        progress.recordSentStoredIndex(stored);
        sentStoredIndex = Math.max(sentStoredIndex, stored);
      }
      boolean needsUpdate = progress.needsCommitUpdate(replica.commitIndex());
      if (needsUpdate && (isBatchDue || progress.awaitsCommit())) {
        leader.send(progress, progress.nextIndex - 1);
      } else {
        hasDeferred |= needsUpdate || !progress.isSentOrScheduled(log.lastIndex());
      }
    }
    if (isBatchDue || batchDeadlineNanos == NEVER) {
      long delayNanos = replica.config().heartbeat().toNanos() / BATCH_DELAY_DIVISOR;
      batchDeadlineNanos = hasDeferred ? replica.nowNanos() + delayNanos : NEVER;
    }
  }
}
