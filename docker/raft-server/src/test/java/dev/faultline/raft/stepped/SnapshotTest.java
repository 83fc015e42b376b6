package dev.faultline.raft.stepped;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.etcd.WatchStream.WatchClient;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower that lacks what the others' logs have no more gets it as a snapshot. */
class SnapshotTest {

  private static final int WRITES = 200;
  private static final long LEASE = 77;

  private final SteppedCluster cluster =
      new SteppedCluster(3, 1, new SnapshotConfig(20, 5, SnapshotConfig.UNLIMITED));
  private final List<WatchResponse> told = new ArrayList<>();
  private SteppedServer leader;
  private SteppedServer follower;

  @BeforeEach
  void cutAFollowerOffThatServesAWatch() {
    leader = cluster.awaitLeader();
    follower =
        cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    var watched = WatchCreateRequest.newBuilder().setKey(copyFromUtf8("key"));
    follower
        .etcd()
        .watch(
            new WatchClient() {
              @Override
              public boolean isReady() {
                return true;
              }

              @Override
              public void send(WatchResponse response) {
                told.add(response);
              }
            })
        .request(WatchRequest.newBuilder().setCreateRequest(watched).build());
    cluster.cutOff(follower.id(), true);
    cluster.await(
        leader
            .etcd()
            .leases()
            .grant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(9_000).build()));
    for (int i = 1; i <= WRITES; i++) {
      cluster.await(leader.etcd().put(put("key", "v" + i)));
    }
  }

  @Test
  void watchesAndLeasesContinueWithoutAGap() {
    reconnect();

    assertThat(told.stream().flatMap(response -> response.getEventsList().stream()))
        .extracting(event -> event.getKv().getValue().toStringUtf8())
        .containsExactlyElementsOf(
            IntStream.rangeClosed(1, WRITES).mapToObj(i -> "v" + i).toList());
    assertThat(valueAt(told.getFirst().getHeader().getRevision() + 50)).isEqualTo("v50");
    var lease = LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build();
    assertThat(cluster.await(follower.etcd().leases().timeToLive(lease)).getGrantedTTL())
        .isEqualTo(9_000);
  }

  @Test
  void aWatchIsNotifiedIfItsRevisionIsCompacted() {
    long revision = cluster.await(leader.etcd().put(put("other", ""))).getHeader().getRevision();
    cluster.await(
        leader.etcd().compact(CompactionRequest.newBuilder().setRevision(revision).build()));
    reconnect();

    assertThat(told.getLast().getCanceled()).isTrue();
    assertThat(told.getLast().getCompactRevision()).isEqualTo(revision);
  }

  @Test
  void aRestartedFollowerLoadsTheSnapshot() {
    reconnect();
    follower.crash();
    cluster.cutOff(follower.id(), true);
    follower.start();

    assertThat(valueAt(0)).isEqualTo("v" + WRITES);
  }

  private void reconnect() {
    cluster.cutOff(follower.id(), false);
    cluster.await(
        () -> follower.status().appliedIndex() >= leader.status().commitIndex(), "the follower");
    assertThat(cluster.trace()).anyMatch(line -> line.endsWith(" Part"));
    cluster.run(Duration.ofSeconds(1));
  }

  /** Reads at the follower alone. */
  private String valueAt(long revision) {
    var range =
        RangeRequest.newBuilder()
            .setKey(copyFromUtf8("key"))
            .setRevision(revision)
            .setSerializable(true)
            .build();
    return cluster.await(follower.etcd().range(range)).getKvs(0).getValue().toStringUtf8();
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)).build();
  }
}
