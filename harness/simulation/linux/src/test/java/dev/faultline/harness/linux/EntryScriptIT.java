package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.ImmutableListMultimap;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.kernel.NameTable;
import dev.faultline.harness.simulation.programs.ContainerMount;
import dev.faultline.harness.simulation.programs.ContainerPrivileges;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.system.Launch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what entry scripts rely on: users, file owners, process 1 and name resolution. */
@Tag("nightly")
class EntryScriptIT {
  private static final int SIGSEGV_EXIT_CODE = 139;
  private static final int SIGTERM_EXIT_CODE = 143;
  private static final Launch SLEEP = Launch.of(List.of("sleep", "1000"));
  private static final ContainerMount VOLUME = new ContainerMount.Volume("/data", false, true);

  @TempDir private static Path folder;
  private static UnpackedImage image;
  private static String dockerOutput;

  @BeforeAll
  static void createImage() throws Exception {
    try {
      HostCheck.requireContainers();
    } catch (EnvironmentException e) {
      Assumptions.abort(e.what());
    }
    Path root = folder.resolve("root");
    UnpackedImage files =
        ContainerFixture.imageOf(
            root,
            ConformanceIT.compile(folder, "container").toString(),
            "sh",
            "cat",
            "chown",
            "getent",
            "id",
            "mv",
            "setpriv",
            "sleep",
            "stat",
            "sync",
            "uname");
    Files.createDirectory(root.resolve("data"));
    Path etc = Files.createDirectory(root.resolve("etc"));
    Files.writeString(etc.resolve("passwd"), "root:x:0:0::/root:\n\ndb:x:70:71::/data:\n");
    Files.writeString(etc.resolve("group"), "root:x:0:\ndb:x:71:\nssl:x:101:www,db\n");
    ImageOwners owners =
        new ImageOwners(new TreeMap<>(Map.of("/data", new ImageOwners.Entry(70, 71, 0555))));
    image =
        new UnpackedImage(files.reference(), files.digest(), root, files.configuration(), owners);
    dockerOutput = Files.readString(ConformanceIT.copy(folder, "container.expected"));
  }

  private static NodeContainer sleeper(
      String user, ContainerPrivileges privileges, boolean hasInit) {
    return new NodeContainer(
        image, SLEEP, "/", user, privileges, "box", List.of(), false, hasInit, "TERM");
  }

  private static NodeContainer sleeper(ContainerMount... mounts) {
    return NodeContainer.of(image, SLEEP, "box", List.of(mounts));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void theSimulatorMatchesDocker(int seed) throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(seed)) {
      var node =
          simulation.start(
              NodeContainer.of(image, Launch.of(List.of("container")), "box", List.of()));
      assertThat(node.awaitLog(SIGSEGV_EXIT_CODE)).isEqualTo(dockerOutput);
    }
  }

  @Test
  @Tag("scheduled")
  void theExpectedOutputIsThatOfDocker() throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "docker info >/dev/null 2>&1").start().waitFor() == 0,
        "requires Docker");
    String script =
        """
        image=$(tar --owner=0 --group=0 --mode=go=rX -c . | docker import -)
        trap 'docker rmi "$image" >/dev/null' EXIT
        docker run --rm --pull never --network none --ulimit core=0 "$image" container
        """;
    Process docker =
        new ProcessBuilder("sh", "-ec", script)
            .directory(image.root().toFile())
            .redirectErrorStream(true)
            .start();
    assertThat(docker.getInputStream()).hasContent(dockerOutput);
    assertThat(docker.waitFor()).isEqualTo(SIGSEGV_EXIT_CODE);
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0 0 /root",
    "db, 70 71 101 /data",
    "70, 70 71 101 /data",
    "db:ssl, 70 101 /data",
    "5, 5 0 /",
    "5:6, 5 6 /"
  })
  void theUserComesFromTheImagesFiles(String user, String idsAndHome) throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      assertThat(
              simulation
                  .start(sleeper(user, ContainerPrivileges.DEFAULT, false))
                  .shell("echo $(id -u) $(id -G) $HOME"))
          .isEqualTo(idsAndHome + "\n");
    }
  }

  @Test
  void aVolumeIsNotOnTheDeviceOfSharedMemory() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      List<String> devices =
          simulation
              .start(sleeper(VOLUME))
              .shell(": >/dev/shm/a; stat -c %d /dev/shm /dev/shm/a /data")
              .lines()
              .toList();
      assertThat(devices.getFirst()).isEqualTo(devices.get(1)).isNotEqualTo(devices.get(2));
    }
  }

  @Test
  void anUnknownUserIsRefused() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      assertThatThrownBy(() -> simulation.start(sleeper("www", ContainerPrivileges.DEFAULT, false)))
          .hasMessageContaining("/etc/passwd has no user 'www'");
    }
  }

  @Test
  void rootHasOnlyTheConfiguredCapabilities() throws Exception {
    var privileges =
        ContainerPrivileges.of(List.of("ssl"), List.of("cap_setuid"), List.of("ALL"), false);
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      assertThat(
              simulation
                  .start(sleeper("", privileges, false))
                  .shell("setpriv --reuid db id; ! chown 1 /etc"))
          .contains("uid=70(db) gid=0(root) groups=0(root),101(ssl)", "Operation not permitted");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void ownersSurviveAPowerLossAndThoseOfVolumesAnUpgrade(int seed) throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(seed)) {
      var node = simulation.start(sleeper(VOLUME));
      assertThat(node.shell("stat -c '%u %a' /data")).isEqualTo("70 555\n");
      node.shell(": >/data/a; chown -R 5 /data /etc/group; sync; mv /data/a /data/b");
      String owners = "stat -c %u /data /data/* /etc/group";

      node.machine.losePower();
      node.machine.start();
      assertThat(node.shell(owners)).isEqualTo("5\n5\n5\n");

      node.machine.kill();
      node.machine.install(sleeper(VOLUME));
      node.machine.start();
      assertThat(node.shell(owners)).isEqualTo("5\n5\n0\n");
    }
  }

  @Test
  void sharedVolumesAndSecretsHaveTheirOwners() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      simulation
          .start(sleeper(new ContainerMount.SharedVolume("/job", "v", false, true, false)))
          .shell(": >/job/a; chown 5:6 /job/a");
      var server =
          simulation.start(
              sleeper(
                  new ContainerMount.SharedVolume("/srv", "v", false, true, false),
                  new ContainerMount.Content("/key", "", 7, 8, 0400)));
      assertThat(server.shell("stat -c %u:%g /srv/a /key")).isEqualTo("5:6\n7:8\n");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aProgramWithoutAHandlerStopsOnlyUnderAnInitProcess(boolean hasInit) throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      var node = simulation.start(sleeper("", ContainerPrivileges.DEFAULT, hasInit));
      node.shell("echo up >/proc/1/fd/1; sleep 1");
      node.machine.terminate();
      assertThat(node.awaitLog(hasInit ? SIGTERM_EXIT_CODE : 0)).isEqualTo("up\n");
    }
  }

  @Test
  void namesResolveThroughDnsAndTheHostsFile() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      simulation.network.addHost(new Host("n1", Host.address(1), false));
      simulation.network.setNames(
          "n1",
          new NameTable(
              ImmutableListMultimap.of("db", Host.address(2), "db", Host.address(3)),
              ImmutableListMultimap.of("extra", Host.address(4))));
      String script =
          """
          uname -n; cat /etc/hostname
          echo 10.0.0.5 appended >>/etc/hosts
          getent hosts box db extra appended 10.0.0.3
          getent hosts other || echo unknown
          """;
      var node =
          simulation.start(
              NodeContainer.of(image, Launch.of(List.of("sh", "-ec", script)), "box", List.of()));
      assertThat(node.awaitLog())
          .isEqualToNormalizingWhitespace(
              "box box 10.0.0.1 box 10.0.0.2 db 10.0.0.3 db 10.0.0.4 extra 10.0.0.5 appended 10.0.0.3 db unknown");
    }
  }
}
