package dev.faultline.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles the example project as it stands, and runs its tests in a JVM as a build does. */
@Tag("scheduled")
class ExampleProjectIT {

  private static final Path PROJECT = Path.of("../examples/junit").toAbsolutePath().normalize();

  @TempDir Path directory;

  /** What libraries log would stand here too, had the log not been quiet. */
  @Test
  void theExamplePassesAndPrintsNothingElse() throws Exception {
    String path = System.getProperty("java.class.path");
    assertThat(run(compiled(), path)).isEqualTo("3 of 3 tests passed\n");
    assertThat(directory.resolve("target/faultline/latest/report.html")).exists();
    assertThat(published("report.html")).hasSize(2);
  }

  /** Files of tests are kept since 5.12. */
  @ParameterizedTest
  @CsvSource({"5.10, 0", "5.13, 2"})
  void theExamplePassesWithEarlierReleasesOfJunit(String release, int files) throws Exception {
    Path junit = Path.of("target", "junit-" + release).toAbsolutePath();
    assumeThat(junit).as("the build has fetched JUnit " + release).isDirectory();
    String path =
        Stream.concat(
                Stream.of(junit + File.separator + "*"),
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("junit-")))
            .collect(Collectors.joining(File.pathSeparator));
    assertThat(run(compiled(), path)).isEqualTo("3 of 3 tests passed\n");
    assertThat(published("report.html")).hasSize(files);
  }

  private List<Path> published(String name) throws IOException {
    Path root = Files.createDirectories(directory.resolve("published"));
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.endsWith(name)).toList();
    }
  }

  private Path compiled() throws IOException {
    Path classes = directory.resolve("classes");
    List<String> words =
        new ArrayList<>(
            List.of("-cp", System.getProperty("java.class.path"), "-d", classes.toString()));
    try (Stream<Path> files = Files.walk(PROJECT.resolve("src"))) {
      files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(words::add);
    }
    ToolProvider compiler = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(compiler.run(System.out, System.err, words.toArray(String[]::new))).isZero();
    return classes;
  }

  private String run(Path classes, String path) throws IOException, InterruptedException {
    Path said = directory.resolve("said");
    Files.writeString(directory.resolve("pom.xml"), "");
    Process tests =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                "-Dfaultline.seed=1", // Fresh ones find what is for a nightly job.
                "-cp",
                classes + File.pathSeparator + path,
                ExampleRunner.class.getName(),
                classes.toString(),
                directory.resolve("published").toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      assertThat(tests.waitFor(5, TimeUnit.MINUTES)).isTrue();
      return Files.readString(said);
    } finally {
      tests.descendants().forEach(ProcessHandle::destroy);
      tests.destroy();
    }
  }
}
