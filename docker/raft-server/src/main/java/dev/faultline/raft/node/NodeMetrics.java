package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.metrics.Histogram;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.metrics.Metrics.Counter;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

public final class NodeMetrics {

  private static final double FIRST_FSYNC_BOUND_SECONDS = 0.001;
  private static final int FSYNC_BUCKET_COUNT = 14;

  private final Metrics metrics;
  final Histogram fsyncDurations;
  final Histogram snapshotSaveDurations;

  /** The snapshot transfer counters, keyed by direction followed by peer name. */
  private final Map<String, Counter> transfers = new HashMap<>();

  private final Counter leaderChanges;
  final Counter failedProposals;
  private @Nullable NodeId lastLeader;

  public NodeMetrics(Metrics metrics) {
    this.metrics = metrics;
    snapshotSaveDurations =
        metrics.histogram(
            "etcd_debugging_snap_save_total_duration_seconds",
            "The total latency distributions of save called by snapshot.",
            Map.of(),
            Histogram.doublingBounds(FIRST_FSYNC_BOUND_SECONDS, FSYNC_BUCKET_COUNT));
    leaderChanges =
        metrics.counter(
            "etcd_server_leader_changes_seen_total", "The number of leader changes seen.");
    failedProposals =
        metrics.counter(
            "etcd_server_proposals_failed_total", "The total number of failed proposals seen.");
    fsyncDurations =
        metrics.histogram(
            "etcd_disk_wal_fsync_duration_seconds",
            "The latency distributions of fsync called by WAL.",
            Map.of(),
            Histogram.doublingBounds(FIRST_FSYNC_BOUND_SECONDS, FSYNC_BUCKET_COUNT));
  }

  void watch(Metrics metrics, Supplier<ConsensusStatus> status, LongSupplier pendingProposals) {
    metrics.gauge(
        "etcd_server_has_leader",
        "Whether or not a leader exists. 1 is existence, 0 is not.",
        () -> status.get().leader() == null ? 0 : 1);
    metrics.gauge(
        "etcd_server_is_leader",
        "Whether or not this member is a leader. 1 if is, 0 otherwise.",
        () -> status.get().role() == Role.LEADER ? 1 : 0);
    metrics.gauge(
        "etcd_server_proposals_committed_total",
        "The total number of consensus proposals committed.",
        () -> status.get().commitIndex());
    metrics.gauge(
        "etcd_server_proposals_applied_total",
        "The total number of consensus proposals applied.",
        () -> status.get().appliedIndex());
    metrics.gauge(
        "etcd_server_proposals_pending",
        "The current number of pending proposals to commit.",
        pendingProposals::getAsLong);
  }

  void snapshotSent(NodeId to) {
    countTransfer("send", "To", to);
  }

  void snapshotReceived(NodeId from) {
    countTransfer("receive", "From", from);
  }

  /** Counts a snapshot transfer. Must be called on the node's thread. */
  private void countTransfer(String direction, String label, NodeId peer) {
    transfers
        .computeIfAbsent(
            direction + peer,
            _ ->
                metrics.counter(
                    "etcd_network_snapshot_" + direction + "_success",
                    "Total number of successful snapshot " + direction + "s",
                    Map.of(label, peer.name())))
        .increment();
  }

  /** Counts a leader change, as etcd does, if {@code leader} differs from the last known leader. */
  void recordLeader(@Nullable NodeId leader) {
    if (leader != null && !leader.equals(lastLeader)) {
      leaderChanges.increment();
      lastLeader = leader;
    }
  }
}
