package dev.faultline.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackedFilesTest {
  @TempDir Path cache;

  private Path store(String name, String text) throws IOException {
    return new UnpackedFiles(cache).store(Map.of(name, text.getBytes(UTF_8)));
  }

  @Test
  void onlyEqualFilesShareADirectory() throws IOException {
    Path first = store("a/b", "one");
    assertThat(first)
        .isEqualTo(store("a/b", "one"))
        .isNotIn(store("a/b", "two"), store("a/c", "one"));
    assertThat(first.resolve("a/b")).hasContent("one");
  }

  @Test
  void aPathOutsideTheDirectoryIsRejected() {
    assertThatThrownBy(() -> store("../../escaped", "")).hasMessageContaining("leads out");
    assertThat(cache.toFile().list()).containsExactly(".lock");
  }

  @Test
  void damagedFilesAreRestored() throws IOException {
    Path file = store("a/b", "one").resolve("a/b");
    Files.writeString(file, "");
    assertThat(store("a/b", "one").resolve("a/b")).hasContent("one");
    Files.delete(file);
    assertThat(store("a/b", "one").resolve("a/b")).hasContent("one");
  }
}
