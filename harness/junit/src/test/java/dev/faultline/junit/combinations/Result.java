package dev.faultline.junit.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The exit code and output of a command, and the directory for its results. */
record Result(int status, String out, String err, Path directory) {

  /** Runs a program to its end, and keeps its output beside {@code directory}. */
  static Result ofProcess(List<String> command, Path directory)
      throws IOException, InterruptedException {
    Path out = directory.resolveSibling("stdout");
    Path err = directory.resolveSibling("stderr");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      return new Result(process.waitFor(), Files.readString(out), Files.readString(err), directory);
    } finally {
      process.destroy();
    }
  }

  void assertStatus(int expected) {
    assertThat(status).as("%s%n%s%s", directory, err, out).isEqualTo(expected);
  }

  /** Asserts that the command was refused with {@code message}, and started no run. */
  void assertRefused(String message) throws IOException {
    assertStatus(254);
    assertThat(err).containsIgnoringWhitespaces(message);
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files).noneMatch(file -> file.endsWith("logs"));
    }
  }

  JsonNode json() {
    return JsonMapper.shared().readTree(out.substring(out.indexOf('{'))); // The JVM may warn first.
  }

  RunDirectory latest() {
    return RunDirectory.open(directory.resolve("latest"));
  }
}
