package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.TraceEvent.ByteRange;
import dev.faultline.harness.simulation.TraceEvent.FileLoss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectorySnapshotTest {

  @TempDir Path directory;

  @Test
  void rangesCoverEveryLostByteAndRestoringBringsThemBack() throws IOException {
    Path file = directory.resolve("wal");
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      byte[] written = scribble(new byte[1 + random.nextInt(20_000)], random);
      byte[] left = scribble(Arrays.copyOf(written, 1 + random.nextInt(25_000)), random);
      Files.write(file, written);
      DirectorySnapshot before = snapshotOf(directory);
      Files.write(file, left);

      List<ByteRange> ranges = before.lossesIn(snapshotOf(directory)).getFirst().ranges();

      BitSet lost = new BitSet();
      for (int i = 0; i < written.length; i++) {
        lost.set(i, i >= left.length || written[i] != left[i]);
      }
      for (ByteRange range : ranges) {
        assertThat(lost.get((int) range.from()) && lost.get((int) range.to() - 1)).isTrue();
        lost.clear((int) range.from(), (int) range.to());
      }
      assertThat(lost.isEmpty()).as("lost bytes outside %s", ranges).isTrue();
      before.restore("wal");
      assertThat(file).hasBinaryContent(written);
    }
  }

  private static byte[] scribble(byte[] data, Random random) {
    for (int i = random.nextInt(4); i > 0; i--) {
      int from = random.nextInt(data.length);
      Arrays.fill(data, from, Math.min(data.length, from + 300), (byte) random.nextInt(3));
    }
    return data;
  }

  @Test
  void anUndoneRenameIsOneMissingAndOneReturnedFile() throws IOException {
    Path named = Files.writeString(directory.resolve("snap"), "state");
    DirectorySnapshot before = snapshotOf(directory);
    Files.move(named, directory.resolve("snap.tmp"));

    List<FileLoss> losses = before.lossesIn(snapshotOf(directory));

    assertThat(losses)
        .map(loss -> loss.file() + " " + loss.sizeBefore() + " " + loss.sizeAfter())
        .containsExactly("snap 5 -1", "snap.tmp -1 5");
  }

  @Test
  void restoringDoesNotFollowALinkThatHasReappeared(@TempDir Path outside) throws IOException {
    Path precious = Files.writeString(outside.resolve("precious"), "kept");
    Path file = Files.writeString(directory.resolve("wal"), "records");
    DirectorySnapshot before = snapshotOf(directory);
    Files.delete(file);
    Files.createSymbolicLink(file, precious);

    before.restore("wal");

    assertThat(precious).hasContent("kept");
  }

  private static DirectorySnapshot snapshotOf(Path root) throws IOException {
    return new DirectorySnapshot(DiskMount.of(Path.of(""), root));
  }
}
