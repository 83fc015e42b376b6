package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoneSurrogateTest {

  record Stored(int version, Json.Obj details, Map<String, Integer> counts) {}

  private static Stored withName(String name) {
    Json.Obj inner = new Json.Obj(Map.of(name, Json.of("\udc00")));
    return new Stored(1, new Json.Obj(Map.of("all", Json.array(inner))), Map.of(name, 2));
  }

  @Test
  void aNameWithALoneSurrogateIsStoredAndReadBack(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("results.json");
    JsonFiles.write(file, withName("x \ud800 😀"));
    assertThat(JsonFiles.read(file, Stored.class, 1)).isEqualTo(withName("x \\ud800 😀"));
  }
}
