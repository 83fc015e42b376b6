package dev.faultline.raft.stepped;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.multipaxos.PaxosPolicy;
import dev.faultline.raft.multipaxos.PaxosProtocol;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import io.etcd.jetcd.api.PutRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A follower gets a snapshot of many parts through a network that loses, repeats and delays. */
class DisturbedSnapshotTest {

  /** So large that a block holds two values. */
  private static final ByteString VALUE = ByteString.copyFrom(new byte[300 << 10]);

  private static final int KEYS = 8;

  private static final List<String> SNAPSHOT_MESSAGES = List.of("Part", "Wanted");

  private static Stream<Arguments> clusters() {
    Protocol raft = new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND);
    Protocol paxos = new PaxosProtocol(ProtocolConfig.defaults(), PaxosPolicy.SOUND);
    return LongStream.rangeClosed(1, 30)
        .boxed()
        .flatMap(seed ->
            Stream.of(Arguments.of("raft", raft, seed), Arguments.of("paxos", paxos, seed)));
  }

  @Tag("nightly")
  @ParameterizedTest(name = "{0}, seed {2}")
  @MethodSource("clusters")
  void theFollowerCatchesUp(String name, Protocol protocol, long seed) {
    var cluster =
        new SteppedCluster(3, seed, protocol, new SnapshotConfig(4, 1, SnapshotConfig.UNLIMITED));
    SteppedServer leader = cluster.awaitLeader();
    SteppedServer follower =
        cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    cluster.cutOff(follower.id(), true);
    write(cluster, leader);
    cluster.cutOff(follower.id(), false);
    cluster.disturb(message -> SNAPSHOT_MESSAGES.contains(message.getClass().getSimpleName()));
    for (int life = 0; life < 3; life++) {
      cluster.run(Duration.ofMillis(1_500));
      follower.crash();
      follower.start();
    }
    cluster.run(Duration.ofMillis(1_500));
    cluster.disturb(message -> false);

    long written = cluster.awaitLeader().status().commitIndex();
    cluster.await(() -> follower.status().appliedIndex() >= written, "the follower");
  }

  private static void write(SteppedCluster cluster, SteppedServer server) {
    for (int key = 0; key < KEYS; key++) {
      cluster.await(
          server
              .etcd()
              .put(
                  PutRequest.newBuilder().setKey(copyFromUtf8("k" + key)).setValue(VALUE).build()));
    }
  }
}
