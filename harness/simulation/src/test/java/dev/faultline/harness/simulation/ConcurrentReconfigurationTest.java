package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that several people change at once, beside the fault that replaces them. */
@Tag("nightly")
class ConcurrentReconfigurationTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final RaftSystem raft = new RaftSystem();
  private final List<NodeExit> exits = new ArrayList<>();
  private final Set<String> spokenTo = new HashSet<>();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void allNodesVoteAgainAndNobodyElseIsLeft(long seed) {
    SimulatedCluster cluster = unleashed(seed);
    for (int i = 0; i < 12; i++) {
      String node = NODES.get(i % NODES.size());
      cluster.leave(node);
      scheduler.runFor(Duration.ofSeconds(5));
      cluster.join(node);
      cluster.kill(NODES.get(i % 2));
      scheduler.runFor(Duration.ofSeconds(1));
      cluster.start(NODES.get(i % 2));
    }
    assertThat(spokenTo)
        .as("members that never start")
        .containsAnyElementsOf(SimulatedSystem.PHANTOM_MEMBERS);
    assertWholeOnceHealed(cluster);
  }

  /**
   * 1. The fault removes a node. 2. Operators add it again, and remove another one. 3. It is
   * killed, and no majority is left that could agree on its next removal.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aNodeThatHasLeftRunsAgainAsSoonAsItIsWanted(long seed) {
    SimulatedCluster cluster = unleashed(seed);
    for (int i = 0; i < 12; i++) {
      String node = NODES.get(i % NODES.size());
      cluster.leave(node);
      scheduler.runFor(Duration.ofSeconds(15));
      cluster.kill(node);
      CompletionStage<Void> joined = cluster.join(node);
      scheduler.runFor(Duration.ofSeconds(60));
      assertThat(joined).as("%s, the %d. time", node, i + 1).isCompleted();
    }
    assertWholeOnceHealed(cluster);
  }

  private void assertWholeOnceHealed(SimulatedCluster cluster) {
    cluster.stopMachineFaults();
    scheduler.runFor(Duration.ofSeconds(60));
    Map<String, Boolean> voters = new LinkedHashMap<>();
    NODES.forEach(node -> voters.put(node, true));
    for (String node : NODES) {
      assertThat(cluster.status(node)).as(node).isCompleted();
      assertThat(members(cluster, node)).as("as %s knows them", node).isEqualTo(voters);
    }
    assertThat(exits).isEmpty();
  }

  private Map<String, Boolean> members(SimulatedCluster cluster, String through) {
    Membership membership =
        raft.simulatedOperator(cluster.connections(), true, Duration.ofSeconds(1)).orElseThrow();
    var answer = membership.members(through).toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(1));
    return answer.join();
  }

  private SimulatedCluster unleashed(long seed) {
    SimulatedCluster cluster = cluster(seed);
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
    cluster.startBackgroundFaults();
    return cluster;
  }

  private SimulatedCluster cluster(long seed) {
    return new SimulatedCluster(
        raft,
        SystemOptions.STANDARD,
        NODES,
        scheduler,
        new SplittableRandom(seed),
        new SimulatorFaultRates(
            1_000_000,
            0,
            2_000_000,
            Map.of(SimulatorFault.CONCURRENT_RECONFIGURATION, 1.0),
            Set.of()),
        new ClusterEvents() {
          @Override
          public void exited(NodeExit exit) {
            exits.add(exit);
          }

          @Override
          public void lost(String why) {}
        },
        event -> {
          if (event instanceof NodeEvent.Sent sent) {
            spokenTo.add(sent.peer());
          }
        });
  }
}
