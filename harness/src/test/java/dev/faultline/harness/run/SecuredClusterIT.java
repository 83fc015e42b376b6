package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.jetcd.JetcdClientFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters whose nodes, clients and probes speak TLS, on the bundled server and on etcd. */
@Timeout(300)
@Tag("nightly")
class SecuredClusterIT {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @ParameterizedTest
  @ValueSource(strings = {"raft", "etcd"})
  void serveAndBreakAsOthersDo(String system, @TempDir Path runs) throws Exception {
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(
                    ClusterSettings.SYSTEM, system,
                    ClusterSettings.NODES, "3",
                    ClusterSettings.TLS, "true")));
    try (RunSetup preparation = RunSetup.of(scenario, runs, List.of())) {
      RunRequest request = preparation.request();
      Path keys;
      try (InteractiveCluster cluster = InteractiveCluster.start(request, _ -> {});
          var known = request.system().clients(cluster.addresses(), PATIENCE);
          var stranger = new JetcdClientFactory(cluster.addresses(), Duration.ofSeconds(2), null)) {
        keys = RunFiles.certificatesDirectory(cluster.directory());
        assertThat(keys.resolve("client.key")).exists();
        assertThat(write(known)).isInstanceOf(Outcome.Ok.class);
        assertThat(write(stranger)).isNotInstanceOf(Outcome.Ok.class);

        assertThat(cluster.inject(FaultSpec.parse("partition:isolate-leader")).effect())
            .isEqualTo(Effect.EFFECTIVE);
        assertThat(cluster.heal()).isEmpty();
        assertThat(write(known)).isInstanceOf(Outcome.Ok.class);
      }
      assertThat(keys).doesNotExist();
    }
  }

  private static Outcome write(ClientFactory clients) {
    Client client = clients.open("n1").toCompletableFuture().join();
    try {
      return client.invoke(new Operation.Write("k", 1)).toCompletableFuture().join();
    } finally {
      client.close().toCompletableFuture().join();
    }
  }
}
