package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.SystemFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaServersTest {

  @TempDir Path directory;

  /** Which ports nodes have beside the usual ones is known before there are any nodes. */
  @Test
  void onlyJavaProgramsCanBeSimulatedWhateverTheirPorts() throws Exception {
    assertThat(refusal("sh"))
        .hasValueSatisfying(why -> assertThat(why).contains("not a java command"));
    assertThat(refusal("'{java}'")).isEmpty();
  }

  /** A JVM of its own would take an agent; this one says so, and does not go on without. */
  @Test
  void aJavaProgramIsALinuxProgramWhereThatIsAskedForOrNeeded() throws Exception {
    assertThat(refusal("'{java}'\nsimulated-as: linux"))
        .hasValueSatisfying(why -> assertThat(why).contains("faultline-linux"));
    assertThat(refusal("['{java}', '-javaagent:a.jar']\nsimulated-as: java"))
        .hasValueSatisfying(why -> assertThat(why).contains("'-javaagent:a.jar'"));
  }

  private Optional<String> refusal(String program) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("db.yaml"),
            """
            name: db
            program: %s
            arguments: [-cp, db.jar, Main, "{server.port}", "{cluster:SERVER}"]
            peers: direct
            ports: {server: 6379}
            """
                .formatted(program));
    return new JavaServers()
        .refusal(
            SystemFile.read(
                file, Optional.empty(), List.of(), JavaServersTest.class.getClassLoader()),
            SystemOptions.STANDARD);
  }
}
