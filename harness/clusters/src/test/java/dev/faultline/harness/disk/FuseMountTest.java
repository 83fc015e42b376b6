package dev.faultline.harness.disk;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Mounts through stand-ins for fusermount3, which need no privileges. */
@EnabledOnOs(OS.LINUX)
class FuseMountTest {
  @TempDir Path directory;

  private String helper(String command) throws IOException {
    Path script = Files.writeString(directory.resolve("helper"), "#!/bin/sh\n" + command + "\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return script.toString();
  }

  @Test
  void aHelperThatHangsIsKilled() throws IOException {
    String helper = helper("exec /bin/sleep 86313");
    assertThatThrownBy(() -> FuseMount.mountWithHelper(helper, directory, Duration.ofMillis(200)))
        .hasMessageEndingWith("within 200ms");
    await()
        .until(() ->
            ProcessHandle.current()
                .children()
                .noneMatch(child ->
                    child.info().commandLine().orElse("").matches(".*(86313|/helper ).*")));
  }

  @Test
  void aHelperThatFailsIsNotWaitedFor() throws IOException {
    String helper = helper("exit 1");
    assertThatThrownBy(() -> FuseMount.mountWithHelper(helper, directory, Duration.ofMinutes(5)))
        .hasMessageContaining("failed to mount");
  }
}
