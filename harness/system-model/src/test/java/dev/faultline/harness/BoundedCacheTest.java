package dev.faultline.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoundedCacheTest {
  private static final int ENTRY_BYTES = 100_000;

  @TempDir Path directory;

  /** Acquires an entry, and holds it until its standard input ends. */
  static final class OtherProcess {
    public static void main(String[] arguments) throws IOException {
      System.out.println(
          new BoundedCache(Path.of(arguments[0]), 0)
              .acquire(arguments[1], entry -> true)
              .isPresent());
      System.in.readAllBytes();
    }

    private OtherProcess() {}
  }

  private static String key(int digit) {
    return Integer.toString(digit).repeat(32);
  }

  private void leaveEntry(int digit, long lastUsedMillis) throws IOException {
    Path entry = Files.createDirectory(directory.resolve(key(digit)));
    Files.write(entry.resolve("file"), new byte[ENTRY_BYTES]);
    Files.setLastModifiedTime(entry, FileTime.fromMillis(lastUsedMillis));
  }

  private static Path add(BoundedCache cache, int digit) throws IOException {
    try (BoundedCache.Update update = cache.beginUpdate(() -> {})) {
      return update.add(key(digit), update.createTemporaryDirectory());
    }
  }

  @Test
  void onlyTheLeastRecentlyUsedEntriesAndLeftoversAreDeleted() throws IOException {
    leaveEntry(1, 3000);
    leaveEntry(2, 1000);
    leaveEntry(3, 2000);
    Files.createDirectories(directory.resolve(".staging/of-a-killed-process"));
    Files.createDirectory(directory.resolve("notes"));

    add(new BoundedCache(directory, 5 * ENTRY_BYTES / 2), 4);

    assertThat(directory.toFile().list()).containsOnly(".lock", "notes", key(1), key(3), key(4));
  }

  @Test
  void aDamagedEntryIsReplaced() throws IOException {
    leaveEntry(1, 0);
    BoundedCache cache = new BoundedCache(directory, 0);

    assertThat(cache.acquire(key(1), entry -> false)).isEmpty();
    assertThat(add(cache, 1)).isEmptyDirectory();
  }

  @Test
  void anEntryIsKeptUntilTheProcessThatUsesItHasEnded() throws Exception {
    leaveEntry(1, 0);
    BoundedCache cache = new BoundedCache(directory, 0);
    Process other =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                OtherProcess.class.getName(),
                directory.toString(),
                key(1))
            .start();
    try {
      assertThat(other.inputReader(UTF_8).readLine()).isEqualTo("true");
      add(cache, 2);
      assertThat(cache.keys()).containsOnly(key(1), key(2));
    } finally {
      other.destroyForcibly().waitFor();
    }

    add(cache, 3);
    assertThat(cache.keys()).containsOnly(key(2), key(3));
  }
}
