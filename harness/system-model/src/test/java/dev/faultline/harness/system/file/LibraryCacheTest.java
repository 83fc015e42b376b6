package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibraryCacheTest {

  @TempDir Path directory;
  private int resolutions;

  @ParameterizedTest
  @CsvSource({"1.0, 2", "1.0-SNAPSHOT, 3"})
  void aReinstalledJarIsLoadedWithoutDisturbingRunningCommands(
      String version, int expectedResolutions) throws IOException {
    Path installed = Files.createDirectory(directory.resolve(version)).resolve("store.jar");
    LibraryCache cache = new LibraryCache();
    Path first = get(cache, Files.writeString(installed, "correct"));
    assertThat(get(cache, installed)).isEqualTo(first);

    Path second = get(cache, Files.writeString(installed, "broken"));

    assertThat(second).hasContent("broken");
    assertThat(first).hasContent("correct");
    assertThat(get(new LibraryCache(), installed)).isEqualTo(second);
    assertThat(resolutions).isEqualTo(expectedResolutions);
  }

  private Path get(LibraryCache cache, Path installed) throws IOException {
    LibraryCache.Resolver maven =
        jars -> {
          resolutions++;
          Files.copy(installed, Files.createDirectory(jars).resolve("store.jar"));
          return List.of(installed);
        };
    return cache.get(directory.resolve("cache"), "store", maven).resolve("store.jar");
  }

  @Test
  void aFullCacheEvictsOnlyUnusedLibrariesAndKeepsItsPaths() throws IOException {
    Path installed =
        Files.writeString(
            Files.createDirectory(directory.resolve("1.0")).resolve("store.jar"), "first");
    Path inUse = get(new LibraryCache(), installed);
    Path idle = Files.createDirectory(directory.resolve("cache/com.example_large_1.0"));
    try (RandomAccessFile sparse = new RandomAccessFile(idle.resolve("large.jar").toFile(), "rw")) {
      sparse.setLength(3L << 30);
    }

    assertThat(get(new LibraryCache(), Files.writeString(installed, "second")))
        .hasContent("second");

    assertThat(idle).doesNotExist();
    assertThat(inUse).isEqualTo(directory.resolve("cache/store/store.jar")).hasContent("first");
  }
}
