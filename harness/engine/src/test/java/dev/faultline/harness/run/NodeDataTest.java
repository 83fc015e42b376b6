package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.faultline.harness.run.RunFiles.NodeData;
import dev.faultline.results.RunSummary.RetainedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeDataTest {

  @TempDir Path data;

  @Test
  void keepsOfEachNodeWhatWasWrittenLast() throws IOException {
    write("n1/log/1", 600, 1);
    write("n1/log/2", 600, 2);
    write("n1/vote", 10, 3);
    write("n2/log/1", 600, 1);

    RetainedData kept = new NodeData(data, 1_000).trim();

    assertThat(kept).isEqualTo(new RetainedData(1_210, 600));
    assertThat(data.resolve("n1/log/1")).doesNotExist();
    assertThat(data.resolve("n1/log/2")).exists();
    assertThat(data.resolve("n1/vote")).exists();
    assertThat(data.resolve("n2/log/1")).exists();
  }

  @Test
  void spaceThatWasReservedAndNeverWrittenDoesNotCount() throws IOException {
    byte[] reserved = new byte[1_000_001];
    reserved[5_000] = 7;
    reserved[500_000] = 8;
    Path file = write("n1/wal", 0, 1);
    Files.write(file, reserved);

    RetainedData kept = new NodeData(data, 10_000).trim();

    assertThat(kept).isEqualTo(new RetainedData(2 * 4_096, 0));
    assertThat(file).as("reads as before").hasBinaryContent(reserved);
    try (var files = Files.list(data.resolve("n1"))) {
      assertThat(files).containsExactly(file);
    }
  }

  @Test
  void aRunWithoutDataKeepsNone() throws IOException {
    assertThat(new NodeData(data.resolve("nowhere"), 1).trim()).isEqualTo(new RetainedData(0, 0));
  }

  @Test
  void anUnreadableDirectoryIsReported() throws IOException {
    Path closed = write("n1/member/wal", 10, 1).getParent();
    Files.setPosixFilePermissions(closed, Set.of());
    try {
      assumeFalse(Files.isReadable(closed), "root may read it");
      assertThatIOException().isThrownBy(() -> new NodeData(data, 1).trim());
    } finally {
      Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rwx------"));
    }
  }

  private Path write(String name, int bytes, long changed) throws IOException {
    Path file = data.resolve(name);
    Files.createDirectories(file.getParent());
    Files.write(file, new byte[bytes]);
    return Files.setLastModifiedTime(file, FileTime.fromMillis(changed * 1_000));
  }
}
