package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonFilesTest {

  record Stored(int version, String message) {}

  @Test
  void anyTextIsReadBackUnchanged(@TempDir Path directory) throws IOException {
    Stored stored = new Stored(1, "half a pair \ud800, a pair \ud83d\ude00, \u001b[31m and \r\n");
    JsonFiles.write(directory.resolve("stored.json"), stored);
    assertThat(JsonFiles.read(directory.resolve("stored.json"), Stored.class, 1)).isEqualTo(stored);
  }
}
