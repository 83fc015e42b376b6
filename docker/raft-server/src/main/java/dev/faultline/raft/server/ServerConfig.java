package dev.faultline.raft.server;

import ch.qos.logback.classic.Level;
import com.google.common.net.HostAndPort;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.deviation.Deviation;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.server.StartException.ConfigException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The server's validated configuration. {@link ServerOption} describes each setting.
 *
 * @param members the address at which this node reaches each initial member, including itself;
 *     these may be proxies, and so may differ between nodes
 * @param laterMembers the addresses of nodes that may be added later
 * @param joinsExistingCluster whether the node joins an existing cluster; applies only if its data
 *     directory is empty
 */
record ServerConfig(
    NodeId self,
    Path dataDir,
    HostAndPort listenClient,
    HostAndPort listenPeer,
    @Nullable HostAndPort listenMetrics,
    SortedMap<NodeId, HostAndPort> members,
    SortedMap<NodeId, HostAndPort> laterMembers,
    boolean joinsExistingCluster,
    SortedMap<NodeId, HostAndPort> clientAddresses,
    String clusterToken,
    TlsOptions tls,
    ServerProtocol protocol,
    ProtocolConfig consensus,
    SnapshotConfig snapshots,
    AutoCompaction compaction,
    Duration fsyncDelay,
    boolean settableClock,
    @Nullable Deviation deviation,
    boolean exitWithStdin,
    Level logLevel) {

  /** The same minimum as etcd's, so that one or two lost heartbeats do not trigger an election. */
  private static final int MIN_HEARTBEATS_PER_ELECTION = 5;

  private static final long MAX_ELECTION_TIMEOUT_MILLIS = 50_000;

  ServerConfig validate() throws ConfigException {
    if (!members.containsKey(self)) {
      throw new ConfigException(
          "--name " + self + " is not in --initial-cluster, which has " + members.keySet());
    }
    require(
        Collections.disjoint(members.keySet(), laterMembers.keySet()),
        "--later-members names a node that is also in --initial-cluster");
    // Avoids Duration.multipliedBy, which loads BigDecimal and adds 50 ms to start-up.
    long heartbeatMillis = consensus.heartbeat().toMillis();
    long timeoutMillis = consensus.electionTimeout().toMillis();
    require(heartbeatMillis >= 1, "--heartbeat-interval must be at least 1 ms");
    if (timeoutMillis < MIN_HEARTBEATS_PER_ELECTION * heartbeatMillis) {
      throw new ConfigException(
          "--election-timeout (%d ms) must be at least %d times --heartbeat-interval (%d ms)"
              .formatted(timeoutMillis, MIN_HEARTBEATS_PER_ELECTION, heartbeatMillis));
    }
    require(
        timeoutMillis <= MAX_ELECTION_TIMEOUT_MILLIS,
        "--election-timeout must be at most " + MAX_ELECTION_TIMEOUT_MILLIS + " ms");
    require(snapshots.count() >= 1, "--snapshot-count must be at least 1");
    require(snapshots.catchUpEntries() >= 0, "--snapshot-catchup-entries must be at least 0");
    require(snapshots.maxPartBytes() >= 1, "--max-part-bytes must be at least 1");
    require(consensus.maxStepEntries() >= 1, "--max-step-entries must be at least 1");
    require(snapshots.maxHeldBytes() >= 1, "--max-held-bytes must be at least 1");
    require(
        consensus.maxBatchBytes() >= 1 && consensus.maxInflight() >= 1,
        "--max-batch-bytes and --max-inflight must be at least 1");
    require(
        !consensus.heartbeatsHaveEntries() || protocol == ServerProtocol.RAFT,
        "--entries-in-heartbeats requires --protocol raft");
    require(!fsyncDelay.isNegative(), "--fsync-delay must be at least 0 ms");
    require(
        !settableClock || listenMetrics != null,
        "--settable-clock requires --listen-metrics, on whose port it is served");
    return this;
  }

  private static void require(boolean condition, String message) throws ConfigException {
    if (!condition) {
      throw new ConfigException(message);
    }
  }

  /** Returns the address at which this node reaches each initial or later member. */
  SortedMap<NodeId, HostAndPort> nodes() {
    SortedMap<NodeId, HostAndPort> nodes = new TreeMap<>(members);
    nodes.putAll(laterMembers);
    return nodes;
  }
}
