package dev.faultline.harness.linux.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BinaryCacheTest {

  @Test
  void scansAFileAgainOnlyAfterItHasChanged(@TempDir Path folder) throws IOException {
    BinaryCache<String> cache = new BinaryCache<>(Files::readString);
    Path file = Files.writeString(folder.resolve("server"), "first");
    String first = cache.get(file);

    assertThat(cache.get(Files.createSymbolicLink(folder.resolve("link"), file))).isSameAs(first);
    assertThat(cache.get(Files.writeString(file, "second"))).isEqualTo("second");
  }
}
