package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.transport.TransportConfig;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The protocol-independent configuration of a node.
 *
 * @param firstMembers the initial members of the cluster; the node's peers may include others
 * @param joins whether the node joins an existing cluster if its disk is empty
 * @param fsyncDelay an artificial delay added to each sync
 */
public record NodeConfig(
    TransportConfig transport,
    Configuration firstMembers,
    boolean joins,
    Path dataDirectory,
    Duration fsyncDelay,
    SnapshotConfig snapshots) {

  NodeId self() {
    return transport.self();
  }

  /**
   * Controls snapshots and log compaction, with etcd's names and defaults.
   *
   * @param count the number of applied entries between snapshots; the interval is longer if the
   *     data is large, because a busy node would otherwise write little but snapshots
   * @param catchUpEntries the number of entries before a snapshot that are retained for lagging
   *     followers
   * @param maxPartBytes the size at which a log segment is rolled over, as long as there are few
   *     segments; compaction removes whole segments
   * @param maxHeldBytes the maximum size of pending client writes, and of the entries retained for
   *     followers, unless other limits are lower
   */
  public record SnapshotConfig(
      long count, long catchUpEntries, int maxPartBytes, int maxHeldBytes) {

    public static final long COUNT = 10_000;
    public static final long CATCH_UP_ENTRIES = 5_000;
    public static final int ANY_SIZE = Integer.MAX_VALUE;

    public static final SnapshotConfig STANDARD =
        new SnapshotConfig(COUNT, CATCH_UP_ENTRIES, ANY_SIZE);

    public SnapshotConfig(long count, long catchUpEntries, int maxPartBytes) {
      this(count, catchUpEntries, maxPartBytes, ANY_SIZE);
    }

    public SnapshotConfig holding(int bytes) {
      return new SnapshotConfig(count, catchUpEntries, maxPartBytes, bytes);
    }
  }
}
