package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.DocumentedProject.Ran;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.RunDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs whose client is a program. */
@Tag("deterministic")
@Tag("nightly")
class ClientProgramIT {

  private static final Path FIXTURES =
      Path.of("src/test/resources/client-program").toAbsolutePath();
  private static final String SIMULATED =
      " --cluster simulated --seed 1 --faults pause --every 2s --fault-duration 1s";

  @TempDir Path directory;

  private Ran follow(String script) throws Exception {
    return DocumentedProject.empty(directory)
        .follow("cp -r '" + FIXTURES + "' project; cd project; " + script);
  }

  @Test
  void findsADuplicateFromTheClientsRetryAndReplaysItAfterTheProjectHasMoved() throws Exception {
    Ran ran =
        follow(
            """
            echo 'operations: {order: {arguments: {id: unique}, do: place}}
            rules: {once: {ask: list, recovered: each order.id exactly once}}' >>store.yaml
            ../faultline run --system store.yaml --out first --arguments mode=retry %s || true
            cd ..; mv project moved; cd moved
            ../faultline run -f first/latest/scenario.yaml --out second
            """
                .formatted(SIMULATED));

    assertThat(ran.status()).as(ran.said()).isEqualTo(1);
    RunDirectory first = RunDirectory.open(directory.resolve("moved/first/latest"));
    assertThat(first.checksums()).content().contains("client.py");
    assertThat(directory.resolve("moved/second/latest/history.ndjson"))
        .hasSameBinaryContentAs(first.path().resolve("history.ndjson"));
  }

  @Test
  void errorsInTheLogOfACorrectClientAreNoFinding() throws Exception {
    Ran ran =
        follow("../faultline run --system store.yaml --out runs --workload append" + SIMULATED);

    assertThat(ran.status()).as(ran.said()).isZero();
    assertThat(directory.resolve("project/runs/latest/logs/client-program.log"))
        .content()
        .contains("panic:");
  }

  @Test
  void malformedOutputStopsTheRunWhichStillRemovesItsKeysFromAnExistingCluster() throws Exception {
    Ran ran =
        follow(
            """
            /usr/bin/python3 -u server.py 0 >server.log &
            trap "kill $!" EXIT
            until [ -s server.log ]; do sleep 0.1; done
            sed -i 's/mode: correct/mode: noisy/' store.yaml
            ../faultline run --system store.yaml --workload append --seed 1 --duration 1m \\
              --cluster existing --endpoints 127.0.0.1:$(cat server.log)
            """);

    assertThat(ran.said())
        .contains("UNKNOWN", "reconnecting")
        .containsIgnoringWhitespaces("a line that is not JSON")
        .containsIgnoringWhitespaces("Correct the client program");
    assertThat(directory.resolve("project/server.log"))
        .content()
        .containsPattern("removed [1-9]\\d* left 0");
  }

  @Test
  void anInterruptionWhileTheClientStartsIsNoInternalError() throws Exception {
    follow("echo \"import sys; open('$PWD/started', 'w').close(); sys.stdin.read()\" >client.py");
    GivenOptions options =
        GivenOptions.NONE
            .with(ClusterSettings.SYSTEM, directory.resolve("project/store.yaml").toString())
            .with(ClusterSettings.CLUSTER, "process");

    try (RunSetup setup =
            RunSetup.of(Scenario.resolve(options), directory.resolve("runs"), List.of());
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Run run = new Run(setup.request(), RunListener.SILENT);
      Future<?> report = thread.submit(() -> run.execute());
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> Files.exists(directory.resolve("project/started")));
      run.interrupt();

      assertThatThrownBy(report::get)
          .cause()
          .isInstanceOf(EnvironmentException.class)
          .hasMessageContaining("interrupted");
    }
  }

  @Test
  @Tag("scheduled")
  void generatedPythonClientWorksWithASimulatedJavaServer() throws Exception {
    Ran ran =
        follow(
            """
            ../faultline init python
            PATH=/usr/bin:/bin ../faultline run --system chaos/system.yaml --duration 4s --concurrency 4 %s
            """
                .formatted(SIMULATED));

    assertThat(ran.status()).as(ran.said()).isZero();
  }
}
