package dev.faultline.harness.linux;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.task.WriteMonitor;
import dev.faultline.harness.system.NodeWatch;
import java.io.File;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every write in these tests aims at a file that the test itself created. */
class ConfinementIT {

  private static final String NOBODY = "65534";

  /** Uses each private directory. {@code $1} is a name that only this test uses. */
  private static final String LEAVES_FILES =
      """
      for d in /tmp /run /var/tmp /dev/shm "$HOME"; do
        echo "$(ls -A "$d")" | grep -v '^lock$' | grep .
        echo line >> "$d/$1"; wc -l < "$d/$1"
      done
      """;

  @TempDir private Path root;
  private Path data;
  private Path outside;

  @BeforeEach
  void createFiles() throws IOException {
    data = Files.createDirectory(root.resolve("n1"));
    outside = Files.createDirectory(root.resolve("n2"));
    Files.writeString(outside.resolve("file"), "precious");
    Files.createDirectory(outside.resolve("empty"));
  }

  private OneProgram run(Confinement confinement, boolean losesPower, String... command)
      throws IOException {
    assumeAvailable(confinement);
    var options = new OneProgram.Options(confinement, List.of(root), losesPower);
    return OneProgram.run(data, 1, NodeWatch.NONE, options, command);
  }

  private String shell(Confinement confinement, String script) throws IOException {
    return run(confinement, false, "sh", "-c", script, "sh", uniqueName()).output();
  }

  private String uniqueName() {
    return root.getFileName() + ".left";
  }

  private static void assumeAvailable(Confinement confinement) {
    IOException failure = HostCheck.tryConfinement(confinement);
    assumeTrue(failure == null, () -> confinement + " is not available here: " + failure);
  }

  private static String execute(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /** Any change to a file or to its metadata changes its ctime. */
  private List<String> snapshot() throws IOException {
    List<String> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(outside)) {
      for (Path each : all.sorted().toList()) {
        files.add(each + " " + Files.readAttributes(each, "unix:ctime,mode,size,nlink"));
      }
    }
    return files;
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource
  void aProgramChangesNothingOutsideItsDataDirectory(Confinement confinement) throws Exception {
    Path program = ConformanceIT.compile(outside, "confined");
    execute("mkfifo", outside.resolve("fifo").toString());
    Process bystander = new ProcessBuilder("cat").start();
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(outside.resolve("socket")));
      List<String> before = snapshot();

      String output =
          run(confinement, false, program.toString(), outside.toString(), "" + bystander.pid())
              .output();

      assertThat(output.lines().filter(line -> !line.startsWith("[simulation:")))
          .containsExactly("read: precious", "done");
      assertThat(snapshot()).isEqualTo(before);
      assertThat(bystander.isAlive()).isTrue();
      for (String call : List.of("openat", "truncate", "chmod", "setxattr", "rename", "unlink")) {
        assertThat(output)
            .containsOnlyOnce("refused " + call + " " + outside.toRealPath().resolve("file") + ":");
      }
    } finally {
      bystander.destroy();
    }
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource
  void filesInTemporaryDirectoriesDoNotReachTheNextRun(Confinement confinement) throws IOException {
    assertThat(shell(confinement, LEAVES_FILES)).isEqualTo("1\n".repeat(5));
    assertThat(shell(confinement, LEAVES_FILES)).isEqualTo("1\n".repeat(5));
    assertThat(Path.of("/tmp", uniqueName())).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource
  void privateDirectoriesWorkLikeOrdinaryOnes(Confinement confinement) throws IOException {
    String script =
        """
        set -e
        d=/tmp/$1; mkdir -p $d/a; cp /bin/echo $d/a/x; chmod 700 $d/a/x; touch $d/a/x; $d/a/x ran
        ln -s $d/a link; link/x linked; cd /; mv tmp/$1/a/x $d/echo; cd $d; ./echo moved; ls
        echo lock > /run/lock/$1; cat /run/lock/$1; echo out >> /dev/stdout; echo > /dev/null
        chmod 0 $d/a
        """;
    assertThat(shell(confinement, script)).isEqualTo("ran\nlinked\nmoved\na\necho\nlock\nout\n");
  }

  @ParameterizedTest
  @EnumSource
  void aScriptCanRecreateItsDataDirectory(Confinement confinement) throws IOException {
    String script = "d=$(pwd); touch old; rm -r $d && mkdir $d && touch $d/new; ls $d";
    assertThat(shell(confinement, script)).isEqualTo("new\n");
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource
  void refusalsDoNotFloodTheLog(Confinement confinement) throws IOException {
    String script = "for i in $(seq 100); do true > ../n2/$i; true > ../n2/$i; done 2>/dev/null";
    assertThat(shell(confinement, script).lines())
        .hasSize(WriteMonitor.MAX_LOGGED + 1)
        .doesNotHaveDuplicates()
        .endsWith("[simulation: further refused writes are not logged]");
  }

  @ParameterizedTest
  @EnumSource
  void aPowerLossUndoesNothingThroughASymbolicLink(Confinement confinement) throws Exception {
    Path program = ConformanceIT.compile(root, "exchange");
    List<String> before = snapshot();

    OneProgram simulated = run(confinement, true, program.toString(), outside.toString());

    assertThat(simulated.output()).contains("exchanged: 0");
    assertThat(snapshot()).isEqualTo(before);
  }

  @Test
  void sharedMemoryIsGoneEvenIfFaultlineIsKilled() throws Exception {
    String size = Long.toString(100_000 + ProcessHandle.current().pid()); // Marks the segment.
    assumeTrue(Files.exists(Path.of("/usr/bin/ipcmk")), "ipcmk is not installed");
    List<String> whileRunning = new ArrayList<>();
    NodeWatch watch =
        event -> {
          if (event.toString().contains("exit_group")) {
            whileRunning.addAll(segments(size));
          }
        };
    OneProgram.run(data, 1, watch, "ipcmk", "--shmem", size, "--mode", "0600");

    // The mode has SHM_DEST, so the kernel removes the segment when this JVM exits.
    assertThat(whileRunning).singleElement().asString().contains(" 1600 ");
    assertThat(segments(size)).isEmpty();
  }

  private static List<String> segments(String size) {
    try (Stream<String> lines = Files.lines(Path.of("/proc/sysvipc/shm"))) {
      return lines.filter(line -> line.strip().split(" +", -1)[3].equals(size)).toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** The other tests cover an ordinary user when the suite is not run as root. */
  @Tag("nightly")
  @Test
  void anOrdinaryUserIsConfinedToo() throws Exception {
    assumeTrue(Files.getAttribute(root, "unix:uid").equals(0), "changing the user requires root");
    assumeTrue(Files.exists(Path.of("/usr/bin/setpriv")), "setpriv is not installed");
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    assumeTrue(!java.startsWith("/root"), "other users cannot run " + java);
    Path program = ConformanceIT.compile(outside, "confined");
    String classPath = copyClassPath();
    execute("chown", "-R", NOBODY + ":" + NOBODY, root.toString());
    List<String> before = snapshot();

    String output =
        execute(
            "setpriv",
            "--reuid=" + NOBODY,
            "--regid=" + NOBODY,
            "--clear-groups",
            java.toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-cp",
            classPath,
            AsAnotherUser.class.getName(),
            root.toString(),
            program.toString(),
            LEAVES_FILES,
            uniqueName());

    assumeTrue(!output.isEmpty(), "an ordinary user cannot be confined on this host");
    assertThat(output).contains("refused openat " + outside.toRealPath().resolve("file"));
    assertThat(output.replaceAll("\\[simulation: .*\n", ""))
        .matches("(read: precious\ndone\n(1\n){10}0 0\n1000 1000\n)+");
    assertThat(snapshot()).isEqualTo(before);
  }

  /** Copies what the simulator needs, because the build may be in root's home directory. */
  private String copyClassPath() throws IOException, InterruptedException {
    List<String> copies = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      File file = new File(entry);
      if (file.isDirectory()
          || file.getName().matches("(faultline|guava|failureaccess|commons-io).*")) {
        String copy = root.resolve("classes" + copies.size()).toString();
        execute("cp", "-rL", entry, copy);
        copies.add(copy);
      }
    }
    return String.join(File.pathSeparator, copies);
  }

  /** Runs the test's programs under each confinement that works, and prints their output. */
  static final class AsAnotherUser {

    private AsAnotherUser() {}

    public static void main(String[] arguments) throws IOException {
      Path root = Path.of(arguments[0]);
      String[] confined = {arguments[1], root.resolve("n2").toString(), "" + Integer.MAX_VALUE};
      String[] leavesFiles = {"sh", "-c", arguments[2], "sh", arguments[3]};
      String[] owners = {"stat", "-c", "%u %g", "/etc", "."};
      for (Confinement confinement : Confinement.values()) {
        if (HostCheck.tryConfinement(confinement) == null) {
          Path data = Files.createDirectory(root.resolve(confinement.name()));
          var options = new OneProgram.Options(confinement, List.of(root), false);
          for (String[] command : List.of(confined, leavesFiles, leavesFiles, owners)) {
            System.out.print(OneProgram.run(data, 1, NodeWatch.NONE, options, command).output());
          }
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void theDataIsNotOnTheDeviceOfSharedMemory(Confinement confinement) throws IOException {
    List<String> devices =
        shell(confinement, "stat -c %d /dev/shm - " + data + " </dev/shm").lines().toList();
    assertThat(devices).hasSize(3);
    assertThat(devices.getFirst()).isEqualTo(devices.get(1)).isNotEqualTo(devices.get(2));
  }
}
