package dev.faultline.harness.linux;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.programs.ContainerCommand;
import dev.faultline.harness.simulation.programs.ContainerMount;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs shell scripts in an image that is made of the host's programs. */
@Tag("nightly")
class ContainerIT {
  private static final DiskState POWER_LOSS = new DiskState(Duration.ZERO, false, false, true);
  private static final DiskState FULL = new DiskState(Duration.ZERO, true, false, false);

  /** With this seed, the first power loss of n1 undoes all unsynced changes. */
  private static final long LOSES_ALL =
      LongStream.range(0, 100)
          .filter(seed -> new Seed(seed).fork("disk of n1").random().nextBoolean())
          .findFirst()
          .orElseThrow();

  @TempDir private static Path root;
  private static UnpackedImage image;
  private static List<String> imageFiles;

  @TempDir private Path host;

  @BeforeAll
  static void createImage() throws IOException {
    try {
      HostCheck.requireContainers();
    } catch (EnvironmentException e) {
      Assumptions.abort(e.what());
    }
    image =
        ContainerFixture.imageOf(
            root, "sh", "cat", "cp", "cut", "df", "env", "ln", "ls", "mkdir", "mv", "rm", "sleep",
            "stat", "sync");
    for (String directory : List.of("layer", "volume", "data", "shared")) {
      addFiles(root.resolve(directory));
    }
    Files.createSymbolicLink(root.resolve("link"), Path.of("/volume"));
    imageFiles = describe(root);
  }

  private static void addFiles(Path directory) throws IOException {
    Files.createDirectories(directory.resolve("sub"));
    for (String name : List.of("a", "b", "sub/c")) {
      Files.writeString(directory.resolve(name), name + "\n");
    }
    Files.createLink(directory.resolve(".a"), directory.resolve("a"));
  }

  private static List<String> describe(Path tree) throws IOException {
    List<String> all = new ArrayList<>();
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted().toList()) {
        all.add(file + " " + Files.readAttributes(file, "unix:ino,size,ctime", NOFOLLOW_LINKS));
      }
    }
    return all;
  }

  @AfterEach
  void theImageIsUnchanged() throws IOException {
    assertThat(describe(root)).isEqualTo(imageFiles);
  }

  private static NodeContainer running(String script, ContainerMount... mounts) {
    return NodeContainer.of(image, Launch.of(List.of("sh", "-ec", script)), "box", List.of(mounts));
  }

  private NodeContainer idleWithAllMounts() {
    return running(
        "exec sleep 1000",
        new ContainerMount.Data("/data"),
        new ContainerMount.Volume("/link", false, true),
        new ContainerMount.SharedVolume("/shared", "shared", false, true, true),
        new ContainerMount.Bind("/bind", host, false),
        new ContainerMount.Bind("/config", host, true),
        new ContainerMount.Tmpfs("/run", false),
        new ContainerMount.Content("/run/secrets/key", "secret\n", 0, 0, 0444));
  }

  @Test
  void aProgramNeedsNoShellAndGetsItsVariablesUnchanged() throws Exception {
    Launch launch = new Launch(List.of("env"), Map.of("discovery.type", "single node"));
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      String log =
          simulation
              .start(
                  NodeContainer.of(ContainerFixture.imageOf(host, "env"), launch, "box", List.of()))
              .awaitLog();
      assertThat(log.lines()).contains("HOSTNAME=box", "discovery.type=single node");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/layer", "/link", "/data", "/shared", "/bind"})
  void aPowerLossUndoesUnsyncedChangesAndKeepsSyncedOnes(String directory) throws Exception {
    addFiles(host);
    List<String> hostFiles = describe(host);
    String change =
        "cd " + directory + "; echo new >a; mv b moved; rm -r sub; mkdir sub; echo d >sub/d;";
    String show = "cd " + directory + "; echo * sub/*; cat a sub/*";
    try (ContainerFixture simulation = new ContainerFixture(LOSES_ALL)) {
      var node = simulation.start(idleWithAllMounts());
      node.shell(change);
      node.restart(POWER_LOSS);
      assertThat(node.shell(show)).isEqualTo("a b sub sub/c\na\nsub/c\n");

      node.machine.setDisk(FULL);
      assertThat(node.shell("mkdir " + directory + "/x || echo >/dev/stdout >/run/x"))
          .contains("No space left");
    }
    for (int seed = 0; seed < 2; seed++) {
      try (ContainerFixture simulation = new ContainerFixture(seed)) {
        var node = simulation.start(idleWithAllMounts());
        node.shell(change + "sync a sub/d");
        node.restart(POWER_LOSS);
        assertThat(node.shell(show)).isEqualTo("a moved sub sub/d\nnew\nd\n");
      }
    }
    assertThat(describe(host)).isEqualTo(hostFiles);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/layer", "/data"})
  void absoluteLinksLeadToTheContainersFiles(String directory) throws Exception {
    addFiles(host);
    List<String> hostFiles = describe(host);
    try (ContainerFixture simulation = new ContainerFixture(LOSES_ALL)) {
      var node = simulation.start(idleWithAllMounts());
      node.shell(
          "cd %s; mkdir -p %2$s; ln -s %2$s via; ln -s via/ out; ln -s loop loop; echo mine >out/a"
              .formatted(directory, host));
      node.machine.kill();
      node.machine.makeWritesDurable();
      node.machine.start();
      node.shell(
          "cd "
              + directory
              + "; echo x >out/a; echo y >out/b; mv out/a out/sub; rm out/b; ! mkdir loop/../out/z");
      node.restart(POWER_LOSS);
      assertThat(node.shell("cd " + host + "; echo *; cat a")).isEqualTo("a\nmine\n");
    }
    assertThat(describe(host)).isEqualTo(hostFiles);
  }

  @Test
  void theLayerSurvivesARestartAndVolumesSurviveAnUpgrade() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      var node = simulation.start(idleWithAllMounts());
      node.shell(
          "for d in layer volume data bind run; do echo >/$d/new; done; rm /data/a /volume/a");
      assertThat(node.shell("! mkdir /config/new")).contains("Read-only file system");
      node.restart(DiskState.HEALTHY);
      assertThat(node.shell("echo /*/new; cat /run/secrets/key"))
          .isEqualTo("/bind/new /data/new /layer/new /link/new /volume/new\nsecret\n");
      node.machine.kill();
      node.machine.install(idleWithAllMounts());
      node.machine.start();
      assertThat(node.shell("echo /*/new /*/a"))
          .isEqualTo("/bind/new /data/new /link/new /volume/new /layer/a /shared/a\n");
    }
  }

  @Test
  void containersShareOnlyTheirSharedVolumes() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      simulation
          .start(idleWithAllMounts())
          .shell("for d in layer volume bind shared; do echo >/$d/new; done");
      assertThat(simulation.start(idleWithAllMounts()).shell("echo /*/new"))
          .isEqualTo("/shared/new\n");
    }
  }

  @Test
  void metadataIsTheSameInEveryRun() throws Exception {
    Set<String> listings = new HashSet<>();
    for (int run = 0; run < 2; run++) {
      try (ContainerFixture simulation = new ContainerFixture(1)) {
        Files.writeString(host.resolve("file"), "its time on the host changes");
        listings.add(
            simulation
                .start(idleWithAllMounts())
                .shell(
                    "echo >>/layer/b; ls -fi / /layer; stat -c '%n %d %i %h %b %y %w' / /* /layer/* /config/* /data/* /dev/* /etc/*"));
      }
    }
    assertThat(listings).singleElement().asString().contains("/config/file");
  }

  @Test
  void reopeningTheStandardOutputAppendsToTheLog() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      String script =
          "echo one; echo two >/dev/stderr; ln -s /proc/$$/fd/1 /log; echo three >/log; echo four";
      assertThat(simulation.start(running(script)).awaitLog()).isEqualTo("one\ntwo\nthree\nfour\n");
    }
  }

  @Test
  void devicesAreWritableBecauseTheirDirectoryIsNotSticky() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      assertThat(simulation.start(running("echo >/dev/null; stat -c %a /dev /dev/shm")).awaitLog())
          .isEqualTo("755\n1777\n");
    }
  }

  @Test
  void commandsEndWithTheirContainer() throws Exception {
    Launch endless = Launch.of(List.of("sh", "-c", "sleep 900; sleep 900"));
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      var node = simulation.start(running("trap 'echo stopped; exit 0' TERM; sleep 1000 & wait"));
      assertThat(simulation.await(node.machine.execute(Launch.of(List.of("curl"))).onExit()))
          .isEqualTo(
              new ContainerCommand.Result(127, "the image test lacks the program curl\n", null));
      ContainerCommand cancelled = node.machine.execute(endless);
      ContainerCommand abandoned = node.machine.execute(endless);
      node.shell("sleep 1");
      cancelled.cancel();
      assertThat(simulation.await(cancelled.onExit()).exitCode()).isEqualTo(137);
      node.machine.terminate();
      assertThat(node.awaitLog()).isEqualTo("stopped\n");
      assertThat(simulation.await(abandoned.onExit()).exitCode()).isEqualTo(137);
    }
  }

  @Test
  void aRestartChangesTheStartTimeAndAPowerLossAlsoTheBoot() throws Exception {
    String process = "cut -d' ' -f1,22 /proc/1/stat; stat -c %y /proc/1";
    String boot =
        "cat /proc/sys/kernel/random/boot_id; while read k v; do [ $k != btime ] || echo $v; done </proc/stat";
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      var node = simulation.start(running("exec sleep 1000"));
      List<String> processes = new ArrayList<>(node.shell(process).lines().toList());
      List<String> boots = new ArrayList<>(node.shell(boot).lines().toList());

      node.restart(DiskState.HEALTHY);
      String restarted = node.shell(process);
      assertThat(node.shell("sleep 2;" + process)).isEqualTo(restarted);
      assertThat(node.shell(boot).lines()).isEqualTo(boots);
      processes.addAll(restarted.lines().toList());

      for (int i = 0; i < 2; i++) {
        double uptime = Double.parseDouble(node.shell("cut -d' ' -f1 /proc/uptime"));
        node.restart(POWER_LOSS);
        processes.addAll(node.shell(process).lines().toList());
        boots.addAll(node.shell(boot).lines().toList());
        double startSeconds = Double.parseDouble(node.shell("cut -d' ' -f22 /proc/1/stat")) / 100;
        assertThat(Double.parseDouble(node.shell("sleep 1; cut -d' ' -f1 /proc/uptime")))
            .isLessThan(uptime)
            .isCloseTo(startSeconds + 1, within(0.5));
        assertThat(Long.parseLong(boots.getLast()) + startSeconds)
            .isCloseTo(Double.parseDouble(node.shell("stat -c %Y /proc/1")), within(1.0));
      }

      assertThat(processes).hasSize(8).doesNotHaveDuplicates();
      assertThat(boots).hasSize(6).doesNotHaveDuplicates();
    }
  }

  @Test
  void processesHaveTheNamesOfTheirPrograms() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      assertThat(
              simulation
                  .start(
                      running(
                          "cut -d' ' -f2 /proc/1/stat /proc/self/stat; cat /proc/self/status; true"))
                  .awaitLog())
          .startsWith("(sh)\n(cut)\nName:\tcat\n");
    }
  }

  @Test
  void theMountTableListsVolumes() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      var node =
          simulation.start(
              running("exec sleep 1000", new ContainerMount.Volume("/my data", true, false)));
      String device = node.shell("stat -c %Hd:%Ld '/my data'").strip();

      assertThat(node.shell("cat /proc/mounts"))
          .contains(" /my\\040data ext4 ro ")
          .containsSubsequence("ext4", "tmpfs /dev ")
          .doesNotContain("faultline")
          .isEqualTo(node.shell("cat /etc/mtab"));
      assertThat(node.shell("cat /proc/1/mountinfo"))
          .contains(" 20 " + device + " / /my\\040data ro ");
      assertThat(node.shell("df --output=fstype '/my data' /layer /dev/shm"))
          .isEqualTo("Type\next4\noverlay\ntmpfs\n");
    }
  }

  @Test
  void aTmpfsWithoutOptionsHasDockersRestrictions() throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      NodeContainer container =
          running(
              "for d in /layer /new /dev/shm /data; do stat -c %a $d; cp /bin/sh $d; $d/sh -c 'exit 3' 2>/dev/null || echo $?; done",
              new ContainerMount.Tmpfs("/layer", false),
              new ContainerMount.Tmpfs("/new", false),
              new ContainerMount.Tmpfs("/data", true));
      String imageMode =
          Integer.toOctalString(
              (int) Files.getAttribute(root.resolve("layer"), "unix:mode") & 0777);

      assertThat(simulation.start(container).awaitLog().lines())
          .containsExactly(imageMode, "126", "1777", "126", "1777", "126", "1777", "3");
    }
  }

  @Test
  void aScriptFindsItsAddressThroughTheDefaultRoute() throws Exception {
    Assumptions.assumeTrue(Files.exists(Path.of("/bin/ip")), "iproute2 is not installed");
    Launch launch =
        Launch.of(
            List.of(
                "sh",
                "-ec",
                "ip route; ip route get 10.1.0.1; ip -4 addr show eth0; cat /proc/net/route"));
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      simulation.network.addHost(new Host("n1", Host.address(1), false));
      NodeContainer container =
          NodeContainer.of(
              ContainerFixture.imageOf(host, "sh", "ip", "cat"), launch, "box", List.of());

      assertThat(simulation.start(container).awaitLog())
          .contains(
              "default via 10.0.255.254 dev eth0",
              "10.0.0.0/16 dev eth0 scope link src 10.0.0.1",
              "10.1.0.1 via 10.0.255.254 dev eth0 src 10.0.0.1",
              "inet 10.0.0.1/16",
              "eth0\t00000000\tFEFF000A\t0003");
    }
  }

  @Test
  void copiesIncludeAllVolumesAndTheLayer(@TempDir Path copy) throws Exception {
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      var node = simulation.start(idleWithAllMounts());
      node.shell("for d in layer volume shared; do echo $d >/$d/new; done; rm /layer/b");
      node.machine.kill();

      var _ = node.machine.snapshot(copy);
      node.machine.close();
      node.machine.copySharedVolumes(copy.resolve("data"));

      assertThat(copy.resolve("data/shared/new")).hasContent("shared");
      assertThat(copy.resolve("container/volume/new")).hasContent("volume");
      assertThat(copy.resolve("container/layer/new")).hasContent("layer");
      assertThat(copy.resolve("container/layer/b")).doesNotExist();
      assertThat(copy.resolve("container/dev")).doesNotExist();
    }
  }
}
