package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.transport.TransportConfig;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The protocol-independent configuration of a node.
 *
 * @param initialMembers the initial members of the cluster; the node's peers may include others
 * @param joinsExistingCluster whether the node joins an existing cluster if its disk is empty
 * @param fsyncDelay an artificial delay added to each sync
 */
public record NodeConfig(
    TransportConfig transport,
    Configuration initialMembers,
    boolean joinsExistingCluster,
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

    public static final long DEFAULT_COUNT = 10_000;
    public static final long DEFAULT_CATCH_UP_ENTRIES = 5_000;
    public static final int UNLIMITED = Integer.MAX_VALUE;

    public static final SnapshotConfig DEFAULT =
        new SnapshotConfig(DEFAULT_COUNT, DEFAULT_CATCH_UP_ENTRIES, UNLIMITED);

    public SnapshotConfig(long count, long catchUpEntries, int maxPartBytes) {
      this(count, catchUpEntries, maxPartBytes, UNLIMITED);
    }

    public SnapshotConfig withMaxHeldBytes(int bytes) {
      return new SnapshotConfig(count, catchUpEntries, maxPartBytes, bytes);
    }
  }
}
