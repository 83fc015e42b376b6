package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsyncedWriteTest {

  private static final int BLOCK = 4096;

  @TempDir Path directory;

  /** Writes {@code length} times n at {@code position} over as many o as {@code old}. */
  private String torn(int old, int position, int length, long seed) throws IOException {
    Path path = Files.writeString(directory.resolve("file"), "o".repeat(old));
    int end = Math.min(old, position + length);
    byte[] before = "o".repeat(end - position).getBytes(StandardCharsets.US_ASCII);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(position);
      file.write("n".repeat(length).getBytes(StandardCharsets.US_ASCII));
      new UnsyncedWrite(position, before, old, position + length >= old)
          .tear(file, new SplittableRandom(seed));
    }
    return Files.readString(path);
  }

  private static String file(int before, int written, int after) {
    return "o".repeat(before) + "n".repeat(written) + "o".repeat(after);
  }

  @Test
  void whatStoodThereComesBackBehindTheBlocksThatAreLeft() throws IOException {
    Set<String> seen = new TreeSet<>();
    for (long seed = 0; seed < 50; seed++) {
      seen.add(torn(5 * BLOCK, BLOCK / 2, 2 * BLOCK, seed));
    }

    int half = BLOCK / 2;
    assertThat(seen)
        .containsExactlyInAnyOrder(
            file(5 * BLOCK, 0, 0),
            file(half, half, 4 * BLOCK),
            file(half, half + BLOCK, 3 * BLOCK));
  }

  @Test
  void aFileThatGrewIsLongerByWholeBlocks() throws IOException {
    Set<String> seen = new TreeSet<>();
    for (long seed = 0; seed < 50; seed++) {
      seen.add(torn(BLOCK, BLOCK - 1, 2 * BLOCK + 1, seed));
    }

    assertThat(seen)
        .containsExactlyInAnyOrder(
            file(BLOCK, 0, 0),
            file(BLOCK - 1, 1, 0),
            file(BLOCK - 1, 1 + BLOCK, 0),
            file(BLOCK - 1, 1 + 2 * BLOCK, 0));
  }
}
