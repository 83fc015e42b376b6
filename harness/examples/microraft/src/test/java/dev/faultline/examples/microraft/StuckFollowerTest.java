package dev.faultline.examples.microraft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedCluster;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A bug of MicroRaft 0.9 that a hunt led to, as it happens. A follower fetches a snapshot from the
 * leader and from another follower. If a part of it arrives while the follower knows no leader, it
 * notes that it has asked for the next part, and then fails with a {@link NullPointerException}
 * before it asks ({@code InstallSnapshotRequestHandler}, line 318). It never asks again, until
 * there is another snapshot or another leader.
 *
 * <p>This test fails once that is mended. It can go then.
 */
@Tag("nightly")
class StuckFollowerTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");

  /** As many as it takes until nodes take another snapshot. */
  private static final int ENOUGH_FOR_A_SNAPSHOT = 150;

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final MicroRaftSystem system = new MicroRaftSystem();
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          system,
          new SystemOptions(
              Optional.empty(),
              Duration.ofMillis(100),
              Duration.ofSeconds(1),
              Optional.empty(),
              Optional.empty()),
          NODES,
          scheduler,
          new SplittableRandom(1),
          SimulatorFaultRates.CALM,
          new ClusterEvents() {
            @Override
            public void exited(NodeExit exit) {
              throw new AssertionError(exit);
            }

            @Override
            public void lost(String why) {}
          },
          NodeWatch.NONE);

  @Test
  void aFollowerThatMissedItsLeaderWaitsForAnotherSnapshot() {
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
    String leader = Objects.requireNonNull(status("n1").leader());
    List<String> followers = NODES.stream().filter(node -> !node.equals(leader)).toList();
    String other = followers.getFirst();
    String behind = followers.getLast();
    cluster.kill(behind);
    write(leader, ENOUGH_FOR_A_SNAPSHOT);

    cluster.start(behind);
    LinkState late = LinkState.slow(Duration.ofMillis(3500), Duration.ZERO);
    LinkState slow = LinkState.slow(Duration.ofSeconds(1), Duration.ZERO);
    cluster.shapeLinks(Map.of(new Link(other, behind), late, new Link(leader, behind), slow));
    scheduler.runFor(Duration.ofMillis(1500));
    cluster.shapeLinks(
        Map.of(new Link(other, behind), late, new Link(leader, behind), LinkState.CUT));
    scheduler.runFor(Duration.ofSeconds(4));
    cluster.shapeLinks(Map.of());

    scheduler.runFor(Duration.ofHours(1));
    assertThat(status(behind).leader()).isEqualTo(leader);
    assertThat(status(behind).appliedIndex()).isZero();

    write(leader, ENOUGH_FOR_A_SNAPSHOT);
    scheduler.runFor(Duration.ofSeconds(5));
    assertThat(status(behind).appliedIndex()).isEqualTo(status(leader).appliedIndex());
  }

  private void write(String node, int times) {
    try (var clients = system.clientsOf(cluster.clientEndpoints(), Duration.ofSeconds(2))) {
      Client client = join(clients.open(node));
      for (int i = 0; i < times; i++) {
        assertThat(join(client.invoke(new Operation.Write("k", i)))).isInstanceOf(Outcome.Ok.class);
      }
    }
  }

  private NodeStatus status(String node) {
    return join(cluster.status(node));
  }

  private <T> T join(CompletionStage<T> stage) {
    while (!stage.toCompletableFuture().isDone()) {
      assertThat(scheduler.runNext()).isTrue();
    }
    return stage.toCompletableFuture().join();
  }
}
