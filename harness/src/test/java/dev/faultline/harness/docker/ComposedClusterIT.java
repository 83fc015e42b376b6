package dev.faultline.harness.docker;

import static dev.faultline.harness.docker.RealCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services that a compose file describes; each is a script. */
@NeedsDocker
@Tag("nightly")
class ComposedClusterIT {

  private static final String SERVICES =
      """
      x-server: &server
        image: faultline/net:latest
        command: httpd -f -p 80 -h /shared
        volumes: [shared:/shared]
        depends_on: {init: {condition: service_completed_successfully}}
        healthcheck: {test: wget -q -O - http://127.0.0.1/made, interval: 200ms}
      services:
        init:
          image: faultline/net:latest
          entrypoint: [sh, -c]
          command: ["echo by $$WHO > /shared/made"]
          environment: {WHO: init}
          volumes: [shared:/shared]
        one:
          <<: *server
          networks: {default: {aliases: [first]}}
        two: *server
        flaky:
          image: faultline/net:latest
          command: sh -c 'echo a life; [ -e /again ] || { touch /again; exit 1; }; exec sleep 1000000'
          restart: on-failure
        client:
          image: faultline/net:latest
          hostname: tester
          command: sh -c 'wget -q -O - http://first/made; hostname; exec sleep 1000000'
          depends_on: {one: {condition: service_healthy}}
          volumes: ["./commands:/opt/antithesis/test/v1/made:ro"]
      volumes: {shared: }
      """;

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final List<String> told = new CopyOnWriteArrayList<>();

  @TempDir Path directory;

  @Test
  void servicesStartInTheirOrderFindOneAnotherAndCanBeBroken() throws Exception {
    Path file = Files.writeString(directory.resolve("compose.yaml"), SERVICES);
    command("first_look", "echo $FROM; touch $FAULTLINE_HISTORIES/one; cat /etc/hostname; exit 3");
    command("anytime_wait", "sleep 1000000 & wait");
    Files.writeString(directory.resolve("commands/notes"), "not executable");
    SystemDescription system =
        ComposeFile.read(file, List.of()).system(getClass().getClassLoader());
    Path logs = directory.resolve("logs");
    try (RunLedger ledger = RunLedger.open(directory.resolve("ledgers"), "test-composed")) {
      try (ManagedCluster cluster = create(system, ledger, logs)) {
        join(cluster.startAll());
        await()
            .atMost(PATIENCE)
            .untilAsserted(
                () -> assertThat(logs.resolve("client/node.log")).hasContent("by init\ntester\n"));
        await().atMost(PATIENCE).until(() -> isHealthy(cluster, "two"));
        await()
            .atMost(PATIENCE)
            .untilAsserted(
                () -> assertThat(logs.resolve("flaky/node.log")).hasContent("a life\na life\n"));
        canBeCutOff(cluster);
        commandsRunInTheirContainer(cluster, logs);
        join(cluster.kill("one"));
        assertThat(join(cluster.condition("one"))).isEqualTo(NodeCondition.DOWN);
        join(cluster.start("one"));
        await().atMost(PATIENCE).until(() -> isHealthy(cluster, "one"));
      }
      assertThat(told).isEmpty();
      EngineView engine = EngineView.connect();
      assertThat(engine.containers(ledger.id())).isEmpty();
      assertThat(engine.volumes(ledger.id())).isEmpty();
    }
  }

  private static void canBeCutOff(ManagedCluster cluster) {
    Link link = new Link("one", "two");
    join(cluster.probe(link, 0));
    join(cluster.shapeLinks(Map.of(link, LinkState.CUT)));
    assertThat(cluster.probe(link, 0)).failsWithin(PATIENCE);
    join(cluster.shapeLinks(Map.of()));
    join(cluster.probe(link, 0));
  }

  private static void commandsRunInTheirContainer(ManagedCluster cluster, Path logs) {
    CommandRunner client =
        cluster.commandRunners().stream()
            .filter(place -> place.name().equals("client"))
            .findFirst()
            .orElseThrow();
    List<TestCommand> commands = join(client.list());
    assertThat(commands)
        .extracting(TestCommand::toString)
        .containsExactly("made/anytime_wait", "made/first_look");
    assertThat(join(client.start(commands.getLast(), Map.of("FROM", "here")).onExit()))
        .isEqualTo(new TestCommandResult(3, "here\ntester\n"));
    assertThat(logs.resolve("client/histories/one")).exists();
    RunningCommand waiting = client.start(commands.getFirst(), Map.of());
    waiting.cancel();
    assertThat(join(waiting.onExit()).exitCode()).isEqualTo(137);
  }

  private void command(String name, String script) throws IOException {
    Path folder = Files.createDirectories(directory.resolve("commands"));
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static boolean isHealthy(ManagedCluster cluster, String node) {
    try {
      join(cluster.checkHealth(node));
      return true;
    } catch (CompletionException _) {
      return false;
    }
  }

  private ManagedCluster create(SystemDescription system, RunLedger ledger, Path logs)
      throws Exception {
    return DockerCluster.create(
        new ClusterLayout(
            system,
            SystemOptions.STANDARD,
            List.of("one", "two"),
            LinkBackend.PACKETS,
            1,
            directory.resolve("data"),
            logs,
            Optional.empty(),
            false,
            /* clocksCanBeSet= */ true,
            Optional.empty()),
        Map.of(),
        ledger,
        new SplittableRandom(),
        new ClusterEvents() {
          @Override
          public void exited(NodeExit exit) {
            told.add(exit.toString());
          }

          @Override
          public void lost(String why) {
            told.add(why);
          }
        });
  }
}
