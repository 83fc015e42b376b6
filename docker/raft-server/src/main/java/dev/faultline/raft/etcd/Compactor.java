package dev.faultline.raft.etcd;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Samples the store's revision over time for automatic compaction. Runs on every node, since any
 * may become leader.
 */
final class Compactor {

  static final long NO_COMPACTION = 0;

  private record Sample(long timeNanos, long revision) {}

  private final long intervalNanos;
  private final long ageNanos;
  private final long retainedRevisions;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private boolean started;
  private long deadlineNanos = Long.MAX_VALUE;

  Compactor(AutoCompaction policy) {
    intervalNanos = TimeUnit.NANOSECONDS.convert(policy.interval());
    ageNanos = TimeUnit.NANOSECONDS.convert(policy.age());
    retainedRevisions = policy.revisions();
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns the oldest revision to retain, or {@link #NO_COMPACTION} if no compaction is due. */
  long compactionRevision(long nowNanos, long revision) {
    if (intervalNanos == 0 || (started && nowNanos < deadlineNanos)) {
      return NO_COMPACTION;
    }
    started = true;
    deadlineNanos = nowNanos + intervalNanos;
    samples.add(new Sample(nowNanos, revision));
    long expiredRevision = NO_COMPACTION;
    while (!samples.isEmpty() && nowNanos - samples.getFirst().timeNanos() >= ageNanos) {
      expiredRevision = samples.remove().revision();
    }
    return Math.max(NO_COMPACTION, expiredRevision - retainedRevisions);
  }
}
