package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.SimulatedCluster;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.EtcdSystem;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.jetcd.JetcdClientFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases, locks and elections over a network, on the bundled server and on etcd. */
@Tag("nightly")
class CoordinationRequestsIT {

  /** The first request of a kind takes a second on a busy machine; one of them waits in vain. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  @ParameterizedTest
  @ValueSource(strings = {"raft", "etcd"})
  void areAnsweredAlike(String system, @TempDir Path runs) throws Exception {
    assumeTrue(
        !system.equals("etcd") || EtcdSystem.PROGRAM.onPath().isPresent(),
        "no etcd on the path (Debian: apt-get install etcd-server)");
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(
                    ClusterSettings.SYSTEM, system,
                    ClusterSettings.NODES, "1",
                    FaultSettings.FAULTS, "none")));
    try (RunSetup preparation = RunSetup.of(scenario, runs, List.of());
        InteractiveCluster cluster = InteractiveCluster.start(preparation.request(), _ -> {});
        var clients = new JetcdClientFactory(cluster.addresses(), PATIENCE, null)) {
      Client client = clients.open("n1").toCompletableFuture().join();
      assertThat(
              CoordinationProgram.run(
                  operation -> client.invoke(operation).toCompletableFuture().join()))
          .isEqualTo(CoordinationProgram.EXPECTED);
    }
  }

  @Test
  void areAnsweredAlikeByASimulatedNode() {
    VirtualScheduler scheduler = new VirtualScheduler();
    RaftSystem raft = new RaftSystem();
    SimulatedCluster cluster =
        new SimulatedCluster(
            raft,
            SystemOptions.STANDARD,
            List.of("n1"),
            scheduler,
            new SplittableRandom(1),
            SimulatorFaultRates.CALM,
            new ClusterEvents() {
              @Override
              public void exited(NodeExit exit) {
                throw new AssertionError(exit);
              }

              @Override
              public void lost(String why) {
                throw new AssertionError(why);
              }
            },
            NodeWatch.NONE);
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
    try (var clients = raft.clientsOf(cluster.clientEndpoints(), Duration.ofSeconds(1))) {
      Client client = clients.open("n1").toCompletableFuture().join();
      assertThat(
              CoordinationProgram.run(operation -> {
                var answer = client.invoke(operation).toCompletableFuture();
                while (!answer.isDone()) {
                  assertThat(scheduler.runNext()).isTrue();
                }
                return answer.join();
              }))
          .isEqualTo(CoordinationProgram.EXPECTED);
    }
  }
}
