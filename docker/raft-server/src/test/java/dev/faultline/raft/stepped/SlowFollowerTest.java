package dev.faultline.raft.stepped;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.multipaxos.PaxosPolicy;
import dev.faultline.raft.multipaxos.PaxosProtocol;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.ProtocolConfigs;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower that was away catches up while clients go on writing. */
class SlowFollowerTest {

  private static final Duration STEP = Duration.ofMillis(1);

  private static Protocol raft(ProtocolConfig config) {
    return new RaftProtocol(config, NodePolicy.SOUND);
  }

  private static Protocol paxos() {
    return new PaxosProtocol(ProtocolConfig.defaults(), PaxosPolicy.SOUND);
  }

  /** Messages overtake each other here, so that most requests come before their turn. */
  @Test
  void catchesUpWhereEachEntryTravelsAlone() {
    var config =
        ProtocolConfigs.withReplicationLimits(
            ProtocolConfig.of(Duration.ofMillis(20), Duration.ofMillis(200)), 1, 256);
    var cluster = new SteppedCluster(5, 1, raft(config), new SnapshotConfig(20, 5, 300));
    SteppedServer follower = cutOffFor(cluster, 600);
    cluster.cutOff(follower.id(), false);

    catchesUp(follower, cluster, 1);
  }

  /** The log grows by 10,000 entries while the snapshot is on its way. */
  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void catchesUpOverALinkThatTakesLongForASnapshot(boolean isPaxos) {
    var cluster =
        new SteppedCluster(
            3,
            1,
            isPaxos ? paxos() : raft(ProtocolConfig.defaults()),
            new SnapshotConfig(100, 50, SnapshotConfig.UNLIMITED));
    SteppedServer follower = cutOffFor(cluster, 10_000);
    cluster.cutOff(follower.id(), false);
    cluster.slowDown(follower.id(), 2_500);

    catchesUp(follower, cluster, 5);

    assertThat(cluster.trace().stream().filter(line -> line.endsWith(" Part")))
        .as("most parts travel once")
        .hasSizeBetween(10, 20);
  }

  /** Few entries can take much: these delete keys that are long, and not there. */
  @Tag("nightly")
  @Test
  void theLogIsKeptForFollowersUpToASizeOnly() {
    var cluster =
        new SteppedCluster(
            3,
            1,
            raft(ProtocolConfig.defaults()),
            new SnapshotConfig(10, 5_000, SnapshotConfig.UNLIMITED));
    SteppedServer leader = cluster.awaitLeader();
    var megabyte = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1 << 20]));
    for (int i = 0; i < 60; i++) {
      cluster.await(leader.etcd().deleteRange(megabyte.build()));
    }

    assertThat(leader.diskBytes()).isBetween(16L << 20, 50L << 20);
  }

  /** Returns a follower that is cut off, and has missed so many writes. */
  private static SteppedServer cutOffFor(SteppedCluster cluster, int writes) {
    SteppedServer leader = cluster.awaitLeader();
    SteppedServer follower =
        cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    cluster.cutOff(follower.id(), true);
    ByteString value = ByteString.copyFrom(new byte[600]);
    for (int key = 1; key <= writes; key++) {
      var answer = leader.etcd().put(put(key, value));
      if (key % 100 == 0) {
        cluster.await(answer);
      }
    }
    return follower;
  }

  /** Awaits that the follower lacks no more than the writes of some moments, of which all go on. */
  private static void catchesUp(
      SteppedServer follower, SteppedCluster cluster, int writesEachMilli) {
    SteppedServer leader = cluster.awaitLeader();
    long moments = 100;
    while (follower.status().appliedIndex()
        < leader.status().lastLogIndex() - moments * writesEachMilli) {
      assertThat(cluster.nowNanos()).isLessThan(Duration.ofMinutes(1).toNanos());
      for (int i = 0; i < writesEachMilli; i++) {
        var _ = leader.etcd().put(put(i, ByteString.EMPTY));
      }
      cluster.run(STEP);
    }
  }

  private static PutRequest put(int key, ByteString value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8("k" + key)).setValue(value).build();
  }
}
