package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** Files that earlier versions wrote. {@code src/test/resources/stored/README.md} lists them. */
public final class StoredData {

  private static final Path DIRECTORY = Path.of("src/test/resources/stored");

  private StoredData() {}

  /** Returns a committed file, such as {@code 4/night.yaml}. Tests must not modify it. */
  public static Path file(String name) {
    return DIRECTORY.resolve(name);
  }

  /** Extracts {@code name.tar.gz}, where a name is like {@code 3/hunt}, into {@code target}. */
  public static Path unpack(String name, Path target) throws IOException, InterruptedException {
    Process tar =
        new ProcessBuilder("tar", "xzf", file(name + ".tar.gz").toString(), "-C", target.toString())
            .inheritIO()
            .start();
    assertThat(tar.waitFor()).as("exit code of tar for %s", name).isZero();
    return target;
  }
}
