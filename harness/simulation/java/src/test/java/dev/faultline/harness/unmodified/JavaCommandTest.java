package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.Launch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaCommandTest {

  @TempDir Path home;

  private String java(String release) throws Exception {
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + release + "\"\n");
    Path program = Files.createDirectories(home.resolve("bin")).resolve("java");
    if (!Files.exists(program)) {
      Files.createFile(program);
    }
    assertThat(program.toFile().setExecutable(true)).isTrue();
    return program.toString();
  }

  private static List<String> differences(String java, String... options) throws Exception {
    List<String> words = new ArrayList<>(List.of(java));
    words.addAll(List.of(options));
    words.addAll(List.of("-cp", "db.jar", "Main"));
    return JavaCommand.of(Launch.of(words)).differences();
  }

  @Test
  void saysWhichJavaDoesNotRunTheNodes() throws Exception {
    int own = Runtime.version().feature();

    assertThat(differences(java("17.0.15")))
        .containsExactly("running on Java " + own + " instead of Java 17.0.15");
    assertThat(differences(java("1.8.0_412")))
        .containsExactly("running on Java " + own + " instead of Java 1.8.0_412");
    assertThat(differences(java(own + ".0.9"))).isEmpty();
    assertThat(differences("/none/java")).isEmpty();
  }

  @Test
  void saysWhichOptionsArePassedOver() throws Exception {
    assertThat(
            differences(
                "/none/java",
                "-Xmx1g",
                "-ea",
                "--enable-preview",
                "--add-opens",
                "java.base/java.nio=ALL-UNNAMED",
                "--add-modules",
                "jdk.incubator.vector",
                "-Xbootclasspath/a:more.jar"))
        .containsExactly(
            "these JVM options are ignored: --add-modules=jdk.incubator.vector"
                + " -Xbootclasspath/a:more.jar");
  }

  @Test
  void opensWhatTheCommandOpens() throws Exception {
    Launch launch =
        Launch.of(
            List.of(
                "/none/java",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-exports",
                "java.base/sun.nio.ch=ALL-UNNAMED",
                "-cp",
                "db.jar",
                "Main"));

    assertThat(JavaCommand.of(launch).openedPackages())
        .containsExactly("java.base/java.nio", "java.base/sun.nio.ch");
  }
}
