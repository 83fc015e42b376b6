package dev.faultline.harness.docker;

import static dev.faultline.harness.docker.RealCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run of a Compose file leaves the user's files and volumes, and other runs, unchanged. */
@NeedsDocker
class ComposeSafetyIT {

  private static final String ONE_SERVICE =
      "services: {app: {image: 'faultline/net:latest', volumes: ['./data:/data']%s}}";

  private final EngineView engine = EngineView.connect();

  @TempDir Path temporary;
  private Path project;
  private RunLedger ledger;

  @BeforeEach
  void createProject() throws IOException {
    project = Files.createDirectory(temporary.resolve("my $(touch x) 'store', a:b"));
    ledger = RunLedger.open(temporary.resolve("ledgers"), "test-safety");
  }

  @AfterEach
  void nothingIsLeftInTheEngine() {
    assertThat(engine.containers(ledger.id())).isEmpty();
    assertThat(engine.volumes(ledger.id())).isEmpty();
  }

  @Tag("nightly")
  @Test
  void servicesWriteToSharedCopiesOfHostPaths() throws Exception {
    write("data/seed", "seed\n");
    write("data/sub/old", "old\n");
    write("single.conf", "conf\n");
    write("bound/b", "bound\n");
    Files.setPosixFilePermissions(
        project.resolve("data"), PosixFilePermissions.fromString("rwxr-x--x"));
    Files.createSymbolicLink(project.resolve("data/link"), Path.of("seed"));
    Files.createSymbolicLink(project.resolve("alias"), Path.of("data"));
    String file =
        """
        services:
          writer:
            image: faultline/net:latest
            command:
              - sh
              - -ec
              - |
                for f in /data/link /single.conf /bound/b /new/n /data/later/l; do echo more >>$$f; done
                rm /data/sub/old; echo fresh >/data/sub/fresh
                chown 999 /data/sub; chmod 700 /data/sub
            volumes:
              - ./data:/data
              - {type: bind, source: ./single.conf, target: /single.conf}
              - bound:/bound
              - ./not yet:/new
          app:
            image: faultline/net:latest
            depends_on: {writer: {condition: service_completed_successfully}}
            command:
              - sh
              - -c
              - |
                stat -c '%a %u' /alias; readlink /alias/link; ls /sub
                cat /alias/seed /single.conf /bound/b /new/n /later/l
                touch /alias/x 2>/dev/null || echo read-only
                ls -A /other; echo done; exec sleep 1000000
            volumes:
              - ./alias:/alias:ro
              - ${HERE}/data/sub:/sub
              - ./data/later:/later
              - ./single.conf:/single.conf:ro
              - bound:/bound
              - ./not yet:/new
              - ./not-yet:/other
        volumes:
          bound: {driver_opts: {type: none, o: bind, device: "${HERE}/bound"}}
        """;
    Object owner = Files.getAttribute(project.resolve("data"), "unix:uid");
    assertThat(run(file).lines())
        .containsExactly(
            ("751 " + owner + ",seed,fresh,seed,more,conf,more,bound,more,more,more,read-only,done")
                .split(",", -1));
    assertThat(project.resolve("data/seed")).hasContent("seed");
    assertThat(project.resolve("data/sub/old")).hasContent("old");
    assertThat(project.resolve("single.conf")).hasContent("conf");
    assertThat(project.resolve("bound/b")).hasContent("bound");
    assertThat(List.of("data/later", "data/sub/fresh", "not yet", "x"))
        .allSatisfy(path -> assertThat(project.resolve(path)).doesNotExist());
  }

  @Tag("nightly")
  @Test
  void eachRunGetsItsOwnCopyOfAnExternalVolume() throws Exception {
    DockerClient client = engine.client();
    String volume = "external-" + ledger.id();
    String file =
        """
        services:
          app:
            image: faultline/net:latest
            command: sh -c 'stat -c "%%u %%a" /data/f; cat /data/f; echo run >>/data/f; echo done; exec sleep 1000000'
            volumes: [data:/data]
        volumes: {data: {external: true, name: %s}}
        """
            .formatted(volume);
    assertThatThrownBy(() -> run(file)).hasMessageContaining(volume + " does not exist");
    String id =
        client
            .createContainerCmd(Pod.IMAGE)
            .withCmd("sh", "-c", "echo mine >/v/f; chown 999 /v/f; chmod 600 /v/f")
            .withHostConfig(HostConfig.newHostConfig().withBinds(Bind.parse(volume + ":/v")))
            .exec()
            .getId();
    try {
      client.startContainerCmd(id).exec();
      assertThat(client.waitContainerCmd(id).start().awaitStatusCode()).isZero();
      assertThat(run(file)).isEqualTo("999 600\nmine\ndone\n");
      assertThat(run(file)).isEqualTo("999 600\nmine\ndone\n");
    } finally {
      DockerSweeper.remove(client, id);
      client.removeVolumeCmd(volume).exec();
    }
  }

  @Tag("nightly")
  @Test
  void aDirectoryThatIsTooLargeOrHasASocketIsRefused() throws Exception {
    write("data/large", "x".repeat(2000));
    assertThatThrownBy(() -> create(ONE_SERVICE.formatted(", x-faultline: {max-copy-size: 1k}")))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("2,000 bytes, and the limit is 1,024");
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(temporary.resolve("s")));
      Files.move(temporary.resolve("s"), project.resolve("data/db.sock"));
      assertThatThrownBy(() -> create(ONE_SERVICE.formatted("")))
          .hasMessageContaining("contains the socket or device db.sock");
    }
  }

  @Tag("nightly")
  @Test
  void theSweeperRemovesTheCopiesOfACrashedRun() throws Exception {
    write("data/seed", "seed");
    try (var _ = create(ONE_SERVICE.formatted(""))) {
      assertThat(engine.volumes(ledger.id())).hasSize(1);
      new DockerSweeper().sweep(List.of(ledger.id()));
      assertThat(engine.volumes(ledger.id())).isEmpty();
    }
  }

  @Tag("nightly")
  @Test
  void aRunWithTheIdOfALiveRunLeavesThatRunAlone() throws Exception {
    String file = ONE_SERVICE.formatted("");
    try (var _ = create(file)) {
      int containers = engine.containers(ledger.id()).size();
      assertThatThrownBy(() -> create(file)).isInstanceOf(EnvironmentException.class);
      assertThat(engine.containers(ledger.id())).hasSize(containers);
    }
  }

  /** Overwrites every file that it is offered, and reports the first one. */
  private static final class Overwrite implements Corruption {
    final List<String> offered = new ArrayList<>();

    @Override
    public void backUp(Path directory) {}

    @Override
    public Optional<Damage> apply(Path directory) throws IOException {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          Files.writeString(file, "damaged\n");
          offered.add(directory.relativize(file).toString());
        }
      }
      return offered.stream().findFirst().map(file -> new Damage(file, List.of(), "overwritten"));
    }

    @Override
    public boolean includes(String file) {
      return true;
    }

    @Override
    public RandomGenerator random() {
      return new SplittableRandom(1);
    }
  }

  @Tag("nightly")
  @Test
  void corruptionReachesOnlyTheRunsCopyOfANodesOwnDataWhichAnUpgradeKeeps() throws Exception {
    write("data/own", "own\n");
    write("conf/settings", "settings\n");
    write("keys/key", "key\n");
    Files.createSymbolicLink(project.resolve("data/link"), Path.of("/keys/key"));
    String file =
        """
        services:
          app:
            image: faultline/net:latest
            command:
              - sh
              - -c
              - |
                echo start >>/common/starts
                echo $$(cat /data/own /data/conf/settings /keys/key /common/starts); exec sleep 1000000
            volumes: ['./data:/data', './conf:/data/conf:ro', './keys:/keys', 'common:/common']
          peer:
            image: faultline/net:latest
            command: sleep 1000000
            volumes: ['./keys:/keys', 'common:/common']
        volumes: {common: {}}
        """;
    Path log = project.resolve("logs/app/node.log");
    Overwrite corruption = new Overwrite();
    try (ManagedCluster cluster = create(file, List.of("app", "peer"), /* hasUpgrade= */ true)) {
      join(cluster.startAll());
      await().atMost(Duration.ofSeconds(60)).until(() -> Files.readString(log).endsWith("start\n"));
      join(cluster.kill("app"));
      assertThat(join(cluster.corrupt("app", corruption))).isPresent();
      join(cluster.install("app", true));
      join(cluster.start("app"));
      await().atMost(Duration.ofSeconds(60)).until(() -> Files.readAllLines(log).size() == 2);
    }
    assertThat(corruption.offered).containsExactly("data/own");
    assertThat(log).hasContent("own settings key start\ndamaged settings key start start");
    assertThat(project.resolve("data/own")).hasContent("own");
    assertThat(project.resolve("conf/settings")).hasContent("settings");
    assertThat(project.resolve("keys/key")).hasContent("key");
  }

  /** Returns the log of the service {@code app}, once it has printed "done". */
  private String run(String file) throws Exception {
    Path log = project.resolve("logs/app/node.log");
    Files.deleteIfExists(log);
    try (ManagedCluster cluster = create(file)) {
      join(cluster.startAll());
      return await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> Files.readString(log), text -> text.endsWith("done\n"));
    }
  }

  private ManagedCluster create(String text) throws Exception {
    return create(text, List.of("app"), /* hasUpgrade= */ false);
  }

  private ManagedCluster create(String text, List<String> nodes, boolean hasUpgrade)
      throws Exception {
    Path file = Files.writeString(project.resolve("compose.yaml"), text);
    SystemDescription system =
        ComposeFile.read(file, List.of("HERE=" + project)).system(getClass().getClassLoader());
    Upgrade toSameImage = new Upgrade(system, SystemOptions.STANDARD, "old", "new", nodes);
    return DockerCluster.create(
        new ClusterLayout(
            system,
            SystemOptions.STANDARD,
            nodes,
            LinkBackend.PACKETS,
            1,
            project.resolve("run-data"),
            project.resolve("logs"),
            Optional.empty(),
            false,
            /* clocksCanBeSet= */ false,
            hasUpgrade ? Optional.of(toSameImage) : Optional.empty()),
        Map.of(),
        ledger,
        new SplittableRandom(),
        new ClusterEvents() {
          @Override
          public void exited(NodeExit exit) {}

          @Override
          public void lost(String why) {}
        });
  }

  private void write(String path, String content) throws IOException {
    Files.createDirectories(project.resolve(path).resolveSibling(""));
    Files.writeString(project.resolve(path), content);
  }
}
