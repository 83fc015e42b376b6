package dev.faultline.harness.linux;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs C programs on a simulated disk. As in real runs, the data directory is on tmpfs. */
class DiskIT {

  private static final int PAGE = 4096;

  @TempDir private Path programs;
  private Path scratch;
  private Path data;

  @BeforeEach
  void createDataDirectory() throws IOException {
    scratch = Files.createTempDirectory(Path.of("/dev/shm"), "disk-test");
    data = Files.createDirectory(scratch.resolve("n1"));
  }

  @AfterEach
  void deleteDataDirectory() throws IOException {
    FileTree.delete(scratch);
  }

  private String simulate(Path program, boolean losesPower, DiskState faults) throws Exception {
    OneProgram.Options options =
        new OneProgram.Options(
            HostCheck.require(), List.of(programs), losesPower, Map.of(), faults);
    OneProgram simulated = OneProgram.run(data, 1, NodeWatch.NONE, options, program.toString());
    assertThat(simulated.status()).as(simulated.output()).isZero();
    return simulated.output();
  }

  /** Returns the text at the start of each page of a file. */
  private List<String> pages(String name) throws IOException {
    List<String> pages = new ArrayList<>();
    for (long at = 0; at < Files.size(data.resolve(name)); at += PAGE) {
      pages.add(textAt(name, at));
    }
    return pages;
  }

  private String textAt(String name, long position) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(data.resolve(name).toFile(), "r")) {
      byte[] bytes = new byte[8];
      file.seek(position);
      return new String(bytes, 0, file.read(bytes), US_ASCII).trim();
    }
  }

  @Test
  void aPowerLossKeepsExactlyWhatWasSynced() throws Exception {
    simulate(ConformanceIT.compile(programs, "power"), true, DiskState.HEALTHY);

    assertThat(pages("msync")).containsExactly("old", "old", "new", "old");
    assertThat(pages("async")).containsExactly("old");
    assertThat(pages("mprotect")).containsExactly("new", "old");
    assertThat(pages("mremap")).containsExactly("old", "old");
    assertThat(textAt("sparse", (5L << 29) + 99 * PAGE)).isEqualTo("new");
    assertThat(textAt("sparse", 0)).isEmpty();
    assertThat(pages("dsync")).containsExactly("old", "new");
    assertThat(pages("append")).containsExactly("old");
    assertThat(pages("zeroed")).as("later syncs may commit its size").startsWith("old", "old");
    assertThat(pages("left")).containsExactly("left");
    assertThat(pages("right")).containsExactly("right");
    assertThat(pages("first")).containsExactly("old");
    assertThat(data.resolve("third")).doesNotExist();
  }

  @Test
  void onAFullDiskTheWriteThatNeedsANewBlockIsShort() throws Exception {
    for (String name : List.of("write", "writev", "copy")) {
      Files.writeString(data.resolve(name), "o".repeat(PAGE - 6));
    }
    DiskState full = new DiskState(Duration.ZERO, true, false, false);

    String output = simulate(ConformanceIT.compile(programs, "full"), false, full);

    String noSpace = "No space left on device";
    assertThat(output.lines().map(line -> line.substring(line.indexOf(": ") + 2)))
        .containsExactly("2", "4", noSpace, "6", noSpace, "6", "File exists", noSpace);
    assertThat(textAt("write", PAGE - 6)).isEqualTo("abcdef");
    assertThat(textAt("writev", PAGE - 6)).isEqualTo("abcdef");
    assertThat(data.resolve("copy")).hasSize(PAGE);
  }

  @Test
  void onAFailingDiskOnlySyncReportsNoError() throws Exception {
    Files.writeString(data.resolve("file"), "old");
    DiskState failing = new DiskState(Duration.ZERO, false, true, false);

    assertThat(simulate(ConformanceIT.compile(programs, "failing"), false, failing).lines())
        .containsExactly(
            "fsync(file): Input/output error",
            "syncfs(file): Input/output error",
            "syscall(SYS_sync): 0");
  }

  @Test
  void directIoZeroRangeAndMsyncMatchExt4() throws Exception {
    assumeTrue(Files.getFileStore(programs).type().equals("ext4"), "the test needs ext4");
    Path program = ConformanceIT.compile(programs, "ext4");
    Process real =
        new ProcessBuilder(program.toString())
            .directory(programs.toFile())
            .redirectErrorStream(true)
            .start();
    String expected = new String(real.getInputStream().readAllBytes(), US_ASCII);

    assertThat(simulate(program, false, DiskState.HEALTHY)).isEqualTo(expected);
  }

  /** A test cannot fail the host's disk, so the expected results come from fsync(2). */
  @Test
  void eachOpenFileDescriptionGetsAWritebackErrorOnce() throws Exception {
    List<LinuxDisk> disks = new ArrayList<>();
    OneProgram program =
        OneProgram.run(
            data,
            node -> {
              disks.add(node.disk());
              node.disk().setFaults(new DiskState(Duration.ZERO, false, true, false));
            },
            event -> {
              if (event.toString().contains("sched_yield")) {
                disks.getFirst().setFaults(DiskState.HEALTHY);
              }
            },
            ConformanceIT.compile(data, "writeback").toString());

    assertThat(program.output().lines())
        .containsExactly(
            "fsync(flusher): Input/output error",
            "fsync(flusher): 0",
            "fsync(reopened): 0",
            "fsync(unrelated): 0",
            "fdatasync(writer): Input/output error",
            "fsync(copy): 0");
  }
}
