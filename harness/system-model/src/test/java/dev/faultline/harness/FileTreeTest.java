package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTreeTest {

  @Test
  void deletesATreeWhoseFilesDisappearMeanwhile(@TempDir Path scratch) throws Exception {
    Path root = Files.createDirectory(scratch.resolve("tree"));
    for (int i = 0; i < 2_000; i++) {
      Files.createFile(root.resolve("file" + i));
    }
    List<Path> files = MoreFiles.listFiles(root).reverse();
    CompletableFuture<?> other =
        CompletableFuture.runAsync(() -> files.forEach(file -> file.toFile().delete()));

    FileTree.delete(root);

    other.join();
    assertThat(root).doesNotExist();
  }

  @Test
  void neverDeletesThroughASymbolicLink(@TempDir Path data, @TempDir Path outside)
      throws IOException {
    Path precious = Files.createFile(outside.resolve("precious"));
    Path link = Files.createSymbolicLink(data.resolve("wal"), outside);
    assertThatThrownBy(() -> FileTree.deleteContents(link))
        .hasMessageContaining("is a symbolic link");
    FileTree.deleteContents(data);
    assertThat(data).isEmptyDirectory();
    assertThat(precious).exists();
  }
}
