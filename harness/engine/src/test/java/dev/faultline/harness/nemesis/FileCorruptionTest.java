package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FileCorruptionTest {
  private static final int USED = 3_000;
  private static final int PREALLOCATED = 200_000;

  @TempDir Path directory;
  private Path data;

  @BeforeEach
  void createDataDirectory() throws IOException {
    data = Files.createDirectory(directory.resolve("data"));
  }

  private static FileCorruption corruption(CorruptionShape shape, long seed) {
    return new FileCorruption(shape, file -> true, new SplittableRandom(seed));
  }

  /** Returns a preallocated log that has {@code used} nonzero bytes. */
  private static byte[] log(int used) {
    byte[] bytes = new byte[PREALLOCATED];
    Arrays.fill(bytes, 0, used, (byte) 0x55);
    return bytes;
  }

  private Path write(String name, byte[] content) throws IOException {
    Files.createDirectories(data.resolve(name).getParent());
    return Files.write(data.resolve(name), content);
  }

  @Test
  void flipsExactlyTheReportedBytesAndOnlyWhereThereIsData() throws IOException {
    for (long seed = 0; seed < 40; seed++) {
      byte[] before = log(USED);
      before[PREALLOCATED - 1] = 1; // A footer behind the unused part.
      Path file = write("wal/1.log", before);
      Damage damage = corruption(CorruptionShape.BIT_FLIP, seed).apply(data).orElseThrow();
      byte[] after = Files.readAllBytes(file);
      List<Damage.Range> changed = new ArrayList<>();
      for (int i = 0; i < before.length; i++) {
        if (before[i] != after[i]) {
          assertThat(Integer.bitCount((before[i] ^ after[i]) & 0xff)).isOne();
          assertThat(i < USED + 512 || i >= PREALLOCATED - 512).isTrue();
          changed.add(new Damage.Range(i, 1));
        }
      }
      assertThat(damage.file()).isEqualTo("wal/1.log");
      assertThat(damage.ranges()).isNotEmpty().isEqualTo(changed);
    }
  }

  @Test
  void truncationAlwaysRemovesData() throws IOException {
    for (long seed = 0; seed < 40; seed++) {
      Path file = write("log", log(USED));
      Damage damage = corruption(CorruptionShape.TRUNCATE, seed).apply(data).orElseThrow();
      long size = Files.size(file);
      assertThat(size).isLessThan(USED);
      assertThat(file).hasBinaryContent(Arrays.copyOf(log(USED), (int) size));
      assertThat(damage.ranges()).containsExactly(new Damage.Range(size, PREALLOCATED - size));
    }
  }

  @ParameterizedTest
  @CsvSource({"3000, 4000, 3000, 1000", "3000, 1000, 1000, 2000", "0, 10, 0, 10"})
  void restoresAFileThatHasChanged(int usedBefore, int usedAfter, long offset, long length)
      throws IOException {
    write("constant", log(USED));
    Path file = write("log", log(usedBefore));
    FileCorruption corruption = corruption(CorruptionShape.RESTORE, 1);
    corruption.backUp(data);
    write("log", log(usedAfter));
    write("new", log(USED));
    Damage damage = corruption.apply(data).orElseThrow();
    assertThat(damage.file()).isEqualTo("log");
    assertThat(damage.ranges()).containsExactly(new Damage.Range(offset, length));
    assertThat(file).hasBinaryContent(log(usedBefore));
  }

  @Test
  void restoresNothingIfNothingHasChanged() throws IOException {
    write("log", log(USED));
    FileCorruption corruption = corruption(CorruptionShape.RESTORE, 1);
    corruption.backUp(data);
    assertThat(corruption.apply(data)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(CorruptionShape.class)
  void neverReachesOutsideTheDataDirectory(CorruptionShape shape) throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Path precious = Files.writeString(outside.resolve("precious"), "before");
    Path linked = Files.writeString(outside.resolve("linked"), "before");
    Files.createSymbolicLink(data.resolve("file"), precious);
    Files.createSymbolicLink(data.resolve("directory"), outside);
    Files.createLink(data.resolve("hard"), linked);
    for (Path root : List.of(data, data.resolve("directory"), data.resolve("missing"))) {
      FileCorruption corruption = corruption(shape, 1);
      corruption.backUp(root);
      Files.writeString(precious, "after " + root);
      Files.writeString(linked, "after " + root);
      assertThat(corruption.apply(root)).isEmpty();
      assertThat(precious).hasContent("after " + root);
      assertThat(linked).hasContent("after " + root);
    }
  }

  @Test
  void doesNotRestoreThroughALinkThatHasReplacedTheFile() throws IOException {
    Path precious = Files.writeString(directory.resolve("precious"), "precious");
    Path file = write("log", log(USED));
    FileCorruption corruption = corruption(CorruptionShape.RESTORE, 1);
    corruption.backUp(data);
    Files.delete(file);
    Files.createSymbolicLink(file, precious);
    assertThat(corruption.apply(data)).isEmpty();
    assertThat(precious).hasContent("precious");
  }

  @Test
  void skipsUnusedAndExcludedFiles() throws IOException {
    write("unused", log(0));
    write("empty", new byte[0]);
    write("node.conf", log(USED));
    assertThat(
            new FileCorruption(
                    CorruptionShape.BIT_FLIP,
                    file -> !file.endsWith(".conf"),
                    new SplittableRandom(1))
                .apply(data))
        .isEmpty();
  }

  @Test
  void theDamageDoesNotDependOnTheOrderInWhichFilesWereCreated() throws IOException {
    List<String> names = List.of("a", "b/c", "b/d", "e");
    for (long seed = 0; seed < 10; seed++) {
      List<Damage> damage = new ArrayList<>();
      for (List<String> order : List.of(names, names.reversed())) {
        FileTree.deleteContents(data);
        for (String name : order) {
          write(name, log(USED));
        }
        damage.add(corruption(CorruptionShape.BIT_FLIP, seed).apply(data).orElseThrow());
      }
      assertThat(damage.getFirst()).isEqualTo(damage.getLast());
    }
  }
}
