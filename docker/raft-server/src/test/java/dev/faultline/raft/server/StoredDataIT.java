package dev.faultline.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The server opens data directories that earlier versions wrote. Never regenerate them. */
@Timeout(180)
class StoredDataIT {

  @TempDir Path dir;

  /** Commit 2786554 wrote these directories, which contain only a log. */
  @Tag("nightly")
  @Test
  void dataOfTheFirstReleaseIsServed() throws Exception {
    assertEveryNodeServes(
        "1",
        keys ->
            assertThat(keys)
                .hasSize(24)
                .containsEntry("key-a", "second")
                .containsKeys("many/1", "many/20")
                .doesNotContainKey("key-e"));
  }

  /** Commit 5f38a0b8 wrote these directories, with {@code --snapshot-count 20}. */
  @Tag("nightly")
  @Test
  void storedSnapshotsAreServed() throws Exception {
    assertEveryNodeServes(
        "2",
        keys ->
            assertThat(keys)
                .containsEntry("key-1", "changed")
                .containsEntry("key-60", "value-60")
                .doesNotContainKey("key-2"));
  }

  private void assertEveryNodeServes(String version, Consumer<Map<String, String>> expected)
      throws Exception {
    Path archive = Path.of("src/test/resources/stored", version, "raft-data.tar.gz");
    int unpacked =
        new ProcessBuilder("tar", "xzf", archive.toString(), "-C", dir.toString())
            .inheritIO()
            .start()
            .waitFor();
    assertThat(unpacked).isZero();

    try (ServerProcesses cluster = new ServerProcesses(dir.resolve("raft-data"), 3)) {
      cluster.startAll();
      await().atMost(Duration.ofSeconds(30)).until(() -> !cluster.leader().isEmpty());

      for (String node : cluster.nodes()) {
        assertThat(everyKey(cluster, node)).as(node).satisfies(expected);
      }
    }
  }

  private static Map<String, String> everyKey(ServerProcesses cluster, String node) {
    ByteString fromTheFirstToTheLast = ByteString.copyFrom(new byte[1]);
    Map<String, String> found = new TreeMap<>();
    for (KeyValue entry :
        cluster
            .kv(node)
            .range(
                RangeRequest.newBuilder()
                    .setKey(fromTheFirstToTheLast)
                    .setRangeEnd(fromTheFirstToTheLast)
                    .build())
            .getKvsList()) {
      found.put(entry.getKey().toStringUtf8(), entry.getValue().toStringUtf8());
    }
    return found;
  }
}
