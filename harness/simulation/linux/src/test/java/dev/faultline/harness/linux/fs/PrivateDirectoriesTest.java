package dev.faultline.harness.linux.fs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateDirectoriesTest {

  @TempDir private Path folder;

  @Test
  void aPowerLossEmptiesTheDirectoriesThatARebootClears() throws IOException {
    Path root = folder.resolve("private");
    try (PrivateDirectories directories = new PrivateDirectories(root)) {
      List<String> names = List.of("tmp", "run", "dev-shm", "var-tmp", "home");
      for (String name : names) {
        Files.createFile(root.resolve(name).resolve("file"));
      }

      directories.losePower();

      assertThat(names)
          .filteredOn(name -> Files.exists(root.resolve(name).resolve("file")))
          .containsExactly("var-tmp", "home");
    }
    assertThat(root).doesNotExist();
  }

  @Test
  void cleaningUpFollowsNoSymbolicLink() throws IOException {
    Path outside = Files.createDirectory(folder.resolve("outside"));
    Path file = Files.createFile(outside.resolve("file"));
    try (PrivateDirectories directories = new PrivateDirectories(folder.resolve("private"))) {
      Files.createSymbolicLink(directories.home().resolve("link"), outside);
    }
    assertThat(file).exists();
  }
}
