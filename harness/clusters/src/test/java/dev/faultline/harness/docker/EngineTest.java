package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineTest {

  @Test
  void onlyAnExistingSocketWithoutAccessIsAPermissionProblem(@TempDir Path directory)
      throws IOException {
    Path socket = Files.createFile(directory.resolve("docker.sock"));

    assertThatThrownBy(() -> Engine.requireSocketAccess("unix://" + socket, _ -> false))
        .hasMessageContainingAll("permission denied", socket.toString(), "usermod");
    assertThatCode(
            () -> {
              Engine.requireSocketAccess("unix://" + socket, _ -> true);
              Engine.requireSocketAccess("unix://" + socket + ".missing", _ -> false);
              Engine.requireSocketAccess("tcp://127.0.0.1:2375", _ -> false);
            })
        .doesNotThrowAnyException();
  }
}
