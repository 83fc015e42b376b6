package dev.faultline.harness.linux.syscalls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoaderCacheTest {
  @TempDir private Path directory;

  @Test
  void librariesAreListedWithOrWithoutACacheOnTheHost() throws IOException {
    Path library = Files.createFile(directory.resolve("liba.so.9"));
    Path cache = directory.resolve("cache");
    assertThat(LoaderCache.libraries(cache, List.of(directory)))
        .isEqualTo(Map.of("liba.so.9", library.toString()));

    Files.write(
        cache,
        LoaderCache.encode(
            ImmutableMap.of(
                "liba.so.9",
                "/nine",
                "liba.so.10",
                "/ten",
                "libab.so",
                "/letter",
                "liba2.so",
                "/digit")));

    assertThat(LoaderCache.libraries(cache, List.of(directory)).values())
        .containsExactly("/digit", "/letter", "/ten", "/nine");
  }
}
