package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.docker.NeedsDocker;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters of real nodes go on with all that they acknowledged once their disks work again. */
@Timeout(600)
@Tag("nightly")
class BadDisksIT {

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final int MAX_HEALINGS = 4;

  @TempDir Path runs;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "etcd"})
  void processesSurviveThem(String system) throws Exception {
    survive(system, ClusterKind.PROCESS);
  }

  @NeedsDocker
  @ParameterizedTest
  @ValueSource(strings = {"raft", "etcd"})
  @Tag("scheduled")
  void containersSurviveThem(String system) throws Exception {
    survive(system, ClusterKind.DOCKER);
  }

  private void survive(String system, ClusterKind kind) throws Exception {
    Optional<String> missing = DiskFaultSupport.missingPrerequisite(kind);
    assumeTrue(missing.isEmpty(), () -> "disks that fail take " + missing.orElseThrow());
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(
                    ClusterSettings.SYSTEM,
                    system,
                    ClusterSettings.CLUSTER,
                    kind.label(),
                    ClusterSettings.NODES,
                    "3",
                    FaultSettings.FAULTS,
                    "disk")));
    try (RunSetup preparation = RunSetup.of(scenario, runs, List.of());
        InteractiveCluster cluster = InteractiveCluster.start(preparation.request(), _ -> {});
        var clients = preparation.request().system().clients(cluster.addresses(), PATIENCE)) {
      long written = 0;
      for (String fault : List.of("slow", "full", "error", "lost-writes")) {
        assertThat(call(clients, "n1", new Operation.Write("k", ++written)))
            .isInstanceOf(Outcome.Ok.class);
        assertThat(cluster.inject(FaultSpec.parse("disk:" + fault)))
            .satisfies(record -> assertThat(record.effect()).isEqualTo(Effect.EFFECTIVE));
        assertThat(heal(cluster)).isEmpty();
        for (String node : cluster.nodes()) {
          assertThat(call(clients, node, new Operation.Read("k")).toString())
              .as("%s after disk:%s", node, fault)
              .contains(String.valueOf(written));
        }
      }
      assertThat(cluster.exits()).isEmpty();
    }
  }

  /** On a busy machine, a restarted node can take longer to answer than one healing waits. */
  private static List<String> heal(InteractiveCluster cluster) {
    List<String> problems = cluster.heal();
    for (int i = 1; i < MAX_HEALINGS && !problems.isEmpty(); i++) {
      problems = cluster.heal();
    }
    return problems;
  }

  private static Outcome call(ClientFactory clients, String node, Operation operation) {
    Client client = clients.open(node).toCompletableFuture().join();
    try {
      return client.invoke(operation).toCompletableFuture().join();
    } finally {
      client.close().toCompletableFuture().join();
    }
  }
}
