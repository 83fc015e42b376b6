package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.file.EtcdSystem;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was written is still there when no node is left that was there when it was written. */
@Timeout(600)
@Tag("nightly")
class ReplacedNodesIT {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @ParameterizedTest
  @ValueSource(strings = {"raft", "etcd"})
  void knowWhatTheirPredecessorsPromised(String system, @TempDir Path runs) throws Exception {
    assumeTrue(
        !system.equals("etcd") || EtcdSystem.PROGRAM.onPath().isPresent(), "there is no etcd");
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(ClusterSettings.SYSTEM, system, ClusterSettings.NODES, "3")));
    try (RunSetup preparation = RunSetup.of(scenario, runs, List.of());
        InteractiveCluster cluster = InteractiveCluster.start(preparation.request(), _ -> {});
        var clients = preparation.request().system().clients(cluster.addresses(), PATIENCE)) {
      await().until(() -> ask(clients, "n1", new Operation.Write("k", 7)) instanceof Outcome.Ok);
      Set<String> replaced = new HashSet<>();
      while (!replaced.containsAll(cluster.nodes())) {
        FaultRecord fault = cluster.inject(FaultSpec.parse("member:one"));
        if (fault.effect() == Effect.EFFECTIVE) {
          replaced.addAll(fault.targets());
        }
        await().atMost(Duration.ofMinutes(5)).until(cluster::heal, List::isEmpty);
      }
      for (String node : cluster.nodes()) {
        assertThat(ask(clients, node, new Operation.Read("k")))
            .isInstanceOfSatisfying(
                Outcome.Ok.class, read -> assertThat(read.value()).isEqualTo(Json.of(7)));
      }
      assertThat(cluster.exits()).isEmpty();
    }
  }

  private static Outcome ask(ClientFactory clients, String node, Operation operation) {
    Client client = clients.open(node).toCompletableFuture().join();
    try {
      return client.invoke(operation).toCompletableFuture().join();
    } finally {
      client.close().toCompletableFuture().join();
    }
  }
}
