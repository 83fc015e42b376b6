package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Disks that fail, fill up, stall and change bits under the bundled server. */
class FailingDisksTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");

  /** Nodes that hardly write still sync for each election, so that the shares are large. */
  private static final Map<SimulatorFault, Double> BAD_DISKS =
      Map.of(
          SimulatorFault.DISK_ERRORS,
          0.3,
          SimulatorFault.BIT_ROT,
          1.0,
          SimulatorFault.STALL,
          0.2,
          SimulatorFault.CLOCK_JUMP,
          0.01);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<NodeExit> exits = new ArrayList<>();
  private final List<NodeEvent.Started> lives = new ArrayList<>();

  @Test
  @Tag("nightly")
  void aServerThatStopsAsItShouldBreaksNoPromiseAndComesBack() {
    SimulatedCluster cluster = cluster(BAD_DISKS);
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
    cluster.startBackgroundFaults();
    Set<String> wereDown = new HashSet<>();
    for (int i = 0; i < 6_000; i++) {
      scheduler.runFor(Duration.ofMillis(50));
      NODES.stream()
          .filter(node -> condition(cluster, node) == NodeCondition.DOWN)
          .forEach(wereDown::add);
    }
    assertThat(wereDown).containsExactlyInAnyOrderElementsOf(NODES);
    cluster.stopMachineFaults();
    scheduler.runFor(Duration.ofSeconds(20));
    assertThat(NODES).allMatch(node -> condition(cluster, node) == NodeCondition.RUNNING);
    assertThat(exits).isEmpty();
  }

  /** On one machine or on all, right after a file was written, renamed or removed. */
  @Tag("nightly")
  @Test
  void powerThatFailsBetweenTwoChangesOfFilesTakesNothingThatWasPromised() {
    SimulatedCluster cluster =
        cluster(Map.of(SimulatorFault.CRASH_AFTER_WRITE, 0.5), "--snapshot-count", "5");
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
    int before = lives.size();
    cluster.startBackgroundFaults();
    for (int i = 0; i < 60; i++) { // A leader that begins anew writes.
      String node = NODES.get(i % NODES.size());
      cluster.kill(node);
      scheduler.runFor(Duration.ofSeconds(1));
      cluster.start(node);
      scheduler.runFor(Duration.ofSeconds(4));
    }
    assertThat(lives.size()).isGreaterThan(before + 2 * 60);
    cluster.stopMachineFaults();
    scheduler.runFor(Duration.ofSeconds(60));
    assertThat(status(cluster).leader()).isNotNull();
    assertThat(exits).isEmpty();
  }

  @Test
  void aLeaderStaysOnceAllIsHealed() {
    SimulatedCluster cluster =
        cluster(Map.of(SimulatorFault.POWER_LOSS, 0.5, SimulatorFault.CLOCK_JUMP, 0.5));
    cluster.startAll();
    cluster.startBackgroundFaults();
    scheduler.runFor(Duration.ofSeconds(5));
    cluster.stopMachineFaults();
    scheduler.runFor(Duration.ofSeconds(20));
    NodeStatus healed = status(cluster);
    scheduler.runFor(Duration.ofSeconds(60));
    assertThat(healed.leader()).isNotNull();
    assertThat(status(cluster).term()).isEqualTo(healed.term());
  }

  private NodeStatus status(SimulatedCluster cluster) {
    CompletableFuture<NodeStatus> status = cluster.status("n1").toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(1));
    return status.join();
  }

  private static NodeCondition condition(SimulatedCluster cluster, String node) {
    return cluster.condition(node).toCompletableFuture().join();
  }

  private SimulatedCluster cluster(Map<SimulatorFault, Double> faults, String... arguments) {
    return new SimulatedCluster(
        new RaftSystem(),
        new SystemOptions(
            Optional.empty(),
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Optional.empty(),
            Optional.empty(),
            List.of(arguments)),
        NODES,
        scheduler,
        new SplittableRandom(1),
        new SimulatorFaultRates(1_000_000, 0, 2_000_000, faults, Set.of()),
        new ClusterEvents() {
          @Override
          public void exited(NodeExit exit) {
            exits.add(exit);
          }

          @Override
          public void lost(String why) {}
        },
        event -> {
          if (event instanceof NodeEvent.Started began) {
            lives.add(began);
          }
        });
  }
}
