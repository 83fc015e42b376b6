package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs one seed several times at once, from copies of a project at paths of different lengths. The
 * nodes log every path that they can see.
 */
@Tag("nightly")
@Tag("deterministic")
class ConcurrentSimulationsIT {

  private static final List<String> PROJECTS = List.of("a", "bb/deeper", "with a blank");

  /** Runs its arguments where they cannot create a user namespace. */
  private static final List<String> WITHOUT_NAMESPACES =
      List.of(
          "unshare",
          "--map-root-user",
          "sh",
          "-c",
          "echo 0 >/proc/sys/user/max_user_namespaces && exec \"$@\"",
          "sh");

  enum Kind {
    JAVA,
    LINUX,
    LINUX_UNDER_LANDLOCK,
    JVM_AS_LINUX_PROGRAM
  }

  @TempDir private static Path directory;

  @BeforeAll
  static void build() throws Exception {
    for (String project : PROJECTS) {
      LoopingStore.build(Files.createDirectories(directory.resolve(project)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void oneSeedGivesOneHistoryAndOneLog(Kind kind) throws Exception {
    boolean isJava = kind == Kind.JAVA || kind == Kind.JVM_AS_LINUX_PROGRAM;
    List<Process> runs = new ArrayList<>();
    for (String name : PROJECTS) {
      Path project = directory.resolve(name);
      Path system = new LoopingStore(isJava, "open", 0, 0, false).writeSystemFile(project);
      List<String> command =
          new ArrayList<>(kind == Kind.LINUX_UNDER_LANDLOCK ? WITHOUT_NAMESPACES : List.of());
      command.addAll(HarnessProcess.JVM);
      command.addAll(
          List.of(
              "run",
              "--cluster=simulated",
              "--seed=1",
              "--system=" + system.getFileName(),
              "--out=" + kind));
      command.addAll(
          List.of("--duration=20s", "--simulated-as=" + (kind == Kind.JAVA ? "java" : "linux")));
      runs.add(
          new ProcessBuilder(command)
              .directory(project.toFile())
              .redirectErrorStream(true)
              .redirectOutput(project.resolve(kind + ".txt").toFile())
              .start());
    }
    for (int i = 0; i < runs.size(); i++) {
      int status = runs.get(i).waitFor();
      assertThat(status)
          .as(Files.readString(directory.resolve(PROJECTS.get(i) + "/" + kind + ".txt")))
          .isZero();
    }

    for (String file : List.of("logs/n1/node.log", "history.ndjson")) {
      for (String project : PROJECTS) {
        assertThat(directory.resolve(project + "/" + kind + "/latest/" + file))
            .isNotEmptyFile()
            .hasSameTextualContentAs(directory.resolve("a/" + kind + "/latest/" + file));
      }
    }
  }

  @Test
  void theResultSaysIfTheHostCannotTrapRdtsc() throws Exception {
    Path project = directory.resolve("a");
    List<String> command = new ArrayList<>(List.of(project + "/ignore-tsc"));
    command.addAll(HarnessProcess.JVM);
    command.addAll(List.of("run", "--cluster=simulated", "--seed=1", "--out=" + project + "/tsc"));
    command.add(
        "--system=" + new LoopingStore(false, "open", 0, 0, false).writeSystemFile(project));

    Process run = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .containsIgnoringWhitespaces(
            "may not be reproducible from its seed: n1: this host ignores PR_SET_TSC");
  }
}
