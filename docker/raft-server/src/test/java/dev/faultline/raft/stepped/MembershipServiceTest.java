package dev.faultline.raft.stepped;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.etcd.EtcdError;
import dev.faultline.raft.multipaxos.PaxosPolicy;
import dev.faultline.raft.multipaxos.PaxosProtocol;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.PutRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** etcd's Cluster API on whole servers. */
class MembershipServiceTest {

  private static final PutRequest PUT = PutRequest.newBuilder().setKey(copyFromUtf8("k")).build();

  private final SteppedCluster cluster =
      new SteppedCluster(3, 1, new SnapshotConfig(20, 5, SnapshotConfig.UNLIMITED));
  private final SteppedServer leader = cluster.awaitLeader();
  private final SteppedServer follower =
      cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();

  private List<Member> members(SteppedServer server) {
    return cluster
        .await(server.etcd().membership().list(MemberListRequest.getDefaultInstance()))
        .getMembersList();
  }

  private long id(SteppedServer server) {
    return members(leader).stream()
        .filter(member -> member.getName().equals(server.id().name()))
        .mapToLong(Member::getID)
        .findFirst()
        .orElseThrow();
  }

  private CompletionStage<?> remove(SteppedServer through, long id) {
    return through.etcd().membership().remove(MemberRemoveRequest.newBuilder().setID(id).build());
  }

  private void refuses(EtcdError error, CompletionStage<?> asked) {
    assertThatThrownBy(() -> cluster.await(asked)).hasMessageContaining(error.text());
  }

  @Test
  void aNodeThatComesBackHasAnotherNumber() {
    long before = id(follower);
    cluster.await(remove(leader, before));
    assertThat(members(leader)).hasSize(2);
    refuses(EtcdError.MEMBER_NOT_FOUND, remove(leader, before));
    var request = MemberAddRequest.newBuilder().addPeerURLs("http://" + follower.id() + ":1");
    Member added = cluster.await(leader.etcd().membership().add(request.build())).getMember();
    assertThat(added.getID()).isNotEqualTo(before);
    assertThat(added.getName()).as("until it has begun").isEmpty();
    refuses(EtcdError.PEER_URLS_EXIST, leader.etcd().membership().add(request.build()));
  }

  @Test
  void onlyKnownNodesCanBeAdded() {
    refuses(
        EtcdError.UNKNOWN_PEER_URLS,
        leader
            .etcd()
            .membership()
            .add(MemberAddRequest.newBuilder().addPeerURLs("http://n9:1").build()));
  }

  @Test
  void clientsReceiveThePeerUrls() {
    var urls = MemberUpdateRequest.newBuilder().setID(id(follower)).addPeerURLs("http://new:1");
    cluster.await(follower.etcd().membership().update(urls.build()));
    assertThat(members(follower))
        .filteredOn(member -> member.getName().equals(follower.id().name()))
        .flatExtracting(Member::getPeerURLsList)
        .containsExactly("http://new:1");
  }

  @Test
  void leadershipMovesWhereTheLeaderIsAskedTo() {
    var move = MoveLeaderRequest.newBuilder().setTargetID(id(follower)).build();
    refuses(EtcdError.NOT_LEADER, follower.etcd().membership().moveLeader(move));
    cluster.await(leader.etcd().membership().moveLeader(move));
    assertThat(follower.isLeader()).isTrue();
  }

  @Test
  void aRemovedMemberServesNoMore() {
    cluster.await(remove(leader, id(follower)));
    cluster.await(() -> follower.status().members().member(follower.id()) == null, "it knows");
    refuses(EtcdError.NOT_FOR_LEARNERS, follower.etcd().put(PUT));
  }

  @Test
  void snapshotsKnowTheMembers() {
    cluster.await(remove(leader, id(follower)));
    for (int i = 0; i < 100; i++) {
      cluster.await(leader.etcd().put(PUT));
    }
    cluster.servers().stream()
        .filter(server -> server != follower)
        .forEach(server -> {
          server.crash();
          server.start();
        });
    SteppedServer next = cluster.awaitLeader();
    assertThat(next.status().members().voters()).hasSize(2).doesNotContain(follower.id());
  }

  @Test
  void membersOfPaxosStay() {
    var paxos =
        new SteppedCluster(3, 1, new PaxosProtocol(ProtocolConfig.defaults(), PaxosPolicy.SOUND));
    SteppedServer server = paxos.awaitLeader();
    Member member =
        paxos
            .await(server.etcd().membership().list(MemberListRequest.getDefaultInstance()))
            .getMembers(0);
    assertThatThrownBy(() -> paxos.await(remove(server, member.getID())))
        .hasMessageContaining(EtcdError.RECONFIGURATION_UNSUPPORTED.text());
  }
}
