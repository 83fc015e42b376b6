package dev.faultline.raft.stepped;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.FixedLeaderProtocol;
import dev.faultline.raft.multipaxos.PaxosPolicy;
import dev.faultline.raft.multipaxos.PaxosProtocol;
import dev.faultline.raft.requests.ProtocolConfig;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future.State;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Five whole servers in one thread, through files that are none. */
class SteppedClusterTest {

  private static final int ROUNDS = 12;
  private static final int WRITES_A_ROUND = 60;

  @Test
  void aPutAtAFollowerIsReadAtEveryServer() {
    var cluster = new SteppedCluster(5, 1);
    SteppedServer leader = cluster.awaitLeader();
    SteppedServer follower =
        cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();

    cluster.await(put(follower, "key"));

    for (SteppedServer server : cluster.servers()) {
      assertThat(keys(cluster, server)).containsExactly("key");
    }
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void acknowledgedWritesOutliveCrashesAndTornLogs(long seed) {
    assertNothingIsLost(new SteppedCluster(5, seed), seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @Tag("nightly")
  void nothingIsLostWithAnotherProtocol(long seed) {
    assertNothingIsLost(new SteppedCluster(5, seed, new FixedLeaderProtocol()), seed);
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void nothingIsLostWithPaxos(long seed) {
    var paxos = new PaxosProtocol(ProtocolConfig.defaults(), PaxosPolicy.SOUND);
    assertNothingIsLost(new SteppedCluster(3 + 2 * (int) (seed % 3), seed, paxos), seed);
  }

  private static void assertNothingIsLost(SteppedCluster cluster, long seed) {
    List<String> acknowledged =
        storm(cluster, seed).entrySet().stream()
            .filter(write -> write.getValue().state() == State.SUCCESS)
            .map(Map.Entry::getKey)
            .toList();

    assertThat(acknowledged).hasSizeGreaterThan(ROUNDS * WRITES_A_ROUND / 2);
    for (SteppedServer server : cluster.servers()) {
      assertThat(keys(cluster, server)).containsAll(acknowledged);
    }
  }

  @Tag("nightly")
  @Test
  void aSeedRepeatsItsRunInAnotherJvm() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    List<String> here = tracedRun();
    List<String> there;
    try (var lines = other.inputReader()) {
      there = lines.lines().filter(line -> line.startsWith("trace ")).toList();
    }

    assertThat(here).hasSizeGreaterThan(1_000);
    assertThat(there).isEqualTo(here);
  }

  /** Prints what a run did. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) {
      tracedRun().forEach(System.out::println);
    }
  }

  private static List<String> tracedRun() {
    var cluster = new SteppedCluster(5, 42);
    storm(cluster, 42);
    return cluster.trace().stream().map(line -> "trace " + line).toList();
  }

  /**
   * Clients write while servers crash, or lose their network. It ends with a crash of all.
   *
   * @return the answers, by the key that was written
   */
  private static Map<String, CompletableFuture<PutResponse>> storm(
      SteppedCluster cluster, long seed) {
    var random = new SplittableRandom(seed);
    var answers = new LinkedHashMap<String, CompletableFuture<PutResponse>>();
    cluster.awaitLeader();
    for (int round = 0; round < ROUNDS; round++) {
      SteppedServer victim = any(cluster, random);
      boolean crashes = random.nextBoolean();
      if (crashes) {
        victim.crash();
      } else {
        cluster.cutOff(victim.id(), true);
      }
      for (int i = 0; i < WRITES_A_ROUND; i++) {
        SteppedServer server = any(cluster, random);
        if (server.isUp()) {
          String key = "k" + answers.size();
          answers.put(key, put(server, key));
        }
        cluster.run(Duration.ofMillis(50));
      }
      if (crashes) {
        victim.start();
      } else {
        cluster.cutOff(victim.id(), false);
      }
    }
    cluster.servers().forEach(SteppedServer::crash);
    cluster.servers().forEach(SteppedServer::start);
    cluster.awaitLeader();
    return answers;
  }

  private static SteppedServer any(SteppedCluster cluster, SplittableRandom random) {
    return cluster.servers().get(random.nextInt(cluster.servers().size()));
  }

  private static CompletableFuture<PutResponse> put(SteppedServer server, String key) {
    return server
        .etcd()
        .put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).build())
        .toCompletableFuture();
  }

  private static List<String> keys(SteppedCluster cluster, SteppedServer server) {
    ByteString all = ByteString.copyFrom(new byte[1]);
    return cluster
        .await(server.etcd().range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build()))
        .getKvsList()
        .stream()
        .map(entry -> entry.getKey().toStringUtf8())
        .toList();
  }
}
