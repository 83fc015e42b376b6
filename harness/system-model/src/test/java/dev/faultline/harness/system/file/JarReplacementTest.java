package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.system.SystemOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarReplacementTest {
  @TempDir Path directory;

  private SystemOptions options(String program) {
    return new SystemOptions(
        Optional.empty(),
        Duration.ofMillis(100),
        Duration.ofSeconds(1),
        Optional.of(directory.resolve(program).toString()),
        Optional.empty(),
        List.of(),
        Optional.empty());
  }

  private String apply(String command) throws Exception {
    Path jar = Files.writeString(directory.resolve("app.jar"), "");
    return String.join(" ", JarReplacement.apply(List.of(command.split(" ")), options("app.jar")))
        .replace(jar.toString(), "NEW");
  }

  @Test
  void onlyTheApplicationsJarIsReplaced() throws Exception {
    assertThat(apply("java -ea -jar old.jar plugin.jar")).isEqualTo("java -ea -jar NEW plugin.jar");
    assertThat(apply("java -cp old.jar Main")).isEqualTo("java -cp NEW Main");
    assertThat(apply("java -cp a.jar:old/app.jar:lib/* Main"))
        .isEqualTo("java -cp a.jar:NEW:lib/* Main");
  }

  @Test
  void theOldBuildIsNeverRunSilently() {
    for (String command : List.of("java -cp a.jar:b.jar Main", "java -cp lib/* Main", "start.sh")) {
      assertThatThrownBy(() -> apply(command)).hasMessageContaining("cannot tell which jar");
    }
    assertThatThrownBy(
            () -> JarReplacement.apply(List.of("java", "-jar", "a.jar"), options("none.jar")))
        .hasMessageContaining("jar not found");
  }

  @Test
  void executablesStillReplaceTheExecutable() throws IOException {
    assertThat(Files.createFile(directory.resolve("app.jar")).toFile().setExecutable(true))
        .isTrue();

    assertThat(JarReplacement.appliesTo("/jdk/bin/java", options("app.jar"))).isTrue();
    assertThat(JarReplacement.appliesTo("/jdk/bin/java", options("java"))).isFalse();
    assertThat(JarReplacement.appliesTo("./old.jar", options("app.jar"))).isFalse();
  }
}
