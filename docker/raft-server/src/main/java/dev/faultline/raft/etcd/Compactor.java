package dev.faultline.raft.etcd;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Samples the store's revision over time for automatic compaction. Runs on every node, since any
 * may become leader.
 */
final class Compactor {

  static final long NOTHING = 0;

  private record Mark(long timeNanos, long revision) {}

  private final long intervalNanos;
  private final long ageNanos;
  private final long revisions;
  private final Deque<Mark> marks = new ArrayDeque<>();
  private boolean begun;
  private long deadlineNanos = Long.MAX_VALUE;

  Compactor(AutoCompaction rule) {
    intervalNanos = TimeUnit.NANOSECONDS.convert(rule.interval());
    ageNanos = TimeUnit.NANOSECONDS.convert(rule.age());
    revisions = rule.revisions();
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns the oldest revision to retain, or {@link #NOTHING} if no compaction is due. */
  long forgettable(long nowNanos, long revision) {
    if (intervalNanos == 0 || (begun && nowNanos < deadlineNanos)) {
      return NOTHING;
    }
    begun = true;
    deadlineNanos = nowNanos + intervalNanos;
    marks.add(new Mark(nowNanos, revision));
    long old = NOTHING;
    while (!marks.isEmpty() && nowNanos - marks.getFirst().timeNanos() >= ageNanos) {
      old = marks.remove().revision();
    }
    return Math.max(NOTHING, old - revisions);
  }
}
