package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that are hit when they have just reached a rare moment, or have just been elected. */
@Tag("nightly")
class TargetedFaultsTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final String REPLACED = "a leader went on after a pause while another one led";

  private final VirtualScheduler scheduler = new VirtualScheduler();

  private SimulatedCluster cluster(double share) {
    return cluster(SimulatorFault.TARGETED_FAULTS, share);
  }

  private SimulatedCluster cluster(SimulatorFault fault, double share) {
    SimulatedCluster cluster =
        new SimulatedCluster(
            new RaftSystem(),
            new SystemOptions(
                Optional.empty(),
                Duration.ofMillis(100),
                Duration.ofSeconds(1),
                Optional.empty(),
                Optional.empty(),
                List.of()),
            NODES,
            scheduler,
            new SplittableRandom(1),
            new SimulatorFaultRates(1_000_000, 1, 1_000_000, Map.of(fault, share), Set.of()),
            new ClusterEvents() {
              @Override
              public void exited(NodeExit exit) {
                throw new AssertionError(exit.toString());
              }

              @Override
              public void lost(String why) {}
            },
            NodeWatch.NONE);
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
    cluster.startBackgroundFaults();
    return cluster;
  }

  /** Nothing but kills is asked for: that a leader stood still is the ambush's doing. */
  private static void restartNodes(SimulatedCluster cluster, VirtualScheduler scheduler) {
    for (int i = 0; i < 200 && !cluster.coverageCounts().containsKey(REPLACED); i++) {
      String node = NODES.get(i % NODES.size());
      cluster.kill(node);
      scheduler.runFor(Duration.ofMillis(500));
      cluster.start(node);
      scheduler.runFor(Duration.ofSeconds(10));
    }
  }

  @Test
  void aRestartMayPauseTheLeader() {
    SimulatedCluster cluster = cluster(1);
    restartNodes(cluster, scheduler);
    assertThat(cluster.coverageCounts()).containsKey(REPLACED);
  }

  @Test
  void nothingHappensIfTheFaultIsDisabled() {
    SimulatedCluster cluster = cluster(0);
    restartNodes(cluster, scheduler);
    assertThat(cluster.coverageCounts()).doesNotContainKey(REPLACED);
  }

  @Test
  void allIsWellSoonAfterFaultsEnd() {
    SimulatedCluster cluster = cluster(1);
    restartNodes(cluster, scheduler);
    cluster.stopMachineFaults();
    scheduler.runFor(Duration.ofSeconds(30));
    assertThat(NODES.stream().map(node -> leaderSeenBy(cluster, node)).distinct()).hasSize(1);
  }

  @Test
  void coupsDeposeLeadersUntilFaultsEnd() {
    SimulatedCluster cluster = cluster(SimulatorFault.LEADER_CHURN, 1);
    scheduler.runFor(Duration.ofMinutes(3));
    assertThat(cluster.coverageCounts())
        .containsKey("a leader made way because no majority answered");
    assertThat(term(cluster)).isGreaterThan(20);
    cluster.stopMachineFaults();
    scheduler.runFor(Duration.ofSeconds(30));
    long settled = term(cluster);
    scheduler.runFor(Duration.ofMinutes(1));
    assertThat(term(cluster)).isEqualTo(settled);
    assertThat(NODES.stream().map(node -> leaderSeenBy(cluster, node)).distinct()).hasSize(1);
  }

  private static long term(SimulatedCluster cluster) {
    return cluster.status(NODES.getFirst()).toCompletableFuture().join().term();
  }

  private static Optional<String> leaderSeenBy(SimulatedCluster cluster, String node) {
    NodeStatus status = cluster.status(node).toCompletableFuture().join();
    return Optional.ofNullable(status.leader());
  }
}
