package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.simulation.programs.ContainerMount;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts an image whose entry script follows the convention of the official database images. */
@Tag("nightly")
class DatabaseInitializationIT {
  private static final String ENTRY_SCRIPT =
      """
      #!/bin/bash
      [ "$AGAIN" ] || AGAIN=yes exec "$0" "$@"
      if [ ! -e /db/id ]; then
        echo initializing
        cat /proc/sys/kernel/random/uuid >/db/id
        . /docker-entrypoint-initdb.d/user.sh
      fi
      exec "$@"
      """;

  @TempDir private static Path root;
  private static UnpackedImage image;

  @TempDir private Path scripts;

  @BeforeAll
  static void createImage() throws IOException {
    try {
      HostCheck.requireContainers();
    } catch (EnvironmentException e) {
      Assumptions.abort(e.what());
    }
    image = ContainerFixture.imageOf(root, "bash", "cat", "chown", "rm", "stat");
    Files.createDirectory(root.resolve("docker-entrypoint-initdb.d"));
    Files.setAttribute(
        Files.writeString(root.resolve("bin/docker-entrypoint.sh"), ENTRY_SCRIPT),
        "unix:mode",
        0755);
  }

  private String run(String userScript, String server) throws Exception {
    Files.writeString(scripts.resolve("user.sh"), userScript);
    List<ContainerMount> mounts =
        List.of(
            new ContainerMount.Volume("/db", false, true),
            new ContainerMount.Bind("/docker-entrypoint-initdb.d", scripts, true));
    try (ContainerFixture simulation = new ContainerFixture(1)) {
      return simulation
          .start(
              NodeContainer.of(
                  image,
                  Launch.of(List.of("docker-entrypoint.sh", "bash", "-c", server)),
                  "db",
                  mounts))
          .awaitLog();
    }
  }

  @Test
  void theFirstRunAndLaterOnesStartFromTheSameFiles() throws Exception {
    String script = "echo first >/ready; chown 70:71 /db/id";
    String server = "cat /ready /db/id; stat -c '%n %u:%g %i %y' /ready /db /db/id";

    String cold = run(script, server);

    assertThat(cold).contains("first\n", "/db/id 70:71").doesNotContain("initializing");
    assertThat(run(script, server)).isEqualTo(cold);
    assertThat(run("echo edited >/ready", server)).contains("edited\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo >/dev/tcp/10.0.0.9/80",
        "echo >/dev/tcp/primary/80",
        "rm /bin/stat",
        "exit 0"
      })
  void anInitializationThatCannotBeReusedTakesPlaceInTheRun(String script) throws Exception {
    assertThat(run(script, "true")).startsWith("initializing\n");
  }
}
