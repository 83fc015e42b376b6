package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SparseFilesTest {

  private static final long BLOCK = 4096;
  private static final long TERABYTE = 1L << 40;

  @TempDir Path directory;

  /** Creates a file that has a 1 at each of {@code offsets}, and zeros elsewhere. */
  private Path file(long size, long... offsets) throws IOException {
    Path file = Files.createTempFile(directory, "data", "");
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(size);
      for (long offset : offsets) {
        out.seek(offset);
        out.write(1);
      }
    }
    return file;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 4096, 65_537, 1_000_000, 140_000_001})
  void aCopyHasTheSameContents(long size) throws IOException {
    long[] offsets = new Random(size).longs(20, 0, size).toArray();
    offsets[0] = size - 1;
    Path file = file(size, offsets);
    Path copy = directory.resolve("copy");

    SparseFiles.copy(file, copy);

    assertThat(Files.mismatch(file, copy)).isEqualTo(-1);
    assertThat(SparseFiles.endOfData(file)).isEqualTo(size);
    assertThat(SparseFiles.writtenBytes(file))
        .isEqualTo(
            Arrays.stream(offsets)
                .map(offset -> offset / BLOCK)
                .distinct()
                .map(block -> Math.min(BLOCK, size - block * BLOCK))
                .sum());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void holesAreSkipped() throws IOException {
    Path file = file(TERABYTE, 5, TERABYTE / 2);
    Path copy = directory.resolve("copy");
    assertThat(SparseFiles.endOfData(file(TERABYTE))).isZero();

    SparseFiles.copy(file, copy);

    assertThat(copy).hasSize(TERABYTE);
    assertThat(SparseFiles.endOfData(copy)).isStrictlyBetween(TERABYTE / 2, TERABYTE);
    assertThat(SparseFiles.writtenBytes(copy)).isEqualTo(2 * BLOCK);
  }

  @Test
  void aCopyNeverWritesThroughALink() throws IOException {
    Path other = Files.writeString(directory.resolve("other"), "keep");
    Path link = Files.createSymbolicLink(directory.resolve("copy"), other);
    Path file = file(10, 0);

    assertThatThrownBy(() -> SparseFiles.copy(file, link))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(other).hasContent("keep");
  }
}
