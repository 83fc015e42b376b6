package dev.faultline.harness.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks as nodes see them: whatever is done here goes through the kernel. */
@Tag("nightly")
class NodeDiskIT {

  private static final Duration NONE = Duration.ZERO;

  @TempDir Path directory;
  private RunLedger ledger;
  private NodeDisk disk;

  /** Draws nothing that a power cut leaves, unless a test wants it otherwise. */
  private RandomGenerator chance = () -> 0;

  @BeforeEach
  void mount() throws IOException {
    Optional<String> missing = DiskFaultSupport.missingPrerequisite(ClusterKind.PROCESS);
    assumeTrue(missing.isEmpty(), () -> "disks that fail take " + missing.orElseThrow());
    ledger = RunLedger.open(directory.resolve("ledgers"), "disk");
    // As where results lie on another disk, to which a link leads.
    Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
    disk = NodeDisk.mount(link.resolve("a node"), ledger, () -> chance.nextLong());
  }

  @AfterEach
  void unmount() throws IOException {
    if (disk != null) {
      disk.close();
      ledger.close();
      assertThat(disk.dataDirectory()).doesNotExist();
      assertThat(directory.resolve("a node.attic")).doesNotExist();
    }
  }

  private void become(DiskState state, boolean nodeRuns) throws IOException {
    disk.setState(state, () -> nodeRuns);
  }

  /** Writes into a file, syncs it if that is wanted, and leaves it open no longer. */
  private void write(String name, String text, long position, boolean synced) throws IOException {
    try (FileChannel file = FileChannel.open(disk.dataDirectory().resolve(name), CREATE, WRITE)) {
      file.write(ByteBuffer.wrap(text.getBytes(UTF_8)), position);
      if (synced) {
        file.force(true);
      }
    }
  }

  private String read(String name) throws IOException {
    return Files.readString(disk.dataDirectory().resolve(name));
  }

  @Test
  void supportsOrdinaryFileOperations() throws IOException, InterruptedException {
    Path script = directory.resolve("use.sh");
    Files.writeString(
        script,
        """
        set -eu
        cd "$1"
        mkdir -p a/b
        printf hello > a/b/one
        printf ' world' >> a/b/one
        cp a/b/one two && mv two a/two && mv a c
        test "$(cat c/two)" = 'hello world'
        dd if=/dev/urandom of=large bs=300001 count=7 conv=fsync status=none
        cmp large "$2/large"
        truncate -s 5 c/two && test "$(cat c/two)" = hello
        chmod 600 c/two && test "$(stat -c %a:%s c/two)" = 600:5
        for i in $(seq 300); do : > c/b/$i; done
        test "$(ls c/b | wc -l)" = 301
        ln c/two c/twin && test "$(stat -c %h:%i c/twin)" = "$(stat -c %h:%i c/two)"
        printf '!' >> c/twin && rm c/two && mv c/twin c/two && test "$(cat c/two)" = 'hello!'
        truncate -s 5 c/two
        ln -s two c/link && test "$(readlink c/link)" = two && test "$(cat c/link)" = hello
        mkfifo c/pipe && (echo through > c/pipe &) && test "$(cat c/pipe)" = through
        fallocate -p -o 1 -l 3 c/two && test "$(tr '\\0' _ < c/two)" = h___o && printf hello > c/two
        mkdir c/empty && ! mv -T c/empty c/b 2> said && grep -q 'not empty' said && rm said
        exec 3< c/two; rm c/two; test "$(cat <&3)" = hello
        rm -r c && test "$(ls -A)" = large
        """);
    Process process =
        new ProcessBuilder(
                "bash",
                script.toString(),
                disk.dataDirectory().toString(),
                directory.resolve("a node").toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).describedAs(output).isZero();
  }

  /** Databases put there the sockets at which programs on the same machine find them. */
  @Test
  void supportsUnixSockets() throws IOException {
    Path place = disk.dataDirectory().resolve("socket");
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(place);
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(address);
      try (SocketChannel client = SocketChannel.open(address);
          SocketChannel accepted = server.accept()) {
        client.write(ByteBuffer.allocate(1));
        assertThat(accepted.read(ByteBuffer.allocate(9))).isEqualTo(1);
      }
    }
    Files.delete(place);
  }

  /** Linux takes what a failed sync was to write for written, and leaves it to be written again. */
  @Test
  void aSyncAfterOneThatFailedSavesOnlyWhatIsWrittenAgain() throws IOException {
    for (String name : List.of("trusting", "careful")) {
      write(name, "first,", 0, true);
      become(new DiskState(NONE, false, true, false), false);
      assertThatThrownBy(() -> write(name, "second", 6, true)).hasMessageContaining("output");
      become(DiskState.HEALTHY, false);
    }
    write("trusting", "", 0, true);
    write("careful", "second", 6, true);
    assertThat(read("trusting")).isEqualTo("first,second");
    become(new DiskState(NONE, false, false, true), false);
    assertThat(read("trusting")).isEqualTo("first," + "\0".repeat(6));
    assertThat(read("careful")).isEqualTo("first,second");
  }

  @Test
  void aPowerLossUndoesUnsyncedWritesOnceTheNodeIsDown() throws IOException {
    write("log", "first,", 0, true);
    write("log", "second,", 6, false);
    write("page", "a".repeat(10_000), 0, true);
    write("page", "b".repeat(6_000), 3_000, false);
    write("new", "never synced", 0, false);
    become(new DiskState(NONE, false, false, true), true);
    assertThat(read("log")).isEqualTo("first,second,");
    disk.onNodeKilled();
    assertThat(read("log")).isEqualTo("first,");
    assertThat(read("page")).isEqualTo("a".repeat(10_000));
    assertThat(disk.dataDirectory().resolve("new")).doesNotExist();
    write("log", "third,", 6, false);
    become(DiskState.HEALTHY, false);
    disk.onNodeKilled();
    assertThat(read("log")).isEqualTo("first,third,");
  }

  /** Blocks of the disk are written in any order; lost ones are zeros if the size survives. */
  @Test
  void aPowerCutCanLeaveAnyPartOfWhatWasNotSynced() throws IOException {
    int block = 4096;
    chance = new SplittableRandom(1);
    Set<String> leftOfPage = new TreeSet<>();
    Set<Integer> leftOfLog = new TreeSet<>();
    for (int cut = 0; cut < 1000 && leftOfPage.size() + leftOfLog.size() < 8; cut++) {
      become(DiskState.HEALTHY, true);
      write("page", "a".repeat(2 * block), 0, true);
      write("page", "b".repeat(2 * block), 0, false);
      Files.deleteIfExists(disk.dataDirectory().resolve("log"));
      write("log", "first,", 0, true);
      write("log", "c".repeat(2 * block), 6, false);
      become(new DiskState(NONE, false, false, true), false);
      String page = read("page");
      leftOfPage.add(page.substring(block - 1, block + 1));
      String log = read("log");
      leftOfLog.add(log.length());
      assertThat(log).matches("first,[c\\x00]*");
    }
    assertThat(leftOfPage).containsExactly("aa", "ab", "ba", "bb");
    assertThat(leftOfLog).containsExactly(6, block, 2 * block, 2 * block + 6);
  }

  private void replace(String name, String text) throws IOException {
    write(name + ".tmp", text, 0, true);
    Files.move(
        disk.dataDirectory().resolve(name + ".tmp"),
        disk.dataDirectory().resolve(name),
        ATOMIC_MOVE);
  }

  private void losePower() throws IOException {
    become(new DiskState(NONE, false, false, true), false);
    become(DiskState.HEALTHY, false);
  }

  @Test
  void aRenameIsLostUnlessItsDirectoryIsSynced() throws IOException {
    write("state", "first", 0, true);
    replace("state", "second");
    disk.probe(true); // The probe's fsync must not commit the rename.
    losePower();
    assertThat(read("state")).isEqualTo("first");

    replace("state", "second");
    try (FileChannel names = FileChannel.open(disk.dataDirectory())) {
      names.force(true);
    }
    losePower();
    assertThat(read("state")).isEqualTo("second");
  }

  /**
   * The reference is a copy of the expected files at each syncfs(2). Later changes may survive too,
   * because the kernel can write data back at any time, but that must be rare.
   */
  @Test
  void syncfsMakesAllEarlierChangesDurable() throws IOException, InterruptedException {
    RandomGenerator random = new SplittableRandom(Long.getLong("disk.seed", 1));
    int rounds = Integer.getInteger("disk.rounds", 40);
    Map<String, String> expected = new TreeMap<>();
    int lostFiles = 0;
    for (int round = 0; round < rounds; round++) {
      for (int syncs = random.nextInt(1, 4); syncs > 0; syncs--) {
        for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
          String name = "file" + random.nextInt(4);
          String text = expected.merge(name, round + ",", String::concat);
          write(name + ".tmp", text, 0, false);
          Files.move(
              disk.dataDirectory().resolve(name + ".tmp"),
              disk.dataDirectory().resolve(name),
              ATOMIC_MOVE);
        }
        Process sync = new ProcessBuilder("sync", "-f", disk.dataDirectory().toString()).start();
        assertThat(sync.waitFor()).isZero();
      }
      losePower();
      for (Map.Entry<String, String> file : expected.entrySet()) {
        assertThat(read(file.getKey())).as("round %d", round).isEqualTo(file.getValue());
      }

      write("unsynced" + round, "text", 0, false);
      losePower();
      lostFiles += Files.exists(disk.dataDirectory().resolve("unsynced" + round)) ? 0 : 1;
    }
    assertThat(lostFiles).isGreaterThan(rounds * 3 / 4);
  }

  @Test
  void aSyncfsIsReportedIfItKeepsUnsyncedData() throws IOException, InterruptedException {
    List<String> reasons = new ArrayList<>();
    disk.setListeners(losses -> {}, reasons::add);
    write("log", "text", 0, false);
    new ProcessBuilder("sync", "-f", disk.dataDirectory().toString()).start().waitFor();
    losePower();

    assertThat(read("log")).isEqualTo("text");
    assertThat(reasons).singleElement().asString().contains("syncfs");
  }

  @Test
  void aWriteWithDsyncSyncsOnlyItsOwnBlocks() throws IOException {
    write("pages", "a".repeat(8192), 0, true);
    write("pages", "b", 0, false);
    try (FileChannel file = FileChannel.open(disk.dataDirectory().resolve("pages"), WRITE, DSYNC)) {
      file.write(ByteBuffer.wrap("c".getBytes(UTF_8)), 8191);
    }
    losePower();

    assertThat(read("pages")).isEqualTo("a".repeat(8191) + "c");
  }

  @Test
  void restoredDirectoriesLinksAndSocketsAreUsable() throws IOException {
    Path tree = Files.createDirectory(disk.dataDirectory().resolve("tree"));
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(tree.resolve("socket")));
    }
    write("tree/file", "old", 0, true);
    Files.createLink(tree.resolve("twin"), tree.resolve("file"));
    write("tree/twin", "", 0, true);
    FileTree.delete(Files.move(tree, disk.dataDirectory().resolve("moved")));
    write("tree", "a file now", 0, false);

    losePower();

    assertThat(disk.dataDirectory().toFile().list()).containsExactly("tree");
    assertThat(Files.readAttributes(tree.resolve("socket"), BasicFileAttributes.class).isOther())
        .isTrue();
    assertThat(Files.isSameFile(tree.resolve("file"), tree.resolve("twin"))).isTrue();
    write("tree/twin", "new", 0, true);
    assertThat(read("tree/file")).isEqualTo("new");
  }

  @Test
  void aPowerLossUndoesNeitherAnErasureNorTheSetUpBeforeAStart() throws IOException {
    write("log", "first", 0, true);
    disk.erase();
    losePower();
    assertThat(disk.dataDirectory()).isEmptyDirectory();

    write("configuration", "copied", 0, false);
    disk.beginIncarnation();
    losePower();
    assertThat(read("configuration")).isEqualTo("copied");
  }

  /** A node that finds its configuration empty does not come back, and seems to be broken. */
  @Test
  void theInitialFilesOfASystemSurviveAPowerLoss() throws IOException {
    SystemUnderTest system =
        new JavaSystem(NodeDiskIT.class) {
          @Override
          protected List<String> arguments(NodeAddresses node) {
            return List.of();
          }

          @Override
          public Map<String, String> files(NodeAddresses node, SystemOptions options) {
            return Map.of("conf/id", "1");
          }
        };
    InetSocketAddress nowhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    NodeAddresses node =
        new NodeAddresses(
            "n1",
            nowhere,
            nowhere,
            nowhere,
            nowhere,
            Map.of(),
            Optional.empty(),
            disk.dataDirectory().toString());
    NodeProvisioning.writeFiles(SystemAdapter.describe(system), node, SystemOptions.STANDARD);
    become(new DiskState(NONE, false, false, true), false);
    assertThat(read("conf/id")).isEqualTo("1");
  }

  @Test
  void aFullDiskRejectsWritesAndExcusesAnExit() throws IOException {
    BooleanSupplier isToBlame = disk.beginIncarnation();
    write("log", "first", 0, true);
    become(new DiskState(NONE, true, false, false), true);
    assertThat(disk.probe(true).full()).isTrue();
    assertThat(isToBlame.getAsBoolean()).isFalse();
    assertThatThrownBy(() -> write("log", "second", 5, true)).hasMessageContaining("No space left");
    assertThatThrownBy(() -> write("new", "", 0, false)).hasMessageContaining("No space left");
    assertThat(read("log")).isEqualTo("first");
    assertThat(isToBlame.getAsBoolean()).isTrue();
    become(DiskState.HEALTHY, false);
    write("log", "second", 5, true);
    assertThat(disk.beginIncarnation().getAsBoolean()).isFalse();
    assertThat(isToBlame.getAsBoolean()).isTrue();
  }

  @Test
  void aFailedSyncReturnsEioAndMakesNothingDurable() throws IOException {
    write("log", "", 0, true);
    become(new DiskState(NONE, false, true, false), true);
    assertThat(disk.probe(true).failing()).isTrue();
    assertThatThrownBy(() -> write("log", "first", 0, true))
        .hasMessageContaining("Input/output error");
    assertThat(read("log")).isEqualTo("first");
    become(new DiskState(NONE, false, false, true), false);
    assertThat(read("log")).isEmpty();
  }

  @Test
  void aSlowSyncDoesNotBlockOtherRequests() throws Exception {
    Duration delay = Duration.ofMillis(700);
    become(new DiskState(delay, false, false, false), true);
    Thread sync =
        Thread.ofPlatform()
            .start(() -> {
              try {
                write("log", "first", 0, true);
              } catch (IOException _) {
                // Its content is looked at below.
              }
            });
    assertThat(disk.probe(true).syncDelay()).isGreaterThanOrEqualTo(delay);
    sync.join();
    assertThat(read("log")).isEqualTo("first");
  }

  @Test
  void theProbeSeesLostWritesOnlyWhileTheNodeIsDown() throws IOException {
    become(new DiskState(NONE, false, false, true), false);
    assertThat(disk.probe(true).losesUnsyncedWrites()).isFalse();
    assertThat(disk.probe(false).losesUnsyncedWrites()).isTrue();
    become(DiskState.HEALTHY, false);
    assertThat(disk.probe(false).losesUnsyncedWrites()).isFalse();
  }

  @Test
  void anOrphanedDiskIsUnmountedAndKeepsItsData() throws IOException {
    write("log", "first", 0, true);
    DiskSweeper sweeper = new DiskSweeper();
    List<String> words = List.of(disk.dataDirectory().toString().split(" ", -1));
    assertThat(sweeper.sweep(words)).containsExactly("disk " + disk.dataDirectory());
    assertThat(disk.dataDirectory()).doesNotExist();
    assertThat(directory.resolve("a node/log")).hasContent("first");
    assertThat(sweeper.sweep(words)).isEmpty();
  }
}
