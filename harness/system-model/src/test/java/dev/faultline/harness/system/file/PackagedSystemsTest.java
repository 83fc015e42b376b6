package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Plugins;
import dev.faultline.harness.UnpackedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackagedSystemsTest {
  private static final Path SOURCES = Path.of("../systems");

  @Test
  void theLibraryHasEveryFileWithItsPermission(@TempDir Path cache) throws IOException {
    Path unpacked =
        PackagedSystems.unpack(
            Plugins.codeSourceOf(PackagedSystems.class), new UnpackedFiles(cache));

    try (Stream<Path> files = Files.walk(SOURCES)) {
      assertThat(files.filter(file -> Files.isRegularFile(file) && !file.endsWith("README.md")))
          .isNotEmpty()
          .allSatisfy(file -> {
            Path copy = unpacked.resolve(SOURCES.relativize(file));
            assertThat(copy).hasSameBinaryContentAs(file);
            assertThat(Files.isExecutable(copy)).isEqualTo(Files.isExecutable(file));
          });
    }
    assertThat(List.of("postgresql", "raft"))
        .filteredOn(PackagedSystems::contains)
        .containsExactly("postgresql");
  }
}
