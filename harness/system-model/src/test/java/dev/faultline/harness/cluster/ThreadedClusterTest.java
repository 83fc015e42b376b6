package dev.faultline.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ThreadedClusterTest {

  private static final Duration SOON = Duration.ofSeconds(10);
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 4001);

  /** What was done, in the order in which it ended. */
  private final List<String> done = new CopyOnWriteArrayList<>();

  private final CompletableFuture<Void> firstIsKilled = new CompletableFuture<>();
  private boolean somethingStays;

  private final CompletableFuture<Void> removalIsAskedFor = new CompletableFuture<>();

  private final ThreadedCluster cluster =
      new ThreadedCluster(
          ClusterKind.PROCESS,
          new ClusterLayout(
              SystemAdapter.describe(new Replaceable()),
              SystemOptions.STANDARD,
              List.of("n1", "n2"),
              LinkBackend.DIRECT,
              0,
              Path.of("data"),
              Path.of("logs"),
              Optional.empty(),
              false,
              /* clocksCanBeSet= */ true,
              Optional.empty()),
          new DirectLinks(SystemAdapter.describe(new Replaceable()), Map.of()),
          new ClusterInfrastructure(
              Map.of("n1", ADDRESS, "n2", ADDRESS), Map.of(), SOON, this::takeAwayTheRest),
          Map.of("n1", new Node("n1"), "n2", new Node("n2")),
          Map.of());

  @Test
  void actsOnOneNodeWaitForOneAnotherAndNotForThoseOnOthers() {
    CompletableFuture<Void> killed = cluster.kill("n1").toCompletableFuture();
    CompletableFuture<Void> started = cluster.start("n1").toCompletableFuture();
    assertThat(cluster.start("n2")).succeedsWithin(SOON);
    assertThat(killed).isNotDone();

    firstIsKilled.complete(null);

    assertThat(started).succeedsWithin(SOON);
    assertThat(done).containsExactly("start n2", "kill n1", "start n1");
  }

  @Test
  void aClusterThatIsClosedEndsItsNodesAndDoesNothingMore() throws IOException {
    cluster.close();
    cluster.close();
    assertThat(done).containsExactlyInAnyOrder("end n1", "end n2", "clean up").endsWith("clean up");
    assertThat(cluster.start("n1"))
        .failsWithin(SOON)
        .withThrowableThat()
        .withMessageContaining("the cluster is closed");
  }

  @Test
  void aSecondCloseRetriesOnlyTheCleanup() throws IOException {
    somethingStays = true;
    assertThatThrownBy(cluster::close).hasMessage("a network is left");
    somethingStays = false;
    done.clear();
    cluster.close();
    assertThat(done).containsExactly("clean up");
  }

  @Test
  void anUnknownNodeFailsTheStage() {
    assertThat(cluster.kill("n9"))
        .failsWithin(SOON)
        .withThrowableThat()
        .withMessageContaining("there is no node 'n9'");
  }

  @Test
  void clientsAreOfferedAddresses() {
    assertThat(cluster.clientEndpoints()).containsEntry("n1", new ClientEndpoint.Address(ADDRESS));
  }

  /** Another fault may have stopped it, and without it the others may never agree. */
  @Test
  void aNodeWhoseRemovalIsUndecidedGoesOnWhenItIsWantedAgain() {
    var _ = cluster.leave("n1");
    assertThat(removalIsAskedFor).succeedsWithin(SOON);
    var _ = cluster.join("n1");
    assertThat(cluster.start("n1")).succeedsWithin(SOON);
    assertThat(done).containsExactly("join n1", "resume n1", "start n1");
  }

  private final class Replaceable extends JavaSystem {

    Replaceable() {
      super(ThreadedClusterTest.class);
    }

    @Override
    protected List<String> arguments(NodeAddresses node) {
      return List.of();
    }

    @Override
    public boolean changesMembers() {
      return true;
    }

    @Override
    public Membership membership(
        Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
      return new Undecided();
    }
  }

  /** Lists both nodes, and never answers a request for a change. */
  private final class Undecided implements Membership {

    @Override
    public CompletionStage<Map<String, Boolean>> members(String through) {
      return CompletableFuture.completedFuture(Map.of("n1", true, "n2", true));
    }

    @Override
    public CompletionStage<Void> remove(String through, String node) {
      removalIsAskedFor.complete(null);
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<Void> add(String through, String node) {
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<Void> promote(String through, String node) {
      return new CompletableFuture<>();
    }

    @Override
    public void close() {}
  }

  private void takeAwayTheRest() throws IOException {
    if (somethingStays) {
      throw new IOException("a network is left");
    }
    done.add("clean up");
  }

  private final class Node implements ClusterNode {

    private final String name;

    Node(String name) {
      this.name = name;
    }

    @Override
    public void start() {
      done.add("start " + name);
    }

    @Override
    public void kill() {
      firstIsKilled.join();
      done.add("kill " + name);
    }

    @Override
    public void pause() {}

    @Override
    public void resume() {
      done.add("resume " + name);
    }

    @Override
    public void setAllowedExit(AllowedExit exits) {}

    @Override
    public void join(List<String> members) {
      done.add("join " + name);
    }

    @Override
    public NodeCondition condition() {
      return NodeCondition.RUNNING;
    }

    @Override
    public void shutDown() {
      done.add("end " + name);
    }
  }
}
