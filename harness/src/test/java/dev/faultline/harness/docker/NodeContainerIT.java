package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.nemeses.NodeCondition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's container whose program is a script. */
@NeedsDocker
class NodeContainerIT {

  /** An image with a shell, which every cluster of containers needs. */
  private static final SystemOptions SHELL =
      new SystemOptions(
          Optional.empty(),
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          Optional.empty(),
          Optional.of(Pod.IMAGE));

  private static final List<String> CRASHES_ON_SIGTERM = List.of("n1", "n3");
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final List<String> told = new CopyOnWriteArrayList<>();

  @TempDir Path directory;

  @Tag("nightly")
  @Test
  void aNodeThatJoinsHasAnotherCommandAndKeepsItsDataUntilTheyAreErased() throws Exception {
    ClusterLayout layout =
        new ClusterLayout(
            Systems.ofClassPath().named("raft"),
            SHELL,
            List.of("n1"),
            LinkBackend.PACKETS,
            1,
            directory.resolve("data"),
            directory.resolve("logs"),
            Optional.empty(),
            false,
            /* clocksCanBeSet= */ true,
            Optional.empty());
    Path log = directory.resolve("logs/node.log");
    try (RunLedger ledger = RunLedger.open(directory.resolve("ledgers"), "test-container");
        DockerInfrastructure infrastructure =
            DockerInfrastructure.create(
                layout, Map.of(), ledger, new SplittableRandom(), new Events())) {
      NodeContainer node =
          new NodeContainer(
              infrastructure,
              "n1",
              NodeContainerIT::tellsItsLives,
              null,
              log,
              NodeDisk.plainDirectory(directory.resolve("data")));
      node.setAllowedExit(AllowedExit.ANY);
      node.start();
      awaitEnd(node);
      node.join(List.of("n1", "n2"));
      awaitEnd(node);
      node.erase();
      assertThat(node.condition()).isEqualTo(NodeCondition.DOWN);
      node.join(List.of("n1"));
      awaitEnd(node);
      assertThat(told).isEmpty();

      node.setAllowedExit(AllowedExit.ORDERLY);
      node.join(CRASHES_ON_SIGTERM);
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(log).content().endsWith("up\n"));
      node.terminate();
      await().atMost(PATIENCE).until(() -> !told.isEmpty());
      node.shutDown();
    }
    assertThat(log).hasContent("[]\n[] [n1, n2]\n[n1]\nup");
    assertThat(told).containsExactly(new NodeExit("n1", 139).toString());
  }

  private static void awaitEnd(NodeContainer node) {
    await().atMost(PATIENCE).until(() -> node.condition() == NodeCondition.DOWN);
  }

  private static Launch tellsItsLives(List<String> members) {
    if (members.equals(CRASHES_ON_SIGTERM)) {
      return Launch.of(List.of("sh", "-c", "trap 'exit 139' TERM; echo up; sleep 600 & wait"));
    }
    return Launch.of(
        List.of(
            "sh",
            "-c",
            "mkdir -p /data/of; echo '"
                + members
                + "' >>/data/of/lives; echo $(cat /data/of/lives)"));
  }

  private final class Events implements ClusterEvents {

    @Override
    public void exited(NodeExit exit) {
      told.add(exit.toString());
    }

    @Override
    public void lost(String why) {
      told.add(why);
    }
  }
}
