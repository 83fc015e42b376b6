package dev.faultline.raft.etcd;

import java.time.Duration;

/**
 * The policy for automatic compaction of the store's history. As in etcd, the leader periodically
 * proposes a compaction through the log. Clients can also request one with {@link
 * EtcdService#compact}.
 *
 * @param interval the time between compactions, or zero to disable them
 * @param age the minimum time for which a revision is retained
 * @param revisions the number of older revisions that are retained in addition
 */
public record AutoCompaction(Duration interval, Duration age, long revisions) {

  public static final AutoCompaction NEVER = new AutoCompaction(Duration.ZERO, Duration.ZERO, 0);

  private static final Duration MAX_INTERVAL = Duration.ofHours(1);
  private static final Duration REVISION_INTERVAL = Duration.ofMinutes(5);

  public static AutoCompaction olderThan(Duration age) {
    return new AutoCompaction(age.compareTo(MAX_INTERVAL) < 0 ? age : MAX_INTERVAL, age, 0);
  }

  public static AutoCompaction retainingRevisions(long revisions) {
    return new AutoCompaction(REVISION_INTERVAL, Duration.ZERO, revisions);
  }
}
