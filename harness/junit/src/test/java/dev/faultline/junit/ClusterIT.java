package dev.faultline.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.NodeAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class ClusterIT {

  @ChaosTest(options = "nodes=3")
  void anotherNodeLeadsOnceTheLeaderIsCutOff(Cluster cluster) {
    String old = cluster.leader().orElseThrow();
    assertThat(cluster.inject("partition:isolate-leader")).contains(old);
    await().until(() -> cluster.leader().filter(leader -> !leader.equals(old)).isPresent());
    cluster.heal();

    assertThat(cluster.inject("kill:leader")).hasSize(1).doesNotContain(old);
    cluster.heal();
    cluster.heal(); // Does no harm.

    assertThatThrownBy(() -> cluster.inject("kill:leadr"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("kill:leader");
    assertThatThrownBy(() -> cluster.inject("corrupt"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("corrupt needs a cluster that can");
    assertThatThrownBy(() -> cluster.inject("disconnect"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cannot");
  }

  @ChaosTest(cluster = "docker", options = "nodes=3")
  void containersAreBrokenAlike(Cluster cluster) {
    String old = cluster.leader().orElseThrow();
    assertThat(cluster.inject("disconnect:leader")).containsExactly(old);
    await().until(() -> cluster.leader().filter(leader -> !leader.equals(old)).isPresent());
    cluster.heal();
  }

  @ChaosTest(options = "nodes=1")
  void aViolationNamesItsNodeAndSaysHowItIsRepeated(Cluster cluster, RecordedHistory history) {
    history.run("write", "x", 1, () -> {});
    history.on("n1").call("read", "x", null, () -> 2);
    assertThatThrownBy(() -> history.assertLinearizable("register"))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith("INVALID")
        .hasMessageMatching("(?s).* client \\d+ +n1 +read .*")
        .hasMessageContaining("-Dfaultline.seed=" + cluster.seed());
  }

  @Test
  void aClusterLeavesAPageWithItsFaultsAndWhatWasFound() throws IOException {
    Path page;
    try (Cluster cluster = Faultline.start(scenario -> scenario.nodes(1))) {
      page = cluster.directory().resolve("report.html");
      cluster.history().on("n1").run("write", "x", 1, () -> {});
      cluster.inject("kill");
      cluster.heal();
      cluster.history().assertLinearizable("register");
      Thread.currentThread().interrupt(); // As a timeout does.
    }
    assertThat(Thread.interrupted()).isTrue();
    assertThat(Files.readString(page)).contains("VALID", "1 kill");
  }

  /** Only this test knows how to speak to it; Faultline only starts and breaks it. */
  @ChaosTest(system = "scenarios/greeter.yaml", options = "nodes=1")
  void aFileAmongTheResourcesDescribesASystemThatOnlyTheTestSpeaksTo(Cluster cluster)
      throws IOException {
    assertThat(lives(cluster)).isEqualTo(1);
    cluster.inject("kill");
    cluster.heal();
    assertThat(lives(cluster)).isEqualTo(2);
  }

  private static int lives(Cluster cluster) throws IOException {
    int port = cluster.endpoints().values().iterator().next().getPort();
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.getInputStream().read();
    }
  }

  /** A server that ends when anything is sent to it. */
  public static final class Mortal extends JavaSystem {

    public Mortal() {
      super(Mortal.class);
    }

    @Override
    protected List<String> arguments(NodeAddresses node) {
      return List.of(String.valueOf(node.client().getPort()));
    }

    public static void main(String[] args) throws IOException {
      int port = Integer.parseInt(args[0]);
      try (var listener = new ServerSocket(port, 10, InetAddress.getLoopbackAddress())) {
        while (true) {
          try (Socket client = listener.accept()) {
            if (client.getInputStream().read() >= 0) {
              System.exit(3);
            }
          }
        }
      }
    }
  }

  @Test
  void aNodeThatEndsByItselfFailsTheTest() {
    assertThatThrownBy(
            () -> {
              try (Cluster cluster =
                  Faultline.start(scenario -> scenario.system(Mortal.class).nodes(2))) {
                int port = List.copyOf(cluster.endpoints().values()).getLast().getPort();
                try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                  socket.getOutputStream().write(1);
                  assertThat(socket.getInputStream().read()).isNegative();
                }
                cluster.heal();
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageMatching("(?s).*n2 (has exited|exited unexpectedly with code 3).*");
  }

  @Test
  void aSystemWithoutClientsSaysHowItGetsThem() {
    assertThatThrownBy(
            () -> Faultline.run(scenario -> scenario.system(Mortal.class).faults("kill")))
        .isInstanceOf(NotReadyException.class)
        .hasMessageContaining("no client for Mortal")
        .hasMessageContaining("Override clients()");
  }
}
