package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTreeTest {

  @Test
  void neverDeletesThroughASymbolicLink(@TempDir Path data, @TempDir Path outside)
      throws IOException {
    Path precious = Files.createFile(outside.resolve("precious"));
    Path link = Files.createSymbolicLink(data.resolve("wal"), outside);
    assertThatThrownBy(() -> FileTree.empty(link)).hasMessageContaining("is a symbolic link");
    FileTree.empty(data);
    assertThat(data).isEmptyDirectory();
    assertThat(precious).exists();
  }
}
