package dev.faultline.raft.stepped;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.FixedLeaderProtocol;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.requests.ProtocolConfig;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leases in whole clusters, in virtual time. */
class LeaseTest {

  private static final long TTL_SECONDS = 10;
  private static final long LEASE = 77;

  static List<Protocol> protocols() {
    return List.of(
        new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND), new FixedLeaderProtocol());
  }

  @ParameterizedTest
  @MethodSource("protocols")
  void aLeaseEndsWithItsKeysUnlessItIsRenewed(Protocol protocol) {
    var cluster = new SteppedCluster(3, 5, protocol);
    SteppedServer leader = cluster.awaitLeader();
    SteppedServer follower = follower(cluster, leader);
    grant(cluster, follower);
    for (int i = 0; i < 5; i++) {
      cluster.run(Duration.ofSeconds(TTL_SECONDS - 2));
      assertThat(keepAlive(cluster, follower)).isEqualTo(TTL_SECONDS);
    }
    assertThat(hasKey(cluster, leader)).isTrue();

    cluster.run(Duration.ofSeconds(TTL_SECONDS + 1));
    for (SteppedServer server : cluster.servers()) {
      assertThat(hasKey(cluster, server)).as(server.id().name()).isFalse();
    }
    assertThat(keepAlive(cluster, follower)).isZero();
    assertThat(remaining(cluster, follower)).isEqualTo(-1);
  }

  @Test
  void aNewLeaderGivesLeasesTheirWholeTimeAgain() {
    var cluster = new SteppedCluster(3, 6);
    SteppedServer first = cluster.awaitLeader();
    grant(cluster, first);
    cluster.run(Duration.ofSeconds(TTL_SECONDS - 2));
    assertThat(remaining(cluster, first)).isEqualTo(1);

    first.crash();
    SteppedServer second = cluster.awaitLeader();
    cluster.run(Duration.ofSeconds(TTL_SECONDS - 2));
    assertThat(hasKey(cluster, second)).isTrue();
    assertThat(remaining(cluster, second)).isBetween(1L, 2L);
    cluster.run(Duration.ofSeconds(3));
    assertThat(hasKey(cluster, second)).isFalse();
  }

  @Test
  void aLeaseThatWasGrantedOutlivesACrashOfAll() {
    var cluster = new SteppedCluster(3, 7);
    grant(cluster, cluster.awaitLeader());
    cluster.servers().forEach(SteppedServer::crash);
    cluster.servers().forEach(SteppedServer::start);
    assertThat(keepAlive(cluster, cluster.awaitLeader())).isEqualTo(TTL_SECONDS);
  }

  private static SteppedServer follower(SteppedCluster cluster, SteppedServer leader) {
    return cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
  }

  private static void grant(SteppedCluster cluster, SteppedServer server) {
    var grant = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build();
    cluster.await(server.etcd().leases().grant(grant));
    ByteString key = copyFromUtf8("key");
    cluster.await(server.etcd().put(PutRequest.newBuilder().setKey(key).setLease(LEASE).build()));
  }

  private static long keepAlive(SteppedCluster cluster, SteppedServer server) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    return cluster.await(server.etcd().leases().keepAlive(request)).getTTL();
  }

  private static long remaining(SteppedCluster cluster, SteppedServer server) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build();
    return cluster.await(server.etcd().leases().timeToLive(request)).getTTL();
  }

  private static boolean hasKey(SteppedCluster cluster, SteppedServer server) {
    var range = RangeRequest.newBuilder().setKey(copyFromUtf8("key")).build();
    return cluster.await(server.etcd().range(range)).getCount() == 1;
  }
}
