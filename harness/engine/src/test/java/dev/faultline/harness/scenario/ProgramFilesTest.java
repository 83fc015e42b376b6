package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramFilesTest {
  @TempDir Path project;

  private Path create(String name) throws IOException {
    Path file = project.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.createFile(file);
  }

  @Test
  void aMountedProjectCountsWithoutItsDataAndResults() throws IOException {
    Path server = create("bin/server");
    assertThat(server.toFile().setExecutable(true)).isTrue();
    Path script = create("app.py");
    Path configuration = create("etc/redis.conf");
    create("hunt.log");
    create("data/dump.rdb");
    create("out/first-run/scenario.yaml");

    assertThat(ProgramFiles.mountedFrom(project))
        .containsExactlyInAnyOrder(server, script, configuration);
  }

  @Test
  void aFileThatIsMountedByNameAlwaysCounts() throws IOException {
    Path file = create("Caddyfile");

    assertThat(ProgramFiles.mountedFrom(file)).containsExactly(file);
  }
}
