package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A majority is left alone. Half of the seeds hold nobody back. */
class QuorumLivenessCheckTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
  private static final int SEEDS = 8;

  private final List<NodeExit> exits = new ArrayList<>();

  @Tag("nightly")
  @Test
  void theBundledServerGetsOnWithABareMajority() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      trial(new RaftSystem(), seed);
    }
    assertThat(exits).isEmpty();
  }

  @Test
  void aSystemThatWaitsForEverIsFoundOutAndSaysHowItStands() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      trial(new WaitingSystem(0), seed);
    }
    assertThat(exits).isNotEmpty().hasSizeLessThan(SEEDS);
    assertThat(exits.getFirst().about().which()).isEqualTo(ClusterInvariant.MAJORITY_SERVES.word());
    assertThat(exits.getFirst().reason()).contains("waits for n1 to speak", "; held back: n");
  }

  @Test
  void aSystemThatIsOnlySlowIsNone() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      trial(new WaitingSystem(100), seed);
    }
    assertThat(exits).isEmpty();
  }

  private void trial(SimulatedSystem system, int seed) {
    VirtualScheduler scheduler = new VirtualScheduler();
    SimulatedCluster cluster =
        new SimulatedCluster(
            system,
            new SystemOptions(
                Optional.empty(),
                Duration.ofMillis(100),
                Duration.ofSeconds(1),
                Optional.empty(),
                Optional.empty(),
                List.of()),
            NODES,
            scheduler,
            new SplittableRandom(seed),
            SimulatorFaultRates.CALM,
            new ClusterEvents() {
              @Override
              public void exited(NodeExit exit) {
                exits.add(exit);
              }

              @Override
              public void lost(String why) {}
            },
            NodeWatch.NONE);
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
    cluster.stopMachineFaults();
    scheduler.runFor(Duration.ofSeconds(25));
    cluster.close();
  }

  /**
   * Nodes that answer nobody in time.
   *
   * @param commitsPerSecond how much they get done all the same
   */
  private record WaitingSystem(long commitsPerSecond) implements SimulatedSystem {

    @Override
    public String name() {
      return "waiting";
    }

    @Override
    public String description() {
      return "waits";
    }

    @Override
    public SimulatedNode simulate(SimulatedMachine machine, SystemOptions options) {
      return new SimulatedNode() {
        @Override
        public void receive(String peer, Object message) {}

        @Override
        public NodeStatus status() {
          long committed = commitsPerSecond * machine.trueTimeNanos() / 1_000_000_000;
          return new NodeStatus(machine.node(), null, 1, committed, committed);
        }

        @Override
        public String describeState() {
          return "waits for n1 to speak";
        }
      };
    }

    @Override
    public ClientFactory simulatedClients(
        Map<String, SimulatedConnection> connections, Duration timeout) {
      return new ClientFactory() {
        @Override
        public Set<Class<? extends Operation>> supports() {
          return Set.of(Operation.Write.class);
        }

        @Override
        public CompletionStage<Client> open(String node) {
          return CompletableFuture.failedFuture(new IOException("nobody answers"));
        }

        @Override
        public void close() {}
      };
    }
  }
}
